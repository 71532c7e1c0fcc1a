"""Which key signs for which account: an address stays when its keys change."""

from typing import Any, Final

from node.client.errors import Refused, label_of_refusal
from node.client.instructions import name_call
from node.client.json_values import read_plain, to_hex
from node.client.known_contracts import BUILTIN_NAMES
from node.client.profile import Profile
from node.client.rpc import FIND_KEY, WRONG_KEY, RpcClient
from node.client.signers import Signer
from node.common.failure import Failure, slug_of
from node.common.i18n.message import _
from protocol import crypto
from protocol.codec import Value
from protocol.contracts.policies import address_of_key, list_keys, read_policy
from protocol.types import Address, Hash32, PublicKey

KEY_USE_HINT: Final = _("If this key replaces another one: coop key use ACCOUNT")

_SET_KEYS: Final = {
    "auth.rotate": ("address", "public_key"),
    "auth.set_policy": ("address", "policy"),
    "controls.change_keys": ("officer", "policy"),
    "recovery.start": ("account", "policy"),
    "recovery.attest": ("account", "policy"),
}
"""Methods that give an account other keys: the arguments that name the account and the keys."""
_KEY_CONTRACTS: Final = [
    number for number, name in BUILTIN_NAMES.items() if any(key.startswith(f"{name}.") for key in _SET_KEYS)
]


def list_policy_keys(policy: Any) -> tuple[PublicKey, ...]:
    """List the keys of a policy as JSON-RPC writes it."""
    return list_keys(read_policy(read_plain(policy)))


def is_signer(key: PublicKey, address: Address, policy: Any) -> bool:
    """Return whether a key is in the policy of an account; None is the policy of its first key."""
    return address_of_key(key) == address if policy is None else key in list_policy_keys(policy)


def query_is_signer(client: RpcClient, profile: Profile, signer: Signer, address: Address) -> bool:
    """Ask whether a key belongs to an account, whose policy a gateway may keep private."""
    digest = Hash32(crypto.sha256(b"coop: is this a key of " + address))
    proof = {"digest": to_hex(digest), "signature": to_hex(signer.sign(digest))}
    try:
        client.call(FIND_KEY, address=profile.format_address(address), **proof)
    except Failure as failure:
        if slug_of(failure) != WRONG_KEY:
            raise
        return False
    return True


def is_unused(client: RpcClient, profile: Profile, name: str) -> bool:
    """Return whether a key of this folder acts for no account yet."""
    address = profile.format_address(profile.account_of(name))
    return not client.call("member_getPayee", address=address)["isOpen"]


def record_new_keys(client: RpcClient, profile: Profile, calls: tuple[Value, ...]) -> None:
    """Remember the account of each unused key of this folder that a program lets sign for it alone."""
    # Naming a call loads its contract, which a payment does without.
    calls = tuple([call for call in calls if isinstance(call, tuple) and call[0] in _KEY_CONTRACTS])
    for call in filter(None, map(name_call, calls)):
        match [call.arguments[name] for name in _SET_KEYS.get(call.name, ())]:
            case [bytes(account), keys]:
                for name in filter(None, map(profile.name_of_key, _list_sole_keys(keys))):
                    if is_unused(client, profile, name):
                        profile.save_account(name, Address(account))


def _list_sole_keys(argument: Value) -> list[bytes]:
    """List the keys that are enough alone, of a key or a policy as a program writes it: lists have a tag."""
    match argument:
        case bytes(key):
            return [key]
        case (_, 1, (_, *leaves)):
            listed = [leaf for leaf in leaves if isinstance(leaf, tuple)]
            return [key for _list_tag, _leaf_tag, key, *_ in listed if isinstance(key, bytes)]
    return []


def not_opened(profile: Profile, address: Address) -> Refused:
    """Return the refusal for somebody whose account does not exist yet."""
    text = profile.format_address(address)
    failure = Failure(
        _("The co-op has not opened your account yet."),
        _("a new key has no account. ") + KEY_USE_HINT,
        _("give the registrar or a teller this address: ") + text,
        label_of_refusal("ledger.no_account"),
    )
    return Refused(failure)


def not_signer(profile: Profile, name: str, address: Address) -> Refused:
    """Return the refusal for a key that is none of an account."""
    account = profile.format_address(address)
    failure = Failure(
        _("The key {name} does not sign for this account.", name=name),
        _("{account} has other keys: this one was replaced, or is not in effect yet.", account=account),
        _("wait until the recovery is complete, or choose another key with --as: coop key show"),
        "member.other_key",
    )
    return Refused(failure)
