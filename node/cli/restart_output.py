"""Steps and output shared by `coopd consensus restart` and `coop board sign-restart`."""

import time
from collections.abc import Callable
from pathlib import Path
from typing import Any, Final

from node.cli.terminal import Terminal
from node.client.describe.validators import SHOWN_TIME_MAX
from node.client.restart_file import describe_restart, list_signing_keys, read_restart, sign_restart
from node.common.files import write_whole
from node.common.i18n.columns import pad
from node.common.i18n.message import Message, _
from node.common.journal.memo_text import format_line
from protocol.chain.restart import Restart
from protocol.crypto import SecretKey

LABELS: Final = {
    "hash": _("hash", "restart record"),
    "height": _("height", "restart record"),
    "time": _("time", "restart record"),
    "block": _("block", "restart record"),
    "stateRoot": _("stateRoot", "restart record"),
    "epoch": _("epoch", "restart record"),
    "protocol": _("protocol", "restart record"),
    "validators": _("validators", "restart record"),
    "skip": _("skip", "restart record"),
    "threshold": _("threshold", "restart record"),
    "approvals": _("signed", "restart record"),
    "ratified": _("ratified", "restart record"),
}


def sign_file(terminal: Terminal, file: Path, wallet: Path, load_key: Callable[[str], SecretKey]) -> None:
    """Show a restart record, and add the signatures of those keys of a directory that it asks for."""
    restart = read_restart(file)
    names = list_signing_keys(restart, wallet)
    terminal.note("\n".join(_list_lines(terminal, describe_restart(restart))))
    terminal.confirm(
        _(
            "Everything after this block is given up. Sign only if the co-operative has decided on "
            "this restart, and each validator's operator has confirmed its hash to you. Sign it?"
        )
    )
    restart = sign_restart(restart, [load_key(name) for name in names])
    write_whole(file, restart.encode())
    then = _("Signed. Pass the file to the next signer.")
    if describe_restart(restart)["ratified"]:
        then = _("Signed and ratified. Send the file to the operators, and publish its hash to all members.")
    show_restart(terminal, restart, then)


def show_restart(terminal: Terminal, restart: Restart, then: Message | None = None) -> None:
    """Show a restart record, and what to do next."""
    shown = describe_restart(restart)
    lines = _list_lines(terminal, shown)
    terminal.show(shown, "\n".join([*lines, terminal.translate(then)] if then else lines))


def _list_lines(terminal: Terminal, shown: dict[str, Any]) -> list[str]:
    values = shown | {"validators": " ".join(map(format_line, shown["validators"]))}
    values["time"] = time.strftime(
        "%Y-%m-%d %H:%M UTC", time.gmtime(min(shown["time"] // 1_000, SHOWN_TIME_MAX))
    )
    return [f"{pad(terminal.translate(label), 11)} {values[name]}" for name, label in LABELS.items()]
