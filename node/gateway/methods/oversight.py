"""`watch_get`: the indicators with their limits, and since when one is crossed. `report_get`: a year."""

from dataclasses import replace
from typing import Annotated, Any

import msgspec

from node.backoffice.annual_report.build import list_ended_years
from node.backoffice.annual_report.render import Sheet, make_sheet
from node.backoffice.risk.day_balances import Books, NoJournal
from node.backoffice.risk.forms import AlarmForm, IndicatorForm, list_alarms, list_indicators
from node.common.i18n.message import _
from node.common.rpc_errors import RpcFailure
from node.gateway.dispatch import Method
from node.gateway.methods.books import Day, parse_day
from node.gateway.methods.param_types import Number, Params
from node.gateway.permissions.audiences import sees_governance
from node.gateway.permissions.common import MANAGEMENT, PUBLIC
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.assets.records import ASSETS
from protocol.contracts.treasury.records import YEAR_MAX
from protocol.money import compute_day, days_from_date


class WatchParams(Params):
    """A day of the co-op's calendar."""

    day: Day | None = None


class ReportParams(Params):
    """A currency and a business year."""

    asset: Number = 1
    year: Annotated[int, msgspec.Meta(ge=1970, le=YEAR_MAX)] | None = None


class ReportForm(Form):
    """The years that have ended, and the report of one of them in the caller's language; nil: of none."""

    height: int
    years: list[int]
    report: Sheet | None


class WatchForm(Form):
    """The indicators of all currencies, and those beyond their limits.

    `isYoung` says that the co-op was founded so recently that its operators are not alerted to breaches.
    """

    height: int
    indicators: list[IndicatorForm]
    alarms: list[AlarmForm]
    is_young: bool


async def get_watch(call: Call, params: WatchParams) -> WatchForm:
    """Hold the indicators of a day against the limits of today."""
    day = None if params.day is None else days_from_date(*parse_day(params.day).timetuple()[:3])
    if day is not None and day > compute_day(call.now(), call.facts.genesis.utc_offset_seconds):
        raise RpcFailure("rpc.bad_params", detail=_("{day} is in the future", day=params.day))
    try:
        look = await call.service.report_worker.look(day)
    except NoJournal as lack:
        raise RpcFailure("chain.no_journal", detail=lack.why.without_stop()) from None
    form = WatchForm(look.height, [], [], look.is_young)
    for (asset, currency), watch in look.watches.items():
        form.indicators.extend(list_indicators(asset, currency, watch, call.language))
        form.alarms.extend(list_alarms(asset, currency, watch, call.language))
    return form


async def get_report(call: Call, params: ReportParams) -> ReportForm:
    """Return an annual report as `coopd year report` prints it, without proofs."""
    with call.store.view() as state:
        books = Books(call.store, state)
        years = list_ended_years(books)
        year = max(years, default=0) if params.year is None else params.year
        if year not in years or ASSETS.get(books.view, ASSETS.key(params.asset)) is None:
            return ReportForm(state.height, list(years), None)
    figures, height = await call.service.report_worker.read_year(params.asset, year)
    if not sees_governance(call):
        figures = replace(figures, basis=msgspec.structs.replace(figures.basis, controls=msgspec.UNSET))
    return ReportForm(height, list(years), make_sheet(figures, height, call.language))


METHODS: tuple[Method[Any], ...] = (
    Method(
        "watch_get",
        WatchParams,
        WatchForm,
        "The indicators with their limits, and since when a limit is crossed.",
        get_watch,
        ("chain.no_journal",),
        access=MANAGEMENT,
        param_texts={"day": "at whose end; that of the newest block when left out"},
    ),
    Method(
        "report_get",
        ReportParams,
        ReportForm,
        "The annual report in plain words, with last year beside each number.",
        get_report,
        access=PUBLIC,
        param_texts={"year": "a business year; the newest that has ended when left out"},
    ),
)
