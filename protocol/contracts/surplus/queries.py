"""Queries of surplus."""

from itertools import islice
from typing import Annotated

from protocol.contracts.members.records import MemberId
from protocol.contracts.surplus.notes import MemberPoints, find_changed, scan_noted
from protocol.contracts.surplus.plans import compute_digest
from protocol.contracts.surplus.records import (
    CLAIMS,
    CONFIRMATIONS,
    DECLARATIONS,
    DESTINATIONS,
    ID,
    MEASURES,
    MEASURES_MAX,
    PAID_PARTS,
    PLANS,
    PLANS_OF_YEAR,
    Claim,
    Declaration,
    Destination,
    MeasureName,
    PartNumber,
    Plan,
    PlanId,
    Rules,
    get_rules,
)
from protocol.contracts.treasury.records import Year
from protocol.params import QUERY_ITEMS_MAX
from protocol.types import Address, PublicKey
from protocol.vm.context import QueryContext
from protocol.vm.declare import query
from protocol.vm.records import AtMost, Inline, Record
from protocol.vm.values import After, AssetId, Hash, Page


class PlanAnswer(Record):
    """A plan with its number."""

    plan: PlanId
    record: Inline[Plan]
    is_outdated: Annotated[bool, "points that it counts were noted anew since"]


class Said(Record):
    """What a validator has computed."""

    node_key: PublicKey
    root: Hash
    agrees: Annotated[bool | None, "with the list of the plan; nil: it has none yet"]


class ClaimAnswer(Record):
    """What waits of a plan."""

    asset: AssetId
    plan: PlanId
    record: Inline[Claim]


@query(ID)
def query_rules(ctx: QueryContext, asset: AssetId) -> Rules:
    """Return the reserves and limits of a currency."""
    return get_rules(ctx.view, asset)


@query(ID)
def query_measures(ctx: QueryContext) -> Annotated[tuple[MeasureName, ...], AtMost(MEASURES_MAX)]:
    """List the measures under which patronage is recorded."""
    return tuple([MEASURES.parts(key)[0] for key, _ in MEASURES.scan(ctx.view)])


@query(ID)
def query_noted(
    ctx: QueryContext, measure: MeasureName, year: Year, after: After[MemberId]
) -> Page[MemberPoints]:
    """List the patronage for a measure and year, by member."""
    found = (one for one in scan_noted(ctx.view, measure, year, after or 0) if one[0] != after)
    return tuple([MemberPoints(member, points) for member, points in islice(found, QUERY_ITEMS_MAX)])


@query(ID)
def query_points(ctx: QueryContext, member: MemberId, measure: MeasureName, year: Year) -> MemberPoints:
    """Return the recorded patronage of one member."""
    found = dict(islice(scan_noted(ctx.view, measure, year, member), 1))
    return MemberPoints(member, found.get(member))


@query(ID)
def query_plan(ctx: QueryContext, plan: PlanId) -> PlanAnswer | None:
    """Return a distribution plan with the root and totals of its allocation."""
    row = PLANS.get(ctx.view, PLANS.key(plan))
    return None if row is None else PlanAnswer(plan, row, find_changed(ctx.view, plan, row) is not None)


@query(ID)
def query_plans(ctx: QueryContext, asset: AssetId, year: Year, after: After[PlanId]) -> Page[PlanId]:
    """List the distribution plans of a year, oldest first."""
    keys = PLANS.page_keys(ctx.view, PLANS_OF_YEAR, asset, year, after=() if after is None else (after,))
    return tuple([plan for (plan,) in keys])


@query(ID)
def query_confirmations(ctx: QueryContext, plan: PlanId) -> Page[Said]:
    """List what each validator has computed for a plan."""
    row = PLANS.get(ctx.view, PLANS.key(plan))
    digest = None if row is None or row.summary is None else compute_digest(row.summary)
    page = CONFIRMATIONS.page_rows(ctx.view, plan)
    return tuple([Said(key, one.root, one.digest == digest if digest else None) for (_, key), one in page])


@query(ID)
def query_declaration(ctx: QueryContext, asset: AssetId, year: Year) -> Declaration | None:
    """Return the distribution plan declared for a year, and how its money was applied."""
    return DECLARATIONS.get(ctx.view, DECLARATIONS.key(year, asset))


@query(ID)
def query_paid_parts(ctx: QueryContext, plan: PlanId, after: After[PartNumber]) -> Page[PartNumber]:
    """List the parts of a distribution plan that have been paid."""
    page = PAID_PARTS.page_rows(ctx.view, plan, after=() if after is None else (after,))
    return tuple([part for (_, part), _ in page])


@query(ID)
def query_destination(ctx: QueryContext, member: MemberId) -> Destination:
    """Return where a member's surplus is paid."""
    return DESTINATIONS.get(ctx.view, DESTINATIONS.key(member)) or Destination()


@query(ID)
def query_claims(ctx: QueryContext, address: Address) -> Page[ClaimAnswer]:
    """List the unclaimed surplus of an account."""
    page = CLAIMS.page_rows(ctx.view, address)
    return tuple([ClaimAnswer(asset, plan, row) for (_, asset, plan), row in page])
