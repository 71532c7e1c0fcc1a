"""The comparison of every list, and of the bank's balance, with its account in the trial balance."""

from collections import Counter
from dataclasses import replace
from typing import Final, NamedTuple

from node.backoffice.accounting.member_lists import BALANCE_CLASSES, NOBODY, sum_balances
from node.backoffice.accounting.source import Options, Source, open_source
from node.backoffice.accounting.tax_list import sum_other_entries, sum_taxes
from node.backoffice.loans.loan_book import read_loan_book
from node.backoffice.risk.portfolio import list_products
from node.client.exports.class_names import name_class
from node.client.exports.report_table import Cell, Table, make_columns
from node.common.i18n.message import _
from node.common.journal.model import IN_ENGLISH, Days
from node.store.store import Store
from protocol.contracts.assets.bank_accounts import compute_books_on
from protocol.contracts.assets.records import CUSTODIANS
from protocol.contracts.bank.records import PAST_RECONCILIATIONS, RECONCILIATIONS
from protocol.contracts.bank_links import find_link
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending import records as lending
from protocol.contracts.shares import records as shares
from protocol.contracts.treasury.years import find_newest_closed, get_calendar
from protocol.vm.view import View

_COLUMNS: Final = make_columns(
    class_=_("class", "column of a trial balance"),
    name=_("name", "column of a trial balance"),
    listed=_("list or bank", "column of the control accounts"),
    explained=_("reconciling items", "column of the control accounts"),
    booked=_("trial balance", "column of the control accounts"),
    unexplained=_("difference", "column of the control accounts"),
)


class Comparison(NamedTuple):
    """A general ledger account beside its list. Amounts have the signs of the balance sheet.

    Args:
        explained: what the account is known to hold outside the list, such as tax that was paid over.
    """

    account_class: int
    listed: int
    explained: int
    booked: int

    @property
    def difference(self) -> int:
        """Return by how much the list exceeds the account."""
        return self.listed + self.explained - self.booked


class ListReview(NamedTuple):
    """The comparisons of a day, and how many members have a negative balance if it ends a year."""

    comparisons: list[Comparison]
    negative_members: int


def compare_on(store: Store, day: int, options: Options | None = None) -> list[Comparison]:
    """Open the books, and compare them at the end of a day."""
    return review_on(store, day, options or Options()).comparisons


def review_on(store: Store, day: int, options: Options) -> ListReview:
    """Open the books, and review their lists at the end of a day."""
    with open_source(store, IN_ENGLISH, lambda __: Days(None, day), options) as source:
        return review_lists(source)


def review_lists(source: Source) -> ListReview:
    """Compare the lists at the end of the last day. Cost: all accounts and loans, and their later entries.

    Raises:
        NoJournal: the day lies before what this node has, or before the loans were imported.
    """
    book = read_loan_book(source.books, source.asset, source.last_day)
    listed, explained, loans = Counter(dict.fromkeys(BALANCE_CLASSES, 0)), _sum_unlisted(source), book.totals
    balances = sum_balances(source, book)
    for amounts in balances.values():
        for at, amount in amounts.items():
            listed[BALANCE_CLASSES[at]] += amount
    listed[Chart.INTEREST_RECEIVABLE], listed[Chart.PENALTIES_RECEIVABLE] = loans.interest, loans.penalties
    listed[Chart.LOSS_ALLOWANCE] = -loans.allowance
    listed[Chart.BANK], explained[Chart.BANK] = _sum_banks(source)
    listed[Chart.TAX_PAYABLE], explained[Chart.TAX_PAYABLE] = _sum_tax(source)
    booked = source.books.list_balances(source.asset, source.last_day)
    negative = [member for member, held in balances.items() if member != NOBODY and min(held.values()) < 0]
    return ListReview(
        [Comparison(one, listed[one], explained[one], booked.get(one, 0)) for one in sorted(listed)],
        len(negative) if source.books.is_year_end(source.last_day) else 0,
    )


def tabulate_control_accounts(source: Source) -> Table:
    """Return the comparison as a report."""
    tr, rows = source.place.tr, list[tuple[Cell, ...]]()
    for one in review_lists(source).comparisons:
        amounts = map(source.figure, (one.listed, one.explained, one.booked, one.difference))
        rows.append((one.account_class, name_class(one.account_class, tr), *amounts))
    return Table(tr("Control accounts"), _COLUMNS, rows)


def _sum_unlisted(source: Source) -> Counter[int]:
    """Add up collateral and the deposits of proposals and modules in 2040, and the allowance for 1630."""
    products, sums = list_products(source.books.view, source.asset), Counter[int]()
    for name in source.walk_accounts(Chart.ESCROW, Chart.LOSS_ALLOWANCE):
        is_of_loans = name.owner == lending.ADDRESS_OF and name.sub in products
        if not is_of_loans and name.owner != shares.ADDRESS_OF:
            sums[name.class_] += source.find_balance(name.key, source.last_day)
    return sums


def _sum_banks(source: Source) -> tuple[int, int]:
    """Return the banks' balances of the linked accounts, and the rest of account 1010.

    The rest is the accounts whose custodians attest their balance, less the entries that were posted after
    the day. The end of an open year must include those, so there they remain a difference.
    """
    view, asset, day = source.books.view, source.asset, source.last_day
    is_open_year = find_newest_closed(view, asset) < source.books.find_ended_year(day)
    at_bank = rest = 0
    for key, __ in CUSTODIANS.scan(view, asset):
        keeper = CUSTODIANS.parts(key)[1]
        booked = source.find_balance(account_key(keeper, Chart.BANK, asset), day)
        if (link := find_link(view, keeper, asset)) is None:
            rest += booked
            continue
        by_bank_day = compute_books_on(view, asset, keeper, day)
        at_bank += by_bank_day + _find_difference(view, link.account, day)
        rest += 0 if is_open_year and source.books.is_year_end(day) else booked - by_bank_day
    return at_bank, rest


def _find_difference(view: View, account: int, day: int) -> int:
    """Return by how much the statement that covers a day exceeded the books, unless that has been cleared."""
    newest = RECONCILIATIONS.get(view, RECONCILIATIONS.key(account))
    if newest is None or not newest.difference:
        return 0
    covering = [row for __, row in PAST_RECONCILIATIONS.scan(view, account) if row.day >= day]
    return min(covering, key=lambda row: (row.day, -row.batch), default=newest).difference


def _sum_tax(source: Source) -> tuple[int, int]:
    """Return the tax list of the year so far, and the opening balance of 2090 with its other entries."""
    books, calendar = source.books, get_calendar(source.books.view)
    first = calendar.compute_first_day(calendar.compute_year(source.last_day))
    first = max(first, books.first_day + 1) if books.store.base() else first
    year = replace(source, days=Days(first, source.last_day))
    opening = books.list_balances(source.asset, first - 1).get(Chart.TAX_PAYABLE, 0)
    return sum(one.total for one in sum_taxes(year).values()), opening + sum_other_entries(year)
