"""Secret ballots on three real nodes: what one node keeps joins none to its asker, and a kill loses none."""

import re
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import httpx
import pytest

from node.common.config import load
from node.daemon.mempool.ballot_box import HOUR_SECONDS
from node.devtools.localnet import demo_coop
from node.devtools.localnet.demo_genesis import demo_address
from node.store.store import Store
from node.wallet.ballot_tokens import BlindedBallot
from protocol import codec
from protocol.contracts.voting.records import Vote
from protocol.vm.records import to_value
from tests.cluster.real_cluster import wait_equal, wait_served, wait_until
from tests.node.cli.member.test_secret_voting import make_secret
from tests.patience import PATIENCE_SECONDS
from tests.web.village import Village

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

VOTERS = 200
CLIENTS = "198.51.100."
"""What a proxy says of where each voter is; an address for documentation."""


@pytest.fixture
def village(tmp_path, monkeypatch):
    more = [f"voter {number}" for number in range(VOTERS - len(demo_coop.NAMES))]
    monkeypatch.setattr(demo_coop, "NAMES", (*demo_coop.NAMES, *more))
    make_secret(monkeypatch)
    running = Village(tmp_path / "ln")
    yield running
    running.net.stop()


def settle(village):
    """Wait until all gateways have the newest block; returns its time in seconds."""
    height = wait_equal(village.net)[0].height
    for node in village.net.state.nodes:
        wait_served(node, height)
    return village.ask("chain_getHeader")["time"] // 1_000


def hand_in(village, moduli, kept):
    """Hand a ballot to the node at which it was asked for, each from an address of its own."""
    signed = [bytes.fromhex(one[2:]) for one in village.ask("voting_token", proposal=1, member=kept.member)]
    ballot = kept.unblind(village.net.genesis.compute_hash(), moduli, signed)
    params = {"ballot": "0x" + codec.encode((1, to_value(ballot))).hex()}
    answer = httpx.post(
        village.net.node("n1").url,
        json={"jsonrpc": "2.0", "id": 1, "method": "gov_castSecret", "params": params},
        headers={"X-Forwarded-For": f"{CLIENTS}{kept.member}"},
        timeout=PATIENCE_SECONDS,
        trust_env=False,
        verify=False,
    )
    assert answer.json().get("result") is True, answer.text
    return ballot


def read_files(home, pattern="*"):
    return b"".join(path.read_bytes() for path in home.rglob(pattern) if path.is_file())


