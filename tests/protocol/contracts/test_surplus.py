"""Plans, their confirmation, the vote, and payment to members of every standing."""

from typing import Any

import pytest

from protocol.codec import Value, encode
from protocol.contracts.auth import Fee, query_fee
from protocol.contracts.ledger.accounts import FROZEN_IN
from protocol.contracts.members.records import ESTATE_SECONDS
from protocol.contracts.registry.errors import RegistryError
from protocol.contracts.savings.errors import SavingsError
from protocol.contracts.shares.errors import SharesError
from protocol.contracts.shares.records import get_holding
from protocol.contracts.surplus import paying, plans, queries
from protocol.contracts.surplus.errors import SurplusError
from protocol.contracts.surplus.notes import NOTES_MAX, Noted
from protocol.contracts.surplus.paying import FREE_GAS_SECONDS_MAX, PART_GAS, STEP_GAS_MAX, Paid
from protocol.contracts.surplus.records import (
    FUNDS_MAX,
    LINES_MAX,
    MEASURE_BYTES_MAX,
    MEASURES_MAX,
    PAID_PARTS,
    PART_ROWS_MAX,
    PLANS,
    PROOF_HASHES_MAX,
    RESERVES_MAX,
    WAIT_MONTHS_MAX,
    Destination,
    FundShare,
    Line,
    Measure,
    PlanState,
    Recipient,
    Reserve,
    Rules,
    Sample,
    Source,
    Summary,
    Terms,
    Where,
)
from protocol.contracts.surplus.rows import Payout, compute_payout, compute_row, encode_rows
from protocol.contracts.treasury.errors import TreasuryError
from protocol.contracts.voting.records import ProposalState
from protocol.errors import CallFailed, Code, Rejected
from protocol.vm.program import parse_program
from protocol.vm.records import replace
from protocol.vm.view import View
from tests.protocol.calls import (
    as_vote,
    assets,
    auth,
    ledger,
    members,
    result_of,
    savings,
    shares,
    surplus,
    treasury,
)
from tests.protocol.contracts import voting_world
from tests.protocol.contracts.coop_world import BOARD1, BOARD2, DAY, HASH, REGISTRAR
from tests.protocol.contracts.savings_world import product
from tests.protocol.contracts.surplus_world import (
    CLERK,
    EAST,
    HOURS,
    NORTH,
    SOUTH,
    Sharing,
    confirm,
    free_balance,
    note,
    pay,
)
from tests.protocol.contracts.test_grants import grant_call
from tests.protocol.ledger_world import ALICE, COOP, STRANGER

LINE = Line("By hours", HOURS, pool=600)
WORKED = {1: 100, 2: 200, 3: 300}


@pytest.fixture
def world() -> Sharing:
    world = Sharing()
    world.note(WORKED)
    world.close(result=1_000)
    return world


def make_plan(*lines: Line, year: int = 2026, funds: tuple[FundShare, ...] = ()) -> Value:
    return plans.plan.instruction(Terms(COOP, year, lines, funds))


def declare(plan: int = 1, kept: int = 0) -> Value:
    return plans.declare.instruction(plan, kept)


def share_out(world: Sharing, hours: dict[int, int] = WORKED, kept: int = 0, **line: Any) -> Payout:
    plan, payout = world.prepare_by_hours(hours, **line)
    world.gov(declare(plan, kept))
    world.pay_part(plan, payout)
    world.check_owed(plan, payout)
    return payout


# --- notes and plans


def test_a_recorder_sets_changes_and_removes_points(world: Sharing) -> None:
    (receipt,) = world.ok(world.tx(note({1: 100, 2: 0, 3: None}), actors=(CLERK,)))
    assert Noted.find_all(receipt.events) == [
        Noted("hours", 2026, 2, 200, 0),
        Noted("hours", 2026, 3, 300, None),
    ]
    noted = [world.read(queries.query_noted.question("hours", 2026, after)) for after in (None, 1, 2)]
    assert [[(one.member, one.points) for one in page] for page in noted] == [
        [(1, 100), (2, 0)],
        [(2, 0)],
        [],
    ]
    assert [world.read(queries.query_points.question(n, "hours", 2026)).points for n in (0, 2, 3)] == [
        None,
        0,
        None,
    ]
    assert world.code(BOARD1, note({1: 1})) == Code.ROLE
    assert world.code(CLERK, note({1: 1}, measure="")) == SurplusError.RULES


