"""What is missing before a year is closed, as far as the books can tell. A month's end shares the checks."""

from collections.abc import Iterator
from itertools import takewhile
from typing import Final, NamedTuple

from node.backoffice.accounting.control_accounts import review_on
from node.backoffice.accounting.source import Options
from node.backoffice.bank.matching import TRANSIT_DAYS_MAX
from node.backoffice.bank.status import AccountStatus, list_statuses
from node.backoffice.controls.open_requests import list_dated
from node.backoffice.risk.day_balances import Books, NoJournal
from node.common.i18n.message import Message, _
from node.common.journal.model import format_amount
from node.common.journal.postings import Posting, format_day
from node.store.store import Store
from protocol.addresses import choose_hrp, format_address
from protocol.contracts.assets.custody import compute_books
from protocol.contracts.assets.records import CUSTODIANS, Custodian, get_asset
from protocol.contracts.audit.records import FINDINGS, UNSETTLED
from protocol.contracts.bank.reconciled_days import list_reconciled_days
from protocol.contracts.bank_links import ITEMS, OPEN_ITEMS, find_link
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.months import find_closing
from protocol.contracts.opening import BOOKS, BookState
from protocol.contracts.treasury.bookings import BOOKINGS, OPEN_BOOKINGS
from protocol.contracts.treasury.general import GeneralClass
from protocol.contracts.treasury.records import OPEN_PAYMENTS, PAYMENTS, get_fund, get_line
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.contracts.treasury.years import LATE, Late, find_year_end, get_calendar
from protocol.types import Address
from protocol.vm.view import View

_NUMBERS_SHOWN: Final = 10
_UNASSIGNED: Final = (Chart.UNEXPLAINED_DEBITS, Chart.UNIDENTIFIED_RECEIPTS)


class Missing(NamedTuple):
    """Something to be done.

    Args:
        kind: a name for programs.
    """

    kind: str
    what: Message
    command: str


_COMPARE_COMMAND: Final = "coopd export csv --report control-accounts --out FILE"
NEGATIVE: Final = "negative"
"""The one kind from `check_lists` that concerns only a year."""
NOT_COMPARED: Final = Missing(
    "lists_unchecked", _("This node has not compared the lists with the trial balance"), _COMPARE_COMMAND
)


def list_missing(books: Books, asset: int, year: int) -> list[Missing]:
    """List what should be done before a year is closed, apart from the slow `check_lists`."""
    last_day = get_calendar(books.view).compute_last_day(year)
    return [
        *check_bank(books, asset, last_day, last_day),
        *_check_waiting(books.view, asset, year),
        *_check_requests(books, asset, year),
        *_check_classes(books, asset, year),
        *_check_old_books(books.view, asset, year),
    ]


def check_lists(store: Store, day: int, options: Options) -> list[Missing]:
    """Compare every list with the trial balance of a day, and find negative balances at a year's end.

    It reads all accounts and loans.
    """
    try:
        review = review_on(store, day, options)
    except NoJournal:
        return [NOT_COMPARED]
    missing, until = [], f"--to-day {format_day(day)}"
    if differing := [one.account_class for one in review.comparisons if one.difference]:
        what = _(
            "General ledger accounts that differ from their list or from the bank: {numbers}",
            numbers=_join(differing),
        )
        missing.append(Missing("lists", what, f"{_COMPARE_COMMAND} {until}"))
    if review.negative_members:
        what = _("Members with a negative balance at the end of the year: {n}", n=review.negative_members)
        missing.append(Missing(NEGATIVE, what, f"coopd export csv --report balances --out FILE {until}"))
    return missing


def check_bank(books: Books, asset: int, statement_day: int, last_day: int) -> list[Missing]:
    """Check that statements reach a day and agree with the books, and that their entries are assigned."""
    return [
        *_check_statements(books, asset, statement_day),
        *_check_linked(books.view, asset, statement_day, last_day),
    ]


def count_unassigned(view: View, asset: int, last_day: int) -> int:
    """Count the entries of bank statements up to a day that wait in account 1620 or 2180."""
    items = (found for one in _UNASSIGNED for found in ITEMS.scan_index(view, OPEN_ITEMS, asset, one))
    return sum(found[2] <= last_day for found in items)


def sum_suspense(books: Books, asset: int, day: int) -> int:
    """Add up the suspense accounts at the end of a day. Debits and credits do not offset each other."""
    balances = books.list_balances(asset, day)
    return sum(abs(balances.get(one, 0)) for one in (*_UNASSIGNED, Chart.SUSPENSE))


