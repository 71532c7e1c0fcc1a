"""The outages of channels: since when each has taken nothing, and until when it is left alone."""

from typing import Final

import msgspec

from node.backoffice.notifier.channels import Outcome, Undelivered
from node.backoffice.notifier.database import NoticeBook, compute_retry_delay
from node.common.notifier_health import FailingChannel

FOREVER: Final = 1 << 48
"""The end of a pause that only `coopd notify retry` ends."""
_NOTE: Final = "outages"


class Outage(msgspec.Struct):
    """The failures of a channel since its last success; times are Unix seconds."""

    since: int
    why: str = ""
    pauses: int = 0
    paused_until: int = 0


def load_outages(book: NoticeBook) -> dict[str, Outage]:
    """Return the outages by channel."""
    return msgspec.json.decode(book.get_note(_NOTE) or "{}", type=dict[str, Outage])


def _save(book: NoticeBook, outages: dict[str, Outage]) -> None:
    book.put_note(_NOTE, msgspec.json.encode(outages).decode())


def record_outcome(book: NoticeBook, channel: str, failure: Undelivered | None, now: int) -> None:
    """Note an attempt. A server that fails as a whole is paused, so that it gets one attempt and not many."""
    outages = load_outages(book)
    if failure is None:
        outages.pop(channel, None)
    elif failure.outcome is not Outcome.BAD_ADDRESS:
        outage = outages.setdefault(channel, Outage(now))
        outage.why = str(failure)
        if failure.outcome is Outcome.SERVER_GONE:
            outage.paused_until = FOREVER
        elif failure.outcome is Outcome.SERVER_DOWN:
            outage.paused_until = now + max(compute_retry_delay(outage.pauses), failure.wait_seconds)
            outage.pauses += 1
    _save(book, outages)


def list_paused(book: NoticeBook, now: int) -> list[str]:
    """List the channels that get no attempt now."""
    return [channel for channel, outage in load_outages(book).items() if now < outage.paused_until]


def end_pauses(book: NoticeBook) -> None:
    """Let every channel be tried again; an outage itself ends only with a success."""
    _save(book, {channel: Outage(one.since, one.why) for channel, one in load_outages(book).items()})


def list_failing(book: NoticeBook) -> tuple[FailingChannel, ...]:
    """List the outages that still matter, because something has not arrived."""
    return tuple(
        FailingChannel(channel, outage.since, outage.why)
        for channel, outage in load_outages(book).items()
        if outage.paused_until == FOREVER or book.has_outstanding(channel)
    )
