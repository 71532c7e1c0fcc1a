"""Which key signs for which account: an address stays when its keys change."""

from typing import Any, Final

from node.cli.member.member_session import session, tr
from node.client.arguments import read_plain
from node.client.instructions import name_call
from node.client.json_values import to_hex
from node.client.rpc import FIND_KEY, WRONG_KEY, RpcClient
from node.common.failure import Failure, slug_of
from node.common.i18n.message import _
from protocol import crypto
from protocol.codec import Value
from protocol.contracts.policies import address_of_key, list_keys, read_policy
from protocol.types import Address, Hash32, PublicKey

_SET_KEYS: Final = {
    "auth.rotate": ("address", "public_key"),
    "auth.set_policy": ("address", "policy"),
    "recovery.start": ("account", "policy"),
    "recovery.attest": ("account", "policy"),
}
"""Methods that give an account other keys: the arguments that name the account and the keys."""


def label_of_refusal(slug: str) -> str:
    """Return number and slug of a refusal that a node would give, too."""
    from node.common.error_catalog import by_slug

    return f"E{by_slug(slug).number} {slug}"


def list_policy_keys(policy: Any) -> tuple[PublicKey, ...]:
    """List the keys of a policy as JSON-RPC writes it."""
    return list_keys(read_policy(read_plain(policy)))


def is_signer(name: str, address: Address, policy: Any) -> bool:
    """Return whether a key of this folder stands in the policy of an account; None is its first one."""
    key = session.home.keyring.entry(name).public_key
    return address_of_key(key) == address if policy is None else key in list_policy_keys(policy)


def query_is_signer(client: RpcClient, name: str, address: Address) -> bool:
    """Ask whether a key of this folder was given an account, whose policy a gateway may keep private."""
    digest = Hash32(crypto.sha256(b"coop: is this a key of " + address))
    proof = {"digest": to_hex(digest), "signature": to_hex(crypto.sign(session.load_key(name), digest))}
    try:
        client.call(FIND_KEY, address=session.home.format_address(address), **proof)
    except Failure as failure:
        if slug_of(failure) != WRONG_KEY:
            raise
        return False
    return True


def is_unused(client: RpcClient, name: str) -> bool:
    """Return whether a key of this folder acts for no account yet."""
    address = session.home.format_address(session.home.account_of(name))
    return not client.call("member_getPayee", address=address)["isOpen"]


def record_new_keys(client: RpcClient, calls: tuple[Value, ...]) -> None:
    """Remember the account of each unused key of this folder that a program lets sign for it alone."""
    for call in filter(None, map(name_call, calls)):
        match [call.arguments[name] for name in _SET_KEYS.get(call.name, ())]:
            case [bytes(account), keys]:
                for name in filter(None, map(session.home.name_of_key, _list_sole_keys(keys))):
                    if is_unused(client, name):
                        session.home.save_account(name, Address(account))


def _list_sole_keys(argument: Value) -> list[bytes]:
    """List the keys that are enough alone, of a key or a policy as a program writes it: lists have a tag."""
    match argument:
        case bytes(key):
            return [key]
        case (_, 1, (_, *leaves)):
            listed = [leaf for leaf in leaves if isinstance(leaf, tuple)]
            return [key for _list_tag, _leaf_tag, key, *_ in listed if isinstance(key, bytes)]
    return []


def describe_usage() -> str:
    """Say what somebody types whose key was given an older account."""
    return tr("If this key replaces another one: coop key use ACCOUNT")


def not_opened(address: Address) -> Failure:
    """Return the refusal for somebody whose account does not exist yet."""
    text = session.home.format_address(address)
    return Failure(
        _("The co-op has not opened your account yet."),
        _("a new key has no account. ") + describe_usage(),
        _("give the registrar or a cashier this address: ") + text,
        label_of_refusal("ledger.no_account"),
    )


def not_signer(name: str, address: Address) -> Failure:
    """Return the refusal for a key that is none of an account."""
    account = session.home.format_address(address)
    return Failure(
        _("The key {name} does not sign for this account.", name=name),
        _("{account} has other keys: this one was replaced, or is not in effect yet.", account=account),
        _("wait until the recovery is complete, or choose another key with --as: coop key show"),
        "member.other_key",
    )
