"""`coop bank compare`: hold any period of the books against one's own download."""

from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from node.cli.member.actor import Actor, open_actor
from node.cli.member.bank import parse_period, upload_files
from node.cli.member.bank_output import describe_discrepancies, describe_listed, find_account, format_signed
from node.cli.member.bank_read import Columns, Currency, Dates, reading_options
from node.cli.member.member_session import session, tr
from node.client import bank
from node.client.statements.model import Options
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.journal.memo_text import format_line
from node.common.journal.postings import format_day
from protocol.money import compute_day


def compare(
    account: str,
    /,
    *files: Path,
    since: str = "",
    until: str = "",
    currency: Currency = None,
    dates: Dates = None,
    columns: Columns = None,
    closing: str = "",
) -> None:
    """Compare the books with your own download of any period. The exit code is 1 if they disagree.

    Args:
        account: Name or number of the linked account.
        files: Statements of that account, downloaded from the bank by yourself.
        since: The first day that you downloaded. Default: the first that the files show.
        until: The last day that you downloaded. Default: the last that the files show, but not today.
        currency: Currency of a file that does not name it, such as KES.
        dates: Whether the day or the month comes first, if the dates fit either order.
        columns: Columns of a table from the left, such as day,text,debit,credit,balance.
        closing: The bank's balance after the last entry, for files without a balance.
    """
    options, period = reading_options(currency, dates, columns), parse_period(since, until)
    found, lines = compare_files(open_actor(), account, files, options, closing, period)
    session.terminal.show(found, "\n".join(lines))
    if not found["agrees"]:
        raise SystemExit(Exit.REFUSED)


def compare_files(
    actor: Actor, account: str, files: Sequence[Path], options: Options, closing: str, period: dict[str, int]
) -> tuple[dict[str, Any], list[str]]:
    """Return the comparison of an account with some files, and its lines for the terminal."""
    linked = find_account(actor.client.call("bank_accounts")["value"], account)
    params = upload_files(actor, linked, files, options, closing, "")
    found = bank.fetch_comparison(actor.signer, account=linked["account"], **params, **period)
    lines = describe_discrepancies(actor.words, found) + [
        tr("Not in the books: {entry}", entry=describe_listed(actor.words, found["asset"], one))
        for one in found["unposted"]
    ]
    text = _("{name}, {first} to {last}: {known:,} entries on both sides. Bank {bank}, books {books}.")
    days = {"first": format_day(found["firstDay"]), "last": format_day(found["lastDay"])}
    sums = {name: format_signed(actor.words, found[name], found["asset"]) for name in ("bank", "books")}
    verdict = (
        _("The books agree with your download.")
        if found["agrees"]
        else _("The books do not agree with your download.")
    )
    return found, [
        *lines,
        tr(text, name=format_line(linked["name"]), known=found["known"], **days, **sums),
        tr(verdict),
    ]


def compare_statements(
    actor: Actor, review: dict[str, Any], named: Sequence[str]
) -> tuple[list[dict[str, Any]], list[str]]:
    """Compare the files of `coop controls review --statement`, and name the accounts that have none."""
    accounts, files = [], dict[int, list[Path]]()
    with suppress(*([] if named else [Failure])):  # A co-op need not have adopted the contract bank.
        accounts = actor.client.call("bank_accounts")["value"]
    for text in named:
        name, __, path = text.partition("=")
        files.setdefault(find_account(accounts, name)["account"], []).extend([Path(path)] if path else [])
    since, found, lines = compute_day(review["since"], actor.genesis.utc_offset_seconds), [], [""]
    for linked in accounts:
        name, first = format_line(linked["name"]), max(since, linked["startDay"] + 1)
        if linked["account"] in files:
            one, said = compare_files(
                actor, str(linked["account"]), files[linked["account"]], Options(), "", {"postedSince": since}
            )
            found.append(one)
            lines += said
            if one["firstDay"] > first:
                lines.append(
                    tr(
                        "The review begins on {day}, and the days before your download were not compared.",
                        day=format_day(first),
                    )
                )
            if one["lastDay"] < compute_day(review["until"], actor.genesis.utc_offset_seconds) - 1:
                text = _(
                    "The days after {day} were not compared. If you downloaded them, use: coop bank compare "
                    "--until"
                )
                lines.append(tr(text, day=format_day(one["lastDay"])))
        elif not linked["isClosed"] and linked["kind"] != "token":
            text = _(
                "{name} was not compared with the bank. Download it from {day}, and add: --statement {n}=FILE"
            )
            lines.append(tr(text, name=name, day=format_day(first), n=linked["account"]))
    return found, lines if lines[1:] else []
