"""`coopd consensus restart`: propose, sign, show and apply a restart record."""

from pathlib import Path
from typing import Annotated, Any, Final, Literal

from cyclopts import App, Parameter

from node.cli.operator.board_signing import open_key
from node.cli.operator.target_node import find_place
from node.cli.session import session, tr
from node.common.config import Config, load
from node.common.files import write_whole
from node.common.i18n.columns import pad
from node.common.i18n.message import _
from node.daemon.admin.restart import (
    apply_restart,
    describe_restart,
    list_signing_keys,
    propose_restart,
    read_restart,
    sign_restart,
)
from node.wallet.keyring import Keyring
from protocol.chain.restart import (
    Restart,
)
from protocol.chain.validators import EngineKind

restart_app = App(
    name="restart",
    help="Restart the chain with the remaining validators after a quorum has been permanently lost.",
)

LABELS: Final = {
    "hash": _("hash", "restart record"),
    "height": _("height", "restart record"),
    "block": _("block", "restart record"),
    "stateRoot": _("stateRoot", "restart record"),
    "epoch": _("epoch", "restart record"),
    "protocol": _("protocol", "restart record"),
    "validators": _("validators", "restart record"),
    "threshold": _("threshold", "restart record"),
    "signed": _("signed", "restart record"),
    "missing": _("missing", "restart record"),
    "unsound": _("unsound", "restart record"),
    "ratified": _("ratified", "restart record"),
}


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
        board: Directory of the board's account; not needed once the founders have handed over to directors.
    """
    restart, promises = propose_restart(
        board or find_place().board, _config(), EngineKind[engine.upper()], keep
    )
    for promise in promises:
        session.terminal.note(tr("Warning: {promise}", promise=promise))
    file.write_bytes(restart.encode())
    _show(
        restart,
        tr(
            "Written to {file}. Compare the latest block on every remaining node: the restart must use the "
            "highest.",
            file=file,
        ),
    )


@restart_app.command
def sign(file: Path, /, *, board: Path) -> None:
    """Sign a restart record with the board's keys on this machine.

    Args:
        file: Restart record file; the signatures are added to it.
        board: Directory of the board's keys.
    """
    restart = read_restart(file)
    names = list_signing_keys(restart, board)
    session.terminal.note("\n".join(_lines(describe_restart(restart))))
    session.terminal.confirm(_("Sign only if the co-operative has decided on this restart. Sign it?"))
    restart = sign_restart(restart, [open_key(Keyring(board / "keys"), name) for name in names])
    write_whole(file, restart.encode())
    _show(
        restart,
        tr("Signed. Once it is ratified, publish the file and its hash to all members and operators."),
    )


@restart_app.command
def show(file: Path, /) -> None:
    """Show the contents of a restart record, who has signed it and whether it has enough signatures.

    Args:
        file: File to read.
    """
    _show(read_restart(file), "")


@restart_app.command
def apply(file: Path, /, *, accept: str) -> None:
    """Restart the chain on this stopped node.

    Args:
        file: Restart record file.
        accept: Hash of the restart record, as published by the co-operative.
    """
    restart = read_restart(file)
    apply_restart(_config(), restart, accept)
    _show(
        restart,
        tr("The chain has been restarted here by social recovery. Next: coopd run"),
    )


def _config() -> Config:
    return load(session.home)


def _show(restart: Restart, then: str) -> None:
    shown = describe_restart(restart)
    session.terminal.show(shown, "\n".join([*_lines(shown), then]))


def _lines(shown: dict[str, Any]) -> list[str]:
    return [
        f"{pad(tr(LABELS[name]), 11)} {' '.join(value) if isinstance(value, list) else value}"
        for name, value in shown.items()
    ]
