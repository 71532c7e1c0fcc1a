"""The commands of `coop shares` for transfers: a member asks, and the board approves or declines."""

from typing import Any

from node.cli.member.actions import act_and_show
from node.cli.member.member_session import session, tr
from node.client.queries import query_all
from node.client.rpc import RpcClient
from node.common.failure import Exit, Failure, slug_of
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED


def transfer(receiver: str, shares: int, /, *, share_class: int = 1, dry_run: bool = False) -> None:
    """Ask the board to transfer some of your shares to another member.

    Args:
        receiver: Member number, contact or address.
        shares: Number of shares.
        share_class: Number of the share class.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("shares.request_transfer", [str(share_class), str(shares), receiver])], dry_run=dry_run)


def cancel_transfer(*, share_class: int = 1, dry_run: bool = False) -> None:
    """Cancel your request to transfer shares.

    Args:
        share_class: Number of the share class.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("shares.cancel_transfer", [str(share_class)])], dry_run=dry_run)


def list_transfers() -> None:
    """List the transfers of shares that wait for the board, as a director or a supervisor."""
    rows = _fetch_pending()
    none = tr("no transfers are pending")
    session.terminal.show(rows, "\n".join(map(describe_transfer, rows)) or none)


def approve_transfer(member: int, /, *, share_class: int = 1, dry_run: bool = False) -> None:
    """Approve a transfer of shares, as a director; a second director confirms.

    Args:
        member: Number of the member who has asked for the transfer.
        share_class: Number of the share class.
        dry_run: Show what would happen, without signing or sending anything.
    """
    row = next(
        (row for row in _fetch_pending() if (row["member"], row["class"]) == (member, share_class)), None
    )
    if row is None:
        raise Failure(
            NOTHING_SIGNED,
            _(
                "member {n} has not asked to transfer shares of class {share_class}.",
                n=member,
                share_class=share_class,
            ),
            _("list the requests: coop shares transfers"),
            "shares.no_transfer",
            Exit.REFUSED,
        )
    texts = [str(row[name]) for name in ("member", "class", "shares", "receiver")]
    act_and_show([("shares.approve_transfer", texts)], dry_run=dry_run)


def decline_transfer(member: int, /, *, share_class: int = 1, dry_run: bool = False) -> None:
    """Decline a transfer of shares, as a director.

    Args:
        member: Number of the member who has asked for the transfer.
        share_class: Number of the share class.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("shares.decline_transfer", [str(member), str(share_class)])], dry_run=dry_run)


def describe_transfer(row: dict[str, Any]) -> str:
    """Describe a row of `shares_transfers` or `shares_pendingTransfers`."""
    return tr(
        "member {member} to member {receiver}: {shares} shares of class {share_class}, awaiting the board",
        member=row["member"],
        receiver=row["receiver"],
        shares=row["shares"],
        share_class=row["class"],
    )


def fetch_own(client: RpcClient, member: int) -> list[Any]:
    """Return a member's own requests. A gateway that is older than transfers knows of none."""
    try:
        return query_all(client, "shares_transfers", "class", member=member)
    except Failure as failure:
        if slug_of(failure) != "rpc.no_method":
            raise
        return []


def _fetch_pending() -> list[Any]:
    return query_all(session.client(), "shares_pendingTransfers", ("member", "class"))
