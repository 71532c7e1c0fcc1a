"""The rows of a loan for other programs: CSV (RFC 4180), and a calendar with a day for each (RFC 5545).

Knows rows as numbers and texts only. An event keeps its identity and ends by being cancelled, not by its
absence (RFC 5545, 3.8.4.7): so a calendar that is imported again replaces what it said before.
"""

import csv
import io
from collections.abc import Sequence
from dataclasses import dataclass

from node.common.i18n.message import Translator
from node.common.journal.model import IN_ENGLISH, format_amount
from protocol.money import SECONDS_PER_DAY, date_from_days

LINE_OCTETS_MAX = 75
"""A content line of RFC 5545 is folded beyond so many octets (3.1)."""
REMINDER = "-PT15H"
"""Before the day on which a row is due begins: at 09:00 on the day before."""
COLUMNS = ("row", "due", "principal", "interest", "instalment", "paid", "left", "currency")


@dataclass(frozen=True, slots=True)
class ScheduleRow:
    """A row of a loan, minor units; `due_day` counts from 1970-01-01."""

    due_day: int
    principal: int
    interest: int
    paid: int


@dataclass(frozen=True, slots=True)
class Schedule:
    """A loan with its rows, and the asset in which they are.

    Args:
        chain: what no other co-op has: the hash of its genesis.
        height: at which the rows were read; a calendar takes the later of two versions.
        former_rows: most rows that it can have had before it was rescheduled.
    """

    chain: str
    loan: int
    symbol: str
    decimals: int
    rows: tuple[ScheduleRow, ...]
    height: int = 0
    former_rows: int = 0

    def show(self, amount: int) -> str:
        """Write an amount."""
        return format_amount(amount, self.decimals)


def format_date(day: int) -> str:
    """Write a day as 2026-07-31."""
    year, month, of_month = date_from_days(day)
    return f"{year}-{month:02}-{of_month:02}"


def format_csv(schedule: Schedule) -> str:
    """Write all rows, paid ones included."""
    out = io.StringIO()
    writer = csv.writer(out, lineterminator="\r\n")
    writer.writerow(COLUMNS)
    for number, row in enumerate(schedule.rows, 1):
        whole = row.principal + row.interest
        amounts = (row.principal, row.interest, whole, row.paid, whole - row.paid)
        shown = [schedule.show(amount) for amount in amounts]
        writer.writerow((number, format_date(row.due_day), *shown, schedule.symbol))
    return out.getvalue()


def format_icalendar(schedule: Schedule, now: int, tr: Translator = IN_ENGLISH) -> str:
    """Write a calendar with a whole-day event for each row: with a reminder, or cancelled once it is paid.

    Args:
        now: when it is written, seconds.
    """
    lines = ["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//coopd//loan schedule//EN", "CALSCALE:GREGORIAN"]
    dropped = [ScheduleRow(now // SECONDS_PER_DAY, 0, 0, 0)] * (schedule.former_rows - len(schedule.rows))
    for number, row in enumerate([*schedule.rows, *dropped], 1):
        lines += [
            "BEGIN:VEVENT",
            f"UID:loan-{schedule.loan}-{number}@{_escape(schedule.chain)}",
            f"SEQUENCE:{schedule.height}",
            f"DTSTAMP:{_stamp(now)}",
            f"DTSTART;VALUE=DATE:{_date(row.due_day)}",
            f"DTEND;VALUE=DATE:{_date(row.due_day + 1)}",
            "TRANSP:TRANSPARENT",
            *_describe_row(schedule, number, row.principal + row.interest - row.paid, tr),
            "END:VEVENT",
        ]
    return "".join([fold(line) for line in (*lines, "END:VCALENDAR")])


def _describe_row(schedule: Schedule, number: int, left: int, tr: Translator) -> list[str]:
    amount = f"{schedule.show(left)} {schedule.symbol}"
    values = {"loan": schedule.loan, "number": number, "count": len(schedule.rows), "amount": amount}
    if not left:
        over = tr("Loan {loan}: nothing to pay", **values)
        return ["STATUS:CANCELLED", f"SUMMARY:{_escape(over)}"]
    summary = _escape(tr("Loan {loan}: {amount}", **values))
    more = tr("Instalment {number} of {count}, {amount} left to pay.", **values)
    alarm = _alarm(summary, REMINDER)
    return ["STATUS:CONFIRMED", f"SUMMARY:{summary}", f"DESCRIPTION:{_escape(more)}", *alarm]


def format_appointment(identity: str, task: str, begins: int, ends: int, now: int) -> str:
    """Write a calendar with one task between two times in seconds; it rings at the start and halfway."""
    lines = ["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//coopd//appointment//EN", "BEGIN:VEVENT"]
    lines += [f"UID:{_escape(identity)}", f"DTSTAMP:{_stamp(now)}", f"SUMMARY:{_escape(task)}"]
    lines += [f"DTSTART:{_stamp(begins)}", f"DTEND:{_stamp(ends)}", "TRANSP:TRANSPARENT"]
    for minutes in (0, (ends - begins) // 120):
        lines += _alarm(_escape(task), f"PT{minutes}M")
    return "".join([fold(line) for line in (*lines, "END:VEVENT", "END:VCALENDAR")])


def _alarm(text: str, trigger: str) -> list[str]:
    return ["BEGIN:VALARM", "ACTION:DISPLAY", f"DESCRIPTION:{text}", f"TRIGGER:{trigger}", "END:VALARM"]


def fold(line: str) -> str:
    """Return a content line folded at 75 octets, never within a character, with its end."""
    parts: list[str] = []
    part, octets = "", 0
    for character in line:
        size = len(character.encode())
        if octets + size > LINE_OCTETS_MAX:
            parts.append(part)
            part, octets = " ", 1
        part += character
        octets += size
    return "\r\n".join([*parts, part]) + "\r\n"


def parse_rows(rows: Sequence[dict[str, object]]) -> tuple[ScheduleRow, ...]:
    """Return the rows that `lending_rows` has answered."""
    return tuple(
        [
            ScheduleRow(
                int(str(row["dueDay"])),
                int(str(row["principal"])),
                int(str(row["interest"])),
                int(str(row["principalPaid"])) + int(str(row["interestPaid"])),
            )
            for row in rows
        ]
    )


def _escape(text: str) -> str:
    for mark in ("\\", ";", ","):
        text = text.replace(mark, "\\" + mark)
    return text.replace("\n", "\\n")


def _date(day: int) -> str:
    return format_date(day).replace("-", "")


def _stamp(seconds: int) -> str:
    day, second = divmod(seconds, SECONDS_PER_DAY)
    return f"{_date(day)}T{second // 3_600:02}{second // 60 % 60:02}{second % 60:02}Z"
