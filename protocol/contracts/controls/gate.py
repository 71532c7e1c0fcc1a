"""The gate: one rule for every officer's call.

A call passes at the lowest step (one, two or three officers, or the board) that has room for its amount in
the running sum and whose people have signed. It is added to that step and to all higher ones, so pieces
need at least what their sum needs. The signature of a party, or of an officer who is stopped, does not count.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field, replace

from protocol.contracts.acts import ANY, Act, DutyKind, Limits, Reclaim, Step
from protocol.contracts.controls.duties import Duty, get_duty
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.events import Countersigned, Waived
from protocol.contracts.controls.officers import UNREACHABLE, Officers
from protocol.contracts.controls.persons import drop_repeated_persons, list_accounts
from protocol.contracts.controls.records import (
    APPROVALS_MAX,
    CHECKERS_MAX,
    LIMITS,
    PARTIES_MAX,
    STEPS,
    VOUCHERS,
    Need,
)
from protocol.contracts.controls.reversal_holds import check_not_filed
from protocol.contracts.controls.roles import LOAN_OFFICER, SUPERVISORS
from protocol.contracts.controls.second_operator import OperatorCount, is_covered
from protocol.contracts.controls.sites import SiteError
from protocol.contracts.controls.sums import Sum, Sums
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.restrictions import is_stopped
from protocol.errors import CallFailed, Reason
from protocol.money import SECONDS_PER_DAY
from protocol.types import Address
from protocol.vm.context import Context, fail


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
        filed: the time at which the request was filed.
        number: of the request; 0 in a trial.
        reclaims: what its reversals take back, which the queue holds while the request waits.
    """

    signers: tuple[Address, ...]
    waited: int
    is_for_board: bool
    needs: list[Need] = field(default_factory=list)
    wait: int = 0
    filed: int = 0
    number: int = 0
    reclaims: list[Reclaim] = field(default_factory=list)


def judge(ctx: Context, maker: Address, act: Act) -> CallFailed | None:
    """Count a call against its limits; returns why it may not stand, or None."""
    rules = ControlsRules.of(ctx)
    duty = get_duty(rules, act.duty)
    if rules.imprest_limits:
        act = _complete(ctx, duty, act)
    if act.reclaim is not None and rules.reversal_holds:
        check_not_filed(ctx.view, act.reclaim)
        if isinstance(ctx.environment.attempt, Attempt):
            ctx.environment.attempt.reclaims.append(act.reclaim)
    sums = Sums(ctx, duty, act)
    is_daily_work = act.least_step == Step.ONE and not duty.waits_alone and act.makers is None
    if is_daily_work and maker not in act.parties and not ctx.grant and not _is_for_board(ctx):
        own = sums.read_own(maker)
        if sums.has_room(Step.ONE) and sums.has_own_room(Step.ONE, own):
            sums.charge(maker, Step.ONE, (own,))  # daily work, which needs no look at the officers
            return None
    steps = [step for step in STEPS[act.least_step - 1 :] if sums.has_room(step)]
    if not steps:
        most = max([sums.limits.at(step) for step in STEPS[act.least_step - 1 :]])
        total = min(ANY, act.amount + sums.meter.used[-1])
        return CallFailed(ControlsError.FOR_MEMBERS, Reason(f"controls.{duty.name}", most, total))
    return _Decision(ctx, maker, duty, act, sums, steps).decide()


def _complete(ctx: Context, duty: Duty, act: Act) -> Act:
    """Add the other accounts of an act's parties, and move it to the duty whose sum it joins.

    A waiver keeps its own second officers, and needs at least the step that a bylaw on waivers asks for.
    """
    parties = list_accounts(ctx.view, act.parties)
    if act.duty == DutyKind.WAIVER:
        bylaw = LIMITS.get(ctx.view, LIMITS.key(act.duty, act.asset))
        limits = bylaw or Limits(ANY, ANY, ANY, ANY)
        steps = [step for step in STEPS if act.amount <= limits.at(step)]
        if not steps:
            fail(ControlsError.FOR_MEMBERS, "controls.waiver", max(map(limits.at, STEPS)), act.amount)
        act = replace(act, checkers=(*act.checkers, LOAN_OFFICER), least_step=max(act.least_step, steps[0]))
    return (
        act
        if (duty.number, parties) == (act.duty, act.parties)
        else replace(act, duty=duty.number, parties=parties)
    )


def _is_for_board(ctx: Context) -> bool:
    attempt = ctx.environment.attempt
    return isinstance(attempt, Attempt) and attempt.is_for_board


