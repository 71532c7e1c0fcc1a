"""The calls by which a member leaves or names nominees, and by which directors pay an estate."""

from typing import Any

from node.client.nominees import NomineeList, refuse_list
from node.client.queries import run_query
from node.client.rpc import RpcClient
from node.common.i18n.message import _
from protocol.codec import Value
from protocol.contracts.settlement import exits, nominees
from protocol.types import Address


def fetch_plan(client: RpcClient, member: int) -> dict[str, Any]:
    """Return what a settlement would pay a member today, as `settlement_plan` writes it."""
    plan: dict[str, Any] = run_query(client, "settlement_plan", member=member)
    return plan


def make_settlement(account: Address, plan: dict[str, Any]) -> Value:
    """Return the call that settles an exit, with the exit charges that the plan shows."""
    charges = [exits.AcceptedCharge(one["asset"], int(one["exitCharge"])) for one in plan["statements"]]
    return exits.settle.instruction(account, tuple([one for one in charges if one.amount]))


def make_nomination(account: Address, member: int, listed: NomineeList | None) -> Value:
    """Return the call that signs a member's list, or withdraws it.

    Raises:
        BadInput: the list is another member's, or names the member's own account.
    """
    if listed is None:
        return nominees.nominate.instruction(account, None)
    if listed.member != member:
        raise refuse_list(_("it is the list of member {member}.", member=listed.member))
    if any(one.account == account for one in listed.reveal()):
        raise refuse_list(_("it names your own account."))
    return nominees.nominate.instruction(account, listed.compute_digest())


def make_estate_settlement(listed: NomineeList) -> Value:
    """Return the call that settles the estate of a list's member and pays its nominees."""
    return nominees.settle_estate.instruction(listed.member, listed.reveal())
