"""Collect secret ballots, and cast them together, so that the chain does not show when each one came.

A ballot is a file named by its token until the chain has it; nothing is logged about one. Ballots go at the
full hour, in the order of their tokens. While tokens are still given, fewer than `CROWD` stay in the box: one
that followed its asker alone would be his. `ballot_shares.py` keeps them safe from the loss of this node.

*Source*: docs/board/proposals.md#make-ballots-secret.
"""

import math
from contextlib import suppress
from pathlib import Path
from typing import Final

import trio

from node.common.ballot_checks import CLOSING_SECONDS, HandedBallot, check_handed, decode_ballot
from node.common.clock import Clock
from node.common.files import sync, write_whole
from node.common.log import get_logger
from node.daemon.mempool.intake import Intake
from node.daemon.mempool.own_transactions import sign_as_node
from node.daemon.wakeup import Wakeup
from node.store.executor import Executor
from node.store.store import Store
from protocol.chain.transaction import SignedTransaction
from protocol.contracts import auth
from protocol.contracts.policies import address_of_key
from protocol.contracts.voting import secret_records as s
from protocol.contracts.voting.records import get_proposal
from protocol.contracts.voting.secret_ballots import SIGNATURE_GAS, SIGNATURES_MAX, cast_secret, check_ballot
from protocol.crypto import SecretKey
from protocol.errors import CallFailed, Code, Rejected
from protocol.vm.faults import Fault, Faulted, is_fault
from protocol.vm.view import View

CROWD: Final = 10
HOUR_SECONDS: Final = 3_600
LAST_CALL_SECONDS: Final = 600
"""So long before the end of a vote, ballots wait for no hour any more."""
RETRY_SECONDS: Final = 20
"""A part of the hour, so a box that looks so often looks at the full hour."""
_CALL_GAS: Final = 5_000
_BALLOT_GAS: Final = 1_500
"""Above what a ballot takes beside its signatures."""


