"""The lien: a debtor's own money cannot leave, and set-off takes it before any guarantee."""

from functools import cache

import pytest

from protocol import codec
from protocol.contracts.ledger.liens import CREDITED, Lien, LienError
from protocol.contracts.lending.contract import VERSION_3
from protocol.contracts.lending.debts import OLD_CLAIMS_PER_RUN
from protocol.contracts.lending.events import SetOff
from protocol.contracts.lending.records import LoanStatus
from protocol.contracts.members.estates import FROZEN_PERIODS_KEPT, list_frozen_periods
from protocol.contracts.periods import Unit
from protocol.contracts.savings.records import ProductKind
from protocol.contracts.surplus.plans import declare
from protocol.errors import Code
from protocol.vm.view import View
from tests.protocol import calls
from tests.protocol.contracts import savings_world
from tests.protocol.contracts.lending_world import Lender, check_lending, check_sums
from tests.protocol.contracts.lien_world import (
    LOAN,
    SAVINGS,
    apply,
    balance,
    borrow,
    create,
    found,
    keep_only,
    lien_of,
    pay,
    plant_lien,
    save,
    saved,
    wait_until_late,
)
from tests.protocol.contracts.surplus_world import Sharing
from tests.protocol.founded import DAY, DOC, c
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP

INSTALMENT, SPARE = 26_655, 1_000


@cache
def _in_arrears():
    coop = found()
    lin = coop.lin
    coop.do(coop.till, c("assets.cash_in", coop.till, coop.friend, 1, 2 * SPARE, b"float"))
    coop.book = save(coop, lin, 100_000)
    coop.loan, coop.other = borrow(coop, lin), borrow(coop, coop.bo)
    coop.do(coop.bo, c("lending.repay", coop.bo, coop.other, 2 * INSTALMENT))
    keep_only(coop, lin)
    wait_until_late(coop, coop.loan, 3)
    assert lien_of(coop, lin) == Lien(), "there is none within the days of grace"
    coop.wait(DAY)
    coop.do(coop.friend, pay(coop.friend, lin, INSTALMENT + SPARE))
    return coop


@pytest.fixture
def coop():
    """Return a co-op in which Lin is four days late with one instalment, and has just received more."""
    return _in_arrears().fork()


WAYS_OUT = {
    "transfer": lambda coop, n: pay(coop.lin, coop.friend, n),
    "list": lambda coop, n: c(
        "assets.transfer_many", coop.lin, 1, ((coop.bo.address, 1), (coop.friend.address, n - 1))
    ),
    "payment list": lambda coop, n: c(
        "assets.pay_list", coop.lin, 1, ((coop.bo.address, 1), (coop.friend.address, n - 1)), b"wages", 0
    ),
    "cash": lambda coop, n: c("assets.cash_out", coop.lin, coop.till, 1, n, b"out"),
    "escrow": lambda coop, n: c("assets.escrow", coop.lin, coop.friend, 1, n, coop.bo, coop.time + DAY, DOC),
    "savings": lambda coop, n: c("savings.deposit", coop.lin, coop.book, n),
    "gift": lambda coop, n: c("treasury.contribute", coop.lin, 1, n),
    "another's loan": lambda coop, n: c("lending.repay", coop.lin, coop.other, n),
}


@pytest.mark.parametrize("way", WAYS_OUT)
def test_only_what_exceeds_the_arrears_can_leave(coop, way):
    assert (balance(coop, coop.lin).posted, balance(coop, coop.lin).available) == (INSTALMENT + SPARE, SPARE)
    receipt = coop.send(coop.lin, WAYS_OUT[way](coop, SPARE + 1))
    assert (receipt.code, receipt.reason.limit) == (LienError.UNDER_LIEN, INSTALMENT)
    coop.do(coop.lin, WAYS_OUT[way](coop, SPARE))
    assert balance(coop, coop.lin).available == 0


def test_the_money_that_is_held_repays_the_arrears_and_that_lifts_the_lien(coop):
    lin = coop.lin
    coop.do(lin, c("lending.repay", lin, coop.loan, 6_655))
    assert (lien_of(coop, lin).held, balance(coop, lin).available) == (20_000, SPARE)
    assert coop.do(lin, c("lending.pay_due", lin, coop.loan, LOAN)) == 20_000
    assert lien_of(coop, lin) == Lien()
    coop.do(lin, pay(lin, coop.friend, SPARE))


def test_a_reversed_repayment_brings_the_lien_back(coop):
    coop.do(coop.lin, c("lending.repay", coop.lin, coop.loan, INSTALMENT))
    coop.checked(coop.loan_officers[0], c("lending.reverse", coop.loan, 1))
    assert balance(coop, coop.lin).available == SPARE


