"""The part of a reversed receipt that its member has already spent, or that is lent again.

The reversal makes room in the till, and leaves only a claim or a loan whose security may be gone. That is
what a shortage does, so it joins the same sum. Otherwise a teller and a second officer could repeat a false
deposit without end, or let it repay a loan just long enough for the borrower to take another.
"""

from itertools import takewhile

from protocol.contracts.acts import Act, DutyKind, Step
from protocol.contracts.assets.receipts import ReceiptId, get_receipt
from protocol.contracts.controls.gate import judge
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.lending import events as lending
from protocol.contracts.teller.reversals import Reversed, list_parties
from protocol.types import Address
from protocol.vm.context import Context
from protocol.vm.view import View


def count_spent_part(
    ctx: Context, owed: int, teller: Address, asset: int, receipt: int, _reason: str
) -> None:
    """Judge what a reversal could not take back in money, which is known only after it has run."""
    if ctx.actor is None or not ControlsRules.of(ctx).imprest_limits:
        return
    if debts := owed + _count_lent_again(ctx.view):
        found = ReceiptId(teller, asset, receipt)
        row = get_receipt(ctx.view, found)
        amount = min(debts, max(row.amount, owed))  # A refunded advance is in both figures.
        act = Act(DutyKind.CASH_BANKED, list_parties(ctx, found, row), amount, asset, least_step=Step.TWO)
        if (refusal := judge(ctx, ctx.actor, act)) is not None:
            raise refusal


def _count_lent_again(view: View) -> int:
    """Sum the loan payments that the newest reversal has undone. Its own event is the last one."""
    own = takewhile(lambda event: not Reversed.find_all([event]), reversed(view.events[:-1]))
    return sum([one.amount for one in lending.Reversed.find_all(own)])