def _check_statements(books: Books, asset: int, statement_day: int) -> Iterator[Missing]:
    unlinked = list_unlinked(books.view, asset)
    rows = [row for _, row in unlinked]
    if old := [row for row in rows if row.as_of < books.find_midnight(statement_day)]:
        what = _(
            "Bank accounts without an attested statement dated on or after the last day of the year: {n}",
            n=len(old),
        )
        yield Missing("statements", what, "coop cash attest")
    for keeper, row in unlinked:
        yield from compare_statement(books, asset, keeper, row)


def list_unlinked(view: View, asset: int) -> list[tuple[Address, Custodian]]:
    """List the custodians who attest their balance, because their statements are not imported."""
    rows = [(CUSTODIANS.parts(key)[1], row) for key, row in CUSTODIANS.scan(view, asset)]
    return [(keeper, row) for keeper, row in rows if find_link(view, keeper, asset) is None]


def list_unreconciled(view: View, asset: int, day: int) -> list[AccountStatus]:
    """List the linked accounts that are not reconciled up to a day, or differ from the bank."""
    # The closing refuses a day whose statement was incomplete, or that no officers have confirmed.
    confirmed = dict(list_reconciled_days(view, asset)) if TreasuryRules.after(view).closing_waits else {}
    return [
        one
        for one in list_statuses(view, asset)
        if one.lacks_statement(day)
        or confirmed.get(one.account, day) < day
        or (one.reconciliation is not None and one.reconciliation.difference)
    ]


def _check_linked(view: View, asset: int, statement_day: int, last_day: int) -> Iterator[Missing]:
    if late := list_unreconciled(view, asset, statement_day):
        what = _(
            "Linked bank accounts that are not reconciled up to the last day of the year, or that differ "
            "from the bank: {names}",
            names=", ".join(one.terms.name for one in late),
        )
        yield Missing("unreconciled", what, "coop bank status")
    if count := count_unassigned(view, asset, last_day):
        what = _(
            "Entries of bank statements up to the end of the year that are not assigned yet: {n}", n=count
        )
        yield Missing("unassigned", what, "coop bank open")
    if overdue := _list_overdue_transit(view, asset, statement_day, last_day):
        what = _(
            "Money in transit (general ledger account 1030) that has not arrived within {days} days: "
            "items no. {numbers}",
            days=TRANSIT_DAYS_MAX,
            numbers=_join(overdue),
        )
        yield Missing("in_transit", what, "coop bank open")


def _list_overdue_transit(view: View, asset: int, statement_day: int, last_day: int) -> list[int]:
    """List the items up to a day that are still in transit, although the statements should have them."""
    reported = max(statement_day, min((day for __, day in list_reconciled_days(view, asset)), default=0))
    until = min(last_day, reported - TRANSIT_DAYS_MAX)
    items = ITEMS.scan_index(view, OPEN_ITEMS, asset, Chart.IN_TRANSIT)
    return [number for __, __, day, number in items if day <= until]


def compare_statement(books: Books, asset: int, keeper: Address, row: Custodian) -> Iterator[Missing]:
    """Compare the newest statement with the books of its time, where this node has their rows."""
    who = format_address(keeper, choose_hrp(books.genesis.is_dev))
    if row.is_short:
        what = _(
            "The bank account of {who} is treated as having a shortfall until an auditor confirms a "
            "statement that covers the book balance",
            who=who,
        )
        yield Missing("short", what, "coop cash confirm-attestation")
    day = books.day_of(row.as_of)
    if not row.as_of or (books.store.base() and day <= books.first_day):
        return
    since = takewhile(
        lambda one: one.time > row.as_of, books.walk_back(account_key(keeper, Chart.BANK, asset))
    )
    booked = compute_books(books.view, keeper, asset) - sum(
        one.signed for one in since if not _is_of_earlier_year(books, one, day)
    )
    if abs(row.attested - booked) > row.tolerance:
        decimals = get_asset(books.view, asset).decimals
        what = _(
            "The bank account of {who} had a statement balance of {attested} on {day}, but a book balance of "
            "{booked}",
            who=who,
            day=format_day(day),
            attested=format_amount(row.attested, decimals),
            booked=format_amount(booked, decimals),
        )
        yield Missing("differs", what, "coopd export csv --report ledger --out FILE")


def _is_of_earlier_year(books: Books, posting: Posting, statement_day: int) -> bool:
    """Return whether a posting is a late journal entry for a year that had ended by a statement's day."""
    if posting.code != PostingCode.BOOKED:
        return False
    booking = BOOKINGS.get(books.view, BOOKINGS.key(int.from_bytes(posting.ref, "big")))
    year = 0 if booking is None else booking.entry.year
    return year > 0 and get_calendar(books.view).compute_last_day(year) <= statement_day


