"""The reports of loans: the loan book, and the overdue loans. Loans have their numbers only beside names."""

from typing import Final

from node.backoffice.accounting.member_lists import MemberRow, tabulate_members
from node.backoffice.accounting.source import Source, date_of
from node.backoffice.loans.loan_book import LoanAmounts, LoanRow, read_loan_book
from node.backoffice.risk.portfolio import list_products, read_portfolio
from node.client.exports.report_table import Cell, Table, make_columns
from node.common.i18n.message import Message, _

_LOAN: Final = make_columns(
    loan=_("loan", "column of a member list"),
    product=_("product", "column of a member list"),
)
_OVERDUE: Final = make_columns(
    due_since=_("due since", "column of a member list"),
    days_late=_("days late", "column of a member list"),
    principal=_("principal", "column of a member list"),
)
_BOOK: Final = make_columns(
    status=_("status", "column of a member list"),
    days_overdue=_("days overdue", "column of a member list"),
    principal=_("principal", "column of a member list"),
    interest=_("interest", "column of a member list"),
    penalties=_("penalties", "column of a member list"),
    advance=_("paid in advance", "column of a member list"),
    allowance=_("loss allowance", "column of a member list"),
    written_off=_("written off and owed", "column of a member list"),
)


def tabulate_loan_book(source: Source) -> Table:
    """Return each loan with a balance at the end of the last day, and the totals of the loans' accounts."""
    day, tr, products = source.last_day, source.place.tr, list_products(source.books.view, source.asset)
    book, rows = read_loan_book(source.books, source.asset, day), list[MemberRow]()
    for row in book.rows:
        number = row.loan if source.options.find_name else None
        cells = (number, products[row.product].name, tr(_name_status(row)), row.days_overdue or None)
        rows.append((row.member, (*cells, *map(source.figure, row.amounts))))

    def make_sum(name: str, amounts: LoanAmounts, product: str | None = None) -> tuple[Cell, ...]:
        return (None, name, None, product, None, None, *map(source.figure, amounts))

    sums = [
        make_sum(tr("general allowance"), LoanAmounts(allowance=amount), products[product].name)
        for product, amount in book.general_allowance.items()
    ]
    if book.unallocated_interest:
        sums.append(make_sum(tr("unallocated interest"), LoanAmounts(interest=book.unallocated_interest)))
    table = tabulate_members(source, tr("Loan book"), (*_LOAN, *_BOOK), rows, day)
    return Table(table.title, table.columns, [*table.rows, *sums, make_sum(tr("total"), book.totals)])


def _name_status(row: LoanRow) -> Message:
    amounts = row.amounts
    if amounts.written_off:
        return _("written off", "status in the loan book")
    if not (amounts.principal or amounts.interest or amounts.penalties):
        return _("closed", "status in the loan book")
    if row.is_rescheduled:
        return _("rescheduled", "status in the loan book")
    return _("active", "status in the loan book")


def tabulate_late_loans(source: Source) -> Table:
    """Return the loans that were overdue beyond their grace at the end of the last day."""
    day, products = source.last_day, list_products(source.books.view, source.asset)
    rows: list[MemberRow] = []
    for loan, debt in sorted(read_portfolio(source.books, source.asset, day).debts.items()):
        if days := debt.count_days_overdue(day):
            late = (date_of(debt.unpaid_day), days, source.figure(debt.principal))
            number = loan if source.options.find_name else None
            rows.append((debt.member, (number, products[debt.product].name, *late)))
    return tabulate_members(source, source.place.tr("Late loans"), (*_LOAN, *_OVERDUE), rows, day)
