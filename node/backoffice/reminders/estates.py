"""The reminder of an executor, until the estate is settled and its account is empty."""

from collections.abc import Iterator

from node.backoffice.reminders.reminder import Reminder, SharedReminder, StateAtTime
from node.common.i18n.message import _
from protocol.contracts import auth
from protocol.contracts.ledger.accounts import ACCOUNT
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import MemberStatus, find_by_account, get_member
from protocol.contracts.policies import AccountLeaf
from protocol.contracts.restrictions import MARKS
from protocol.types import Address
from protocol.vm.view import View


def find_executor(view: View, account: Address) -> Address | None:
    """Return who acts for an estate: the one account that was given that of a deceased or former member."""
    number, policy = find_by_account(view, account), auth.find_policy(view, account)
    member = None if number is None else get_member(view, number)
    if member is not None and (member.status != MemberStatus.DECEASED or member.until):
        return None
    match policy.leaves if policy else ():
        case (AccountLeaf() as leaf,):
            return leaf.address
    return None


def list_estates(at: StateAtTime) -> Iterator[SharedReminder]:
    """List the estates that have something left. Opening one marks its account, so only those are read."""
    for key, __ in MARKS.scan(at.view):
        (account,) = MARKS.parts(key)
        if (executor := find_executor(at.view, account)) is None:
            continue
        member, address = find_by_account(at.view, account), at.format_address(account)
        rows = ACCOUNT.scan(at.view, account, Chart.FREE_BALANCE)
        balances = {
            f"balance {ACCOUNT.parts(key)[2]}": str(row.available) for key, row in rows if row.available
        }
        if member is not None:
            text, command = _("You are the executor of member {n}", n=member), f"coop estate execute {member}"
        elif balances:
            text, command = _("An estate of which you are the executor still has money to pay out"), ""
        else:
            continue
        facts: dict[str, int | str] = {"address": address, "member": member or 0, **balances}
        yield SharedReminder(
            Reminder("estate", address, "open", text, command, facts=facts), frozenset({executor})
        )
