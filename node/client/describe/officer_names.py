"""What a reader calls the co-op's officers, whose names are not on the chain."""

from collections.abc import Iterable
from functools import cached_property
from typing import Any

from node.client.describe.formatter import ValueFormatter
from node.client.lookups import try_asking
from node.common.i18n.message import Message, _, join_messages, verbatim
from protocol.types import Address


class OfficerNames:
    """Names officers by the reader's contacts, or else by member number. The gateway is asked once."""

    def __init__(self, formatter: ValueFormatter) -> None:
        self.formatter = formatter

    @cached_property
    def officers(self) -> dict[Address, dict[str, Any]]:
        """Return the officers by address; none if the gateway does not show them to the reader."""
        answer = try_asking(self.formatter.client, "approvals_listOfficers")
        return {self.formatter.home.find_address(one["address"]): one for one in answer.get("items", ())}

    def name(self, account: Address) -> Message:
        """Return what to call an account."""
        home, called = self.formatter.home, self.formatter.name_of(account)
        is_known = called in home.contacts() or home.list_keys_of(account)
        member = None if is_known else self.officers.get(account, {}).get("member")
        return verbatim(called) if member is None else _("member {n}", "an officer", n=member)

    def join(self, accounts: Iterable[Address]) -> Message:
        """Return what to call some accounts."""
        return join_messages(sorted(map(self.name, accounts), key=lambda name: (len(name), name)))

    def all_hold(self, accounts: Iterable[Address], role: str) -> bool:
        """Return whether each of some accounts holds a role."""
        return all(role in self.officers.get(one, {}).get("roles", ()) for one in accounts)
