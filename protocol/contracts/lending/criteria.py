"""The criteria by which a loan application is judged, each with its result.

They are pure functions of the product and of what was found out, so anybody can apply them again. A call
fails with the first criterion that is not met; the committee's appraisal shows all of them.

*Source*: docs/internals/ledger.md#lending.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from enum import Enum
from typing import Final, NamedTuple

from protocol.contracts.lending.product_records import Product
from protocol.contracts.lending.records import Findings
from protocol.elections.decision import WHOLE_BP
from protocol.errors import Reason
from protocol.money import Rounding, is_within_ratio, mul_div


class Effect(Enum):
    """What follows when a criterion is not met."""

    REFUSAL = "refusal"
    """Nobody can approve the application."""
    REFERRAL = "referral"
    """People decide it, and not the policy."""
    EXCEPTION = "exception"
    """People decide it, and from version 3 on they must give a reason to approve it."""


@dataclass(frozen=True, slots=True)
class Criterion:
    """One rule of a product, with what it allows and what was found."""

    rule: str
    effect: Effect
    is_met: bool
    limit: int | None = None
    actual: int | None = None


class Conduct(NamedTuple):
    """How an applicant has served their other loans. Versions before 3 do not ask."""

    days_late: int = 0
    """Of the running loan that is most overdue."""
    charged_off: int = 0
    """Loans that were charged off and are still owed."""
    paid_by_guarantors: int = 0
    """Running and closed loans for which guarantors have had to pay, and have not been repaid."""
    owes_reversal: bool = False
    """The applicant owes for a reversed payment."""


GOOD_CONDUCT: Final = Conduct()


def list_eligibility(product: Product, found: Findings) -> list[Criterion]:
    """List the criteria that refuse an application."""
    effect = Effect.REFUSAL
    return [
        _at_least("lending.months", effect, product.months_min, found.months),
        _at_least("lending.shares", effect, product.shares_min, found.shares),
        _at_most("lending.loans", effect, product.loans_max, found.loans + 1),
        *_within_ratio("lending.dsr_bp", effect, product.dsr_bp, found.service, found.income),
        *_within_ratio("lending.exposure_bp", effect, product.exposure_bp, found.debt, found.equity),
    ]


def list_referrals(product: Product, principal: int, found: Findings, conduct: Conduct) -> list[Criterion]:
    """List the criteria that leave an application to people."""
    multiple = product.savings_multiple_bp
    return [
        Criterion("lending.insider", Effect.REFERRAL, not found.is_insider),
        *list_conduct(conduct),
        _at_most("lending.auto_max", Effect.REFERRAL, product.auto_max, found.debt),
        _at_least("lending.score_min", Effect.REFERRAL, product.score_min, found.score),
        _at_most("lending.score_limit", Effect.REFERRAL, found.carried, found.debt),
        *list_security(product, principal, found.cover, found.guarantors),
        *_within_ratio("lending.savings_multiple_bp", Effect.EXCEPTION, multiple, found.debt, found.savings),
    ]


def list_conduct(conduct: Conduct) -> list[Criterion]:
    """List the criteria about the applicant's other loans."""
    return [
        _at_most("lending.days_in_arrears", Effect.EXCEPTION, 0, conduct.days_late),
        _at_most("lending.charged_off_loans", Effect.EXCEPTION, 0, conduct.charged_off),
        _at_most("lending.loans_paid_by_guarantors", Effect.EXCEPTION, 0, conduct.paid_by_guarantors),
        *([Criterion("lending.reversed_payments", Effect.EXCEPTION, False)] if conduct.owes_reversal else []),
    ]


def list_security(product: Product, principal: int, cover: int, guarantors: int) -> list[Criterion]:
    """List the criteria about guarantees and collateral."""
    is_covered = is_within_ratio(product.coverage_bp, WHOLE_BP, cover, principal)
    needed = mul_div(principal, product.coverage_bp, WHOLE_BP, Rounding.CEIL)
    return [
        _at_least("lending.guarantors_min", Effect.EXCEPTION, product.guarantors_min, guarantors),
        Criterion("lending.coverage_bp", Effect.EXCEPTION, is_covered, needed, cover),
    ]


def find_unmet(criteria: Iterable[Criterion]) -> Reason | None:
    """Return the first criterion that is not met, as the reason for a failure."""
    for one in criteria:
        if not one.is_met:
            return Reason(one.rule, one.limit, one.actual)
    return None


def _at_least(rule: str, effect: Effect, limit: int, actual: int) -> Criterion:
    return Criterion(rule, effect, actual >= limit, limit, actual)


def _at_most(rule: str, effect: Effect, limit: int, actual: int) -> Criterion:
    return Criterion(rule, effect, actual <= limit, limit, actual)


def _within_ratio(rule: str, effect: Effect, limit_bp: int, part: int, whole: int) -> list[Criterion]:
    """List the criterion of a ratio, or none if the product sets no limit for it."""
    if not limit_bp:
        return []
    is_met = is_within_ratio(part, whole, limit_bp, WHOLE_BP)
    return [Criterion(rule, effect, is_met, limit_bp, _show_ratio(part, whole))]


def _show_ratio(part: int, whole: int) -> int | None:
    """Return a ratio in basis points, rounded up; None: of nothing, or more than a receipt says."""
    ratio = -(-part * WHOLE_BP // whole) if whole else None
    return ratio if ratio is not None and ratio < 1 << 32 else None
