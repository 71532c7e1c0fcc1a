"""Links that sign a browser in to the demo's back office. Anybody can compute their keys."""

import hashlib
from contextlib import closing
from typing import Final, NamedTuple

from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat, PublicFormat

from node.client.arguments import read_plain
from node.client.json_values import to_hex
from node.client.rpc import RpcClient
from node.client.transactions import build_transaction, read_clock, send, sign_transaction
from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.demo_bank import CLERK
from node.devtools.localnet.demo_coop import BOARD, CREDIT, SUPERVISOR, TREASURERS
from node.devtools.localnet.demo_genesis import demo_address, demo_key
from protocol import p256
from protocol.addresses import HRP_TEST, format_address
from protocol.contracts import auth
from protocol.contracts.policies import LeafTag
from protocol.crypto import public_key_of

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
_GAS: Final = 50_000
_WAIT_MS: Final = 30_000


class StaffLink(NamedTuple):
    """The link of one officer."""

    office: str
    name: str
    url: str


def make_staff_links(net: LocalNet) -> list[StaffLink]:
    """Add a browser key to the account of each officer who lacks it, and return the links with those keys."""
    node, links = net.state.nodes[0], []
    with closing(RpcClient(node.url)) as client:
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
        call = auth.set_policy.instruction(own, (1, (*leaves, leaf)))
        tx = build_transaction(net.genesis, own, (call,), _GAS, read_clock(client, net.genesis))
        receipt = send(client, sign_transaction(net.genesis, tx, demo_key(name)), _WAIT_MS)
        assert receipt["ok"], receipt["reason"]
