"""The appraisal of a loan application: every rule with its result, and the facts that a committee needs."""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Final

from node.backoffice.reminders.reminder import StateAtTime
from node.common.i18n.message import Message, _
from node.common.rpc_errors import format_bound
from protocol.contracts.lending.criteria import Criterion
from protocol.contracts.lending.decisions import appraise
from protocol.contracts.lending.overrides import list_exceptions, list_unexplained
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.records import ID, Findings, get_loan
from protocol.contracts.lending.rules import LendingRules
from protocol.params import AMOUNT_MAX
from protocol.types import Height, Seconds
from protocol.vm.context import Context, Environment

_RULES: Final = {
    "lending.months": _("Months of membership: {actual}, at least {limit}"),
    "lending.shares": _("Share capital: {actual}, at least {limit}"),
    "lending.loans": _("Loans with this one: {actual}, at most {limit}"),
    "lending.dsr_bp": _("Instalments to income: {actual}, at most {limit}"),
    "lending.exposure_bp": _("Debt to the co-op's equity: {actual}, at most {limit}"),
    "lending.insider": _("The applicant is not on the board or the committee"),
    "lending.days_in_arrears": _("Days in arrears on another loan: {actual}"),
    "lending.charged_off_loans": _("Charged-off loans still owed: {actual}"),
    "lending.loans_paid_by_guarantors": _("Loans for which guarantors have paid: {actual}"),
    "lending.reversed_payments": _("The applicant owes nothing for a reversed payment"),
    "lending.auto_max": _("Debt with this loan: {actual}, automatic up to {limit}"),
    "lending.score_min": _("Credit score: {actual}, automatic from {limit}"),
    "lending.score_limit": _("Debt with this loan: {actual}, score and savings carry {limit}"),
    "lending.guarantors_min": _("Guarantors: {actual}, at least {limit}"),
    "lending.coverage_bp": _("Security: {actual}, at least {limit}"),
    "lending.savings_multiple_bp": _("Debt to savings: {actual}, at most {limit}"),
}


@dataclass(frozen=True, slots=True)
class Appraisal:
    """How an application stands today.

    Args:
        criteria: each rule that the product sets, with its description.
        needs_reason: an approval would override a rule for which nobody has given a reason.
    """

    findings: Findings
    criteria: list[tuple[Criterion, Message]]
    needs_reason: bool


def make_appraisal(at: StateAtTime, number: int) -> Appraisal:
    """Appraise an application with the code that decides it.

    Raises:
        CallFailed: NO_LOAN, STATUS.
    """
    now, offset, lending = Seconds(at.now), at.utc_offset_seconds, at.registry.by_id[ID]
    environment = Environment(now, at.today, Height(0), 0, bytes(32), (), utc_offset_seconds=offset)
    findings, criteria = appraise(Context(at.view, at.registry, environment, lending, None), number)
    asset = get_product(at.view, get_loan(at.view, number).product).asset
    describe = partial(_describe, format_amount=lambda minor: at.format_amount(minor, asset))
    unexplained = list_unexplained(at.view, number, list_exceptions(criteria))
    return Appraisal(
        findings,
        [(one, describe(one)) for one in criteria if one.limit != AMOUNT_MAX],
        needs_reason=bool(unexplained) and LendingRules.of(at.registry).override_reasons,
    )


def _describe(criterion: Criterion, format_amount: Callable[[int], str]) -> Message:
    def show(value: int | None) -> str:
        if value is None:
            return _("too high to state")
        return format_bound(criterion.rule, value, format_amount) or str(value)

    return _RULES[criterion.rule](limit=show(criterion.limit), actual=show(criterion.actual))
