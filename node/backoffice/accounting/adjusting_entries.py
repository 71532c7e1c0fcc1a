"""The cut-off as entries: adjustments on a year's last day, each reversed on the day of the real posting.

With them, the journal and the general ledger of any period end with the balances of the balance sheet.
"""

from collections import Counter
from collections.abc import Iterator
from typing import Final, TypeAlias

from node.backoffice.accounting.source import Source
from node.backoffice.accounting.voucher_texts import VoucherTexts
from node.backoffice.risk.day_balances import Books
from node.client.exports.adjustments import ADJUSTED, ADJUSTMENT_REVERSED, CUT_OFF_CLASS
from node.common.journal.postings import Posting, asset_of, class_of
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.treasury.general import GENERAL_CLASSES
from protocol.contracts.treasury.records import ADDRESS_OF, surplus_key
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.contracts.treasury.value_dates import DATED_ROWS
from protocol.contracts.treasury.years import LATE_DAYS, get_calendar
from protocol.params import UINT32_MAX

_CLOSING_CLASSES: Final = (Chart.INCOME_CLOSED, Chart.COST_CLOSED)

_Amounts: TypeAlias = Counter[tuple[int, bytes, int]]
"""Debits less credits by day of posting, account and loan, which is 0 where there is none."""


def sum_unreversed(books: Books, asset: int, day: int) -> _Amounts:
    """Return the adjustments that stand at the end of a day.

    What was noted before the rule `cut_off` has only a class, and gets the treasury's account of that class.
    """
    amounts: _Amounts = Counter()
    if not TreasuryRules.after(books.view).cut_off:
        return amounts

    def add(posted: int, account: bytes, debit: int, loan: int = 0) -> None:
        # A late closing entry cancels against its other side, as in the trial balance.
        account = surplus_key(asset) if class_of(account) in _CLOSING_CLASSES else account
        amounts[posted, account, loan] += debit

    for key, late in LATE_DAYS.scan(books.view, asset, books.find_ended_year(day)):
        __, __, posted, class_ = LATE_DAYS.parts(key)
        if posted > day:
            add(posted, account_key(ADDRESS_OF, class_, asset), late.balance)
    for row in books.list_cut_off(asset, day):
        add(row.posted, row.account, row.debit, row.loan)
        add(row.posted, account_key(ADDRESS_OF, class_of(row.account), asset), -row.debit)
    return Counter({key: debit for key, debit in amounts.items() if debit})


def list_adjusting_entries(source: Source, asset: int) -> list[Posting]:
    """List the adjustments and reversals of a report's days, in order. Each ends its day."""
    books, entries, texts = source.books, [], VoucherTexts(source)
    calendar = get_calendar(books.view)
    founded = calendar.compute_year(books.find_day(0))
    days = range(source.days.first or 0, source.last_day + 1)
    for year in range(
        max(calendar.compute_year(days.start), founded) - 1, books.find_ended_year(source.last_day) + 1
    ):
        end = calendar.compute_last_day(year)
        amounts = sum_unreversed(books, asset, end)
        for (posted, account, loan), debit in sorted(amounts.items()):
            if posted in days and calendar.compute_year(posted) == year + 1:
                entries.append(_make_entry(books, posted, ADJUSTMENT_REVERSED, account, -debit, loan))
        if end in days:
            # With two open years, the adjustments of the first may still stand at the end of the second.
            earlier = sum_unreversed(books, asset, end - 1)
            amounts.subtract({key: debit for key, debit in earlier.items() if key[0] > end})
            for (posted, account, loan), debit in sorted(amounts.items()):
                parts = [] if loan else list(_walk_described(source, texts, account, posted, year))
                parts.append((debit - sum(part for part, __ in parts), b""))
                entries += [
                    _make_entry(books, end, ADJUSTED, account, part, loan, memo)
                    for part, memo in parts
                    if part
                ]
    return sorted(entries, key=lambda entry: (entry.time, entry.code))


def _walk_described(
    source: Source, texts: VoucherTexts, account: bytes, posted: int, year: int
) -> Iterator[tuple[int, bytes]]:
    """Yield the debit and the text of each voucher or bank entry of a year that was posted on a later day."""
    view = source.books.view
    if class_of(account) not in GENERAL_CLASSES:
        return
    for posting in reversed(list(source.walk_days(account, posted, posted))):
        dated = DATED_ROWS.peek(view, DATED_ROWS.key(account, posting.sequence))
        if dated is None or dated.is_year_closed or get_calendar(view).compute_year(dated.value_day) != year:
            continue
        if memo := texts.add_memo(posting).memo:
            yield dated.debit, memo


def _make_entry(
    books: Books, day: int, code: int, account: bytes, debit: int, loan: int, memo: bytes = b""
) -> Posting:
    return Posting(
        account,
        sequence=0,
        time=min(books.find_midnight(day + 1) - 1, books.time),
        height=max(books.find_height(day + 1) - 1, 0),
        index=UINT32_MAX,
        contra=account_key(ADDRESS_OF, CUT_OFF_CLASS, asset_of(account)),
        is_credit=debit < 0,
        amount=abs(debit),
        code=code,
        ref=loan.to_bytes(5, "big") if loan else b"",
        balance=0,
        memo=memo,
    )
