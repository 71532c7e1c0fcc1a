"""Every transaction says what it was, on the members' page and in `coop statement`."""

from node.gateway.seizure_notices import NOTICE_DAYS, RECENT_ROWS
from tests.node.cli.member.founded_shell import Town
from tests.protocol.contracts.charges.charging import set_balance
from tests.protocol.contracts.controls.jobs import lend
from tests.protocol.contracts.test_estates import BOOK
from tests.protocol.founded import DAY, DOC, c
from tests.protocol.ledger_world import person


def ask(town: Town, who: str, method: str, **params):
    return town.sign_in(who).call(method, address=town.address(who), **params)


def list_labels(town: Town, who: str, limit: int) -> list[str]:
    return [item["label"] for item in ask(town, who, "member_getActivity", limit=limit)["items"]]


def appoint_lenders(coop) -> None:
    coop.committee = [person("m5"), person("m6")]
    roles = [
        c("members.grant_role", one, role, 0) for one in coop.committee for role in ("credit", "loan_officer")
    ]
    coop.checked(coop.directors[-1], *roles)


def test_a_treasury_payment_names_its_budget_line(town: Town) -> None:
    coop = town.coop
    payment = coop.do(person("m1"), c("treasury.request", 1, person("m4"), coop.share, DOC))
    coop.do(person("m2"), c("treasury.approve", payment))
    assert list_labels(town, "m4", 1) == ["paid by the co-op: office"]
    assert "paid by the co-op: office" in town.ok("m4", "statement --limit 1")


def test_a_reversed_repayment_names_its_parts(town: Town) -> None:
    coop, member = town.coop, person("m4")
    appoint_lenders(coop)
    loan = lend(coop, member)
    set_balance(coop, member, 0)
    while not coop.ask("lending", "state", loan).penalty_charged:
        coop.wait(10 * DAY)
    coop.do(person("m6"), c("assets.transfer", person("m6"), member, 1, coop.share, None))
    coop.do(member, c("lending.repay", member, loan, coop.share))
    coop.checked(person("m5"), c("lending.reverse", loan, coop.ask("lending", "state", loan).events))
    assert set(list_labels(town, "m4", 4)) == {
        f"repayment of loan {loan} reversed: {part}"
        for part in ("principal", "interest", "penalty", "paid in advance")
    }


def test_money_taken_for_a_loan_has_a_label_and_a_notice_and_the_loan_stays_listed(town: Town) -> None:
    coop, member = town.coop, person("m4")
    appoint_lenders(coop)
    loan = lend(coop, member, shares=1)
    everything = coop.ask("assets", "balance", member.address, 1).posted
    account = coop.do(member, c("savings.open", member, BOOK, everything))
    assert ask(town, "m4", "loan_listClosed")["items"] == []
    while "was taken for loan" not in (due := town.ok("m4", "due")):
        assert coop.today < coop.ask("lending", "loan", loan).start + 200
        coop.wait((NOTICE_DAYS - 1) * DAY)
    assert f"of your money was taken for loan {loan} on" in due
    assert "was taken" not in town.ok("m5", "due")
    assert f"taken for loan {loan}" in town.ok("m4", f"statement --savings {account} --limit {RECENT_ROWS}")
    coop.do(coop.till, c("assets.cash_in", coop.till, member, 1, 2 * coop.share, coop.ref()))
    payoff = town.sign_in("m4").call("loan_get", loan=loan)["loan"]["payoff"]
    coop.do(member, c("lending.repay", member, loan, int(payoff)))
    assert [one["loan"] for one in ask(town, "m4", "loan_listClosed")["items"]] == [loan]
    assert ask(town, "m4", "loan_listClosed", before=loan)["items"] == []
    coop.wait((NOTICE_DAYS + 1) * DAY)
    assert "was taken" not in town.ok("m4", "due")
