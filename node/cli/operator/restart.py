"""`coopd consensus restart`: propose, sign, show and apply a restart record."""

from functools import partial
from pathlib import Path
from typing import Annotated, Literal

from cyclopts import App, Parameter

from node.cli.operator.board_signing import open_key
from node.cli.operator.target_node import find_place
from node.cli.restart_output import show_restart, sign_file
from node.cli.session import session, tr
from node.client.restart_file import read_restart
from node.common.config import Config, load
from node.common.i18n.message import _
from node.daemon.admin.restart import apply_restart, propose_restart
from node.wallet.keyring import Keyring
from protocol.chain.validators import EngineKind

restart_app = App(
    name="restart",
    help="Restart the chain with the remaining validators after a quorum has been permanently lost.",
)


@restart_app.command
def propose(
    file: Path,
    /,
    *,
    engine: Literal["raft", "bft"],
    keep: Annotated[tuple[str, ...], Parameter(negative=())],
    board: Path | None = None,
) -> None:
    """Write an unsigned restart record that follows this stopped node's latest block.

    Args:
        file: File to write the restart record to.
        engine: raft or bft.
        keep: Operator from the current epoch that continues as a validator; may be repeated.
        board: Directory of the board's account; needed only if that account has never signed.
    """
    restart, promises = propose_restart(
        board or find_place().board, _config(), EngineKind[engine.upper()], keep
    )
    for promise in promises:
        session.terminal.note(tr("Warning: {promise}", promise=promise))
    file.write_bytes(restart.encode())
    text = _(
        "Written to {file}. Compare the latest block on every remaining node: the restart must use the "
        "highest.\nThen each director runs: coop board sign-restart {name}"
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
def show(file: Path, /) -> None:
    """Show the contents of a restart record, who has signed it and whether it has enough signatures.

    Args:
        file: File to read.
    """
    show_restart(session.terminal, read_restart(file))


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
