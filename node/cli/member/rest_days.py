"""`coop calendar`: the co-op's days of rest, and the proposal that changes them."""

import datetime
from typing import Final

from cyclopts import App

from node.backoffice.founding.sections import WEEKDAYS
from node.cli.member.actor import open_actor
from node.cli.member.decisions import put_to_vote
from node.cli.member.formatting import format_day
from node.cli.member.member_session import session, tr
from node.client.queries import run_query
from node.client.rpc import RpcClient
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NOTHING_PROPOSED
from node.common.parsing import parse_date
from protocol.contracts.voting.deadlines import HOLIDAYS_MAX, WEEKDAYS_MAX, Calendar, set_calendar
from protocol.contracts.voting.rules import VotingRules
from protocol.money import compute_day

calendar_app = App(name="calendar", help="View the co-op's days of rest, and put a change to a vote.")
_NAMES: Final = (
    _("Monday"),
    _("Tuesday"),
    _("Wednesday"),
    _("Thursday"),
    _("Friday"),
    _("Saturday"),
    _("Sunday"),
)
_EPOCH: Final = datetime.date(1970, 1, 1)


@calendar_app.default
def show() -> None:
    """Show the weekdays and holidays that move the end of a vote, and the deadline of some instalments."""
    calendar = _fetch_calendar(session.client())
    shown = {
        "weekdays": [WEEKDAYS[day] for day in calendar.weekdays],
        "holidays": [(_EPOCH + datetime.timedelta(day)).isoformat() for day in calendar.holidays],
    }
    session.terminal.show(shown, _describe(calendar))


@calendar_app.command
def propose(*, add: str = "", remove: str = "", weekdays: str | None = None, dry_run: bool = False) -> None:
    """Put a change of the days of rest to a members' vote. Past holidays are left out of the new calendar.

    Args:
        add: New holidays, separated by commas, such as 2027-03-26,2027-03-29.
        remove: Holidays that become working days, separated by commas.
        weekdays: All weekly days of rest, such as saturday,sunday, or none. By default they stay as they are.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    old, today = _fetch_calendar(actor.client), compute_day(actor.words.now, actor.words.utc_offset_seconds)
    coming = tuple([day for day in old.holidays if day >= today])
    new = Calendar(
        old.weekdays if weekdays is None else _parse_weekdays(weekdays),
        _change_holidays(coming, _parse_days(add), _parse_days(remove), today),
    )
    if new == Calendar(old.weekdays, coming):
        raise _refuse(_("the calendar would stay as it is."))
    session.terminal.note(_describe(new))
    put_to_vote(actor, (set_calendar.instruction(new),), tr("New days of rest"), dry_run=dry_run)


def _fetch_calendar(client: RpcClient) -> Calendar:
    versions = {one["contract"]: one["version"] for one in client.call("registry_versions")["value"]}
    if not VotingRules.among(versions).readable_calendar:
        raise Failure(
            _("The calendar cannot be read."),
            _("the co-op's present rules do not show it."),
            _("the co-op must adopt the contract upgrades first: coop upgrades"),
            "cli.usage",
            Exit.REFUSED,
        )
    row = run_query(client, "voting_calendar")
    return Calendar(tuple(map(int, row["weekdays"])), tuple(map(int, row["holidays"])))


def _describe(calendar: Calendar) -> str:
    weekdays = tr(", ").join([tr(_NAMES[day]) for day in calendar.weekdays])
    holidays = tr(", ").join(map(format_day, calendar.holidays))
    return tr(
        "Weekly days of rest: {weekdays}\nHolidays: {holidays}",
        weekdays=weekdays or "-",
        holidays=holidays or "-",
    )


def _split(text: str) -> list[str]:
    return [part.strip() for part in text.replace("，", ",").split(",") if part.strip()]


def _parse_days(text: str) -> set[int]:
    return {(parse_date(part) - _EPOCH).days for part in _split(text)}


def _parse_weekdays(text: str) -> tuple[int, ...]:
    names = set(_split(text.lower()))
    if names == {"none"}:
        return ()
    if not names or not names <= set(WEEKDAYS):
        raise _refuse(_("--weekdays takes none, or some of these: {names}.", names=", ".join(WEEKDAYS)))
    if len(names) > WEEKDAYS_MAX:
        raise _refuse(_("one day of the week must stay a working day."))
    return tuple(sorted(map(WEEKDAYS.index, names)))


def _change_holidays(
    coming: tuple[int, ...], added: set[int], removed: set[int], today: int
) -> tuple[int, ...]:
    if past := [day for day in added if day < today]:
        raise _refuse(_("{day} is in the past.", day=format_day(min(past))))
    if unknown := removed - set(coming):
        day = format_day(min(unknown))
        raise _refuse(_("{day} is not one of the coming holidays.", day=day))
    if both := added & removed:
        day = format_day(min(both))
        raise _refuse(_("{day} cannot be both added and removed.", day=day))
    holidays = added.union(coming) - removed
    if len(holidays) > HOLIDAYS_MAX:
        raise _refuse(_("a calendar has at most {most} holidays.", most=HOLIDAYS_MAX))
    return tuple(sorted(holidays))


def _refuse(why: Message) -> Failure:
    how = _("see the present days of rest: coop calendar")
    return Failure(NOTHING_PROPOSED, why, how, "cli.usage", Exit.USAGE)