def test_there_are_so_many_measures_and_no_more(world: Sharing) -> None:
    world.do(CLERK, *[note({1: 1}, f"measure {n}") for n in range(MEASURES_MAX - 1)])
    assert len(world.read(queries.query_measures.question())) == MEASURES_MAX
    assert world.code(CLERK, note({1: 1}, "one more")) == Code.LIMIT


@pytest.mark.parametrize(
    ("most", "make"),
    [
        (LINES_MAX, lambda n: make_plan(*[LINE] * n)),
        (FUNDS_MAX, lambda n: make_plan(funds=(FundShare(0, 1),) * n)),
        (RESERVES_MAX, lambda n: plans.set_rules.instruction(COOP, Rules((Reserve(0, 1),) * n))),
        (WAIT_MONTHS_MAX, lambda n: plans.set_rules.instruction(COOP, Rules(wait_months=n))),
        (NOTES_MAX, lambda n: note(dict.fromkeys(range(n), 1))),
        (MEASURE_BYTES_MAX, lambda n: note({1: 1}, "m" * n)),
        (
            PART_ROWS_MAX,
            lambda n: paying.pay.instruction(1, 0, (compute_row(1, 1, LINE, 365, 1, 1),) * n, ()),
        ),
        (
            PROOF_HASHES_MAX,
            lambda n: paying.pay.instruction(1, 0, (compute_row(1, 1, LINE, 1, 1, 1),), (HASH,) * n),
        ),
    ],
)
def test_a_call_is_read_at_each_limit_and_not_above(most: int, make: Any) -> None:
    running = Sharing(0).running
    parse_program(((), (make(most),)), running, 1)
    with pytest.raises(Rejected):
        parse_program(((), (make(most + 1),)), running, 1)


@pytest.mark.parametrize(
    ("line", "code"),
    [
        (replace(LINE, rate_ppm=1), SurplusError.RULES),
        (replace(LINE, pool=0), SurplusError.RULES),
        (replace(LINE, points=Measure(Source.NOTED, name="houres")), SurplusError.RULES),
        (replace(LINE, tax_by="tax"), SurplusError.RULES),
        (replace(LINE, points=Measure(Source.SAVINGS)), SurplusError.RULES),
        (replace(LINE, points=Measure(Source.LOAN_INTEREST, sample=Sample.DAILY)), SurplusError.RULES),
        (replace(LINE, points=Measure(Source.PAID_TO)), SurplusError.RULES),
        (replace(LINE, points=Measure(Source.PAID_BY, account=STRANGER.address)), Code.NO_ACCOUNT),
        (replace(LINE, points=Measure(Source.SAVINGS, 1, Sample.DAILY)), SavingsError.NO_PRODUCT),
        (replace(LINE, points=Measure(Source.SHARES, 1, Sample.DAILY)), SharesError.UNKNOWN_CLASS),
    ],
)
def test_a_line_says_one_thing_of_what_exists(world: Sharing, line: Line, code: int) -> None:
    assert world.code(BOARD1, make_plan(line)) == code


def test_a_plan_is_the_boards_for_the_newest_closed_year_and_its_currency(world: Sharing) -> None:
    assert world.code(ALICE, make_plan(LINE)) == Code.ROLE
    assert [world.code(BOARD1, make_plan(LINE, year=year)) for year in (2025, 2027)] == [
        SurplusError.YEAR_OPEN
    ] * 2
    assert world.code(BOARD1, make_plan(funds=(FundShare(1, 5),))) == TreasuryError.UNKNOWN_FUND
    world.gov(assets.create("USD", "Dollar", 2, 2, 10**9), treasury.create_fund("Abroad", "", 2, False))
    assert world.code(BOARD1, make_plan(funds=(FundShare(1, 5),))) == Code.ASSET
    plan, _ = world.prepare_by_hours(WORKED)
    world.close(2027)
    assert world.gov_outcome(declare(plan)).code == SurplusError.YEAR_OPEN


