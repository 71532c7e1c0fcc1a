"""`coopd peers`: the other nodes to which this one connects."""

from pathlib import Path
from typing import Any

from cyclopts import App

from node.backoffice.founding.cards import OPERATOR, Card
from node.backoffice.joining import to_peer
from node.cli.card_file import load_card
from node.cli.operator.node_card import write_card
from node.cli.operator.settings import describe_reload, find_node_home, reload_node
from node.cli.session import session, tr
from node.common.config import NODE_KEY, Config, load
from node.common.config_editor import edit_settings
from node.common.errors import OperationError
from node.common.failure import Failure
from node.common.fingerprint import compute_founding_number
from node.common.i18n.message import Message, _
from node.common.ipc.messages import AskPeers, Peers, PeerState
from node.common.ipc.request import send_request
from node.wallet.keyring import Keyring
from protocol.chain.genesis import decode_genesis

peers_app = App(name="peers", help="List, add or remove the other nodes to which this one connects.")


@peers_app.default
@peers_app.command(name="ls")
def list_peers() -> None:
    """List the peers and whether they are connected, with the genesis fingerprint that a new node needs."""
    config = load(find_node_home())
    live = _ask_peers(config)
    rows: dict[bytes, dict[str, Any]] = {
        peer.node_key: {"operator": peer.operator, "address": f"{peer.host}:{peer.port}"}
        for peer in config.peers
    }
    for key, state in (live or {}).items():
        rows.setdefault(key, {"operator": state.operator, "address": state.address})
    for key, row in rows.items():
        row.update(nodeKey=key.hex(), connected=None if live is None else key in live and live[key].connected)
    listed = sorted(rows.values(), key=lambda row: row["operator"])
    states = {True: tr("connected"), False: tr("disconnected"), None: ""}
    unknown = tr("validator, no address")
    lines = [
        f"{one['operator']:<10} {one['address'] or unknown:<30} {states[one['connected']]}".rstrip()
        for one in listed
    ]
    lines = lines or [tr("This node has no peers.")]
    number = None
    if config.genesis_path.exists():
        number = compute_founding_number(decode_genesis(config.genesis_path.read_bytes()).compute_hash())
        lines.append(tr("genesis fingerprint {number}", number=number))
    session.terminal.show({"peers": listed, "number": number}, "\n".join(lines))


@peers_app.command
def add(card: Path, /) -> None:
    """Add a node from its key card, or update its address, and reload. A peer can read the whole ledger.

    Args:
        card: Key card of the node, as `coopd join` or `coopd peers card` wrote it.
    """
    config, found = load(find_node_home()), load_card(card, OPERATOR)
    if found.key == Keyring(config.keys_path).entry(NODE_KEY).public_key:
        why = _("{path} is the key card of this node.", path=card)
        raise _refuse(why, _("send it to the other operators"), "peers.own_card")
    others = [peer for peer in config.peers if peer.node_key != found.key]
    if found.name in (config.operator, *(peer.operator for peer in others)):
        why = _("a node with another key is already called {name}.", name=found.name)
        do = _("ask for a key card with another name, or first remove the old node: coopd peers remove")
        raise _refuse(why, do, "peers.name_taken")
    address = f"{found.host}:{found.port}"
    session.terminal.note(
        tr(
            "{name} at {address}\n  card fingerprint {fingerprint}",
            name=found.name,
            address=address,
            fingerprint=found.fingerprint,
        )
    )
    session.terminal.confirm(
        _("This node will be able to read the whole ledger. Has its operator confirmed the fingerprint?")
    )
    edit_settings(config.home, {"peers": [*others, to_peer(found)]})
    is_reloaded = reload_node(config)
    lines = [tr("{name} is now a peer.", name=found.name), describe_reload(is_reloaded=is_reloaded)]
    value = {"operator": found.name, "address": address, "fingerprint": found.fingerprint}
    session.terminal.show({**value, "reloaded": is_reloaded}, "\n".join(lines))


@peers_app.command
def remove(name: str, /) -> None:
    """Remove a peer, and reload. A validator can still connect until the board has removed it, too.

    Args:
        name: Name of its operator.
    """
    config = load(find_node_home())
    named = [peer for peer in config.peers if peer.operator == name]
    if len(named) != 1:
        why = _("{count} peers are called {name}.", count=len(named), name=name)
        do = _("give each its own name in coopd.toml") if named else _("list the peers: coopd peers")
        raise _refuse(why, do, "peers.unknown")
    edit_settings(config.home, {"peers": [peer for peer in config.peers if peer not in named]})
    is_reloaded = reload_node(config)
    lines = [tr("Removed the peer {name}.", name=name), describe_reload(is_reloaded=is_reloaded)]
    if named[0].node_key in (_ask_peers(config) or {}):
        lines.append(
            tr(
                "{name} is still a validator, so it can still connect. The board must remove it, too.",
                name=name,
            )
        )
    session.terminal.show({"operator": name, "reloaded": is_reloaded}, "\n".join(lines))


@peers_app.command(name="card")
def write_own_card(*, host: str, port: int | None = None, out: Path = Path()) -> None:
    """Write this node's key card again, for a node that lacks it or after a change of address.

    Args:
        host: Host name or address at which other nodes reach this one, such as north.example.
        port: Port on which other nodes reach this one. Default: the port in the settings.
        out: Directory to write the key card to.
    """
    config = load(find_node_home())
    card = write_card(config, config.operator, host, config.listen_port if port is None else port, out)
    file = out / card.file_name
    session.terminal.show({"file": str(file), "fingerprint": card.fingerprint}, describe_card(card, file))


def describe_card(card: Card, file: Path) -> str:
    """Say what to do with the card that was written."""
    return tr(
        "Wrote {file}, which contains no secrets. Each other operator runs: coopd peers add {name}\n"
        "  card fingerprint {fingerprint}",
        file=file,
        name=file.name,
        fingerprint=card.fingerprint,
    )


def _ask_peers(config: Config) -> dict[bytes, PeerState] | None:
    """Return the peers and validators of the running node by key; None if it does not answer."""
    try:
        answer = send_request(config.socket_path, AskPeers())
    except OperationError:
        return None
    assert isinstance(answer, Peers)
    return {peer.node_key: peer for peer in answer.peers}


def _refuse(why: Message, do: Message, slug: str) -> Failure:
    return Failure(_("The peers are unchanged."), why, do, slug)
