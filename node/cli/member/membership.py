"""`coop apply`, `join`, `member` and `shares`."""

import json
import secrets
from pathlib import Path
from typing import Annotated, Final, Literal

from cyclopts import App, Parameter

from node.cli.member import share_transfers
from node.cli.member.actions import act_and_show
from node.cli.member.actor import open_words
from node.cli.member.formatting import format_role
from node.cli.member.member_session import session, tr
from node.client.arguments import NOTHING
from node.client.queries import query_all, run_query
from node.common.files import write_whole
from node.common.i18n.message import _
from node.common.journal.memo_text import format_line
from node.common.parsing import digest_file
from protocol import crypto
from protocol.addresses import format_address
from protocol.contracts.members.records import MemberStatus

shares_app = App(name="shares", help="Manage your shares in the co-operative.")

STATUSES: Final = {
    MemberStatus.APPLICANT: _("applicant", "state of a member"),
    MemberStatus.PROBATION: _("on probation", "state of a member"),
    MemberStatus.ACTIVE: _("active", "state of a member"),
    MemberStatus.SUSPENDED: _("suspended", "state of a member"),
    MemberStatus.EXITING: _("leaving", "state of a member"),
    MemberStatus.EXITED: _("has left", "state of a member"),
    MemberStatus.DECEASED: _("deceased", "state of a member"),
    MemberStatus.EXPELLED: _("expelled", "state of a member"),
    MemberStatus.DECLINED: _("declined", "state of a member"),
}


def apply_for_membership(
    *,
    kind: Literal["person", "organisation", "group"] = "person",
    referrer: str = NOTHING,
    papers: Annotated[Path | None, Parameter(name="--id-document")] = None,
    dry_run: bool = False,
) -> None:
    """Apply for membership. Your ID documents stay here; only their salted hash goes on the chain.

    Args:
        kind: person, organisation or group.
        referrer: Name or number of the member who referred you.
        papers: File with the ID documents that you will show to the registrar.
        dry_run: Show what would happen, without signing or sending anything.
    """
    salt = secrets.token_bytes(32)
    commitment = crypto.sha256(salt) if papers is None else digest_file(papers, salt)
    file = session.home.path / f"papers-{session.me().name}.json"
    kept = {"salt": salt.hex(), "papers": "" if papers is None else str(papers.absolute())}
    act_and_show(
        [("members.apply", [kind, "0x" + commitment.hex(), referrer])],
        dry_run=dry_run,
        keep=lambda: write_whole(file, json.dumps(kept).encode()),
    )


def join_co_op(shares: int = 0, /, *, share_class: int = 1, dry_run: bool = False) -> None:
    """Pay the entry fee and buy your first shares; you become a member at once if admission is automatic.

    Args:
        shares: Number of shares. Default: the minimum required for admission.
        share_class: Number of the share class.
        dry_run: Show what would happen, without signing or sending anything.
    """
    client = session.client()
    found = run_query(client, "shares_class", **{"class": share_class})
    rules = run_query(client, "members_rules")
    least = -(-int(rules["shares"]) // int(found["par"]))
    calls: list[tuple[str, list[str]]] = [("members.pay_fee", [])] if int(rules["entryFee"]) else []
    count = shares or max(least, int(found["minimum"]))
    calls.append(("shares.buy", [str(share_class), str(count)]))
    act_and_show(calls, dry_run=dry_run)


def stay_active(*, dry_run: bool = False) -> None:
    """Keep your account from becoming dormant, or reactivate it. Any other transaction does the same.

    Args:
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("members.stay_active", [])], dry_run=dry_run)


def show_member(who: str = "", /) -> None:
    """Show a member's status, shares and roles.

    Args:
        who: Name, address or member number. Default: your own account.
    """
    client, chain = session.client(), session.home.chain()
    words = open_words(client, chain.genesis)
    number = words.member(who or format_address(session.me().address, chain.hrp))
    member = run_query(client, "members_member", member=number)
    holdings = query_all(client, "shares_holdings", "class", member=number)
    offices = query_all(client, "members_offices", "role", holder=member["account"])
    name = session.home.name_of(session.home.find_address(member["account"]))
    paid, count = words.format_amount(int(member["sharesPaid"])), sum(h["count"] for h in holdings)
    lines = [
        tr("member {n}", n=number) + f"   {name}   {tr(STATUSES[member['status']])}",
        tr("  account  {account}", **member),
        tr("  shares   {count}, {paid} paid in", count=count, paid=paid),
    ]
    for office in offices:
        waits = "" if office["inEffect"] else tr(" (not in effect yet)")
        lines.append(tr("  role     ") + format_role(office["role"]) + waits)
    value = {"member": member, "holdings": holdings, "offices": offices}
    session.terminal.show(value, "\n".join(lines))


@shares_app.command
def buy(shares: int, /, *, share_class: int = 1, dry_run: bool = False) -> None:
    """Buy shares from your current account.

    Args:
        shares: Number of shares.
        share_class: Number of the share class.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("shares.buy", [str(share_class), str(shares)])], dry_run=dry_run)


@shares_app.command
def instalment(amount: str, /, *, share_class: int = 1, dry_run: bool = False) -> None:
    """Pay towards your next share.

    Args:
        amount: Amount, such as 25 or 25.50.
        share_class: Number of the share class.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("shares.pay_instalment", [str(share_class), amount])], dry_run=dry_run)


@shares_app.command
def redeem(shares: int, /, *, share_class: int = 1, dry_run: bool = False) -> None:
    """Request the redemption of shares; requests are paid in the order received.

    Args:
        shares: Number of shares.
        share_class: Number of the share class.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("shares.request", [str(share_class), str(shares)])], dry_run=dry_run)


@shares_app.command
def cancel(request: int, /, *, share_class: int = 1, dry_run: bool = False) -> None:
    """Cancel your share redemption request.

    Args:
        request: Number of the redemption request.
        share_class: Number of the share class.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("shares.cancel_request", [str(share_class), str(request)])], dry_run=dry_run)


shares_app.command(share_transfers.transfer)
shares_app.command(share_transfers.cancel_transfer)
shares_app.command(share_transfers.list_transfers, name="transfers")
shares_app.command(share_transfers.approve_transfer)
shares_app.command(share_transfers.decline_transfer)


@shares_app.command(name="list")
def list_shares() -> None:
    """List your shares and pending redemptions."""
    client, chain = session.client(), session.home.chain()
    words = open_words(client, chain.genesis)
    account = format_address(session.me().address, chain.hrp)
    number = words.member(account)
    classes = {c["class"]: c for c in query_all(client, "shares_classes", "class")}
    rows = query_all(client, "shares_holdings", "class", member=number)
    waiting = query_all(client, "shares_requests", member=number)
    lines = []
    for row in rows:
        found = classes[row["class"]]
        worth = words.format_amount(row["count"] * int(found["par"]), found["asset"])
        lines.append(
            tr("{count:>6} x ", **row)
            + f"{format_line(found['name'])}   {worth}"
            + (tr("   {queued} awaiting redemption", **row) if row["queued"] else "")
        )
    lines += [tr("  request {request}: {shares} shares", **w) for w in waiting]
    transfers = share_transfers.fetch_own(client, number)
    lines += [f"  {share_transfers.describe_transfer(row)}" for row in transfers]
    none = tr("no shares yet: coop shares buy 5")
    session.terminal.show(
        {"holdings": rows, "requests": waiting, "transfers": transfers}, "\n".join(lines) or none
    )
