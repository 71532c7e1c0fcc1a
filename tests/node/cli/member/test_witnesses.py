"""Witnesses, stopped letters and slips, by command and at the gateway. Everybody has their own home."""

import json
from dataclasses import replace

import pytest

from node.backoffice.notifier.templates import Sender, write_letter
from node.client import Failure
from node.client.json_values import to_hex
from node.client.rpc import RpcClient
from node.gateway.methods.counter import WAITING_MAX
from node.gateway.sign_in import COUNTER_SECONDS_MAX
from node.wallet.activation import derive_letter_key, parse_code
from node.wallet.subscription import Contact
from protocol.chain.transaction import assemble, make_signature
from protocol.contracts.controls.counter_records import RECENT_CALLS_MAX
from protocol.contracts.letters import letter_policy
from tests.node.cli.member.founded_shell import StoredCoop, key_of, open_town, sign_proof
from tests.protocol.contracts.controls.letters import give_letter, serve, sign_at_counter
from tests.protocol.contracts.controls.office import read_shillings
from tests.protocol.founded import DOC, c
from tests.protocol.ledger_world import Person, person


@pytest.fixture(scope="module")
def founded(tmp_path_factory):
    coop = StoredCoop(tmp_path_factory.mktemp("witnesses") / "store", members=6, board=3)
    coop.chain.store.close()
    return coop


@pytest.fixture
def town(founded, tmp_path, monkeypatch):
    """Nia, member 7, has a letter and 60,000."""
    for town in open_town(founded, tmp_path, monkeypatch):
        letter, chain = town.json("reg", "--yes teller enrol Nia letter.html"), town.coop.genesis.name
        town.code, town.account = letter["code"].encode(), letter["address"]
        town.letter = derive_letter_key(chain, parse_code(chain, letter["code"]))
        town.nia = Person(town.letter.public_key, town.open_home("reg").find_address(town.account))
        town.coop.bring_cash(town.coop.till, town.nia, 60_000_00)
        yield town


def begin(town, line):
    """Have the teller run a command that waits for a witness; returns the code."""
    status, text = town.run("till", f"--json --yes teller {line}", town.code)
    assert status == 5, text
    return json.loads(text)["code"]


def sign_in_at_counter(town, teller="till", account=None, seconds=COUNTER_SECONDS_MAX):
    def prove(host):
        genesis = town.chain.genesis_hash
        letter = sign_proof(
            town.letter, genesis, host, account or town.nia.address, town.coop.time_ms // 1_000 + seconds
        )
        return (
            f"{letter}.{sign_proof(key_of(teller), genesis, host, person(teller).address)}"
            if teller
            else letter
        )

    return RpcClient("http://localhost:1", sign_in=prove)


def read_refusal(client, method, **params):
    with pytest.raises(Failure) as refused:
        client.call(method, **params)
    return refused.value.label


def test_a_large_withdrawal_is_paid_once_its_witness_has_signed(town):
    height = town.coop.height
    refused = town.run("till", "--yes teller withdraw 30000 R-1", town.code).text
    assert "25,000.00" in refused and "--witness" in refused and "a supervisor" in refused
    code = begin(town, "withdraw 30000 R-1 --witness 1")
    assert town.coop.height == height and town.json("d1", "teller witness") == []
    assert "30,000.00" in town.ok("d0", "teller witness")
    assert "Member's signature" in town.ok("d0", f"--yes teller witness {code}")
    assert "desk.no_claim" in town.run("d0", f"--yes teller witness {code}").text
    assert read_shillings(town.coop, town.nia) == 30_000


def test_two_witnesses_sign_in_turn_and_a_late_one_signs_nothing(town):
    line = f"pay {town.address('m0')} 26000 --witness 1 --witness 2"
    late = begin(town, line)
    town.coop.wait(600)
    assert "desk.no_claim" in town.run("d0", f"--yes teller witness {late}").text
    code = begin(town, line)
    assert [town.run(name, f"--yes teller witness {code}").code for name in ("d1", "d0")] == [5, 0]
    assert read_shillings(town.coop, town.nia) == 34_000


def test_a_refused_activation_still_waits_and_a_witness_on_the_same_computer_completes_it(town):
    check = town.json("phone", f"activate {town.code.decode()} --name nia --plain")["check"]
    assert "controls.witness" in town.run("till", f"--yes teller activate {check}").text
    town.open_home("till").keyring.save("d0", key_of("d0"), None)
    town.ok("till", f"--as till --yes teller activate {check} --witness d0", town.code)
    town.ok("phone", f"--as nia --yes pay {town.address('m0')} 100")
    assert town.json("till", "--as till teller activate") == []


