"""A matter that is due, whom it concerns, and the moment of the chain from which it is read."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, Final, NamedTuple

from node.common.i18n.dates import say_day, say_time
from node.common.i18n.message import Message
from protocol.contracts import auth, policies
from protocol.contracts.controls.officers import Officers
from protocol.contracts.restrictions import find_account_of_key, is_stopped
from protocol.money import compute_day, compute_midnight
from protocol.types import Address
from protocol.vm.context import Environment
from protocol.vm.contract import Registry, compute_contract_address
from protocol.vm.view import View

ACCOUNTS_MAX: Final = 200
"""The number of accounts whose reminders one call may ask for."""
OPERATORS: Final = compute_contract_address("registry")
"""The account under which the matters of operators are listed. It has no key."""


@dataclass(frozen=True, slots=True)
class Reminder:
    """Something that is due.

    Args:
        subject: which one of its kind, such as the number of a loan.
        stage: a notifier tells each stage of a matter once; empty: it is listed, and too early to be told.
        command: what to type about it; may be empty.
        time: by when, Unix seconds; 0: now.
        is_urgent: quiet hours do not hold it back: somebody may be taking the account, or a node is down.
        facts: for programs.
    """

    kind: str
    subject: str
    stage: str
    text: Message
    command: str = ""
    time: int = 0
    is_urgent: bool = False
    facts: Mapping[str, int | str] = field(default_factory=dict)


class SharedReminder(NamedTuple):
    """A reminder for several accounts.

    Args:
        accounts: whom it concerns, where they are few.
        concerns: where they are many: whether it concerns the member of a number.
    """

    matter: Reminder
    accounts: frozenset[Address] = frozenset()
    concerns: Callable[[View, int], bool] | None = None


@dataclass(frozen=True)
class StateAtTime:
    """A state at a time, Unix seconds.

    Args:
        format_amount: writes minor units of an asset.
        make_block: returns the environment of the next block, for test runs.
        standings: what test runs have found in this state, so that its readers share them.
    """

    view: View
    registry: Registry
    now: int
    utc_offset_seconds: int
    format_amount: Callable[[int, int], str]
    format_address: Callable[[Address], str]
    make_block: Callable[["StateAtTime"], Environment] | None = None
    standings: dict[tuple[int, int], Any] = field(default_factory=dict)

    @cached_property
    def signers(self) -> Officers:
        """Return who counts as an officer for internal control."""
        return Officers(self.view)

    @cached_property
    def on_duty(self) -> frozenset[Address]:
        """Return the accounts from which `controls` takes an approval."""
        officers = self.signers
        accounts = [*officers.list_persons(), *officers.list_founders()]
        accounts += [one.address for one in officers.founding]
        return frozenset(one for one in accounts if not is_stopped(self.view, one))

    @property
    def today(self) -> int:
        """Return the day of the co-op's calendar."""
        return compute_day(self.now, self.utc_offset_seconds)

    @cached_property
    def officers(self) -> dict[Address, list[str]]:
        """Return the roles of all who hold one and are not stopped."""
        found: dict[Address, list[str]] = {}
        for key, _ in auth.ROLES.scan(self.view):
            holder, role = auth.ROLES.parts(key)
            assert isinstance(holder, bytes) and isinstance(role, str)
            if not is_stopped(self.view, holder):
                found.setdefault(Address(holder), []).append(role)
        return found

    def list_holders(self, *roles: str) -> frozenset[Address]:
        """List who holds one of some roles and is not stopped."""
        wanted = set(roles)
        return frozenset(holder for holder, held in self.officers.items() if not wanted.isdisjoint(held))

    def list_signers(self, policy: policies.Policy) -> frozenset[Address]:
        """List the accounts that sign under a key policy. A marked account does not stand for its key."""
        signers: set[Address] = set()
        for leaf in policy.leaves:
            match leaf:
                case policies.KeyLeaf():
                    signers.update(filter(None, [find_account_of_key(self.view, leaf.key)]))
                case policies.AccountLeaf():
                    signers.add(leaf.address)
                case policies.RoleLeaf():
                    signers |= self.list_holders(leaf.name)
                case policies.Policy():
                    signers |= self.list_signers(leaf)
        return frozenset(signers)

    def begin_of(self, day: int) -> int:
        """Return when a day begins."""
        return compute_midnight(day, self.utc_offset_seconds)

    def format_time(self, seconds: int) -> Message:
        """Write a time as the co-op's clocks show it."""
        return say_time(seconds, self.utc_offset_seconds)

    def format_day_of(self, seconds: int) -> Message:
        """Write the day on which a time lies."""
        return say_day(compute_day(seconds, self.utc_offset_seconds))
