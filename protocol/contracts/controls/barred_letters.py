"""When an activation letter signs nothing: after it was reported lost, or its owner was reported dead."""

from typing import Final

from protocol.contracts import auth
from protocol.contracts.acts import Control, DutyKind
from protocol.contracts.controls.counter_records import (
    STOPPED_LETTERS,
    CounterError,
    LetterRestored,
    LetterStopped,
    StoppedLetter,
)
from protocol.contracts.controls.records import BY_SUBJECT, ID, NEEDS
from protocol.contracts.controls.roles import SECOND_OFFICERS, SUPERVISORS
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.letters import DESK, letter_policy, list_letter_keys
from protocol.contracts.members.methods import refute_death
from protocol.contracts.members.records import (
    BOARD,
    MemberId,
    MemberStatus,
    Status,
    find_by_account,
    get_by_account,
    get_member,
)
from protocol.contracts.members.roles import revoke_role
from protocol.contracts.policies import compute_address, read_policy
from protocol.contracts.restrictions import MARKS
from protocol.errors import Code
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Role
from protocol.vm.declare import method
from protocol.vm.view import View

WITNESSES: Final = (DESK, SUPERVISORS, *SECOND_OFFICERS, BOARD)
"""The roles whose holders can witness a counter transaction."""


def list_letters(view: View, account: Address) -> list[Address]:
    """List the letters that may be in an account's policy, each as the address of its own policy.

    That name is known before a letter's first use reveals its key, and stays when a phone is added.
    """
    stored = auth.POLICIES.peek(view, auth.POLICIES.key(account))
    if stored is None:
        return [account]
    letters = [compute_address(letter_policy(key)) for key in list_letter_keys(read_policy(stored.policy))]
    is_first_policy = compute_address(stored.policy) == account
    return [account, *letters] if letters and is_first_policy and account not in letters else letters


def find_letter_stop(view: View, account: Address) -> StoppedLetter | None:
    """Return the stop on an account's present letter. A replacement is not affected by it."""
    keys = [STOPPED_LETTERS.key(account, letter) for letter in list_letters(view, account)]
    return next(filter(None, [STOPPED_LETTERS.peek(view, key) for key in keys]), None)


def is_reported_dead(view: View, account: Address) -> bool:
    """Return whether a death is recorded or waits for approval, unless an executor has the account."""
    number = find_by_account(view, account)
    if number is None:
        return False
    member = get_member(view, number)
    if member.status == MemberStatus.DECEASED and member.until:
        return True
    if (member.before if member.status == MemberStatus.EXITED else member.status) == MemberStatus.DECEASED:
        return bool(list_letters(view, account))
    needs = [NEEDS.get(view, NEEDS.key(*key)) for _, *key in NEEDS.scan_index(view, BY_SUBJECT, account)]
    return any(need.duty == DutyKind.MEMBER_STATUS and need.may_object for need in needs if need)


def check_not_barred(view: View, account: Address) -> None:
    """Check that an account can be served at the counter: LETTER_STOPPED, REPORTED_DEAD."""
    if find_letter_stop(view, account) is not None:
        fail(CounterError.LETTER_STOPPED, "controls.letter_stopped", None, account)
    if is_reported_dead(view, account):
        fail(CounterError.REPORTED_DEAD, "controls.reported_dead", None, account)


@method(ID, 30, Role(DESK), gas=400, pause_seconds_max=0, zh="挂失{account}的开户信")
def stop_letter(ctx: Context, account: Address) -> bool:
    """Stop a lost activation letter at once, as a teller; returns false if it was stopped already."""
    view = ctx.view
    auth.ACCOUNT.need(view, auth.ACCOUNT.key(account), Code.NO_ACCOUNT, "auth.account", account)
    letters = list_letters(view, account)
    if not letters:
        fail(CounterError.NO_LETTER, "controls.no_letter", None, account)
    if find_letter_stop(view, account) is not None:
        return False
    assert ctx.actor is not None, "who holds a role is somebody"
    for letter in letters:
        STOPPED_LETTERS.put(
            view, STOPPED_LETTERS.key(account, letter), StoppedLetter(ctx.environment.time, ctx.actor)
        )
    view.touched[account] = None
    ctx.emit(LetterStopped(account))
    return True


@method(
    ID,
    31,
    *map(Role, WITNESSES),
    GOV,
    voted_like=revoke_role,
    gas=400,
    pause_seconds_max=0,
    control=Control(DutyKind.REVIEW),
    zh="解除{account}的开户信挂失",
)
def restore_letter(ctx: Context, account: Address) -> bool:
    """Make a stopped activation letter valid again, with a second officer."""
    if find_letter_stop(ctx.view, account) is None:
        fail(CounterError.NO_LETTER, "controls.letter_not_stopped", None, account)
    for letter in list_letters(ctx.view, account):
        STOPPED_LETTERS.delete(ctx.view, STOPPED_LETTERS.key(account, letter))
    ctx.view.touched[account] = None
    ctx.emit(LetterRestored(account))
    return True


@method(
    ID, 32, Role(BOARD), GOV, gas=60, pause_seconds_max=0, voted_like=revoke_role, zh="撤销{member}的已故登记"
)
def cancel_death(ctx: Context, member: MemberId) -> Status:
    """Cancel a mistaken record of death, for a member who has no key with which to refute it."""
    return refute_death(ctx.enter(refute_death.contract), get_member(ctx.view, member).account)


def check_refutation(ctx: Context, account: Address) -> None:
    """Let a death be refuted only by the member's own keys, and not by a grant or a later recovery."""
    if not ControlsRules.of(ctx).counter_transactions:
        return
    _, member = get_by_account(ctx.view, account)
    if member.status == MemberStatus.DECEASED and member.until:
        mark = MARKS.get(ctx.view, MARKS.key(account))
        if ctx.grant or (mark is not None and mark.since >= member.until):
            fail(CounterError.REPORTED_DEAD, "controls.refutation", None, account)
