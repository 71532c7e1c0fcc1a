"""A node keeps its declaration current while a vote or a request names its key, and warns if it cannot."""

from pathlib import Path
from types import SimpleNamespace

import pytest
import trio

from node.common.config import CONSENSUS_KEY, Config
from node.daemon.consensus.consensus_keys import OwnKeys
from node.daemon.consensus.signer import Signer
from node.daemon.mempool.own_transactions import EXPIRY_SECONDS
from node.daemon.monitoring import readiness_renewer
from node.daemon.monitoring.readiness_renewer import ReadinessRenewer
from node.wallet.keyring import Keyring
from protocol import codec
from protocol.chain.transaction import decode_signed
from protocol.chain.validators import EngineKind
from protocol.contracts.multisig import methods as multisig
from protocol.contracts.policies import single_key_policy
from protocol.contracts.registry.epochs import query_ready
from protocol.contracts.registry.records import ID as REGISTRY_ID
from protocol.contracts.voting.records import ProposalState
from protocol.vm.program import NO_ACTOR
from tests.node.cli.member.founded_shell import StoredCoop, declare_ready, key_of
from tests.node.daemon.test_app import CASHIER, address_of, cluster
from tests.patience import PATIENCE_SECONDS
from tests.protocol.calls import registry
from tests.protocol.founded import DAY, DOC, c

LASTS = 100
"""Blocks for which a declaration counts here."""
CHANGE = c("registry.propose", int(EngineKind.RAFT), (key_of("validator").public_key,), 0, 0)


@pytest.fixture
def coop(staffed_coop: StoredCoop, tmp_path: Path):
    coop = staffed_coop.copy_to(tmp_path / "store")
    coop.resolve(c("registry.set_parameter", "ready_blocks", LASTS, 0))
    yield coop
    coop.chain.store.close()


def open_renewer(coop: StoredCoop, home: Path, node="node", consensus="validator") -> ReadinessRenewer:
    config = Config(home / node)
    Keyring(config.keys_path).save(CONSENSUS_KEY, key_of(consensus), None)
    Signer.create(config.guard_path, key_of(consensus).public_key)
    return ReadinessRenewer(coop.chain.executor, OwnKeys(config, lambda: None), key_of(node), "north")


def propose(coop: StoredCoop, call=CHANGE) -> int:
    raw, member = coop.stored((*call[:2], NO_ACTOR, call[3])), coop.members[-1]
    return coop.do(member, c("voting.propose", member, coop.types["upgrade"], "Change", DOC, raw))


def run_blocks(coop: StoredCoop, renewer: ReadinessRenewer, count: int) -> int:
    """Make blocks beside a running node; returns how many declarations it has sent."""
    sent = 0
    for _ in range(count):
        due = renewer.look()
        receipts = coop.run(*([renewer.sign(due, coop.time)] if due else [])).receipts
        assert all(receipt.is_ok for receipt in receipts)
        sent += bool(due)
    return sent


def test_a_vote_that_outlasts_a_declaration_still_takes_effect(coop, tmp_path):
    renewer = open_renewer(coop, tmp_path)
    assert run_blocks(coop, renewer, 3) == 0, "nothing names the key"
    number = propose(coop)
    coop.wait(7 * DAY + 5)
    for member in coop.members:
        coop.do(member, c("voting.vote", member, number, 1))
    coop.wait(15 * DAY)
    assert run_blocks(coop, renewer, LASTS + 10) == 3 and not renewer.warnings
    coop.wait(14 * DAY)
    assert coop.ask("voting", "proposal", number).state == ProposalState.EXECUTED


def test_a_request_of_the_board_is_kept_ready_too(coop, tmp_path):
    renewer = open_renewer(coop, tmp_path)
    declare_ready(coop, "north", "node", "validator")
    first, *others = coop.directors[:3]
    number, _ = coop.file(first, (), CHANGE)
    assert run_blocks(coop, renewer, LASTS + 10) == 2
    for director in others:
        assert coop.approve(director, number).is_ok
    assert coop.ask("registry", "pending") is not None


def test_a_node_that_cannot_declare_warns_and_so_do_the_others(coop, tmp_path):
    renewer, other = open_renewer(coop, tmp_path), open_renewer(coop, tmp_path, "west", "consensus west")
    Config(tmp_path / "node").guard_path.unlink()
    propose(coop)
    assert renewer.look() == other.look() == []
    assert "names this node, which cannot declare itself ready" in renewer.warnings[0]
    assert "will fail unless north is ready" in other.warnings[0]
    declare_ready(coop, "north", "node", "validator")
    assert renewer.look() == other.look() == [] and renewer.warnings == other.warnings == ()


def test_a_node_whose_operator_never_asked_to_join_is_not_declared(coop, tmp_path):
    renewer = open_renewer(coop, tmp_path, "west", "consensus west")
    propose(coop, c("registry.propose", int(EngineKind.RAFT), (key_of("consensus west").public_key,), 0, 0))
    assert renewer.look() == [] and "never declared ready" in renewer.warnings[0]


async def test_a_refused_declaration_is_reported_and_sent_again(coop, tmp_path, monkeypatch):
    monkeypatch.setattr(readiness_renewer, "LOOK_SECONDS", 0.001)
    renewer, sent = open_renewer(coop, tmp_path), []
    propose(coop)

    async def submit(batch):
        sent.append(decode_signed(batch[0], coop.chain.genesis_hash))
        if len(sent) == 1:
            return [SimpleNamespace(refusal="the mempool is full")]
        coop.run(sent[-1])
        return [SimpleNamespace(refusal=None)]

    intake, clock = SimpleNamespace(submit=submit), SimpleNamespace(wall_ms=lambda: coop.time_ms)
    with trio.fail_after(PATIENCE_SECONDS):
        async with trio.open_nursery() as nursery:
            nursery.start_soon(renewer.run, intake, clock, lambda: False)
            while not renewer.warnings:
                await trio.sleep(0.001)
            assert "the mempool is full" in renewer.warnings[0] and len(sent) == 1
            coop.run(seconds=EXPIRY_SECONDS + 2)
            while renewer.warnings:
                await trio.sleep(0.001)
            nursery.cancel_scope.cancel()
    assert len(sent) == 2


async def test_running_nodes_declare_themselves_once_the_council_names_them(tmp_path):
    async with cluster(tmp_path, validators_count=2) as net:
        await net.has_leader()
        council, keys = address_of(CASHIER), [consensus.public_key for _, consensus in net.keys]
        change = registry.propose(int(EngineKind.RAFT), (0, *sorted(keys)), seal_height=0, not_before=0)
        program, expires = codec.encode((((REGISTRY_ID, 1),), (change,))), net.genesis.time_ms // 1_000 + DAY
        reveal = multisig.reveal.instruction(council, single_key_policy(CASHIER.public_key))
        signed = net.sign(
            CASHIER, reveal, multisig.propose.instruction(council, council, program, expires), sequence=1
        )
        await net.nodes[0].intake.submit([signed.raw])

        def list_ready() -> set[bytes]:
            with net.nodes[0].executor.queries() as head:
                return {one.consensus_key for one in head.query(query_ready.question(after=None))}

        await net.until(lambda: list_ready() == set(keys))
        await net.until(lambda: not any(node.readiness.warnings for node in net.nodes.values()))
