"""Make an annual report from the books of a node, and the proofs of all records that it reads."""

from itertools import takewhile

from msgspec import UNSET, UnsetType
from msgspec.structs import replace

from node.backoffice.annual_report.figures import (
    CHART,
    Basis,
    Stated,
    brings_results,
    check_year,
    read_figures,
)
from node.backoffice.annual_report.proofs import ProvenRecord
from node.backoffice.controls.powers import Office, Powers, read_powers
from node.backoffice.disclosure import GROUP_MEMBERS_MIN, is_few
from node.backoffice.risk.budget import BudgetFile
from node.backoffice.risk.day_balances import Books, NoJournal
from node.backoffice.risk.history import count_members
from node.backoffice.risk.portfolio import Debt, PastLoans, Portfolio
from node.store.state import build_tree
from protocol.contracts import opening
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.ledger.accounts import ACCOUNT
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.members.records import ELIGIBLE, HEIGHT_LAST
from protocol.contracts.savings import records as savings
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.contracts.treasury.years import get_calendar, list_classes
from protocol.finance.provisioning import FLOOR_FROM_DAYS
from protocol.vm.view import View


def list_ended_years(books: Books) -> range:
    """List the business years that have ended since the founding."""
    calendar = get_calendar(books.view)
    return range(calendar.compute_year(books.find_day(0)), calendar.compute_year(books.last_day))


def state_year_ends(books: Books, asset: int, year: int, today: Portfolio) -> tuple[Stated, Stated]:
    """Return what only members' own records tell of the end of a year, and of the one before.

    Raises:
        OperationError: report.no_year.

    Cost: that of `PastLoans`.
    """
    check_year(year, list_ended_years(books))
    calendar, loans = get_calendar(books.view), PastLoans(books, asset, today)
    this, before = (_state_day(books, loans, calendar.compute_last_day(one)) for one in (year, year - 1))
    return this, before


def _state_day(books: Books, loans: PastLoans, day: int) -> Stated:
    """What this node cannot know has a dash in the report."""
    if day < books.first_day:
        return Stated()
    changes = ELIGIBLE.scan(books.view, start=ELIGIBLE.key(HEIGHT_LAST - books.find_height(day + 1) + 1))
    height = next((HEIGHT_LAST - ELIGIBLE.parts(key)[0] for key, _ in changes), None)
    try:
        portfolio = loans.go_back(day)
    except NoJournal:
        return Stated(height)
    late = _sum_unless_few([debt for _, debt in portfolio.walk_late(day, FLOOR_FROM_DAYS)])
    rescheduled = [debt for debt in portfolio.debts.values() if debt.is_rescheduled]
    is_shown = rescheduled and LendingRules.after(books.view).year_end_figures
    return Stated(height, late, late is None, _sum_unless_few(rescheduled) if is_shown else UNSET)


def _sum_unless_few(debts: list[Debt]) -> int | None:
    return None if is_few(count_members(debts)) else sum(debt.principal for debt in debts)


def make_basis(
    books: Books, asset: int, year: int, stated: tuple[Stated, Stated], budget: BudgetFile | None
) -> Basis:
    """Return what a report needs beside the records."""
    view = books.view
    classes = tuple(one for one in list_classes(view, asset) if one not in CHART)
    calendar = get_calendar(view)
    days = (books.last_day, calendar.compute_last_day(year), calendar.compute_last_day(year - 1))
    has_few = any(
        _are_savers_few(books, asset, one, day)
        for one in (Chart.SAVINGS, Chart.TERM_DEPOSITS)
        for day in days
    )
    imports = (
        opening.BOOKS.parts(key)[0]
        for key, book in opening.BOOKS.scan(view)
        if brings_results(book, asset, calendar, year)
    )
    powers = _state_powers(view, asset)
    basis = Basis(asset, year, classes, stated, has_few, budget, powers, next(imports, UNSET))
    return replace(basis, names_suspense=True) if TreasuryRules.after(view).cut_off else basis


def _state_powers(view: View, asset: int) -> Powers | UnsetType:
    """Under the first rules of `controls`, leave out the fields that programs of their release refuse."""
    powers = read_powers(view, asset)
    if powers is None or ControlsRules.after(view).imprest_limits:
        return powers or UNSET
    return Powers(tuple(Office(one.role, one.holders, one.powers) for one in powers.offices), powers.waivers)


def _are_savers_few(books: Books, asset: int, account_class: int, day: int) -> bool:
    """Return whether few members had money in a class at the end of a day, or of the oldest that is known.

    Cost: the later postings of its accounts, until five savers are found.
    """
    view, end, savers = books.view, books.find_midnight(day + 1), set[int | None]()
    for key, row in ACCOUNT.scan(view, savings.ADDRESS_OF, account_class, asset):
        later = takewhile(lambda one: one.time >= end, books.walk_back(key.removeprefix(ACCOUNT.prefix)))
        cut_off = books.sum_cut_off(asset, day)[key.removeprefix(ACCOUNT.prefix)]
        if row.credit_balance + cut_off != sum(one.signed for one in later):
            number = ACCOUNT.parts(key)[3]
            held = savings.ACCOUNTS.get(view, savings.ACCOUNTS.key(number))
            owned = held or savings.CLOSED.get(view, savings.CLOSED.key(number))
            savers.add(owned.member if owned else None)  # Version 1 forgot whose a closed account was.
            if len(savers) == GROUP_MEMBERS_MIN:
                break
    return is_few(len(savers))


def prove_records(books: Books, basis: Basis) -> list[ProvenRecord]:
    """Prove all that a report reads, under the one root of these books.

    Cost: the state tree is built, as when a node starts. That of the running node may be a block further.
    """
    read: dict[bytes, bytes | None] = {}
    read_figures(lambda key: read.setdefault(key, books.state.get(key)), basis, books.genesis, books.time)
    tree = build_tree(books.state, books.genesis.tree_bits)
    return [
        ProvenRecord(key, value, *tree.prove(key, value).to_value()) for key, value in sorted(read.items())
    ]
