"""The errors of a transaction that a program handles differently: refused, outcome unknown, duplicate."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from typing import TYPE_CHECKING

from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _, join_messages
from node.common.i18n.shared_messages import NOTHING_SIGNED
from protocol.addresses import format_tx_id
from protocol.types import TxId

if TYPE_CHECKING:
    from node.client.receipt import Receipt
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


class RequestFiled(Failure):
    """The calls were filed in the approvals queue, so the workflow that made them ends without their results.

    Attributes:
        request: The number of the request.
        receipt: That of the filing.
        has_run: The request needed nobody else, and its calls have taken effect.
        notes: What a workflow adds for people, such as where it has saved a letter.
        facts: What a workflow adds for programs.
    """

    def __init__(
        self, what: Message, why: Message, request: int, receipt: "Receipt", *, has_run: bool
    ) -> None:
        do = _("list the items with: coop approvals")
        super().__init__(what, why, do, "approvals.filed", Exit.OK if has_run else Exit.MORE_SIGNATURES)
        self.request = request
        self.receipt = receipt
        self.has_run = has_run
        self.notes: list[Message] = []
        self.facts: dict[str, object] = {}


def join_filings(filings: Sequence[RequestFiled]) -> RequestFiled:
    """Return the last filing of a job that took several, with a note that names all."""
    last, numbers = filings[-1], [one.request for one in filings]
    last.facts["requests"] = numbers
    if len(numbers) > 1:
        text = _("This took several requests, and each needs approval: {all}.")
        last.notes.append(text(all=join_messages(map(str, numbers))))
    return last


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
