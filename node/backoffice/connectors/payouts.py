"""How a connector sends a pay-out at most once, whenever it is killed and however many connectors run.

1. It saves a random claim, and has the chain mark the pay-out as sent under that claim.
2. If the chain shows its own claim, it saves a secret path and the stage `sending`. Only then does the
   request leave.
3. Whatever is not a definite answer is `unknown`. The provider is then asked, and nothing is sent again.
"""

from typing import Final

from node.backoffice.connectors.chain import Chain, to_decimal
from node.backoffice.connectors.database import ConnectorBook, Progress, Stage
from node.backoffice.connectors.interface import PayingConnector, Payout, ProviderError, Purpose
from node.backoffice.connectors.work import ConnectorPayout, ConnectorWork
from node.client.json_values import to_hex
from node.common.i18n.message import _
from node.common.log import get_logger
from protocol.contracts.bank.connector_payouts import report_payout
from protocol.contracts.bank.connector_records import PayoutReport
from protocol.contracts.bank.references import format_reference

RESULT_SECONDS: Final = 120
"""A pay-out without a result after so long is unknown."""
ASK_SECONDS: Final = (60, 5 * 60, 15 * 60, 3_600)
"""The delays between questions about a pay-out. The last one repeats."""


class PayoutSender:
    """Takes each pay-out of a linked account one step further."""

    def __init__(self, connector: PayingConnector, book: ConnectorBook, chain: Chain) -> None:
        self._connector, self._book, self._chain = connector, book, chain

    def advance(self, work: ConnectorWork, one: ConnectorPayout, now: int) -> None:
        """Do what is due for a pay-out.

        Raises:
            ProviderError, Refused: it stays as it is, and is tried again.
        """
        payout = Payout(
            one.payout, format_reference("P", one.payout), to_decimal(one.amount, work), one.phone
        )
        if one.state == "ready":
            self._claim_and_send(work.account, payout, now)
            return
        progress = self._book.open_payout(payout.number, Stage.UNKNOWN)
        is_own = to_hex(progress.claim) == one.claim
        if progress.stage is Stage.CLAIMED and is_own and one.phone:
            self._send(payout, now)
        elif progress.stage is Stage.REFUSED:
            self._report(work.account, payout, PayoutReport.FAILED)
        elif progress.stage is not Stage.PAID and _is_in_doubt(progress, is_own, now - one.changed):
            if one.state == "sent":
                self._report(work.account, payout, PayoutReport.UNKNOWN)
            if progress.stage is Stage.SENDING or not progress.questions or now >= progress.ask_at:
                self._ask(payout._replace(destination=""), progress, now)

    def _claim_and_send(self, account: int, payout: Payout, now: int) -> None:
        if not payout.destination:
            raise ProviderError(_("this node's member directory does not have its destination."))
        self._connector.connect()
        claim = self._book.open_payout(payout.number, Stage.CLAIMED).claim
        self._chain.run(report_payout.instruction(account, payout.number, PayoutReport.SENT, claim))
        self._send(payout, now)

    def _send(self, payout: Payout, now: int) -> None:
        book = self._book
        self._connector.connect()
        path = book.make_path(Purpose.SEND, payout, now)
        if not book.move_payout(payout.number, Stage.CLAIMED, Stage.SENDING, 0):
            return
        try:
            outcome = self._connector.send(payout, path)
        except ProviderError:
            book.move_payout(payout.number, Stage.SENDING, Stage.CLAIMED, 0)
            raise
        book.save_outcome(payout.number, outcome, now)
        get_logger("bank").info("payout_sent", payout=payout.number, answer=outcome.status, code=outcome.code)

    def _ask(self, payout: Payout, progress: Progress, now: int) -> None:
        book = self._book
        book.move_payout(payout.number, progress.stage, Stage.UNKNOWN, 0)
        book.note_question(payout.number, now + ASK_SECONDS[min(progress.questions, len(ASK_SECONDS) - 1)])
        self._connector.ask(payout, book.make_path(Purpose.ASK, payout, now))

    def _report(self, account: int, payout: Payout, report: int) -> None:
        self._chain.run(report_payout.instruction(account, payout.number, report, b""))
        get_logger("bank").warning(
            "payout_reported", payout=payout.number, state=PayoutReport.words()[report]
        )


def _is_in_doubt(progress: Progress, is_own: bool, seconds_since_change: int) -> bool:
    """Return whether to stop waiting for a result. Another connector gets time to receive its own."""
    has_no_answer = is_own and progress.stage in (Stage.SENDING, Stage.UNKNOWN)
    return has_no_answer or progress.questions > 0 or seconds_since_change >= RESULT_SECONDS
