"""The notice that a member's record was changed. A request may be approved before its own notice is sent."""

from collections.abc import Iterator
from typing import Final

from node.backoffice.reminders.reminder import Reminder, StateAtTime
from node.common.i18n.message import _
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.directory.entries import find_entry, find_file
from protocol.contracts.directory.records import EntryKind
from protocol.money import SECONDS_PER_DAY
from protocol.types import Address
from protocol.vm.view import View

NOTICE_SECONDS: Final = 7 * SECONDS_PER_DAY


def find_change_time(view: View, account: Address) -> int:
    """Return when a record was last changed, or 0 if it is still as it was entered."""
    entry, file = find_entry(view, account, EntryKind.RECORD), find_file(view, account)
    return entry.time if entry and file and entry.time > file.retained_from else 0


def list_record_change(at: StateAtTime, account: Address) -> Iterator[Reminder]:
    """List the last change of an account's record, for a week."""
    time = find_change_time(at.view, account)
    if ControlsRules.of(at.registry).checked_records and at.now < time + NOTICE_SECONDS:
        text = _(
            "Your personal details on file were changed on {day}. If you did not ask for that, tell a "
            "supervisor",
            day=at.format_day_of(time),
        )
        yield Reminder("record", str(time), "changed", text, "coop directory show", is_urgent=True)
