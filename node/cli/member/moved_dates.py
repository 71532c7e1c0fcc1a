"""The warning that a value date cannot be honoured, which an officer reads before signing."""

from typing import Any, Final

from node.cli.member.actor import Actor
from node.cli.member.member_session import session, tr
from node.client.json_values import to_hex
from node.client.lookups import try_asking
from node.common.journal.memo_text import format_line
from protocol import codec
from protocol.codec import Value

_SIGNS: Final = (("controls", "pending"), ("controls", "executed"), ("treasury", "dateMoved"))
"""The events of a transaction that may move a date, now or once it has its approvals."""


def describe_moved_dates(moved: dict[str, Any] | None) -> list[str]:
    """Write a line for each date. An older gateway sends none."""
    if not moved:
        return []
    lines = [format_line(one["text"]) for one in moved["items"]]
    more = moved["total"] - len(lines)
    return [*lines, tr("Further value dates that are not honoured: {n:,}", n=more)] if more else lines


def warn_of_dates(actor: Actor, calls: tuple[Value, ...], simulation: dict[str, Any] | None) -> None:
    """Warn of each date that some calls would move."""
    if simulation is None or any((one["contract"], one["event"]) in _SIGNS for one in simulation["events"]):
        program = to_hex(codec.encode(((), calls)))
        moved = try_asking(actor.client, "staff_previewValueDates", officer=actor.account, program=program)
        for line in describe_moved_dates(moved):
            session.terminal.warn(line)
