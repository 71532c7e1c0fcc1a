"""What the methods that read the books share: opening them, and waiting for a report that takes long.

A long report is made on a thread of the report worker. If it is not ready soon, the answer has only a ticket,
with which the caller asks again. The same ticket gets further pages of the same report.
"""

from collections.abc import Callable, Hashable, Iterator
from contextlib import contextmanager
from typing import Final, TypeVar

from node.backoffice.risk.day_balances import Books
from node.common.errors import OperationError
from node.common.failure import Failure
from node.common.i18n.message import _
from node.common.rpc_errors import RpcFailure
from node.gateway.methods.officers import AssetParams
from node.gateway.methods.param_types import HeightParam
from node.gateway.service import Call
from protocol.contracts.assets.records import ASSETS

REPORT_WAIT_SECONDS: Final = 5
BOOKS_ERRORS: Final = ("report.refused",)
REPORT_ERRORS: Final = (*BOOKS_ERRORS, "report.busy")
TICKET_TEXT: Final = {"ticket": "of an earlier answer, to get the same report; a new one is made without it"}

T = TypeVar("T")


class TicketParams(AssetParams):
    """A currency, and the ticket of a report that was asked for before."""

    ticket: HeightParam | None = None


@contextmanager
def refusing() -> Iterator[None]:
    """Turn the errors of reports into `report.refused`, without their advice on commands."""
    try:
        yield
    except (OperationError, Failure) as failure:
        raise RpcFailure("report.refused", detail=failure.why.without_stop()) from None


@contextmanager
def open_books(call: Call, asset: int) -> Iterator[Books]:
    """Open the newest books for a short reading; nothing may be awaited meanwhile.

    Raises:
        RpcFailure: report.refused.
    """
    with call.store.view() as state, refusing():
        books = Books(call.store, state)
        if ASSETS.get(books.view, ASSETS.key(asset)) is None:
            why = _("there is no currency {text!r}.", text=str(asset))
            raise RpcFailure("report.refused", detail=why.without_stop())
        yield books


async def await_report(
    call: Call, params: TicketParams, key: Hashable, work: Callable[[], T], *, is_short: bool = False
) -> tuple[int, T | None]:
    """Return the ticket of a report, and the report unless it is still being made.

    Args:
        key: tells apart the reports of one currency and language.
        is_short: as for `ReportWorker.make_report`.

    Raises:
        RpcFailure: report.refused, report.busy.
    """
    ticket = call.height if params.ticket is None else min(params.ticket, call.height)
    with refusing():
        name = (key, params.asset, call.language, ticket)
        return ticket, await call.service.report_worker.make_report(
            name, work, REPORT_WAIT_SECONDS, is_short=is_short
        )
