"""The five amounts from which the limits of money follow, and their defaults for a co-op that set none."""

from typing import Final

from protocol.contracts.acts import ANY, DutyKind, Limits
from protocol.contracts.controls.records import AMOUNTS, LIMITS, Amounts
from protocol.contracts.tills import CASHIERS, Cashier
from protocol.contracts.treasury.records import TIERS, Tiers
from protocol.vm.records import replace
from protocol.vm.view import View

PAYMENT_MULTIPLE: Final = 10
REVIEW_MULTIPLE: Final = 100
"""The default payment limit and review limit are these multiples of the second payment tier."""


def get_tiers(view: View, asset: int) -> Tiers:
    """Return the payment tiers of an asset."""
    return TIERS.get(view, TIERS.key(asset)) or Tiers()


def list_tills(view: View, asset: int) -> list[Cashier]:
    """List the limits of all who are tellers of an asset."""
    return [row for key, row in CASHIERS.scan(view) if CASHIERS.parts(key)[1] == asset and row.float_limit]


def multiply(amount: int, factor: int) -> int:
    """Return a multiple of an amount that is still an amount."""
    return min(amount * factor, ANY)


def get_amounts(view: View, asset: int) -> Amounts:
    """Return the five amounts of an asset. Before their adoption, this says what they would be."""
    stored = AMOUNTS.get(view, AMOUNTS.key(asset))
    if stored is not None:
        return stored
    tills = list_tills(view, asset)
    counter = max([row.four_eyes_limit for row in tills], default=0)
    till = max([row.float_limit for row in tills], default=0)
    return apply_bylaws(view, asset, apply_tiers(Amounts(0, counter, 0, till, 0), get_tiers(view, asset)))


def apply_tiers(amounts: Amounts, tiers: Tiers) -> Amounts:
    """Replace the petty, payment and review limits with those that follow from the payment tiers."""
    payment, review = multiply(tiers.second, PAYMENT_MULTIPLE), multiply(tiers.second, REVIEW_MULTIPLE)
    return replace(amounts, petty=tiers.first, payment=payment, review=review)


def list_payment_bylaws(view: View, asset: int) -> list[Limits]:
    """List the limits that bylaws have set for payments and for journal entries."""
    found = [LIMITS.get(view, LIMITS.key(duty, asset)) for duty in (DutyKind.PAYMENT, DutyKind.JOURNAL_ENTRY)]
    return [limits for limits in found if limits is not None]


def apply_bylaws(view: View, asset: int, amounts: Amounts) -> Amounts:
    """Replace the amounts that bylaws have set as limits of duties. If two differ, the lower one holds."""
    bylaws = list_payment_bylaws(view, asset)
    pay_outs = LIMITS.get(view, LIMITS.key(DutyKind.PAY_OUT, asset))
    reviews = [limits.three for limits in bylaws if 0 < limits.three < ANY]
    payment = min([limits.two for limits in bylaws], default=amounts.payment)
    return replace(
        amounts,
        petty=min([limits.one for limits in bylaws], default=amounts.petty),
        payment=payment,
        review=min([*reviews, pay_outs.two] if pay_outs else reviews, default=max(amounts.review, payment)),
    )
