"""The commands of `coop bank` for posted money: open items, their assignment, and corrections of entries."""

from typing import Any, Final

from node.cli.member.actions import act, act_and_show, show_receipt
from node.cli.member.actor import Actor, open_actor
from node.cli.member.bank_output import format_signed, parse_day, parse_signed, shorten
from node.cli.member.member_session import session, tr
from node.cli.member.moved_dates import describe_moved_dates
from node.client import bank
from node.common.failure import Exit, Failure
from node.common.i18n.columns import line_up
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.journal.postings import format_day
from node.common.parsing import normalise
from protocol.contracts.ledger.chart import Chart

_REASONS: Final = {
    "statement": _("the approved statement"),
    "reference": _("a similar reference"),
    "account": _("the payer's account"),
    "phone": _("the payer's phone"),
    "name": _("the payer's name"),
    "number": _("a number in the text"),
    "transit": _("the same amount"),
    "original": _("the same bank reference or payer"),
    "reversal": _("the same amount"),
    "payout": _("the same amount"),
}


def list_open(*, currency: str = "") -> None:
    """List the money that waits in transit, unexplained or unidentified, and what members owe for reversals.

    Args:
        currency: Symbol of the currency. Default: the co-op's first.
    """
    actor = open_actor()
    asset = (actor.words.find_asset(currency) if currency else actor.words.asset()).number
    found = actor.client.call("bank_listOpenItems", asset=asset)
    while len(found["items"]) < found["total"]:
        more = actor.client.call("bank_listOpenItems", asset=asset, offset=len(found["items"]))["items"]
        if not more:
            break
        found["items"] += more
    head = (tr("item", "open item"), tr("class", "open item"), tr("day", "open item"), tr("age", "open item"))
    rows = [(*head, tr("amount", "open item"), "")]
    for item in found["items"]:
        rows += _describe_item(actor, asset, item)
    for claim in found["claims"]:
        amount, who = (
            format_signed(actor.words, claim["amount"], asset),
            tr("owed by member {n}", n=claim["member"]),
        )
        rows.append(
            ("", str(Chart.OWED_BY_MEMBERS), format_day(claim["day"]), str(claim["age"]), amount, who)
        )
    table = line_up(rows, right=(0, 3, 4)) if rows[1:] else tr("No item is open.")
    session.terminal.show(found, "\n".join([table, *describe_moved_dates(found.get("movedDates"))]))


def _describe_item(
    actor: Actor, asset: int, item: dict[str, Any]
) -> list[tuple[str, str, str, str, str, str]]:
    # Money in transit is shown as the bank will report it.
    amount = format_signed(actor.words, int(item["amount"]) * (1 if item["isReported"] else -1), asset)
    said = shorten(item["party"], item["text"]) if item["isReported"] else tr("not on a statement yet")
    below = [
        tr(
            "perhaps {target} ({text}), by {reason}",
            target=one["target"],
            text=one["text"],
            reason=_REASONS[one["reason"]],
        )
        for one in item["suggestions"]
    ]
    below += [tr("request {n} assigns it", n=item["request"])] if item["request"] else []
    first = (str(item["item"]), str(item["class"]), format_day(item["day"]), str(item["age"]), amount, said)
    return [first, *[("", "", "", "", "", f"  {line}") for line in below]]


def assign(item: int, /, *targets: str, dry_run: bool = False) -> None:
    """Assign or split an open item, or correct where an item went. A second officer approves it.

    Args:
        item: Its number, as listed by: coop bank open
        targets: Each is TARGET or TARGET=AMOUNT: a payment reference or its short form, such as M13 or L2; a
            general ledger account such as 5020; line:NAME of the budget; 1030 or transit:ITEM; reverse:ITEM;
            or 2180 or 1620, to take an item back.
        dry_run: Show what would happen, without signing or sending anything.
    """
    if not targets:
        why, do = _("you did not name a target."), _("for example: ") + f"coop bank assign {item} M13"
        raise Failure(NOTHING_SIGNED, why, do, "cli.usage", Exit.USAGE)
    actor, named = open_actor(), [normalise(text).partition("=") for text in targets]
    row = actor.client.call("bank_item", item=item)["value"]
    asset = row["asset"] if row else actor.words.asset().number
    typed = [
        {"to": to, "amount": str(abs(parse_signed(actor.words, amount, asset))) if sign else None}
        for to, sign, amount in named
    ]
    plan = actor.client.call("bank_previewAssignment", item=item, targets=typed)
    amount = format_signed(actor.words, plan["amount"], asset)
    lines = [tr("Item {n} of {day}, {amount}:", n=item, day=format_day(plan["day"]), amount=amount)]
    if plan["before"]:
        lines.append("  " + tr("taken back from {target}", target=plan["before"]["text"]))
    for part in plan["parts"]:
        amount = format_signed(actor.words, part["amount"], asset)
        lines.append(
            "  " + tr("{amount} to {target}", "assignment", amount=amount, target=part["target"]["text"])
        )
    if int(plan["left"]):
        lines.append("  " + tr("{amount} stays open", amount=format_signed(actor.words, plan["left"], asset)))
    calls = tuple(bank.read_prepared(actor.signer, (), plan["request"]))
    show_receipt(act(actor, calls, dry_run=dry_run, said="\n".join(lines)), actor.words)


def withdraw_entry(item: int, /, *, dry_run: bool = False) -> None:
    """Take out a posted entry that the bank no longer lists. A second officer approves it.

    Args:
        item: The number of any item of the entry.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("bank.withdraw_entry", [str(item)])], dry_run=dry_run)


def move_entry(item: int, day: str, /, *, dry_run: bool = False) -> None:
    """Move a posted entry to the day on which the bank now lists it. A second officer approves it.

    Args:
        item: The number of any item of the entry.
        day: Its new booking day, such as 2027-03-18.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("bank.move_entry", [str(item), str(parse_day(day))])], dry_run=dry_run)
