"""The errors of a transaction that a program handles differently: refused, outcome unknown, duplicate."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING

from node.common.failure import Exit, Failure, slug_of
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from protocol.addresses import format_tx_id
from protocol.types import TxId

if TYPE_CHECKING:
    from protocol.errors import Reason


class Refused(Failure):
    """The transaction was refused or has failed, and none of its calls took effect.

    Attributes:
        code: The number of the error in the error reference, or None if it has none.
        slug: The name of the error, such as `ledger.funds`.
        rule: The rule of a contract that was broken, or None if the transaction never reached a contract.
        limit: What the rule allows. Amounts are in minor units.
        actual: What the transaction asked for, or what the rule found.
    """

    def __init__(self, failure: Failure, reason: "Reason | None" = None) -> None:
        super().__init__(failure.what, failure.why, failure.do, failure.label, failure.exit_code)
        number = failure.label.rpartition(" ")[0].removeprefix("E")
        self.code = int(number) if number.isdecimal() else None
        self.slug = slug_of(failure)
        self.rule = None if reason is None else reason.rule
        self.limit = None if reason is None else reason.limit
        self.actual = None if reason is None else reason.actual


class OutcomeUnknown(Failure):
    """The transaction was sent and may have taken effect. Call `Client.resend`; never sign it again.

    Attributes:
        tx_id: The ID of the transaction, which stays in the outbox.
    """

    def __init__(self, cause: Failure, tx_id: TxId, do: Message) -> None:
        super().__init__(cause.what, cause.why, do, cause.label, Exit.UNKNOWN, is_applied_unknown=True)
        self.tx_id = tx_id


class Duplicate(Failure):
    """An identical transaction is in the outbox, so nothing was signed. Call `Client.resend` for that one.

    Attributes:
        tx_id: The ID of the earlier transaction.
    """

    def __init__(self, tx_id: TxId) -> None:
        super().__init__(
            NOTHING_SIGNED,
            _("the identical transaction {ref} has no receipt yet.", ref=format_tx_id(tx_id)),
            _("resend that transaction, or allow the duplicate explicitly"),
            "member.duplicate",
        )
        self.tx_id = tx_id


@contextmanager
def refusals() -> Iterator[None]:
    """Raise a gateway's definite refusal of a transaction as `Refused`."""
    try:
        yield
    except Failure as failure:
        if failure.is_applied_unknown or failure.exit_code is Exit.UNREACHABLE:
            raise
        raise Refused(failure) from None


def label_of_refusal(slug: str) -> str:
    """Return the number and the name of an error that a node would report, too."""
    from node.common.error_catalog import by_slug

    return f"E{by_slug(slug).number} {slug}"
