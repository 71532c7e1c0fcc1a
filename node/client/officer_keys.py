"""Ask whether an account's keys must be confirmed for an office, and whether they are."""

from typing import Any

from node.client.rpc import RpcClient
from protocol.contracts.controls_rules import ControlsRules


def fetch_officer_keys(rpc: RpcClient, account: str) -> dict[str, Any] | None:
    """Return the answer of `controls_keys`; None for an account whose keys need no confirmation."""
    versions = {one["contract"]: one["version"] for one in rpc.call("registry_versions")["value"]}
    if not ControlsRules.among(versions).confirmed_keys:
        return None
    keys: dict[str, Any] | None = rpc.call("controls_keys", officer=account)["value"]
    return keys
