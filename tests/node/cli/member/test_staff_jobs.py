"""Cashiers and loan officers do their jobs from their own homes, without the gateway's token."""

import pytest

from node.common.failure import Exit
from tests.node.cli.member.founded_shell import Town
from tests.protocol.founded import DAY, TERM, c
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
def test_only_its_borrower_and_loan_staff_on_duty_read_a_loan(town: Town, role: str) -> None:
    coop, borrower, officer = town.coop, person("m4"), person("m5")
    coop.do(borrower, c("savings.open", borrower, 1, 2 * coop.share))
    coop.do(borrower, c("lending.apply", borrower, 1, coop.share, 3, 100 * coop.share, "seeds"))

    def list_refused(reader: str) -> list[str]:
        return [line for line in READS if "rpc.not_yours" in town.run(reader, line).text]

    assert not list_refused("m4") and list_refused("m5") == list(READS)
    coop.checked(coop.directors[-1], c("members.grant_role", officer, role, TERM))
    coop.wait(3 * DAY)
    assert [town.ok("m5", line) for line in READS] == [town.ok("m4", line) for line in READS]
    assert list_refused("m1") == list(READS), "a treasurer has no business with it"
    town.ok("m0", "-y officers stop 11")
    assert list_refused("m5") == list(READS)
