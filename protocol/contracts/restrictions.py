"""Restrictions that `controls` records and other contracts honour: stops, marks, confirmed keys.

The tables belong to `controls`. They are declared here because lower contracts read them. Those reads
count no gas, so a chain that does not run `controls` behaves, and replays, exactly as before.
"""

from typing import Annotated, Final

from protocol.chain.receipt import Event
from protocol.codec import Value
from protocol.contracts.policies import LeafTag, address_of_key
from protocol.contracts.stored_policies import PolicyValue, peek_policy
from protocol.types import Address, ContractId, PublicKey
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import data_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Time, Uint48
from protocol.vm.view import View

CONTROLS_ID: Final = ContractId(52)


class Stop(Record):
    """Officers who are suspended from duty."""

    since: Time
    until: Annotated[Time, "0: the stop is permanent"]
    job: Annotated[Uint48, "that ends it; 0: none"]


class Mark(Record):
    """Accounts whose keys were replaced without their own signature, by a recovery or an estate."""

    since: Time


class ConfirmedKeys(Record):
    """The keys to which an office belongs."""

    digest: Annotated[Address | None, "of the policy, computed as an address is; nil: none was confirmed"]
    policy: Annotated[PolicyValue | None, "nil: the single key from which the account has its address"]
    since: Annotated[Time, "0: since the founding, or since before keys had to be confirmed"]

    def matches(self, account: bytes, policy: Value) -> bool:
        """Return whether these are the keys of a policy; None is the account's unrevealed first one."""
        if policy is None:
            return self.digest == account
        if self.policy is not None:
            return self.policy == policy
        match policy:
            case (1, ((LeafTag.KEY, bytes(key), 1),)):
                return self.digest == address_of_key(PublicKey(key))
        return False


@event(CONTROLS_ID, 40, zh="{officer}已恢复使用经确认的密钥")
class KeysRestored(EventRecord):
    """An officer went back to the confirmed keys, and can act again from the next transaction on."""

    officer: Address


CONFIRMED_KEYS: Final = Table(CONTROLS_ID, 40, "confirmed_keys", (data_key("officer", 20),), ConfirmedKeys)
STOPS: Final = Table(CONTROLS_ID, 1, "stop", (data_key("officer", 20),), Stop)
MARKS: Final = Table(CONTROLS_ID, 2, "mark", (data_key("account", 20),), Mark)


def is_stopped(view: View, officer: bytes) -> bool:
    """Return whether an officer is suspended from duty, or has keys that nobody has confirmed."""
    return view.get(STOPS.prefix + officer) is not None or has_unconfirmed_keys(view, officer)


def has_unconfirmed_keys(view: View, officer: bytes) -> bool:
    """Return whether an officer's account has other keys than the confirmed ones.

    That includes the rest of the transaction that goes back to them. An unconfirmed key has signed it, and
    could otherwise go back, act in the office and take the account again.
    """
    confirmed = CONFIRMED_KEYS.peek(view, CONFIRMED_KEYS.prefix + officer)
    if confirmed is None:
        return False
    is_going_back = Event(CONTROLS_ID, KeysRestored.TYPE.id, (officer,)) in view.events
    return is_going_back or not confirmed.matches(officer, peek_policy(view, officer))


def find_account_of_key(view: View, key: PublicKey) -> Address | None:
    """Return the account that speaks for a key, or None if somebody else has been given that account."""
    account = address_of_key(key)
    return account if view.get(MARKS.prefix + account) is None else None
