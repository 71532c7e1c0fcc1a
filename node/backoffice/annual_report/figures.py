"""The figures of an annual report, read from the state by single keys, each of which can be proven.

The state tree proves that a key has a value or none, but not that a range is complete. So nothing here scans:
lists go by their counters, and the scans of treasury become lookups of every key that there can be.
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Annotated, Final, Literal, TypeAlias

from msgspec import UNSET, Meta, Struct, UnsetType

from node.backoffice.controls.powers import Powers
from node.backoffice.risk.budget import BudgetFile, PlannedIncome, read_planned_income
from node.common.errors import OperationError
from node.common.i18n.message import _
from protocol.chain.genesis import Genesis
from protocol.contracts import opening
from protocol.contracts.assets.records import ASSETS
from protocol.contracts.audit import records as audit
from protocol.contracts.ledger.accounts import TOTAL
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.months import CLOSINGS, MONTH_LAST, month_before
from protocol.contracts.members.headcounts import HEADCOUNTS
from protocol.contracts.members.records import ELIGIBLE, HEIGHT_LAST
from protocol.contracts.surplus import records as surplus
from protocol.contracts.treasury import records as treasury
from protocol.contracts.treasury import years
from protocol.contracts.voting import records as voting
from protocol.money import compute_day, date_from_days
from protocol.vm.view import View

_LATER_CLASSES: Final = (
    Chart.IN_TRANSIT,
    Chart.UNEXPLAINED_DEBITS,
    Chart.OWED_BY_MEMBERS,
    Chart.CLEARING,
    Chart.UNIDENTIFIED_RECEIPTS,
)
CHART: Final = tuple(one for one in Chart.words() if one < Chart.GUARANTEES and one not in _LATER_CLASSES)
"""Classes that are always looked up, so that no report can leave one out. Issued reports hold proofs of
exactly these, so a report names a later class only when it is in use."""
_DEBATE_DAYS: Final = 366
"""A proposal that was made longer before a year is not looked for among its decisions."""

_Number: TypeAlias = Annotated[int, Meta(ge=0, lt=1 << 32)]
_Count: TypeAlias = Annotated[int, Meta(ge=0)]


class Stated(Struct, frozen=True, forbid_unknown_fields=True):
    """What a node says of a year's end, and no record that may be shown proves.

    Args:
        members_height: of the last block that changed the number of members, for a year that has no
            headcount; None: not known.
        late: principal over 30 days late; None: not known, or of few members.
        rescheduled: principal of rescheduled loans; None: of few members. It is absent if there is none.
    """

    members_height: Annotated[int, Meta(ge=0, le=HEIGHT_LAST)] | None = None
    late: _Count | None = None
    is_late_of_few: bool = False
    rescheduled: _Count | UnsetType | None = UNSET


class Basis(Struct, frozen=True, forbid_unknown_fields=True):
    """Which report is meant, and what its maker adds to the records.

    Args:
        classes: that are in use beside the `CHART`.
        has_few_savers: in savings or in term deposits, at one of the two year's ends or today. Then their
            interest has no row of its own, and the proofs tell their total.
        budget: the file with the planned income.
        controls: what each office can do alone. It is stated, since no proof shows that a list is complete.
            The proofs of a chain that does not run `controls` lack the field, as in earlier releases.
        opening_book: the import that brought in this year's income and expenses up to its cut-over. Other
            reports, and all of earlier releases, lack the field.
        names_suspense: the suspense accounts and account 1630 have rows of their own. Reports on a chain
            with earlier rules lack this field and `Stated.rescheduled`, which its programs would refuse.
    """

    asset: _Number
    year: Annotated[int, Meta(ge=1970, le=treasury.YEAR_MAX)]
    classes: tuple[Annotated[int, Meta(ge=0, lt=1 << 16)], ...]
    stated: tuple[Stated, Stated]
    has_few_savers: bool
    budget: BudgetFile | None = None
    controls: Powers | UnsetType = UNSET
    opening_book: Annotated[int, Meta(ge=1, lt=1 << 16)] | UnsetType = UNSET
    names_suspense: Literal[True] | UnsetType = UNSET


@dataclass(frozen=True, slots=True)
class Sharing:
    """What members decided about a surplus."""

    plan: surplus.Plan
    steps: surplus.Steps


@dataclass(frozen=True, slots=True)
class Year:
    """A business year.

    Args:
        closing: debits less credits of each class at its end.
        results: income and cost by class; None: version 1 of treasury closed it, and kept only the result.
        budget: its lines by name, as (amount, spent).
        are_members_stated: version 1 of members ran, whose records do not prove the day.
    """

    number: int
    closing: dict[int, int]
    results: dict[int, int] | None
    result: int
    is_closed: bool
    sharing: Sharing | None
    budget: dict[str, tuple[int, int]]
    members: int | None
    are_members_stated: bool
    stated: Stated


@dataclass(frozen=True, slots=True)
class Figures:
    """All that a report says.

    Args:
        time: of the block whose state was read.
        years: the year and the one before, if the co-op was there.
        decisions: the votes that ended in the year, oldest first.
        findings: of readers, by number: those of the year and since, and older ones that are not settled.
        objections: the findings of members, of all years.
        cut_over: the day up to which income and expenses come from the previous system; None: none do.
    """

    basis: Basis
    genesis: Genesis
    time: int
    currency: str
    decimals: int
    first_day: int
    last_day: int
    years: tuple[Year, Year | None]
    decisions: list[tuple[voting.Proposal, voting.CastWeights]]
    findings: dict[int, audit.Finding]
    objections: list[audit.Objection]
    planned_income: PlannedIncome | None
    cut_over: int | None = None


class _Lookups:
    """A state that answers the scans of a year's figures by single keys."""

    def __init__(self, get: Callable[[bytes], bytes | None], basis: Basis, founded: int, today: int) -> None:
        self.get = get
        year, month, _ = date_from_days(founded)
        self._first_month, self._last_year = year * 100 + month, date_from_days(today)[0]
        self._classes = [TOTAL.key(basis.asset, one) for one in sorted({*CHART, *basis.classes})]

    def scan(self, prefix: bytes, start: bytes | None = None) -> Iterator[tuple[bytes, bytes]]:
        for key in self._list_keys(prefix, start):
            if key >= (start or b"") and (value := self.get(key)) is not None:
                yield key, value

    def _list_keys(self, prefix: bytes, start: bytes | None) -> Iterator[bytes]:
        """List the keys that a scan can find. A view that resumes a scan starts one byte after a key."""
        if prefix.startswith(TOTAL.prefix):
            yield from self._classes
            return
        assert start is not None, "a scan that cannot be proven"
        if prefix.startswith(treasury.YEARS.prefix):
            asset, first = treasury.YEARS.parts(start[: len(treasury.YEARS.key(0, 0))])
            yield from (treasury.YEARS.key(asset, year) for year in range(first, self._last_year + 1))
        else:
            assert prefix.startswith(CLOSINGS.prefix), "a scan that cannot be proven"
            asset, account_class, from_last = CLOSINGS.parts(start[: len(CLOSINGS.key(0, 0, 0))])
            month = MONTH_LAST - from_last
            while month >= self._first_month:
                yield CLOSINGS.key(asset, account_class, MONTH_LAST - month)
                month = month_before(month)


