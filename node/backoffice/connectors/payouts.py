"""How a connector sends a pay-out at most once, whenever it is killed and however many connectors run.

1. It saves a random claim, and has the chain mark the pay-out as sent under that claim.
2. If the chain shows its own claim, it saves a secret path and the stage `sending`. Only then does the
   request leave.
3. Whatever is not a definite answer is `unknown`. The provider is then asked, and nothing is sent again.

The next pay-out waits for the result of the last, so a failure of the service affects only one of them.
Questions are asked one at a time too, since each of them carries the password.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final, TypeAlias

from node.backoffice.connectors.chain import Chain, describe_refusal, to_decimal
from node.backoffice.connectors.database import ConnectorBook, Progress, Service, Stage
from node.backoffice.connectors.interface import (
    Outcome,
    PayingConnector,
    Payout,
    ProviderError,
    Purpose,
    Status,
)
from node.backoffice.connectors.pauses import PAUSES, Cause
from node.backoffice.connectors.work import ConnectorPayout, ConnectorWork
from node.client.errors import Refused
from node.client.json_values import to_hex
from node.common.i18n.message import _
from node.common.log import get_logger
from node.common.outages import Outage, add_failure, end_pause
from protocol.contracts.bank.connector_payouts import report_payout
from protocol.contracts.bank.connector_records import PayoutReport
from protocol.contracts.bank.references import format_reference

RESULT_SECONDS: Final = 120
"""A pay-out without a result after so long is unknown."""
ASK_SECONDS: Final = (60, 5 * 60, 15 * 60, 3_600)
"""The delays between questions about a pay-out. The last one repeats."""
REFUSED_SECONDS: Final = 60
"""After so long, a pay-out that the chain has refused is tried again."""

_Question: TypeAlias = tuple[Payout, Progress]


class PayoutSender:
    """Takes each pay-out of a linked account one step further.

    Attributes:
        awaits_result: the next pay-out or question is held up by nothing but the result of the last.
    """

    def __init__(self, connector: PayingConnector, book: ConnectorBook, chain: Chain) -> None:
        self._connector, self._book, self._chain = connector, book, chain
        self._refused: dict[int, tuple[int, str]] = {}
        self.awaits_result = False

    def advance(self, work: ConnectorWork, now: int) -> dict[str, str]:
        """Do what is due; returns what holds up single pay-outs, by their numbers."""
        book, listed = self._book, {one.payout for one in work.payouts}
        book.keep_payouts({one.id for one in work.payouts})
        self._refused = {n: one for n, one in self._refused.items() if n in listed and now < one[0]}
        queue, is_in_flight = list[ConnectorPayout](), False
        questions = list[_Question]()
        for one in work.payouts:
            progress = None if one.state == "ready" else book.open_payout(one.id, Stage.UNKNOWN)
            if one.payout in self._refused:
                continue
            with self._noting_refusal(one, now):
                if progress is not None and progress.stage is Stage.ACCEPTED and now < progress.ask_at:
                    is_in_flight = True
                elif progress is not None and not _is_unsent(one, progress):
                    questions += self._follow(work, one, progress, now)
                elif one.phone:
                    queue.append(one)
                else:
                    why = _("this node's member directory does not have its destination.")
                    self._refused[one.payout] = (now, str(why))
        is_question_waiting = self._ask_next(questions, now)
        while queue and not is_in_flight and not book.is_paused(Service.PAYOUTS, now):
            one = queue.pop(0)
            with self._noting_refusal(one, now):
                is_in_flight = self._send(work, one, now)
        self.awaits_result = is_question_waiting or (is_in_flight and bool(queue))
        if not (queue or is_in_flight or book.is_paused(Service.PAYOUTS, now)):
            book.put_outage(Service.PAYOUTS, None)
        if all(one.state == "ready" for one in work.payouts):
            book.put_outage(Service.STATUS, None)
        return {f"P{number}": why for number, (__, why) in self._refused.items()}

    @contextmanager
    def _noting_refusal(self, one: ConnectorPayout, now: int) -> Iterator[None]:
        try:
            yield
        except Refused as refusal:
            self._refused[one.payout] = (now + REFUSED_SECONDS, describe_refusal(refusal))

    def _send(self, work: ConnectorWork, one: ConnectorPayout, now: int) -> bool:
        """Claim and send a pay-out; returns whether a request has left."""
        book, payout, has_begun = self._book, _describe(work, one), False
        try:
            self._connector.connect()
            if one.state == "ready":
                claim = book.open_payout(
                    one.id, Stage.PAID if book.has_debit(one.id) else Stage.CLAIMED
                ).claim
                self._chain.run(report_payout.instruction(work.account, one.payout, PayoutReport.SENT, claim))
            is_repeated = book.has_requested(one.id)
            path = book.make_path(Purpose.SEND, payout, now)
            has_begun = book.move_payout(one.id, Stage.CLAIMED, Stage.SENDING, now + RESULT_SECONDS)
            if not has_begun:
                return False
            outcome = self._connector.send(payout, path)
        except ProviderError as error:
            _pause(book, error.cause, error.why, now)
            if has_begun:
                book.move_payout(one.id, Stage.SENDING, Stage.CLAIMED, 0)
            return False
        if is_repeated and outcome.status is Status.REFUSED:  # The earlier request may have been paid.
            outcome = outcome._replace(status=Status.UNKNOWN)
        record_outcome(book, payout, outcome, now)
        return True

    def _follow(
        self, work: ConnectorWork, one: ConnectorPayout, progress: Progress, now: int
    ) -> list[_Question]:
        """Report on a sent pay-out whose result is no longer awaited; returns a question if one is due."""
        payout = _describe(work, one)._replace(destination="")
        if progress.stage is Stage.REFUSED:
            self._report(work.account, payout, PayoutReport.FAILED)
        elif progress.stage is not Stage.PAID and _is_in_doubt(one, progress, now):
            if progress.stage is Stage.ACCEPTED:
                record_outcome(self._book, payout, Outcome(Status.UNKNOWN), now)
            if one.state == "sent":
                self._report(work.account, payout, PayoutReport.UNKNOWN)
            if progress.stage is not Stage.UNKNOWN:
                self._book.move_payout(payout.id, progress.stage, Stage.UNKNOWN, 0)
            if not progress.questions or now >= progress.ask_at:
                return [(payout, progress)]
        return []

    def _ask_next(self, questions: list[_Question], now: int) -> bool:
        """Ask the question that has been due for longest; returns whether another waits for an answer."""
        book = self._book
        if book.awaits_answer(now):  # This comes first, since an answer ends it only after saving its pause.
            return bool(questions)
        outage = book.find_outage(Service.PAYOUTS)
        is_locked_out = outage is not None and outage.cause == "credentials" and now < outage.paused_until
        if not questions or is_locked_out or book.is_paused(Service.STATUS, now):
            return False
        payout, progress = min(questions, key=lambda one: one[1].ask_at if one[1].questions else 0)
        book.note_question(payout.id, now + ASK_SECONDS[min(progress.questions, len(ASK_SECONDS) - 1)])
        book.await_answer(now + ASK_SECONDS[0])
        try:
            self._connector.ask(payout, book.make_path(Purpose.ASK, payout, now))
        except ProviderError as error:
            before = book.find_outage(Service.STATUS)
            book.put_outage(Service.STATUS, add_failure(before, str(error.why), now))
            book.await_answer(0)
            return False
        book.put_outage(Service.STATUS, None)
        return len(questions) > 1

    def _report(self, account: int, payout: Payout, report: int) -> None:
        self._chain.run(report_payout.instruction(account, payout.number, report, b""))
        get_logger("bank").warning(
            "payout_reported", payout=payout.number, state=PayoutReport.words()[report]
        )


def record_outcome(book: ConnectorBook, payout: Payout, outcome: Outcome, now: int) -> None:
    """Keep what a provider has said about a pay-out, and what that says about the provider.

    The pause is saved first, so whoever sees the result also sees the pause. Listeners call this too.
    """
    progress = book.find_progress(payout.id)
    is_news = progress is not None and progress.is_changed_by(outcome.status)
    cause = outcome.cause or ("failing" if outcome.status is Status.UNKNOWN else None)
    if cause is not None and (is_news or cause == "credentials"):
        why = PAUSES[cause].text
        _pause(book, cause, f"{why} ({outcome.code})" if outcome.code else why, now)
    elif is_news and outcome.status is Status.PAID and not _must_last(book.find_outage(Service.PAYOUTS), now):
        book.put_outage(Service.PAYOUTS, None)
    book.save_outcome(payout.id, outcome, now)
    get_logger("bank").info("payout_answered", payout=payout.number, answer=outcome.status, code=outcome.code)


def _must_last(outage: Outage | None, now: int) -> bool:
    """Return whether a pause outlasts the news that an earlier pay-out was paid."""
    return outage is not None and now < outage.paused_until and outage.cause not in ("busy", "failing")


def _pause(book: ConnectorBook, cause: Cause, why: str, now: int) -> None:
    before = book.find_outage(Service.PAYOUTS)
    if (
        before is not None and cause == "credentials"
    ):  # It replaces any other cause, as it stops questions too.
        before = end_pause(before)
    book.put_outage(
        Service.PAYOUTS, add_failure(before, str(why), now, PAUSES[cause].shortest_seconds, cause)
    )


def _describe(work: ConnectorWork, one: ConnectorPayout) -> Payout:
    reference, amount = format_reference("P", one.payout), to_decimal(one.amount, work)
    return Payout(one.id, one.payout, reference, amount, one.requested, one.phone_ending, one.phone)


def _is_unsent(one: ConnectorPayout, progress: Progress) -> bool:
    """Return whether this connector has claimed a pay-out, and the provider has not taken a request yet."""
    return progress.stage is Stage.CLAIMED and to_hex(progress.claim) == one.claim and bool(one.phone)


def _is_in_doubt(one: ConnectorPayout, progress: Progress, now: int) -> bool:
    """Return whether to stop waiting for a result. Another connector gets time to receive its own."""
    has_no_answer = to_hex(progress.claim) == one.claim and progress.stage is not Stage.CLAIMED
    return has_no_answer or one.state == "unknown" or now - one.changed >= RESULT_SECONDS
