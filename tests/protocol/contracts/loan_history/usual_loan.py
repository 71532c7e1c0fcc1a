"""Ada's loan of 120,000.00 at 12 %, which Bo guarantees, in a SACCO with a linked bank account.

It is paid out on the 15th of a month. Its instalments are 11,200.00, 11,100.00 and so on, with three days of
grace and a penalty of 0.05 % a day. Security is enforced after 95 days.
"""

from functools import cache

from node.backoffice.terms.products import LOAN, SAVINGS
from protocol.contracts.bank.records import Target, TargetKind
from protocol.contracts.lending.records import LoanStatus
from protocol.contracts.treasury.value_dates import MOVED_DATES
from protocol.vm.view import View
from tests.protocol.contracts.bank import banked as bank
from tests.protocol.contracts.lending_world import check_sums
from tests.protocol.contracts.loan_coop import PLAIN, day_of, go_to
from tests.protocol.contracts.settlement import leavers
from tests.protocol.founded import c


@cache
def _open(day):
    coop = bank.banked()
    coop.ada, coop.bo, coop.shop = coop.members[20:23]
    coop.no_interest = leavers.offer(coop, SAVINGS, like="book", name="No Interest", rate="0 %")
    go_to(coop, day)
    for one in (coop.ada, coop.bo):
        spend(coop, one)
    return coop


@cache
def _lend(day, rows, pledge, own, **keys):
    coop = _open(day).fork()
    coop.product = leavers.offer(coop, LOAN, **PLAIN | keys)
    coop.pledged, coop.own = pledge and save(coop, coop.bo, pledge), own and save(coop, coop.ada, own)
    guarantees = [(coop.bo, coop.pledged, pledge)] if pledge else []
    coop.loan = leavers.borrow(coop, coop.ada, 120_000_00, coop.product, rows, guarantees)
    spend(coop, coop.ada)
    return coop


def lend(day="2026-06-15", rows=12, pledge=120_000_00, own=0, **keys):
    """Return the co-op with the `loan`, Bo's savings account `pledged`, and Ada's `own`."""
    return _lend(day, rows, pledge, own, **keys).fork()


def spend(coop, who):
    if amount := leavers.balance(coop, who):
        coop.do(who, c("assets.transfer", who, coop.shop, 1, amount, None))


def give(coop, who, amount):
    """Have another member pay somebody."""
    bank.import_rows(coop, [bank.row(coop, amount, bank.to_member(coop, coop.shop), n=coop.height)])
    coop.do(coop.shop, c("assets.transfer", coop.shop, who, 1, amount, None))


def save(coop, who, amount):
    give(coop, who, amount)
    return coop.do(who, c("savings.open", who, coop.no_interest, amount))


def repay(coop, amount):
    give(coop, coop.ada, amount)
    coop.do(coop.ada, c("lending.repay", coop.ada, coop.loan, amount))


def transfer(coop, amount, day, posted=None, names_loan=True):
    """Post Ada's transfer of a day; returns its row."""
    go_to(coop, posted or day)
    target = Target(TargetKind.LOAN, coop.loan) if names_loan else bank.to_member(coop, coop.ada)
    row = bank.row(coop, amount, target, day_of(day), coop.height)
    bank.import_rows(coop, [row])
    check_sums(coop, coop.product)
    return row


def bounce(coop, row, day, amount=None):
    go_to(coop, day)
    bank.import_rows(coop, [bank.reversal_of(coop, row, amount and -amount, n=coop.height)])
    check_sums(coop, coop.product)


def reschedule(coop, day, rows):
    go_to(coop, day)
    coop.do(coop.ada, c("lending.ask_plan", coop.ada, coop.loan, rows))
    coop.checked(coop.committee[0], c("lending.grant_plan", coop.loan, rows))


def write_off(coop, day):
    go_to(coop, day)
    bank.import_rows(coop, [], last_day=coop.today - 1)
    coop.checked(coop.committee[0], c("lending.write_off", coop.loan, bytes(32)))


def state(coop):
    return coop.ask("lending", "state", coop.loan)


def status(coop):
    return LoanStatus.words()[coop.ask("lending", "loan", coop.loan).status]


def current(coop):
    return leavers.balance(coop, coop.ada)


def savings(coop, account):
    found = coop.ask("savings", "account", account)
    return found.balance, found.locked


def year_end(coop, *classes, year=2026):
    found = {one.class_: one.closing for one in coop.ask("treasury", "year", 1, year).classes}
    return [found.get(one, 0) for one in classes]


def stored(coop, table):
    return [row for _, row in table.scan(View(coop.state))]


def moved_dates(coop):
    return [(one.value_day, one.effective_day, one.reason) for one in stored(coop, MOVED_DATES) if one.loan]
