"""`coop controls limits`: show and change the five limits on officers."""

from node.cli.member.actions import act, show_receipt
from node.cli.member.actor import Actor, open_actor
from node.cli.member.decisions import FOR_MEMBERS, Instruction, put_to_vote
from node.cli.member.member_session import session, tr
from node.client.errors import Refused
from node.common.failure import Exit, Failure
from node.common.i18n.limits import LIMITS
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_PROPOSED
from node.common.parsing import parse_amount
from protocol.contracts.controls.amount_changes import set_amounts
from protocol.contracts.controls.records import Amounts


def limits(
    *,
    petty: str = "",
    counter: str = "",
    payment: str = "",
    till: str = "",
    review: str = "",
    currency: str = "",
    vote: bool = False,
    dry_run: bool = False,
) -> None:
    """Show the five limits on officers, or change some. The board lowers them, and a budget vote raises them.

    Args:
        petty: What single officers may approve between two reviews, in all.
        counter: What one teller may take from or pay to a member in a day.
        payment: What two officers may pay between two reviews, in all.
        till: The cash that a till may hold.
        review: What may pass in each duty between two reviews without further signers.
        currency: Currency symbol. Default: the co-op's currency.
        vote: Put it to a members' vote, even if the board could decide it.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    asset = actor.words.find_asset(currency)
    found = actor.client.call("controls_getAmounts", asset=asset.number)
    old, typed = {name: int(found[name]) for name in LIMITS}, (petty, counter, payment, till, review)
    not_adopted = _("These limits apply once the co-op adopts version 2 of internal control.")
    if not any(typed):
        lines = [
            tr(title) + tr(": ") + actor.words.format_amount(old[name], asset.number)
            for name, (title, __) in LIMITS.items()
        ]
        session.terminal.show(found, "\n".join(lines if found["isInForce"] else [tr(not_adopted), *lines]))
        return
    if not found["isInForce"]:
        raise Failure(NOTHING_PROPOSED, not_adopted, _("see: coop upgrades"), "cli.usage", Exit.USAGE)
    new = {
        name: parse_amount(text, asset.decimals, asset.symbol, may_be_zero=True) if text else old[name]
        for name, text in zip(LIMITS, typed, strict=True)
    }
    call = set_amounts.instruction(asset.number, Amounts(**new))
    if vote or not _put_to_board(actor, call, dry_run):
        put_to_vote(actor, (call,), tr("New limits on officers"), dry_run=dry_run)


def _put_to_board(actor: Actor, call: Instruction, dry_run: bool) -> bool:
    """Make or file the call; returns False if only the members can decide it."""
    try:
        show_receipt(act(actor, (call,), dry_run=dry_run), actor.words)
    except Refused as refusal:
        if refusal.code not in FOR_MEMBERS:
            raise
        session.terminal.note(tr("Only the members can decide this, so it is put to a vote."))
        return False
    return True