def test_a_chain_needs_the_treasury_that_closes_by_months() -> None:
    world = Sharing(0, {"treasury": 1})
    world.go_to(2027)
    world.do(BOARD1, treasury.close_year(COOP, 2026))
    assert world.code(BOARD1, make_plan()) == Code.NOT_YET


@pytest.mark.parametrize(
    "rules",
    [
        Rules((Reserve(0, 5_000), Reserve(0, 1))),
        Rules((Reserve(0, 5_000), Reserve(1, 5_001))),
        Rules(then=Recipient(1, ALICE.address)),
    ],
)
def test_rules_that_contradict_each_other_are_refused(world: Sharing, rules: Rules) -> None:
    world.gov(treasury.create_fund("Education", "", COOP, False))
    assert world.gov_outcome(plans.set_rules.instruction(COOP, rules)).code == SurplusError.RULES


def test_a_members_own_tax_is_at_most_the_whole() -> None:
    assert compute_row(1, 1, LINE, 365, 1, 1, own_tax_bp=10_000).paid == 0
    with pytest.raises(CallFailed) as refused:
        compute_row(1, 1, LINE, 365, 1, 1, own_tax_bp=10_001)
    assert refused.value.code == SurplusError.RULES


def test_a_pool_on_shares_is_capped_by_their_average(world: Sharing) -> None:
    world.create_class(cap_ppm=100_000)
    for pool, code in ((101, SurplusError.CAP), (100, Code.OK)):
        line = Line("Dividend", Measure(Source.SHARES, 1, Sample.MONTH_END), pool=pool)
        plan = world.prepare(Terms(COOP, 2026, (line,)), compute_payout([line], 365, [{1: 12_000}], {}, ()))
        assert world.gov_outcome(declare(plan)).code == code


# --- confirming and declaring


def test_the_list_of_a_majority_stands_and_who_differs_is_known(world: Sharing) -> None:
    honest, other = (compute_payout([LINE], 365, [hours], {}, ()).summary for hours in (WORKED, {1: 1}))
    assert world.code(NORTH, confirm(NORTH, 1, honest)) == SurplusError.NO_PLAN
    world.do(BOARD1, make_plan(LINE))
    assert world.code(ALICE, confirm(ALICE, 1, honest)) == RegistryError.NO_VALIDATOR
    assert world.code(NORTH, confirm(NORTH, 1, Summary(honest.root, ()))) == SurplusError.RULES
    too_much = Summary(honest.root, (replace(honest.sums[0], gross=601),))
    assert world.code(NORTH, confirm(NORTH, 1, too_much)) == SurplusError.RULES
    world.confirm(1, honest, (NORTH, NORTH))
    world.confirm(1, Summary(honest.root, other.sums), (EAST,))
    assert world.gov_outcome(declare()).code == SurplusError.NOT_READY
    world.confirm(1, honest, (SOUTH,))
    said = world.read(queries.query_confirmations.question(1))
    assert {one.node_key: one.agrees for one in said} == {NORTH.key: True, SOUTH.key: True, EAST.key: False}
    world.confirm(1, other, (SOUTH, EAST))
    assert world.get_plan(1).summary == honest
    assert world.gov(declare()) == (600,)


def test_points_noted_after_a_plan_ask_for_a_new_one(world: Sharing) -> None:
    plan, payout = world.prepare_by_hours(WORKED)
    world.do(CLERK, note(WORKED), note({1: 5}, "kilogrammes"), note({1: 5}, year=2027))
    assert not world.read(queries.query_plan.question(plan)).is_outdated
    world.note({1: 101})
    assert world.read(queries.query_plan.question(plan)).is_outdated
    assert world.gov_outcome(declare(plan)).code == SurplusError.OUTDATED
    assert world.code(EAST, confirm(EAST, plan, payout.summary)) == SurplusError.OUTDATED
    share_out(world)
    assert world.read(queries.query_plans.question(COOP, 2026, None)) == (1, 2)
    assert world.gov_outcome(declare(2)).code == SurplusError.DECLARED
    assert world.code(CLERK, note({1: 1})) == world.code(BOARD1, make_plan(LINE)) == SurplusError.DECLARED