def test_a_payer_cannot_tell_that_the_payee_is_under_a_lien(coop):
    receipts = [coop.send(coop.friend, pay(coop.friend, to, 1)) for to in (coop.lin, coop.bo)]
    assert receipts[0].gas == receipts[1].gas


def test_a_debtor_cannot_put_savings_out_of_reach_by_a_guarantee(coop):
    offer = c("security.offer_guarantee", coop.lin, apply(coop, coop.friend), coop.book, 100_000)
    assert coop.send(coop.lin, offer).code == LienError.UNDER_LIEN
    coop.do(coop.lin, c("lending.repay", coop.lin, coop.loan, INSTALMENT), offer)


def test_set_off_ends_an_offered_guarantee_before_it_charges_a_guarantor():
    coop = found()
    lin, bo = coop.lin, coop.bo
    book, loan, other = save(coop, lin, 200_000), borrow(coop, lin, bo), apply(coop, coop.friend)
    keep_only(coop, lin)
    wait_until_late(coop, loan, 3)
    coop.do(lin, c("security.offer_guarantee", lin, other, book, 200_000))
    solvent = coop.fork()
    solvent.do(coop.friend, pay(coop.friend, lin, 2 * INSTALMENT))
    for one, offers in ((coop, 0), (solvent, 1)):
        wait_until_late(one, loan, 30)
        assert (saved(one, bo), one.ask("lending", "state", loan).days_late) == (LOAN, 0)
        assert len(one.ask("security", "given", one.number[lin])) == offers


def test_a_hold_from_before_the_arrears_is_still_paid():
    coop = found()
    lin, loan = coop.lin, borrow(coop, coop.lin)
    keep_only(coop, lin, SPARE)
    wait_until_late(coop, loan, 3)
    hold = coop.do(lin, c("assets.escrow", lin, coop.friend, 1, SPARE, coop.bo, coop.time + 5 * DAY, DOC))
    coop.wait(DAY)
    assert lien_of(coop, lin).held == INSTALMENT
    assert coop.do(lin, c("assets.release_escrow", lin, hold)) == SPARE


def test_the_guarantor_loses_nothing_while_the_borrower_has_money():
    coop = found()
    lin, bo = coop.lin, coop.bo
    book, loan = save(coop, lin, 200_000), borrow(coop, lin, bo)
    keep_only(coop, lin)
    wait_until_late(coop, loan, 20)
    coop.do(lin, c("savings.close", lin, book))
    assert coop.send(lin, pay(lin, coop.friend, 200_000)).code == LienError.UNDER_LIEN
    coop.wait(DAY)
    taken = 200_000 - balance(coop, lin).posted
    assert (saved(coop, bo), coop.ask("lending", "state", loan).due, taken % INSTALMENT) == (LOAN, 0, 0)
    assert taken and lien_of(coop, lin) == Lien()
    check_sums(coop, coop.product)


def test_the_daily_run_that_sets_off_does_not_become_readable_for_the_borrower(coop):
    done = coop.run(seconds=DAY)
    events = [event for receipt in done.job_receipts for event in receipt.events]
    assert [one.loan for one in SetOff.find_all(events)] == [coop.loan]
    assert not any(coop.lin.address in touched for touched in done.job_touched)


def test_set_off_takes_a_term_deposit_and_a_queued_withdrawal_before_the_guarantee(monkeypatch):
    coop = found()
    lin, bo = coop.lin, coop.bo
    save(
        coop,
        lin,
        8_000,
        create(coop, "savings", SAVINGS | {"kind": ProductKind.FOR_A_TERM, "term_days": 365}),
    )
    book, loan = save(coop, lin, 8_000), borrow(coop, lin, bo)
    keep_only(coop, lin, 5_000)
    wait_until_late(coop, loan, 29)
    monkeypatch.setattr("protocol.contracts.savings.methods.is_covered", lambda *_: False)
    assert coop.do(lin, c("savings.queue_exit", lin, book, 8_000)) == 8_000
    coop.wait(DAY)
    paid = sum(entry.amount for entry in coop.ask("lending", "events", loan, 0))
    assert (balance(coop, lin).posted, saved(coop, lin), saved(coop, bo)) == (0, 0, LOAN - (paid - 21_000))


@cache
def _charged_off():
    coop = found()
    coop.do(coop.lin, c("shares.buy", coop.lin, 1, 3))
    coop.loan = borrow(coop, coop.lin)
    keep_only(coop, coop.lin)
    wait_until_late(coop, coop.loan, 70)
    assert coop.ask("lending", "loan", coop.loan).status == LoanStatus.CHARGED_OFF
    return coop


