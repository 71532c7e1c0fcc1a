"""`coopd consensus restart`: propose, sign, serve, show and apply a restart record."""

from contextlib import closing, suppress
from functools import partial
from pathlib import Path
from typing import Annotated, Literal

from cyclopts import App, Parameter

from node.backoffice.founding.cards import OPERATOR
from node.cli.card_file import load_card
from node.cli.operator.board_signing import open_key
from node.cli.operator.node_card import list_card_settings, write_card
from node.cli.operator.target_node import find_place, read_passphrase
from node.cli.restart_output import show_restart, sign_file
from node.cli.session import session, tr
from node.client.restart_file import read_restart
from node.common.config import Config, load
from node.common.config_editor import edit_settings
from node.common.i18n.message import _
from node.daemon.admin.restart import Choice, apply_restart, check_block, find_own_fault, propose_restart
from node.store.bootstrap import open_store
from node.wallet.keyring import Keyring
from protocol.chain.validators import EngineKind, Validator

restart_app = App(
    name="restart",
    help="Restart the chain on the board's signatures, after a quorum has been permanently lost.",
)


@restart_app.command
def card(*, host: str, port: int | None = None, out: Path = Path()) -> None:
    """Write this node's key card with a fresh consensus key, for the operator who proposes the restart.

    Args:
        host: Host name or address at which other nodes reach this one, such as north.example.
        port: Port on which other nodes reach this one. Default: the port in the settings.
        out: Directory to write the key card to.
    """
    config = _config()
    port = config.listen_port if port is None else port
    written = write_card(config, config.operator, host, port, out, needs_fresh_key=True)
    edit_settings(config.home, list_card_settings(config, written))
    file = out / written.file_name
    text = _("Wrote {file}, which contains no secrets. The proposer of the restart adds: --add {name}")
    session.terminal.show({"file": str(file)}, tr(text, file=file, name=file.name))


@restart_app.command
def propose(
    file: Path,
    /,
    *,
    engine: Literal["raft", "bft"],
    keep: Annotated[tuple[str, ...], Parameter(negative=())] = (),
    add: Annotated[tuple[Path, ...], Parameter(negative=())] = (),
    skip: int | None = None,
    board: Path | None = None,
) -> None:
    """Write an unsigned restart record that follows this stopped node's latest block.

    Args:
        file: File to write the restart record to.
        engine: raft or bft.
        keep: This node's operator, or a current validator that still has its key; may be repeated.
        add: Key card of any other validator, from coopd consensus restart card; may be repeated.
        skip: How many numbers of members, loans, receipts and the like to leave unused. Default: 1,000, and
            one for each minute since the latest block.
        board: Directory of the board's account; needed only if that account has never signed.
    """
    config, cards = _config(), [load_card(path, OPERATOR) for path in add]
    added = [Validator(one.name, one.keys[1], one.key) for one in cards]
    choice = Choice(EngineKind[engine.upper()], keep, tuple(added), skip)
    restart, promises = propose_restart(
        board or find_place().board, config, choice, partial(read_passphrase, config)
    )
    for promise in promises:
        session.terminal.note(tr("Warning: {promise}", promise=promise))
    file.write_bytes(restart.encode())
    text = _(
        "Written to {file}. Compare the latest block on every remaining node: the restart must use the "
        "highest.\nThen each director runs: coop board sign-restart {name}\n"
        "For directors who use a browser, run: coopd consensus restart serve {name}"
    )
    show_restart(session.terminal, restart, text(file=file, name=file.name))


@restart_app.command
def sign(file: Path, /, *, board: Path) -> None:
    """Sign a restart record with the board's keys on this machine.

    Args:
        file: Restart record file; the signatures are added to it.
        board: Directory of the board's keys.
    """
    sign_file(session.terminal, file, board, partial(open_key, Keyring(board / "keys")))


@restart_app.command
def serve(file: Path, /) -> None:
    """Run the gateway of this stopped node, so that directors can sign a restart record in their browsers.

    Args:
        file: Restart record file; each signature is added to it at once.
    """
    from node.gateway.app import run_gateway

    config = _config()
    with closing(open_store(config)) as store:
        check_block(read_restart(file), store)
    session.terminal.note(
        tr("Directors sign at this node's usual address, followed by /staff#restart. Then stop with Ctrl-C.")
    )
    with suppress(KeyboardInterrupt):
        run_gateway(config, file.absolute())
    show_restart(session.terminal, read_restart(file))


@restart_app.command
def show(file: Path, /) -> None:
    """Show the contents of a restart record, who has signed it and whether it has enough signatures.

    Args:
        file: File to read.
    """
    restart, config = read_restart(file), _config()
    if restart.record.compute_hash() not in config.restarts and (
        why := find_own_fault(config, restart.record)
    ):
        session.terminal.warn(tr("Tell the directors not to sign this restart: {why}", why=why))
    show_restart(session.terminal, restart)


@restart_app.command
def apply(file: Path, /, *, accept: str) -> None:
    """Restart the chain on this stopped node.

    Args:
        file: Restart record file.
        accept: Hash of the restart record, as published by the co-operative.
    """
    restart = read_restart(file)
    apply_restart(_config(), restart, accept)
    show_restart(
        session.terminal,
        restart,
        _("The chain has been restarted here by social recovery. Next: coopd run"),
    )


def _config() -> Config:
    return load(session.home)
