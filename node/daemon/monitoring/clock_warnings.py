"""Warnings about this machine's clock. Each shows both of the times that disagree."""

from collections.abc import Iterator

from node.common.clock import LEDGER_AHEAD_MS_MAX, format_moment
from node.common.i18n.daemon_texts import (
    CLOCK_DIFFERS,
    CLOCK_DISPUTED,
    CLOCK_IMPLAUSIBLE,
    CLOCK_OUTVOTED,
    LEDGER_AHEAD,
)
from node.daemon.monitoring.parts import Parts
from protocol.consensus.clocks import CLOCK_TOLERANCE_MS, Standing


def find_clock_warnings(parts: Parts) -> Iterator[tuple[str, str]]:
    """Yield the kind and the text of each warning."""
    clock, rules, head_ms = parts.agreed_clock, parts.executor.rules, parts.executor.head.time_ms
    own_ms, judgement = parts.clock.wall_ms(), clock.judge()

    def show(ahead_ms: int) -> str:
        return format_moment(own_ms + ahead_ms, rules.utc_offset_seconds)

    own, block = show(0), show(head_ms - own_ms)
    differing = sorted(
        (reading.ahead_ms, name)
        for name, reading in clock.list_readings()
        if abs(reading.ahead_ms) > CLOCK_TOLERANCE_MS
    )
    if judgement.standing is Standing.OUTVOTED:
        yield "clock_wrong", CLOCK_OUTVOTED(own=own, agreed=show(judgement.correction_ms))
    elif judgement.standing is Standing.DISPUTED and differing:
        ahead_ms, name = differing[0]
        yield "clock_unconfirmed", CLOCK_DISPUTED(own=own, name=name, theirs=show(ahead_ms))
    elif differing:
        ahead_ms, name = max(differing, key=lambda one: abs(one[0]))
        yield "clock_differs", CLOCK_DIFFERS(own=own, name=name, theirs=show(ahead_ms))
    if clock.is_implausible():
        yield "clock_unconfirmed", CLOCK_IMPLAUSIBLE(own=own, block=block)
    # The clients of a development chain follow its time, wherever that is.
    if not rules.is_dev and head_ms > own_ms + judgement.correction_ms + LEDGER_AHEAD_MS_MAX:
        yield "ledger_ahead", LEDGER_AHEAD(block=block, now=show(judgement.correction_ms))
