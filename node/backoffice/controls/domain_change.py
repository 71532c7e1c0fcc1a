"""Refuse a change of the domain that understates how many passkeys it ends.

The ledger cannot check this: the count could take more gas than a transaction has, and an earlier domain may
stand only in the operators' settings. The gateway's simulation does, for the maker and for each approver.
"""

from node.backoffice.upgrade_conflicts import walk_calls
from node.common.rpc_errors import RpcFailure
from protocol.codec import Value
from protocol.contracts.controls.site_changes import set_domain
from protocol.contracts.policies import list_keys, read_policy
from protocol.contracts.stored_policies import POLICIES
from protocol.p256 import SCHEME_PASSKEY, SCHEMES
from protocol.vm.view import View


def check_domain_change(view: View, program: Value, present: str) -> None:
    """Check the changes of the domain that a program decides, files, approves or proposes.

    Args:
        present: the domain in force; empty if each passkey belongs to the host at which it was made.

    Raises:
        RpcFailure: tx.ends_passkeys.
    """
    count = None
    for call in walk_calls(view, program):
        if (call.contract.name, call.method.name) != ("controls", set_domain.name):
            continue
        domain, stated = call.arguments
        if domain != present:
            count = count_passkeys(view) if count is None else count
            if not isinstance(stated, int) or stated < count:  # Nobody can read the result of another call.
                raise RpcFailure("tx.ends_passkeys", count=count)


def count_passkeys(view: View) -> int:
    """Count the passkeys of all accounts. Cost: one walk over all key policies."""
    policies = (read_policy(POLICIES.read(row).policy) for _, row in view.scan(POLICIES.prefix, None))
    return len({key for one in policies for key in list_keys(one) if SCHEMES.get(key[0]) == SCHEME_PASSKEY})
