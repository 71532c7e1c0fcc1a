"""Queries of credit, and their answers."""

from typing import Annotated, Final

from protocol.contracts.credit.api import collect_facts, compute_for, get_table
from protocol.contracts.credit.parts import Part, compute_limit, compute_parts, count_facts, find_band
from protocol.contracts.credit.records import (
    DISPUTES,
    ID,
    PART_POINTS,
    BandTable,
    Dispute,
    DisputeId,
    PartNumber,
    Points,
    ScorePart,
)
from protocol.contracts.members.records import MemberId
from protocol.contracts.savings.records import sum_savings
from protocol.params import AMOUNT_MAX
from protocol.vm.context import QueryContext
from protocol.vm.declare import query
from protocol.vm.records import AtMost, Inline, Record
from protocol.vm.values import Amount, AssetId, Uint32, Uint63

PARTS: Final = len(PART_POINTS)


class ScoreAnswer(Record):
    """A score with the points of each part."""

    score: Points
    parts: Annotated[tuple[Points, ...], AtMost(PARTS, low=PARTS)]
    as_of: Uint32


class PartAnswer(Record):
    """A part of a score with its number and what it counts."""

    part: PartNumber
    record: Inline[Part]
    count: Annotated[Uint63, "rows, months, 1,000ths, halves, kinds: what the part counts"]
    beside: Annotated[Uint63, "what it is counted beside"]


class OfferAnswer(Record):
    """What can be lent to a member, and the band that says so."""

    amount: Amount
    multiplier_bp: Uint32
    addon_ppm: Annotated[Uint32, "on the rate"]


@query(ID)
def query_score(ctx: QueryContext, member: MemberId) -> ScoreAnswer:
    """Return a member's credit score, its components and its date."""
    found = compute_for(ctx.view, member, ctx.day)
    return ScoreAnswer(found.score, tuple([part.points for part in found.parts]), found.as_of)


@query(ID)
def query_explain(ctx: QueryContext, member: MemberId) -> Annotated[tuple[PartAnswer, ...], AtMost(PARTS)]:
    """Explain how each component of a credit score is calculated."""
    facts = collect_facts(ctx.view, member, ctx.day)
    parts = zip(ScorePart.words(), compute_parts(facts), count_facts(facts), strict=True)
    return tuple([PartAnswer(number, part, count, beside) for number, part, (count, beside) in parts])


@query(ID)
def query_offer(ctx: QueryContext, member: MemberId, asset: AssetId) -> OfferAnswer:
    """Return how much a member's credit score and savings allow them to borrow."""
    score = compute_for(ctx.view, member, ctx.day).score
    table = get_table(ctx.view, asset)
    band = find_band(table.bands, score)
    saved = sum_savings(ctx.view, member, asset)
    amount = compute_limit(band, score, saved, table.starter, AMOUNT_MAX, AMOUNT_MAX, AMOUNT_MAX)
    return OfferAnswer(amount, band.multiplier_bp, band.addon_ppm)


@query(ID)
def query_bands(ctx: QueryContext, asset: AssetId) -> BandTable:
    """Return the table of credit score bands."""
    return get_table(ctx.view, asset)


@query(ID)
def query_dispute(ctx: QueryContext, dispute: DisputeId) -> Dispute | None:
    """Return a dispute and its answer."""
    return DISPUTES.get(ctx.view, DISPUTES.key(dispute))
