"""Warnings about officers whose keys nobody has confirmed."""

from collections.abc import Iterator

from node.backoffice.reminders.account import get_key_version
from node.backoffice.reminders.reminder import Reminder, SharedReminder, StateAtTime
from node.backoffice.reminders.requests import name_account
from node.common.i18n.message import _
from protocol.contracts.controls.key_queries import list_officer_keys
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.roles import ELECTED


def list_unconfirmed_keys(at: StateAtTime) -> Iterator[SharedReminder]:
    """Warn each such officer, the supervisors, and the board that can confirm the keys."""
    for keys in list_officer_keys(at.view):
        if keys.is_confirmed:
            continue
        address, stage = at.format_address(keys.officer), f"version {get_key_version(at.view, keys.officer)}"
        text = _(
            "You cannot act in your office, because your keys are not confirmed. If you did not change them, "
            "tell a supervisor at once. Ask the board to confirm them, or go back to your confirmed keys"
        )
        own = Reminder("unconfirmed_keys", address, stage, text, "coop device restore", is_urgent=True)
        yield SharedReminder(own, frozenset({keys.officer}))
        text = _(
            "The officer {who} has keys that nobody has confirmed, and is suspended from duty. Ask in person "
            "whether the change was theirs",
            who=name_account(at, keys.officer),
        )
        overseers = at.list_holders(*ELECTED) | set(Officers(at.view).list_founders())
        warning = Reminder("officers_keys", address, stage, text, is_urgent=True)
        yield SharedReminder(warning, overseers - {keys.officer})
