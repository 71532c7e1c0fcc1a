"""What the workflows of `node.client` and `node.backoffice` need from a terminal: confirmations and keys."""

from collections.abc import Callable, Iterator
from typing import Any

from node.cli.member.actions import act, show_receipt
from node.cli.member.actor import countersign, open_actor
from node.cli.member.member_session import session, tr
from node.client.sender import Sender
from node.common.i18n.message import Message
from protocol.chain.transaction import SignedTransaction
from protocol.codec import Value
from protocol.crypto import SecretKey


class TerminalSender(Sender):
    """Sends as the account of this run, after describing each transaction and asking for confirmation.

    Args:
        shows_receipts: Show each receipt at once, before the workflow continues.

    Attributes:
        receipt: That of the latest transaction or simulation. It is empty before the first.
    """

    def __init__(self, *, dry_run: bool, shows_receipts: bool = False) -> None:
        self.actor = open_actor()
        super().__init__(self.actor.signer, dry_run=dry_run)
        self.receipt: dict[str, Any] = {}
        self._shows_receipts = shows_receipts

    def send(
        self, *calls: Value, save: Callable[[], None] | None = None, summary: Message | None = None
    ) -> dict[str, Any] | None:
        """Submit calls under the options of this run, or simulate them."""
        said = "" if summary is None else tr(summary)
        self._record(act(self.actor, calls, dry_run=self.dry_run, keep=save, said=said))
        return None if self.dry_run else self.receipt

    def countersign(self, partial: SignedTransaction) -> dict[str, Any] | None:
        """Ask for confirmation, countersign and submit."""
        if self.dry_run:
            return None
        self._record(countersign(self.actor, partial))
        return self.receipt

    def show_receipt(self) -> None:
        """Show the latest receipt."""
        show_receipt(self.receipt, self.actor.words)

    def _record(self, receipt: dict[str, Any]) -> None:
        self.receipt = receipt
        if self._shows_receipts:
            self.show_receipt()


def open_keys() -> Iterator[SecretKey]:
    """Open the key of this run and then the account's other keys, asking for each passphrase when needed."""
    yield session.load_key(session.me().name)
    yield from session.load_other_keys()
