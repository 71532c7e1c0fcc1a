"""The outages of channels: since when each has taken nothing, and until when it is left alone."""

from typing import Final

import msgspec

from node.backoffice.notifier.channels import Outcome, Undelivered
from node.backoffice.notifier.database import NoticeBook
from node.common.outages import FOREVER, Outage, add_failure, end_pause
from node.common.service_health import Failing

_NOTE: Final = "outages"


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
    elif failure.outcome is not Outcome.REFUSED:
        outages[channel] = add_failure(outages.get(channel), str(failure), now, failure.wait_seconds)
    _save(book, outages)


def list_paused(book: NoticeBook, now: int) -> list[str]:
    """List the channels that get no attempt now."""
    return [channel for channel, outage in load_outages(book).items() if now < outage.paused_until]


def list_doubted(book: NoticeBook) -> list[str]:
    """List the channels whose next attempt takes the least tried notification, whatever its rank.

    That is every second attempt of an outage, so that one notification which the server dislikes cannot hold
    up all the others, and a warning never waits for more than one of them.
    """
    return [channel for channel, outage in load_outages(book).items() if outage.pauses % 2]


def end_pauses(book: NoticeBook) -> None:
    """Let every channel be tried again; an outage itself ends only with a success."""
    _save(book, {channel: end_pause(one) for channel, one in load_outages(book).items()})


def list_failing(book: NoticeBook) -> tuple[Failing, ...]:
    """List the outages that still matter, because something has not arrived."""
    return tuple(
        Failing(channel, outage.since, outage.why)
        for channel, outage in load_outages(book).items()
        if outage.paused_until == FOREVER or book.has_outstanding(channel)
    )
