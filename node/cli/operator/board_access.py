"""Sign and send a call for the board: by a resolution, or without internal control as any director."""

from contextlib import closing
from pathlib import Path
from typing import Any

from node.cli.operator.board_signing import load_board, load_council, send_as_council
from node.cli.operator.target_node import TargetNode
from node.cli.operator.wallet_keys import open_wallet_key
from node.client.board import BoardSigner, read_council, send_call
from node.client.client import trust_gateway
from node.client.resolutions import fetch_sitting_board
from node.common.parsing import find_name
from node.store.store import Store
from node.wallet.home import BOARD_FILE
from node.wallet.keyring import Keyring
from protocol.addresses import choose_hrp, format_address
from protocol.codec import Value
from protocol.contracts import auth
from protocol.contracts.members.records import BOARD
from protocol.contracts.policies import KeyLeaf, read_policy
from protocol.vm.view import View


def send_as_board(place: TargetNode, wallet: Path | None, key: str | None, call: Value) -> dict[str, Any]:
    """Return the receipt. Where the board's account needs more keys, propose the call to them and exit.

    Raises:
        Failure: there is no key, or the chain refuses.
    """
    client, genesis = place.client(), place.genesis
    if fetch_sitting_board(trust_gateway(client, genesis)) is not None:
        folder = wallet or (place.wallet if key else None)
        return send_as_council(client, genesis, load_board(place, folder, key, role=BOARD), call)
    if wallet is None and key is None and (place.board / BOARD_FILE).exists():
        address = format_address(read_council(place.board).address, choose_hrp(genesis.is_dev))
        if BOARD in client.call("auth_roles", address=address)["value"]:
            return send_as_council(
                client, genesis, load_council(place.board, trust_gateway(client, genesis)), call
            )
    with closing(Store.open(place.configs[0].store_path, readonly=True)) as store, store.view() as state:
        council = _find_council(View(state), Keyring((wallet or place.wallet) / "keys"), key)
    if council is not None:
        return send_as_council(client, genesis, council, call)
    _, actor, secret = open_wallet_key(place, wallet, key)
    return send_call(client, genesis, actor, call, secret)


def _find_council(view: View, ring: Keyring, key: str | None) -> BoardSigner | None:
    """Return an account of several keys that holds the office, if the named key, or any, is one of them."""
    own = [name for name in ring.names() if key is None or name == find_name(key, ring.names())]
    for address, role in (auth.ROLES.parts(row_key) for row_key, _ in auth.ROLES.scan(view)):
        kept = auth.POLICIES.get(view, auth.POLICIES.key(address)) if role == BOARD else None
        if kept is None:
            continue
        policy = read_policy(kept.policy)
        keys = [leaf.key for leaf in policy.leaves if isinstance(leaf, KeyLeaf)]
        names = tuple(name for name in own if ring.entry(name).public_key in keys)[: policy.threshold]
        if names and len(keys) > 1:
            return BoardSigner(kept.policy, policy.threshold, len(policy.leaves), ring, names, address)
    return None
