"""Declining a request with a reason. That ends it, except that in a resolution it is one vote against."""

from typing import Annotated

from protocol.contracts.acts import Step
from protocol.contracts.controls import requests
from protocol.contracts.controls.errors import ApprovalError, ControlsError
from protocol.contracts.controls.events import Declined
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.records import (
    ID,
    VOTES_AGAINST,
    Need,
    ReasonText,
    Request,
    Source,
    SourceNumber,
    VoteAgainst,
)
from protocol.contracts.controls.treasury_calls import reject_item
from protocol.contracts.controls.treasury_items import TreasuryItem
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import Signed
from protocol.vm.declare import method
from protocol.vm.values import Uint48


@method(ID, 16, Signed(), gas=800, pause_seconds_max=0, zh="拒绝{number}号{source}：{reason}")
def decline(
    ctx: Context, source: SourceNumber, number: Uint48, reason: ReasonText
) -> Annotated[bool, "it has ended"]:
    """Decline what one could approve, and tell its maker why. In a resolution, this is one vote against."""
    officers = Officers(ctx.view)
    signer = requests.get_signer(ctx, officers)
    if not reason.strip():
        fail(ApprovalError.NO_REASON, "controls.reason")
    if source == Source.REQUEST:
        row = requests.get_open(ctx, number)
        maker, has_ended = row.maker, _decline_request(ctx, officers, signer, number, row, reason)
    else:
        item = TreasuryItem(source, number)
        maker, found = item.read(ctx.view).requester, item.find_request(ctx.view)
        if found is None:
            reject_item(source, ctx, number)
        has_ended = found is None or _decline_request(ctx, officers, signer, *found, reason)
    ctx.emit(Declined(source, number, maker, signer, reason, has_ended))
    return has_ended


def list_resolutions(row: Request, needs: list[Need]) -> list[Need]:
    """List the needs of a request that the board decides, or the founders in its place."""
    return [need for need in needs if need.step == Step.BOARD or row.account != row.maker]


def may_decline(officers: Officers, row: Request, needs: list[Need], officer: Address) -> bool:
    """Return whether an officer could approve a request, and has no interest in any part of it."""
    if officer == row.maker or any(officer in need.parties for need in needs):
        return False
    if resolutions := list_resolutions(row, needs):
        return any(officer in officers.list_voters(need.parties) for need in resolutions)
    return any(requests.could_count(officers, need, officer) for need in needs)


def _decline_request(
    ctx: Context, officers: Officers, signer: Address, number: int, row: Request, reason: str
) -> bool:
    view, needs = ctx.view, requests.list_needs(ctx.view, number)
    if not may_decline(officers, row, needs, signer):
        fail(ControlsError.NOT_APPROVER, "controls.approver", None, signer)
    VOTES_AGAINST.put(view, VOTES_AGAINST.key(number, signer), VoteAgainst(reason))
    against = [VOTES_AGAINST.parts(key)[1] for key, _ in VOTES_AGAINST.scan(view, number)]
    resolutions = list_resolutions(row, needs)
    if not resolutions or any(_is_lost(officers, need, against) for need in resolutions):
        requests.end(ctx, number, row, signer)
        return True
    if requests.has_approved(ctx, number, row, signer):
        requests.withdraw(ctx, number)
    return False


def _is_lost(officers: Officers, need: Need, against: list[Address]) -> bool:
    others = [voter for voter in officers.list_voters(need.parties) if voter not in against]
    return officers.count_missing_votes(others, need.parties) > 0
