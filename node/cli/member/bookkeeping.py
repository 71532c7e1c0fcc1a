"""`coop treasury journal`: bookings by hand, of equipment, debts, and other income and cost."""

import datetime
import re
from typing import Annotated, Any, Final

from cyclopts import App, Parameter

from node.cli.member.actions import act, act_and_show, show_receipt
from node.cli.member.actor import Actor, open_actor, open_words
from node.cli.member.filing import warn_of_needs
from node.cli.member.member_session import session, tr
from node.client.arguments import NOTHING, CallParser
from node.client.describe.calls import describe_call
from node.client.directory import read_upload
from node.client.json_values import from_hex, kind_value
from node.client.queries import query_all, run_query
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.journal.memo_text import format_line
from node.common.journal.model import Days
from node.common.parsing import normalise, parse_amount, parse_date
from protocol.codec import Value
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.treasury import bookings
from protocol.contracts.treasury.account_names import NAMED_CLASSES
from protocol.contracts.treasury.cash_entries import HELD_CLASSES, MONEY_CLASSES
from protocol.contracts.treasury.general import GENERAL_CLASSES
from protocol.contracts.treasury.records import PaymentState
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.params import UINT32_MAX
from protocol.vm.records import from_value, replace, shape_of

book_app = App(name="journal")

_ACCOUNT: Final = re.compile(r"([0-9]{4})(?:\.([0-9]{1,10}))?")
_HELD_ACCOUNT: Final = re.compile(r"([0-9]{4}):(.+)")


@book_app.default
def book(
    debit: str,
    credit: str,
    amount: str,
    /,
    *,
    voucher: str = NOTHING,
    year: int = 0,
    date: str = "",
    description: str = "",
    payee: str = "",
    currency: str = "",
    dry_run: bool = False,
) -> None:
    """Request a journal entry; other officers approve it with coop approvals.

    For example, coop treasury journal 2110 ada 500 settles a payable; 5020 1510 120 depreciates equipment;
    5020 1010 12 posts a bank charge.

    Args:
        debit: A general ledger account such as 2110, a sub-account such as 2110.7, or yourself for your
            current account. 1010:CONTACT is a custodian's bank account, 1020:CONTACT a till, and 1610:CONTACT
            a teller's shortage. 1010 alone is enough if there is only one custodian.
        credit: As for the debit, or the contact whose current account is credited.
        amount: As in 100 or 100.50.
        voucher: Hash of the supporting document: @FILE or 0x-hex.
        year: The previous business year, for an entry that belongs to it; possible until that year is closed.
        date: Date of the voucher, which decides the entry's year. Without it, the day of approval does.
        description: What the entry is for. The member directory keeps it, and the general ledger shows it.
        payee: Name of the supplier, which is kept with the description.
        currency: Currency code, if the co-op has several currencies.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    words, fields = actor.words, {field.name: field for field in bookings.book.arguments}
    asset = words.find_asset(currency)
    takes_cash = _fetch_rules(words).cash_entries
    entry = bookings.Entry(
        asset.number,
        _parse_side(debit, words, asset.number, takes_cash),
        _parse_side(credit, words, asset.number, takes_cash),
        parse_amount(amount, asset.decimals, asset.symbol),
        document=words.read(fields["document"], voucher, {}),  # type: ignore[arg-type]
        year=words.read(fields["year"], str(year), {}),  # type: ignore[arg-type]
    )
    day, filing = _parse_day(date, year, words), list[Value]()
    if (description or payee) and not dry_run:
        entry, filing = _upload_description(actor, entry, description, payee)
    call = bookings.make_request(entry, day)
    warn_of_needs(actor, call)
    show_receipt(act(actor, (call, *filing), dry_run=dry_run), words)


@book_app.command(name="accounts")
def list_accounts(*, currency: str = "") -> None:
    """List the income and expense accounts that the co-op has named.

    Args:
        currency: Currency code, if the co-op has several currencies.
    """
    words = open_words(session.client(), session.home.chain().genesis)
    asset = words.find_asset(currency).number
    rows = [
        {"class": one, **row}
        for one in (NAMED_CLASSES if _fetch_rules(words).named_accounts else ())
        for row in query_all(words.client, "treasury_accountNames", "sub", **{"asset": asset, "class": one})
    ]
    lines = [f"{row['class']}.{row['sub']:<6} {format_line(row['name'])}" for row in rows]
    session.terminal.show(rows, "\n".join(lines) or tr("No account has been named yet."))


@book_app.command(name="name-account")
def give_name(account: str, name: str, /, *, currency: str = "", dry_run: bool = False) -> None:
    """Add an income or expense account, or rename one; the board decides.

    Args:
        account: A general ledger account such as 5020 for a new account within it, or 5020.3 to rename that.
        name: Such as Salaries. It is public, so do not use a person's name.
        currency: Currency code, if the co-op has several currencies.
        dry_run: Show what would happen, without signing or sending anything.
    """
    words = open_words(session.client(), session.home.chain().genesis)
    account_class, __, sub = normalise(account).partition(".")
    typed = [words.find_asset(currency).symbol, account_class, sub or "0", name]
    act_and_show([("treasury.name_account", typed)], dry_run=dry_run)


@book_app.command(name="list")
def list_waiting() -> None:
    """List the journal entries that are awaiting approval or the end of their delay."""
    words = open_words(session.client(), session.home.chain().genesis)
    rows = _list_waiting(words)
    lines = [_describe(row, words) for row in rows]
    session.terminal.show(rows, "\n".join(lines) or tr("no journal entries are pending"))


@book_app.command
def approve(booking: Annotated[int, Parameter(name="ENTRY")], /, *, dry_run: bool = False) -> None:
    """Approve a journal entry; the last approval posts it, unless the amount requires a delay.

    Args:
        booking: Number of the journal entry.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("treasury.approve_booking", [str(booking)])], dry_run=dry_run)