def _check_old_books(view: View, asset: int, year: int) -> Iterator[Missing]:
    book = [None, *[row for _, row in BOOKS.scan(view) if row.asset == asset]][-1]
    if book is not None and book.state == BookState.OPEN:
        what = _(
            "Opening balances are being imported ({done:,} of {parts:,} parts so far); no year can be closed "
            "until the import ends",
            done=book.done,
            parts=book.parts,
        )
    elif book is not None and book.state == BookState.STOPPED and book.done:
        what = _(
            "The import of opening balances was stopped after {done:,} of {parts:,} parts",
            done=book.done,
            parts=book.parts,
        )
    elif amount := _format_year_end(view, asset, Chart.OPENING_BALANCE, year):
        what = _(
            "The import of opening balances is incomplete by {amount} (general ledger account 3990)",
            amount=amount,
        )
    else:
        return
    yield Missing("opening", what, "coopd import load FOLDER")


def _check_waiting(view: View, asset: int, year: int) -> Iterator[Missing]:
    bookings, undated, payments = [], [], []
    for (number,) in BOOKINGS.scan_index(view, OPEN_BOOKINGS):
        booking = BOOKINGS.get(view, BOOKINGS.key(number))
        if booking is not None and (booking.entry.asset, booking.entry.year) == (asset, year):
            bookings.append(number)
        elif booking is not None and (booking.entry.asset, booking.entry.year) == (asset, 0):
            undated.append(number)  # The ledger does not record when an entry was requested.
    for __, number in PAYMENTS.scan_index(view, OPEN_PAYMENTS):
        payment = PAYMENTS.get(view, PAYMENTS.key(number))
        line = payment and get_line(view, payment.line)
        if line and line.year <= year and get_fund(view, line.fund).asset == asset:
            payments.append(number)
    if bookings:
        what = _(
            "Journal entries for the year that have not been posted: no. {numbers}", numbers=_join(bookings)
        )
        yield Missing("bookings", what, "coop treasury journal list")
    if undated:
        what = _(
            "Pending journal entries that will count in the new year: no. {numbers}. Reject any that belong "
            "to {year}, and request them again with --year {year}",
            numbers=_join(undated),
            year=year,
        )
        yield Missing("undated_bookings", what, "coop treasury journal list")
    if payments:
        what = _(
            "Unpaid bills from the year's budget, which are not yet counted as its expenses: no. {numbers}",
            numbers=_join(payments),
        )
        yield Missing("bills", what, f"coop treasury journal 5020 2110 AMOUNT --year {year}")
    if findings := [number for _, number in FINDINGS.scan_index(view, UNSETTLED)]:
        what = _("Open audit findings: no. {numbers}", numbers=_join(findings))
        yield Missing("findings", what, "coop audit findings")


def _check_requests(books: Books, asset: int, year: int) -> Iterator[Missing]:
    calendar = get_calendar(books.view)
    days = range(calendar.compute_first_day(year), calendar.compute_last_day(year) + 1)
    if numbers := list_dated(books.view, asset, days, books.genesis.utc_offset_seconds):
        what = _("Pending requests that are dated in the year: no. {numbers}", numbers=_join(numbers))
        yield Missing("requests", what, "coop approvals")


def _check_classes(books: Books, asset: int, year: int) -> Iterator[Missing]:
    view = books.view
    amount = _format_year_end(view, asset, GeneralClass.EQUIPMENT, year)
    if amount and not _is_written_down(view, asset, year):
        what = _("Equipment of {amount} was not depreciated during the year", amount=amount)
        yield Missing("depreciation", what, f"coop treasury journal 5020 1510 AMOUNT --year {year}")
    if suspense := sum_suspense(books, asset, get_calendar(view).compute_last_day(year)):
        amount = format_amount(suspense, get_asset(view, asset).decimals)
        what = _("{amount} is still in suspense (general ledger accounts 1620, 2180 and 2190)", amount=amount)
        yield Missing("suspense", what, "coopd export csv --report ledger --out FILE")


def _format_year_end(view: View, asset: int, account_class: int, year: int) -> str:
    """Write the balance of a class at the end of a year; nothing for 0."""
    balance = find_year_end(view, asset, account_class, year)
    return format_amount(abs(balance), get_asset(view, asset).decimals) if balance else ""


def _is_written_down(view: View, asset: int, year: int) -> bool:
    """Return whether equipment was credited in a year or for it, beyond what was for the year before."""
    calendar, equipment = get_calendar(view), GeneralClass.EQUIPMENT

    def sum_credits(until: int) -> int:
        late = LATE.get(view, LATE.key(asset, until, equipment)) or Late()
        return find_closing(view, asset, equipment, calendar.compute_last_month(until)).credits + max(
            -late.balance, 0
        )

    return sum_credits(year) > sum_credits(year - 1)


def _join(numbers: list[int]) -> str:
    return ", ".join(map(str, sorted(numbers)[:_NUMBERS_SHOWN])) + (
        ", ..." if len(numbers) > _NUMBERS_SHOWN else ""
    )
