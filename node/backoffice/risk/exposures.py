"""What stands behind the indicators: late loans by product and age, what falls due, and loans of insiders."""

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from typing import Final, NamedTuple

from node.backoffice.disclosure import is_few, list_hidden
from node.backoffice.risk.day_balances import Books, NoJournal, find_month_end
from node.backoffice.risk.history import count_members
from node.backoffice.risk.portfolio import Debt, PastLoans, Portfolio
from protocol.contracts.lending.records import INSTALMENTS, get_loan, get_state
from protocol.contracts.savings import records as savings
from protocol.money import Rounding, add_months, mul_div

AGES: Final = (0, 1, 31, 91, 366)
"""Days late with which each column begins."""
HORIZONS: Final = (30, 90)
"""Days ahead within which something falls due."""
_MONTHS: Final = 12
_INSTANT_ACCESS: Final = (
    savings.ProductKind.ON_DEMAND,
    savings.ProductKind.REGULAR,
    savings.ProductKind.OF_A_GROUP,
)


class Total(NamedTuple):
    """An amount, and whether it would tell of fewer than five members."""

    amount: int
    is_of_few: bool


@dataclass(frozen=True, slots=True)
class Ageing:
    """The principal of a product at the end of a day, for each of `AGES`."""

    day: int
    product: int
    totals: tuple[Total, ...]


@dataclass(frozen=True, slots=True)
class Due:
    """What falls due within some days.

    Args:
        instalments: that borrowers are to pay, without those that are late already.
        deposits: that members may take: unpledged instant-access savings, terms that end, notices, and
            withdrawals that wait.
    """

    days: int
    instalments: Total
    deposits: Total


@dataclass(frozen=True, slots=True)
class Terms:
    """Loans of some members together; rate and instalments are means, weighed by what is owed."""

    members: int
    principal: int
    rate_ppm: int
    rows: int


def list_ageing(loans: PastLoans, day: int) -> list[Ageing]:
    """List a day and the twelve months' ends before it, newest first, as far as the journal goes."""
    found: list[Ageing] = []
    with suppress(NoJournal):
        for one in (day, *[find_month_end(add_months(day, -back)) for back in range(1, _MONTHS + 1)]):
            found += _age(loans.go_back(one), one)
    return found


def _age(portfolio: Portfolio, day: int) -> Iterator[Ageing]:
    cells: defaultdict[tuple[int, int], list[Debt]] = defaultdict(list)
    for debt in portfolio.debts.values():
        cells[debt.product, bisect_right(AGES, debt.count_days_overdue(day)) - 1].append(debt)
    members = {cell: count_members(debts) for cell, debts in cells.items()}
    # Told elsewhere: the sum of all that is over 30 days late, and that of each product.
    hidden = list_hidden({cell: count for cell, count in members.items() if AGES[cell[1]] > AGES[1]})
    for product in sorted({product for product, _ in cells}):
        hidden |= list_hidden({cell: count for cell, count in members.items() if cell[0] == product})
        row = [(product, age) for age in range(len(AGES))]
        totals = [Total(sum(debt.principal for debt in cells[cell]), cell in hidden) for cell in row]
        yield Ageing(day, product, tuple(totals))


def list_due(books: Books, asset: int, portfolio: Portfolio) -> list[Due]:
    """List what falls due after the day of the newest block, for each of `HORIZONS`."""
    coming, going = list(_walk_instalments(books, portfolio)), list(_walk_deposits(books, asset))
    ins, outs = _sum_by_horizon(coming, books.last_day), _sum_by_horizon(going, books.last_day)
    return [Due(*one) for one in zip(HORIZONS, ins, outs, strict=True)]


def _sum_by_horizon(payments: list[tuple[int, int, int]], today: int) -> list[Total]:
    """Add up (day, member, amount); a sum is of few, too, when what it adds to the one before is."""
    totals, before = [], -1
    for days in HORIZONS:
        added = {member for day, member, _ in payments if before < day <= today + days}
        is_of_few, before = is_few(len(added)), today + days
        totals.append(Total(sum(amount for day, _, amount in payments if day <= before), is_of_few))
    return totals


def _walk_instalments(books: Books, portfolio: Portfolio) -> Iterator[tuple[int, int, int]]:
    for loan, debt in portfolio.debts.items():
        state = get_state(books.view, loan)
        advance = state.advance
        for _, row in INSTALMENTS.scan(books.view, loan, start=INSTALMENTS.key(loan, state.unpaid_n)):
            if row.due_day > books.last_day + HORIZONS[-1]:
                break
            if row.due_day >= books.last_day and row.owed > advance:
                yield row.due_day, debt.member, row.owed - advance
            advance = max(advance - row.owed, 0)


def _walk_deposits(books: Books, asset: int) -> Iterator[tuple[int, int, int]]:
    view = books.view
    products = {savings.PRODUCTS.parts(key)[0]: row for key, row in savings.PRODUCTS.scan(view)}
    waiting = {savings.EXITS.parts(key)[1]: row.amount for key, row in savings.EXITS.scan(view, asset)}
    for key, account in savings.ACCOUNTS.scan(view):
        (number,), product = savings.ACCOUNTS.parts(key), products[account.product]
        if product.asset != asset:
            continue
        now = waiting.get(number, 0)
        if product.kind in _INSTANT_ACCESS:
            now = max(now, savings.find_balance(view, number, product) - account.locked)
        later = savings.find_balance(view, number, product) - now if account.matures else account.notice
        for day, amount in ((0, now), (account.matures or account.notice_day, later)):
            if amount > 0:
                yield day, account.member, amount


def compare_terms(books: Books, portfolio: Portfolio, insiders: Iterable[int]) -> tuple[Terms, Terms]:
    """Return the loans of insiders, and those of all others."""
    inside = set(insiders)
    own = {loan: debt for loan, debt in portfolio.debts.items() if debt.member in inside}
    others = {loan: debt for loan, debt in portfolio.debts.items() if loan not in own}
    return _sum_terms(books, own), _sum_terms(books, others)


def _sum_terms(books: Books, debts: Mapping[int, Debt]) -> Terms:
    weighed = [(get_loan(books.view, loan), debt.principal) for loan, debt in debts.items()]
    principal = sum(weight for _, weight in weighed)
    rates = sum(loan.rate_ppm * weight for loan, weight in weighed)
    rows = sum(loan.rows * weight for loan, weight in weighed)
    return Terms(
        count_members(debts.values()),
        principal,
        mul_div(rates, 1, principal or 1, Rounding.HALF_EVEN),
        mul_div(rows, 1, principal or 1, Rounding.HALF_EVEN),
    )
