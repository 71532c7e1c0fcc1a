"""The board's decision that the days of an outage are free of penalties (version 3).

*Source*: docs/internals/ledger.md#outages.
"""

from protocol.contracts.acts import Control, DutyKind
from protocol.contracts.lending.errors import OutageError
from protocol.contracts.lending.events import OutageWaived
from protocol.contracts.lending.outages import LAST_RUNS, OUTAGES, Outage, list_recorded
from protocol.contracts.lending.products import create_product
from protocol.contracts.lending.records import ID, ProductId
from protocol.contracts.open_book import Day
from protocol.contracts.registry.records import DECIDERS
from protocol.params import QUERY_ITEMS_MAX
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.declare import method, query
from protocol.vm.records import Inline, Record, replace
from protocol.vm.values import Page, Uint16
from protocol.vm.view import View


class OutageAnswer(Record):
    """An outage with its product."""

    product: ProductId
    record: Inline[Outage]


@method(
    ID,
    22,
    *DECIDERS,
    gas=200,
    pause_seconds_max=0,
    control=Control(DutyKind.RESOLUTION),
    voted_like=create_product,
    zh="免除{first_day}至{last_day}停机期间所有贷款的罚息",
)
def waive_outage(ctx: Context, first_day: Day, last_day: Day) -> Uint16:
    """Waive all penalties of the outages that lie within these days; returns for how many products.

    *Rule*: only until the waiting days end, since the penalties are charged then.
    """
    found = [
        one
        for one in list_open_outages(ctx.view, ctx.environment.day)
        if first_day <= one.record.first_day and one.record.last_day <= last_day and not one.record.is_waived
    ]
    if not found:
        fail(OutageError.NO_OUTAGE, "lending.outage")
    for one in found:
        outage = replace(one.record, is_waived=True)
        OUTAGES.put(ctx.view, OUTAGES.key(one.product, outage.last_day), outage)
        ctx.emit(OutageWaived(one.product, outage.first_day, outage.last_day))
    return len(found)


@query(ID)
def query_outages(ctx: QueryContext) -> Page[OutageAnswer]:
    """List the outages whose waiting days have not ended, by product."""
    return tuple(list_open_outages(ctx.view, ctx.day)[:QUERY_ITEMS_MAX])


def list_open_outages(view: View, today: int) -> list[OutageAnswer]:
    """List the recorded outages of all products whose waiting days have not ended."""
    products = [LAST_RUNS.parts(key)[0] for key, _ in LAST_RUNS.scan(view)]
    return [OutageAnswer(number, one) for number in products for one in list_recorded(view, number, today)]
