"""Signing and ending the one request of a payment or a journal entry."""

from protocol.contracts.acts import Act
from protocol.contracts.controls import requests
from protocol.contracts.controls.events import Rejected
from protocol.contracts.controls.gate import Attempt, judge
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.records import ID, Need
from protocol.contracts.controls.roles import SECOND_OFFICERS, SUPERVISORS
from protocol.contracts.controls.stops import check_on_duty
from protocol.contracts.controls.treasury_items import TreasuryItem, describe_item
from protocol.contracts.restrictions import is_stopped
from protocol.contracts.treasury.errors import TreasuryError
from protocol.contracts.treasury.records import TREASURER, PaymentState
from protocol.errors import Code
from protocol.types import Address
from protocol.vm.context import Context, fail


def may_sign(officers: Officers, act: Act, signer: Address) -> bool:
    """Return whether an officer may file the request of an item."""
    roles = (*SECOND_OFFICERS, *act.checkers)
    is_signer = signer in (*(act.makers or ()), *officers.list_checkers(roles)) or officers.is_founding(
        signer
    )
    return (is_signer and signer not in act.parties) or officers.is_waived(signer, roles)


def sign_item(ctx: Context, item: TreasuryItem) -> int:
    """File or approve an item's request for every officer who signs the transaction.

    Returns the number of the request, or 0 if the item needs no more approvals.
    """
    view, actor, officers, queue = ctx.view, ctx.actor, Officers(ctx.view), ctx.enter(ID)
    row, found = item.read(view), item.find_request(view)
    act = describe_item(view, officers, row)
    if found is not None and found[1].expires <= ctx.environment.time:
        requests.execute(queue, found[0])  # It has expired, and its job has not deleted it yet.
        found = None
    needs = _list_needs(queue, act) if row.state == PaymentState.REQUESTED else []

    def counts(signer: Address) -> bool:
        is_asked = any(requests.could_count(officers, need, signer) for need in needs)
        if row.state != PaymentState.REQUESTED:  # A director may have been quicker as the third officer.
            is_asked = signer in officers.list_holders(SUPERVISORS)
        return (is_asked or may_sign(officers, act, signer)) and signer not in ctx.environment.at_counter

    if actor is None or not counts(actor):
        if actor in act.parties and officers.may_prepare(actor):
            fail(TreasuryError.SECOND_PERSON, "treasury.second_person", None, actor)
        fail(Code.ROLE, "treasury.approver", TREASURER, actor)
    check_on_duty(view, actor)
    if row.state != PaymentState.REQUESTED:
        return 0
    others = [
        one for one in ctx.environment.actors if one != actor and counts(one) and not is_stopped(view, one)
    ]
    if found is None:
        return requests.file(queue, item.encode_approval(ctx), actor, actor, tuple(others))
    number, request = found
    new = [one for one in (actor, *others) if one not in (request.maker, *request.approvals, *act.signed)]
    # With others, an earlier call of this transaction may have signed for all. After a review, the
    # signatures that it already has may suffice.
    if not new and not others and not any(need.is_signed for need in needs):
        fail(TreasuryError.SECOND_PERSON, "treasury.second_person", None, actor)
    requests.raise_if_failed(requests.add_approvals(queue, number, request, new))
    return number


def _list_needs(ctx: Context, act: Act) -> list[Need]:
    """Ask the gate what an item needs today, since the sums may have moved after its last attempt."""
    view, nobody = ctx.view, ctx.contract.address
    trial, mark = ctx.environment.enter(ctx.environment.program_id, ()), view.mark()
    trial.attempt = attempt = Attempt((), 0, is_for_board=False)
    judge(Context(view, ctx.registry, trial, ctx.contract, None), nobody, act)
    view.rewind(mark)
    return attempt.needs


def end_item(ctx: Context, item: TreasuryItem) -> None:
    """Reject an item together with its request."""
    if found := item.find_request(ctx.view):
        requests.delete(ctx.enter(ID), *found)
        ctx.emit(Rejected(found[0], ctx.actor or ctx.contract.address))
    item.reject(ctx)
