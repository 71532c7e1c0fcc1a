"""Restrictions on accounts that `controls` records and other contracts honour: stops and marked accounts.

The two tables belong to `controls`. They are declared here because lower contracts read them. Those reads
count no gas, so a chain that does not run `controls` behaves, and replays, exactly as before.
"""

from typing import Annotated, Final

from protocol.contracts.policies import address_of_key
from protocol.types import Address, ContractId, PublicKey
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


STOPS: Final = Table(CONTROLS_ID, 1, "stop", (data_key("officer", 20),), Stop)
MARKS: Final = Table(CONTROLS_ID, 2, "mark", (data_key("account", 20),), Mark)


def is_stopped(view: View, officer: bytes) -> bool:
    """Return whether an officer is suspended from duty."""
    return view.get(STOPS.prefix + officer) is not None


def find_account_of_key(view: View, key: PublicKey) -> Address | None:
    """Return the account that speaks for a key, or None if somebody else has been given that account."""
    account = address_of_key(key)
    return account if view.get(MARKS.prefix + account) is None else None
