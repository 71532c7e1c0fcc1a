"""Secret ballots from the command line, through the gateway and the node's ballot box, to the count."""

import random
from collections.abc import Iterator
from pathlib import Path
from types import SimpleNamespace

import pytest
import trio
from trio.testing import MockClock

from node.backoffice.terms.governance import BALLOT
from node.client.profile import Connection
from node.common.ballot_checks import CLOSING_SECONDS
from node.daemon.mempool.ballot_box import CROWD, HOUR_SECONDS, LAST_CALL_SECONDS, RETRY_SECONDS, BallotBox
from node.devtools.localnet import demo_coop
from node.devtools.localnet.demo_genesis import demo_address, demo_key
from node.wallet.ballot_tokens import BlindedBallot
from protocol import codec
from protocol.chain.receipt import decode_receipt
from protocol.chain.transaction import SignedTransaction
from protocol.contracts.policies import address_of_key
from protocol.contracts.voting.records import Vote
from protocol.contracts.voting.secret_ballots import ask_token
from protocol.vm.records import to_value
from tests.demo_versions import add_founding_calls
from tests.node.cli.member.member_shell import Village, open_village
from tests.protocol.calls import voting

DAY = 86_400
RECALL = "--as bo -y propose Recall Dan 'members.revoke_role dan board' --text @why --hearing +60h"


