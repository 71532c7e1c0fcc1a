"""Keep the trail of approvals up to date, and tell makers what has been declined."""

from collections.abc import Iterator
from typing import Final

from node.backoffice.controls.trail import Trail
from node.backoffice.reminders.reminder import Reminder, SharedReminder, StateAtTime
from node.common.i18n.message import _
from node.common.journal.memo_text import format_line
from node.gateway.service import Call
from protocol.contracts.controls.officers import Officers
from protocol.money import SECONDS_PER_DAY

NOTICE_SECONDS: Final = 7 * SECONDS_PER_DAY
"""For how long a maker is shown a reason. The history of Approvals keeps it."""

_DECLINED: Final = _("Your request {item} was declined: {reason}")
_OPPOSED: Final = _("Your request {item} has a vote against it: {reason}")


async def read_trail(call: Call) -> Trail:
    """Return the trail as of the newest block."""
    trail, height = call.service.trail, call.store.head().height
    if trail.height < height:
        with call.view() as view:
            officers = Officers(view)
            accounts = [*officers.list_persons(), *[one.address for one in officers.founding]]
        for __ in trail.catch_up(call.store, call.facts.genesis_hash, height, accounts):
            await call.work.turn()
    return trail


def list_declined(trail: Trail, at: StateAtTime) -> Iterator[SharedReminder]:
    """List the recent reasons, each for the maker of its item."""
    for item, event, time in trail.declines:
        if at.now < time + NOTICE_SECONDS:
            text = (_DECLINED if event.has_ended else _OPPOSED)(item=item, reason=format_line(event.reason))
            facts = {"item": item} if at.signers.is_officer(event.maker) else {}
            matter = Reminder("declined", f"{item}.{event.by.hex()}", "declined", text, facts=facts)
            yield SharedReminder(matter, frozenset({event.maker}))
