"""What a request for approval still needs, and who can supply it, in sentences."""

from collections.abc import Sequence
from typing import TYPE_CHECKING, Any, Final

from node.client.describe.formatter import ValueFormatter
from node.client.describe.officer_names import OfficerNames
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import TWO_SENTENCES
from protocol.types import Address

if TYPE_CHECKING:
    from protocol.contracts.controls.events import Pending

FOR_MEMBERS: Final = _("No officers can approve this. Only a vote of the members can pass it.")
NEEDS_ELECTED: Final = _("One of the three signers must be a director or a supervisor.")


def say_days(days: int) -> Message:
    """Return a number of days."""
    return _("1 day") if days == 1 else _("{n} days", n=days)


def describe_needs(
    names: OfficerNames, missing: int | None, eligible: Sequence[Address], wait_days: int, ready_at: int
) -> Message:
    """Say what an item still needs before it runs.

    Args:
        missing: approvals; None if a key policy decides how many.
    """
    if missing is None:
        who = names.join(eligible)
        return _("It needs more signatures; these can sign: {who}.", who=who)
    if not missing and ready_at:
        time = names.formatter.format_time(ready_at)
        return _("It has all its approvals and waits until {time}.", time=time)
    if not missing:
        return _("It has all its approvals.")
    if missing > len(eligible):
        return _(
            "Approvals missing: {n}. Too few officers can give them now: {who}.",
            n=missing,
            who=names.join(eligible) if eligible else _("nobody", "who can approve"),
        )
    who = _say_approvers(names, missing, eligible)
    if not wait_days:
        return _("It needs {who}.", who=who)
    days = say_days(wait_days)
    return _("It needs {who}, then waits {days}.", who=who, days=days)


def describe_standing(names: OfficerNames, item: dict[str, Any]) -> Message:
    """Say what an item of `approvals_list` or `staff_previewApproval` needs."""
    if item.get("isForMembers"):
        return FOR_MEMBERS
    if item.get("needsRetry"):
        return _("It needs no more signatures. A signer runs: coop approvals retry {item}", item=item["item"])
    eligible = list(map(names.formatter.home.find_address, item["eligible"]))
    needs = describe_needs(names, item["missing"], eligible, item["waitDays"], item.get("readyAt", 0))
    return TWO_SENTENCES(first=needs, second=NEEDS_ELECTED) if item.get("needsElected") else needs


def _say_approvers(names: OfficerNames, missing: int, eligible: Sequence[Address]) -> Message:
    if missing == len(eligible):
        return _("the approval of {names}", names=names.join(eligible))
    if names.all_hold(eligible, "board"):
        text = _("{n} of the {all} other directors ({names})")
    elif names.all_hold(eligible, "founder"):
        text = _("{n} of the {all} other founders ({names})")
    else:
        text = _("{n} of {all} other officers ({names})")
    return text(n=missing, all=len(eligible), names=names.join(eligible))


def describe_pending(pending: "Pending", formatter: ValueFormatter) -> Message:
    """Say what a request still needs, as the receipt of a filing or an approval reports it."""
    from protocol.contracts.controls.errors import ControlsError

    if pending.code not in (ControlsError.SIGNATURES, ControlsError.WAIT):
        return describe_stuck(pending.request, pending.code)
    names = OfficerNames(formatter)
    return describe_needs(names, pending.missing, pending.eligible, pending.wait_days, pending.ready_at)


def describe_progress(event: dict[str, Any], formatter: ValueFormatter) -> str | None:
    """Say how far a request has come, if an event of a receipt reports that."""
    if event["contract"] != "controls" or event["event"] not in ("pending", "executed"):
        return None
    fields, tr = event["fields"], formatter.tr
    if event["event"] == "executed":
        return tr("Request {n} has run.", n=fields["request"])
    from protocol.contracts.controls.events import Pending

    eligible = tuple(map(formatter.home.find_address, fields["eligible"]))
    pending = Pending(
        fields["request"], fields["code"], fields["readyAt"], fields["missing"], fields["waitDays"], eligible
    )
    needs = describe_pending(pending, formatter)
    first = _("Request {n} is pending.", n=fields["request"])
    return tr(TWO_SENTENCES(first=first, second=needs))


def describe_stuck(request: int, code: int) -> Message:
    """Say that the calls of a request failed for another reason than a lack of approvals or of time."""
    from node.client.describe.calls import describe_code

    failed = _("Its last attempt failed: {why}.", why=describe_code(code))
    retry = _("Remove the cause and run coop approvals retry {n}, or reject it.", n=request)
    return TWO_SENTENCES(first=failed, second=retry)


def describe_filed(
    request: int, pending: "Pending | None", formatter: ValueFormatter
) -> tuple[Message, Message]:
    """Say that a request was filed, and what it still needs."""
    if pending is None:
        ran = _("Request {n} has run.", n=request)
        return ran, _("It needed no other approval.")
    filed = _("Filed as request {n}; it is pending, and nothing is paid or changed yet.", n=request)
    return filed, describe_pending(pending, formatter)
