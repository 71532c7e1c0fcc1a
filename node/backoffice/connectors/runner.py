"""The rounds of one linked account: poll, post what is confirmed, send pay-outs and prompts.

The chain keeps the key of every entry and the state of every pay-out, so any step may be repeated.
"""

import hmac
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final

import msgspec

from node.backoffice.connectors.chain import Chain, describe_refusal, to_decimal
from node.backoffice.connectors.database import ConnectorBook, Service
from node.backoffice.connectors.interface import Connector, PayingConnector, Poll, Prompt, ProviderError
from node.backoffice.connectors.payouts import PayoutSender
from node.backoffice.connectors.posting import EntryPoster
from node.backoffice.connectors.work import ConnectorWork
from node.client.errors import Refused
from node.common.failure import Failure
from node.common.log import get_logger
from node.common.outages import Outage, add_failure
from node.common.service_health import Failing
from protocol.crypto import SecretKey

_POLL_PAUSES_MAX: Final = 1
"""The pause between failing polls grows so many times, since a poll harms nothing and members wait for it."""


class LastRound(msgspec.Struct):
    """When the provider last answered a poll, and what is wrong by what it concerns."""

    polled: int = 0
    warnings: dict[str, str] = {}


def load_last_round(book: ConnectorBook) -> LastRound:
    """Return what a runner has last noted about itself."""
    return msgspec.json.decode(book.get_note("health") or "{}", type=LastRound)


def compute_standing_path(key: SecretKey, name: str) -> str:
    """Compute the secret path that is registered with the provider. It survives the loss of the state."""
    return hmac.digest(key.reveal(), f"callbacks {name}".encode(), "sha256")[:16].hex()


class Runner:
    """Works for one linked account.

    Attributes:
        wants_poll: set by a callback, so that the next round polls.
        has_result: set by a callback about a pay-out.
    """

    def __init__(
        self, name: str, connector: Connector, book: ConnectorBook, chain: Chain, standing_path: str
    ) -> None:
        self._name, self._connector, self._book, self._chain = name, connector, book, chain
        self._standing_path = standing_path
        paying = connector if isinstance(connector, PayingConnector) else None
        self._prompting = paying if paying is not None and paying.prompts else None
        self._sender = PayoutSender(paying, book, chain) if paying is not None and paying.pays else None
        self._poster = EntryPoster(name, book, chain)
        self._polled, self._poll_at = load_last_round(book).polled, 0
        self._warnings: dict[str, str] = {}
        self._logged: dict[str, str] = {}
        self._unreached: Outage | None = None
        self.wants_poll, self.has_result = threading.Event(), threading.Event()
        for service in () if self._sender else (Service.PAYOUTS, Service.STATUS):
            book.put_outage(service, None)

    def run_round(self) -> bool:
        """Do what is due; returns whether more entries wait.

        Raises:
            Failure: the gateway does not answer, or this key is not the account's connector.
        """
        now = int(time.time())
        try:
            is_busy = self._work(now)
        except Failure as failure:
            self._unreached = add_failure(self._unreached, str(failure.what), now)
            raise
        self._unreached = None
        return is_busy

    def await_result(self, seconds: float) -> bool:
        """Wait for a result that holds up the next pay-out; returns whether there is one now."""
        return self._sender is not None and self._sender.awaits_result and self.has_result.wait(seconds)

    def find_failure(self) -> Failing | None:
        """Return the oldest outage of the gateway or the provider."""
        outages = [*filter(None, [self._unreached]), *self._book.list_outages().values()]
        oldest = min(outages, key=lambda one: one.since, default=None)
        return None if oldest is None else Failing(self._name, oldest.since, oldest.why)

    def _work(self, now: int) -> bool:
        book, pause = self._book, self._book.find_outage(Service.PAYOUTS)
        self.has_result.clear()
        work = self._chain.fetch_work(
            self._name,
            takesPrompts=self._prompting is not None,
            pause=pause.cause if pause else "none",
            pausedSince=pause.since if pause else 0,
        )
        if self._prompting is not None:
            self._send_prompts(self._prompting, work)
        held_up = {} if self._sender is None else self._sender.advance(work, now)
        is_due = now >= self._poll_at and not (self._poll_at and book.is_paused(Service.POLL, now))
        poll = self._poll(work, now) if is_due or self.wants_poll.is_set() else Poll((), "")
        is_busy = self._poster.advance(work, now)
        if poll.calls and not is_busy and not self._poster.refused:
            with self._watch("calls"):
                self._chain.run(*poll.calls)
        self._note_round({subject: why for subject, why in (self._warnings | held_up).items() if why})
        return is_busy or poll.has_more

    def _note_round(self, warnings: dict[str, str]) -> None:
        """Save the warnings for `coopd bank status`, and log what is new of them and of the outages."""
        self._book.put_note("health", msgspec.json.encode(LastRound(self._polled, warnings)).decode())
        wrong = warnings | {service.value: one.why for service, one in self._book.list_outages().items()}
        for subject, why in wrong.items() - self._logged.items():
            get_logger("bank").warning("connector_held_up", account=self._name, subject=subject, why=why)
        self._logged = wrong

    @contextmanager
    def _watch(self, subject: str) -> Iterator[None]:
        """Turn a refusal into a warning that lasts until the same step succeeds."""
        self._warnings[subject] = ""
        try:
            yield
        except ProviderError as error:
            self._warnings[subject] = str(error.why)
        except Refused as refusal:
            self._warnings[subject] = describe_refusal(refusal)

    def _poll(self, work: ConnectorWork, now: int) -> Poll:
        book, cursor = self._book, self._book.get_note("cursor")
        self.wants_poll.clear()
        self._poll_at = now + self._connector.poll_seconds
        try:
            poll = self._connector.poll(cursor)
        except ProviderError as error:
            poll = Poll((), cursor, failure=error.why)
        # A typed number that is no member's may be an ID number, so it is not kept.
        entries = [
            one._replace(suggestion=0) if one.suggestion > work.members else one for one in poll.entries
        ]
        book.save_poll(entries, poll.cursor, now)
        self._warnings["provider"] = " ".join(poll.warnings)
        if poll.failure is None:
            self._polled, self._poll_at = now, now if poll.has_more else self._poll_at
            book.put_outage(Service.POLL, None)
        else:
            before = book.find_outage(Service.POLL) or Outage(now)
            pauses = min(before.pauses, _POLL_PAUSES_MAX) if poll.cursor == cursor else 0
            book.put_outage(
                Service.POLL, add_failure(Outage(before.since, "", pauses), str(poll.failure), now)
            )
        return poll

    def _send_prompts(self, paying: PayingConnector, work: ConnectorWork) -> None:
        for one in work.prompts:
            with self._watch("prompt"):
                paying.prompt(
                    Prompt(one.phone, to_decimal(one.amount, work), one.reference), self._standing_path
                )
