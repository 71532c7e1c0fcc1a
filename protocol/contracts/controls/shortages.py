"""The shortages and excesses of till counts.

A reported shortage outlasts its request, until two officers have counted the till. A counted excess is all
that officers may set against a shortage without the board.
"""

from typing import Final

from protocol.contracts.assets.till_work import count_cash
from protocol.contracts.controls.records import ID, REQUESTS, RequestId
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.treasury.bookings import Entry
from protocol.params import AMOUNT_MAX
from protocol.types import Address
from protocol.vm.context import Context
from protocol.vm.keys import data_key, uint_key
from protocol.vm.program import Call, Template
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Amount, Time
from protocol.vm.view import View


class ReportedShortage(Record):
    """The largest shortage that was reported for a till since its last confirmed count."""

    amount: Amount
    time: Time
    request: RequestId


REPORTED_SHORTAGES: Final = Table(
    ID, 63, "reported_shortage", (data_key("cashier", 20), uint_key("asset", 32)), ReportedShortage
)


class CountedExcess(Record):
    """What counts have put into suspense, less what journal entries have taken out of it since."""

    amount: Amount = 0


COUNTED_EXCESSES: Final = Table(ID, 135, "counted_excess", (uint_key("asset", 32),), CountedExcess)


def find_shortage(view: View, cashier: bytes, asset: int) -> ReportedShortage | None:
    """Return the reported shortage of a till, or None. It costs no gas."""
    return REPORTED_SHORTAGES.peek(view, REPORTED_SHORTAGES.key(cashier, asset))


def record_shortages(ctx: Context, request: int, template: Template) -> None:
    """Record the shortages among the counts of a request that was just filed, unless it has run."""
    view = ctx.view
    if REQUESTS.peek(view, REQUESTS.key(request)) is None:
        return
    for call in [step for step in template.program if isinstance(step, Call)]:
        match call.contract.id, call.method.id, call.arguments:
            case count_cash.contract, count_cash.id, (bytes(cashier), int(asset), int(counted), int(books)):
                earlier = find_shortage(view, cashier, asset)
                if books - counted > (earlier.amount if earlier else 0):
                    row = ReportedShortage(books - counted, ctx.environment.time, request)
                    REPORTED_SHORTAGES.put(view, REPORTED_SHORTAGES.key(cashier, asset), row)


def clear_shortage(view: View, cashier: Address, asset: int) -> None:
    """Forget the reported shortage of a till that has been counted."""
    if find_shortage(view, cashier, asset) is not None:
        REPORTED_SHORTAGES.delete(view, REPORTED_SHORTAGES.key(cashier, asset))


def add_excess(ctx: Context, asset: int, difference: int) -> None:
    """Record the excess of a count, given the counted cash less the books."""
    if difference > 0 and ControlsRules.of(ctx).counted_excesses:
        key = COUNTED_EXCESSES.key(asset)
        before = COUNTED_EXCESSES.get(ctx.view, key) or CountedExcess()
        COUNTED_EXCESSES.put(ctx.view, key, CountedExcess(min(before.amount + difference, AMOUNT_MAX)))


def find_excess(view: View, entry: Entry) -> int:
    """Return the counted excess in the account that an entry debits.

    The balance of that account would not do, since two officers can raise it against any expense.
    """
    if (entry.debit.class_, entry.debit.sub) != (Chart.SUSPENSE, 0):
        return 0
    return (COUNTED_EXCESSES.get(view, COUNTED_EXCESSES.key(entry.asset)) or CountedExcess()).amount


def use_excess(view: View, entry: Entry) -> None:
    """Take an approved entry out of the counted excess, so that no excess is used twice."""
    if excess := find_excess(view, entry):
        COUNTED_EXCESSES.put(
            view, COUNTED_EXCESSES.key(entry.asset), CountedExcess(max(excess - entry.amount, 0))
        )