def test_a_plan_that_became_too_large_fails_whole(world: Sharing) -> None:
    plan, _ = world.prepare_by_hours(WORKED)
    world.do(BOARD1, treasury.appropriate(0, 401, deficit=False))
    before, outcome = world.trial_balance(), world.gov_outcome(declare(plan))
    assert (outcome.code, outcome.reason.limit, outcome.reason.actual) == (SurplusError.SURPLUS, 599, 600)
    assert world.trial_balance() == before and world.get_plan(plan).state == PlanState.CONFIRMED


def test_a_vote_makes_the_class_of_kept_shares_and_declares(world: Sharing) -> None:
    plan, payout = world.prepare_by_hours(WORKED, kept_bp=6_500)
    assert world.gov_outcome(declare(plan)).code == SurplusError.RULES
    assert world.code(BOARD1, declare(plan)) == Code.ROLE
    world.gov(voting_world.set_policy(methods=(surplus.declare.key, shares.create_class.key)))
    create = shares.create_class("Kept 2026", COOP, 1, False, 0, 10**9, 1_800, 10_000, 0, 0)
    program = encode(
        (((shares.id, 2), (surplus.id, 1)), as_vote(create, surplus.declare(plan, result_of(0))))
    )
    (proposal,) = world.do(world.people[1], voting_world.propose(world.people[1], program))
    for who in world.people.values():
        world.do(who, voting_world.vote(who, proposal, voting_world.YES))
    for _ in range(3):
        world.run(seconds=600)
    assert world.ask("voting", "proposal", proposal).state == ProposalState.EXECUTED
    world.pay_part(plan, payout)
    assert (get_holding(View(world.state), 2, 1).count, world.free(world.people[2])) == (130, 70)


def test_a_cost_line_belongs_to_its_year_however_late_it_is_declared(world: Sharing) -> None:
    world.book(2190, 4090, 50)
    world.go_to(2028, 3)
    share_out(world, cost=True)
    amounts = {one.class_: one.amount for one in world.ask("treasury", "year", COOP, 2026).classes}
    assert (amounts[5010], world.ask("treasury", "report", COOP).result) == (600, 50)
    assert world.do(BOARD1, treasury.close_year(COOP, 2027)) == (50,)
    assert (world.close(2028), world.trial_balance()[3050]) == (0, -450)


def test_a_plan_without_rows_fills_the_reserves_and_is_done(world: Sharing) -> None:
    world.gov(plans.set_rules.instruction(COOP, Rules((Reserve(0, 2_500),))))
    plan = world.prepare(Terms(COOP, 2026, ()), compute_payout([], 365, [], {}, ()))
    world.gov(declare(plan))
    assert (world.get_plan(plan).state, world.trial_balance()[3020]) == (PlanState.PAID, -250)
    assert world.read(query_fee.question()) is None


# --- paying


def test_parts_are_paid_once_in_any_order_within_their_gas() -> None:
    world = Sharing(PART_ROWS_MAX + 1)
    world.gov(auth.set_fee(COOP, 7), product(floors=(0, 5, 10, 15, 20, 25), rates=(100_000,) * 6))
    for member in world.people:
        who = world.give(member, 100_000)
        (account,) = world.do(who, savings.open(who, 1, 100_000))
        world.do(who, paying.choose.instruction(who.address, Destination(Where.SAVINGS, account)))
    world.close(result=10**7)
    plan, payout = world.prepare_by_hours(dict.fromkeys(world.people, 1_000), tax_bp=1_000, kept_bp=5_000)
    assert world.code(BOARD2, pay(plan, payout, 1)) == SurplusError.NOT_READY
    world.gov(declare(plan, world.create_class()))
    assert world.read(query_fee.question()) == Fee(COOP, 0)
    _, (row,), proof = payout.parts[1]
    for part, forged in (
        (1, replace(row, paid=row.paid + 1)),
        (1, replace(row, member=1)),
        (0, row),
        (2, row),
    ):
        assert world.code(BOARD2, paying.pay.instruction(plan, part, (forged,), proof)) == SurplusError.ROOT
    for wrong in ((), proof[1:], (HASH, *proof[1:])):
        assert world.code(BOARD2, paying.pay.instruction(plan, 1, (row,), wrong)) == SurplusError.ROOT
    last = world.run(world.tx(pay(plan, payout, 1), actors=(BOARD2,)))
    assert last.touched == ((BOARD2.address,),) and last.receipts[0].gas < STEP_GAS_MAX
    assert world.code(ALICE, pay(plan, payout, 1)) == SurplusError.PAID
    assert world.read(queries.query_paid_parts.question(plan, None)) == (1,)
    world.check_owed(plan, payout)
    saved = world.trial_balance()[2020]
    assert world.pay_part(plan, payout, 0).gas <= PART_GAS
    after = world.trial_balance()
    assert (after[2050], after[2010], after[2020]) == (0, 0, saved - PART_ROWS_MAX * 450)
    assert world.read(query_fee.question()) == Fee(COOP, 7)


