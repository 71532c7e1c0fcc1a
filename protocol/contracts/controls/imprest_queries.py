"""Queries of the five amounts, their sums and the review."""

from protocol.contracts.acts import Limits
from protocol.contracts.controls.amounts import get_amounts
from protocol.contracts.controls.duties import IMPREST_DUTIES, get_limits
from protocol.contracts.controls.imprest import get_sum
from protocol.contracts.controls.records import ID, LAST_REVIEW, Amounts, DutyAsset, DutyNumber, Meter, Review
from protocol.vm.context import QueryContext
from protocol.vm.declare import query
from protocol.vm.records import Inline, Record
from protocol.vm.values import AssetId, Page


class SumAnswer(Record):
    """What a duty has passed since the last review, and how much it may."""

    duty: DutyNumber
    asset: DutyAsset
    limits: Limits
    meter: Inline[Meter]


@query(ID)
def query_amounts(ctx: QueryContext, asset: AssetId) -> Amounts:
    """Return the five limits on officers."""
    return get_amounts(ctx.view, asset)


@query(ID)
def query_sums(ctx: QueryContext, asset: AssetId) -> Page[SumAnswer]:
    """List the sums that a review restarts, with amounts of money in one asset."""
    view = ctx.view
    counted = [
        (one, asset if one.is_money else 0) for _, one in sorted(IMPREST_DUTIES.items()) if one.is_imprest
    ]
    return tuple(
        [
            SumAnswer(one.number, of, get_limits(view, one, of), get_sum(view, one.number, of))
            for one, of in counted
        ]
    )


@query(ID)
def query_last_review(ctx: QueryContext) -> Review | None:
    """Return the last review."""
    return LAST_REVIEW.get(ctx.view, LAST_REVIEW.prefix)