def list_transactions(home):
    """List the time in seconds and the bytes of each transaction that a node has, in the chain's order."""
    with closing(Store.open(load(home, environ={}).store_path, readonly=True)) as store:
        return [
            (store.header(height).time_ms // 1_000, store.transaction(one)[2])
            for height in range(1, store.head().height + 1)
            for one in store.tx_ids(height)
        ]


def test_chain_and_logs_of_a_node_join_none_of_200_ballots_to_its_asker(village, tmp_path):
    home, genesis_hash = Path(village.net.node("n1").home), village.net.genesis.compute_hash()
    (tmp_path / "why").write_text("Dan missed every meeting.")
    hearing = ("--text", f"@{tmp_path / 'why'}", "--hearing", "+60h")
    village.coop("bo", "propose", "Recall", "Dan", "members.revoke_role dan board", *hearing)
    for clerk in ("eve", "fay"):
        village.coop(clerk, "vote", "clerk", 1)
    village.advance("73h")
    settle(village)
    moduli = [int(one["modulus"], 16) for one in village.ask("voting_poll", proposal=1)["clerks"]]
    kept = [
        BlindedBallot.draw(1, member, (Vote.YES if member % 5 else Vote.NO,), moduli)
        for member in range(1, VOTERS + 1)
    ]

    def ask_token(who, one):
        village.do(who, "voting.ask_token", ..., 1, one.blind(genesis_hash, moduli))

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(ask_token, demo_coop.NAMES, kept))
    settle(village)
    for clerk in ("eve", "fay"):
        assert village.coop(clerk, "vote", "clerk", 1) == {"signed": VOTERS}
    village.advance(f"{(HOUR_SECONDS - settle(village) % HOUR_SECONDS) // 60 + 2}m")
    hour = (settle(village) // HOUR_SECONDS + 1) * HOUR_SECONDS
    logged = read_files(home, "*.log").count(b"\n")
    ballots = [hand_in(village, moduli, one) for one in kept]  # In the order of asking: the worst case.
    assert read_files(home, "*.log").count(b"\n") - logged < VOTERS, "no line for each"
    village.advance("1h")
    wait_until(lambda: not list(home.glob("ballots/*")), "the ballots have been cast")
    settle(village)

    secrets = [one for ballot in ballots for one in (ballot.token, *ballot.signatures)]
    chain = list_transactions(home)
    casts = [(time, raw) for time, raw in chain if any(one in raw for one in secrets)]
    cast, addresses = b"".join(raw for _, raw in casts), list(map(demo_address, demo_coop.NAMES))
    assert all(any(one in raw for _, raw in chain) for one in addresses), "who asked is public"
    assert not any(one in cast for one in addresses), "no token or signature stands beside a member"
    assert min(time for time, _ in casts) >= hour, "no block tells when one came"
    tokens = [ballot.token for ballot in ballots]
    assert sorted(tokens, key=cast.index) == sorted(tokens), "nor does their order"
    logs = read_files(home, "*.log").decode()
    assert logs and not any(one.hex()[:16] in logs for one in secrets)
    assert not re.search("cast_?secret", logs, re.IGNORECASE)
    assert CLIENTS.encode() not in read_files(home)
    counted = village.coop("ada", "vote", "recount", 1)
    assert [counted[name] for name in ("askers", "yes", "no", "isSound")] == [VOTERS, 160, 40, True]


def test_a_node_keeps_a_ballot_over_a_kill_and_casts_it(village):
    village.coop("ada", "call-election", "Auditor", "auditor")
    village.coop("bo", "vote", "stand", 1)
    for clerk in ("eve", "fay"):
        village.coop(clerk, "vote", "clerk", 1)
    village.advance("7d")
    settle(village)
    village.coop("ada", "vote", "secret", 1, "bo")
    for clerk in ("eve", "fay"):
        village.coop(clerk, "vote", "clerk", 1)
    village.coop("ada", "--rpc", village.net.node("n1").url, "vote", "secret", 1)
    (file,) = Path(village.net.node("n1").home, "ballots").iterdir()
    village.coopd("localnet", "kill", "n1")
    village.coopd("localnet", "restart", "n1")
    for span in ("6d", "1h"):
        village.advance(span)
    wait_until(lambda: not file.exists(), "the ballot is cast")
    settle(village)
    counted = village.coop("ada", "vote", "recount", 1)
    assert counted == {"askers": 1, "ballots": 1, "elected": [2], "hasOwn": True, "isSound": True}
    logs = read_files(village.home, "*.log").decode()
    assert logs and file.name.partition("-")[2][:16] not in logs


def test_a_ballot_counts_although_its_node_is_off_until_the_vote_has_ended(village):
    village.coop("ada", "call-election", "Auditor", "auditor")
    village.coop("bo", "vote", "stand", 1)
    for clerk in ("eve", "fay"):
        village.coop(clerk, "vote", "clerk", 1)
    village.advance("7d")
    settle(village)
    village.coop("ada", "vote", "secret", 1, "bo")
    for clerk in ("eve", "fay"):
        village.coop(clerk, "vote", "clerk", 1)
    village.coop("ada", "--rpc", village.net.node("n3").url, "vote", "secret", 1)
    (file,) = Path(village.net.node("n3").home, "ballots").iterdir()
    token, ends = file.name.partition("-")[2], village.ask("voting_proposal", proposal=1)["ends"]
    for name in ("n1", "n2"):
        kept = read_files(Path(village.net.node(name).home, "ballots"))
        assert kept and bytes.fromhex(token) not in kept
    now = settle(village)
    village.coopd("localnet", "kill", "n3")
    village.advance(f"{(ends - now) // 60 - 4}m")
    wait_until(lambda: village.ask("voting_poll", proposal=1)["ballots"] == 1, "the ballot is cast")
