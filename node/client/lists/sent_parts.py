"""What has been signed of a list, kept on disk before it is sent, so that no payment is signed twice.

A list is known by its payer, its currency and its reference, and not by its file, which may be saved again,
sorted or corrected. Its folder holds each signed part as the outbox would, but for good. A part leaves the
folder only when it can never be executed.
"""

import fcntl
from collections import Counter
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from typing import Any, Final

from node.client.context import Context
from node.client.errors import Refused
from node.client.instructions import list_calls
from node.client.outbox import Outbox, TxStatus, Unanswered
from node.client.submit import resend
from node.common.errors import disk_errors
from node.common.failure import Failure
from node.common.files import sync, write_whole
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from protocol import codec, crypto
from protocol.types import Address

FOLDER: Final = "lists"
_UNFINISHED: Final = "unfinished-"
"""With the hash of the payments, the name of a file that holds the reference while they are being paid."""


class SentParts(Outbox):
    """The signed parts of one list. A part that `is_told` has been paid."""

    def __init__(self, context: Context, payer: Address, asset: int, reference: bytes) -> None:
        self._context, self._reference = context, reference
        self._payer = (context.genesis.compute_hash(), payer, asset)
        name = crypto.sha256(codec.encode((self._payer, reference))).hex()[:32]
        super().__init__(context.profile, context.profile.path / FOLDER / name)

    def list_parts(self) -> list[Unanswered]:
        """List the parts that have been paid or may still be, the oldest first."""
        return sorted(self._list(), key=lambda one: one.record.height)

    def count_payments(self) -> Counter[tuple[Address, int]]:
        """Count the payments of those parts by payee and amount."""
        calls: list[Any] = [list_calls(part.signed.tx.program)[0] for part in self._list()]
        lists = [arguments[2][1:] for *__, arguments in calls]
        return Counter((payee, amount) for rows in lists for __, payee, amount in rows)

    def settle(self, *, may_send: bool) -> None:
        """Find out what became of the parts without a receipt.

        Args:
            may_send: send a part that is still open again, byte for byte. Otherwise it stays open.

        Raises:
            OutcomeUnknown: a part may still take effect.
        """
        for part in self.list_parts():
            if part.record.is_told or (
                not may_send and part.fetch_status(self._context.rpc) is TxStatus.OPEN
            ):
                continue
            try:
                resend(self._context, part)
            except Refused:
                self.remove(part.signed.id)
            else:
                self.mark_told(part)

    @contextmanager
    def lock(self) -> Iterator[None]:
        """Keep other programs from this list.

        Raises:
            Failure: list.busy.
            OperationError: member.disk.
        """
        with ExitStack() as held:
            with disk_errors("member.disk", _("save the signed transaction")):
                for folder in (self._folder.parent, self._folder):
                    folder.mkdir(mode=0o700, exist_ok=True)
                    sync(folder.parent)
                file = held.enter_context((self._folder / "lock").open("w"))
            try:
                fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                raise Failure(
                    NOTHING_SIGNED,
                    _("another program is paying this list now."),
                    _("wait for it to end"),
                    "list.busy",
                ) from None
            yield

    @property
    def is_unfinished(self) -> bool:
        """Return whether paying has begun and nobody has been told that it is complete."""
        return any(self._folder.glob(f"{_UNFINISHED}*"))

    def begin(self, payments: Counter[tuple[Address, int]]) -> None:
        """Record that these payments are being made."""
        with disk_errors("member.disk", _("save the signed transaction")):
            write_whole(self._folder / self._name(payments), self._reference)

    def finish(self) -> None:
        """Record that the list has been paid."""
        for file in self._folder.glob(f"{_UNFINISHED}*"):
            file.unlink()

    def find_other_reference(self, payments: Counter[tuple[Address, int]]) -> str | None:
        """Return another reference under which the same payments have been begun and not finished."""
        for file in self._folder.parent.glob(f"*/{self._name(payments)}"):
            if file.parent != self._folder and any(file.parent.glob("*.json")):
                return file.read_text("utf-8", "replace")
        return None

    def _name(self, payments: Counter[tuple[Address, int]]) -> str:
        content = codec.encode((self._payer, tuple(sorted(payments.elements()))))
        return _UNFINISHED + crypto.sha256(content).hex()[:32]
