"""Interest from an earlier value date, which counts as a payment by two officers.

Officers vouch for the date of a statement line or a paper receipt. Without a limit on the sum, they could
create interest by backdating the same money again and again.
"""

from typing import Final

from protocol.contracts.acts import Act, DutyKind, InterestLimit, Step
from protocol.contracts.controls.duties import get_duty
from protocol.contracts.controls.records import ACT_COUNTER, COUNTED_ACTS, SUMS
from protocol.contracts.controls.sums import Sums
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.savings.records import ADDRESS_OF as SAVINGS
from protocol.types import Address
from protocol.vm.context import Context
from protocol.vm.records import replace


def _count(ctx: Context, member: Address, asset: int, amount: int) -> bool:
    """The deposits of one transaction share one line of the review, since a statement can have thousands."""
    view, block, duty = ctx.view, ctx.environment, DutyKind.PAYMENT
    sums = Sums(ctx, get_duty(ControlsRules.of(ctx), duty), Act(duty, (member,), amount, asset, member))
    if not sums.has_room(Step.TWO):
        return False
    key = COUNTED_ACTS.key(duty, asset, block.height, ACT_COUNTER.get_count(view, "acts"))
    last = COUNTED_ACTS.get(view, key)
    if last is None or (last.maker, last.index) != (SAVINGS, block.index):
        sums.charge(SAVINGS, Step.TWO, ())
    else:
        subject = member if last.subject == member else None
        COUNTED_ACTS.put(view, key, replace(last, amount=last.amount + amount, subject=subject))
        SUMS.put(view, SUMS.key(duty, asset), sums.meter.add(amount, Step.TWO, block.time))
    return True


SERVICE: Final = InterestLimit(_count)