@book_app.command
def reject(booking: Annotated[int, Parameter(name="ENTRY")], /, *, dry_run: bool = False) -> None:
    """Reject a journal entry, or withdraw your own request.

    Args:
        booking: Number of the journal entry.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    call = actor.words.parse_call("treasury.reject_booking", [str(booking)], actor.address)
    for row in _list_waiting(actor.words):
        if row["booking"] == booking:
            session.terminal.note(_describe(row, actor.words))
    show_receipt(act(actor, (call,), dry_run=dry_run), actor.words)


def _fetch_rules(words: CallParser) -> TreasuryRules:
    versions = words.client.call("registry_versions")["value"]
    return TreasuryRules.among({one["contract"]: one["version"] for one in versions})


def _parse_day(text: str, year: int, words: CallParser) -> int:
    """Read the date of a voucher; 0 if there is none."""
    if not text:
        return 0
    if year or not _fetch_rules(words).dated_vouchers:
        why = _("--date needs the newest rules of the treasury, and does not go with --year.")
        raise Failure(NOTHING_SIGNED, why, _("use only --date, or only --year"), "cli.usage", Exit.USAGE)
    date = parse_date(text, datetime.datetime.fromtimestamp(words.now, words.zone).date())
    return Days.between(date, None).first or 1  # The ledger refuses so early a day.


def _upload_description(
    actor: Actor, entry: bookings.Entry, *texts: str
) -> tuple[bookings.Entry, list[Value]]:
    """Return the entry with a note as its document, and the calls that file the note."""
    voucher = f"0x{entry.document.hex()}" if any(entry.document) else ""
    upload = actor.signer.call("directory_putNote", text=" · ".join(filter(None, (*texts, voucher))))
    return replace(entry, document=from_hex(upload["commitment"])), read_upload(actor.signer, upload)


def _parse_side(text: str, words: CallParser, asset: int, takes_cash: bool) -> bookings.Side:
    """Read one side of an entry. Banks and tills are accounts only if the chain's `treasury` takes cash."""
    money_classes = MONEY_CLASSES if takes_cash else ()
    held = _HELD_ACCOUNT.fullmatch(normalise(text))
    if takes_cash and held and int(held[1]) in HELD_CLASSES:
        return bookings.Side(int(held[1]), holder=session.home.find_address(held[2]))
    if normalise(text) in map(str, money_classes):
        return _find_only_holder(int(normalise(text)), words, asset)
    found = _ACCOUNT.fullmatch(normalise(text))
    if found is None:
        return bookings.Side(Chart.FREE_BALANCE, holder=session.home.find_address(text))
    account_class, sub = int(found[1]), int(found[2] or 0)
    if account_class not in GENERAL_CLASSES or sub > UINT32_MAX:
        raise Failure(
            NOTHING_SIGNED,
            _("{text} is not an account that accepts manual journal entries.", text=text),
            _(
                "specify a contact, or one of these general ledger accounts: {classes}",
                classes=" ".join(map(str, (*money_classes, *GENERAL_CLASSES))),
            ),
            "cli.usage",
            Exit.USAGE,
        )
    return bookings.Side(account_class, sub)


def _find_only_holder(account_class: int, words: CallParser, asset: int) -> bookings.Side:
    """Return the bank account or the till of a co-op that has only one."""
    if account_class == Chart.BANK:
        holders = [row["custodian"] for row in run_query(words.client, "assets_custodians", asset=asset)]
    else:
        holders = words.client.call("assets_getCashiers", asset=asset)["items"]
    if len(holders) != 1:
        raise Failure(
            NOTHING_SIGNED,
            _("{count} people hold an account {account}.", count=len(holders), account=account_class),
            _("say whose you mean: {account}:CONTACT", account=account_class),
            "cli.usage",
            Exit.USAGE,
        )
    return bookings.Side(account_class, holder=session.home.find_address(holders[0]))


def _list_waiting(words: CallParser) -> list[Any]:
    return query_all(words.client, "treasury_bookings", "booking")


def _describe(row: dict[str, Any], words: CallParser) -> str:
    """Write a booking as it was asked for, and how far it has come."""
    plain = kind_value(shape_of(bookings.BookingAnswer).kind, row, session.home.chain().hrp, "booking")
    record = from_value(bookings.BookingAnswer, plain).record
    has_dates = _fetch_rules(words).dated_vouchers
    day = words.client.call("treasury_voucherDay", booking=row["booking"])["value"] if has_dates else None
    names = tr(", ").join(map(session.home.name_of, record.approvals)) or tr("nobody yet")
    text = tr(
        "journal entry {number} requested by {who}: {call}\n  approved by {names}",
        number=row["booking"],
        who=session.home.name_of(record.requester),
        call=describe_call(bookings.make_request(record.entry, int(day or 0)), words),
        names=names,
    )
    if record.state == PaymentState.APPROVED:
        text += tr("; pending until {due}", due=words.format_time(record.due))
    return text
