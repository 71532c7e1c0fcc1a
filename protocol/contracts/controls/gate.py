"""The gate: one rule for every officer's call.

A call passes at the lowest step (one, two or three officers, or the board) that has room for its amount in
the running period and whose people have signed. It is added to that step and to all higher ones, so pieces
need at least what their sum needs. The signature of a party, or of an officer who is stopped, does not count.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final, TypeAlias

from protocol.contracts.acts import ANY, Act, Limits, Step
from protocol.contracts.controls.duties import DUTIES, get_limits
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.events import Countersigned, Waived
from protocol.contracts.controls.officers import UNREACHABLE, Officers
from protocol.contracts.controls.records import (
    APPROVALS_MAX,
    CHECKERS_MAX,
    METERS,
    PARTIES_MAX,
    STEPS,
    VOUCHERS,
    Meter,
    Need,
    Voucher,
)
from protocol.contracts.restrictions import is_stopped
from protocol.errors import CallFailed, Reason
from protocol.money import SECONDS_PER_DAY
from protocol.types import Address
from protocol.vm.context import Context

_UNUSED: Final = Meter(0, (0, 0, 0, 0))

_Sum: TypeAlias = tuple[bytes, Meter]
"""The key of a meter, and the meter as it counts now."""


@dataclass(slots=True)
class Attempt:
    """One attempt of the queue to run a request.

    A call that lacks approvals does not stop the attempt. The gate records what it needs and lets it run, and
    the queue takes everything back afterwards. So approvers see the needs of all calls, and a request that
    would fail anyway is refused when it is filed.

    Args:
        signers: the maker and the approvers. They lend no authority to the calls.
        waited: seconds for which the request has had enough approvals.
        is_for_board: it runs as the founding account, so every call needs a resolution.
        wait: the longest waiting period that is not over, in seconds.
    """

    signers: tuple[Address, ...]
    waited: int
    is_for_board: bool
    needs: list[Need] = field(default_factory=list)
    wait: int = 0


def judge(ctx: Context, maker: Address, act: Act) -> CallFailed | None:
    """Count a call against its limits; returns why it may not stand, or None."""
    duty = DUTIES[act.duty]
    limits = get_limits(ctx.view, duty, act.asset, act.defaults)
    of_party = None if act.counted_for is None else _read_sum(ctx, act, act.counted_for, of_signer=False)
    is_daily_work = act.least_step == Step.ONE and not duty.waits_alone
    if is_daily_work and maker not in act.parties and not ctx.grant and not _is_for_board(ctx):
        own = _read_signer_sum(ctx, act, maker)
        if _has_room(act, limits, Step.ONE, of_party) and _has_room(
            act, limits, Step.ONE, own, of_signer=True
        ):
            _charge(
                ctx, act, limits, Step.ONE, (of_party, own)
            )  # daily work, which needs no look at the officers
            return None
    steps = [step for step in STEPS[act.least_step - 1 :] if _has_room(act, limits, step, of_party)]
    if not steps:
        most = max([limits.at(step) for step in STEPS[act.least_step - 1 :]])
        total = min(ANY, act.amount + (0 if of_party is None else of_party[1].used[-1]))
        return CallFailed(ControlsError.FOR_MEMBERS, Reason(f"controls.{duty.name}", most, total))
    return _Review(ctx, maker, act, limits, of_party, steps).decide()


def _is_for_board(ctx: Context) -> bool:
    attempt = ctx.environment.attempt
    return isinstance(attempt, Attempt) and attempt.is_for_board


class _Review:
    """The decision on a call that its maker cannot pass alone.

    Args:
        steps: those that have room for the call, ascending.
    """

    def __init__(
        self, ctx: Context, maker: Address, act: Act, limits: Limits, of_party: _Sum | None, steps: list[int]
    ) -> None:
        attempt = ctx.environment.attempt
        self.attempt = attempt if isinstance(attempt, Attempt) else None
        self.is_for_board = _is_for_board(ctx)
        self.rule = f"controls.{DUTIES[act.duty].name}"
        self.ctx, self.maker, self.act, self.limits = ctx, maker, act, limits
        self.of_party, self.steps = of_party, steps
        self.waits_alone = DUTIES[act.duty].waits_alone
        self.officers = Officers(ctx.view)
        self.roles = tuple(dict.fromkeys((*DUTIES[act.duty].checkers, *act.checkers)))
        others = self.officers.list_checkers(self.roles) if act.countersigner is None else [act.countersigner]
        self.checkers = [] if self.is_for_board else [maker, *others]
        self.signers = [
            signer
            for signer in dict.fromkeys(self._list_signatures())
            if signer not in act.parties and not is_stopped(ctx.view, signer)
        ]

    def _list_signatures(self) -> tuple[Address, ...]:
        actors = self.ctx.environment.actors
        if self.ctx.grant:
            # Whoever acts by a grant is one person with the grantor, and has the interests of both.
            return () if any(actor in self.act.parties for actor in actors) else (self.maker,)
        return (*(actors if self.attempt is None else self.attempt.signers), *self.act.signed)

    def decide(self) -> CallFailed | None:
        """Pass the call at the lowest step that its signatures reach, or say what it lacks.

        Where one officer must wait, that step is tried last.
        """
        for step in sorted(self.steps, key=lambda step: self.waits_alone and step == Step.ONE):
            sums = self._list_sums_with_room(step, self.signers)
            if len(sums) >= step:
                return self._pass(step, sums)
            if self._is_resolution(self.signers):
                self.officers.note_resolution(self.signers, self.act.parties)
                return self._pass(step, sums)
        if self.steps[0] != Step.BOARD and not self.is_for_board and self._is_waived():
            self.ctx.emit(Waived(self.maker, self.act.duty))
            return None
        return self._refuse()

    def _is_resolution(self, signers: Sequence[Address]) -> bool:
        """Return whether some signatures pass the call as a resolution of the board."""
        act = self.act
        return act.countersigner is None and not self.officers.count_missing_votes(signers, act.parties)

    def _is_waived(self) -> bool:
        return self.officers.is_waived(self.maker, self.roles)

    def _list_sums_with_room(self, step: int, signers: Sequence[Address]) -> list[_Sum | None]:
        """List the own sums of those signers who may countersign at a step and have not used it up."""
        counted = [] if step == Step.BOARD else [signer for signer in signers if signer in self.checkers]
        sums = [_read_signer_sum(self.ctx, self.act, signer) for signer in counted]
        return [own for own in sums if _has_room(self.act, self.limits, step, own, of_signer=True)]

    def _get_wait_days(self, step: int) -> int:
        waits = step == Step.ONE if self.waits_alone else step >= Step.THREE
        return self.limits.wait_days if waits and not self.act.has_waited else 0

    def _pass(self, step: int, sums: list[_Sum | None]) -> CallFailed | None:
        act, attempt, wait = self.act, self.attempt, self._get_wait_days(step) * SECONDS_PER_DAY
        if attempt is not None:
            others = [one for one in self.checkers if one not in (*act.parties, *self.signers)]
            can_end_wait = list(dict.fromkeys(others)) if wait and self.waits_alone else []
            attempt.needs.append(self._describe(step, 0, can_end_wait))
        _charge(self.ctx, act, self.limits, step, (self.of_party, *sums))
        if wait and self._is_waived():
            self.ctx.emit(Waived(self.maker, act.duty))
        elif wait and attempt is None:
            # Only time in the queue counts, since only there can the supervisors veto the call.
            return CallFailed(ControlsError.WAIT, Reason(self.rule, wait, 0))
        elif attempt is not None and attempt.waited < wait:
            attempt.wait = max(attempt.wait, wait)
        subject = act.parties[0] if act.parties else None
        self.ctx.emit(Countersigned(self.maker, act.duty, step, subject))
        return None

    def _refuse(self) -> CallFailed | None:
        found = self._find_nearest_step()
        if found is None:
            return CallFailed(ControlsError.FOR_MEMBERS, Reason("controls.too_few_officers", None, self.rule))
        step, missing, eligible = found
        if self.attempt is None or self.act.instead is not None:
            return CallFailed(ControlsError.SIGNATURES, Reason(self.rule, Step.words()[step], missing))
        self.attempt.needs.append(self._describe(step, missing, eligible))
        sums = self._list_sums_with_room(step, self.signers)
        _charge(self.ctx, self.act, self.limits, step, (self.of_party, *sums))
        return None

    def _find_nearest_step(self) -> tuple[int, int, list[Address]] | None:
        """Return the lowest step that others could complete, how many of them it needs, and who they are."""
        officers, parties = self.officers, self.act.parties
        voters = officers.list_voters(parties)
        # Officers who are stopped for a time will be back, so the call is not beyond reach for lack of them.
        is_resolvable = self._is_resolution([*self.signers, *voters])
        for step in self.steps:
            others = [
                checker
                for checker in dict.fromkeys(self.checkers)
                if checker not in (*parties, *self.signers) and self._list_sums_with_room(step, (checker,))
            ]
            missing = step - len(self._list_sums_with_room(step, self.signers))
            if missing <= len(others):
                return step, missing, others
            if is_resolvable:
                missing = min(UNREACHABLE, officers.count_missing_votes(self.signers, parties))
                return step, missing, [voter for voter in voters if voter not in self.signers]
        return None

    def _describe(self, step: int, missing: int, eligible: list[Address]) -> Need:
        act, view = self.act, self.ctx.view
        meter = _UNUSED if self.of_party is None else self.of_party[1]
        voucher = None if act.voucher is None else VOUCHERS.get(view, VOUCHERS.key(act.voucher))
        return Need(
            act.duty,
            step,
            is_signed=not missing,
            parties=act.parties[:PARTIES_MAX],
            checkers=self.roles[:CHECKERS_MAX],
            asset=act.asset,
            amount=act.amount,
            used=meter.used[-1],
            since=meter.since,
            wait_days=0 if self._is_waived() else self._get_wait_days(step),
            missing=missing,
            eligible=tuple([one for one in eligible if not is_stopped(view, one)][:APPROVALS_MAX]),
            may_object=act.may_object,
            voucher_paid=0 if voucher is None else voucher.paid,
        )


def _read_sum(ctx: Context, act: Act, account: bytes, *, of_signer: bool) -> _Sum:
    duty = DUTIES[act.duty]
    key = METERS.prefix + bytes((duty.number,)) + act.asset.to_bytes(4, "big") + bytes((of_signer,)) + account
    meter = METERS.get(ctx.view, key)
    period = duty.period_days * SECONDS_PER_DAY
    return key, _UNUSED if meter is None or (
        period and meter.since + period <= ctx.environment.time
    ) else meter


def _read_signer_sum(ctx: Context, act: Act, signer: Address) -> _Sum | None:
    return _read_sum(ctx, act, signer, of_signer=True) if DUTIES[act.duty].signer_multiple else None


def _has_room(act: Act, limits: Limits, step: int, counted: _Sum | None, *, of_signer: bool = False) -> bool:
    """Return whether a step can still pass a call, given the sum of its beneficiary or of a signer."""
    limit = limits.at(step)
    used = 0 if counted is None else counted[1].used[step - 1]
    multiple = DUTIES[act.duty].get_multiple(step) if of_signer and counted is not None else 1
    return limit == ANY or used + act.amount <= limit * multiple


def _charge(ctx: Context, act: Act, limits: Limits, step: int, sums: Sequence[_Sum | None]) -> None:
    view, now, amount = ctx.view, ctx.environment.time, act.amount
    for key, meter in filter(None, sums):
        if step > Step.ONE and not DUTIES[act.duty].period_days and limits.at(step) == ANY:
            METERS.delete(view, key)  # a countersignature that has no limit of its own ends the period
        else:
            used = meter.used[: step - 1] + tuple([min(n + amount, ANY) for n in meter.used[step - 1 :]])
            METERS.put(view, key, Meter(meter.since or now, used))
    if act.voucher is not None:
        VOUCHERS.put(view, VOUCHERS.key(act.voucher), Voucher(now))