def left_of(coop):
    claim = coop.ask("lending", "claim", coop.loan)
    return claim.owed - claim.recovered


def test_the_shares_of_a_member_who_resigns_reduce_a_charged_off_claim():
    coop = _charged_off().fork()
    lin, owed = coop.lin, left_of(coop)
    coop.do(lin, c("members.exit", lin), c("shares.request", lin, 1, 3))
    coop.wait(DAY + 5)
    assert (balance(coop, lin).posted, balance(coop, lin).available) == (3 * coop.share, 0)
    coop.wait(DAY)
    assert (balance(coop, lin).posted, left_of(coop)) == (0, owed - 3 * coop.share)
    assert lien_of(coop, lin).owed == left_of(coop) and not list(CREDITED.scan(View(coop.state)))


def test_set_off_takes_no_more_than_the_claim():
    coop = _charged_off().fork()
    coop.do(coop.friend, pay(coop.friend, coop.lin, left_of(coop) + SPARE))
    assert balance(coop, coop.lin).available == SPARE
    by_hand = coop.fork()
    by_hand.do(coop.lin, c("lending.recover", coop.lin, coop.loan, 2 * LOAN))
    for one in (coop, by_hand):
        one.wait(DAY)
        assert one.ask("lending", "loan", coop.loan).status == LoanStatus.RECOVERED
        assert (balance(one, coop.lin).posted, lien_of(one, coop.lin)) == (SPARE, Lien())


def test_a_payment_from_a_list_is_set_off_against_a_claim():
    coop = _charged_off().fork()
    owed = left_of(coop)
    coop.do(coop.friend, c("assets.pay_list", coop.friend, 1, ((coop.lin.address, SPARE),), b"wages", 0))
    coop.wait(DAY)
    assert (balance(coop, coop.lin).posted, left_of(coop)) == (0, owed - SPARE)


def test_a_debtor_who_pays_a_claim_and_leaves_on_one_day_does_not_stop_the_daily_run():
    coop = _charged_off().fork()
    lin, running = coop.lin, borrow(coop, coop.bo)
    coop.do(lin, c("members.exit", lin), c("shares.request", lin, 1, 8))
    coop.wait(DAY + 5)
    coop.do(lin, c("lending.recover", lin, coop.loan, left_of(coop)), c("members.leave", coop.number[lin]))
    done = coop.run(seconds=DAY)
    assert {receipt.code for receipt in done.job_receipts} == {0}
    assert not list(CREDITED.scan(View(coop.state)))
    keep_only(coop, coop.bo)
    wait_until_late(coop, running, 4)
    assert lien_of(coop, coop.bo).owed == INSTALMENT


def report_death(coop, who):
    coop.checked(coop.registrar, c("members.report_death", coop.number[who], DOC))


def test_a_frozen_estate_pays_no_penalties_and_its_guarantor_waits():
    coop = found(penalty_flat=500, penalty_ppm=500)
    lin, bo, executor = coop.lin, coop.bo, coop.friend
    loan = borrow(coop, lin, bo)
    report_death(coop, lin)
    wait_until_late(coop, loan, 75)
    state = coop.ask("lending", "state", loan)
    assert (state.days_late, state.penalty_charged, saved(coop, bo)) == (75, 0, LOAN)
    assert (
        coop.send(coop.committee[0], c("lending.write_off", loan, DOC)).reason.rule
        == "lending.collection_waits"
    )
    coop.checked(coop.directors[-1], c("members.open_estate", coop.number[lin], executor, DOC))
    coop.wait(6 * DAY)
    assert coop.ask("lending", "state", loan).penalty_charged == 0
    coop.wait(DAY)
    assert (coop.ask("lending", "state", loan).due, saved(coop, bo)) == (0, LOAN)


def test_penalties_resume_a_week_after_a_report_of_death_is_refuted():
    coop = found(penalty_flat=500, penalty_ppm=500)
    lin, loan = coop.lin, borrow(coop, coop.lin)
    keep_only(coop, lin)
    wait_until_late(coop, loan, 5)
    report_death(coop, lin)
    before = coop.ask("lending", "state", loan).penalty_charged
    coop.wait(3 * DAY)
    coop.do(lin, c("members.refute_death", lin))
    coop.wait(7 * DAY)
    assert coop.ask("lending", "state", loan).penalty_charged == before > 0
    coop.wait(DAY)
    after = coop.ask("lending", "state", loan).penalty_charged
    coop.do(coop.friend, pay(coop.friend, lin, SPARE))
    coop.do(lin, c("lending.repay", lin, loan, SPARE))
    coop.checked(coop.loan_officers[0], c("lending.reverse", loan, 1))
    assert coop.ask("lending", "state", loan).penalty_charged == after > before


