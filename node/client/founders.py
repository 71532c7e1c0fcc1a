"""The founding account: where it is, whose keys sign for it today, and what they are called."""

import re
from typing import Any, Final, NamedTuple

import msgspec

from node.client.json_values import from_hex
from node.client.lookups import try_asking
from node.client.profile import Profile
from node.client.rpc import NOT_YOURS, RpcClient
from node.common.failure import Failure, slug_of
from node.common.i18n.message import _
from node.common.parsing import read_json_file
from protocol.codec import Value
from protocol.contracts.policies import LeafTag
from protocol.contracts.restrictions import CONTROLS_ID
from protocol.types import PublicKey

BOARD_CONTACT: Final = "board"
FOUNDERS_FILE: Final = f"account-{BOARD_CONTACT}.json"
"""In the profile of everybody who accepted the founding."""


class BoardAccount(msgspec.Struct, frozen=True):
    """The first policy of a shared account: so many of these keys decide.

    Args:
        names: on the key card of each key, if the account comes from a founding.
    """

    threshold: int
    keys: list[str]
    names: list[str] = []


class Signers(NamedTuple):
    """Keys of equal weight, of which so many decide."""

    threshold: int
    keys: tuple[PublicKey, ...]

    @property
    def policy(self) -> Value:
        """Return them as a key policy."""
        return (self.threshold, tuple([(LeafTag.KEY, key, 1) for key in self.keys]))


def read_signers(policy: Any) -> Signers | None:
    """Read a policy as JSON-RPC writes it; None unless it consists of keys of equal weight."""
    match policy:
        case [int(threshold), list(leaves)]:
            keys = tuple(filter(None, map(_read_key, leaves)))
            return Signers(threshold, keys) if len(keys) == len(leaves) else None
    return None


def _read_key(leaf: Any) -> PublicKey | None:
    match leaf:
        case [LeafTag.KEY, str(key), 1] if re.fullmatch("0x[0-9a-f]{66}", key):
            return PublicKey(from_hex(key))
    return None


def fetch_signers(rpc: RpcClient, account: str) -> Signers | None:
    """Ask who signs for an account today; None if the gateway does not say, or as `read_signers`."""
    return read_signers((try_asking(rpc, "auth_account", address=account).get("value") or {}).get("policy"))


def fetch_board(rpc: RpcClient) -> dict[str, Any] | None:
    """Return the answer of `controls_board`; None on a chain without internal control.

    Raises:
        Failure: board.outsider: the caller is neither a member nor an officer.
    """
    if all(one["contract"] != CONTROLS_ID for one in rpc.call("registry_versions")["value"]):
        return None
    try:
        return dict(rpc.call("controls_board")["value"])
    except Failure as failure:
        if slug_of(failure) != NOT_YOURS:
            raise
        raise Failure(
            _("This command is for members and officers."),
            _("you are neither; a founder's office ends when a board is elected."),
            _("ask a director or a member to run it"),
            "board.outsider",
        ) from None


def find_founding_account(rpc: RpcClient, profile: Profile) -> str | None:
    """Return the address of the founding account. Without internal control, only a contact names it."""
    board = try_asking(rpc, "controls_board").get("value")
    founding: str | None = board["founding"] if board else profile.contacts().get(BOARD_CONTACT)
    return founding


def read_founder_names(profile: Profile) -> dict[str, PublicKey]:
    """Return the keys of the first directors by the names on their key cards, if the profile has them."""
    file = profile.path / FOUNDERS_FILE
    if not file.exists():
        return {}
    saved = read_json_file(file, BoardAccount)
    return {name: PublicKey(bytes.fromhex(key)) for name, key in zip(saved.names, saved.keys, strict=False)}
