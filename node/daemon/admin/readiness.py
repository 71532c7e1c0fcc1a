"""Declare on the chain that a node is ready to take part in a future epoch."""

from collections.abc import Callable
from typing import Any, Final, NamedTuple

from node.client.board import send_call
from node.client.rpc import RpcClient
from node.common.config import NODE_KEY, VERSION, Config
from node.common.failure import Failure
from node.common.i18n.message import _
from node.daemon.consensus.consensus_keys import OwnKey, OwnKeys
from node.wallet.keyring import Keyring
from protocol import crypto
from protocol.chain.genesis import decode_genesis
from protocol.chain.validators import EngineKind
from protocol.codec import Value
from protocol.contracts.policies import address_of_key
from protocol.contracts.registry import epochs
from protocol.contracts.registry.epochs import compute_ready_digest
from protocol.crypto import SecretKey

LAG_BLOCKS_MAX: Final = 10
"""Further behind, a node is still catching up."""


class LocalNode(NamedTuple):
    """A node on this machine, with a connection to its gateway.

    Args:
        read_passphrase: returns the passphrase of its keys, or None if they are not encrypted.
    """

    config: Config
    client: RpcClient
    read_passphrase: Callable[[], str | None]

    def open_keys(self) -> OwnKeys:
        """Open the directory of its consensus keys."""
        return OwnKeys(self.config, self.read_passphrase)


def report_ready(local: LocalNode, key: OwnKey | None = None) -> dict[str, Any]:
    """Say that a node could take part in a next epoch, under the key that it signs with, or under another.

    Raises:
        Failure: it lags, has no key that may sign, or it is refused.
    """
    config, client = local.config, local.client
    status = client.call("node_getStatus")
    if status["targetHeight"] - status["height"] > LAG_BLOCKS_MAX:
        raise Failure(
            _("{operator} was not declared ready: it is too far behind.", operator=config.operator),
            _(
                "rule: a node must be at most {most} blocks behind to be ready; it is at block {height:,} of "
                "{target_height:,}.",
                most=LAG_BLOCKS_MAX,
                height=status["height"],
                target_height=status["targetHeight"],
            ),
            _("wait until it has caught up: coopd status"),
            "registry.not_synced",
        )
    ring = Keyring(config.keys_path)
    node = ring.load(NODE_KEY, local.read_passphrase())
    keys = local.open_keys()
    key = key or _choose_key(config, keys, client)
    public_key = key.public_key
    call = make_declaration(node, keys.load(key), config.operator, int(status["height"]))
    genesis = decode_genesis(config.genesis_path.read_bytes())
    address = address_of_key(node.public_key)
    receipt = send_call(client, genesis, address, call, node)
    return {"operator": config.operator, "height": receipt["height"], "consensusKey": "0x" + public_key.hex()}


def make_declaration(node: SecretKey, consensus: SecretKey, operator: str, height: int) -> Value:
    """Return the call by which a node that has the chain up to a height declares a consensus key ready."""
    proof = crypto.sign(consensus, compute_ready_digest(node.public_key, consensus.public_key))
    said = (operator, f"coopd {VERSION}", sum(EngineKind), height)
    return epochs.ready.instruction(
        address_of_key(node.public_key), node.public_key, consensus.public_key, proof, *said
    )


def _choose_key(config: Config, keys: OwnKeys, client: RpcClient) -> OwnKey:
    """Return the key with which a node signs now, else the newest one that may sign."""
    running = {one["consensusKey"] for one in client.call("chain_getMigration")["epoch"]["validators"]}
    usable = [key for key in keys.list() if key.may_sign]
    signing = [key for key in usable if "0x" + key.public_key.hex() in running]
    if not usable:
        raise Failure(
            _(
                "{operator} was not declared ready: it has no consensus key that is allowed to sign.",
                operator=config.operator,
            ),
            _("rule: a key whose signing state has been lost can no longer sign."),
            _("give it a new key: coopd validator rotate", "validator"),
            "sign_state.missing",
        )
    return (signing or usable)[-1]
