"""How a workflow, such as an enrolment or a ballot, sends its transactions."""

from collections.abc import Callable
from typing import Any

from node.client.account import Account, Prepared
from node.client.errors import Refused
from node.client.receipt import Receipt
from node.common.i18n.message import Message
from protocol.chain.transaction import SignedTransaction
from protocol.codec import Value


class Sender:
    """Sends the transactions of an account without asking. A subclass may ask for confirmation first.

    Args:
        dry_run: Only simulate. A workflow then signs, saves and destroys nothing.
        files_requests: File calls that need the approval of other officers, instead of raising `Refused`.
    """

    def __init__(self, account: Account, *, dry_run: bool = False, files_requests: bool = False) -> None:
        self.files_requests = files_requests
        self.account = account
        self.dry_run = dry_run

    def send(
        self, *calls: Value, save: Callable[[], None] | None = None, summary: Message | None = None
    ) -> dict[str, Any] | None:
        """Submit calls as one transaction and return its receipt as JSON-RPC writes it, or None in a dry run.

        Args:
            save: Saves what must survive a lost answer. It is called after signing and before sending.
            summary: What a person should know before agreeing, in place of a description of the calls.

        Raises:
            Refused, OutcomeUnknown, Duplicate: as `Prepared.submit`.
            RequestFiled: the calls wait in the approvals queue; `save` has been called.
        """
        if self.dry_run:
            self.account.simulate(*calls)
            return None
        try:
            prepared = self.account.prepare(*calls)
        except Refused as refusal:
            if not self.files_requests:
                raise
            from node.client.filing import prepare_filing, report_filing  # It loads most contracts.

            filing = prepare_filing(self.account, calls, refusal)
            raise report_filing(self.account, _submit(filing.prepared, save)) from None
        return _to_json(_submit(prepared, save))

    def countersign(self, partial: SignedTransaction) -> dict[str, Any] | None:
        """Add the account's signature to a transaction and submit it; a dry run returns None at once."""
        return None if self.dry_run else _to_json(self.account.countersign(partial))


def _submit(prepared: Prepared, save: Callable[[], None] | None) -> Receipt:
    prepared.sign()
    if save is not None:
        save()
    return prepared.submit()


def _to_json(receipt: Receipt) -> dict[str, Any]:
    return {**receipt.json, "proven": receipt.proof is not None, "file": receipt.file and str(receipt.file)}
