"""The time by which a node builds and judges blocks: its own, unless the validators' clocks outvote it.

Nodes measure each other's wall clocks against their own monotonic clock. A measurement therefore stays true
while nothing is sent, and also when this machine's wall clock is set. `protocol/consensus/clocks.py` has the
rule that judges the measurements.

*Source*: docs/internals/consensus.md#clocks, #c1, #c5.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Final

import trio

from node.common.clock import CONFIRMATION_MS_MAX, UNCONFIRMED_GAP_MS_MAX, Clock, SystemClock
from node.common.log import get_logger
from node.daemon.net.transport import Channel, PeerId, Transport
from node.daemon.net.wire import CLOCK_VERSION, ClockReport, decode_clock, encode_clock
from node.store.executor import Executor
from protocol.consensus.clocks import (
    CLOCK_TOLERANCE_MS,
    Judgement,
    Reading,
    Standing,
    judge_observer_clock,
    judge_validator_clock,
)

LOOK_SECONDS: Final = 0.5
"""How often a node looks whether its own clock has been set. Looking sends nothing."""

STEP_MS: Final = 250
"""A wall clock that has moved by more than this against the monotonic one is reported to the peers."""

ROUND_TRIP_MS_MAX: Final = 5_000
"""An answer that takes longer says too little about a clock."""

RETRY_MS: Final = 2_000
REFRESH_MS: Final = 300_000
"""When a peer is asked again if it has not answered, and if it has."""

VAGUE_MS: Final = 1_000
VAGUE_REFRESH_MS: Final = 20_000
"""A measurement whose round trip took longer than the first is repeated after the second."""


@dataclass(frozen=True, slots=True)
class _Measurement:
    """A peer's wall clock, less our monotonic clock, is from `least_ms` to `most_ms`."""

    least_ms: int
    most_ms: int
    is_trusted: bool

    def compare(self, base_ms: int) -> Reading:
        """Return the smallest difference that fits, so that a slow link never makes a clock seem wrong."""
        return Reading(min(max(base_ms, self.least_ms), self.most_ms) - base_ms, self.is_trusted)


