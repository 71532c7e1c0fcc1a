"""The list of stalled work, as `coop jobs` and `coopd jobs` both show it."""

from typing import Any

from node.cli.terminal import Terminal
from node.client.rpc import RpcClient
from node.common.i18n.message import Translator
from node.common.journal.memo_text import format_line


def show_stalled(terminal: Terminal, client: RpcClient) -> None:
    """Ask a gateway for the stalled work, and show each item with its last error."""
    tr = Translator(terminal.language)
    items: list[dict[str, Any]] = client.call("sched_listStalled")
    lines = [
        format_line(
            tr("{text} (last error: {error})", text=item["text"], error=item["error"])
            if item["error"]
            else item["text"]
        )
        for item in items
    ]
    if any(item["job"] for item in items):
        lines.append(tr("Once the cause is removed, a director runs: coop jobs retry NUMBER"))
    terminal.show(items, "\n".join(lines) or tr("No job has stalled."))
