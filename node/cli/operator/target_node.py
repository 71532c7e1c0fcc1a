"""Find the node that an operator's command addresses, and the keys that it signs with.

A folder is that of one node, or that of a local cluster; without one it is the node of this user, else the
local cluster of this user. It knows folders and addresses, not what is asked there.
"""

import os
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING

from node.cli.session import session
from node.client.rpc import RpcClient
from node.common.config import (
    CONFIG_FILE,
    CONSENSUS_KEY,
    NODE_KEY,
    Config,
    find_home,
    find_user_data,
    load,
    read_token,
)
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.wallet.home import BOARD_FILE, FOUNDER_FOLDER, find_wallet
from node.wallet.keyring import Keyring
from protocol.chain.genesis import Genesis, decode_genesis
from protocol.crypto import SecretKey

if TYPE_CHECKING:
    from node.daemon.admin.readiness import LocalNode
    from node.daemon.consensus.consensus_keys import OwnKeys

BOARD_FOLDER = "board"


@dataclass(frozen=True, slots=True)
class TargetNode:
    """A node, or the nodes of a local cluster.

    Args:
        configs: of the nodes that are meant, one or more.
        board: folder of the keys that decide a change of epoch.
    """

    configs: tuple[Config, ...]
    board: Path

    @property
    def genesis(self) -> Genesis:
        """Return the founding document."""
        return decode_genesis(self.configs[0].genesis_path.read_bytes())

    @property
    def wallet(self) -> Path:
        """Return the folder of `coop` that signs unless another is named: the founder's, else the user's."""
        founder = self.configs[0].home / FOUNDER_FOLDER
        return founder if founder.exists() else find_wallet()

    def client(self) -> RpcClient:
        """Return a connection to the first gateway that answers.

        Raises:
            Failure: none does.
        """
        failure: Failure | None = None
        for config in self.configs:
            client = client_of(config)
            try:
                client.call("node_getStatus")
            except Failure as silence:
                if silence.exit_code is not Exit.UNREACHABLE:
                    raise
                failure = silence
            else:
                return client
        assert failure is not None, "a place has a node"
        raise failure


def client_of(config: Config) -> RpcClient:
    """Return a connection to the gateway of a node of this machine."""
    host = "127.0.0.1" if config.gateway_host in ("0.0.0.0", "::") else config.gateway_host
    try:
        token = read_token(config.token_path)
    except OSError:
        token = None
    return _OwnGateway(f"http://{host}:{config.gateway_port}", token, session.terminal.language)


class _OwnGateway(RpcClient):
    """The gateway of a node of this machine: when it is silent, its operator starts it."""

    when_silent = _(
        "start the node: coopd run, or systemctl start coopd; if it is already running: coopd health"
    )


def localnet_home() -> Path:
    """Return the folder of the local cluster: --home, COOPD_LOCALNET, or the default one."""
    return session.home.expanduser().absolute() if session.home else default_localnet_home()


def default_localnet_home() -> Path:
    """Return the directory of the local cluster when --home is not given."""
    usual = find_user_data("coopd") / "localnet"
    return Path(os.environ.get("COOPD_LOCALNET") or usual).expanduser().absolute()


def find_place() -> TargetNode:
    """Find what --home means, or what there is without it.

    Raises:
        Failure: there is no node.
        OperationError: those of the configuration.
    """
    home = (session.home or find_home("coopd")).expanduser().absolute()
    cluster = home if session.home is not None else localnet_home()
    if (home / CONFIG_FILE).exists():
        usual = home.parent / BOARD_FOLDER
        boards = [one for one in (home / FOUNDER_FOLDER, usual, find_wallet()) if (one / BOARD_FILE).exists()]
        return TargetNode((load(home),), boards[0] if boards else usual)
    from node.devtools.localnet.cluster import STATE_FILE, LocalNet

    if (cluster / STATE_FILE).exists():
        net = LocalNet.open(cluster)
        return TargetNode(tuple(load(Path(n.home), environ={}) for n in net.state.nodes), net.board_home)
    raise Failure(
        _("There is no node here."),
        _("neither {home} nor {cluster} contains a node.", home=home, cluster=cluster),
        _("specify its directory with --home, or create a node: coopd init, or coopd localnet up"),
        "cli.no_node",
        Exit.USAGE,
    )


def open_node(config: Config) -> "LocalNode":
    """Return a node of this machine; its passphrase is asked for when a key is needed."""
    from node.daemon.admin.readiness import LocalNode

    return LocalNode(config, client_of(config), lambda: read_passphrase(config))


def own_keys(config: Config) -> "OwnKeys":
    """Open the folder of a node's consensus keys; asks for the passphrase when they are sealed."""
    from node.daemon.consensus.consensus_keys import OwnKeys

    return OwnKeys(config, lambda: read_passphrase(config))


def own_secrets(config: Config) -> "dict[str, SecretKey]":
    """Open the two keys of a node; asks for the passphrase when they are sealed."""
    passphrase = read_passphrase(config)
    return {name: Keyring(config.keys_path).load(name, passphrase) for name in (NODE_KEY, CONSENSUS_KEY)}


def read_passphrase(config: Config) -> str | None:
    """Return the passphrase of a node's keys: of its file, or typed; None when they lie open."""
    from node.daemon.consensus.consensus_keys import read_kept_passphrase

    if not Keyring(config.keys_path).entry(NODE_KEY).encrypted:
        return None
    kept = read_kept_passphrase(config)
    if kept is not None:
        return kept
    return session.terminal.secret(_("passphrase for the keys of {operator}", operator=config.operator))