def test_only_the_latest_frozen_periods_are_kept():
    bank = Lender()
    for _ in range(FROZEN_PERIODS_KEPT + 1):
        bank.gov(calls.members.report_death(bank.numbers[ALICE], DOC))
        bank.do(ALICE, calls.members.refute_death(ALICE))
    assert len(list_frozen_periods(View(bank.state), bank.numbers[ALICE])) == FROZEN_PERIODS_KEPT


# --- loans from before the lien


def test_in_version_3_an_older_loan_leaves_the_current_account_alone_but_not_the_savings():
    bank = Lender(versions={"lending": 1}, enforce_days=30)
    bank.gov(savings_world.product(rates=(0,)))
    (book,) = bank.do(ALICE, calls.savings.open(ALICE, 1, 8_000))
    loan = bank.borrow(ALICE)
    bank.take(VERSION_3)
    bank.days(40, step=2)
    before = bank.ask("assets", "balance", ALICE.address, COOP).posted
    bank.do(ALICE, calls.savings.withdraw(ALICE, book, 8_000))
    assert bank.ask("assets", "balance", ALICE.address, COOP).available == before
    bank.days(22, step=2)
    assert [entry.amount for entry in bank.ask("lending", "events", loan, 0)] == [8_000]
    assert bank.ask("assets", "balance", ALICE.address, COOP).available == before
    bank.spend_all(ALICE)
    check_lending(bank)


def test_the_daily_run_brings_older_claims_under_the_lien():
    bank = Lender(versions={"lending": 1}, loans_max=16, suspend_days=1, charge_off_days=1)
    each = OLD_CLAIMS_PER_RUN // 2 + 1
    loans = {who: [bank.borrow(who, 2_000, 1) for _ in range(each)] for who in (ALICE, BOB)}
    bank.days(34, step=2)
    bank.take(VERSION_3)
    bank.borrow(CAROL)
    bank.days(2)
    for who, numbers in loans.items():
        owed = sum(bank.ask("lending", "claim", number).owed for number in numbers)
        assert lien_of(bank, who) == Lien(owed, granted=0, proceeds=0, has_claims=True)
        bank.spend_all(who)


@pytest.mark.parametrize("way", ["transfer", "payment list"])
def test_a_grantee_meets_the_lien_as_a_plain_lack_of_funds(coop, way):
    lin, friend, transfer = coop.lin, coop.friend, WAYS_OUT[way](coop, SPARE + 1)
    terms = ((transfer[:2],), ((1, LOAN, LOAN),), (), 9, coop.time + DAY, (1, 1, 0), 0)
    grant = coop.do(lin, c("grants.create", lin, friend, *terms))
    receipt = coop.send(friend, (*transfer[:2], (0, grant), transfer[3]))
    assert (receipt.code, receipt.reason.limit) == (Code.FUNDS, SPARE)


def test_a_standing_order_cannot_pay_others_from_what_is_held_but_pays_the_arrears(coop):
    lin, before = coop.lin, balance(coop, coop.friend).posted
    for hours, call in enumerate(
        (pay(lin, coop.friend, SPARE + 1), c("lending.pay_due", lin, coop.loan, LOAN)), 1
    ):
        terms = ((call[:2],), ((1, LOAN, LOAN),), (), 9, coop.time + DAY, (1, 1, 0), 0)
        grant = coop.do(lin, c("grants.create", lin, lin, *terms))
        program = coop.stored((*call[:2], (0, grant), call[3]))
        coop.do(
            lin,
            c(
                "sched.create",
                lin,
                program,
                codec.encode(()),
                coop.time + hours * 3_600,
                Unit.ONCE,
                1,
                0,
                False,
                50_000,
            ),
        )
    coop.wait(3 * 3_600)
    assert (balance(coop, coop.friend).posted, balance(coop, lin).posted) == (before, SPARE)
    assert lien_of(coop, lin) == Lien()


def test_surplus_stays_under_the_lien_of_an_older_loan():
    world = Sharing()
    debtor = world.give(1, 40)
    world.close(result=100)
    plan, payout = world.prepare_by_hours({1: 100})
    plant_lien(world.state, debtor.address, Lien(owed=70))
    world.gov(declare.instruction(plan, 0))
    world.pay_part(plan, payout)
    assert (balance(world, debtor).posted, balance(world, debtor).available) == (140, 70)
