"""The sums of the whole co-op, the acts that they contain, and the review that restarts them.

Each counted act records the sum before it. A review names the last block that it has listed, and subtracts
the sum as it stood after that block. Whatever was done while the review waited for signatures stays.
"""

from typing import Annotated, Final

from protocol.contracts.acts import Act, Control, DutyKind
from protocol.contracts.assets.records import ASSETS
from protocol.contracts.controls.errors import ApprovalError
from protocol.contracts.controls.events import Reviewed
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.records import (
    ACT_COUNTER,
    COUNTED_ACTS,
    ID,
    LAST_REVIEW,
    SUMS,
    UNUSED,
    CountedAct,
    Meter,
    Review,
)
from protocol.contracts.controls.roles import PREPARERS, SUPERVISORS
from protocol.contracts.treasury.funds import set_tiers
from protocol.errors import Code
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Signed
from protocol.vm.declare import method
from protocol.vm.values import Hash, Uint32, Uint48
from protocol.vm.view import View

_REVIEWERS: Final = (*PREPARERS, SUPERVISORS)


def get_sum(view: View, duty: int, asset: int) -> Meter:
    """Return what a duty has passed that no review has cleared."""
    return SUMS.get(view, SUMS.key(duty, asset)) or UNUSED


def get_last_review(view: View) -> Review:
    """Return the last review, or one of zeros if none was held."""
    return LAST_REVIEW.get(view, LAST_REVIEW.prefix) or Review(0, 0, 0, 0, bytes(32))


def count_act(ctx: Context, maker: Address, act: Act, step: int) -> None:
    """Add an act to the sum of its duty at its step and all higher ones, and list it for the review.

    Raises:
        CallFailed: ASSET if its currency does not exist, since no review would list it.
    """
    view, block = ctx.view, ctx.environment
    if act.asset and ASSETS.peek(view, ASSETS.key(act.asset)) is None:
        fail(Code.ASSET, "assets.unknown", None, act.asset)
    before = get_sum(view, act.duty, act.asset)
    SUMS.put(view, SUMS.key(act.duty, act.asset), before.add(act.amount, step, block.time))
    key = COUNTED_ACTS.key(act.duty, act.asset, block.height, ACT_COUNTER.count_up(view, "acts"))
    subject = act.parties[0] if act.parties else None
    row = CountedAct(block.time, block.index, maker, subject, step, act.amount, before.used)
    COUNTED_ACTS.put(view, key, row)


def _describe_review(ctx: Context, *_: object) -> Act:
    officers = Officers(ctx.view)
    if not officers.may_prepare(ctx.actor) and ctx.actor not in officers.list_holders(SUPERVISORS):
        fail(Code.ROLE, "controls.reviewer", None, ctx.actor)
    return Act(DutyKind.MONTHLY_REVIEW)


@method(
    ID,
    15,
    Signed(),
    GOV,
    gas=200,
    pause_seconds_max=0,
    voted_like=set_tiers,
    control=Control(DutyKind.MONTHLY_REVIEW, _describe_review, _REVIEWERS),
    zh="完成截至区块{through}的月度复核",
)
def review(
    ctx: Context,
    through: Annotated[Uint48, "the height of the last block that was listed"],
    document: Annotated[Hash, "of the list that was reviewed"],
) -> Uint32:
    """Sign off the acts up to a block, which frees their part of every limit; returns the review's number."""
    view, block, last = ctx.view, ctx.environment, get_last_review(ctx.view)
    if not last.height <= through < block.height:
        fail(ApprovalError.REVIEW_PERIOD, "controls.review_period", last.height, through)
    for key, meter in list(SUMS.scan(view)):
        duty, asset = SUMS.parts(key)
        later = COUNTED_ACTS.scan(view, duty, asset, start=COUNTED_ACTS.key(duty, asset, through + 1))
        first = next((act for _, act in later), None)
        if first is None:
            SUMS.delete(view, key)
        else:
            left = [now - then for now, then in zip(meter.used, first.used_before, strict=True)]
            SUMS.put(view, key, Meter(first.time, tuple(left)))
    number = last.number + 1
    LAST_REVIEW.put(view, LAST_REVIEW.prefix, Review(number, through, block.height, block.time, document))
    ctx.emit(Reviewed(number, through, document))
    return number
