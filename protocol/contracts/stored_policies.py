"""The key policies in force.

The table belongs to `auth`. It is declared here because an office depends on its holder's policy, and `auth`
itself asks who may act in an office.
"""

from typing import Annotated, Final, TypeAlias

from protocol.codec import Value
from protocol.contracts.policies import POLICY_BYTES_MAX
from protocol.types import ContractId
from protocol.vm.keys import data_key
from protocol.vm.kinds import Anything
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.view import View

AUTH_ID: Final = ContractId(2)

PolicyValue: TypeAlias = Annotated[Value, Anything("policy", POLICY_BYTES_MAX)]


class StoredPolicy(Record):
    """Policies in force."""

    policy: PolicyValue


POLICIES: Final = Table(AUTH_ID, 2, "policy", (data_key("address", 20),), StoredPolicy)


def peek_policy(view: View, account: bytes) -> Value:
    """Return an account's policy without counting gas; None while its first one was never revealed."""
    row = POLICIES.peek(view, POLICIES.prefix + account)
    return None if row is None else row.policy