def test_no_hash_of_a_row_follows_from_less_than_the_whole_list() -> None:
    def list_hashed(first_points: int) -> set[bytes]:
        points = dict.fromkeys(range(1, PART_ROWS_MAX + 3), 7) | {1: first_points}
        parts = compute_payout([Line("By hours", HOURS, rate_ppm=1_000_000)], 365, [points], {}, ()).parts
        return {item[:32] for part in parts for item in encode_rows(part.rows, part.proof[0])}

    assert len(list_hashed(1)) == PART_ROWS_MAX + 2 and list_hashed(1) == list_hashed(1)
    assert not list_hashed(1) & list_hashed(2)


def test_gas_is_free_for_seven_days_at_most(world: Sharing) -> None:
    plan, payout = world.prepare_by_hours(WORKED)
    world.gov(declare(plan))
    world.run(seconds=FREE_GAS_SECONDS_MAX)
    assert world.read(query_fee.question()) == Fee(COOP, 0)
    world.run()
    assert world.read(query_fee.question()) is None
    world.pay_part(plan, payout)


def test_a_price_that_a_vote_set_meanwhile_stays(world: Sharing) -> None:
    plan, payout = world.prepare_by_hours(WORKED)
    world.gov(declare(plan), auth.set_fee(COOP, 9))
    world.pay_part(plan, payout)
    assert world.read(query_fee.question()) == Fee(COOP, 9)


def test_who_died_is_paid_into_a_balance_that_is_frozen_until_the_estate() -> None:
    world = Sharing(0)
    world.gov(members.set_rules(COOP, 0, 0, 0, 0, by_itself=False))
    world.do(REGISTRAR, members.apply(kind=1, account=STRANGER, kyc_commit=HASH, referrer=None))
    world.do(BOARD1, members.admit(1))
    world.do(REGISTRAR, members.report_death(1, HASH))
    assert not world.ask("ledger", "accounts", STRANGER.address)
    world.close(result=100)
    share_out(world, {1: 100}, kept=world.create_class(), kept_bp=5_000)
    spend = assets.transfer(STRANGER, ALICE, COOP, 100, memo=None)
    assert (world.free(STRANGER), world.code(STRANGER, spend)) == (100, Code.FROZEN)
    world.run(seconds=ESTATE_SECONDS)
    world.do(BOARD1, members.open_estate(1, ALICE, HASH))
    world.gov(
        ledger.open(free_balance(ALICE), None),
        ledger.leg(free_balance(STRANGER), free_balance(ALICE), 100, 0, 1, b""),
    )


def test_who_is_suspended_keeps_shares_and_buys_none(world: Sharing) -> None:
    who, kept = world.people[1], world.create_class()
    world.do(who, paying.choose.instruction(who.address, Destination(Where.SHARES, kept)))
    world.do(BOARD1, members.suspend(1, HASH))
    share_out(world, kept=kept, kept_bp=3_000)
    assert (get_holding(View(world.state), 1, kept).count, world.free(who)) == (30, 70)


def test_what_was_kept_is_paid_back_after_the_days_of_its_class(world: Sharing) -> None:
    (kept,) = world.gov(shares.create_class("Kept", COOP, 1, False, 0, 10**9, 30, 10_000, 0, 0))
    share_out(world, kept=kept, kept_bp=3_000)
    who = world.people[1]
    world.run(seconds=29 * DAY)
    assert world.code(who, shares.request(who, kept, 30)) == SharesError.TOO_SOON
    world.run(seconds=DAY)
    world.do(who, shares.request(who, kept, 30))
    world.do(BOARD1, shares.redeem(kept, 10))
    assert (get_holding(View(world.state), 1, kept).count, world.free(who)) == (0, 100)


