"""The commands of `coop cash` for a till: its count, its day, a hand-over, and a cancelled withdrawal."""

import datetime
from typing import Any

from node.cli.member.actions import act_and_show
from node.cli.member.actor import Actor, open_actor
from node.cli.member.formatting import name_of
from node.cli.member.member_session import session, tr
from node.cli.member.till_warnings import list_till_requests
from node.common.amounts import format_amount
from node.common.i18n.columns import line_up
from node.common.journal.memo_text import format_line
from node.common.journal.postings import format_day
from node.common.parsing import parse_amount, parse_date
from protocol.money import compute_day


def count(amount: str, /, *, teller: str = "", currency: str = "", dry_run: bool = False) -> None:
    """Record the cash that you have counted in a till; a second officer confirms it.

    Args:
        amount: The cash that is there, as in 100 or 100.50.
        teller: For treasurers: contact or address of the teller whose till you have counted.
        currency: Currency symbol. Default: the co-op's currency.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    words, asset = actor.words, actor.words.find_asset(currency)
    counted, till = (
        parse_amount(amount, asset.decimals, asset.symbol, may_be_zero=True),
        find_teller(actor, teller),
    )
    day = actor.client.call("teller_getDay", officer=actor.account, teller=till, asset=asset.number)
    books = int(day["closing"]) + int(day["difference"])
    gaps = {
        "books": words.format_amount(books, asset.number),
        "sum": words.format_amount(abs(counted - books), asset.number),
    }
    if counted < books:
        note = tr("The books say {books}. The shortage of {sum} becomes a claim on the teller.", **gaps)
    elif counted > books:
        note = tr("The books say {books}. The excess of {sum} goes to suspense (2190).", **gaps)
    else:
        note = tr("The count agrees with the books.")
    session.terminal.note(note)
    texts = [till, asset.symbol, *[format_amount(minor, asset.decimals) for minor in (counted, books)]]
    act_and_show([("assets.count_cash", texts)], dry_run=dry_run)


def hand_over(teller: str, amount: str, /, *, currency: str = "", dry_run: bool = False) -> None:
    """Give cash from your till to another till or to the vault; its teller confirms.

    Args:
        teller: Contact or address of the teller who receives the cash.
        amount: As in 100 or 100.50.
        currency: Currency symbol. Default: the co-op's currency.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("assets.hand_over", [open_actor().account, teller, currency, amount])], dry_run=dry_run)


def take_over(teller: str, amount: str, /, *, currency: str = "", dry_run: bool = False) -> None:
    """Take cash into your till from a teller who cannot hand it over; a second officer confirms.

    Args:
        teller: Contact or address of the teller whose till the cash leaves.
        amount: As in 100 or 100.50.
        currency: Currency symbol. Default: the co-op's currency.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("assets.hand_over", [teller, open_actor().account, currency, amount])], dry_run=dry_run)


def cancel(hold: int, /, *, dry_run: bool = False) -> None:
    """Cancel a withdrawal request that has not been paid, as its member or its teller.

    Args:
        hold: Number of the hold.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("assets.cancel_cash", [str(hold)])], dry_run=dry_run)


def show_day(day: str = "", /, *, teller: str = "", currency: str = "") -> None:
    """Show a day of a till: its opening balance, receipts, payments, closing balance, count and difference.

    Args:
        day: Such as 2026-07-31. Default: today.
        teller: For treasurers and overseers: contact or address of the teller. Default: yourself.
        currency: Currency symbol. Default: the co-op's currency.
    """
    actor = open_actor()
    asset, till = actor.words.find_asset(currency), find_teller(actor, teller)
    today = format_day(compute_day(actor.words.now, actor.genesis.utc_offset_seconds))
    asked = {"day": parse_date(day, datetime.date.fromisoformat(today)).isoformat()} if day else {}
    shown = actor.client.call(
        "teller_getDay", officer=actor.account, teller=till, asset=asset.number, **asked
    )
    title = tr(
        "Till of {teller} on {day}, in {symbol}",
        teller=name_of(session.home.find_address(till)),
        day=shown["day"],
        symbol=asset.symbol,
    )
    waiting = [format_line(one["text"]) for one in list_till_requests(actor, asset.number, [till])]
    session.terminal.show(shown, "\n".join([title, *_format_day(shown, asset.decimals), *waiting]))


def find_teller(actor: Actor, teller: str) -> str:
    """Return the address of a teller who is named, or else the user's own."""
    return session.home.format_address(session.home.find_address(teller)) if teller else actor.account


def _format_day(shown: dict[str, Any], decimals: int) -> list[str]:
    def row(label: str, minor: str | int | None) -> tuple[str, str]:
        return label, "-" if minor is None else format_amount(int(minor), decimals)

    def itemise(sign: int) -> list[tuple[str, str]]:
        sums = [one for one in shown["sums"] if sign * int(one["amount"]) > 0]
        return [
            row(f"  {format_line(one['label'])} ({one['entries']:,})", abs(int(one["amount"])))
            for one in sums
        ]

    rows = [
        row(tr("Opening balance", "day of a till"), shown["opening"]),
        row(tr("Receipts", "day of a till"), shown["receipts"]),
        *itemise(1),
        row(tr("Payments", "day of a till"), shown["payments"]),
        *itemise(-1),
        row(tr("Closing balance", "day of a till"), shown["closing"]),
        row(tr("Counted", "day of a till"), shown["counted"]),
        row(tr("Difference", "day of a till"), None if shown["counted"] is None else shown["difference"]),
    ]
    lines = [line_up(rows, right=(1,))]
    if shown["movedSince"]:
        lines.append(tr("Cash moved after the count."))
    if owed := int(shown["owed"]):
        lines.append(tr("The teller owes {sum} for shortages.", sum=format_amount(owed, decimals)))
    return lines
