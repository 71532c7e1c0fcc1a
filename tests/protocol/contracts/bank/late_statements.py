"""A SACCO on 1 December 2026 whose statements come late. Its savings earn 7.3 %, which is 0.02 % a day."""

from functools import cache

from node.backoffice.terms.products import SAVINGS
from protocol.contracts.bank.records import Target, TargetKind
from protocol.contracts.treasury.value_dates import MOVED_DATES
from protocol.vm.view import View
from tests.protocol.contracts.bank.banked import banked, import_rows, reversal_of, row
from tests.protocol.contracts.loan_coop import day_of, go_to
from tests.protocol.contracts.settlement import leavers


@cache
def _open():
    coop = banked()
    coop.ada, coop.bo = coop.members[20:22]
    go_to(coop, "2026-12-01")
    for one in (coop.ada, coop.bo):
        leavers.set_balance(coop, one, 0)
    return coop


def december():
    """Return the co-op. Its members `ada` and `bo` have five shares of 500.00 and nothing else."""
    return _open().fork()


def open_savings(coop, amount=10_000_00, **keys):
    """Open an account of a new product for Ada; returns its number."""
    terms = {"like": "book", "name": f"Savings {coop.height}", "rate": "7.3 %", "reserve": "0 %"} | keys
    return leavers.save(coop, coop.ada, amount, leavers.offer(coop, SAVINGS, **terms))


def post(coop, amount, kind, number=0, day=None):
    """Post a statement with one entry; returns its row."""
    entry = row(coop, amount, Target(getattr(TargetKind, kind), number), day and day_of(day), coop.height)
    import_rows(coop, [entry])
    return entry


def bounce(coop, entry, amount=None, day=None):
    import_rows(coop, [reversal_of(coop, entry, amount, day=day and day_of(day), n=coop.height)])


def saved(coop, account):
    """Return the balance, and the interest that is not credited yet."""
    found = coop.ask("savings", "account", account)
    return found.balance, found.interest


def year_end(coop, since=None):
    """Return debits less credits of each class at the end of 2026, less an earlier result."""
    found = {one.class_: one.closing for one in coop.ask("treasury", "year", 1, 2026).classes}
    changes = {number: amount - (since or {}).get(number, 0) for number, amount in found.items()}
    return {number: amount for number, amount in changes.items() if amount}


def moved_dates(coop):
    """Return the amount, the days lost and the reason of each date that was not honoured."""
    rows = [one for _, one in MOVED_DATES.scan(View(coop.state))]
    return [(one.amount, one.effective_day - one.value_day, one.reason) for one in rows]
