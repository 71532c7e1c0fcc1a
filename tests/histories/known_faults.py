"""Jobs that a released contract version lets fail until they are quarantined.

A released version never changes, so a history accepts these for as long as that version runs.
"""

from typing import Final, NamedTuple


class KnownFault(NamedTuple):
    """A job, or any job if it is None, and the rule that stops it up to a version of a contract."""

    job: str | None
    rule: str
    contract: str
    last_version: int


KNOWN_FAULTS: Final = (
    KnownFault(None, "registry.paused", "sched", 1),
    KnownFault("treasury.post_booking", "treasury.year_closed", "treasury", 2),
    KnownFault("opening.stop", "opening.state", "opening", 1),
    KnownFault("voting.close", "ledger.frozen", "voting", 2),
)


def is_known(running, job, rule):
    """Return whether a contract version that is running explains a quarantined job."""
    return any(
        fault.job in (None, job)
        and fault.rule == rule
        and running.by_name[fault.contract].version <= fault.last_version
        for fault in KNOWN_FAULTS
    )
