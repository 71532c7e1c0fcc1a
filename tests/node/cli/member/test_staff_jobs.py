"""Cashiers, registrars and loan officers do their jobs from their own homes, without the gateway's token."""

import pytest

from node.backoffice.reminders.officers import APPLICANTS_MAX
from node.common.failure import Exit
from node.wallet.activation import compute_check_number
from tests.node.cli.member.founded_shell import Town, key_of
from tests.protocol.founded import DAY, DOC, TERM, c
from tests.protocol.ledger_world import person

READS = ("loan show --loan 1", "loan payments 1", "loan schedule 1")


def test_a_cashier_credits_a_member_by_number(town: Town) -> None:
    before = town.coop.free(person("m4"))
    town.ok("till", "-y cash in 10 500 R-1")
    assert town.coop.free(person("m4")) == before + 1, "one share price more"
    code, text = town.run("till", "-y cash in 999 25 R-2")
    assert code == Exit.REFUSED and "members.unknown_member" in text
    assert "rpc.not_yours" in town.run("m5", "-y cash in 10 25 R-3").text


@pytest.mark.parametrize("role", ["loan_officer", "credit"])
def test_only_its_borrower_and_loan_staff_on_duty_read_all_of_a_loan(town: Town, role: str) -> None:
    coop, borrower, officer = town.coop, person("m4"), person("m5")
    coop.do(borrower, c("savings.open", borrower, 1, 2 * coop.share))
    coop.do(borrower, c("lending.apply", borrower, 1, coop.share, 3, 100 * coop.share, "seeds"))

    def list_refused(reader: str) -> list[str]:
        return [line for line in READS if "rpc.not_yours" in town.run(reader, line).text]

    assert not list_refused("m4") and list_refused("m5") == list(READS)
    coop.checked(coop.directors[-1], c("members.grant_role", officer, role, TERM))
    coop.wait(3 * DAY)
    assert [town.json("m5", line) for line in READS] == [town.json("m4", line) for line in READS]
    assert list_refused("m1") == ["loan payments 1"], "a treasurer reads only what a member's file shows"
    town.ok("m0", "-y officers stop 11")
    assert list_refused("m5") == list(READS)


def apply_as(town: Town, name: str) -> int:
    """Let a newcomer apply; returns their member number."""
    town.ok("reg", f"-y call auth open {town.address(name)}")
    town.ok(name, "-y apply")
    return town.json(name, "member")["member"]["member"]


def test_a_registrar_finds_verifies_and_checks_an_applicant(town: Town) -> None:
    town.coop.review()  # The first members have used up what one registrar may admit.
    assert "Applicant" not in town.ok("reg", "due")
    number, address = apply_as(town, "nia"), town.address("nia")
    due = f"Applicant {number} is awaiting identity verification: coop kyc verify {number}"
    assert due in town.ok("reg", "due") and "Applicant" not in town.ok("till", "due")
    for who in (number, address):
        assert "applicant" in town.ok("reg", f"member {who}")
        assert "rpc.not_yours" in town.run("m5", f"member {who}").text
        assert "applicant" in town.ok("till", f"member {who}")
    town.ok("reg", f"-y kyc verify {address} --tag 0x{'ab' * 32}")
    assert "Applicant" not in town.ok("reg", "due")


def test_the_newest_applicants_are_named_and_one_reminder_leads_to_the_rest(town: Town) -> None:
    coop, numbers = town.coop, []
    for count in range(APPLICANTS_MAX + 1):
        numbers.append(coop.do(coop.registrar, c("members.apply", 1, person(f"new{count}"), DOC, None)))
    due = [one for one in town.json("reg", "due") if one["kind"] == "applicant"]
    assert sorted(one["facts"]["member"] for one in due if one["facts"]) == numbers[1:]
    assert [one["command"] for one in due if not one["facts"]] == [f"coop kyc verify {numbers[0]}"]


def test_a_registrar_stores_lists_and_reads_id_documents(town: Town) -> None:
    (town.folder / "id.txt").write_text("Nia, born 1990")
    town.ok("reg", f"-y call auth open {town.address('nia')}")
    town.ok("nia", "-y apply --id-document id.txt")
    nia = town.address("nia")
    town.ok("reg", f"-y kyc store {nia} id.txt --salt @nia/papers-nia.json --keep-until +3650d")
    assert "kept until" in town.ok("reg", "kyc list")
    town.ok("reg", f"kyc show {nia} copy.txt")
    assert (town.folder / "copy.txt").read_text() == "Nia, born 1990"
    assert "docs.retained" in town.run("reg", f"-y kyc erase {nia}").text
    assert "rpc.not_yours" in town.run("m5", f"query docs find 0x{'ab' * 32}").text


def test_a_member_names_another_by_address_where_a_call_takes_a_member_number(town: Town) -> None:
    town.ok("reg", f"-y call auth open {town.address('nia')}")
    town.ok("nia", f"-y apply --referrer {town.address('m4')}")
    assert town.json("nia", "member")["member"]["referrer"] == 10


def test_a_loan_officer_looks_up_a_borrower(town: Town) -> None:
    coop, borrower, address = town.coop, person("m4"), town.address("m4")
    coop.do(borrower, c("savings.open", borrower, 1, 2 * coop.share))
    coop.do(borrower, c("lending.apply", borrower, 1, coop.share, 3, 100 * coop.share, "seeds"))
    coop.checked(coop.directors[-1], c("members.grant_role", person("m5"), "loan_officer", TERM))
    coop.wait(3 * DAY)
    assert "borrower member 10, coop1" in town.ok("m5", "loan show --loan 1")
    assert "borrower" not in town.ok("m4", "loan show --loan 1")
    for line in ("loan show 10", f"loan show {address}", f"credit explain {address}"):
        town.ok("m5", line)
        assert "rpc.not_yours" in town.run("m6", line).text
    assert "rpc.not_yours" in town.run("reg", f"credit explain {address}").text


def test_a_director_sees_the_key_of_a_recovery_before_confirming_it(town: Town) -> None:
    address, key = town.address("m4"), key_of("new").public_key
    town.ok("d0", f"-y recover start {address} 0x{key.hex()}")
    assert "rpc.not_yours" in town.run("m5", f"query recovery recovery {address}").text
    assert compute_check_number(key) in town.ok("d1", f"-y recover confirm {address}")
