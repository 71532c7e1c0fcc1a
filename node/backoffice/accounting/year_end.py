"""How far the end of a year has come, read from a node's database."""

from collections.abc import Callable
from contextlib import closing
from dataclasses import dataclass, replace
from typing import Any, Final

from node.backoffice.accounting.checklist import Missing, check_lists, list_missing
from node.backoffice.accounting.source import Options, Source, open_source
from node.backoffice.risk.day_balances import Books
from node.backoffice.surplus.plan_states import find_refusal, find_votes
from node.common.amounts import format_amount
from node.common.config import Config
from node.common.error_catalog import by_code, fill
from node.common.failure import Failure
from node.common.i18n.message import Translator, _
from node.common.i18n.vocabulary import choose_vocabulary
from node.common.journal.model import ALL_DAYS, IN_ENGLISH
from node.common.journal.postings import format_day
from node.store.store import Store
from protocol.contracts.ledger.books import sum_leading
from protocol.contracts.surplus.notes import find_changed
from protocol.contracts.surplus.records import DECLARATIONS, PLANS, PLANS_OF_YEAR, Plan, PlanState, get_plan
from protocol.contracts.treasury.closing import YearsAnswer, query_year, query_years
from protocol.contracts.treasury.records import YEARS
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.contracts.treasury.years import get_calendar, list_results
from protocol.types import Seconds
from protocol.vm.context import QueryContext
from protocol.vm.view import View

_PLAN_STEPS: Final = {
    PlanState.PLANNED: _("The nodes are calculating the allocation for distribution plan {n}."),
    PlanState.CONFIRMED: _("Distribution plan {n} is waiting for a members' vote: coop surplus propose {n}"),
    PlanState.DECLARED: _("Distribution plan {n} is being paid: {paid} of {parts} parts."),
    PlanState.PAID: _("Distribution plan {n} has been paid."),
}


@dataclass(frozen=True, slots=True)
class YearEndStatus:
    """A business year.

    Args:
        result: with which it was closed, or as it stands.
        plan: number and record of the declared plan, else of the newest one that can be declared.
        proposal: the undecided vote on that plan.
        refusal: code of the rule that it breaks as the books stand; 0: none.
    """

    asset: int
    symbol: str
    year: int
    first_day: int
    last_day: int
    is_over: bool
    is_closed: bool
    result: int
    missing: list[Missing]
    plan: tuple[int, Plan] | None
    proposal: int | None
    refusal: int
    money: Callable[[int], str]

    @property
    def awaits_closing(self) -> bool:
        """Return whether it has ended and is not closed, and so has a checklist."""
        return self.is_over and not self.is_closed

    def to_json(self, tr: Translator) -> dict[str, Any]:
        """Return it for programs."""
        return {
            "year": self.year,
            "firstDay": format_day(self.first_day),
            "lastDay": format_day(self.last_day),
            "state": "closed" if self.is_closed else "over" if self.is_over else "running",
            "result": str(self.result),
            "missing": [one._asdict() | {"what": tr(one.what)} for one in self.missing],
            "plan": self.plan and {"plan": self.plan[0], "state": PlanState.words()[self.plan[1].state]},
        }

    def describe(self, tr: Translator) -> str:
        """Say what the year has brought, and what is missing."""
        if self.is_closed:
            state = tr("is closed")
        else:
            state = tr("has ended but is not closed") if self.is_over else tr("is in progress")
        lines = [
            tr(
                "{year} ({first} to {last}) {state}. Net result: {result}",
                year=self.year,
                first=format_day(self.first_day),
                last=format_day(self.last_day),
                state=state,
                result=self.money(self.result),
            )
        ]
        for one in self.missing:
            lines += [f"  - {tr(one.what)}", f"      {one.command}"]
        if self.awaits_closing:
            lines.append(
                tr(
                    "Until that year is closed, bills for it that arrived later can still be posted to it: "
                    "coop treasury journal 5020 2110 AMOUNT --year {year}",
                    year=self.year,
                )
            )
        return "\n".join(lines)

    def describe_next_step(self, tr: Translator) -> str:
        """Say what comes next."""
        if not self.is_over:
            return tr("It can be closed on or after {day}.", day=format_day(self.last_day + 1))
        if not self.is_closed:
            return tr("Next: coopd year close {year}", year=self.year)
        if self.plan is None:
            return tr("Next: coopd year preview plan.toml")
        number, plan = self.plan
        if self.refusal:
            return tr(
                "Distribution plan {n} can no longer be paid. {why} Next: coopd year preview plan.toml",
                n=number,
                why=fill(by_code(self.refusal), tr.language, {}).what,
            )
        if self.proposal is not None and plan.state == PlanState.CONFIRMED:
            return tr(
                "Members are voting on distribution plan {n}: coop vote show {proposal}",
                n=number,
                proposal=self.proposal,
            )
        return tr(
            _PLAN_STEPS[plan.state],
            n=number,
            paid=plan.parts_paid,
            parts=plan.summary.parts if plan.summary else 0,
        )


