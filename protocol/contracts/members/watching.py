"""The dormancy rule (version 3), and how it begins to watch an account. `dormancy.py` does the rest."""

from typing import Annotated, Final

from protocol.contracts.activity import ACTIVITY, Activity, find_activity
from protocol.contracts.members.records import ID
from protocol.money import add_months
from protocol.types import Address
from protocol.vm.context import Context
from protocol.vm.kinds import Integer
from protocol.vm.records import Record, replace
from protocol.vm.tables import Table
from protocol.vm.view import View

NOTICE_DAYS: Final = 30
DORMANT_MONTHS_MIN: Final = 3
DORMANT_MONTHS_MAX: Final = 120


class DormancyRule(Record):
    """When a member becomes dormant. No record: never."""

    months: Annotated[int, Integer("months", 0, DORMANT_MONTHS_MAX), "without activity; 0: never"]
    is_out_of_quorum: Annotated[bool, "a dormant member counts in a quorum only by voting"]


DORMANCY_RULE: Final = Table(ID, 28, "dormancy_rule", (), DormancyRule)


def get_rule(view: View) -> DormancyRule:
    """Return the rule. It counts no gas, so earlier versions cost what they did."""
    return DORMANCY_RULE.peek(view, DORMANCY_RULE.prefix) or DormancyRule(0, is_out_of_quorum=False)


def find_first_review(rule: DormancyRule, today: int) -> int:
    """Return the day on which a notice is due for a member who acts today and never again."""
    return add_months(today, rule.months) - NOTICE_DAYS


def start_watching(row: Activity | None, member: int, rule: DormancyRule, today: int) -> Activity:
    """Return the record of a watched account. If it was not watched, its inactivity counts from today."""
    row = row or Activity(member)
    watched_from = row.watched_from if row.review_day else today
    return replace(row, member=member, watched_from=watched_from, review_day=find_first_review(rule, today))


def watch_newcomer(ctx: Context, member: int, account: Address) -> None:
    """Watch the account of a new membership, if dormancy is on. One that is dormant stays so."""
    view, rule = ctx.view, get_rule(ctx.view)
    if rule.months:
        row = start_watching(find_activity(view, account), member, rule, ctx.environment.day)
        ACTIVITY.put(view, ACTIVITY.key(account), row)
