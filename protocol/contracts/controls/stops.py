"""Stops, which suspend an officer from duty at once, and marks on accounts whose keys were replaced.

A stopped officer signs for no role, but keeps the seat, the vote and the veto. So a stop never shrinks the
majority that a resolution needs, and gives nobody more power.
"""

from typing import Annotated, Final

from protocol.contracts import auth, sched
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.events import Marked, StopEnded, Stopped
from protocol.contracts.controls.key_records import OfficerKeyError
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.records import ID
from protocol.contracts.controls.roles import SUPERVISORS
from protocol.contracts.members.records import BOARD
from protocol.contracts.members.roles import revoke_role
from protocol.contracts.restrictions import MARKS, STOPS, Mark, Stop, has_unconfirmed_keys
from protocol.errors import Code
from protocol.money import SECONDS_PER_DAY
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Role, System
from protocol.vm.declare import method
from protocol.vm.values import Time
from protocol.vm.view import View

STOP_SECONDS: Final = 14 * SECONDS_PER_DAY
"""Long enough for a recall, which takes eleven days."""
END_GAS: Final = 20_000


@method(
    ID,
    6,
    Role(BOARD),
    Role(SUPERVISORS),
    GOV,
    gas=200,
    pause_seconds_max=0,
    voted_like=revoke_role,
    zh="暂停{officer}的职务",
)
def stop(
    ctx: Context, officer: Address, is_permanent: Annotated[bool, "not for a director or a supervisor"]
) -> Annotated[Time, "0: permanently"]:
    """Suspend an officer, teller or custodian from duty at once, for 14 days; returns when the stop ends."""
    officers = Officers(ctx.view)
    if officer not in officers.roles and officer not in officers.founders:
        fail(ControlsError.TERMS, "controls.not_an_officer", None, officer)
    if is_permanent and officers.is_elected(officer):
        fail(ControlsError.FOR_MEMBERS, "controls.elected", None, officer)
    return put_stop(ctx, officer, 0 if is_permanent else ctx.environment.time + STOP_SECONDS)


@method(
    ID,
    7,
    Role(BOARD),
    GOV,
    System("sched:controls"),
    gas=100,
    pause_seconds_max=0,
    voted_like=revoke_role,
    zh="恢复{officer}的职务",
)
def lift(ctx: Context, officer: Address) -> bool:
    """End a stop, as the chain does when its time is over."""
    STOPS.need(ctx.view, STOPS.key(officer), ControlsError.NO_STOP, "controls.stop", officer)
    _delete_stop(ctx, officer)
    ctx.emit(StopEnded(officer))
    return True


@method(
    ID,
    8,
    Role(BOARD),
    GOV,
    gas=40,
    pause_seconds_max=0,
    voted_like=revoke_role,
    zh="登记{account}的密钥曾被他人更换，它不再代表最初的密钥",
)
def mark(ctx: Context, account: Address) -> bool:
    """Mark an account that was recovered earlier, so that it no longer speaks for its first key."""
    row = auth.ACCOUNT.need(ctx.view, auth.ACCOUNT.key(account), Code.NO_ACCOUNT, "auth.account", account)
    if not row.policy_version:
        fail(ControlsError.TERMS, "controls.first_key", None, account)
    put_mark(ctx, account)
    return True


def check_on_duty(view: View, officer: Address) -> None:
    """Refuse an officer who is suspended from duty, or whose keys are not confirmed."""
    if view.get(STOPS.key(officer)) is not None:
        fail(ControlsError.STOPPED, "controls.stopped", None, officer)
    if has_unconfirmed_keys(view, officer):
        fail(OfficerKeyError.UNCONFIRMED, "controls.unconfirmed_keys", None, officer)


def put_stop(ctx: Context, officer: Address, until: int) -> int:
    """Stop an officer until a time, or permanently if that is 0; returns the time."""
    _delete_stop(ctx, officer)
    job = sched.schedule(ctx, ((), (lift.instruction(officer),)), (), until, gas=END_GAS) if until else 0
    STOPS.put(ctx.view, STOPS.key(officer), Stop(ctx.environment.time, until, job))
    ctx.emit(Stopped(officer, until))
    return until


def put_mark(ctx: Context, account: Address) -> None:
    """Record that the keys of an account were replaced without its own signature."""
    MARKS.put(ctx.view, MARKS.key(account), Mark(ctx.environment.time))
    ctx.emit(Marked(account))


def _delete_stop(ctx: Context, officer: Address) -> None:
    row = STOPS.get(ctx.view, STOPS.key(officer))
    if row is not None:
        STOPS.delete(ctx.view, STOPS.key(officer))
        if row.job:
            sched.unschedule(ctx, row.job)
