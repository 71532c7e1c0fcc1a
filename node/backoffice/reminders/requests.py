"""Notices for several accounts: requests for approval, and recoveries of shared accounts."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Final

from node.backoffice.reminders.reminder import Reminder, SharedReminder, StateAtTime
from node.backoffice.reminders.standing import judge_request, list_own_requests
from node.common.i18n.duties import say_duty
from node.common.i18n.message import Message, _
from node.wallet.activation import list_letter_keys
from protocol.contracts import auth, recovery
from protocol.contracts.acts import DutyKind
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.records import Need, Request
from protocol.contracts.controls.requests import list_needs
from protocol.contracts.controls.roles import ELECTED, SUPERVISORS
from protocol.contracts.controls.sites import moves_officers
from protocol.contracts.members.records import find_by_account
from protocol.types import Address

NEEDS_RETRY: Final = _("Request {n} needs no more signatures; try it again")


def list_requests(at: StateAtTime) -> Iterator[SharedReminder]:
    """List each open request for its subjects, the supervisors, its approvers and its maker."""
    for number, row in list_own_requests(at):
        needs = list_needs(at.view, number)
        if moves_officers(at.view, number):
            text = _(
                "Request {n} declares an operator lost and moves its officers; you can veto it", n=number
            )
            elected = frozenset(Officers(at.view).list_holders(*ELECTED))
            yield SharedReminder(_make("request", number, row, text, is_urgent=True), elected)
        else:
            yield from _warn_subjects(number, row, needs)
        yield from _tell_officers(at, number, row, needs)


def _make(kind: str, number: int, row: Request, text: Message, *, is_urgent: bool) -> Reminder:
    """Return a notice that is told when a request is filed, and again when its waiting period begins."""
    stage, command = f"ready {row.ready_at}" if row.ready_at else "filed", f"coop approvals show {number}"
    return Reminder(kind, str(number), stage, text, command, row.ready_at, is_urgent, {"request": number})


def _say_duty(need: Need) -> Message:
    return say_duty(DutyKind.words()[need.duty])


def _warn_subjects(number: int, row: Request, needs: list[Need]) -> Iterator[SharedReminder]:
    ascending = sorted(needs, key=lambda one: (one.may_object, one.duty == DutyKind.MEMBER_STATUS))
    gravest = {need.parties[0]: need for need in ascending if need.parties}
    for subject, need in gravest.items():
        if need.duty == DutyKind.CONTACT_CHANGE and need.may_object:
            text = _(
                "Request {n} changes your personal or contact details. Reject it if you did not ask for that",
                n=number,
            )
            command, facts = f"coop approvals reject {number}", {"request": number}
            matter = Reminder(
                "contact_change", str(number), "filed", text, command, row.ready_at, True, facts
            )
        elif need.may_object:
            text = _(
                "Request {n} reports that you have died. Reject it, or your account will be frozen", n=number
            )
            command, facts = f"coop approvals reject {number}", {"request": number}
            matter = Reminder("death_report", str(number), "filed", text, command, row.ready_at, True, facts)
        else:
            text = _("Request {n} concerns you: {duty}", n=number, duty=_say_duty(need))
            matter = _make("request", number, row, text, is_urgent=True)
        yield SharedReminder(matter, frozenset({subject}))


def _tell_officers(at: StateAtTime, number: int, row: Request, needs: list[Need]) -> Iterator[SharedReminder]:
    about = next((need for need in needs if need.parties), None)
    with_veto = frozenset(Officers(at.view).list_holders(SUPERVISORS))  # A stop leaves the veto.
    supervisors = with_veto - {need.parties[0] for need in needs if need.parties}
    if about is None:
        text = _("Request {n} has been filed; you can veto it", n=number)
    else:
        text = _(
            "Request {n} concerns {who}: {duty}; you can veto it",
            n=number,
            who=name_account(at, about.parties[0]),
            duty=_say_duty(about),
        )
    facts: dict[str, int | str] = {"request": number, "item": str(number)}
    veto = _make("veto", number, row, text, is_urgent=about is not None)
    yield SharedReminder(replace(veto, facts=facts), supervisors)
    command = f"coop approvals show {number}"
    standing = judge_request(at, number, row)
    if standing.needs_retry:
        text, officers = NEEDS_RETRY(n=number), frozenset({row.maker})
    elif row.code == ControlsError.SIGNATURES:
        text = _("Request {n} is awaiting your approval", n=number)
        officers = standing.undecided
    elif row.code != ControlsError.WAIT:
        text = _("Your request {n} could not be carried out", n=number)
        officers = frozenset({row.maker})
    else:
        return
    yield SharedReminder(
        Reminder("approval", str(number), f"day {at.today}", text, command, facts=facts), officers
    )


def list_recoveries(at: StateAtTime) -> Iterator[SharedReminder]:
    """Warn everybody who signs for an account that is being recovered. Nobody reads a shared account's list.

    Tellers countersign for every activation letter, but are not its holders.
    """
    for key, row in recovery.RECOVERIES.scan(at.view):
        account = Address(key.removeprefix(recovery.RECOVERIES.prefix))
        policy = auth.find_policy(at.view, account)
        if policy is None or list_letter_keys(policy):
            continue
        text = _(
            "Another key takes over the account of {who}, for which you sign, on {time}. If you did not "
            "agree",
            who=name_account(at, account),
            time=at.format_time(row.ready_at),
        )
        command = f"coop recover stop {at.format_address(account)}"
        facts = {"address": at.format_address(account)}
        matter = Reminder("shared_recovery", str(row.job), "begun", text, command, row.ready_at, True, facts)
        yield SharedReminder(matter, at.list_signers(policy) - {account})


def name_account(at: StateAtTime, account: Address) -> str:
    """Name an account by its member number, or else by its address."""
    member = find_by_account(at.view, account)
    return at.format_address(account) if member is None else _("member {n}", "an officer", n=member)
