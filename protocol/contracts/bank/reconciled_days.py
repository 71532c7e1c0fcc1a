"""The last day of each account that the books can rely on: it was complete, and officers have vouched for it.

The closing of a year, a write-off and a sale of collateral wait for that day.
"""

from typing import Final

from protocol.contracts.bank.records import (
    ACCOUNTS,
    BATCHES,
    ID,
    PAST_RECONCILIATIONS,
    RECONCILIATIONS,
    Day,
    LinkedAccount,
)
from protocol.contracts.bank_links import ReconciledDays
from protocol.vm.keys import uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.view import View


class OpenDay(Record):
    """The first day that a statement does not settle: it was filed then, or an entry has changed since."""

    day: Day


OPEN_DAYS: Final = Table(ID, 110, "open_day", (uint_key("batch", 32),), OpenDay)


def leave_open(view: View, batch: int, day: int) -> None:
    """Record that a statement reconciles only the days before a day."""
    known = OPEN_DAYS.get(view, OPEN_DAYS.key(batch))
    if known is None or day < known.day:
        OPEN_DAYS.put(view, OPEN_DAYS.key(batch), OpenDay(day))


def list_reconciled_days(view: View, asset: int) -> list[tuple[int, int]]:
    """List each open account of a currency with its last reconciled day, which is at first its start day."""
    accounts = [(ACCOUNTS.parts(key)[0], linked) for key, linked in ACCOUNTS.scan(view)]
    return [
        (number, _find_day(view, number, linked))
        for number, linked in accounts
        if linked.terms.asset == asset and not linked.terms.is_closed
    ]


def _find_day(view: View, account: int, linked: LinkedAccount) -> int:
    newest = RECONCILIATIONS.get(view, RECONCILIATIONS.key(account))
    if newest is not None and newest.batch > linked.batch:  # A connector has recorded it under version 1.
        newest = PAST_RECONCILIATIONS.get(view, PAST_RECONCILIATIONS.key(account, linked.batch))
    if newest is None:
        return linked.terms.start_day
    known = OPEN_DAYS.get(view, OPEN_DAYS.key(newest.batch)) or BATCHES.get(view, BATCHES.key(newest.batch))
    assert known is not None, "a reconciliation has its batch"
    return min(newest.day, known.day - 1)


SERVICE: Final = ReconciledDays(list_reconciled_days)
