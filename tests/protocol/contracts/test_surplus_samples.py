"""The worked examples of a year come out to the unit: by the pure functions, and on a chain."""

from collections import Counter
from typing import Any

import pytest

from protocol.contracts.ledger.accounts import FROZEN_IN, AccountName
from protocol.contracts.ledger.chart import PostingCode
from protocol.contracts.shares.records import get_holding
from protocol.contracts.surplus import paying, plans, queries
from protocol.contracts.surplus.allocation import (
    check_allocation,
    compute_amount,
    compute_steps,
    list_entries,
)
from protocol.contracts.surplus.errors import SurplusError
from protocol.contracts.surplus.records import (
    Destination,
    Line,
    PlanState,
    Row,
    Steps,
    Sums,
    Terms,
    Where,
    read_member,
)
from protocol.contracts.surplus.rows import KEPT_MAX, Payout, compute_payout, count_samples, make_payout
from protocol.contracts.treasury import closing
from protocol.errors import CallFailed
from protocol.vm.program import NO_ACTOR, acted_by
from protocol.vm.records import to_value
from protocol.vm.view import View
from tests.protocol.calls import ledger, members, savings, shares, treasury
from tests.protocol.contracts.coop_world import BOARD1
from tests.protocol.contracts.savings_world import product
from tests.protocol.contracts.surplus_by_fractions import compute_expected, draw_given
from tests.protocol.contracts.surplus_samples import Example, load_cases
from tests.protocol.contracts.surplus_world import HOURS, Sharing, free_balance
from tests.protocol.ledger_world import COOP


def cases_of(kind: str) -> Any:
    return pytest.mark.parametrize("case", load_cases(kind), ids=lambda case: case["case"])


def name_class(account_class: int, fund: int) -> str:
    return f"3030/{fund}" if account_class == 3030 else str(account_class)


def check_steps(steps: Steps, expected: dict[str, Any]) -> None:
    found = {name: getattr(steps, name) for name in expected}
    assert found | {"reserves": [[one.fund, one.amount] for one in steps.reserves]} == expected


def found_coop(example: Example, payout: Payout) -> Sharing:
    """Return a co-op whose year is closed as the example says."""
    given, year = example.given, example.terms.year
    noted = example.get_noted()
    world = Sharing(max([1, *[row.member for row in payout.rows], *map(max, noted.values())]))
    world.go_to(year, 6)
    for _ in range(3):
        world.do(BOARD1, treasury.create_fund("Fund", "", COOP, restricted=False))
    for number in range(1, max(example.caps, default=1) + 1):
        world.create_class(cap_ppm=example.caps.get(number, 0))
    world.do(world.give(1, given["capital"]), shares.buy(world.people[1], 1, given["capital"]))
    world.book(2190, 3050, given["carried"])
    for reserve in given["rules"]["reserves"]:
        if "balance" in reserve:
            world.book(2190, 3050, reserve["balance"])
            world.gov(treasury.appropriate(reserve["fund"], reserve["balance"], deficit=True))
    world.gov(plans.set_rules.instruction(COOP, example.rules))
    for name, points in noted.items():
        world.note(points, name, year)
    assert world.close(year, given["result"]) == given["result"]
    return world


@cases_of("list")
def test_the_pure_functions_give_the_list_and_the_way_of_the_money(case: dict[str, Any]) -> None:
    example, expect = Example(case["given"]), case["expect"]
    by_fractions, refusal = compute_expected(example.given, example.plan)
    assert (by_fractions | {"entries": expect["entries"]}, refusal) == (expect, None)
    terms, payout = example.terms, example.compute_payout()
    assert [list(to_value(row)) for row in payout.rows] == expect["rows"]
    for line, sums, expected in zip(terms.lines, payout.summary.sums, expect["lines"], strict=True):
        found = {name: getattr(sums, name) for name in ("points", "gross", "tax", "kept", "paid")}
        rest, samples = compute_amount(line, sums) - sums.gross, count_samples(line, len(example.days))
        assert found | {"name": line.name, "rest": rest, "samples": samples} == expected
    steps = check_allocation(terms, payout.summary.sums, example.get_books())
    check_steps(steps, expect["steps"])
    entries = list_entries(terms, payout.summary.sums, steps)
    found = [[str(one.debit), name_class(one.credit, one.fund), one.amount] for one in entries]
    assert sorted(found) == sorted(expect["entries"])


