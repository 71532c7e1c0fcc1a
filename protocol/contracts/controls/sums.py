"""The limits of one act, and the running sums against which it counts."""

from collections.abc import Sequence
from typing import TypeAlias

from protocol.contracts.acts import ANY, Act, DutyKind, Step
from protocol.contracts.controls.amounts import get_amounts
from protocol.contracts.controls.duties import Duty, get_limits
from protocol.contracts.controls.imprest import count_act, get_sum
from protocol.contracts.controls.records import METERS, STEPS, UNUSED, VOUCHERS, Meter, Voucher
from protocol.money import SECONDS_PER_DAY
from protocol.types import Address
from protocol.vm.context import Context

Sum: TypeAlias = tuple[bytes, Meter]
"""The key of a meter, and the meter as it counts now."""


class Sums:
    """The room that an act has at each step.

    Attributes:
        meter: the sum that it joins, which is the co-op's for an imprest and otherwise its beneficiary's.
    """

    def __init__(self, ctx: Context, duty: Duty, act: Act) -> None:
        self._ctx, self._duty, self._act = ctx, duty, act
        self.limits = get_limits(ctx.view, duty, act.asset, act.defaults)
        self._of_party: Sum | None = None
        self.meter = UNUSED
        if duty.is_imprest:
            self.meter = get_sum(ctx.view, duty.number, act.asset)
        elif act.counted_for is not None:
            self._of_party = self._read(act.counted_for, of_signer=False)
            self.meter = self._of_party[1]

    def has_room(self, step: int) -> bool:
        """Return whether a step can still pass the act.

        In an imprest, each limit is part of the higher ones, so the order of the acts gains nothing.
        """
        if not self._duty.is_imprest:
            return self._fits(step, self.meter)
        higher = [one for one in STEPS[step - 1 :] if self.limits.at(one)]
        return step in higher and all(self._fits(one, self.meter) for one in higher)

    def read_own(self, signer: Address) -> Sum | None:
        """Return a signer's own sum, if the duty keeps one."""
        return self._read(signer, of_signer=True) if self._duty.signer_multiple else None

    def has_own_room(self, step: int, own: Sum | None) -> bool:
        """Return whether a signer's own sum leaves room for the act."""
        return own is None or self._fits(step, own[1], self._duty.get_multiple(step))

    def charge(self, maker: Address, step: int, of_signers: Sequence[Sum | None]) -> None:
        """Add the act to its sums, at the step that passes it and at all higher ones."""
        act, view, now = self._act, self._ctx.view, self._ctx.environment.time
        is_large_record = act.duty == DutyKind.RECORD and act.amount > get_amounts(view, act.asset).payment
        if act.amount and (self._duty.is_imprest or is_large_record):
            count_act(self._ctx, maker, act, step)
        for key, meter in filter(None, (self._of_party, *of_signers)):
            if step > Step.ONE and not self._duty.period_days and self.limits.at(step) == ANY:
                METERS.delete(view, key)  # a countersignature that has no limit of its own ends the period
            else:
                METERS.put(view, key, meter.add(act.amount, step, now))
        if act.voucher is not None:
            VOUCHERS.put(view, VOUCHERS.key(act.voucher), Voucher(now))

    def _fits(self, step: int, meter: Meter, multiple: int = 1) -> bool:
        limit = self.limits.at(step)
        return limit == ANY or meter.used[step - 1] + self._act.amount <= limit * multiple

    def _read(self, account: bytes, *, of_signer: bool) -> Sum:
        duty, asset = self._duty, self._act.asset.to_bytes(4, "big")
        key = METERS.prefix + bytes((duty.number,)) + asset + bytes((of_signer,)) + account
        meter, period = METERS.get(self._ctx.view, key), duty.period_days * SECONDS_PER_DAY
        if meter is None or (period and meter.since + period <= self._ctx.environment.time):
            return key, UNUSED
        return key, meter
