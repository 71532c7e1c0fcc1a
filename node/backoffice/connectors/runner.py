"""The rounds of one linked account: poll, post what is confirmed, send pay-outs and prompts.

The chain keeps the key of every entry and the state of every pay-out, so any step may be repeated.
"""

import hmac
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import date
from typing import Final

import msgspec

from node.backoffice.connectors.chain import Chain, describe_refusal, to_decimal
from node.backoffice.connectors.database import ConnectorBook
from node.backoffice.connectors.interface import Connector, Entry, PayingConnector, Prompt, ProviderError
from node.backoffice.connectors.payouts import PayoutSender
from node.backoffice.connectors.work import ConnectorWork
from node.client.errors import Refused
from node.common.i18n.message import _
from node.common.log import get_logger
from protocol.codec import Value
from protocol.contracts.bank.connectors import post_confirmed
from protocol.contracts.bank.keys import key_by_receipt
from protocol.contracts.bank.records import Row, Target, TargetKind
from protocol.contracts.bank.references import parse_reference
from protocol.crypto import SecretKey
from protocol.params import AMOUNT_MAX

RETRY_SECONDS: Final = 60
"""After so long, what the chain or the provider has refused is tried again."""
ENTRIES_A_ROUND: Final = 50
"""So that a backlog of entries holds up no pay-out or prompt."""
_EPOCH: Final = date(1970, 1, 1)
_KNOWN: Final = "bank.entry_known"


class Health(msgspec.Struct):
    """When the provider last answered a poll, and what is wrong by what it concerns."""

    polled: int = 0
    warnings: dict[str, str] = {}


def load_health(book: ConnectorBook) -> Health:
    """Return what a runner has last noted about itself."""
    return msgspec.json.decode(book.get_note("health") or "{}", type=Health)


def compute_standing_path(key: SecretKey, name: str) -> str:
    """Compute the secret path that is registered with the provider. It survives the loss of the state."""
    return hmac.digest(key.reveal(), f"callbacks {name}".encode(), "sha256")[:16].hex()


class Runner:
    """Works for one linked account.

    Attributes:
        wants_poll: set by a callback, so that the next round polls.
    """

    def __init__(
        self, name: str, connector: Connector, book: ConnectorBook, chain: Chain, standing_path: str
    ) -> None:
        self._name, self._connector, self._book, self._chain = name, connector, book, chain
        self._standing_path = standing_path
        self._paying = connector if isinstance(connector, PayingConnector) else None
        self._health = Health(load_health(book).polled)
        self._poll_at = 0
        self._retry_at: dict[int, int] = {}
        self.wants_poll = threading.Event()

    def run_round(self) -> bool:
        """Do what is due; returns whether more entries wait.

        Raises:
            Failure: the gateway does not answer, or this key is not the account's connector.
        """
        paying, now = self._paying, int(time.time())
        work = self._chain.fetch_work(self._name, takes_prompts=paying is not None and paying.prompts)
        if paying is not None:
            self._send_prompts(paying, work)
        if paying is not None and paying.pays:
            self._advance_payouts(paying, work, now)
        calls = self._poll(now) if self.wants_poll.is_set() or now >= self._poll_at else ()
        due = self._book.list_waiting(now, ENTRIES_A_ROUND)
        for entry, __ in due:
            self._post(work, entry, now)
        if calls and not self._book.list_waiting(limit=1):
            with self._watch("calls"):
                self._chain.run(*calls)
        self._book.put_note("health", msgspec.json.encode(self._health).decode())
        return len(due) == ENTRIES_A_ROUND

    @contextmanager
    def _watch(self, subject: str) -> Iterator[None]:
        """Turn a refusal into a warning that lasts until the same step succeeds."""
        try:
            yield
        except ProviderError as error:
            self._warn(subject, str(error.why))
        except Refused as refusal:
            self._warn(subject, describe_refusal(refusal))
        else:
            self._warn(subject, "")

    def _warn(self, subject: str, why: str) -> None:
        if not why:
            self._health.warnings.pop(subject, None)
        elif self._health.warnings.get(subject) != why:
            self._health.warnings[subject] = why
            get_logger("bank").warning("connector_held_up", account=self._name, subject=subject, why=why)

    def _poll(self, now: int) -> tuple[Value, ...]:
        self.wants_poll.clear()
        self._poll_at = now + self._connector.poll_seconds
        calls: tuple[Value, ...] = ()
        with self._watch("poll"):
            poll = self._connector.poll(self._book.get_note("cursor"))
            self._book.save_poll(poll.entries, poll.cursor, now)
            self._health.polled = now
            self._warn("provider", " ".join(poll.warnings))
            calls = tuple(poll.calls)
        return calls

    def _post(self, work: ConnectorWork, entry: Entry, now: int) -> None:
        day, minor = (entry.day - _EPOCH).days, entry.amount.scaleb(work.decimals)
        why = ""
        if abs(minor) > AMOUNT_MAX or minor != int(minor):
            why = str(_("The books' currency cannot express its amount."))
        elif minor and day > work.start_day:
            row = Row(key_by_receipt(entry.receipt, int(minor)), day, int(minor), _find_target(work, entry))
            try:
                self._chain.run(post_confirmed.instruction(work.account, row))
                get_logger("bank").info("entry_reported", account=self._name, receipt=entry.receipt)
            except Refused as refusal:
                why = "" if refusal.slug == _KNOWN else describe_refusal(refusal)
        if why:
            self._book.put_off_entry(entry, why, now + RETRY_SECONDS)
        else:
            self._book.finish_entry(entry)

    def _advance_payouts(self, paying: PayingConnector, work: ConnectorWork, now: int) -> None:
        sender, listed = PayoutSender(paying, self._book, self._chain), {one.payout for one in work.payouts}
        self._book.keep_payouts(listed)
        for number in [number for number in self._retry_at if number not in listed]:
            del self._retry_at[number]
            self._warn(f"P{number}", "")
        for one in work.payouts:
            if now >= self._retry_at.get(one.payout, 0):
                self._retry_at[one.payout] = now + RETRY_SECONDS
                with self._watch(f"P{one.payout}"):
                    sender.advance(work, one, now)
                    del self._retry_at[one.payout]

    def _send_prompts(self, paying: PayingConnector, work: ConnectorWork) -> None:
        for one in work.prompts:
            with self._watch("prompt"):
                paying.prompt(
                    Prompt(one.phone, to_decimal(one.amount, work), one.reference), self._standing_path
                )


def _find_target(work: ConnectorWork, entry: Entry) -> Target:
    """Return what an entry's reference names. A number that is no member's must not reach the chain."""
    reference = parse_reference(entry.reference)
    if reference is not None and (reference.letter == "P") == (entry.amount < 0) and reference.letter != "B":
        return reference.target
    return Target(TargetKind.SUSPENSE, entry.suggestion if entry.suggestion <= work.members else 0)
