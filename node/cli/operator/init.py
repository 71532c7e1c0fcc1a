"""`coopd init`: the data folder of a node, with its settings, keys and token, and without a chain."""

import secrets
from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path

from node.cli.session import session, tr
from node.common.config import CONFIG_FILE, CONSENSUS_KEY, NODE_KEY, Config, load, render
from node.common.failure import Failure
from node.common.files import write_whole
from node.common.i18n.message import _
from node.common.parsing import read_file
from node.wallet.keyring import Keyring
from protocol.chain.genesis import GENESIS_BYTES_MAX
from protocol.crypto import SecretKey


def init(*, name: str = "", genesis: Path | None = None) -> None:
    """Create the data directory, with the settings, node key, consensus key and gateway token.

    Args:
        name: Name of the operator.
        genesis: The chain's genesis file, which is copied into the data directory.
    """
    config = load(session.home)
    if (config.home / CONFIG_FILE).exists():
        raise Failure(
            _("Nothing was created: the directory is already set up."),
            _("{path} exists.", path=config.home / CONFIG_FILE),
            _("start the node: coopd run"),
            "init.exists",
        )
    document = None if genesis is None else read_file(genesis, GENESIS_BYTES_MAX)
    keys = make_node_folder(replace(config, operator=name))
    if document is not None:
        config.genesis_path.write_bytes(document)
    following = (
        tr("Next: coopd run")
        if genesis is not None
        else tr(
            "Next: found a co-operative: coopd found\n      or take part in founding one: coopd found card\n "
            "     or add this node to one: coopd join"
        )
    )
    session.terminal.show(
        {"home": str(config.home), "keys": keys},
        tr("Created {home}\n", home=config.home)
        + "".join(tr("  {label:<10} key {key}\n", label=label, key=key) for label, key in keys.items())
        + following,
    )


def make_node_folder(config: Config, drawn: Mapping[str, SecretKey] | None = None) -> dict[str, str]:
    """Make settings, keys, signing record and token; returns the public keys by name.

    Args:
        drawn: the secret keys by name, when they are there already.
    """
    from node.daemon.consensus.consensus_keys import read_kept_passphrase
    from node.daemon.consensus.signer import Signer

    passphrase = read_kept_passphrase(config)
    config.home.mkdir(mode=0o700, parents=True, exist_ok=True)
    ring = Keyring(config.keys_path)
    keys = drawn or generate_node_keys()
    entries = [ring.save(name, keys[name], passphrase) for name in (NODE_KEY, CONSENSUS_KEY)]
    Signer.create(config.guard_path, entries[1].public_key)
    make_token(config)
    write_whole(config.home / CONFIG_FILE, render(config).encode())
    return {entry.name: entry.public_key.hex() for entry in entries}


def generate_node_keys() -> dict[str, SecretKey]:
    """Draw the two secret keys of a node."""
    return {name: SecretKey(secrets.token_bytes(32)) for name in (NODE_KEY, CONSENSUS_KEY)}


def make_token(config: Config) -> Path:
    """Make a new token for the gateway."""
    config.home.mkdir(mode=0o700, parents=True, exist_ok=True)
    write_whole(config.token_path, secrets.token_urlsafe(32).encode() + b"\n")
    return config.token_path
