"""Proofs through the gateway confirm no guess about other members' rows, and nobody is shown the secret."""

import json
import time
from dataclasses import replace
from functools import partial
from hashlib import sha256
from itertools import count

import pytest

from node.client.json_values import from_hex, to_hex
from node.common.journal.job_proof import JobProof, check_job_proof
from node.devtools.localnet.demo_genesis import demo_address
from node.gateway import state_proofs
from node.gateway.permissions import callers
from node.gateway.state_proofs import PACKETS_AHEAD_MAX
from node.store.tables import STATE
from protocol import codec
from protocol.addresses import HRP_TEST, format_address
from protocol.chain.block import decode_header
from protocol.chain.certificate import decode_certificate
from protocol.contracts import privacy
from protocol.contracts.ledger.accounts import ACCOUNT, account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import find_by_account
from protocol.contracts.parameters import BOOKS_PUBLIC
from protocol.contracts.surplus.records import PLANS
from protocol.contracts.voting.records import BALLOTS, Ballot, Vote, get_proposal
from protocol.light import trust_genesis, verify_state
from protocol.merkle.proof import KEY_PREFIX, VALUE_PREFIX, StateProof
from protocol.merkle.salts import is_private
from protocol.modules.bridge.first import PEERS, RECEIVED, Peer
from protocol.plugin.v2.proving import check_entry
from protocol.vm.view import MemoryState, View
from tests.node.backoffice.risk.village_years import PAPER, Village
from tests.node.gateway.conftest import open_gateway
from tests.node.gateway.test_read_permissions import ask, proof_of
from tests.node.salted_chain import switch_to_salts
from tests.protocol.calls import voting

VOTES = {"abel": Vote.YES, "bela": Vote.NO, "gao": Vote.ABSTAIN}
ADA = format_address(demo_address("ada"), HRP_TEST)
PEER_CHAIN = bytes(range(32))


