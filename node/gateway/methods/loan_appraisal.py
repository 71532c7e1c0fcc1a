"""The RPC method with which a credit committee sees every rule of an application with its result."""

from typing import Annotated, Any

import msgspec

from node.backoffice.loans.appraisal import make_appraisal
from node.backoffice.reminders.reminder import StateAtTime
from node.common.i18n.translation import translate
from node.gateway.dispatch import Method
from node.gateway.methods.due import open_moment
from node.gateway.methods.loan import LoanForm, show_loan
from node.gateway.methods.param_types import Params
from node.gateway.permissions.common import APPLICATION_READERS
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.lending.overrides import REASONS
from protocol.contracts.lending.records import BY_MEMBER, LOANS, get_loan
from protocol.errors import CallFailed, Rejected


class AppraisalParams(Params):
    """An application that has not been disbursed or ended."""

    loan: Annotated[int, msgspec.Meta(ge=0, lt=1 << 32)]


class CriterionForm(Form):
    """A rule with its result. If it is not met, its `effect` applies: `refusal` by anybody, `referral` to the
    committee, or `exception`, which the committee can override with a reason."""

    rule: str
    effect: str
    is_met: bool
    limit: str | None
    actual: str | None
    text: str


class ReasonForm(Form):
    """The hash of a reason that a committee member has given, and the rules that it covers."""

    by: str
    reason: str
    day: int
    rules: list[str]


class AppraisalForm(Form):
    """An application as it stands today. `loans` are the applicant's loans that are still owed, and
    `needsReason` says that an approval would override a rule for which nobody has given a reason."""

    application: LoanForm
    savings: str
    shares: str
    income: str
    score: int
    loans: list[LoanForm]
    criteria: list[CriterionForm]
    reasons: list[ReasonForm]
    needs_reason: bool


async def get_appraisal(call: Call, params: AppraisalParams) -> AppraisalForm:
    """Appraise an application on the newest state."""
    with open_moment(call) as at:
        try:
            return show_appraisal(call, at, params.loan)
        except CallFailed as failed:
            raise Rejected(failed.code, failed.reason.rule) from failed


def show_appraisal(call: Call, at: StateAtTime, number: int) -> AppraisalForm:
    """Return the appraisal of an application in the caller's language.

    Raises:
        CallFailed: NO_LOAN, STATUS.
    """
    view, appraisal = at.view, make_appraisal(at, number)
    others = [other for _, other in LOANS.scan_index(view, BY_MEMBER, get_loan(view, number).member)]
    return AppraisalForm.of(
        appraisal.findings,
        application=show_loan(call, view, number, at.today),
        loans=[show_loan(call, view, other, at.today) for other in others if get_loan(view, other).start],
        criteria=[
            CriterionForm.of(one, effect=one.effect.value, text=translate(text, call.language))
            for one, text in appraisal.criteria
        ],
        reasons=[
            ReasonForm.of(row, by=call.name(REASONS.parts(key)[1]), rules=list(row.rules))
            for key, row in REASONS.scan(view, number)
        ],
        needs_reason=appraisal.needs_reason,
    )


METHODS: tuple[Method[Any], ...] = (
    Method(
        "loan_getAppraisal",
        AppraisalParams,
        AppraisalForm,
        "Every rule of an application with its result, and the applicant's loans, savings and score.",
        get_appraisal,
        ("lending.no_loan", "lending.status"),
        access=APPLICATION_READERS,
    ),
)