@pytest.mark.slow
def test_drawn_plans_give_what_fractions_give() -> None:
    verdicts = set()
    for seed in range(150):
        example = Example(draw_given(seed))
        (expect, refusal), payout = compute_expected(example.given, example.plan), example.compute_payout()
        asked, verdict = (example.terms, payout.summary.sums, example.get_books()), None
        assert [list(to_value(row)) for row in payout.rows] == expect["rows"], seed
        check_steps(compute_steps(*asked), expect["steps"])
        try:
            check_allocation(*asked)
        except CallFailed as failed:
            verdict = SurplusError(failed.code).name
        assert verdict == refusal, seed
        verdicts.add(verdict)
    assert verdicts == {None, "CAP", "CASH", "BUSINESS", "REFUND", "SURPLUS"}


@cases_of("list")
def test_a_chain_books_and_pays_what_the_example_says(case: dict[str, Any]) -> None:
    example, expect = Example(case["given"]), case["expect"]
    payout = example.compute_payout()
    world = found_coop(example, payout)
    assert plans.read_books(View(world.state), example.terms) == example.get_books()
    plan, kept = world.prepare(example.terms, payout), world.create_class()
    before, closed = world.trial_balance(), world.list_legs(PostingCode.YEAR_CLOSED)
    world.gov(plans.declare.instruction(plan, kept))
    legs = Counter(world.list_legs(PostingCode.SURPLUS_DECLARED, PostingCode.YEAR_CLOSED)) - Counter(closed)
    found = [[str(dr.class_), name_class(cr.class_, cr.sub), amount] for dr, cr, amount, _ in legs.elements()]
    assert sorted(found) == sorted(expect["entries"])
    check_steps(
        world.read(queries.query_declaration.question(COOP, example.terms.year)).steps, expect["steps"]
    )
    world.check_owed(plan, payout)
    world.pay_part(plan, payout)
    for member, who in world.people.items():
        rows = [row for row in payout.rows if row.member == member]
        assert world.free(who) == sum(row.paid for row in rows)
        assert get_holding(View(world.state), member, kept).count == sum(row.kept for row in rows)
    after = world.trial_balance()
    given = sum(before[one] - after[one] for one in (2010, 2090, 3010, 3020, 3030))
    assert given + expect["steps"]["left"] == case["given"]["result"] + case["given"]["carried"]
    assert (after[2050], after[3050]) == (0, -expect["steps"]["left"])
    assert after[2090] == -sum(row.tax for row in payout.rows)
    assert world.get_plan(plan).state == PlanState.PAID


@cases_of("refuse")
def test_each_rule_holds_at_its_limit_and_refuses_one_unit_beyond(case: dict[str, Any]) -> None:
    for plan, expected in zip(case["given"]["plans"], case["expect"], strict=True):
        example = Example(case["given"], plan)
        payout, verdict = example.compute_payout(), None
        try:
            check_allocation(example.terms, payout.summary.sums, example.get_books())
        except CallFailed as failed:
            verdict = [SurplusError(failed.code).name, failed.reason.limit, failed.reason.actual]
        assert verdict == expected.get("refused"), plan["name"]
        world = found_coop(example, payout)
        kept, before = world.create_class(), world.trial_balance()
        outcome = world.gov_outcome(plans.plan.instruction(example.terms))
        if not outcome.code:
            world.confirm(1, payout.summary)
            outcome = world.gov_outcome(plans.declare.instruction(1, kept))
        found = outcome.code and [
            SurplusError(outcome.code).name,
            outcome.reason.limit,
            outcome.reason.actual,
        ]
        assert (found or None) == verdict, plan["name"]
        assert verdict is None or world.trial_balance() == before
    named = (SurplusError.CAP, SurplusError.CASH, SurplusError.BUSINESS, SurplusError.REFUND)
    assert {error.name for error in named} <= {
        one["refused"][0] for one in case["expect"] if "refused" in one
    }


@cases_of("close")
def test_years_from_july_close_with_their_own_months_and_late_bills(case: dict[str, Any]) -> None:
    given, world = case["given"], Sharing(0)
    world.gov(closing.set_year_month.instruction(given["first_month"]))
    later = 2  # the chain begins after the example does
    late = {(month, int(one)): (debit, credit, year) for month, one, debit, credit, year in given["late"]}
    for month in sorted({month for months in given["classes"].values() for month in months}):
        world.go_to(int(month[:4]) + later, int(month[5:]), 10)
        for one, months in given["classes"].items():
            debit, credit = months.get(month, (0, 0))
            late_debit, late_credit, year = late.get((month, int(one)), (0, 0, 0))
            world.book(int(one), 2190, late_debit - late_credit, year + later)
            world.book(int(one), 2190, debit - late_debit)
            world.book(2190, int(one), credit - late_credit)
    for expected in case["expect"]:
        question, done = (
            closing.query_year.question(COOP, expected["year"] + later),
            world.list_legs(PostingCode.YEAR_CLOSED),
        )
        before = world.read(question)
        assert world.do(BOARD1, treasury.close_year(COOP, expected["year"] + later)) == (expected["result"],)
        assert [[str(one.class_), one.amount] for one in before.classes if one.amount] == expected["classes"]
        assert [one for one in world.read(question).classes if one.closing] == [
            one for one in before.classes if one.closing
        ]
        legs = [leg for leg in world.list_legs(PostingCode.YEAR_CLOSED) if leg not in done]
        assert [[str(dr.class_), str(cr.class_), amount] for dr, cr, amount, _ in legs] == expected["entries"]


