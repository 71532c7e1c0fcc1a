"""The outages of channels: since when each has taken nothing, and until when it is left alone."""

from typing import Final

import msgspec

from node.backoffice.notifier.channels import Outcome, Undelivered
from node.backoffice.notifier.database import NoticeBook
from node.common.outages import FOREVER, Outage, add_failure, compute_retry_delay, end_pause
from node.common.service_health import Failing

_NOTE: Final = "outages"
_ASKED: Final = "asked"
"""The cause of a pause that the server has asked for."""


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
        cause = _ASKED if failure.wait_seconds else ""
        outages[channel] = add_failure(outages.get(channel), str(failure), now, failure.wait_seconds, cause)
    _save(book, outages)


def list_paused(book: NoticeBook, now: int, *, is_new_warning: bool) -> list[str]:
    """List the channels that get no attempt now.

    A warning that has not been tried waits only for the shortest pause, unless the server has asked for more.
    What seems to be an outage may be no more than another member's bad address.
    """

    def compute_end(outage: Outage) -> int:
        if not is_new_warning or outage.cause == _ASKED or not outage.pauses:
            return outage.paused_until
        return outage.paused_until - compute_retry_delay(outage.pauses - 1) + compute_retry_delay(0)

    return [channel for channel, outage in load_outages(book).items() if now < compute_end(outage)]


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
