"""A co-op whose members have destinations, and the steps of a pay-out."""

from functools import cache

from protocol import crypto
from protocol.contracts.bank.payout_records import PayoutState, get_payout
from protocol.contracts.bank.records import AccountKind, Target, TargetKind
from protocol.contracts.ledger.accounts import account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.vm.view import View
from tests.protocol.contracts.bank.banked import banked, by_two, import_rows, row, to_member
from tests.protocol.founded import DAY, c

FUNDS = 10_000_00


def digest_of(one, n=0):
    return crypto.sha256(one.address + bytes((n,)))


def add_destination(coop, one, kind=AccountKind.BANK, n=0):
    return coop.send(one, c("bank.add_destination", one, kind, digest_of(one, n)))


@cache
def _paying():
    coop = banked()
    coop.payees = [*coop.members[20:28], coop.treasurers[2]]
    for one in coop.payees:
        assert add_destination(coop, one).code == 0
    rows = [row(coop, FUNDS, to_member(coop, one), n=n) for n, one in enumerate(coop.payees, 1)]
    import_rows(coop, rows)
    coop.wait(2 * DAY)
    return coop


def paying():
    """Return `banked()` with nine `payees`, who have money and a destination. The last is a treasurer."""
    return _paying().fork()


def request_call(one, amount, charges=0, n=0):
    return c("bank.request_payout", one, 1, amount, digest_of(one, n), charges)


def request(coop, one, amount, charges=0, n=0):
    return coop.do(one, request_call(one, amount, charges, n))


def make_batch(coop, *numbers, account=1):
    """Make a batch; returns its number and the call that approves it."""
    batch = coop.do(coop.bookkeeper, c("bank.make_payout_batch", account, numbers))
    return batch, c("bank.approve_payout_batch", batch, 1, coop.ask("bank", "payout_batch", batch).total)


def approve_batch(coop, *numbers, account=1):
    batch, approval = make_batch(coop, *numbers, account=account)
    assert by_two(coop, approval) == 0
    return batch


def send_batch(coop, *numbers, account=1):
    batch = approve_batch(coop, *numbers, account=account)
    coop.do(coop.bookkeeper, c("bank.send_payout_batch", batch))
    return batch


def to_payout(number):
    return Target(TargetKind.PAYOUT, number)


def to_batch(number):
    return Target(TargetKind.PAYOUT_BATCH, number)


def states(coop, *numbers):
    return [PayoutState.words()[get_payout(View(coop.state), number).state] for number in numbers]


def money(coop, one):
    """Return the balance of a current account, and how much of it is on hold."""
    found = get_account(View(coop.state), account_key(one.address, Chart.FREE_BALANCE, 1))
    return found.credit_balance, found.debits_pending
