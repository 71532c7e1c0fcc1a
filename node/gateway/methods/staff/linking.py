"""RPC methods by which an officer's new computer finds its account and hands over its key.

None of them gives any authority. The officer adds the key with one that already signs.
"""

from collections import deque
from typing import Annotated, Any, Final

import msgspec

from node.client.json_values import from_hex, parse_network_address, to_hex
from node.gateway.dispatch import Method
from node.gateway.methods.param_types import AddressParam, Hex, Number, Params
from node.gateway.permissions.common import OWN_ADDRESS, PUBLIC
from node.gateway.schemas import Form
from node.gateway.service import Call
from node.wallet.activation import compute_check_number
from protocol import p256
from protocol.contracts.auth import find_policy
from protocol.contracts.controls.keys import list_key_holders
from protocol.contracts.controls.persons import find_person
from protocol.contracts.members.records import find_by_account
from protocol.contracts.policies import list_keys

OFFERS_MAX: Final = 8
"""Keys that wait for one officer. Anybody can offer one, so the oldest gives way."""


class FindOfficerParams(Params):
    """An officer's member number, one of their public keys, or both."""

    member: Number | None = None
    key: Hex | None = None


class FoundOfficer(Form):
    """The account with which the officer works; nil if nobody fits."""

    address: str | None


class OfferKeyParams(Params):
    """An officer's account, and the public key that a browser has made for it."""

    address: AddressParam
    key: Hex


class OfferedKeyParams(Params):
    """One's own account, and the verification code that the new computer shows."""

    address: AddressParam
    check: Annotated[str, msgspec.Meta(pattern="^[0-9]{6}$", max_length=6)]


class OfferedKey(Form):
    """A key that waits at this gateway; nil if none does, or if several have the same code."""

    key: str | None


async def find_officer(call: Call, params: FindOfficerParams) -> FoundOfficer:
    """Find the account of an officer. It tells nothing about any other member."""
    key = None if params.key is None else from_hex(params.key, "key")
    with call.view() as view:
        for officer in list_key_holders(view) if params.member or key else ():
            policy = find_policy(view, officer)
            has_key = key is None or (policy is not None and key in list_keys(policy))
            if has_key and params.member in (None, find_by_account(view, find_person(view, officer))):
                return FoundOfficer(call.name(officer))
    return FoundOfficer(None)


async def offer_key(call: Call, params: OfferKeyParams) -> OfferedKey:
    """Keep a browser's key in memory, so that its officer can fetch it by its verification code."""
    officer, key = parse_network_address(params.address, call.facts.hrp), from_hex(params.key, "key")
    with call.view() as view:
        if len(key) != 33 or key[0] not in p256.SCHEMES or officer not in list_key_holders(view):
            return OfferedKey(None)
    call.service.waiting.offered_keys.setdefault(officer, deque(maxlen=OFFERS_MAX)).append(key)
    return OfferedKey(to_hex(key))


async def find_offered_key(call: Call, params: OfferedKeyParams) -> OfferedKey:
    """Return the one key with a verification code among those offered for an account."""
    offered = call.service.waiting.offered_keys.get(parse_network_address(params.address, call.facts.hrp), ())
    fitting = {key for key in offered if compute_check_number(key) == params.check}
    return OfferedKey(to_hex(fitting.pop()) if len(fitting) == 1 else None)


METHODS: tuple[Method[Any], ...] = (
    Method(
        "staff_findOfficer",
        FindOfficerParams,
        FoundOfficer,
        "The account of an officer, for a computer that is not linked yet.",
        find_officer,
        access=PUBLIC,
    ),
    Method(
        "staff_offerKey",
        OfferKeyParams,
        OfferedKey,
        "Leave the key of a new computer for its officer to add.",
        offer_key,
        access=PUBLIC,
    ),
    Method(
        "staff_findOfferedKey",
        OfferedKeyParams,
        OfferedKey,
        "The key of one's new computer, by its verification code.",
        find_offered_key,
        access=OWN_ADDRESS,
    ),
)
