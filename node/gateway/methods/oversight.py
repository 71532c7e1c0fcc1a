"""`watch_get`: the indicators with their limits, and since when one is crossed. `report_get`: a year."""

from typing import Annotated, Any

import msgspec

from node.backoffice.annual_report.build import list_ended_years
from node.backoffice.annual_report.render import Sheet, make_sheet
from node.backoffice.risk.day_balances import Books, NoJournal
from node.backoffice.risk.descriptions import MEANINGS, describe_alarm
from node.backoffice.risk.indicators import Limit
from node.backoffice.risk.limits import Watch
from node.common.i18n.message import _
from node.common.i18n.translation import translate
from node.common.journal.postings import format_day
from node.common.rpc_errors import RpcFailure
from node.gateway.dispatch import Method
from node.gateway.methods.books import Day, parse_day
from node.gateway.methods.param_types import Number, Params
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


class IndicatorForm(Form):
    """An indicator in basis points; nil when there is nothing to divide by, or it `isOfFew` members."""

    asset: int
    currency: str
    name: str
    meaning: str
    bp: int | None
    is_of_few: bool
    low_bp: int | None
    high_bp: int | None


class AlarmForm(Form):
    """A limit that has been crossed at the end of each day from `since` on; `isOlder`: perhaps longer."""

    asset: int
    currency: str
    name: str
    side: str
    limit_bp: int
    since: str
    is_older: bool
    text: str


class WatchForm(Form):
    """The indicators of all currencies, and those beyond their limits."""

    height: int
    indicators: list[IndicatorForm]
    alarms: list[AlarmForm]


async def get_watch(call: Call, params: WatchParams) -> WatchForm:
    """Hold the indicators of a day against the limits of today."""
    day = None if params.day is None else days_from_date(*parse_day(params.day).timetuple()[:3])
    if day is not None and day > compute_day(call.now(), call.facts.genesis.utc_offset_seconds):
        raise RpcFailure("rpc.bad_params", detail=_("{day} is in the future", day=params.day))
    try:
        look = await call.service.report_worker.look(day)
    except NoJournal as lack:
        raise RpcFailure("chain.no_journal", detail=lack.why.without_stop()) from None
    form = WatchForm(look.height, [], [])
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
    return ReportForm(height, list(years), make_sheet(figures, height, call.language))


def list_indicators(
    asset: int, currency: str, watch: Watch, language: str, *, is_private: bool = False
) -> list[IndicatorForm]:
    """List the indicators of a currency; those of few members have their value only in private."""
    found = []
    for name, ratio in watch.reading.ratios.items():
        is_of_few, limit = name in watch.reading.of_few, watch.limits.get(name, Limit())
        bp = None if is_of_few and not is_private else ratio.bp
        found.append(
            IndicatorForm(asset, currency, name, translate(MEANINGS[name], language), bp, is_of_few, *limit)
        )
    return found


def list_alarms(asset: int, currency: str, watch: Watch, language: str) -> list[AlarmForm]:
    """List the limits of a currency that are crossed."""
    return [
        AlarmForm(
            asset,
            currency,
            name,
            alarm.side,
            alarm.limit_bp,
            format_day(alarm.since),
            alarm.is_older,
            translate(describe_alarm(watch, name), language),
        )
        for name, alarm in watch.alarms.items()
    ]


METHODS: tuple[Method[Any], ...] = (
    Method(
        "watch_get",
        WatchParams,
        WatchForm,
        "The indicators with their limits, and since when a limit is crossed.",
        get_watch,
        ("chain.no_journal",),
        param_texts={"day": "at whose end; that of the newest block when left out"},
    ),
    Method(
        "report_get",
        ReportParams,
        ReportForm,
        "The annual report in plain words, with last year beside each number.",
        get_report,
        param_texts={"year": "a business year; the newest that has ended when left out"},
    ),
)
