"""Ask whether an account's keys must be confirmed for an office, and whether they are."""

from typing import Any

from node.client.rpc import RpcClient
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from protocol.addresses import parse_address
from protocol.contracts.controls_rules import ControlsRules
from protocol.types import Address


def fetch_officer_keys(rpc: RpcClient, account: str) -> dict[str, Any] | None:
    """Return the answer of `controls_keys`; None for an account whose keys need no confirmation."""
    versions = {one["contract"]: one["version"] for one in rpc.call("registry_versions")["value"]}
    if not ControlsRules.among(versions).confirmed_keys:
        return None
    keys: dict[str, Any] | None = rpc.call("controls_keys", officer=account)["value"]
    return keys


def find_officer(rpc: RpcClient, member: int) -> Address:
    """Return the account with which the officer of a member number works.

    Raises:
        Failure: no officer has that number.
    """
    address = rpc.call("staff_findOfficer", member=member)["address"]
    if address is None:
        why = _("no officer has the member number {member}.", member=member)
        raise Failure(NOTHING_SIGNED, why, _("give the account's address instead"), "cli.usage", Exit.USAGE)
    return parse_address(address)[1]
