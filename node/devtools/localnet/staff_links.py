"""Links that sign a browser in to the demo's back office. Anybody can compute their keys."""

import hashlib
from contextlib import closing
from dataclasses import replace
from typing import Final, NamedTuple

from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat, PublicFormat

from node.client.json_values import read_plain, to_hex
from node.client.officer_keys import fetch_officer_keys
from node.client.rpc import RpcClient
from node.client.transactions import build_transaction, read_clock, send
from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.demo_bank import CLERK
from node.devtools.localnet.demo_coop import BOARD, CREDIT, SUPERVISOR, TREASURERS
from node.devtools.localnet.demo_genesis import BOARD as FOUNDERS
from node.devtools.localnet.demo_genesis import board_policy, demo_address, demo_key
from protocol import p256
from protocol.addresses import HRP_TEST, format_address
from protocol.chain.transaction import SignedTransaction, assemble, compute_tx_id, make_signature
from protocol.codec import Value
from protocol.contracts import auth
from protocol.contracts.controls.keys import change_keys
from protocol.contracts.policies import LeafTag, compute_address
from protocol.crypto import public_key_of
from protocol.vm.program import acted_by

_VILLAGE: Final = (
    ("cashier", "till"),
    ("cashier", "desk"),
    ("registrar", "ren"),
    ("loan_officer", "lou"),
    *[("credit", name) for name in CREDIT[:2]],
    *[("treasurer", name) for name in TREASURERS[:2]],
    ("bookkeeper", CLERK),
    ("board", BOARD[0]),
    ("supervisors", SUPERVISOR),
    ("custodian", "bank"),
    ("auditor", "audit"),
)
"""Two of those who approve each other's work. The treasurers are directors too."""
_GAS: Final = 100_000
_WAIT_MS: Final = 30_000


class StaffLink(NamedTuple):
    """The link of one officer."""

    office: str
    name: str
    url: str


def make_staff_links(net: LocalNet) -> list[StaffLink]:
    """Add a browser key to the account of each officer who lacks it, and return the links with those keys."""
    node, links = net.state.nodes[0], []
    with closing(node.connect()) as client:
        for office, name in _VILLAGE if net.state.scenario == "village" else _VILLAGE[:1]:
            address, (key, secret) = format_address(demo_address(name), HRP_TEST), _derive_browser_key(name)
            _add_key(net, client, name, key)
            links.append(
                StaffLink(office, name, f"{node.page}staff#demo/{address}/{to_hex(key)}/{to_hex(secret)}")
            )
    return links


def _derive_browser_key(name: str) -> tuple[bytes, bytes]:
    """Return the public key as the chain names it, and the secret one in PKCS #8."""
    number = int.from_bytes(hashlib.sha256(b"coopd public demo browser key " + name.encode()).digest())
    secret = ec.derive_private_key(number % (p256.ORDER - 1) + 1, ec.SECP256R1())
    point = secret.public_key().public_bytes(Encoding.X962, PublicFormat.CompressedPoint)
    key = bytes([p256.SCHEME_DEVICE << 4 | point[0]]) + point[1:]
    return key, secret.private_bytes(Encoding.DER, PrivateFormat.PKCS8, NoEncryption())


def _add_key(net: LocalNet, client: RpcClient, name: str, key: bytes) -> None:
    own, leaf = demo_address(name), (LeafTag.KEY, key, 1)
    policy = client.call("auth_account", address=format_address(own, HRP_TEST))["value"]["policy"]
    first = (LeafTag.KEY, public_key_of(demo_key(name)), 1)
    leaves = [first] if policy is None else list(map(read_plain, policy[1]))
    if leaf not in leaves:
        receipt = send(client, _sign_change(net, client, name, (1, (*leaves, leaf))), _WAIT_MS)
        assert receipt["ok"], receipt["reason"]


def _sign_change(net: LocalNet, client: RpcClient, name: str, policy: Value) -> SignedTransaction:
    """Sign an officer's change of keys, together with those who must confirm it."""
    own, board = demo_address(name), compute_address(board_policy())
    signers, call = {own: [name]}, auth.set_policy.instruction(own, policy)
    if fetch_officer_keys(client, format_address(own, HRP_TEST)):
        call = change_keys.instruction(own, policy)
        directors = {demo_address(one): [one] for one in BOARD[:3]}
        signers |= directors if net.state.scenario == "village" else {board: list(FOUNDERS)}
    actors, genesis = tuple(sorted(signers)), net.genesis
    tx = build_transaction(
        genesis, own, (acted_by(actors.index(own), call),), _GAS, read_clock(client, genesis)
    )
    tx = replace(tx, actors=actors, payer=actors.index(own))
    tx_id = compute_tx_id(tx.encode(), genesis.compute_hash())
    signatures = [
        make_signature(demo_key(one), tx_id, at) for at, actor in enumerate(actors) for one in signers[actor]
    ]
    reveals = ((actors.index(board), board_policy()),) if board in actors else ()
    return assemble(tx, genesis.compute_hash(), tuple(signatures), reveals)
