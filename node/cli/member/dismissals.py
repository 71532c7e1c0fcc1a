"""`coop officers dismiss`: the end of a person's roles, and the hand-over of their till."""

from typing import Any, Final

from node.cli.member.actions import act, show_receipt
from node.cli.member.actor import Actor
from node.cli.member.formatting import format_role
from node.cli.member.member_session import session, tr
from node.client.approvals import make_request
from node.client.describe.officer_names import OfficerNames
from node.client.directory import call_if_there
from node.client.directory_calls import read_calls
from node.client.errors import RequestFiled
from node.client.instructions import name_call
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.journal.memo_text import format_line
from protocol.codec import Value

BANK: Final = "bank"
"""In place of a teller: the cash stays in the closed till until the custodian banks it."""


def warn_of_role(actor: Actor, address: str, role: str) -> None:
    """Say what the end of one role leaves behind, if the gateway tells this officer."""
    if plan := call_if_there(actor.signer, "staff_planDismissal", address=address, role=role):
        _warn(actor, plan)


def dismiss_person(actor: Actor, address: str, cash_to: str, *, dry_run: bool) -> None:
    """File the end of all staff roles, and then the hand-over, so that neither request holds up the other."""
    from protocol.builtins import LATEST

    plan = actor.client.call("staff_planDismissal", address=address)
    calls = tuple(read_calls(plan["calls"], session.home.chain().hrp, LATEST.contracts))
    _warn(actor, plan)
    if not calls or not all(map(_only_ends, calls)):
        why = _("the gateway names no role of this person that the board can end.")
        raise _refuse(why, _("see who holds which role: coop officers"))
    hand_overs = [] if cash_to == BANK else [_make_hand_over(actor, one, cash_to) for one in plan["cash"]]
    try:
        receipt = act(actor, calls, dry_run=dry_run)
    except RequestFiled:
        _request_hand_overs(actor, hand_overs, dry_run)
        raise
    _request_hand_overs(actor, hand_overs, dry_run)
    show_receipt(receipt, actor.words)


def _only_ends(instruction: Value) -> bool:
    """Return whether a call that the gateway has prepared gives nobody anything."""
    call = name_call(instruction)
    if call is not None and call.name == "assets.set_cashier":
        return call.arguments["float_limit"] == 0
    return call is not None and call.name in ("members.revoke_role", "controls.stop")


def _warn(actor: Actor, plan: dict[str, Any]) -> None:
    for cash in plan["cash"]:
        amount = actor.words.format_amount(int(cash["amount"]), cash["asset"])
        session.terminal.note(tr("The till holds {sum}.", sum=amount))
    if plan["kept"]:
        roles = tr(", ").join(map(format_role, plan["kept"]))
        session.terminal.note(tr("This person keeps these roles: {roles}.", roles=roles))
    if plan["warning"]:
        session.terminal.warn(format_line(plan["warning"]))


def _make_hand_over(actor: Actor, cash: dict[str, Any], cash_to: str) -> Value:
    from protocol.contracts.assets.till_work import hand_over

    find = session.home.find_address
    receivers = list(map(find, cash["receivers"]))
    if cash_to and find(cash_to) in receivers:
        return hand_over.instruction(find(cash["teller"]), find(cash_to), cash["asset"], int(cash["amount"]))
    do = _("add --cash-to bank to leave it for the custodian")
    if receivers:
        names = OfficerNames(actor.words).join(receivers)
        do = _("{bank}, or name a teller whose till has room: {who}", bank=do, who=names)
    raise _refuse(_("somebody must take over the cash in the till."), do)


def _request_hand_overs(actor: Actor, hand_overs: list[Value], dry_run: bool) -> None:
    if hand_overs:
        act(actor, (make_request(actor.signer, hand_overs),), dry_run=dry_run)


def _refuse(why: Message, do: Message) -> Failure:
    return Failure(NOTHING_SIGNED, why, do, "cli.usage", Exit.USAGE)