def read_figures(get: Callable[[bytes], bytes | None], basis: Basis, genesis: Genesis, time: int) -> Figures:
    """Read the figures from the state after a block of some time.

    Raises:
        OperationError: report.no_year; report.unbalanced: a class was left out; those of the budget.
    """
    founded, today = [
        compute_day(one, genesis.utc_offset_seconds) for one in (genesis.time_ms // 1_000, time)
    ]
    view = View(_Lookups(get, basis, founded, today))
    calendar, asset = years.get_calendar(view), ASSETS.get(view, ASSETS.key(basis.asset))
    ended = range(calendar.compute_year(founded), calendar.compute_year(today) if asset else 0)
    check_year(basis.year, ended)
    assert asset is not None
    first_day, last_day = calendar.compute_first_day(basis.year), calendar.compute_last_day(basis.year)
    days = _Days(first_day, last_day, genesis.utc_offset_seconds)
    before = (
        _read_year(view, basis, basis.year - 1, basis.stated[1], founded) if basis.year - 1 in ended else None
    )
    book = (
        None
        if basis.opening_book is UNSET
        else opening.BOOKS.get(view, opening.BOOKS.key(basis.opening_book))
    )
    cut_over = book.day if book and brings_results(book, basis.asset, calendar, basis.year) else None
    return Figures(
        basis,
        genesis,
        time,
        asset.symbol,
        asset.decimals,
        max(first_day, founded) if cut_over is None else first_day,
        last_day,
        (_read_year(view, basis, basis.year, basis.stated[0], founded), before),
        _list_decisions(view, days),
        *_list_findings(view, days),
        read_planned_income(view, basis.budget, basis.asset, basis.year, genesis.utc_offset_seconds)
        if basis.budget
        else None,
        cut_over,
    )


def brings_results(book: opening.Book, asset: int, calendar: years.Calendar, year: int) -> bool:
    """Return whether an import brought in income or expenses that the previous system had for a year."""
    is_of_year = book.asset == asset and calendar.compute_year(book.day) == year
    has_results = any(years.is_income_or_cost(total.class_) for total in book.totals)
    return is_of_year and has_results and book.state == opening.BookState.FINISHED


def check_year(year: int, ended: range) -> None:
    """Check that a year is one of those that have ended since the founding.

    Raises:
        OperationError: report.no_year.
    """
    if year not in ended:
        raise OperationError(
            "report.no_year",
            _("There is no report for {year}.", year=year),
            _("the years {a} to {b} have ended.", a=ended[0], b=ended[-1])
            if ended
            else _("no financial year has ended on this ledger yet."),
            _("specify a year that has ended; for the current year, run: coopd indicators"),
        )


@dataclass(frozen=True, slots=True)
class _Days:
    first: int
    last: int
    utc_offset_seconds: int

    def of(self, time: int) -> int:
        return compute_day(time, self.utc_offset_seconds)


def _read_year(view: View, basis: Basis, year: int, stated: Stated, founded: int) -> Year:
    asset = basis.asset
    closing = {one: years.find_year_end(view, asset, one, year) for one in years.list_classes(view, asset)}
    if sum(closing.values()):
        raise OperationError(
            "report.unbalanced",
            _("The figures for {year} do not balance.", year=year),
            _("a general ledger account is missing from them."),
            _("generate the report again; if the problem persists, run: coopd db check"),
        )
    closed = treasury.YEARS.get(view, treasury.YEARS.key(asset, year))
    results: dict[int, int] | None = None
    if closed and not years.CLOSED_BY_MONTHS.get(view, years.CLOSED_BY_MONTHS.key(asset, year)):
        result = closed.result
    else:
        results = dict(years.list_results(view, asset, year, year))
        result = sum(amount if one // 1_000 == 4 else -amount for one, amount in results.items())
    declared = surplus.DECLARATIONS.get(view, surplus.DECLARATIONS.key(year, asset))
    sharing = Sharing(surplus.get_plan(view, declared.plan), declared.steps) if declared else None
    members = _count_members(view, year, founded, stated)
    budget = _read_budget(view, asset, year)
    return Year(year, closing, results, result, closed is not None, sharing, budget, *members, stated)


def _count_members(view: View, year: int, founded: int, stated: Stated) -> tuple[int | None, bool]:
    """Return the number of members at the end of a year, and whether it is only stated."""
    first_year, first_month, _ = date_from_days(founded)
    month = years.get_calendar(view).compute_last_month(year)
    while month >= first_year * 100 + first_month:
        if headcount := HEADCOUNTS.get(view, HEADCOUNTS.key(month)):
            return headcount.count, False
        month = month_before(month)
    height = stated.members_height
    eligible = None if height is None else ELIGIBLE.get(view, ELIGIBLE.key(HEIGHT_LAST - height))
    return (eligible.count, True) if eligible else (None, False)


def _read_budget(view: View, asset: int, year: int) -> dict[str, tuple[int, int]]:
    budget: dict[str, tuple[int, int]] = {}
    for number in range(1, treasury.COUNTER.get_count(view, "lines") + 1):
        line = treasury.LINES.get(view, treasury.LINES.key(number))
        if line and line.year == year and treasury.get_fund(view, line.fund).asset == asset:
            amount, spent = budget.get(line.name, (0, 0))
            budget[line.name] = (amount + line.amount, spent + line.spent)
    return budget


def _list_decisions(view: View, days: _Days) -> list[tuple[voting.Proposal, voting.CastWeights]]:
    found: list[tuple[voting.Proposal, voting.CastWeights]] = []
    for number in range(voting.get_counter(view).proposals, 0, -1):
        proposal = voting.get_proposal(view, number)
        if proposal.created_day < days.first - _DEBATE_DAYS:
            break
        is_decided = not proposal.is_undecided and proposal.state != voting.ProposalState.WITHDRAWN
        if is_decided and days.first <= days.of(proposal.ends) <= days.last:
            found.insert(0, (proposal, voting.get_tally(view, number)))
    return sorted(found, key=lambda pair: pair[0].ends)


def _list_findings(view: View, days: _Days) -> tuple[dict[int, audit.Finding], list[audit.Objection]]:
    """The finding of a member names him, so only its objection is read."""
    found, objections = {}, []
    for number in range(1, audit.COUNTER.get_count(view, "findings") + 1):
        if objection := audit.OBJECTIONS.get(view, audit.OBJECTIONS.key(number)):
            objections.append(objection)
            continue
        finding = audit.FINDINGS.get(view, audit.FINDINGS.key(number))
        if finding and (not finding.is_settled or days.of(finding.changed) >= days.first):
            found[number] = finding
    return found, objections
