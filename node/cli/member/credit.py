"""`coop credit`: your score, in numbers and in words, and what to do when it is wrong.

The numbers are the node's (`member_getCredit`); they are recomputed from the chain by anybody who has it.
"""

from typing import Any, Final

from cyclopts import App

from node.cli.member.actions import act_and_show
from node.cli.member.actor import open_words
from node.cli.member.formatting import format_percent
from node.cli.member.member_session import session, tr
from node.common.failure import Exit, Failure
from node.common.i18n.catalogue import list_languages
from node.common.i18n.message import _
from node.common.i18n.vocabulary import LICENSED
from node.common.parsing import find_name
from protocol.addresses import format_address
from protocol.contracts.credit.records import PART_POINTS

credit_app = App(
    name="credit", help="View or dispute your credit score, which is based on your history with the co-op."
)

PARTS: Final = {
    "punctuality": _("paying on time", "part of a credit score"),
    "regularity": _("saving regularly", "part of a credit score"),
    "depth": _("savings to debt", "part of a credit score"),
    "tenure": _("time as a member", "part of a credit score"),
    "guarantees": _("guarantees given", "part of a credit score"),
    "use": _("use of loans", "part of a credit score"),
    "attestations": _("attestations", "part of a credit score"),
}
_NONE: Final = _("no record yet: two fifths of the points")
_REASONS: Final = {
    "punctuality": _("{count} instalments counted; paying on time scores 1,000, and your average is {value}"),
    "regularity": _("a deposit in {count} of the last 24 months; a member for {beside} months"),
    "depth": _("{count} saved for each 1,000 owed"),
    "tenure": _("{count} months; full points from 36 months"),
    "guarantees": _(
        "guarantees that ended well count {count}, the others {beside} (2 each, or 1 within a ring of "
        "guarantors)"
    ),
    "use": _("{count} of each 1,000 borrowed is still outstanding"),
    "attestations": _("attestations of income, community and courses: {count}"),
}
_DEBT_FREE: Final = _("nothing is owed")


@credit_app.command
def me() -> None:
    """Show your credit score, its components and how much it allows you to borrow."""
    name, address = session.me()
    client, chain = session.client(), session.home.chain()
    found = client.call("member_getCredit", address=format_address(address, chain.hrp))
    words = open_words(client, chain.genesis)
    asset = words.asset()
    offer = client.call("credit_offer", member=found["member"], asset=asset.number)["value"]
    lines = [f"{name}   {_format_score(found)}"]
    lines += [_format_part(part) for part in found["parts"]]
    lines.append(
        tr(
            "qualifies for {amount} based on your savings; adds {rate} a year to the rate of a loan",
            amount=words.format_amount(int(offer["amount"])),
            rate=format_percent(offer["addonPpm"]),
        )
    )
    session.terminal.show({**found, "offer": offer}, "\n".join(lines))


def _format_score(found: dict[str, Any]) -> str:
    return tr("{score:,} of 1,000 points", score=found["score"])


def _format_part(part: dict[str, Any]) -> str:
    return tr("  {points:>4} of {most:>3}  ", **part) + tr(PARTS[part["part"]])


@credit_app.command
def explain(member: str = "", /) -> None:
    """Explain how each component of a credit score is calculated.

    Args:
        member: Contact or address. Default: your own account.
    """
    client, chain = session.client(), session.home.chain()
    address = session.home.find_address(member) if member else session.me().address
    found = client.call("member_getCredit", address=format_address(address, chain.hrp))
    lines = [_format_score(found)]
    for part in found["parts"]:
        lines += [_format_part(part), f"               {explain_part(part)}"]
    session.terminal.show(found, "\n".join(lines))


def explain_part(part: dict[str, Any]) -> str:
    """Say in words what a part of a score comes from."""
    if not part["evidence"]:
        said = tr(_NONE)
    elif part["part"] in ("depth", "use") and not part["count"] and part["value"]:
        said = tr(_DEBT_FREE)
    else:
        said = tr(_REASONS[part["part"]], **part)
    return said + (tr("; +{relief}", **part) if part["relief"] else "")


@credit_app.command
def dispute(part: str, document: str, /, *, dry_run: bool = False) -> None:
    """Dispute a component of your credit score; an assessor will respond.

    Args:
        part: Score component, such as punctuality; see coop credit explain.
        document: Supporting evidence: @FILE (only its hash is sent), or its hash as 0x-hex.
        dry_run: Show what would happen, without signing or sending anything.
    """
    numbers = {
        name: number
        for number, (key, label) in enumerate(PARTS.items(), 1)
        for name in (
            key,
            tr(label),
            *[label.render(f"{language}@{LICENSED}") for language in list_languages()],
        )
    }
    found = find_name(part, numbers)
    if found is None:
        raise Failure(
            _("{part} is not a component of the credit score.", part=part),
            _("Each component has one name."),
            _("one of {names}", names=", ".join(PARTS)),
            "cli.usage",
            Exit.USAGE,
        )
    number = numbers[found]
    assert number <= len(PART_POINTS)
    act_and_show([("credit.dispute", [str(number), document])], dry_run=dry_run)
