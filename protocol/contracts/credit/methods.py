"""Methods of credit: score bands, attestations, disputes and their answers. None sets a score."""

from typing import Annotated

from protocol.contracts.credit.errors import CreditError
from protocol.contracts.credit.events import Answered, Attested, Disputed
from protocol.contracts.credit.records import (
    ASSESSOR,
    ATTESTED,
    COUNTER,
    DISPUTES,
    DISPUTES_OPEN,
    DISPUTES_OPEN_MAX,
    ID,
    PART_POINTS,
    RELIEF,
    RELIEF_DAYS_MAX,
    TABLE,
    Attestation,
    BandTable,
    Dispute,
    DisputeId,
    KindNumber,
    OpenDisputes,
    PartNumber,
    Points,
    Relief,
)
from protocol.contracts.members.records import MemberId, get_by_account, get_member
from protocol.contracts.registry.records import DECIDERS
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import Owner, Role
from protocol.vm.declare import method
from protocol.vm.kinds import Integer
from protocol.vm.records import Inline, replace
from protocol.vm.values import AssetId, Hash, Uint32


@method(ID, 1, *DECIDERS, gas=200, zh="设定信用分的档次：{bands}；起步额度{starter}")
def set_table(ctx: Context, asset: AssetId, table: Inline[BandTable]) -> bool:
    """Set an asset's score table: savings multipliers, rate surcharges and the starter limit.

    It counts from the next application on.
    """
    floors = [band.score_from for band in table.bands]
    if floors[0] != 0 or floors != sorted(set(floors)):
        fail(CreditError.TERMS, "credit.bands", 0, floors[0])
    TABLE.put(ctx.view, TABLE.key(asset), table)
    return True


@method(ID, 2, Role(ASSESSOR), gas=40, zh="为{member}出具{kind}证明，有效至{until_day}")
def attest(
    ctx: Context,
    member: MemberId,
    kind: KindNumber,
    until_day: Annotated[Uint32, "a past day: it counts no more"],
    document: Hash,
) -> bool:
    """Attest a fact that counts towards a member's credit score.

    It replaces an earlier attestation of the kind.
    """
    actor = _check_other(ctx, member)
    key = ATTESTED.key(member, kind)
    if until_day < ctx.environment.day:
        ATTESTED.delete(ctx.view, key)
    else:
        ATTESTED.put(ctx.view, key, Attestation(actor, until_day, document))
    ctx.emit(Attested(member, kind, until_day))
    return True


@method(ID, 3, Owner("owner"), gas=40, pause_seconds_max=0, zh="对信用分中的“{part}”提出异议")
def dispute(ctx: Context, owner: Address, part: PartNumber, document: Hash) -> DisputeId:
    """Dispute a component of one's own credit score; returns the dispute number."""
    view = ctx.view
    member, _ = get_by_account(view, owner)
    row = DISPUTES_OPEN.get(view, DISPUTES_OPEN.key(member))
    count = 0 if row is None else row.count
    if count >= DISPUTES_OPEN_MAX:
        fail(CreditError.TOO_MANY, "credit.disputes", DISPUTES_OPEN_MAX, count + 1)
    number = COUNTER.count_up(view, "disputes")
    DISPUTES.put(view, DISPUTES.key(number), Dispute(member, part, document))
    DISPUTES_OPEN.put(view, DISPUTES_OPEN.key(member), OpenDisputes(count + 1))
    ctx.emit(Disputed(number, member, part))
    return number


@method(ID, 4, Role(ASSESSOR), gas=60, zh="答复{dispute}号异议：补{relief}分，为期{days}天")
def answer(
    ctx: Context,
    dispute: DisputeId,
    document: Hash,
    relief: Annotated[Points, "0: the score is right"],
    days: Annotated[int, Integer("days", 0, RELIEF_DAYS_MAX), "for which the relief counts"],
) -> bool:
    """Answer a dispute.

    A member who is right gets points back for some days.

    Rules: 1. once. 2. not in one's own case. 3. relief never lifts a part above its most.
    """
    view = ctx.view
    row = DISPUTES.need(view, DISPUTES.key(dispute), CreditError.NO_DISPUTE, "credit.dispute", dispute)
    member, part = row.member, row.part
    if row.answer:
        fail(CreditError.ANSWERED, "credit.answer", None, dispute)
    _check_other(ctx, member)
    if relief > PART_POINTS[part - 1]:
        fail(CreditError.TERMS, "credit.relief", PART_POINTS[part - 1], relief)
    if not 0 < days <= RELIEF_DAYS_MAX:
        fail(CreditError.TERMS, "credit.relief_days", RELIEF_DAYS_MAX, days)
    DISPUTES.put(view, DISPUTES.key(dispute), replace(row, answer=document, relief=relief))
    if relief:
        RELIEF.put(
            view, RELIEF.key(member, part), Relief(points=relief, until_day=ctx.environment.day + days)
        )
    waiting = DISPUTES_OPEN.get(view, DISPUTES_OPEN.key(member))
    assert waiting is not None, "it was open"
    DISPUTES_OPEN.put(view, DISPUTES_OPEN.key(member), OpenDisputes(waiting.count - 1))
    ctx.emit(Answered(dispute, relief, document))
    return True


def _check_other(ctx: Context, member: int) -> Address:
    actor = ctx.actor
    assert actor is not None, "somebody holds the role"
    if get_member(ctx.view, member).account == actor:
        fail(CreditError.OWN_CASE, "credit.own_case", ASSESSOR, actor)
    return actor
