"""What a connector may do with pay-outs: mark them as sent, and report on those that it has sent."""

from typing import Annotated

from protocol.contracts.bank import payouts
from protocol.contracts.bank.connector_records import (
    SENT_PAYOUTS,
    Claim,
    Connector,
    ConnectorError,
    PayoutReport,
    SentPayout,
)
from protocol.contracts.bank.connectors import BY_CONNECTOR, check_connector, count_call
from protocol.contracts.bank.payout_records import Payout, PayoutId, PayoutState, get_payout
from protocol.contracts.bank.records import ID, AccountId, AccountTerms, get_linked
from protocol.contracts.bank.rules import get_rules
from protocol.contracts.bank.unreconciled import use_room
from protocol.vm.context import Context, fail
from protocol.vm.contract import Signed
from protocol.vm.declare import method
from protocol.vm.kinds import Integer
from protocol.vm.records import replace


def compute_sending_limit(payout: Payout, terms: AccountTerms, sent_today: int) -> int:
    """Compute the largest amount with which a connector may send a pay-out in its present state."""
    limit = min(terms.entry_maximum, max(0, terms.daily_maximum - sent_today))
    return min(limit, terms.automatic_up_to) if payout.state == PayoutState.REQUESTED else limit


@method(ID, 58, Signed(), gas=100, control=BY_CONNECTOR, zh="以连接器身份报告{payout}的状态：{report}")
def report_payout(
    ctx: Context,
    account: AccountId,
    payout: PayoutId,
    report: Annotated[int, Integer("report", PayoutReport.SENT, PayoutReport.FAILED), PayoutReport],
    claim: Annotated[Claim, "when it is sent: by which the sending process recognises it"],
) -> bool:
    """Record that a pay-out is about to be sent, that its outcome is unknown, or that it was refused.

    *Rule*: a connector sends what is approved or within `automatic_up_to`, within its limits by entry and by
    day. It reports only on pay-outs that a connector of this account has sent.
    """
    view, gas_before = ctx.view, ctx.view.gas_used
    connector, row = check_connector(ctx, account), get_payout(view, payout)
    if report == PayoutReport.SENT:
        connector = _send(ctx, account, connector, payout, claim)
    elif row.account != account or SENT_PAYOUTS.get(view, SENT_PAYOUTS.key(payout)) is None:
        fail(ConnectorError.CONNECTOR_LIMIT, "bank.connector_payout", None, payout)
    elif report == PayoutReport.UNKNOWN:
        payouts.mark_unknown(ctx, payout)
    else:
        payouts.fail(ctx, payout)
        is_limited = get_rules(ctx).officers_reconcile  # The owner gets the money back on this key's word.
        if is_limited and not use_room(view, connector.key, account, ctx.environment.day, row.amount):
            fail(ConnectorError.CONNECTOR_LIMIT, "bank.unreconciled", None, row.amount)
    count_call(ctx, account, connector, gas_before)
    return True


def _send(ctx: Context, account: int, connector: Connector, number: int, claim: bytes) -> Connector:
    view, payout = ctx.view, get_payout(ctx.view, number)
    payouts.send(ctx, number, account)
    limit = compute_sending_limit(payout, get_linked(view, account).terms, connector.sent)
    if payout.amount > limit:
        fail(ConnectorError.CONNECTOR_LIMIT, "bank.connector_amount", limit, payout.amount)
    SENT_PAYOUTS.put(view, SENT_PAYOUTS.key(number), SentPayout(claim))
    return replace(connector, sent=connector.sent + payout.amount)