def load_standing(config: Config, currency: str, to_close: int | None = None) -> YearEndStatus:
    """Read a year that is to be closed; without one that which needs work next, else the running one.

    Raises:
        Failure: the chain has older rules, or that year cannot be closed now.
        OperationError: those of the store; export.currency.
    """
    choose_vocabulary(config.chinese_words)
    options = Options(currency=currency)
    with closing(Store.open(config.store_path, readonly=True)) as store:
        with open_source(store, IN_ENGLISH, lambda _: ALL_DAYS, options) as source:
            year = read_standing(source, to_close)
        lists = check_lists(store, year.last_day, options) if year.awaits_closing else []
    return replace(year, missing=[*year.missing, *lists])


def read_standing(source: Source, to_close: int | None = None) -> YearEndStatus:
    """Read a year from books that are open, without comparing the lists."""
    view, place = source.books.view, source.place
    if not TreasuryRules.after(view).business_years:
        raise Failure(
            _("This co-op cannot yet close a year on the basis of its own twelve months."),
            _("it is running the first version of the treasury contract."),
            _("ask the members to approve the contract upgrades: coop upgrades propose"),
            "year.old_rules",
        )
    context = QueryContext(view, Seconds(place.time), None, place.utc_offset_seconds)
    years = query_years(context, source.asset)
    year = _choose_year(source, years) if to_close is None else _check_closable(years, to_close)
    answer = query_year(context, source.asset, year)
    results, asset = list_results(view, source.asset, year, year), place.asset(source.asset)
    is_closed, result = answer.closed_with is not None, sum_leading(results, 4) - sum_leading(results, 5)
    plan = _find_plan(view, source.asset, year)
    return YearEndStatus(
        source.asset,
        asset.symbol,
        year,
        answer.first_day,
        answer.last_day,
        year < years.running,
        is_closed,
        result if answer.closed_with is None else answer.closed_with,
        list_missing(source.books, source.asset, year) if not is_closed and year < years.running else [],
        plan,
        find_votes(view).get(plan[0]) if plan else None,
        find_refusal(view, plan[1]) if plan else 0,
        lambda minor: format_amount(minor, asset.decimals, asset.symbol),
    )


def find_open_year(books: Books, asset: int) -> int | None:
    """Return last year while entries can be posted to it, unless the books have nothing of it."""
    view, calendar = books.view, get_calendar(books.view)
    year = calendar.compute_year(books.last_day) - 1
    if not TreasuryRules.after(view).business_years or YEARS.get(view, YEARS.key(asset, year)):
        return None
    was_running = books.find_day(0) <= calendar.compute_last_day(year)
    return year if was_running or any(n for __, n in list_results(view, asset, year, year)) else None


def _choose_year(source: Source, years: YearsAnswer) -> int:
    """A year before the founding needs no work, unless old books have brought something of it."""
    view, year = source.books.view, years.to_close
    if year is not None and (years.closed or any(n for _, n in list_results(view, source.asset, year, year))):
        return year
    return years.closed or years.running


def _check_closable(years: YearsAnswer, year: int) -> int:
    if year == years.to_close:
        return year
    if year >= years.running:
        why = _("it has not ended: the current year is {n}.", n=years.running)
    elif years.closed and year <= years.closed:
        why = _("the years up to {n} are already closed.", n=years.closed)
    else:
        why = _("years must be closed in order, and {n} is next.", n=years.to_close)
    what = _("{year} was not closed.", year=year)
    raise Failure(
        what,
        why,
        _("to see what needs to be done, run: coopd year"),
        "year.not_next",
    )


def _find_plan(view: View, asset: int, year: int) -> tuple[int, Plan] | None:
    declared = DECLARATIONS.get(view, DECLARATIONS.key(year, asset))
    numbers = (
        [declared.plan] if declared else [n for *_, n in PLANS.scan_index(view, PLANS_OF_YEAR, asset, year)]
    )
    plans = ((number, get_plan(view, number)) for number in reversed(numbers))
    return next((one for one in plans if find_changed(view, *one) is None), None)
