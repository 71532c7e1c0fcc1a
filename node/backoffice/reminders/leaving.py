"""What is due for a member who leaves: the settlement, and another one when more has become free."""

from collections.abc import Iterator

from node.backoffice.reminders.reminder import Reminder, StateAtTime
from node.common.i18n.dates import say_day
from node.common.i18n.message import _
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.members.records import TIES, MemberStatus, get_member
from protocol.contracts.savings.exits import count_waiting
from protocol.contracts.savings.records import get_savings
from protocol.contracts.settlement.plan import Position, find_notice_end, list_positions
from protocol.contracts.settlement.records import ID, SETTLED
from protocol.contracts.versions import get_versions
from protocol.vm.view import View


def list_exit(at: StateAtTime, member: int | None) -> Iterator[Reminder]:
    """List the settlement of a member who has resigned or was expelled, unless it would do nothing."""
    view = at.view
    if member is None or ID not in dict(get_versions(view)):
        return
    record = get_member(view, member)
    if record.status not in (MemberStatus.EXITING, MemberStatus.EXPELLED):
        return
    positions = list_positions(view, member, record, at.today, LendingRules.after(view))
    day = find_notice_end(view, member, record, positions, at.today)
    if at.today < day:
        text = _("Your exit can be settled from {day}", day=say_day(day))
        yield Reminder("exit", str(member), "", text, "coop exit", at.begin_of(day))
        return
    is_first = not any(SETTLED.scan(view, member))
    is_last = record.status == MemberStatus.EXITING and not any(TIES.scan(view, member))
    if is_first or is_last or any(_has_free_savings(view, position) for position in positions):
        stage = "first" if is_first else "last" if is_last else "more"
        yield Reminder("exit", str(member), stage, _("Your exit can be settled now"), "coop exit settle")


def _has_free_savings(view: View, position: Position) -> bool:
    """Return whether an account has money that is neither locked nor queued, or is empty and can close."""
    for saved in position.accounts:
        bound = get_savings(view, saved.number).locked + count_waiting(view, position.asset, saved.number)
        if saved.is_released and (saved.balance > bound or not bound):
            return True
    return False
