"""The key card of this node, which tells other operators its keys and address."""

from datetime import UTC, datetime
from pathlib import Path
from typing import Any, Final

from node.backoffice.founding.cards import OPERATOR, Card, format_card, is_host, is_name
from node.cli.operator.target_node import read_passphrase
from node.common.config import CONFIG_FILE, CONSENSUS_KEY, NODE_KEY, Config, is_loopback
from node.common.errors import disk_errors
from node.common.failure import Exit, Failure
from node.common.files import write_whole
from node.common.i18n.message import _
from node.wallet.keyring import Keyring

ANY_ADDRESS: Final = "0.0.0.0"


def check_card_fields(name: str, host: str, port: int) -> None:
    """Check that a name and an address can be on a card.

    Raises:
        Failure: found.card.
    """
    if not is_name(name) or not is_host(host) or not 1 <= port <= 65_535:
        raise Failure(
            _("No key card was written."),
            _(
                "{name!r} at {host!r}, port {port}: a name must be a single word using only a-z, 0-9, - and "
                "_.",
                name=name,
                host=host,
                port=port,
            ),
            _("for example: --name north --host north.example --port 9400"),
            "found.card",
            Exit.USAGE,
        )


def write_card(
    config: Config, name: str, host: str, port: int, out: Path, *, needs_fresh_key: bool = False
) -> Card:
    """Write the card of this node, with one of its consensus keys, into a directory.

    Raises:
        Failure: it has no keys yet, or name or host cannot be on a card.
    """
    from node.daemon.consensus.consensus_keys import OwnKeys

    if not (config.home / CONFIG_FILE).exists():
        raise Failure(
            _("No key card was written: this node has no keys yet."),
            _("{home} is not set up.", home=config.home),
            _("set it up first: coopd init --name north"),
            "found.no_node",
            Exit.USAGE,
        )
    check_card_fields(name, host, port)
    passphrase, ring = read_passphrase(config), Keyring(config.keys_path)
    keys = OwnKeys(config, lambda: passphrase)
    node = ring.load(NODE_KEY, passphrase)
    usable = [keys.find_fresh() or keys.create()] if needs_fresh_key else keys.list()
    consensus = keys.load(usable[-1]) if usable else ring.load(CONSENSUS_KEY, passphrase)
    made = datetime.now(UTC).date().isoformat()
    card = Card(name, OPERATOR, node.public_key, made, consensus.public_key, host, port)
    file = out / card.file_name
    with disk_errors("found.disk", _("write {file}", file=file)):
        write_whole(file, format_card(card, (node, consensus)).encode())
    return card


def list_card_settings(config: Config, card: Card) -> dict[str, Any]:
    """Return the settings with which this node can be reached where its card says."""
    settings = {"operator": card.name, "listen_port": card.port}
    if is_loopback(config.listen_host) and not is_loopback(card.host):
        settings["listen_host"] = ANY_ADDRESS
    return settings
