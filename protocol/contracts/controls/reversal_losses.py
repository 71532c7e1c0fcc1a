"""The part of a reversed cash deposit that its member has already spent.

The reversal makes room in the till, and leaves only a claim. That is what a shortage does, so it joins the
same sum. Otherwise a teller and a second officer could repeat a false deposit without end.
"""

from protocol.contracts.acts import Act, DutyKind, Step
from protocol.contracts.assets.receipts import ReceiptId, get_receipt
from protocol.contracts.controls.gate import judge
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.teller.reversals import list_parties
from protocol.types import Address
from protocol.vm.context import Context


def count_spent_part(
    ctx: Context, owed: int, teller: Address, asset: int, receipt: int, _reason: str
) -> None:
    """Judge what a reversal could not take back, which is known only after it has run."""
    if owed and ctx.actor is not None and ControlsRules.of(ctx).imprest_limits:
        found = ReceiptId(teller, asset, receipt)
        parties = list_parties(ctx, found, get_receipt(ctx.view, found))
        refusal = judge(ctx, ctx.actor, Act(DutyKind.CASH_BANKED, parties, owed, asset, least_step=Step.TWO))
        if refusal is not None:
            raise refusal