@pytest.fixture
def voted(tmp_path):
    """A gateway over a village in which three members have voted."""
    village = Village(tmp_path / "store", time.strftime("%Y-%m-%d", time.gmtime(time.time() - 30 * 86_400)))
    village.commit()
    village.do("ada", voting.propose(demo_address("ada"), 1, "A roof", PAPER, b""))
    with village.store.view() as state:
        starts = get_proposal(View(state), 1).starts
    village.commit_later(starts - village.executor.head.time_ms // 1_000 + 1)
    village.do_all({who: (voting.vote(demo_address(who), 1, vote),) for who, vote in VOTES.items()})
    yield from open_gateway(village)


def read_ballots(gateway):
    """Try, as a stranger, to read each ballot from the page of a bridge key that falls into its bucket."""
    found = {}
    for who in VOTES:
        with gateway.chain.store.view() as state:
            ballot = BALLOTS.key(1, find_by_account(View(state), demo_address(who)))
            assert state.get(ballot) is not None
        wanted, digits = sha256(KEY_PREFIX + ballot).digest(), gateway.chain.genesis.tree_bits // 4
        keys = (RECEIVED.table.prefix + number.to_bytes(4, "big") for number in count())
        key = next(k for k in keys if sha256(KEY_PREFIX + k).hexdigest()[:digits] == wanted.hex()[:digits])
        answer = ask(gateway, "proof_get", key=to_hex(key))
        if isinstance(answer, str):
            return answer
        for vote in VOTES.values():
            guess = codec.encode(BALLOTS.write(Ballot(vote, 1, 0)))
            if wanted + sha256(VALUE_PREFIX + guess).digest() in from_hex(answer["page"]):
                found[who] = vote
    return found


def check(gateway, answer):
    """Check the answer of `proof_get` as a program does that was written before there were salts."""
    proof = StateProof.from_value((from_hex(answer["page"]), tuple(map(from_hex, answer["siblings"]))))
    header = decode_header(from_hex(answer["header"]["raw"]))
    certificate = decode_certificate(from_hex(answer["certificate"]["raw"]))
    value = answer["value"] and from_hex(answer["value"])
    verify_state(
        trust_genesis(gateway.chain.genesis), header, certificate, from_hex(answer["key"]), value, proof
    )
    return header, proof


def test_a_stranger_reads_no_ballot_before_or_after_the_switch(voted, monkeypatch):
    with monkeypatch.context() as unguarded:
        unguarded.setattr(state_proofs, "would_expose_others", lambda call: False)
        assert read_ballots(voted) == VOTES, "without the guard and without salts, the guesses succeed"
    assert read_ballots(voted) == "rpc.not_allowed"
    switch_to_salts(voted.chain)
    assert read_ballots(voted) == {}


def test_after_the_switch_no_page_holds_the_hash_of_a_members_key_or_of_any_value(voted):
    switch_to_salts(voted.chain)
    with voted.chain.store.view() as state:
        rows = [row for row in state.items() if row[0] != privacy.SALTING.prefix]
    pages = b"".join(voted.chain.executor.tree.prove(*row).page for row in rows)
    assert [key for key, value in rows if sha256(VALUE_PREFIX + value).digest() in pages] == []
    exposed = [key for key, _ in rows if sha256(KEY_PREFIX + key).digest() in pages]
    assert exposed and not any(map(is_private, exposed))


def test_a_member_proves_his_own_account_in_both_forms_and_the_old_proof_stays_valid(gateway):
    key = to_hex(ACCOUNT.prefix + account_key(demo_address("ada"), Chart.FREE_BALANCE, 1))
    before = ask(gateway, "proof_get", proof_of(gateway), key=key)
    switch_to_salts(gateway.chain)
    after = ask(gateway, "proof_get", proof_of(gateway), key=key)
    assert after["value"] == before["value"] is not None
    assert len(check(gateway, after)[1].siblings) == len(check(gateway, before)[1].siblings) + 1


def test_the_run_of_a_job_is_proven_in_salted_books(voted):
    chain = voted.chain
    switch_to_salts(chain)
    header = chain.commit_later(60 * 86_400).header
    run_id, *_ = voted.call("chain_getBlock", block=header.height)["jobs"]
    job = voted.call("tx_getReceipt", id=run_id, prove=True)["job"]
    proof = StateProof(from_hex(job["page"]), tuple(map(from_hex, job["siblings"])))
    assert check_job_proof(header, JobProof(from_hex(job["value"]), proof)).height == header.height
    assert len(proof.siblings) == chain.genesis.tree_bits // 4 + 1, "the last level is the salt"


def test_before_the_switch_a_member_cannot_choose_a_page_by_a_row_that_he_does_not_have(gateway):
    key = to_hex(ACCOUNT.prefix + account_key(demo_address("ada"), Chart.FREE_BALANCE, 1, 7))
    assert ask(gateway, "proof_get", proof_of(gateway), key=key) == "rpc.not_allowed"
    check(gateway, gateway.call("proof_get", key=key))
    record = to_hex(PLANS.key(7))
    withheld = ask(gateway, "surplus_getRecord", proof_of(gateway), address=ADA, key=record)
    assert (withheld["value"], withheld["page"], withheld["siblings"]) == (None, "0x", [])
    assert ask(gateway, "gov_proveToken", proof_of(gateway), proposal=1, clerk=0, member=1) == "rpc.not_yours"
    switch_to_salts(gateway.chain)
    check(gateway, ask(gateway, "proof_get", proof_of(gateway), key=key))
    assert ask(gateway, "surplus_getRecord", proof_of(gateway), address=ADA, key=record)["siblings"]
    assert ask(gateway, "gov_proveToken", proposal=1, clerk=0, member=1)["siblings"]


def test_before_the_switch_a_peer_learns_only_of_packets_that_it_may_have_sent(gateway):
    def is_served(chain, packet):
        return ask(gateway, "proof_get", key=to_hex(RECEIVED.table.key(chain, packet))) != "rpc.not_allowed"

    peer = Peer("Valley", PEER_CHAIN, bytes(32), 1, 1, 1, 1)
    rows = {
        PEERS.table.key(1): codec.encode((PEERS.schema, *PEERS.shape.write(peer))),
        RECEIVED.table.key(PEER_CHAIN, 100): codec.encode((RECEIVED.schema, 1)),
    }
    gateway.chain.store.environment.write(lambda txn: txn.put_many(STATE, sorted(rows.items())))
    last = 100 + PACKETS_AHEAD_MAX
    assert [is_served(PEER_CHAIN, packet) for packet in (0, 99, last, last + 1)] == [True, True, True, False]
    assert not is_served(bytes(32), 1)


def test_an_unchanged_bridge_peer_verifies_that_a_packet_was_not_received(gateway):
    switch_to_salts(gateway.chain)
    key = RECEIVED.table.key(PEER_CHAIN, 1_000)
    header, proof = check(gateway, ask(gateway, "proof_get", key=to_hex(key)))
    assert check_entry(View(MemoryState()), header.state_root, key, None, codec.encode(proof.to_value()))


@pytest.mark.parametrize("is_public", [False, True])
def test_no_answer_holds_the_secret_or_a_contribution(gateway, monkeypatch, is_public):
    monkeypatch.setattr(callers, "BOOKS_PUBLIC", replace(BOOKS_PUBLIC, default=int(is_public)))
    height = gateway.chain.executor.head.height + 1
    contributions = switch_to_salts(gateway.chain)
    requests = [
        ("chain_getBlock", {"block": height, "full": True}),
        ("coop_getEvents", {"topic": "txs", "cursor": "1.0"}),
        ("privacy_status", {}),
    ]
    for signed in contributions:
        by_id = {"id": to_hex(signed.id)}
        requests += [("tx_get", by_id), ("audit_explain", by_id), ("tx_getReceipt", by_id | {"prove": True})]
        requests.append(("tx_list", {"address": format_address(signed.tx.actors[0], HRP_TEST)}))
    call = partial(ask, gateway) if is_public else gateway.call
    answers = [call(method, **params) for method, params in requests]
    assert [one for one in answers if isinstance(one, str) or "message" in one] == []
    secrets = [gateway.chain.executor.tree.salting.secret]
    secrets += [signed.tx.program[1][0][3][1] for signed in contributions]
    assert all(len(secret) == 32 and secret.hex() not in json.dumps(answers) for secret in secrets)
    assert '"contribute"' in json.dumps(answers[0]), "everybody can still see who contributed"
    for table in (privacy.SALTING, privacy.CONTRIBUTIONS):
        assert gateway.call("proof_get", key=to_hex(table.prefix))["data"]["slug"] == "rpc.not_allowed"
        assert ask(gateway, "proof_get", key=to_hex(table.prefix)) in ("rpc.not_allowed", "rpc.not_yours")