class AgreedClock:
    """Compare this machine's clock with those of its peers; implements `Clock`.

    Args:
        version_of: returns the newest version of the messages that a connected peer speaks.
    """

    def __init__(
        self, own: Clock, executor: Executor, network: Transport, version_of: Callable[[PeerId], int]
    ) -> None:
        self._own = own
        self._executor = executor
        self._network = network
        self._version_of = version_of
        self._measured: dict[PeerId, _Measurement] = {}
        self._ask_at_ms: dict[PeerId, int] = {}
        # Each is the value of `_read_base_ms` at that event. It counts only until the clock is set.
        self._synchronised_at = self._read_base_ms() if own.is_synchronised() else None
        self._confirmed_at: int | None = None
        self._reported = self._read_base_ms(), self._is_trusted()
        self._news = trio.Event()
        self._log = get_logger("clock")

    def wall_ms(self) -> int:
        """Return the agreed Unix time in milliseconds."""
        return self._own.wall_ms() + (self.judge().correction_ms if self._measured else 0)

    def monotonic_ms(self) -> int:
        """Return milliseconds since some moment."""
        return self._own.monotonic_ms()

    def is_synchronised(self) -> bool:
        """Return whether a time service keeps this machine's clock right."""
        return self._own.is_synchronised()

    def list_readings(self) -> list[tuple[str, Reading]]:
        """Return the clocks of the other validators with their operators."""
        base_ms = self._read_base_ms()
        return [
            (validator.operator, found.compare(base_ms))
            for validator in self._executor.record.validators
            if (found := self._measured.get(PeerId(validator.node_key))) is not None
        ]

    def judge(self) -> Judgement:
        """Judge this machine's clock as it is at this moment."""
        record, readings = self._executor.record, [reading for _, reading in self.list_readings()]
        validators = {PeerId(one.node_key) for one in record.validators}
        if self._network.me not in validators:
            return judge_observer_clock(record, readings)
        clockless = sum(
            peer in validators and peer not in self._measured and self._version_of(peer) < CLOCK_VERSION
            for peer in self._network.peers()
        )
        return judge_validator_clock(record, readings, is_trusted=self._is_trusted(), clockless=clockless)

    def is_implausible(self) -> bool:
        """Return whether nothing vouches for a clock that is long after the newest block (C5)."""
        gap_ms = self._own.wall_ms() - self._executor.head.time_ms
        if self._executor.rules.is_dev or gap_ms <= UNCONFIRMED_GAP_MS_MAX:
            return False
        return not self._is_trusted() and self.judge().standing is Standing.UNOPPOSED

    def may_build(self) -> bool:
        """Return whether the time is certain enough to stand in a block."""
        return self.judge().may_build and not self.is_implausible()

    def confirm(self, time_ms: int) -> bool:
        """Trust this machine's clock until it is set, if it shows the operator's time; returns whether so."""
        if abs(self._own.wall_ms() - time_ms) > CONFIRMATION_MS_MAX:
            return False
        self._confirmed_at = self._read_base_ms()
        self._log.warning("clock.confirmed", time_ms=time_ms)
        self._news.set()
        return True

    def greet(self, peer: PeerId) -> None:
        """Begin to compare clocks with a peer that has connected."""
        if self._version_of(peer) >= CLOCK_VERSION:
            self._send(peer, asks=True)

    def lose(self, peer: PeerId) -> None:
        """Forget the clock of a peer whose link is lost."""
        self._measured.pop(peer, None)
        self._ask_at_ms.pop(peer, None)
        self._news.set()

    def on_frame(self, peer: PeerId, payload: bytes) -> None:
        """Take a peer's report. An exchange has three of them, and gives both sides a measurement (C1).

        Raises:
            Rejected: it does not decode; the peer is at fault.
        """
        report, now_ms = decode_clock(payload), self._own.monotonic_ms()
        if report.echo is not None and 0 <= now_ms - report.echo <= ROUND_TRIP_MS_MAX:
            self._measured[peer] = _Measurement(
                report.wall_ms - now_ms, report.wall_ms - report.echo, report.is_trusted
            )
            is_vague = now_ms - report.echo > VAGUE_MS
            self._ask_at_ms[peer] = now_ms + (VAGUE_REFRESH_MS if is_vague else REFRESH_MS)
            self._news.set()
        if report.question is not None:
            self._send(peer, asks=report.echo is None, echo=report.question)

    async def run(self, on_judged: Callable[[Judgement], None]) -> None:
        """Keep the measurements fresh, and pass on the judgement after every look; for ever."""
        was_suspect = False
        while True:
            self._news = trio.Event()
            self._look()
            judgement = self.judge()
            if judgement.is_suspect != was_suspect:
                was_suspect = judgement.is_suspect
                log = self._log.warning if was_suspect else self._log.info
                log("clock.judged", standing=judgement.standing.value, correction_ms=judgement.correction_ms)
            on_judged(judgement)
            with trio.move_on_after(LOOK_SECONDS):
                await self._news.wait()

    def _look(self) -> None:
        base_ms, now_ms = self._read_base_ms(), self._own.monotonic_ms()
        self._synchronised_at = base_ms if self._own.is_synchronised() else None
        if not self._holds(self._confirmed_at):
            self._confirmed_at = None
        has_changed = abs(base_ms - self._reported[0]) > STEP_MS or self._is_trusted() != self._reported[1]
        if has_changed:
            self._reported = base_ms, self._is_trusted()
        for peer, ask_at_ms in list(self._ask_at_ms.items()):
            if has_changed or now_ms >= ask_at_ms:
                self._send(peer, asks=True)

    def _send(self, peer: PeerId, *, asks: bool, echo: int | None = None) -> None:
        now_ms = self._own.monotonic_ms()
        if asks:
            self._ask_at_ms[peer] = now_ms + RETRY_MS
        report = ClockReport(self._read_machine_ms(), self._is_trusted(), now_ms if asks else None, echo)
        self._network.send(peer, Channel.VOTE, encode_clock(report))

    def _is_trusted(self) -> bool:
        return self._holds(self._synchronised_at) or self._holds(self._confirmed_at)

    def _holds(self, base_ms: int | None) -> bool:
        return base_ms is not None and abs(self._read_base_ms() - base_ms) <= CLOCK_TOLERANCE_MS

    def _read_base_ms(self) -> int:
        """Return the wall clock less the monotonic one, which changes only when the wall clock is set."""
        return self._read_machine_ms() - self._own.monotonic_ms()

    def _read_machine_ms(self) -> int:
        """Leave out the time travel of a development chain, which reaches its nodes one after the other."""
        own = self._own
        return own.wall_ms() - (own.offset_ms if isinstance(own, SystemClock) else 0)
