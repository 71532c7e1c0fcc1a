"""Officers file, read and approve requests from their own homes, and each refusal says who can help."""

import json
import re
from pathlib import Path

import pytest

from node.common.control_refusals import RULES
from node.common.failure import Exit
from node.common.i18n.duties import DUTY_NAMES
from node.gateway.methods import approvals
from protocol.contracts import controls
from protocol.contracts.controls.duties import DUTIES, IMPREST_DUTIES
from tests.node.cli.member.founded_shell import Town
from tests.protocol.founded import DAY, DOC, c
from tests.protocol.ledger_world import person


def shares(town: Town, count: int) -> str:
    return str(count * town.coop.share // 100)


def list_names(town: Town, reader: str) -> list[str]:
    return [one["item"] for one in town.json(reader, "approvals")]


def test_a_director_files_an_appointment_and_a_majority_approves_it(town: Town) -> None:
    code, text = town.run("d0", "-y officers appoint 10 loan_officer")
    assert code == Exit.MORE_SIGNATURES
    number = re.search(r"Filed as request (\d+); it is pending", text)[1]
    assert (
        "It needs 2 of the 4 other directors (member 2, member 3, member 4, member 5), then waits 2 days."
        in text
    )
    assert list_names(town, "d1") == [number] and "loan_officer" in town.ok("d1", f"approvals show {number}")
    assert "It needs 1 of the 3 other directors" in town.ok("d1", f"-y approvals approve {number}")
    assert not town.json("d1", "approvals --mine") and town.json("d2", "approvals list --mine")
    assert "has all its approvals and waits until" in town.ok("d2", f"-y approvals approve {number}")
    assert "It needs 1 of the 3" in town.ok("d2", f"-y approvals withdraw {number}")
    town.ok("d3", f"-y approvals approve {number}")
    town.coop.wait(10 * DAY)
    assert town.coop.offices(person("m4")) == ("loan_officer",) and not list_names(town, "d1")
    assert town.run("d0", "-y officers dismiss 10 loan_officer").code == Exit.MORE_SIGNATURES
    (number,) = list_names(town, "d1")
    town.ok("d1", f"-y approvals approve {number}")
    assert f"Request {number} has run." in town.ok("d2", f"-y approvals approve {number}")
    assert not town.coop.offices(person("m4"))


def test_nothing_is_filed_without_consent_or_in_a_dry_run(town: Town) -> None:
    line = "officers appoint 10 loan_officer"
    code, text = town.run("d0", line, b"n\n", is_terminal=True)
    assert code == Exit.REFUSED and "File it as a request for approval?" in text and "2 of the 4" in text
    code, text = town.run("d0", f"-y {line} --dry-run")
    assert code == Exit.MORE_SIGNATURES and "2 of the 4" in text and not list_names(town, "d0")
    assert town.run("d0", line, b"y\n", is_terminal=True).code == Exit.MORE_SIGNATURES
    assert len(list_names(town, "d0")) == 1


def test_founders_decide_in_the_same_queue_before_the_first_election(new_town: Town) -> None:
    town = new_town
    code, text = town.run("d0", "-y approvals request --new loan --like flat --name Fees")
    assert code == Exit.MORE_SIGNATURES and "2 of the 4 other founders" in text, text
    (number,) = list_names(town, "d1")
    town.ok("d1", f"-y approvals approve {number}")
    assert "has run" in town.ok("d2", f"-y approvals approve {number}")
    assert "Fees" in town.ok("m4", "query lending products")
    town.file("d0", f"officers appoint-cashier 10 --till {shares(town, 100)} --daily 500 --alone 100")
    code, text = town.run("m5", f"-y officers appoint {town.address('m4')} loan_officer")
    assert code == Exit.REFUSED and "auth.role" in text


def test_a_second_officer_overrides_at_the_counter_in_one_transaction(town: Town) -> None:
    (hold,) = town.json("till", f"-y cash in {town.address('m4')} {shares(town, 60)}")["results"]
    before, height = town.coop.free(person("m4")), town.coop.height
    for name in ("m4", "reg"):
        code, text = town.run("till", f"-y --cosigner {town.open_home(name).path} cash confirm {hold}")
        assert code == Exit.MORE_SIGNATURES and "does not complete this" in text
    town.ok("till", f"-y --cosigner {town.open_home('till2').path} cash confirm {hold}")
    assert (town.coop.free(person("m4")), town.coop.height) == (before + 60, height + 1)


def test_a_payment_is_shown_to_its_parties_and_to_treasurers_only(town: Town) -> None:
    town.ok("m5", f"-y treasury request 1 {town.address('m4')} {shares(town, 1)}")
    town.ok("m1", "-y approvals approve payment-1")
    for name in ("m5", "m4", "m2"):
        assert "payment 1: " in town.ok(name, "treasury show 1")
    for name in ("m6", "till"):
        assert "rpc.not_yours" in town.run(name, "treasury show 1").text


def test_the_list_holds_payments_journal_entries_and_programs(town: Town) -> None:
    Path("invoice").write_text("one invoice")
    ask = f"-y treasury request 1 {town.address('m4')} {shares(town, 2)} --invoice @invoice"
    town.ok("d0", ask)
    town.ok("m1", "-y approvals approve payment-1")
    town.ok("d0", ask)
    town.ok("m1", f"-y treasury journal 5020 {town.address('m5')} {shares(town, 1)}")
    board = town.open_home("d0").format_address(town.coop.board)
    town.ok("d0", f"-y multisig propose {board} 'registry.pause assets transfer 1d'")
    assert list_names(town, "d1") == ["payment-2", "journal-1", "program-1"]
    assert list_names(town, "m2") == ["payment-2", "journal-1"] == list_names(town, "m0")
    assert not list_names(town, "m6") and not list_names(town, "till")
    shown = town.ok("m2", "approvals show payment-2")
    assert "Sum so far: " in shown and "the same voucher was paid" in shown
    before = town.coop.free(person("m4"))
    town.ok("m3", "-y approvals approve payment-2")
    assert town.coop.free(person("m4")) == before + 2
    assert "has not approved this request" in town.run("m2", "-y approvals withdraw journal-1").text
    town.ok("m2", "-y approvals reject journal-1")
    town.ok("d1", "-y approvals approve program-1")
    town.ok("d1", "-y approvals withdraw program-1")
    town.ok("d0", "-y approvals reject program-1")
    assert not list_names(town, "d1")


def test_payments_without_a_voucher_are_not_taken_for_the_same_one(town: Town) -> None:
    ask = f"-y treasury request 1 {town.address('m4')} {shares(town, 1)}"
    town.ok("d0", ask)
    town.ok("m1", "-y approvals approve payment-1")
    town.ok("d0", ask)
    assert "voucher" not in town.ok("m1", "approvals show payment-2")


def test_a_member_sees_and_rejects_a_report_of_their_death_and_nothing_of_others(town: Town) -> None:
    number = town.file("reg", "approvals request 'members.report_death 10 -; members.report_death 11 -'")
    (item,) = town.json("m4", "approvals")
    assert item["program"] == "0x" and town.address("m5") not in json.dumps(item)
    assert not list_names(town, "m6")
    for reader in ("m4", "m6", "till", "stranger"):
        for query in (f"request {number}", f"needs {number}", f"program {number}", "requests"):
            assert "rpc.not_yours" in town.run(reader, f"query controls {query}").text
    for reader in ("reg", "m0", "d0"):
        town.ok(reader, f"query controls needs {number}")
    assert "It reports your death" in town.ok("m5", f"-y approvals reject {number}")
    assert not list_names(town, "m0")
    alone = town.file("reg", "report-death 10")
    assert "members.report_death" in town.ok("m4", f"approvals show {alone}")


@pytest.mark.parametrize(
    "query", ["board", "officers", "duties 1", "stops", "accepted_pairs", "cash_ceiling 1"]
)
def test_who_runs_the_coop_is_for_its_members_and_officers(town: Town, query: str) -> None:
    for reader in ("m6", "till"):
        town.ok(reader, f"query controls {query}")
    applicant = person("applicant")
    number = town.coop.do(town.coop.registrar, c("members.apply", 1, applicant, bytes(32), None))
    for reader in ("stranger", "applicant"):
        assert "rpc.not_yours" in town.run(reader, f"query controls {query}").text
    town.coop.do(applicant, c("members.decline", number))
    assert "rpc.not_yours" in town.run("applicant", f"query controls {query}").text


def test_a_stopped_officer_is_told_why_and_a_resolution_lifts_the_stop(town: Town) -> None:
    town.ok("m0", f"-y officers stop {town.address('reg')}")
    code, text = town.run("reg", "-y report-death 10")
    assert code == Exit.REFUSED and "you are suspended from duty until" in text
    assert "stopped until" in town.ok("m6", "officers")
    number = town.file("d0", f"officers lift {town.address('reg')}")
    for director in ("d1", "d2"):
        town.ok(director, f"-y approvals approve {number}")
    town.file("reg", "report-death 10")


def test_a_letter_is_kept_when_its_call_is_only_filed(town: Town) -> None:
    code, text = town.run("d0", "-y teller reissue 7 Ann letter.html --page https://coop.example")
    assert code == Exit.MORE_SIGNATURES and "Keep the activation letter in letter.html" in text, text
    assert "Ann" in Path("letter.html").read_text()


def test_an_admission_lists_all_since_the_last_review(town: Town, monkeypatch: pytest.MonkeyPatch) -> None:
    town.coop.review()
    verified = []
    for n in range(12):
        member = town.coop.do(town.coop.registrar, c("members.apply", 1, person(f"new{n}"), bytes(32), None))
        code, text = town.run("reg", f"-y --json kyc verify {member} --tag 0x{n + 1:064x}")
        if code:
            break
        verified.append(member)
    shown = town.json("m0", f"approvals show {json.loads(text)['request']}")
    assert verified and shown["admitted"][-len(verified) :] == verified and len(shown["admitted"]) == 10
    # The registrar's newest transactions are the filing, that applicant's entry, and the last verification.
    for most, admitted in ((3, verified[-1:]), (2, [])):
        monkeypatch.setattr(approvals, "ADMISSION_TXS_MAX", most)
        assert town.json("m0", f"approvals show {shown['item']}")["admitted"] == admitted


@pytest.mark.parametrize(
    ("who", "line", "said"),
    [
        ("d0", "officers appoint 6 treasurer", "Only a vote of the members can accept the pair"),
        ("d0", "officers appoint-cashier 10 --till 900000000 --daily 1 --alone 1", "a till may hold at most"),
        ("d0", "officers stop 2 --permanently", "only the members elect or remove"),
        ("d0", "officers stop 12", "holds no role"),
        ("d0", "approvals approve 99", "No such item"),
    ],
)
def test_a_refusal_is_a_sentence(town: Town, who: str, line: str, said: str) -> None:
    code, text = town.run(who, f"-y {line}")
    assert code == Exit.REFUSED and said in text, text


def test_every_rule_and_duty_of_controls_has_its_sentence() -> None:
    source = "".join(file.read_text() for file in Path(controls.__file__).parent.glob("*.py"))
    rules = set(re.findall(r'(?<!^    )"controls\.(\w+)"(?!:)', source, re.MULTILINE))
    assert rules - {"reject"} <= RULES.keys() | DUTY_NAMES.keys()  # That one names a method.
    assert {duty.name for duty in (DUTIES | IMPREST_DUTIES).values()} == DUTY_NAMES.keys()


def test_the_queue_reads_chinese(town: Town) -> None:
    number = town.file("reg", "report-death 10")
    text = town.ok("m0", f"--lang zh approvals show {number}")
    assert "还需要" in text and not re.search("[A-Za-z]+ [a-z]+", text), text


def test_a_loan_application_waits_for_its_committee_in_the_same_list(town: Town) -> None:
    coop = town.coop
    coop.checked(coop.directors[-1], *[c("members.grant_role", person(n), "credit", 0) for n in ("m5", "m6")])
    coop.wait(8 * DAY)
    town.ok("m1", f"-y loan apply 1 {shares(town, 5)} 6 900000 seed")  # An officer gets no automatic loan.
    assert list_names(town, "m5") == ["loan-1"] and not list_names(town, "m4")
    coop.do(person("m5"), c("lending.give_reason", 1, DOC))  # The applicant has no savings.
    assert "lending.apply" in town.ok("m5", "-y approvals approve loan-1")
    assert town.json("m6", "approvals show loan-1")["approvals"] == [town.address("m5")]
    town.ok("m6", "-y approvals reject loan-1")
    assert not list_names(town, "m5")


def test_every_part_of_a_long_list_is_filed(town: Town, monkeypatch: pytest.MonkeyPatch) -> None:
    town.coop.checked(town.coop.directors[-1], c("members.grant_role", person("m4"), "recorder", 0))
    town.coop.wait(8 * DAY)
    monkeypatch.setattr("protocol.contracts.surplus.notes.NOTES_MAX", 2)
    Path("hours.csv").write_text("member,hours\n1,5\n2,6\n3,7\n")
    code, text = town.run("m4", "-y --json surplus record-patronage hours 2026 hours.csv")
    assert code == Exit.MORE_SIGNATURES, text
    assert (
        list(map(str, json.loads(text)["requests"])) == list_names(town, "m1") != list_names(town, "m1")[:1]
    )


def test_a_request_whose_call_has_failed_says_so_and_can_be_retried(town: Town) -> None:
    coop = town.coop
    (hold,) = town.json("till", f"-y cash in {town.address('m4')} {shares(town, 60)}")["results"]
    number, before = town.file("till", f"cash confirm {hold}"), coop.free(person("m4"))
    town.ok("m0", f"-y officers stop {town.address('till')}")
    assert "Its last attempt failed" in town.ok("till2", f"-y approvals approve {number}")
    assert "could not be carried out" in town.ok("till", "due")
    assert coop.resolve(c("controls.lift", coop.till))[1] == 0
    assert "has run" in town.ok("till", f"-y approvals retry {number}")
    assert coop.free(person("m4")) == before + 60


def test_a_founding_account_that_has_lost_its_roles_points_to_the_queue(new_town: Town) -> None:
    town, coop = new_town, new_town.coop
    coop.elect("board", [person(name) for name in ("d0", "m0", "m1")])
    board = town.open_home("d0").format_address(coop.board)
    code, text = town.run("d0", f"-y multisig propose {board} --new loan --like flat --name Fees")
    assert code == Exit.REFUSED and "coop approvals request" in text, text
    town.file("d0", "approvals request --new loan --like flat --name Fees")
