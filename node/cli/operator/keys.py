"""`coopd keys`: the keys of this node, their passphrase, and the gateway token.

Every key is opened before any is written, and each is written whole. So a crash leaves some keys in the new
form and some in the old one, and the same command, given again, brings them all to the new one.
"""

from pathlib import Path

from cyclopts import App

from node.cli.operator.init import make_token
from node.cli.operator.target_node import read_passphrase
from node.cli.session import session, tr
from node.common.config import CONFIG_FILE, CONSENSUS_KEY, NODE_KEY, Config, load
from node.common.errors import OperationError
from node.common.i18n.message import _
from node.wallet.keyring import Keyring
from protocol.addresses import choose_hrp, format_address
from protocol.chain.genesis import decode_genesis
from protocol.contracts.policies import address_of_key
from protocol.crypto import SecretKey
from protocol.types import PublicKey

keys_app = App(name="keys", help="Manage this node's keys.")


@keys_app.command(name="show")
def keys_show() -> None:
    """Show this node's public keys and account address."""
    config = load(session.home)
    ring = Keyring(config.keys_path)
    entries = [ring.entry(name) for name in ring.names()]
    shown = {entry.name: entry.public_key.hex() for entry in entries}
    unsealed = tr("   unencrypted", "keys")
    lines = [f"{e.name:<10} {e.public_key.hex()}{'' if e.encrypted else unsealed}" for e in entries]
    if NODE_KEY in shown:
        shown["address"] = _address_of(config, ring.entry(NODE_KEY).public_key)
        lines += [
            f"{'address':<10} {shown['address']}",
            tr("The account with that address pays for `coopd validator ready`."),
        ]
    session.terminal.show(shown, "\n".join(lines) or tr("no keys yet: coopd init"))


@keys_app.command(name="encrypt")
def keys_seal(*, new_passphrase: Path | None = None) -> None:
    """Encrypt this node's keys with a passphrase, or change the passphrase.

    Unencrypted keys are encrypted with the passphrase that the node reads at start-up (the passphrase_file
    setting). If there is no such file, or you are changing the passphrase, you are asked for the new one.

    Args:
        new_passphrase: File to read the new passphrase from, instead of asking for it.
    """
    from node.daemon.consensus.consensus_keys import read_kept_passphrase, read_passphrase_file

    config = load(session.home)
    old, kept = read_passphrase(config), read_kept_passphrase(config)
    if new_passphrase is not None:
        new = read_passphrase_file(new_passphrase)
    else:
        new = kept if old is None and kept is not None else session.terminal.new_passphrase()
    names = _rewrite(config, (new, old), new)
    session.terminal.show({"sealed": names}, tr("Encrypted: {names}", names=", ".join(names)))
    if kept is None:
        session.terminal.note(
            tr(
                "The node needs the passphrase when it starts. Write it to a file with mode 0600, and "
                'specify that file\nin {path}: passphrase_file = "FILE"',
                path=config.home / CONFIG_FILE,
            )
        )
    elif kept != new:
        session.terminal.note(
            tr(
                "Write the new passphrase to {path}: the node will read it from there when it next starts.",
                path=config.passphrase_file,
            )
        )


@keys_app.command(name="decrypt")
def keys_unseal() -> None:
    """Decrypt this node's keys permanently, so that anyone who can read the files can sign."""
    config = load(session.home)
    old = read_passphrase(config)
    session.terminal.confirm(
        _("Store the keys unencrypted, so that anyone who can read the files can sign with them?")
    )
    names = _rewrite(config, (old,), None)
    session.terminal.show({"unsealed": names}, tr("Decrypted: {names}", names=", ".join(names)))


@keys_app.command(name="token")
def keys_token() -> None:
    """Generate a new gateway token; the old one stops working when the gateway restarts."""
    path = make_token(load(session.home))
    session.terminal.show({"file": str(path)}, tr("The token is in {path}", path=path))


@keys_app.command(name="adopt")
def keys_adopt(*, after: int) -> None:
    """Initialise the signing state for this consensus key; no other copy of the key may be in use.

    Args:
        after: Latest block height of the network; nothing at or below it will be signed.
    """
    from node.daemon.consensus.signer import Signer

    config = load(session.home)
    session.terminal.confirm(_("Are you sure that no other copy of this key is running anywhere?"))
    Signer.create(config.guard_path, Keyring(config.keys_path).entry(CONSENSUS_KEY).public_key, after)
    session.terminal.show(
        {"after": after},
        tr("This node will only sign above height {after:,}", after=after),
    )


def _rewrite(config: Config, known: tuple[str | None, ...], passphrase: str | None) -> list[str]:
    """Bring all keys of a node under one passphrase, or under none; return their names.

    Raises:
        OperationError: key.wrong_passphrase and others; nothing was written then.
    """
    rings = (Keyring(config.keys_path), Keyring(config.consensus_path))
    opened = [(ring, name, _open(ring, name, known)) for ring in rings for name in ring.names()]
    # Who opens the keys asks for a passphrase when the node key is sealed: so that is the first one to be
    # sealed, and the last one to lie open.
    opened.sort(key=lambda key: (key[1] == NODE_KEY) is (passphrase is None))
    for ring, name, secret in opened:
        ring.replace(name, secret, passphrase)
    return [name for _, name, _ in opened]


def _open(ring: Keyring, name: str, known: tuple[str | None, ...]) -> SecretKey:
    """Open a key by the first passphrase that fits."""
    *others, last = known
    for passphrase in others:
        try:
            return ring.load(name, passphrase)
        except OperationError as failure:
            if failure.slug != "key.wrong_passphrase":
                raise
    return ring.load(name, last)


def _address_of(config: Config, public_key: PublicKey) -> str:
    """Return the address of a key on the chain of this node; as on a real one when it has none yet."""
    path = config.genesis_path
    is_dev = path.exists() and decode_genesis(path.read_bytes()).is_dev
    return format_address(address_of_key(public_key), choose_hrp(is_dev))
