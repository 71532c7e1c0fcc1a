"""RPC methods for one loan on the screen Loans: its file, and the preview of a new schedule."""

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Annotated, Any

import msgspec

from node.backoffice.controls.queue import list_requests
from node.backoffice.loan_standing import open_if_disbursed
from node.backoffice.loans.actions import list_actions
from node.backoffice.loans.rescheduling import preview_schedule
from node.backoffice.reminders.reminder import StateAtTime
from node.client.instructions import list_calls, name_call
from node.client.json_values import choice_json
from node.gateway.dispatch import Method
from node.gateway.method_access import Access
from node.gateway.methods.due import open_moment
from node.gateway.methods.loan import LoanForm, RowForm, show_loan, show_rows
from node.gateway.methods.loan_appraisal import AppraisalForm, show_appraisal
from node.gateway.methods.param_types import Number, Params
from node.gateway.methods.staff.loan_notes import LoanNote, find_contact, list_loan_notes
from node.gateway.permissions import engagements
from node.gateway.permissions.offices import LENDING
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.lending import records as loans
from protocol.contracts.lending.book import Book
from protocol.contracts.lending.cancellation import is_cancelled
from protocol.contracts.lending.decisions import is_for_members
from protocol.contracts.lending.overrides import get_overridden
from protocol.contracts.lending.pay_days import apply_loan_pay_day
from protocol.contracts.lending.product_records import get_terms
from protocol.contracts.lending.records import EntryKind, Loan, LoanStatus, get_loan
from protocol.contracts.lending.repayments import is_replayable
from protocol.contracts.lending.reversals import find_first_reversible_day
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.lending.terms import make_rows
from protocol.contracts.members.records import MemberStatus, get_member
from protocol.contracts.security import records as security
from protocol.contracts.security.collateral import find_value
from protocol.contracts.security.requests import list_requests as list_asked
from protocol.errors import CallFailed, Rejected
from protocol.finance.schedule import ROWS_MAX, PeriodUnit
from protocol.vm.view import View


class LoanFileParams(Params):
    """A loan or an application."""

    loan: Number


class SchedulePreviewParams(LoanFileParams):
    """A running loan, and a new number of instalments."""

    rows: Annotated[int, msgspec.Meta(ge=1, le=ROWS_MAX)]


class LoanBorrower(Form):
    """The borrower; `repaid` counts their loans that were paid off."""

    status: str
    phone: str | None
    joined_day: int
    repaid: int


class LoanTerms(Form):
    """The rate, the period of an instalment, the range of instalments, and the approvals needed."""

    rate_ppm: int
    period_unit: str
    every: int
    rows_min: int
    rows_max: int
    approvals: int
    is_for_members: bool
    takes_reasons: bool


class LoanEntry(Form):
    """A repayment, refund or waiver, or money that was taken from security."""

    event: int
    kind: str
    day: int
    amount: str
    payer: str
    is_reversed: bool
    is_reversible: bool


class LoanGuarantor(Form):
    """A guarantee that is `offered`, `active` or `replaced`, or a request that is `asked` or `declined`."""

    member: int
    amount: str
    called: str
    state: str
    day: int | None


class LoanCollateral(Form):
    """A piece of collateral and its value; `asset` is 0 if a document describes it."""

    piece: int
    asset: int
    value: str


class LoanDue(Form):
    """What is due and unpaid, and how much of it one decision may waive."""

    principal: str
    interest: str
    penalties: str
    waivable_interest: str
    waivable_penalties: str


class LoanRequest(Form):
    """A request in the approvals queue that calls a method of `lending` on this loan."""

    request: int
    method: str
    event: int | None


class LoanFile(Form):
    """All about a loan. `schedule` is an estimate until it is paid out, and only then is there a `due`.

    `actions` are what the caller may start now: approve, reject, reschedule, waive, reverse, write_off,
    cancel_disbursement or release_claim. `claim` is what the co-op is still owed after a write-off.
    `asksRows` are the instalments of the borrower's request for a new schedule, or 0. `overridden` are the
    rules that its approval overrode.
    """

    loan: LoanForm
    borrower: LoanBorrower
    terms: LoanTerms
    appraisal: AppraisalForm | None
    approvers: list[str]
    overridden: list[str]
    schedule: list[RowForm]
    due: LoanDue | None
    entries: list[LoanEntry]
    guarantors: list[LoanGuarantor]
    collateral: list[LoanCollateral]
    asks_rows: int
    reschedules: int
    requests: list[LoanRequest]
    notes: list[LoanNote]
    actions: list[str]
    claim: str
    is_cancelled: bool


class SchedulePreview(Form):
    """The instalments that a loan would have if it were rescheduled today."""

    rows: list[RowForm]


@contextmanager
def _open(call: Call) -> Iterator[StateAtTime]:
    with open_moment(call) as at:
        try:
            yield at
        except CallFailed as failed:
            raise Rejected(failed.code, failed.reason.rule) from failed


