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
from node.common.i18n.message import _
from node.common.parsing import find_name
from protocol.addresses import format_address
from protocol.contracts.credit.records import PART_POINTS

credit_app = App(
    name="credit", help="View or dispute your credit score, which is based on your history with the co-op."
)

PARTS: Final = {
    "punctuality": ("paying on time", "按时还款"),
    "regularity": ("saving regularly", "坚持存款"),
    "depth": ("savings to debt", "存款与欠款"),
    "tenure": ("time as a member", "入社时间"),
    "guarantees": ("guarantees given", "担保记录"),
    "use": ("use of loans", "贷款使用"),
    "attestations": ("attestations", "证明"),
}
_NONE: Final = ("no record yet: two fifths of the points", "尚无记录：按五分之二计")
_REASONS: Final = {
    "punctuality": (
        "{count} instalments counted; paying on time scores 1,000, and your average is {value}",
        "计入 {count} 期还款；按时计 1,000 分，平均 {value} 分",
    ),
    "regularity": (
        "a deposit in {count} of the last 24 months; a member for {beside} months",
        "近 24 个月中有 {count} 个月存入；入社 {beside} 个月",
    ),
    "depth": ("{count} saved for each 1,000 owed", "每欠 1,000，有存款 {count}"),
    "tenure": ("{count} months; full points from 36 months", "入社 {count} 个月；满 36 个月得满分"),
    "guarantees": (
        "guarantees that ended well count {count}, the others {beside} (2 each, or 1 within a ring of "
        "guarantors)",
        "担保过的贷款：顺利还清计 {count} 分，出问题计 {beside} 分（每笔 2 分，互保圈内 1 分）",
    ),
    "use": ("{count} of each 1,000 borrowed is still outstanding", "每借 1,000，还有 {count} 没还"),
    "attestations": (
        "attestations of income, community and courses: {count}",
        "收入、社区、课程中有 {count} 项",
    ),
}
_DEBT_FREE: Final = ("nothing is owed", "没有欠款")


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
    return tr("  {points:>4} of {most:>3}  ", **part) + tr(*PARTS[part["part"]])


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
        said = tr(*_NONE)
    elif part["part"] in ("depth", "use") and not part["count"] and part["value"]:
        said = tr(*_DEBT_FREE)
    else:
        said = tr(*_REASONS[part["part"]], **part)
    return said + (tr("; +{relief}", **part) if part["relief"] else "")


@credit_app.command
def dispute(part: str, document: str, /, *, dry_run: bool = False) -> None:
    """Dispute a component of your credit score; an assessor will respond.

    Args:
        part: Score component, such as punctuality; see coop credit explain.
        document: Supporting evidence: @FILE (only its hash is sent), or its hash as 0x-hex.
        dry_run: Show what would happen, without signing or sending anything.
    """
    numbers = {name: n for n, (key, both) in enumerate(PARTS.items(), 1) for name in (key, *both, tr(*both))}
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
