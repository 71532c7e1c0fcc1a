"""Version 1 leaves honest work alone: a month of a large SACCO, and a year of a village group."""

from collections import Counter
from random import Random

import pytest

from tests.protocol.contracts.controls.jobs import accept, apply_for_loan, give_reason
from tests.protocol.founded import DAY, DOC, TERM, Founded, c, staffed
from tests.protocol.ledger_world import person

AT_ONCE, ONE_MORE = (0, 0), (1, 0)
"""Further approvals, and days of waiting."""


def pay_bill(coop, requester, payee, shares, treasurers, line=1):
    """Pay a bill with the approvals that `treasury` itself asks for; returns what internal control adds."""
    payment = coop.do(
        requester, c("treasury.request", line, payee, int(shares * coop.share), coop.ref().ljust(32))
    )
    *first, last = treasurers[: 1 if shares <= 2 else 2 if shares <= 10 else 3]
    for treasurer in first:
        coop.do(treasurer, c("treasury.approve", payment))
    return coop.checked(last, c("treasury.approve", payment))


@pytest.mark.slow
def test_a_month_of_a_sacco_of_2000_members():
    """Each of 22 working days has 70 deposits, two bankings, two new members, three loans and three bills."""
    coop, draw, added = staffed(form=2, size=2_000), Random(1), Counter()
    members, tellers, clerk = coop.members[15:], (coop.till, person("till2")), coop.members[15]
    borrowers, suppliers = iter(members[100:]), iter(members[1:100])
    coop.resolve(c("treasury.change_line", 1, 2_000 * coop.share, False))
    for day in range(22):
        for teller in tellers:
            amounts = [draw.choice((1, 1, 2, 3, 5, 10)) for _ in range(35)]
            for shares in amounts:
                added["deposit", coop.bring_cash(teller, draw.choice(members), shares * coop.share)] += 1
            banking = c("assets.settle", coop.bank, teller, 1, sum(amounts) * coop.share, coop.ref())
            added["banking", coop.checked(coop.bank, banking)] += 1
        for new in (person(f"new {day}"), person(f"newer {day}")):
            number = coop.do(coop.registrar, c("members.apply", 1, new, DOC, None))
            attest = c("members.attest_kyc", number, 1, 1 << 30, DOC, new.address.ljust(32))
            added["admission", coop.checked(coop.registrar, attest)] += 1
        for _ in range(3):
            loan = apply_for_loan(coop, borrower := next(borrowers))
            give_reason(coop, coop.committee[0], loan)
            coop.do(coop.committee[0], c("lending.approve", loan))
            added["loan", coop.checked(coop.committee[1], c("lending.approve", loan))] += 1
            assert accept(coop, borrower, loan).code == 0
        on_duty = [*coop.treasurers[day % 3 :], *coop.treasurers[: day % 3]]
        for job, shares in (("small bill", 0.5), ("small bill", 1), ("bill", draw.randint(3, 8))):
            added[job, pay_bill(coop, clerk, next(suppliers), shares, on_duty)] += 1
        coop.wait(DAY)
    for deceased in members[-3:]:
        added[
            "death", coop.checked(coop.registrar, c("members.report_death", coop.number[deceased], DOC))
        ] += 1
    print(sorted(added.items()))
    assert {cost for _, cost in added} == {AT_ONCE, ONE_MORE}
    assert {job for job, cost in added if cost == ONE_MORE} <= {"admission", "small bill", "death"}
    assert sum(count for (_, cost), count in added.items() if cost == ONE_MORE) <= 20


def test_a_village_of_twelve_without_staff_runs_a_year():
    coop = Founded("village", 12, 3, {"cashier": ["d0"], "custodian": ["d1"], "registrar": ["d2"]}, form=2)
    teller, custodian, secretary = directors = coop.directors
    coop.elect("board", directors)
    for at, director in enumerate(directors):  # the other two appoint each
        roles = [
            c("members.grant_role", director, "treasurer", TERM),
            c("members.grant_role", director, "credit", 0),
        ]
        assert coop.checked(directors[at - 1], *roles) == (1, 2)
    for member in coop.members:
        coop.do(member, c("treasury.contribute", member, 1, 5 * coop.share))
    assert (
        coop.checked(teller, c("treasury.allot", 1, "meetings", 50 * coop.share, 2026, True, "", False))
        == ONE_MORE
    )
    added = Counter()
    for month in range(12):
        for member in coop.members:
            added["deposit", member == teller, coop.bring_cash(teller, member, coop.share)] += 1
        added[
            "banking",
            False,
            coop.checked(custodian, c("assets.settle", custodian, teller, 1, 12 * coop.share, coop.ref())),
        ] += 1
        added[
            "bill",
            False,
            pay_bill(
                coop,
                secretary,
                coop.members[month],
                1,
                [one for one in directors[:2] if one != coop.members[month]],
            ),
        ] += 1
        borrower = coop.members[3 + month % 9]
        loan = apply_for_loan(coop, borrower, shares=2)
        give_reason(coop, directors[0], loan)
        for director in directors:
            added["loan", False, coop.checked(director, c("lending.approve", loan))] += 1
        assert accept(coop, borrower, loan).code == 0
        coop.do(borrower, c("lending.repay", borrower, loan, 3 * coop.share))
        coop.wait(31 * DAY)
    assert {cost for _, is_own, cost in added if not is_own} == {AT_ONCE}
    assert added["deposit", True, ONE_MORE] == 12  # another director confirms the teller's own deposits
    assert coop.checked(secretary, c("treasury.close_year", 1, 2026)) == ONE_MORE