class _Decision:
    """The decision on a call that its maker cannot pass alone.

    Args:
        steps: those that have room for the call, ascending.
    """

    def __init__(
        self, ctx: Context, maker: Address, duty: Duty, act: Act, sums: Sums, steps: list[int]
    ) -> None:
        attempt = ctx.environment.attempt
        self.attempt = attempt if isinstance(attempt, Attempt) else None
        self.is_for_board = _is_for_board(ctx)
        self.rule = f"controls.{duty.name}"
        self.ctx, self.maker, self.act, self.duty = ctx, maker, act, duty
        self.sums, self.steps = sums, steps
        self.waits_alone = duty.waits_alone
        self.officers = Officers(ctx.view)
        self.roles = duty.list_roles(act.checkers)
        others = self.officers.list_checkers(self.roles) if act.countersigner is None else [act.countersigner]
        self.checkers = [*((maker,) if act.makers is None else act.makers), *others]
        given = [
            one for one in self._list_signatures() if one not in act.parties and not is_stopped(ctx.view, one)
        ]
        sole = self.officers.find_sole()
        if self.is_for_board and sole and sole in self._list_signatures() and not is_stopped(ctx.view, sole):
            given.append(maker)  # A single founder's confirmed keys sign for the founding account.
        self.signers = drop_repeated_persons(ctx.view, given)

    def _list_checkers(self, step: int) -> list[Address]:
        """List whose signatures count at a step. Among three officers, a supervisor always does."""
        if self.is_for_board or step == Step.BOARD:
            return []
        elected = self.officers.list_holders(SUPERVISORS) if self._needs_elected(step) else []
        return list(dict.fromkeys([*self.checkers, *elected]))

    def _needs_elected(self, step: int) -> bool:
        return step == Step.THREE and self.duty.needs_elected

    def _lacks_elected(self, step: int, signers: Sequence[Address]) -> bool:
        return self._needs_elected(step) and not any(map(self.officers.is_elected, signers))

    def _list_signatures(self) -> tuple[Address, ...]:
        actors = self.ctx.environment.actors
        if self.ctx.grant:
            # Whoever acts by a grant is one person with the grantor, and has the interests of both.
            return () if any(actor in self.act.parties for actor in actors) else (self.maker,)
        present = [actor for actor in actors if actor not in self.ctx.environment.at_counter]
        return (*(present if self.attempt is None else self.attempt.signers), *self.act.signed)

    def decide(self) -> CallFailed | None:
        """Pass the call at the lowest step that its signatures reach, or say what it lacks.

        Where one officer must wait, that step is tried last.
        """
        for step in sorted(self.steps, key=lambda step: self.waits_alone and step == Step.ONE):
            sums = self._list_sums_with_room(step, self.signers)
            has_officers = len(sums) >= step and not self._lacks_elected(step, self.signers)
            if not (has_officers and step == Step.ONE) and self._find_lack_of_operators(step):
                continue
            if has_officers:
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
        if act.duty == DutyKind.KEY_CHANGE and self._lacks_two_others(signers):
            return False
        return act.countersigner is None and not self.officers.count_missing_votes(signers, act.parties)

    def _find_lack_of_operators(self, step: int) -> OperatorCount | None:
        """Return what the two-operator rule asks of several signers at a step; None if it asks no more."""
        if not is_covered(self.ctx.view, self.act, step):
            return None
        count = OperatorCount(self.ctx.view, self.officers, self.act, self._list_checkers(step), self.signers)
        return count if count.missing else None

    def _lacks_two_others(self, signers: Sequence[Address]) -> bool:
        """Return whether the co-op has two others to compare an officer's new keys, and they have not signed.

        The founding account's signature is that of several people.
        """
        is_short = len(set(signers)) < Step.THREE <= len(self._list_checkers(Step.THREE))
        return is_short and not any(map(self.officers.is_founding, signers))

    def _is_waived(self) -> bool:
        return self.officers.is_waived(self.maker, self.roles)

    def _list_sums_with_room(self, step: int, signers: Sequence[Address]) -> list[Sum | None]:
        """List the own sums of those signers who may countersign at a step and have not used it up."""
        checkers = self._list_checkers(step)
        sums = [self.sums.read_own(signer) for signer in signers if signer in checkers]
        return [own for own in sums if self.sums.has_own_room(step, own)]

    def _get_wait_days(self, step: int) -> int:
        waits = step == Step.ONE if self.waits_alone else step >= self.duty.waits_from
        return self.sums.limits.wait_days if waits and not self.act.has_waited else 0

    def _pass(self, step: int, sums: list[Sum | None]) -> CallFailed | None:
        act, attempt, wait = self.act, self.attempt, self._get_wait_days(step) * SECONDS_PER_DAY
        if attempt is not None:
            others = [one for one in self._list_checkers(step) if one not in (*act.parties, *self.signers)]
            can_end_wait = list(dict.fromkeys(others)) if wait and self.waits_alone else []
            attempt.needs.append(self._describe(step, 0, can_end_wait))
        self.sums.charge(self.maker, step, sums)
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
        needed = "three_with_elected" if self._lacks_elected(step, self.signers) else Step.words()[step]
        reason = Reason(self.rule, needed, missing)
        if (step > Step.ONE or missing <= 0) and (operators := self._find_lack_of_operators(step)):
            if not operators.is_possible:
                return CallFailed(SiteError.ONE_OPERATOR, Reason("controls.no_second_operator"))
            reason = reason if missing > 0 else Reason("controls.second_operator")
            missing, eligible = operators.add_to(missing, eligible)
        if self.attempt is None or self.act.instead is not None:
            return CallFailed(ControlsError.SIGNATURES, reason)
        self.attempt.needs.append(self._describe(step, missing, eligible))
        sums = self._list_sums_with_room(step, self.signers)
        self.sums.charge(self.maker, step, sums)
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
                for checker in self._list_checkers(step)
                if checker not in (*parties, *self.signers)
                and self.sums.has_own_room(step, self.sums.read_own(checker))
            ]
            missing = step - len(self._list_sums_with_room(step, self.signers))
            if missing <= 1 and self._lacks_elected(step, self.signers):
                missing, others = 1, list(filter(officers.is_elected, others))
            if missing <= len(others) and not self._lacks_elected(step, [*self.signers, *others]):
                return step, missing, others
            if is_resolvable:
                missing = min(UNREACHABLE, officers.count_missing_votes(self.signers, parties))
                return step, missing, [voter for voter in voters if voter not in self.signers]
        return None

    def _describe(self, step: int, missing: int, eligible: list[Address]) -> Need:
        act, view = self.act, self.ctx.view
        meter = self.sums.meter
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
