"""`coopd top`: the whole network on one screen, as the node on this machine knows it.

What it shows of other nodes comes from certificates, votes and what they say of themselves; no other gateway
is asked. Nothing needs colour to be understood.
"""

import select
import sys
import termios
import time
import tty
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any, Final, NamedTuple

from rich.console import Console, Group, RenderableType
from rich.live import Live
from rich.table import Table
from rich.text import Text

from node.cli.operator.node_roles import name_role
from node.cli.operator.status import fetch_network, fetch_status, list_warnings, node_json, status_json
from node.cli.session import session
from node.common.errors import OperationError
from node.common.failure import Failure
from node.common.i18n.message import Translator
from node.common.i18n.translation import translate
from node.common.ipc.messages import BlockState, Network, NodeState, Status

REFRESH_SECONDS: Final = 1.0
RATE_SECONDS: Final = 60
"""Blocks that are no older count for the transactions a second."""

BLOCKS_SHOWN_MAX: Final = 40
OTHER_COLUMNS_WIDTH: Final = 58
"""What the table takes beside the signatures of the last blocks."""

SIGNED_COLUMN_WIDTH: Final = 11
WIDE: Final = 100
"""From this width on there is room for the newest block that each one signed."""

NAME_WIDTH: Final = 14
PROPOSED: Final = "P"
SIGNED: Final = "+"
UNSEEN: Final = "."


class NetworkStatus(NamedTuple):
    """What a node said of itself and of the network at one moment."""

    status: Status
    network: Network
    now_ms: int


def top(*, once: bool = False) -> None:
    """Show a live view of all the network's operators: heights, roles, recent block signers and warnings.

    Args:
        once: Print the status once and exit, which is also the behaviour without a terminal or with --json.
    """
    picture = take_picture()
    if once or session.terminal.json or not sys.stdout.isatty():
        console = Console(width=None if sys.stdout.isatty() else 80, highlight=False)
        with console.capture() as text:
            console.print(draw(picture, console.width, session.terminal.language))
        session.terminal.show(picture_json(picture), text.get())
        return
    _watch(Console(highlight=False), picture)


