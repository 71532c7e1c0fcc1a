"""The cut-off of a year that ends between a pay day and the day on which the bank receives the money.

The loans count as paid in that year, from current accounts that are credited only in the next. At the year's
end, the difference is a claim on the employer.
"""

from protocol.contracts.allocation import Move, Target
from protocol.contracts.bank.payroll_records import CREDITS
from protocol.contracts.bank.records import get_item
from protocol.contracts.bank.rules import counts_from_pay_day
from protocol.contracts.ledger.accounts import TOTAL, Total, account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending.payments import get_entry
from protocol.contracts.members.records import get_member
from protocol.contracts.treasury import cut_off
from protocol.contracts.treasury.general import general_key, open_general
from protocol.contracts.treasury.years import get_calendar
from protocol.vm.context import Context


def note_claim_on_employer(ctx: Context, number: int, moves: tuple[Move, ...], sign: int) -> None:
    """Count the loan payments of a payroll item as such a claim, or with a sign of -1 take them out of it."""
    view = ctx.view
    if not counts_from_pay_day(ctx) or CREDITS.get(view, CREDITS.key(number)) is None:
        return
    item = get_item(view, number)
    claim, total = general_key(Chart.OTHER_CLAIMS, item.asset), TOTAL.key(item.asset, Chart.OTHER_CLAIMS)
    for move in [move for move in moves if move.target == Target.LOAN and move.event]:
        for year in cut_off.list_years(ctx, item.asset, get_entry(view, move.number, move.event).day):
            if year < get_calendar(view).compute_year(item.day):
                current = account_key(get_member(view, item.member).account, Chart.FREE_BALANCE, item.asset)
                open_general(view, claim)
                if TOTAL.get(view, total) is None:  # A year's statements list only the classes that have one.
                    TOTAL.put(view, total, Total())
                cut_off.note_for_year(ctx, year, claim, sign * move.amount)
                cut_off.note_for_year(ctx, year, current, -sign * move.amount)
