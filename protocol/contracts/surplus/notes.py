"""Points that a recorder writes down: hours, kilogrammes, purchases at a till, a member's own rate of tax."""

from collections.abc import Iterator
from typing import Annotated, Final

from protocol.contracts.members.records import MemberId, get_member
from protocol.contracts.surplus.errors import SurplusError
from protocol.contracts.surplus.records import (
    COUNTER,
    ID,
    MEASURES,
    MEASURES_MAX,
    NOTES,
    RECORDER,
    REVISIONS,
    MeasureName,
    Note,
    NotedMeasure,
    Plan,
    Revision,
    check_undeclared,
)
from protocol.contracts.treasury.records import Year
from protocol.errors import Code
from protocol.vm.context import Context, fail
from protocol.vm.contract import Role
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.records import AtMost, Record
from protocol.vm.values import Uint16, Uint63
from protocol.vm.view import View

NOTES_MAX: Final = 500
"""Members in one call."""


class MemberPoints(Record):
    """The points of a member."""

    member: MemberId
    points: Annotated[Uint63 | None, "nil: none are noted"]


@event(ID, 1, zh="已登记{member}{year}年的{measure}：{new}")
class Noted(EventRecord):
    """A member has other points."""

    measure: MeasureName
    year: Year
    member: MemberId
    old: Uint63 | None
    new: Uint63 | None


@method(ID, 2, Role(RECORDER), gas=100, zh="登记{year}年的{measure}：{points}")
def note(
    ctx: Context,
    measure: MeasureName,
    year: Year,
    points: Annotated[tuple[MemberPoints, ...], AtMost(NOTES_MAX, 1)],
) -> Uint16:
    """Record members' patronage for a year not yet declared; returns how many records changed.

    *Rule*: a plan that counts them must be made again afterwards.
    """
    view = ctx.view
    check_undeclared(view, year)
    number, changed = _find_number(view, measure) or _add_measure(view, measure), 0
    for one in points:
        get_member(view, one.member)
        key = NOTES.key(year, number, one.member)
        old = NOTES.get(view, key)
        if (None if old is None else old.points) == one.points:
            continue
        if one.points is None:
            NOTES.delete(view, key)
        else:
            NOTES.put(view, key, Note(one.points))
        ctx.emit(Noted(measure, year, one.member, None if old is None else old.points, one.points))
        changed += 1
    if changed:
        REVISIONS.put(view, REVISIONS.key(year, number), Revision(COUNTER.get_count(view, "plans")))
    return changed


def _find_number(view: View, name: str) -> int:
    row = MEASURES.get(view, MEASURES.key(name))
    return 0 if row is None else row.number


def _add_measure(view: View, name: str) -> int:
    if not name:
        fail(SurplusError.RULES, "surplus.measure", None, name)
    number = COUNTER.count_up(view, "measures")
    if number > MEASURES_MAX:
        fail(Code.LIMIT, "surplus.measures", MEASURES_MAX, number)
    MEASURES.put(view, MEASURES.key(name), NotedMeasure(number))
    return number


def scan_noted(view: View, name: str, year: int, first_member: int = 0) -> Iterator[tuple[int, int]]:
    """Walk (member, points) of a measure and year, ascending."""
    number = _find_number(view, name)
    for key, row in NOTES.scan(view, year, number, start=NOTES.key(year, number, first_member)):
        yield NOTES.parts(key)[2], row.points


def check_noted(view: View, name: str) -> None:
    """Check that a recorder has used the name of a measure: RULES."""
    if not _find_number(view, name):
        fail(SurplusError.RULES, "surplus.measure", None, name)


def find_changed(view: View, number: int, plan: Plan) -> str | None:
    """Return a measure of a plan that was noted anew after it was made, or None."""
    for name in [name for line in plan.terms.lines for name in (line.points.name, line.tax_by) if name]:
        revision = REVISIONS.get(view, REVISIONS.key(plan.terms.year, _find_number(view, name)))
        if revision is not None and revision.after_plan >= number:
            return name
    return None