class BallotBox:
    """The ballots that this node has taken and the chain lacks."""

    def __init__(self, folder: Path, store: Store, executor: Executor, node_key: SecretKey) -> None:
        self._folder, self._store, self._executor, self._node_key = folder, store, executor, node_key
        self._log, self._news = get_logger("ballots"), Wakeup()
        self._held: dict[int, dict[bytes, s.SecretBallot]] = {}
        self._released: dict[int, list[bytes]] = {}
        """Tokens that go now, the greatest first."""
        self._hour: int | None = None
        self._sent: dict[int, tuple[bytes, int]] = {}
        """Of each vote, the first token of the transaction that is under way, and when to send it again."""
        self._checked: set[tuple[int, bytes]] = set()
        """By vote and token, the ballots that this process has found valid."""
        for file in folder.glob("[0-9]*"):
            try:
                self._hold(decode_ballot(file.read_bytes()))
            except (OSError, Rejected):
                self._log.warning("ballots.file_damaged")

    def add(self, raw: bytes, now: int, *, is_rescued: bool = False) -> HandedBallot | None:
        """Take a ballot; it is on disk when this returns. Returns it, unless the chain has counted it.

        Args:
            is_rescued: another node has taken it in time, so it is taken until the vote's last second.

        Raises:
            Rejected: the chain would not take it, or not from this node; FULL: the disk does not; FAULT:
                checking it met a bug.
        """
        handed = decode_ballot(raw)
        with self._store.view() as state:
            view = View(state)
            try:
                check_handed(
                    view, self._executor.rules.genesis_hash, handed, now, 0 if is_rescued else CLOSING_SECONDS
                )
            except CallFailed as failed:
                raise Rejected(Code.MALFORMED, failed.reason.rule) from None
            except Rejected:
                raise
            except Exception as error:
                if not is_fault(view, error):
                    raise
                # The id says nothing of the ballot, which is secret.
                place = f"ballot of proposal {handed.proposal}"
                fault = Fault(error, bytes(32), place)
                self._executor.on_fault(self._executor.head.height + 1, fault)
                raise Faulted(fault) from None
            if not auth.is_open(view, address_of_key(self._node_key.public_key)):
                raise Rejected(Code.NO_ACCOUNT, "this node has no account to cast ballots from")
            token = handed.ballot.token
            if _is_counted(view, handed.proposal, token):
                return None
            if (held := self._held.get(handed.proposal, {}).get(token)) is not None:
                return HandedBallot(handed.proposal, held)
        try:
            if not self._folder.exists():
                self._folder.mkdir(0o700)
                sync(self._folder.parent)
            write_whole(self._file_of(handed.proposal, token), raw)
        except OSError as failure:
            raise Rejected(Code.FULL, str(failure.strerror)) from None
        if not self._held:  # An empty box has slept through the hours; this one is no new hour.
            self._hour = now // HOUR_SECONDS
        self._hold(handed)
        self._checked.add((handed.proposal, token))
        self._news.wake()
        return handed

    def list_held(self) -> list[HandedBallot]:
        """List the ballots in the order of their tokens, which says nothing of when they came."""
        held = self._held.items()
        return [HandedBallot(number, ballots[token]) for number, ballots in held for token in sorted(ballots)]

    def is_cast(self, number: int, token: bytes, now: int) -> bool:
        """Return whether the chain has counted a ballot, and all that go with it, among which it hides."""
        with self._store.view() as state:
            view = View(state)
            if not _is_counted(view, number, token):
                return False
            return (
                not self._released.get(number) or now >= get_proposal(view, number).ends - LAST_CALL_SECONDS
            )

    def on_block(self) -> None:
        """Look at the ballots again, if there are any: a block may have counted them, or ended their vote."""
        if self._held:
            self._news.wake()

    def make_transaction(self, now: int) -> SignedTransaction | None:
        """Sign the next ballots whose time has come; None while there are none, or some are under way."""
        with self._store.view() as state:
            return self._make_transaction(View(state), now)

    def _make_transaction(self, view: View, now: int) -> SignedTransaction | None:
        is_new_hour, self._hour = self._hour not in (None, now // HOUR_SECONDS), now // HOUR_SECONDS
        for number in list(self._held):
            self._release(view, number, now, is_new_hour=is_new_hour)
        for number, tokens in self._released.items():
            while tokens and _is_counted(view, number, tokens[-1]):
                self._forget(number, tokens.pop())
            first, again_at = self._sent.get(number, (b"", 0))
            if not tokens or (first == tokens[-1] and now < again_at):
                continue
            clerks = len(s.get_poll(view, number).clerks)
            ballots = tuple([self._held[number][one] for one in tokens[-(SIGNATURES_MAX // clerks) :][::-1]])
            gas = _CALL_GAS + len(ballots) * (_BALLOT_GAS + clerks * SIGNATURE_GAS)
            self._sent[number] = tokens[-1], now + RETRY_SECONDS
            calls = (cast_secret.instruction(number, ballots),)
            return sign_as_node(self._executor.rules, self._node_key, calls, gas, now)
        return None

    def _release(self, view: View, number: int, now: int, *, is_new_hour: bool) -> None:
        """Let the ballots of a vote go if it is time, and drop them once it is over.

        Neither can be undone, so the newest block says how far the vote is, and the clock only when to look.
        """
        if s.find_poll(view, number) is None:  # The node catches up, and has not come to it yet.
            return
        held, ends = self._held[number], get_proposal(view, number).ends
        block_time = self._executor.head.time_ms // 1_000
        if block_time >= ends or not held:
            if lost := sum(not _is_counted(view, number, token) for token in held):
                self._log.warning("ballots.not_cast", proposal=number, ballots=lost)
            for token in list(held):
                self._forget(number, token)
            del self._held[number]
            self._released.pop(number, None)
        elif is_new_hour or (now >= ends - LAST_CALL_SECONDS and not self._released.get(number)):
            for token in [token for token in held if _is_counted(view, number, token)]:
                self._forget(number, token)
            valid = [token for token in held if self._is_valid(view, number, token)]
            goes = len(valid) >= CROWD or block_time >= ends - s.TOKENS_END_SECONDS
            self._released[number] = sorted(valid, reverse=True) if goes else []

    def _is_valid(self, view: View, number: int, token: bytes) -> bool:
        """Check a ballot from the disk, whose vote a restart may have given up. It would fail its batch."""
        if (number, token) not in self._checked:
            genesis_hash, ballot = self._executor.rules.genesis_hash, self._held[number][token]
            try:
                check_ballot(view, genesis_hash, number, s.get_poll(view, number), ballot)
            except CallFailed:
                return False
            self._checked.add((number, token))
        return True

    def _hold(self, handed: HandedBallot) -> None:
        self._held.setdefault(handed.proposal, {})[handed.ballot.token] = handed.ballot

    def _forget(self, number: int, token: bytes) -> None:
        del self._held[number][token]
        self._checked.discard((number, token))
        with suppress(OSError):  # What stays is found at the next start, and dropped then.
            self._file_of(number, token).unlink()

    def _file_of(self, number: int, token: bytes) -> Path:
        return self._folder / f"{number}-{token.hex()}"

    async def run(self, intake: Intake, clock: Clock) -> None:
        """Cast ballots when their time has come; for ever. An empty box sleeps until it gets one."""
        while True:
            news, now = self._news.expect(), self._executor.compute_now(clock.wall_ms())
            signed = self.make_transaction(now)
            if signed is not None:
                (outcome,) = await intake.submit([signed.raw])
                if outcome.refusal is not None:
                    self._log.warning("ballots.not_sent", why=str(outcome.refusal))
            with trio.move_on_after(RETRY_SECONDS - now % RETRY_SECONDS if self._held else math.inf):
                await news.wait()


def _is_counted(view: View, number: int, token: bytes) -> bool:
    return s.COUNTED.get(view, s.COUNTED.key(number, token)) is not None