def take_picture() -> NetworkStatus:
    """Ask the node on this machine.

    Raises:
        OperationError: ipc.unreachable.
        Failure: the node is of an older release.
    """
    return NetworkStatus(fetch_status(), fetch_network(), time.time_ns() // 1_000_000)


def picture_json(picture: NetworkStatus) -> dict[str, Any]:
    """Return what `coopd top --json` prints."""
    return {
        "status": status_json(picture.status),
        "transactions_per_second": round(compute_rate(picture.network.blocks, picture.now_ms), 2),
        "nodes": [node_json(node) for node in picture.network.nodes],
        "blocks": [
            {
                "height": block.height,
                "time_ms": block.time_ms,
                "transactions": block.transactions,
                "proposer": block.proposer,
                "signers": list(block.signers),
            }
            for block in picture.network.blocks
        ],
    }


def compute_rate(blocks: Sequence[BlockState], now_ms: int) -> float:
    """Return the transactions a second of the last minute, or of the known blocks when it had more."""
    if not blocks:
        return 0.0
    now_ms = max(now_ms, blocks[-1].time_ms)  # the clocks of a development chain may be ahead
    recent = [block for block in blocks if block.time_ms > now_ms - RATE_SECONDS * 1_000]
    if len(recent) < len(blocks):
        return sum(block.transactions for block in recent) / RATE_SECONDS
    # All are recent: the first one opens the time in which the others were made.
    seconds = max(now_ms - blocks[0].time_ms, 1_000) / 1_000
    return sum(block.transactions for block in blocks[1:]) / seconds


def mark_blocks(operator: str, blocks: Sequence[BlockState]) -> str:
    """Return one mark a block: an operator proposed it, signed it, or stands in no certificate of it."""
    return "".join(
        PROPOSED if operator == block.proposer else SIGNED if operator in block.signers else UNSEEN
        for block in blocks
    )


def draw(picture: NetworkStatus, width: int, language: str) -> RenderableType:
    """Draw a picture for a terminal of so many columns."""
    tr = Translator(language)
    status, network, now_ms = picture
    is_wide = width >= WIDE
    room = width - OTHER_COLUMNS_WIDTH - SIGNED_COLUMN_WIDTH * is_wide
    count = min(max(room, 0), BLOCKS_SHOWN_MAX)
    blocks = network.blocks[-count:] if count else ()
    table = Table(box=None, pad_edge=False, padding=(0, 2, 0, 0), header_style="bold")
    table.add_column(tr("operator"), no_wrap=True, max_width=NAME_WIDTH, overflow="ellipsis")
    table.add_column(tr("role", "top"), no_wrap=True)
    table.add_column(tr("height", "top"), no_wrap=True, justify="right")
    if is_wide:
        table.add_column(tr("signed"), no_wrap=True, justify="right")
    table.add_column(tr("rtt ms"), no_wrap=True, justify="right")
    table.add_column(tr("version"), no_wrap=True, max_width=10, overflow="ellipsis")
    table.add_column(tr("last blocks"), no_wrap=True, overflow="crop")
    for node in network.nodes:
        signed = (_number(node.signed_height),) if is_wide else ()
        name, role, height, *rest = _cells(node, tr)
        table.add_row(name, role, height, *signed, *rest, mark_blocks(node.operator, blocks))
    age = max(now_ms - status.time_ms, 0) // 1_000 if status.time_ms else 0
    figures = tr(
        "{height:,} blocks   {rate:.1f} tx/s   {waiting:,} waiting   last block {age:,} s ago",
        height=status.height,
        rate=compute_rate(network.blocks, now_ms),
        waiting=status.mempool_txs,
        age=age,
    )
    if status.protocol == "bft":
        place = tr("epoch {epoch}, round {view}", epoch=status.epoch, view=status.view)
    else:
        place = tr("epoch {epoch}, term {view}", epoch=status.epoch, view=status.view)
    name, condition = (
        status.operator or "node",
        tr("ready") if status.ready else tr("not ready"),
    )
    lines = [
        Text.assemble((f"{name}   {condition}", "bold"), f"   {status.protocol.upper()}   {place}"),
        Text(figures),
        Text(),
    ]
    legend = Text(tr("P proposed   + signed   . in no certificate"), "dim")
    warnings = [Text(f"! {text}", "yellow") for text in list_warnings(status, language)]
    return Group(*lines, table, Text(), legend, *warnings)


def _cells(node: NodeState, tr: Translator) -> tuple[str, ...]:
    return (
        node.operator or node.node_key.hex()[:12],
        tr(name_role(node.role)) if node.is_connected else tr("away"),
        _number(node.height),
        f"{node.rtt_us / 1_000:.1f}" if node.rtt_us else "-",
        node.program or (tr("older") if node.is_connected else "-"),
    )


def _number(height: int) -> str:
    return f"{height:,}" if height else "-"


def _watch(console: Any, picture: NetworkStatus) -> None:
    """Draw anew each second until somebody types q."""
    language = session.terminal.language
    tr = Translator(language)
    hint = Text(tr("q ends"), "dim")
    trouble = Text()
    with _keys() as typed, Live(console=console, screen=True, auto_refresh=False) as live:
        while True:
            live.update(Group(draw(picture, console.width, language), trouble, hint), refresh=True)
            if typed(REFRESH_SECONDS) in ("q", "Q", "\x1b"):
                return
            try:
                picture, trouble = take_picture(), Text()
            except (OperationError, Failure) as failure:
                # The node may be starting anew: the last picture stays.
                said = translate(failure.what, language)
                trouble = Text(f"! {said}", "bold")


@contextmanager
def _keys() -> Iterator[Callable[[float], str]]:
    """Read single keys while it lasts; what it gives waits so many seconds and returns "" without one."""
    if not sys.stdin.isatty():

        def wait(seconds: float) -> str:
            time.sleep(seconds)
            return ""

        yield wait
        return
    before = termios.tcgetattr(sys.stdin)
    tty.setcbreak(sys.stdin)

    def read(seconds: float) -> str:
        ready, _, _ = select.select([sys.stdin], [], [], seconds)
        return sys.stdin.read(1) if ready else ""

    try:
        yield read
    finally:
        termios.tcsetattr(sys.stdin, termios.TCSADRAIN, before)