def test_a_part_of_each_delivery_is_kept_under_a_grant(world: Sharing) -> None:
    farmer, buyer, kept = world.people[1], world.give(2, 1_000), world.create_class(par=20)
    world.do(farmer, grant_call(buyer, (shares.pay_instalment.key,), grantor=farmer))
    pay_for = assets.transfer(buyer, farmer.address, COOP, 500, memo=None)
    world.do(buyer, pay_for, shares.pay_instalment(farmer, kept, 50, actor=(0, 1)))
    holding = get_holding(View(world.state), 1, kept)
    assert (holding.count, holding.instalment, world.free(farmer)) == (2, 10, 450)


def test_a_member_chooses_what_exists_and_is_theirs(world: Sharing) -> None:
    world.gov(product())
    first, second = world.give(1, 5), world.people[2]
    world.do(first, savings.open(first, 1, 5))
    for chosen, code in (
        (Destination(Where.SAVINGS, 1), SavingsError.NO_ACCOUNT),
        (Destination(Where.SHARES, 1), SharesError.UNKNOWN_CLASS),
        (Destination(Where.SHARES, 1 << 16), SurplusError.RULES),
        (Destination(Where.FREE_BALANCE, 1), SurplusError.RULES),
    ):
        assert world.code(second, paying.choose.instruction(second.address, chosen)) == code
    for chosen in (Destination(Where.SAVINGS, 1), Destination()):
        world.do(first, paying.choose.instruction(first.address, chosen))
        assert world.read(queries.query_destination.question(1)) == chosen


def test_what_a_balance_refused_is_claimed_later(world: Sharing) -> None:
    who = world.people[2]
    world.gov(ledger.freeze(free_balance(who), FROZEN_IN))
    plan, payout = world.prepare_by_hours(WORKED, tax_bp=1_000)
    world.gov(declare(plan))
    assert Paid(plan, 2, 180, waits=180) in Paid.find_all(world.pay_part(plan, payout).events)
    assert world.code(who, surplus.claim(who, COOP)) == Code.FROZEN
    assert world.code(BOARD1, surplus.lapse(2, COOP)) == SurplusError.TOO_EARLY
    world.gov(ledger.unfreeze(free_balance(who), FROZEN_IN))
    assert world.do(who, surplus.claim(who, COOP)) == (180,)
    assert world.code(who, surplus.claim(who, COOP)) == SurplusError.NOTHING
    assert (world.free(who), world.trial_balance()[2050]) == (180, 0)


@pytest.mark.parametrize(
    ("then", "gets"), [(Recipient(), 3020), (Recipient(1), 3030), (Recipient(0, ALICE.address), 2010)]
)
def test_a_claim_lapses_after_its_months(world: Sharing, then: Recipient, gets: int) -> None:
    world.gov(
        treasury.create_fund("Unclaimed", "", COOP, False),
        ledger.freeze(free_balance(world.people[2]), FROZEN_IN),
    )
    world.gov(plans.set_rules.instruction(COOP, Rules(wait_months=24, then=then)))
    share_out(world)
    before = world.trial_balance()
    world.go_to(2029, 1, 31)
    assert world.code(BOARD1, surplus.lapse(2, COOP)) == SurplusError.TOO_EARLY
    world.run(seconds=DAY)
    assert world.do(BOARD1, surplus.lapse(2, COOP)) == (200,)
    assert (world.trial_balance()[2050], world.trial_balance()[gets]) == (0, before[gets] - 200)


def test_the_invariants_see_a_part_paid_twice_and_a_plan_that_changes(world: Sharing) -> None:
    share_out(world)
    (once,), (stands,) = (world.running.invariants[table.prefix] for table in (PAID_PARTS, PLANS))
    part, plan = PAID_PARTS.get(View(world.state), PAID_PARTS.key(1, 0)), world.get_plan(1)
    assert once.holds([(b"", None, part)]) and not once.holds([(b"", part, part)])
    assert stands.holds([(b"", plan, plan)])
    for changed in (None, replace(plan, summary=None), replace(plan, state=PlanState.DECLARED)):
        assert not stands.holds([(b"", plan, changed)])
