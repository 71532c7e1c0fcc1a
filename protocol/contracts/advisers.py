"""Advisers: accounts that have declared for ever that they use no other account's authority.

An adviser, a person or a program, writes drafts that members sign or do not. The mark belongs to `auth`, from
its version 2 on. It is looked up without gas, so a chain that has no marks runs as it did.
"""

from typing import Final

from protocol.contracts import policies
from protocol.types import Address, ContractId
from protocol.vm.context import fail
from protocol.vm.errors import ContractError, Retry
from protocol.vm.keys import data_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Time
from protocol.vm.view import View

AUTH: Final = ContractId(2)


class AuthError(ContractError):
    """Why a call of auth fails."""

    # fmt: off
    ADVISER = (201, Retry.NEVER,
        ("An adviser cannot receive a grant, hold a role or be part of a key policy.",
         "Ask the adviser to write a draft, then sign it yourself: coop draft sign FILE"),
        ("顾问账户不能获得授权、担任职务或代人签名。",
         "请让顾问写成草稿，由您自己签名：coop draft sign FILE"))
    # fmt: on


class Adviser(Record):
    """Accounts that only advise."""

    since: Time


ADVISERS: Final = Table(AUTH, 7, "adviser", (data_key("address", 20),), Adviser)


def is_adviser(view: View, address: Address) -> bool:
    """Return whether an account only advises."""
    return ADVISERS.peek(view, ADVISERS.prefix + address) is not None


def check_may_act(view: View, address: Address, rule: str) -> None:
    """Check that an account may be given authority.

    Raises:
        CallFailed: ADVISER.
    """
    if is_adviser(view, address):
        fail(AuthError.ADVISER, rule, None, address)


def find_adviser(view: View, owner: Address, policy: policies.Policy) -> Address | None:
    """Return an adviser other than its owner whom a policy names, as an account or by its first key."""
    for leaf in policy.leaves:
        match leaf:
            case policies.KeyLeaf():
                named: Address | None = policies.address_of_key(leaf.key)
            case policies.AccountLeaf():
                named = leaf.address
            case policies.Policy():
                named = find_adviser(view, owner, leaf)
            case _:
                named = None
        if named is not None and named != owner and is_adviser(view, named):
            return named
    return None