def make_secret(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let the village be founded with secret elections and recalls, whose clerks are the treasurers."""
    tables = [{"vote": name, "ballot": "secret", "clerks": "treasurer"} for name in ("election", "recall")]
    add_founding_calls(monkeypatch, *[demo_coop.decide(BALLOT, one) for one in tables])


@pytest.fixture
def village(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, request: pytest.FixtureRequest
) -> Iterator[Village]:
    more = [f"voter {number}" for number in range(getattr(request, "param", 0))]
    monkeypatch.setattr(demo_coop, "NAMES", (*demo_coop.NAMES, *more))
    make_secret(monkeypatch)
    for made in open_village(tmp_path, monkeypatch, is_private=True):
        Path("why").write_text("Dan missed every meeting.")
        made.home.keyring.save("fay", demo_key("fay"), None)
        restart_box(made)
        yield made


def restart_box(village: Village) -> None:
    chain = village.chain
    village.daemon.ballots = BallotBox(
        Path("ballots"), chain.store, chain.executor, chain.operators[0].node_key
    )
    cast_what_goes(village, 1)


def cast_what_goes(village: Village, seconds: int) -> list[SignedTransaction]:
    """Let time pass, and the node send what it would."""
    village.advance(seconds)
    sent = []
    while signed := village.daemon.ballots.make_transaction(village.chain.executor.head.time_ms // 1_000):
        village.daemon.commit(signed)
        assert decode_receipt(village.chain.store.receipt(signed.id)[2]).is_ok
        sent.append(signed)
    return sent


def serve_as_clerks(village: Village) -> None:
    for clerk in ("eve", "fay"):
        village.ok(f"--as {clerk} -y vote clerk 1")


def seconds_left(village: Village) -> int:
    return village.gateway.call("gov_get", proposal=1)["ends"] - village.chain.executor.head.time_ms // 1_000


def test_an_election_from_the_clerks_keys_to_the_count(village: Village) -> None:
    village.ok("--as ada -y call-election Auditor auditor")
    village.ok("--as bo -y vote stand 1"), village.ok("--as cy -y vote stand 1")
    assert "needs clerks: coop vote clerk 1" in village.ok("--as eve due")
    village.ok("--as eve -y vote clerk 1"), village.ok("--as fay --lang zh -y vote clerk 1")
    village.advance(7 * DAY)
    assert "coop vote secret" in village("--as ada -y vote rank 1 bo").text
    assert "voting.ranking" in village("--as ada -y vote secret 1 bo bo").text
    for line in ("ada vote secret 1 cy bo", "bo vote secret 1 bo", "cy --lang zh vote secret 1 cy"):
        village.ok(f"-y --as {line}")
    assert "voting.voted" in village("--as ada -y vote secret 1 bo").text
    assert "Tokens signed: 3" in village.ok("--as eve -y vote clerk 1")
    assert "1 of 2 clerks have signed; tokens are waiting for fay" in village("--as ada vote secret 1").text
    assert "are awaiting your signature" in village.ok("--as fay due")
    village.ok("--as fay -y vote clerk 1")
    assert "do so before" in village.ok("--as ada due") and "could log" in village.ok(
        "--as ada vote secret 1"
    )
    village.home.pin(
        Connection("http://localhost:1", others=("http://localhost:2",)), village.chain.genesis, replace=True
    )
    assert all(village.json(f"--as {name} vote secret 1")["isHandedIn"] for name in ("ada", "bo"))
    assert cast_what_goes(village, HOUR_SECONDS) == [], "fewer than a crowd wait for the last day"
    next_year = village.chain.executor.head.time_ms // 1_000 + 365 * DAY
    assert village.daemon.ballots.make_transaction(next_year) is None, "a fast clock casts and drops nothing"
    restart_box(village)
    assert len(cast_what_goes(village, 6 * DAY)) == 1
    assert [village.json(f"--as {name} vote recount 1")["hasOwn"] for name in ("ada", "cy")] == [True, False]
    village.advance(seconds_left(village) - LAST_CALL_SECONDS)
    cast_what_goes(village, 1)
    village.ok("--as cy vote secret 1")
    assert len(cast_what_goes(village, 1)) == 1 and not list(Path("ballots").iterdir())
    village.advance(seconds_left(village) - CLOSING_SECONDS)
    assert "voting.state" in village("--as cy vote secret 1").text
    village.advance(DAY)
    counted = village.json("--as cy vote recount 1")
    assert counted == {"askers": 3, "ballots": 3, "elected": [3], "hasOwn": True, "isSound": True}
    village.ok("--as eve vote clerk 1")
    assert len(list(village.home.path.glob("clerk-*"))) == 1


@pytest.mark.parametrize(
    ("village", "voters"),
    [(0, CROWD + 5), pytest.param(150, 200, marks=pytest.mark.slow)],
    indirect=["village"],
)
def test_nothing_on_a_node_joins_a_ballot_to_its_asker(
    village: Village, voters: int, capfd: pytest.CaptureFixture[str]
) -> None:
    chain, call = village.chain, village.gateway.call
    village.ok(RECALL), serve_as_clerks(village)
    village.advance(3 * DAY)
    moduli = [int(one["modulus"], 16) for one in call("voting_poll", proposal=1)["value"]["clerks"]]
    names = list(enumerate(demo_coop.NAMES[:voters], 1))
    kept = [
        BlindedBallot.draw(1, member, (Vote.YES if member % 5 else Vote.NO,), moduli) for member, _ in names
    ]
    asks = [
        chain.act(name, ask_token.instruction(demo_address(name), 1, one.blind(chain.genesis_hash, moduli)))
        for (_, name), one in zip(names, kept, strict=True)
    ]
    village.daemon.commit(*asks)
    serve_as_clerks(village)
    cast_what_goes(village, 1)
    secrets = []
    for one in kept:  # In the order of asking: the worst case.
        signed = [
            bytes.fromhex(text[2:]) for text in call("voting_token", proposal=1, member=one.member)["value"]
        ]
        ballot = one.unblind(chain.genesis_hash, moduli, signed)
        assert call("gov_castSecret", ballot="0x" + codec.encode((1, to_value(ballot))).hex()) is True
        secrets += [ballot.token, *ballot.signatures]
    before = b"".join(path.read_bytes() for path in Path("store").rglob("*") if path.is_file())
    assert asks[0].raw in before and not any(one in before for one in secrets)
    sent = cast_what_goes(village, HOUR_SECONDS)
    raw, node = b"".join(one.raw for one in sent), address_of_key(chain.operators[0].node_key.public_key)
    assert {one.tx.actors for one in sent} == {(node,)} and len(sent) == -(-voters // 30)
    assert sorted(kept, key=lambda one: raw.index(one.token)) == sorted(kept, key=lambda one: one.token)
    logged = "".join(capfd.readouterr())
    assert not any(one.hex()[:16] in logged for one in secrets) and not list(Path("ballots").iterdir())
    counted = village.json("--as ada vote recount 1")
    assert (counted["yes"], counted["no"], counted["isSound"]) == (voters * 4 // 5, voters // 5, True)


def test_an_empty_box_sleeps_and_its_first_ballot_waits_for_the_full_hour(village: Village) -> None:
    village.ok(RECALL), serve_as_clerks(village)
    village.advance(3 * DAY)
    for line in (
        "ada -y vote secret 1 yes",
        "eve -y vote clerk 1",
        "fay -y vote clerk 1",
        "ada vote secret 1",
    ):
        village.ok(f"--as {line}")
    village.advance(seconds_left(village) - DAY // 2)
    chain, (file,) = village.chain, Path("ballots").iterdir()
    box = BallotBox(Path("empty"), chain.store, chain.executor, chain.operators[0].node_key)
    hour = (chain.executor.head.time_ms // 1_000 // HOUR_SECONDS + 1) * HOUR_SECONDS
    looks, sent = [], []

    def read_clock() -> int:
        looks.append(trio.current_time())
        return int(hour + looks[-1]) * 1_000

    async def submit(raws: list[bytes]) -> list[SimpleNamespace]:
        sent.append(trio.current_time())
        return [SimpleNamespace(refusal=None)]

    async def live() -> None:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(box.run, SimpleNamespace(submit=submit), SimpleNamespace(wall_ms=read_clock))
            await trio.sleep(2 * HOUR_SECONDS - 107)
            box.on_block()
            await trio.sleep(1)
            assert looks == [0]
            box.add(file.read_bytes(), hour + int(trio.current_time()))
            await trio.sleep(107 + RETRY_SECONDS)
            nursery.cancel_scope.cancel()

    trio.run(live, clock=MockClock(autojump_threshold=0))
    assert sent == [2 * HOUR_SECONDS, 2 * HOUR_SECONDS + RETRY_SECONDS]


def test_a_voter_is_told_that_a_second_clerk_is_missing(village: Village) -> None:
    village.ok(RECALL), village.ok("--as eve -y vote clerk 1")
    village.advance(3 * DAY)
    assert "needs at least two clerks" in village("--as ada -y vote secret 1 yes").text
    village.ok("--as fay -y vote clerk 1")
    village.ok("--as ada -y vote secret 1 yes")


def test_bytes_that_are_no_ballot_are_refused(village: Village) -> None:
    village.ok(RECALL), serve_as_clerks(village)
    village.advance(3 * DAY)
    forged = (1, (bytes(32), (1,), (random.Random(1).randbytes(256),) * 2))
    for value, slug in (
        (forged, "voting.token"),
        ((2, forged[1]), "voting.no_proposal"),
        ((1, 2), "tx.not_canonical"),
    ):
        assert (
            village.gateway.call("gov_castSecret", ballot="0x" + codec.encode(value).hex())["data"]["slug"]
            == slug
        )
    assert not Path("ballots").exists()


@pytest.mark.slow
def test_a_bylaw_makes_a_type_secret(typed: Village) -> None:
    typed.advance(200 * DAY)
    typed.ok("--as ada -y propose --new ballot --vote recall --clerks supervisors")
    for reading in (1, 2):
        typed.advance(7 * DAY)
        ayes = demo_coop.NAMES[:20]
        typed.daemon.commit(
            *[typed.chain.act(one, voting.vote(demo_address(one), reading, Vote.YES)) for one in ayes]
        )
        for days in (14, 1, 30):
            typed.advance(days * DAY)
    Path("why").write_text("Dan missed every meeting.")
    typed.ok(RECALL)
    assert "secret ballot: coop vote secret 3 CHOICE" in typed.ok("vote show 3")
    assert "named" in typed.ok("--as ada propose --change 'ballot recall' --ballot named --dry-run")