async def get_file(call: Call, params: LoanFileParams) -> LoanFile:
    """Show a loan or an application with all that an officer decides from."""
    number = params.loan
    with _open(call) as at:
        view, loan = at.view, get_loan(at.view, number)
        book, plan = open_if_disbursed(view, number, at.today), loans.PLANS.get(view, loans.PLANS.key(number))
        approvers = [loans.APPROVALS.parts(key)[1] for key, _ in loans.APPROVALS.scan(view, number)]
        proof, claim = call.caller.proof, loans.CLAIMS.get(view, loans.CLAIMS.key(number))
        return LoanFile(
            loan=show_loan(call, view, number, at.today),
            borrower=_show_borrower(call, view, loan.member),
            terms=_show_terms(at, loan),
            appraisal=_appraise(call, at, number, loan),
            approvers=list(map(call.name, approvers)),
            overridden=list(get_overridden(view, number)),
            schedule=_show_schedule(at, number, loan, book),
            due=None if book is None else _show_due(book),
            entries=[] if book is None else list(_list_entries(call, view, number, book)),
            guarantors=list(_list_guarantors(view, number)),
            collateral=list(_list_collateral(at, number)),
            asks_rows=plan.rows if plan and loan.status == LoanStatus.ACTIVE else 0,
            reschedules=loan.reschedules,
            requests=list(_list_requests(at, number)),
            notes=list_loan_notes(call, view, number),
            actions=[] if proof is None else list_actions(at, number, proof.address),
            claim=str(0 if claim is None else claim.left),
            is_cancelled=is_cancelled(view, number),
        )


async def get_preview(call: Call, params: SchedulePreviewParams) -> SchedulePreview:
    """Show the schedule that a running loan would get."""
    with _open(call) as at:
        return SchedulePreview(show_rows(preview_schedule(at, params.loan, params.rows), at.today))


def _appraise(call: Call, at: StateAtTime, number: int, loan: Loan) -> AppraisalForm | None:
    if loan.status in (LoanStatus.APPLIED, LoanStatus.APPROVED):
        with suppress(CallFailed):  # the product cannot make a schedule for it today
            return show_appraisal(call, at, number)
    return None


def _show_borrower(call: Call, view: View, member: int) -> LoanBorrower:
    row = get_member(view, member)
    own = {one: loans.LOANS.get(view, loans.LOANS.key(one)) for one in call.store.index.list_loans(member)}
    closed = [one for one, loan in own.items() if loan and loan.status == LoanStatus.CLOSED]
    repaid = sum(not is_cancelled(view, one) for one in closed)
    phone = find_contact(call, view, member).phone
    return LoanBorrower(choice_json(MemberStatus, row.status), phone, row.joined_day, repaid)


def _show_terms(at: StateAtTime, loan: Loan) -> LoanTerms:
    product = get_terms(at.view, loan)
    return LoanTerms.of(
        product,
        period_unit=PeriodUnit(product.period_unit).name.lower(),
        is_for_members=is_for_members(at.view, product, get_member(at.view, loan.member)),
        takes_reasons=LendingRules.of(at.registry).override_reasons,
    )


def _show_schedule(at: StateAtTime, number: int, loan: Loan, book: Book | None) -> list[RowForm]:
    if book is not None:
        return show_rows([book.row(n) for n in range(loan.rows)], at.today)
    with suppress(CallFailed):
        rules = LendingRules.after(at.view)
        product = apply_loan_pay_day(at.view, number, get_terms(at.view, loan))
        return show_rows(list(make_rows(product, loan.principal, loan.rows, at.today, rules)), at.today)
    return []


def _show_due(book: Book) -> LoanDue:
    interest, penalties = book.count_interest(), book.count_penalty()
    waivable = min(interest, book.product.forgive_max), min(penalties, book.product.waive_max)
    return LoanDue(*map(str, (book.count_overdue(), interest, penalties, *waivable)))


def _list_entries(call: Call, view: View, number: int, book: Book) -> Iterator[LoanEntry]:
    first_day = find_first_reversible_day(view, number, book)
    for key, entry in loans.EVENTS.scan(view, number):
        event, is_payment = loans.EVENTS.parts(key)[1], entry.kind == EntryKind.PAID and not entry.is_reversed
        yield LoanEntry.of(
            entry,
            event=event,
            kind=choice_json(EntryKind, entry.kind),
            payer=call.name(entry.payer),
            is_reversible=is_payment
            and entry.day >= first_day
            and is_replayable(book.rules, book.state, event),
        )


def _list_guarantors(view: View, number: int) -> Iterator[LoanGuarantor]:
    given = dict(security.list_guarantees(view, number))
    for member, row in given.items():
        yield LoanGuarantor.of(
            row, member=member, state=choice_json(security.GuaranteeState, row.state), day=None
        )
    for member, asked in list_asked(view, number):
        if member not in given:
            yield LoanGuarantor(
                member, str(asked.amount), "0", "declined" if asked.is_declined else "asked", asked.day
            )


def _list_collateral(at: StateAtTime, number: int) -> Iterator[LoanCollateral]:
    for key, piece in security.COLLATERAL.scan(at.view, number):
        value = find_value(piece, security.get_case(at.view, number), at.today)
        yield LoanCollateral(security.COLLATERAL.parts(key)[1], piece.asset, str(value))


def _list_requests(at: StateAtTime, number: int) -> Iterator[LoanRequest]:
    for item in list_requests(at):
        for found in filter(None, map(name_call, list_calls(item.program))):
            is_own = found.contract.id == loans.ID and found.arguments.get("loan") == number
            if is_own and found.method.name != "give_reason":
                event = found.arguments.get("event")
                action = "reschedule" if found.method.name == "grant_plan" else found.method.name
                yield LoanRequest(item.number, action, event if isinstance(event, int) else None)


METHODS: tuple[Method[Any], ...] = (
    Method(
        "staff_getLoan",
        LoanFileParams,
        LoanFile,
        "The file of a loan or an application, and what the caller may do with it.",
        get_file,
        ("lending.no_loan",),
        access=Access(offices=LENDING, auditor=engagements.LOAN_FILE),
    ),
    Method(
        "staff_previewSchedule",
        SchedulePreviewParams,
        SchedulePreview,
        "The instalments that a running loan would have if it were rescheduled today.",
        get_preview,
        ("lending.no_loan", "lending.status", "lending.terms", "lending.too_much"),
        access=Access(offices=LENDING),
    ),
)
