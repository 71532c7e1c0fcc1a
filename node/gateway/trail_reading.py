"""Open the trail of approvals, and tell makers what has been declined."""

from collections.abc import Iterator
from typing import Final

from node.backoffice.controls.trail_search import TrailSearch
from node.backoffice.reminders.reminder import Reminder, SharedReminder, StateAtTime
from node.common.i18n.message import _
from node.common.journal.memo_text import format_line
from node.gateway.service import Call
from protocol.money import SECONDS_PER_DAY

NOTICE_SECONDS: Final = 7 * SECONDS_PER_DAY
"""For how long a maker is shown a reason. The history of Approvals keeps it."""

_DECLINED: Final = _("Your request {item} was declined: {reason}")
_OPPOSED: Final = _("Your request {item} has a vote against it: {reason}")


def open_trail(call: Call, height: int) -> TrailSearch:
    """Return the trail of approvals as of a block."""
    return TrailSearch(call.store, call.facts.genesis_hash, height)


def list_declined(call: Call, at: StateAtTime) -> Iterator[SharedReminder]:
    """List the recent reasons, each for the maker of its item."""
    for item, event, __ in open_trail(call, call.store.head().height).list_declines(at.now - NOTICE_SECONDS):
        text = (_DECLINED if event.has_ended else _OPPOSED)(item=item, reason=format_line(event.reason))
        facts = {"item": item} if at.signers.is_officer(event.maker) else {}
        matter = Reminder("declined", f"{item}.{event.by.hex()}", "declined", text, facts=facts)
        yield SharedReminder(matter, frozenset({event.maker}))
