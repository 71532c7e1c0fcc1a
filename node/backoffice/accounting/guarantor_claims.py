"""The report `guarantor-claims`: what borrowers owe the guarantors who have paid for them.

Before version 4 of `lending`, the ledger forgot such a claim when its loan closed. These claims are read from
the events, so that the board can have them settled.
"""

from collections import Counter
from collections.abc import Iterator
from typing import Final

from node.backoffice.accounting.member_lists import tabulate_members
from node.backoffice.accounting.source import Source, refuse
from node.backoffice.risk.day_balances import Books
from node.client.exports.report_table import Cell, Table, make_columns
from node.common.i18n.message import _
from node.common.journal.postings import format_day
from protocol.chain.receipt import decode_receipt
from protocol.contracts.lending.debts import KEPT_RECOURSE
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.records import EVENTS, LOANS, EntryKind, LoanStatus
from protocol.contracts.security.events import Called
from protocol.contracts.security.records import list_guarantees

_COLUMNS: Final = make_columns(
    loan=_("loan", "column of a member list"),
    being_collected=_("being collected", "column of a member list"),
    not_collected=_("not collected", "column of a member list"),
)


def tabulate_guarantor_claims(source: Source) -> Table:
    """Return a row for each guarantor and loan, as of today.

    Raises:
        OperationError: export.period.
        NoJournal: this node lacks the blocks in which a forgotten claim arose.
    """
    today = source.books.last_day
    if source.last_day < today:
        why = _("guarantors' claims can be listed only as of today, {day}.", day=format_day(today))
        raise refuse("export.period", why, _("leave out --to-day"))
    return tabulate_members(source, source.place.tr("Guarantors' claims"), _COLUMNS, _walk(source), today)


def _walk(source: Source) -> Iterator[tuple[int, list[Cell]]]:
    view, figure = source.books.view, source.figure
    for key, loan in LOANS.scan(view):
        (number,) = LOANS.parts(key)
        if get_product(view, loan.product).asset != source.asset:
            continue
        for guarantor, guarantee in list_guarantees(view, number):
            if guarantee.called:
                yield guarantor, [number, figure(guarantee.called), figure(0)]
        if loan.status == LoanStatus.CLOSED and KEPT_RECOURSE.get(view, KEPT_RECOURSE.key(number)) is None:
            for guarantor, amount in _sum_calls(source.books, number).items():
                yield guarantor, [number, figure(0), figure(amount)]


def _sum_calls(books: Books, number: int) -> Counter[int]:
    """Sum what each guarantor paid for a loan, reading only the days on which security was used."""
    paid, store = Counter[int](), books.store
    entries = [entry for __, entry in EVENTS.scan(books.view, number)]
    for day in sorted({entry.day for entry in entries if entry.kind == EntryKind.TAKEN_FROM_SECURITY}):
        books.check_journal(day - 1)
        for height in range(books.find_height(day), books.find_height(day + 1)):
            books.pulse()
            for raw in (*store.run_receipts(height), *store.receipts(height)):
                for called in Called.find_all(decode_receipt(raw).events):
                    if called.loan == number:
                        paid[called.guarantor] += called.amount
    return paid
