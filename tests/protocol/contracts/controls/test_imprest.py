"""Each limit is one sum for the whole co-op, which follows the five amounts and only a review restarts."""

import pytest

from protocol.contracts.acts import ANY, DutyKind
from protocol.contracts.controls.errors import ApprovalError, ControlsError
from protocol.contracts.controls.records import COUNTED_ACTS
from protocol.errors import Code
from protocol.vm.view import View
from tests.bench.gas_cases import gov, keep_gas_case
from tests.protocol.calls import controls
from tests.protocol.contracts.controls.jobs import apply_for_loan, give_reason, make_overdue
from tests.protocol.contracts.controls.office import (
    TILL2,
    current_account,
    enter,
    open_office,
    read_shillings,
    sign,
)
from tests.protocol.founded import DAY, DOC, c
from tests.protocol.ledger_world import person

SIGNATURES = ControlsError.SIGNATURES
DEFAULTS = {"petty": 1_000, "counter": 25_000, "payment": 50_000, "till": 250_000, "review": 500_000}


def set_amounts(**changed):
    return c("controls.set_amounts", 1, *[amount * 100 for amount in (DEFAULTS | changed).values()])


def read_amounts(coop):
    return {name: getattr(coop.ask("controls", "amounts", 1), name) // 100 for name in DEFAULTS}


def pays_by_two(coop, payee, shillings):
    return sign(coop, enter(coop, coop.bookkeeper, current_account(payee), shillings), coop.manager)[0]


def approve_claim(coop, officer, member, shillings):
    number = coop.do(member, c("treasury.request", 1, member, shillings * 100, DOC))
    coop.do(officer, c("treasury.approve", number))


def sum_gains(coop):
    return sum(read_shillings(coop, one) - 10_000 for one in coop.members[12:])


def test_single_officers_share_the_petty_limit(office):
    for officer, member in zip(
        (office.manager, *office.treasurers, *office.directors), office.members[12:20], strict=True
    ):
        approve_claim(office, officer, member, 250)
        office.wait(10 * DAY)
    assert sum_gains(office) == 1_000


def test_neither_time_nor_payees_nor_the_petty_limit_add_to_what_two_can_pay(office):
    for friend in office.members[12:24]:
        pays_by_two(office, friend, 5_000)
        office.wait(10 * DAY)
    approve_claim(office, office.manager, friend, 1)
    assert sum_gains(office) == 50_000
    office.review()
    assert pays_by_two(office, friend, 50_000) and not pays_by_two(office, friend, 1)


def test_a_large_payment_leaves_room_for_small_ones(office):
    number = enter(office, office.bookkeeper, current_account(office.members[20]), 200_000)
    assert sign(office, number, office.manager, office.supervisor) == [False, True]
    assert pays_by_two(office, office.members[21], 50_000)


def test_the_review_takes_three_officers_of_whom_one_is_elected(office):
    review = c("controls.review", office.height, DOC)
    keep_gas_case(office, gov(controls.review(office.height, DOC)))
    assert (
        office.send(office.members[20], review, beside=[office.manager, office.supervisor]).code == Code.ROLE
    )
    for others in (
        office.treasurers,
        [office.directors[0], office.till],
        [office.supervisor, office.bookkeeper],
    ):
        assert office.send(office.manager, review, beside=others).code == SIGNATURES
    assert office.file(office.bookkeeper, [office.supervisor, office.manager], review)[1] == 0


def test_a_review_clears_only_what_it_listed_and_only_once(office):
    friend = office.members[20]
    assert pays_by_two(office, friend, 20_000)
    review = c("controls.review", office.height, DOC)
    first, second = [office.file(office.bookkeeper, [office.manager], review)[0] for _ in range(2)]
    ahead = office.request(office.bookkeeper, c("controls.review", office.height + 1, DOC))
    assert ahead.code == ApprovalError.REVIEW_PERIOD
    assert pays_by_two(office, friend, 30_000)
    assert office.approve(office.supervisor, first).results == (0,)
    assert office.approve(office.supervisor, second).results == (ApprovalError.REVIEW_PERIOD,)
    assert not pays_by_two(office, friend, 20_001) and pays_by_two(office, friend, 20_000)


def test_records_above_the_payment_limit_are_listed(office):
    for amount in (50_000, 50_001):
        sign(office, enter(office, office.bookkeeper, (1010, 0, office.bank.address), amount), office.manager)
    assert [act.amount for _, act in COUNTED_ACTS.scan(View(office.state), DutyKind.RECORD)] == [50_001_00]


def test_waivers_join_the_sum_of_payments(sacco):
    officer, colleague = sacco.loan_officers
    waive = c("lending.waive", make_overdue(sacco, sacco.members[20]), False, 1)
    sacco.fork().do(officer, waive)
    approve_claim(sacco, sacco.treasurers[0], sacco.members[21], 1_000)
    assert sacco.send(officer, waive).code == SIGNATURES
    sacco.do(officer, waive, beside=[colleague])


def test_bankings_and_shortages_share_the_review_limit(office):
    def fill_till():
        office.wait(DAY)
        office.bring_cash(office.till, office.members[20], 250_000_00)

    def bank(amount):
        return c("assets.settle", office.bank, office.till, 1, amount, office.ref())

    def count(counted):
        return c("assets.count_cash", office.till, 1, counted, 250_000_00)

    fill_till()
    office.do(office.till, count(0), beside=[TILL2])
    fill_till()
    office.do(office.bank, bank(250_000_00))
    fill_till()
    assert office.send(office.bank, bank(1), beside=[office.manager]).code == SIGNATURES
    assert office.send(office.till, count(249_999_00), beside=[office.manager]).code == SIGNATURES
    office.do(office.till, count(250_000_00), beside=[office.manager])
    office.do(office.bank, bank(250_000_00), beside=[office.manager, office.directors[0]])


def test_loans_that_override_the_rules_take_three_beyond_the_review_limit(office):
    office.resolve(set_amounts(payment=5_000, review=5_000))
    first, second = office.committee
    codes = []
    for borrower in office.members[20:23]:
        loan = apply_for_loan(office, borrower, shares=5)
        give_reason(office, first, loan)
        office.do(first, c("lending.approve", loan))
        codes.append(office.send(second, c("lending.approve", loan), beside=[office.manager]).code)
    assert codes == [0, 0, SIGNATURES]
    assert office.file(second, [office.directors[0]], c("lending.approve", loan))[1] == 0


def test_only_a_review_lets_the_registrar_admit_alone_again(office):
    def admit(*beside):
        applicant = person(f"applicant {office.height}")
        number = office.do(office.registrar, c("members.apply", 1, applicant, DOC, None))
        attest = c("members.attest_kyc", number, 1, 1 << 30, DOC, applicant.address.ljust(32))
        return office.send(office.registrar, attest, beside=beside).code

    assert [admit() for _ in range(11)] == [*[0] * 10, SIGNATURES]
    assert [admit(office.manager), admit()] == [0, SIGNATURES]
    office.review()
    assert admit() == 0


@pytest.mark.parametrize("name", DEFAULTS)
def test_the_board_lowers_an_amount_and_cannot_raise_it_again(office, name):
    assert read_amounts(office) == DEFAULTS
    lower = {name: DEFAULTS[name] // 2}
    assert office.resolve(set_amounts(**lower))[1] == 0
    assert office.request(office.directors[0], set_amounts()).code == ControlsError.FOR_MEMBERS
    amounts, till = read_amounts(office), office.ask("assets", "cashier", office.till.address, 1)
    assert amounts == DEFAULTS | lower
    assert (till.float_limit, till.four_eyes_limit) == (amounts["till"] * 100, amounts["counter"] * 100)


def test_the_board_cannot_raise_an_amount_through_a_teller(office):
    keep_gas_case(office, gov(controls.set_amounts(1, 1, 1, 1, 1, 1)))
    office.resolve(*[c("assets.set_cashier", one, 1, 0, 0, 0) for one in (office.till, TILL2)])
    codes = [
        office.request(office.directors[0], c("assets.set_cashier", TILL2, 1, held, held, alone)).code
        for held, alone in ((250_000_01, 25_000_00), (250_000_00, 25_000_01), (250_000_00, 25_000_00))
    ]
    assert codes == [ControlsError.FOR_MEMBERS, ControlsError.FOR_MEMBERS, 0]
    for unusable in (set_amounts(till=0), set_amounts(payment=999)):
        assert office.request(office.directors[0], unusable).code == ControlsError.TERMS


def test_a_budget_vote_raises_the_amounts_within_the_cash_ceiling(office):
    office.decide("budget", c("treasury.set_tiers", 1, 2_000_00, 10_000_00, 0))
    raised = DEFAULTS | {"petty": 2_000, "payment": 100_000, "review": 1_000_000}
    assert read_amounts(office) == raised
    office.decide("budget", set_amounts(review=1_250_001))
    assert read_amounts(office) == raised
    office.decide("budget", set_amounts(till=1_250_000))
    assert office.ask("assets", "cashier", TILL2.address, 1).float_limit == 1_250_000_00


def test_an_older_coop_gets_its_amounts_from_its_tiers_and_bylaws():
    plain, coop = open_office(form=2), open_office(form=2)
    coop.pass_bylaw(c("controls.set_limits", DutyKind.PAYMENT, 1, 300_00, 8_000_00, ANY, ANY, 3))
    for one in (plain, coop):
        one.adopt_newest()
    assert (read_amounts(plain), read_amounts(coop)) == (
        DEFAULTS,
        DEFAULTS | {"petty": 300, "payment": 8_000},
    )
    coop.pass_bylaw(c("controls.reset_limits", DutyKind.PAYMENT, 1))
    assert read_amounts(coop) == DEFAULTS


def test_a_bylaw_on_pay_outs_and_its_repeal_change_only_the_review_limit(office):
    lower = {"petty": 100, "payment": 30_000}
    office.resolve(set_amounts(**lower))
    office.pass_bylaw(c("controls.set_limits", DutyKind.PAY_OUT, 1, 0, 200_000_00, ANY, ANY, 0))
    assert read_amounts(office) == DEFAULTS | lower | {"review": 200_000}
    office.pass_bylaw(c("controls.reset_limits", DutyKind.PAY_OUT, 1))
    assert read_amounts(office) == DEFAULTS | lower


def test_a_bylaw_that_sends_large_payments_straight_to_the_board_survives_the_adoption():
    coop = open_office(form=2)
    coop.pass_bylaw(c("controls.set_limits", DutyKind.PAYMENT, 1, 300_00, 8_000_00, 0, ANY, 3))
    coop.adopt_newest()
    number = enter(coop, coop.treasurers[0], current_account(coop.members[20]), 8_001)
    assert not any(sign(coop, number, coop.treasurers[1], *coop.directors[:3]))
    coop.wait(3 * DAY + 60)
    assert sum_gains(coop) == 8_001
