"""A gas case for each method of surplus and of business years, and the steps of a year in a town."""

from dataclasses import replace

from protocol.builtins import REGISTRY, WITHOUT_CONTROLS
from protocol.contracts.auth import has_role
from protocol.contracts.ledger.accounts import FROZEN_IN
from protocol.contracts.surplus import paying, plans
from protocol.contracts.surplus.records import (
    CLAIMS,
    COUNTER,
    MEASURES,
    PART_ROWS_MAX,
    PLANS,
    RECORDER,
    Destination,
    Line,
    PlanState,
    Reserve,
    Rules,
    Terms,
    Where,
)
from protocol.contracts.surplus.rows import compute_payout
from protocol.contracts.treasury import closing
from protocol.contracts.treasury.years import find_newest_closed, get_calendar
from protocol.vm.view import View
from tests.bench.gas_cases import Case, by, gov, index_by_method
from tests.protocol.calls import as_vote, auth, ledger, surplus, treasury
from tests.protocol.contracts.coop_world import BOARD1, DAY, Coop
from tests.protocol.contracts.surplus_world import (
    CLERK,
    EAST,
    HOURS,
    NORTH,
    Sharing,
    confirm,
    free_balance,
    note,
    pay,
)
from tests.protocol.ledger_world import ALICE, BOB, COOP, TILL

LINE = Line("By hours", HOURS, rate_ppm=1_000_000, tax_bp=500, kept_bp=3_000)
WORKED = dict.fromkeys(range(1, PART_ROWS_MAX + 2), 100)
PAYOUT = compute_payout([LINE], 365, [WORKED], {}, ())
RULES = plans.set_rules.instruction(COOP, Rules((Reserve(0, 1_000),), wait_months=1))


def make_surplus_world() -> Sharing:
    """Return a co-op with a plan whose last row waits as a claim, and a confirmed one of the next year."""
    world = Sharing(len(WORKED))
    world.gov(RULES, ledger.freeze(free_balance(world.people[len(WORKED)]), FROZEN_IN))
    for year in (2026, 2027):
        world.note(WORKED, year=year)
        world.close(year, result=100_000)
        plan = world.prepare(Terms(COOP, year, (LINE,)), PAYOUT)
        if year == 2026:
            world.gov(plans.declare.instruction(plan, world.create_class()))
            world.pay_part(plan, PAYOUT, 1)
    world.gov(ledger.unfreeze(free_balance(world.people[len(WORKED)]), FROZEN_IN))
    return world


def make_surplus_cases(world: Sharing) -> dict[tuple[int, int], Case]:
    who = world.people[len(WORKED)]
    cases = (
        gov(RULES),
        by(CLERK, note(WORKED, year=2028)),
        by(BOARD1, plans.plan.instruction(Terms(COOP, 2027, (LINE,)))),
        by(NORTH, confirm(NORTH, 2, PAYOUT.summary)),
        gov(plans.declare.instruction(2, 1)),
        by(EAST, pay(1, PAYOUT, 0)),
        by(who, paying.choose.instruction(who.address, Destination(Where.SHARES, 1))),
        by(who, surplus.claim(who, COOP)),
        by(BOARD1, surplus.lapse(len(WORKED), COOP)),
        Case(as_vote(surplus.end_free_gas(1)), (), "sched:surplus"),
    )
    return index_by_method(*[replace(case, contracts=REGISTRY.at(WITHOUT_CONTROLS)) for case in cases])


def make_calendar_case() -> dict[tuple[int, int], Case]:
    """Return the case of a world in which no year is closed."""
    return index_by_method(
        replace(gov(closing.set_year_month.instruction(7)), contracts=REGISTRY.at(WITHOUT_CONTROLS))
    )


def list_next_steps(town: Coop) -> list[Case]:
    """List what brings last year's surplus on in a town as it stands; Bob's balance takes nothing of it."""
    view, hours = View(town.state), {1: 40, 2: 70, 3: 5}
    year, number = get_calendar(view).compute_year(town.time // DAY) - 1, COUNTER.get_count(view, "plans")
    plan, payout = PLANS.get(view, PLANS.key(number)), compute_payout([LINE], 365, [hours], {}, ())
    if not has_role(view, ALICE.address, RECORDER):
        return [gov(auth.grant_role(ALICE, RECORDER))]
    if MEASURES.get(view, MEASURES.key(HOURS.name)) is None:
        return [by(ALICE, note(hours, year=year))]
    if any(CLAIMS.scan(view)):
        thaw = gov(ledger.unfreeze(free_balance(BOB), FROZEN_IN))
        return [thaw, by(BOB, surplus.claim(BOB, COOP)), by(BOARD1, surplus.lapse(2, COOP))]
    if find_newest_closed(view, COOP) < year:
        return [gov(treasury.close_year(COOP, year)), gov(treasury.close_year(COOP, year - 1))]
    if plan is None or plan.terms != Terms(COOP, year, (LINE,)):
        cash, left = ((0, TILL.address, one, COOP, 7) for one in (1610, 3050))
        gain = ledger.open(cash, None), ledger.open(left, None), ledger.leg(cash, left, 9_000, 0, 1, b"")
        return [gov(*gain, RULES, plans.plan.instruction(Terms(COOP, year, (LINE,))))]
    steps = {
        PlanState.PLANNED: by(NORTH, confirm(NORTH, number, payout.summary)),
        PlanState.CONFIRMED: gov(ledger.freeze(free_balance(BOB), FROZEN_IN), surplus.declare(number, 1)),
        PlanState.DECLARED: by(ALICE, pay(number, payout)),
        PlanState.PAID: by(ALICE, paying.choose.instruction(ALICE.address, Destination(Where.SAVINGS, 1))),
    }
    return [steps[plan.state]]
