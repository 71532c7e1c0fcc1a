"""The shares of a member who leaves, for `settlement`, which has checked the member's status."""

from protocol.contracts.ledger.accounts import account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import get_member
from protocol.contracts.shares.methods import return_instalment
from protocol.contracts.shares.queue import claim, enqueue
from protocol.contracts.shares.records import ADDRESS_OF, CLASSES, HOLDINGS, ID, get_holding
from protocol.vm.context import Context


def redeem_on_exit(ctx: Context, member: int) -> None:
    """Queue all shares that are not pledged, and pay out instalments and redemptions that wait."""
    inside, view = ctx.enter(ID), ctx.view
    account = get_member(view, member).account
    for (_, number), holding in HOLDINGS.page_rows(view, member):
        if holding.instalment:
            return_instalment(inside, account, number)
        if holding.free:
            enqueue(inside, member, number, get_holding(view, member, number), holding.free)
    for asset in sorted(dict.fromkeys([row.asset for _, row in CLASSES.scan(view)])):
        payable = get_account(view, account_key(ADDRESS_OF, Chart.DUE_TO_MEMBERS, asset, member))
        if payable is not None and payable.credit_balance:
            claim(inside, account, asset)
