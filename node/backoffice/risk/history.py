"""Feed the indicators from the books, for today and day by day into the past."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Final

from node.backoffice.disclosure import is_few
from node.backoffice.risk.day_balances import Balances, Books, NoJournal, Sums
from node.backoffice.risk.indicators import DEFAULT_LIMITS, Facts, Limit, Ratio, compute_ratios, sum_classes
from node.backoffice.risk.portfolio import Debt, PastLoans, Portfolio
from protocol.contracts import auth
from protocol.contracts.audit.records import LIMITS
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import OFFICES, find_by_account
from protocol.contracts.treasury import records as treasury
from protocol.finance.provisioning import FLOOR_FROM_DAYS, FLOOR_TO_DAYS
from protocol.money import add_months
from protocol.vm.view import View

_OF_A_YEAR: Final = ("R9", "S11")
_OF_LATE_BY_AGE: Final = ("P1", "P2", "P6", "E9")


@dataclass(frozen=True, slots=True)
class Reading:
    """The indicators at the end of a day.

    Args:
        ratios: without R9 and S11 on a node whose journal does not reach a year back.
        of_few: those from which the debts of fewer than five members could be computed.
    """

    facts: Facts
    ratios: Mapping[str, Ratio]
    of_few: frozenset[str]


class BalanceCursor:
    """The balances of one day, which go back by the journal of the days in between."""

    def __init__(self, asset: int) -> None:
        self._asset = asset
        self._day: int | None = None
        self._sums: dict[int, Sums] = {}

    def move_to(self, books: Books, day: int) -> Balances:
        """Return the balances at the end of a day; the same past day again costs nothing.

        Raises:
            NoJournal: the day lies before what this node has.
        """
        if self._day is None or self._day - day not in (0, 1):
            self._sums = books.sum_until(self._asset, day)
        else:
            for one, (debits, credits) in books.sum_days(self._asset, day + 1, self._day).items():
                self._sums[one] = Sums(self._sums[one].debits - debits, self._sums[one].credits - credits)
        self._day = day if day < books.last_day else None
        return books.add_late(self._asset, day, self._sums)


class Survey:
    """Read the indicators of a currency on days that go backwards.

    Args:
        year_before: kept from an earlier survey, so that the same day is not added up again.
    """

    def __init__(
        self, books: Books, asset: int, today: Portfolio, year_before: BalanceCursor | None = None
    ) -> None:
        self.loans, self.insiders = PastLoans(books, asset, today), list_insiders(books)
        self._books, self._cursor = books, BalanceCursor(asset)
        self._year_before = year_before or BalanceCursor(asset)
        # Version 1 of treasury closed a year by a leg in the class of the cost itself.
        closing = account_key(treasury.ADDRESS_OF, Chart.EXPENSES, asset, treasury.CLOSING_SUB)
        self._closings = [(books.find_day(leg.height), leg.signed) for leg in books.walk_back(closing)]

    def read(self, day: int) -> Reading:
        """Return the indicators at the end of a day that is not after that of the last call.

        Raises:
            NoJournal: the day lies before what this node has.
        """
        portfolio, balances = self.loans.go_back(day), self._cursor.move_to(self._books, day)
        day_before = add_months(day, -12)
        try:
            before = self._year_before.move_to(self._books, day_before)
        except NoJournal:
            before = None
        closed = sum(amount for on, amount in self._closings if day_before < on <= day)
        late = list(portfolio.walk_late(day, FLOOR_FROM_DAYS))
        months = [debt for days, debt in late if days <= FLOOR_TO_DAYS]
        year = [debt for days, debt in late if days > FLOOR_TO_DAYS]
        insiders = [portfolio.owed[member] for member, since in self.insiders.items() if since <= day]
        facts = Facts(
            balances,
            before or {},
            sum_classes(balances, Chart.EXPENSES) - sum_classes(before or {}, Chart.EXPENSES) - closed,
            sum(debt.principal for debt in months),
            sum(debt.principal for debt in year),
            max(portfolio.owed.values(), default=0),
            sum(insiders),
        )
        ratios = compute_ratios(facts)
        of_few = [
            *(_OF_LATE_BY_AGE if is_few(count_members(months)) or is_few(count_members(year)) else ()),
            *(("A1",) if is_few(count_members(months + year)) else ()),
            *(("INSIDERS",) if is_few(sum(map(bool, insiders))) else ()),
        ]
        known = {
            name: ratio for name, ratio in ratios.items() if before is not None or name not in _OF_A_YEAR
        }
        return Reading(facts, known, frozenset(of_few))


def count_members(debts: Iterable[Debt]) -> int:
    """Count the members who have some loans."""
    return len({debt.member for debt in debts})


def list_insiders(books: Books) -> dict[int, int]:
    """List the members who hold an office or any other role today, with the day since which they do.

    The state forgets an office that has ended, so a past day lacks its former holders.
    """
    view, found = books.view, dict[int, int]()
    for key, _ in auth.ROLES.scan(view):
        holder, role = auth.ROLES.parts(key)
        member, office = find_by_account(view, holder), OFFICES.get(view, OFFICES.key(holder, role))
        if member is not None:
            since = 0 if office is None else books.day_of(office.effective_at)
            found[member] = min(since, found.get(member, since))
    return found


def load_limits(view: View) -> dict[str, Limit]:
    """Return the limits that members voted for, and the usual ones where they did not."""
    voted = {LIMITS.parts(key)[0]: Limit(row.low_bp, row.high_bp) for key, row in LIMITS.scan(view)}
    return {**DEFAULT_LIMITS, **voted}