def test_a_debit_has_a_slip_for_the_count_and_a_text_message(town):
    town.ok("till", "--yes teller withdraw 500 R-1", town.code)
    assert "member 7  500.00 KES" in town.ok("till2", f"teller slips {town.address('till')}")
    due = sign_in_at_counter(town).call("member_getDue", address=town.account)["items"]
    (notice,) = [item for item in due if item["kind"] == "counter"]
    assert notice["text"].startswith("500.00 KES was debited at the counter")
    message = write_letter("id", Contact("sms", "+254700000010", "en"), [notice], Sender("Test", 0, 0))
    assert message.text.startswith("Your activation letter was used at Test.")


def test_a_stopped_letter_pays_and_reads_nothing_until_two_officers_restore_it(town):
    town.ok("till", "--yes teller stop-letter 7")
    assert "claim.stopped" in town.run("till", "--yes teller withdraw 500 R-1", town.code).text
    assert "signin.wrong_key" in read_refusal(sign_in_at_counter(town), "member_getDue", address=town.account)
    town.ok("d0", f"--yes approvals approve {town.file('till', 'teller restore-letter 7')}")
    town.ok("till", "--yes teller withdraw 500 R-1", town.code)


def test_a_letter_reads_only_beside_a_teller_and_only_an_ordinary_members_records(town):
    director = person("d0")
    policy = (1, ((0, director.key, 1), (3, *letter_policy(town.nia.key), 1)))
    town.coop.do(director, c("auth.set_policy", director, policy))
    for teller, account in (
        (None, None),
        ("reg", None),
        ("till", director.address),
        ("till", person("m0").address),
    ):
        client = sign_in_at_counter(town, teller, account)
        assert "signin.wrong_key" in read_refusal(client, "member_getDue", address=town.account)
    assert "rpc.not_yours" in read_refusal(
        sign_in_at_counter(town), "member_getDue", address=town.address("m0")
    )


def test_the_gateway_takes_nothing_but_what_a_letter_has_signed_for_its_member(town):
    coop, director = town.coop, person("d0")
    blank = sign_at_counter(coop, town.nia, c("members.stay_active", town.nia), witnesses=[director])
    actors, theft = blank.tx.actors, c("assets.transfer", director, coop.till, 1, 100, None)
    tx = replace(blank.tx, program=((), ((*theft[:2], actors.index(director.address), theft[3]),)))
    signature = make_signature(
        town.letter, coop.sign(tx, (0, director.key)).id, actors.index(town.nia.address)
    )
    for signed in (blank, assemble(tx, town.chain.genesis_hash, (signature,), blank.reveals)):
        for method in ("counter_simulate", "counter_share"):
            params = {"officer": town.address("till"), "tx": to_hex(signed.raw)}
            assert "counter.malformed" in read_refusal(town.sign_in("till"), method, **params)


def test_a_sign_in_at_the_counter_is_short(town):
    assert sign_in_at_counter(town).call("members_byAccount", account=town.account)["value"]["member"] == 7
    longer = sign_in_at_counter(town, seconds=COUNTER_SECONDS_MAX + 1)
    assert "signin.too_long" in read_refusal(longer, "member_getDue", address=town.account)


def test_the_newest_debits_have_notices(town):
    for shillings in range(1, RECENT_CALLS_MAX + 2):
        assert (
            serve(
                town.coop, town.nia, c("assets.transfer", town.nia, person("m0"), 1, shillings * 100, None)
            ).code
            == 0
        )
    due = sign_in_at_counter(town).call("member_getDue", address=town.account)["items"]
    amounts = {item["text"].split()[0] for item in due if item["kind"] == "counter"}
    assert amounts == {f"{shillings}.00" for shillings in range(2, RECENT_CALLS_MAX + 2)}


@pytest.mark.parametrize("others", [WAITING_MAX - 1, WAITING_MAX])
def test_the_oldest_waiting_transaction_gives_way(town, others):
    waiting, accounts = town.gateway.service.waiting.for_witnesses, [bytes([n]) * 20 for n in range(others)]
    waiting.update(dict.fromkeys(accounts))
    begin(town, "withdraw 30000 R-1 --witness 1")
    assert list(waiting) == [*accounts, town.nia.address][-WAITING_MAX:]


def test_a_witnessed_transaction_does_not_hide_that_one_teller_serves_a_member(town):
    town.coop.elect("board", town.coop.directors)
    for witnesses in ([], [person("d1")]):
        assert serve(town.coop, town.nia, c("members.stay_active", town.nia), witnesses=witnesses).code == 0
    (served,) = town.json("d0", "teller audit")
    assert (served["member"], served["officer"], served["times"]) == (7, town.address("till"), 2)


def test_a_result_shows_the_ballots_of_each_desk(town):
    coop = town.coop
    voter, proposer = give_letter(coop, person("m0")), person("m1")
    motion = coop.do(proposer, c("voting.propose", proposer, coop.types["advisory"], "A new roof", DOC, b""))
    assert serve(coop, voter, c("voting.vote", voter, motion, 1), witnesses=[person("d0")]).code == 0
    assert "ballots taken at the desk of till: 1" in town.ok("till", f"vote show {motion}")
    assert "ballots taken" not in town.ok("stranger", f"vote show {motion}")
