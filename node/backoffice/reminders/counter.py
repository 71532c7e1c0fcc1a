"""Notices of what was done with a member's activation letter, and of its stop."""

from collections.abc import Iterator
from typing import Final

from node.backoffice.reminders.reminder import Reminder, StateAtTime
from node.common.i18n.message import Message, _
from protocol.contracts import auth
from protocol.contracts.controls.barred_letters import find_letter_stop
from protocol.contracts.controls.counter_records import RECENT_CALLS, RecentCall, RecentCalls
from protocol.money import SECONDS_PER_DAY
from protocol.types import Address

COUNTER_KIND: Final = "counter"
NOTICE_SECONDS: Final = 3 * SECONDS_PER_DAY

_TEXTS: Final = {
    "lending.accept": _("A loan was accepted with your activation letter on {time}"),
    "security.offer_guarantee": _("A loan was guaranteed with your activation letter on {time}"),
    "settlement.nominate": _("Your nominees were changed with your activation letter on {time}"),
}
_OTHER: Final = _("Your activation letter was used at the counter on {time}")


def list_counter_notices(at: StateAtTime, account: Address) -> Iterator[Reminder]:
    """List the last days' uses of an account's letter. A change of keys has a warning of its own."""
    recent = RECENT_CALLS.get(at.view, RECENT_CALLS.key(account)) or RecentCalls()
    for age, call in enumerate(recent.calls):
        if at.now - call.time < NOTICE_SECONDS and call.contract != auth.ID:
            yield Reminder(COUNTER_KIND, str(recent.total - age), "done", _describe(at, call))
    stop = find_letter_stop(at.view, account)
    if stop is not None and at.now - stop.since < NOTICE_SECONDS:
        text = _("Your activation letter was reported lost, and no longer works")
        yield Reminder("letter", str(stop.since), "stopped", text, is_urgent=True)


def _describe(at: StateAtTime, call: RecentCall) -> Message:
    time = at.format_time(call.time)
    if call.amount:
        return _(
            "{sum} was debited at the counter on {time}",
            sum=at.format_amount(call.amount, call.asset),
            time=time,
        )
    found = at.registry.methods.get((call.contract, call.method))
    return _TEXTS.get(f"{found[0].name}.{found[1].name}" if found else "", _OTHER)(time=time)
