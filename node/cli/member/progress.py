"""Show the progress of the transactions that `coop` sends."""

from collections.abc import Callable

from node.client.context import Observer
from node.common.i18n.message import Message, _


class Progress(Observer):
    """Passes a note to `show` at each step, and calls `mark_sent` before a transaction leaves the machine."""

    def __init__(self, show: Callable[[Message], None], mark_sent: Callable[[], None]) -> None:
        self._show, self._mark_sent = show, mark_sent

    def on_sending(self, ref: str) -> None:
        """Show that the command waits for a block."""
        self._mark_sent()
        self._show(_("sent      {ref}  waiting", ref=ref))

    def on_unverified(self, ref: str, height: int) -> None:
        """Show what the node claims, ahead of the error about its proof."""
        self._show(
            _(
                "the node reports {ref} as committed at height {height:,}, but there is a problem with its "
                "receipt:",
                ref=ref,
                height=height,
            )
        )
