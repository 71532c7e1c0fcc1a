"""Version 3: a transaction that has paid on somebody else's loan cannot go on to call security.

Security forgets a loan that is paid off, so such a call would show whether the payment was enough. A failed
transaction is taken back, so the payer could search for the payoff amount at no cost.
"""

from dataclasses import replace
from typing import Final

from protocol.codec import Value
from protocol.contracts.security.errors import PrivacyError
from protocol.contracts.security.records import ID
from protocol.contracts.security.rules import SecurityRules
from protocol.vm.context import Context, fail
from protocol.vm.contract import Method
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import BlockHeight, Uint32


class HiddenPayment(Record):
    """The place of the latest transaction that paid on somebody else's loan."""

    height: BlockHeight
    index: Uint32


HIDDEN_PAYMENT: Final = Table(ID, 9, "hidden_payment", (), HiddenPayment)


def _locate(ctx: Context) -> HiddenPayment:
    return HiddenPayment(ctx.environment.height, ctx.environment.index)


def note_hidden_payment(ctx: Context) -> None:
    """Record that the running transaction has paid on somebody else's loan."""
    if SecurityRules.of(ctx).hides_payoffs:
        HIDDEN_PAYMENT.put(ctx.view, HIDDEN_PAYMENT.key(), _locate(ctx))


def refuse_after_hidden_payment(method: Method) -> Method:
    """Return a method that fails with AFTER_PAYMENT in a transaction that has made such a payment."""

    def run(ctx: Context, *arguments: Value) -> Value:
        if HIDDEN_PAYMENT.peek(ctx.view, HIDDEN_PAYMENT.key()) == _locate(ctx):
            fail(PrivacyError.AFTER_PAYMENT, "security.after_payment")
        return method.run(ctx, *arguments)

    return replace(method, run=run)
