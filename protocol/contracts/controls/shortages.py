"""Shortages that a count has reported. They outlast its request, until two officers have counted the till."""

from typing import Final

from protocol.contracts.assets.till_work import count_cash
from protocol.contracts.controls.records import ID, REQUESTS, RequestId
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
