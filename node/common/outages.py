"""How the notifier and the connectors treat an outside service that fails.

A request that does not succeed has one of three outcomes. The item is refused, for a reason that clearly
concerns it alone; the service is unavailable; or the result is unknown. The last two count against the
service, as does whatever is not understood. It is then paused, its queue is kept, and one item tries it again
after each pause.
"""

from typing import Final

import msgspec

RETRY_SECONDS: Final = (60, 5 * 60, 30 * 60, 3_600)
"""The delays between attempts. The last one repeats."""
FOREVER: Final = 1 << 48
"""The end of a pause that only the operator's `retry` ends."""


class Outage(msgspec.Struct, frozen=True):
    """The failures of a service since its last success; times are Unix seconds.

    Args:
        cause: a word for programs, where `why` is for people.
    """

    since: int
    why: str = ""
    pauses: int = 0
    paused_until: int = 0
    cause: str = ""


def compute_retry_delay(failures_before: int) -> int:
    """Return how many seconds to wait after a failure."""
    return RETRY_SECONDS[min(failures_before, len(RETRY_SECONDS) - 1)]


def add_failure(before: Outage | None, why: str, now: int, wait_seconds: int = 0, cause: str = "") -> Outage:
    """Return an outage after one more failure. A late answer never shortens a pause.

    Args:
        wait_seconds: the shortest pause that makes sense, such as the one that the service has asked for.
    """
    before = before or Outage(now)
    until = min(now + max(compute_retry_delay(before.pauses), wait_seconds), FOREVER)
    return (
        before if until <= before.paused_until else Outage(before.since, why, before.pauses + 1, until, cause)
    )


def end_pause(outage: Outage) -> Outage:
    """Let a service be tried at once. The outage itself ends only with a success."""
    return Outage(outage.since, outage.why, cause=outage.cause)