def arrange_accounts(world: Sharing, given: dict[str, Any]) -> None:
    """Let members hold, choose, leave and refuse as the example says."""
    for number in range(1, max(map(int, given["shares"])) + 1):
        world.create_class(**given["shares"].get(str(number), {}))
    world.gov(product(rates=(0,)))
    for number, account in given["accounts"].items():
        who = world.people[int(number)]
        for class_, (count, instalment) in account.get("shares", {}).items():
            amount = count * given["shares"][class_]["par"] + instalment
            world.do(world.give(int(number), amount), shares.pay_instalment(who, int(class_), amount))
        where, chosen = account.get("choice", ("", 0))
        if where == "savings":
            (opened,) = world.do(world.give(int(number), 1), savings.open(who, 1, 1))
            world.do(who, paying.choose.instruction(who.address, Destination(Where.SAVINGS, opened)))
            if chosen not in account["savings"]:
                world.do(who, savings.close(who, opened))
        elif where:
            world.do(who, paying.choose.instruction(who.address, Destination(Where.SHARES, chosen)))
        if account.get("standing") == "left":
            world.do(who, members.exit(who))
            world.do(BOARD1, members.leave(int(number)))
        if account["free"] == "refuses":
            world.gov(acted_by(NO_ACTOR, ledger.freeze(free_balance(who), FROZEN_IN)))


@cases_of("pay")
def test_each_row_is_paid_as_the_member_chose_or_waits(case: dict[str, Any]) -> None:
    given, expect = case["given"], case["expect"]
    world = Sharing(len(given["accounts"]))
    arrange_accounts(world, given)
    rows = tuple(Row(member, 1, 1, paid + kept, 0, kept, paid) for member, paid, kept in given["rows"])
    gross = sum(row.gross for row in rows)
    sums = Sums(len(rows), gross, 0, sum(row.kept for row in rows), len(rows))
    payout = make_payout(rows, (sums,))
    world.note({1: 1})
    world.close(result=gross)
    plan = world.prepare(Terms(COOP, 2026, (Line("Refund", HOURS, pool=gross),)), payout)
    world.gov(plans.declare.instruction(plan, given["kept_class"]))
    bought = Counter(world.list_legs(PostingCode.SHARES_BOUGHT))
    world.pay_part(plan, payout)

    def name(member: int, debit: AccountName, credit: AccountName, amount: int) -> list[Any]:
        return [member, str(debit.class_), str(credit.class_), amount]

    found = [
        name(read_member(ref), *leg)
        for *leg, ref in world.list_legs(PostingCode.SURPLUS_KEPT, PostingCode.SURPLUS_PAID)
    ]
    found += [
        name(leg[1].sub, *leg)
        for *leg, _ in (Counter(world.list_legs(PostingCode.SHARES_BOUGHT)) - bought).elements()
    ]
    assert sorted(found) == sorted(expect["entries"])
    claims = [
        one for who in world.people.values() for one in world.read(queries.query_claims.question(who.address))
    ]
    assert [[one.record.member, one.record.amount] for one in claims] == expect["waits"]
    for member, expected in expect["shares"].items():
        held = {one: get_holding(View(world.state), int(member), int(one)) for one in given["shares"]}
        assert {c: [h.count, h.instalment] for c, h in held.items() if h.count or h.instalment} == expected
    world.check_owed(plan, payout)


def test_a_list_keeps_no_more_of_one_member_than_shares_take() -> None:
    lines = [Line("Refund", HOURS, rate_ppm=1_000_000, kept_bp=10_000)] * 2
    points = [{1: KEPT_MAX - 1, 2: KEPT_MAX}, {1: 1}]
    assert sum(row.kept for row in compute_payout(lines, 365, points, {}, ()).rows) == 2 * KEPT_MAX
    with pytest.raises(CallFailed) as raised:
        compute_payout(lines, 365, [points[0], {1: 2}], {}, ())
    assert (raised.value.code, raised.value.reason.actual) == (SurplusError.CASH, KEPT_MAX + 1)
