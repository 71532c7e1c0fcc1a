"""`coopd join`: set up a new node for a co-op that is already running."""

from pathlib import Path
from typing import Annotated, Any

from cyclopts import Parameter

from node.backoffice.founding import texts
from node.backoffice.founding.ceremony import save_folder
from node.backoffice.founding.genesis import FOUNDING_FOLDER
from node.backoffice.founding.problems import FoundingRefused
from node.backoffice.joining import Network, fetch_network, read_network
from node.cli.found_output import failure_of_founding
from node.cli.operator.init import make_node_folder
from node.cli.operator.node_card import check_card_fields, list_card_settings, write_card
from node.cli.operator.peers import describe_card
from node.cli.prompts import prompt_for
from node.cli.session import session, tr
from node.common.config import CONFIG_FILE, NODE_KEY, Config, load, merge
from node.common.config_editor import edit_settings
from node.common.errors import disk_errors
from node.common.failure import Exit, Failure
from node.common.files import write_whole
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_WRITTEN
from node.wallet.keyring import Keyring


def join(
    source: str,
    /,
    *,
    host: str,
    name: str = "",
    port: int | None = None,
    number: str | None = None,
    accept_restart: Annotated[tuple[str, ...], Parameter(negative=())] = (),
    out: Path = Path(),
) -> None:
    """Set up this node as an observer of a running co-op, and write its key card for the other operators.

    It creates the keys, saves the genesis file and lists the validators as peers. It is safe to repeat.

    Args:
        source: Address of an operator's gateway, such as https://north.example, or a founding directory.
        host: Host name or address at which other nodes reach this one, such as north.example.
        name: Name of the operator. Default: the name given to `coopd init`.
        port: Port on which other nodes reach this one. Default: the port in the settings.
        number: Genesis fingerprint, as you heard it on the phone. If omitted, you are asked for it.
        accept_restart: Hash of a restart of the chain, as the board published it; repeat for each restart.
        out: Directory to write the key card to.
    """
    config = load(session.home)
    name, port = name or config.operator, config.listen_port if port is None else port
    check_card_fields(name, host, port)
    restarts = list(dict.fromkeys((*config.accepted_restarts, *accept_restart)))
    settings: dict[str, Any] = {"accepted_restarts": restarts} if accept_restart else {}
    merge(config, settings, "--accept-restart")
    network = _find_network(source, number, restarts)
    _check_may_join(config, network, name)
    if not (config.home / CONFIG_FILE).exists():
        make_node_folder(config)
    card = write_card(config, name, host, port, out)
    peers = {peer.node_key: peer for peer in (*network.peers, *config.peers) if peer.node_key != card.key}
    if network.founding is not None:
        save_folder(Path(source), network.founding, config.home / FOUNDING_FOLDER)
    if not config.page_name:
        settings["page_name"] = network.page_name
    edit_settings(
        config.home, {**settings, **list_card_settings(config, card), "peers": list(peers.values())}
    )
    with disk_errors("config.disk", _("write {file}", file=config.genesis_path)):
        write_whole(config.genesis_path, network.genesis.encode())
    names, file = sorted(peer.operator for peer in peers.values()), out / card.file_name
    lines = [
        tr(
            "{home} is set up for {chain}, with the peers {names}.",
            home=config.home,
            chain=network.genesis.name,
            names=", ".join(names),
        ),
        describe_card(card, file),
        tr("Next: coopd run"),
    ]
    value = {"home": str(config.home), "peers": names, "file": str(file), "fingerprint": card.fingerprint}
    session.terminal.show(value, "\n".join(lines))


def _find_network(source: str, number: str | None, restarts: list[str]) -> Network:
    terminal = session.terminal
    if "://" not in source and not Path(source).is_dir():
        raise Failure(
            NOTHING_WRITTEN,
            _("{source} is neither a directory nor an address that begins with https://.", source=source),
            _("give the address of an operator's gateway, or a copy of the founding directory"),
            "cli.usage",
            Exit.USAGE,
        )
    number = prompt_for(terminal, "--number", tr(texts.ASK_FINGERPRINT), str, number)
    if "://" in source:
        return fetch_network(source, number, restarts, terminal.language)
    try:
        return read_network(Path(source), number)
    except FoundingRefused as refused:
        raise failure_of_founding(refused) from None


def _check_may_join(config: Config, network: Network, name: str) -> None:
    if config.genesis_path.exists() and config.genesis_path.read_bytes() != network.genesis.encode():
        raise Failure(
            NOTHING_WRITTEN,
            _("{genesis_path} is the genesis file of a different chain.", genesis_path=config.genesis_path),
            _("choose a new data directory with --home"),
            "join.other_chain",
        )
    ring = Keyring(config.keys_path)
    own = ring.entry(NODE_KEY).public_key if NODE_KEY in ring.names() else None
    if any(peer.operator == name and peer.node_key != own for peer in network.peers):
        raise Failure(
            NOTHING_WRITTEN,
            _("a validator with another key is already called {name}.", name=name),
            _("choose another --name; to bring back a lost node, restore its backup instead"),
            "join.name_taken",
        )
