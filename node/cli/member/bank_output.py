"""What the commands of `coop bank` share: signed amounts, accounts by name, and a batch in words."""

from collections.abc import Sequence
from typing import Any, Final

from node.cli.member.member_session import tr
from node.cli.member.moved_dates import describe_moved_dates
from node.client.arguments import CallParser
from node.common.amounts import format_amount
from node.common.failure import Exit, Failure
from node.common.i18n.columns import line_up
from node.common.i18n.message import _
from node.common.journal.memo_text import format_line
from node.common.journal.postings import format_day
from node.common.parsing import fold_name, normalise, parse_amount, parse_date
from protocol.money import days_from_date

MATCHED_SHOWN_MAX: Final = 200
"""Every unmatched line is shown, and --json has all lines."""
TEXT_CHARS_MAX: Final = 48
NO_ACCOUNTS: Final = _("No bank account is linked yet. The board decides on one: coop product new account")
_DISCREPANCIES: Final = {
    "missing": _("the bank does not list it"),
    "day": _("the bank lists it on another day: {entry}"),
    "amount": _("the bank lists another amount: {entry}"),
    "payer": _("the bank lists another payer: {entry}"),
    "unconfirmed": _("check the payer, since the bank's entry does not name this member: {entry}"),
    "reassigned": _("ask why it is not booked to the member whose reference it quotes: {entry}"),
}


def format_signed(words: CallParser, units: str | int, asset: int) -> str:
    """Write an amount without its currency, and with a minus sign if it is below 0."""
    return format_amount(int(units), words.asset(asset).decimals)


def parse_signed(words: CallParser, text: str, asset: int) -> int:
    """Read an amount that may have a sign."""
    plain, currency = normalise(text).strip().replace("\u2212", "-"), words.asset(asset)
    size = parse_amount(plain[plain[:1] in "+-" :], currency.decimals, currency.symbol, may_be_zero=True)
    return -size if plain.startswith("-") else size


def parse_day(text: str) -> int:
    """Read a date as a day of the chain."""
    date = parse_date(text)
    return days_from_date(date.year, date.month, date.day)


def find_account(accounts: Sequence[dict[str, Any]], name: str) -> dict[str, Any]:
    """Return a linked account by its number, or else by its name."""
    numbered = [one for one in accounts if str(one["account"]) == normalise(name).strip()]
    for one in numbered or [one for one in accounts if fold_name(one["name"]) == fold_name(name)]:
        return one
    names = ", ".join(one["name"] for one in accounts)
    do = _("use one of these: {names}", names=names) if accounts else NO_ACCOUNTS
    why = _("no linked account has the name or number {name}.", name=name)
    raise Failure(_("The bank account is unknown."), why, do, "bank.no_account", Exit.USAGE)


def shorten(*texts: str) -> str:
    """Join what a statement says of an entry into one short line."""
    text = format_line(" ".join(": ".join(filter(None, texts)).split()))
    return text if len(text) <= TEXT_CHARS_MAX else text[: TEXT_CHARS_MAX - 1] + "…"


def _describe_match(line: dict[str, Any]) -> str:
    if line["rule"] == "assigned":
        return tr("assigned: {target}", target=line["target"]["text"])
    return tr("split into its parts") if line["rule"] == "parts" else str(line["target"]["text"])


def describe_listed(words: CallParser, asset: int, entry: dict[str, Any]) -> str:
    """Write an entry as a download lists it."""
    said = (format_day(entry["day"]), format_signed(words, entry["amount"], asset))
    return " ".join([*said, shorten(entry["party"], entry["text"])]).rstrip()


def describe_discrepancies(words: CallParser, found: dict[str, Any]) -> list[str]:
    """Write the warnings of a batch or a comparison, and the posted entries that its files disagree with."""
    lines, listed = list(map(format_line, found.get("warnings", ()))), found.get("discrepancies", ())
    for one in listed:
        amount = format_signed(words, one["amount"], found["asset"])
        text = _("Item {n} of {day}, {amount}, {target}:")
        lines.append(
            tr(text, n=one["item"], day=format_day(one["day"]), amount=amount, target=one["target"]["text"])
        )
        entry = describe_listed(words, found["asset"], one["listed"]) if one["listed"] else ""
        lines.append("  " + tr(_DISCREPANCIES[one["kind"]], entry=entry))
    if hidden := found.get("discrepancyCount", 0) - len(listed):
        lines.append(
            tr("Further posted entries that disagree, which coop bank compare lists: {n:,}", n=hidden)
        )
    return lines


def describe_batch(words: CallParser, linked: dict[str, Any], batch: dict[str, Any]) -> list[str]:
    """Write the lines of a batch, the unmatched ones first, and its totals."""
    assigned = sum(line["rule"] == "assigned" for line in batch["lines"])
    asset, shown = batch["asset"], batch["lines"][: batch["unmatched"] + assigned + MATCHED_SHOWN_MAX]
    rows = [
        (
            str(line["place"] + 1),
            format_day(line["day"]),
            format_signed(words, line["amount"], asset),
            _describe_match(line),
            shorten(tr("part", "of an entry") if line["isPart"] else "", line["party"], line["text"]),
        )
        for line in shown
    ]
    lines = [line_up(rows, right=(0, 2))] if rows else []
    if hidden := batch["lineCount"] - len(shown):
        lines.append(tr("Further matched lines, which --json lists: {n:,}", n=hidden))
    counts = {"new": batch["new"], "known": batch["known"], "unmatched": batch["unmatched"]}
    text = _("{name}, up to {day}: {new:,} new, {known:,} known, {unmatched:,} unmatched.")
    lines.append(tr(text, name=linked["name"], day=format_day(batch["lastDay"]), **counts))
    if batch["leftOut"]:
        text = _("Left out, as they are not after the start day or their day is incomplete: {n:,}")
        lines.append(tr(text, n=batch["leftOut"]))
    sums = {
        name: format_signed(words, batch[name], asset) for name in ("credits", "debits", "closing", "books")
    }
    lines.append(
        tr("Money in {credits}, money out {debits}. Closing balance {closing}, books {books}.", **sums)
    )
    lines += [*describe_discrepancies(words, batch), *describe_moved_dates(batch.get("movedDates"))]
    text = _("Member {member} signs this statement, so their lines will wait for other officers to assign.")
    lines += [tr(text, member=member) for member in batch.get("waitingMembers", ())]
    text = _(
        "Warning: a connector credited item {item} to member {member}, but its reference names somebody else."
    )
    return lines + [tr(text, item=one["item"], member=one["member"]) for one in batch["misdirected"]]
