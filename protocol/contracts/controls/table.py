"""The control table: what each released method of an officer puts at risk.

A method that is newer than this contract declares its row beside its authority, as `@method(...,
control=...)`. Without a row, a method of the board or the council needs a resolution, and a method of any
other role is routine work that one holder does alone. These defaults cover modules and plugins too.

A function of this table runs before its method, on the same arguments. Where these name nothing that exists,
it may return None or fail, since the method itself then fails.
"""

from dataclasses import replace
from typing import Final

from protocol.codec import Value
from protocol.contracts.acts import Act, Control, DutyKind, Step
from protocol.contracts.assets.deposits import describe_cash_in, describe_confirmation, describe_pending
from protocol.contracts.assets.records import AUDITOR
from protocol.contracts.auth import REGISTRAR, has_role
from protocol.contracts.controls.amounts import get_tiers
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.freezes import describe_freeze, describe_lifting
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.records import ID
from protocol.contracts.controls.roles import CASHIER, CUSTODIAN, ELECTED, MANAGER, SUPERVISORS
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.ledger.accounts import AccountName
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.holds import get_hold
from protocol.contracts.lending import records as loans
from protocol.contracts.lending.decisions import appraise
from protocol.contracts.lending.errors import LendingError
from protocol.contracts.lending.overrides import list_exceptions
from protocol.contracts.lending.privacy import check_concerned
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.members import records as members
from protocol.contracts.members.records import BOARD, MemberStatus, get_member
from protocol.contracts.members.roles import grant_role
from protocol.contracts.parameters import BOOKS_PUBLIC
from protocol.contracts.security.records import VALUER, get_case, get_collateral
from protocol.contracts.surplus.records import RECORDER
from protocol.contracts.treasury.bookings import BOOKINGS
from protocol.contracts.treasury.general import GeneralClass
from protocol.contracts.treasury.records import PAYMENTS, TREASURER, get_fund, get_line
from protocol.contracts.treasury.spending import count_approvals_needed
from protocol.contracts.voting.records import ID as VOTING_ID
from protocol.errors import Code
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import RETIRED

COMMITTEE: Final = "credit"
"""The usual name of the loan committee. Each product names its own."""
RECENT_DAYS: Final = loans.BACKDATE_DAYS_MAX
"""Two officers reverse a repayment that is at most so old; an older one takes the board."""

_WHOLE_COOP: Final = bytes(20)
_LOSSES: Final = (GeneralClass.EXPENSES, GeneralClass.PROVISIONS, GeneralClass.INTEREST_COST)
_SETTLEMENTS: Final = (Chart.BANK, Chart.CASH, Chart.FREE_BALANCE, Chart.SUSPENSE)
"""Where the money comes from that makes good a teller's shortage. Any other debit writes it off."""


def _routine(*_: object) -> Act:
    return Act(DutyKind.ROUTINE)


def _alone(*roles: str) -> Control:
    """Return the row of routine work in which nobody has an interest, or whose method checks that itself."""
    return Control(DutyKind.ROUTINE, _routine, roles)


def _for_another(party: Address, *checkers: str) -> Act:
    return Act(DutyKind.ROUTINE, (party,), checkers=checkers)


# --- cash


def _confirm_cash(ctx: Context, number: int) -> Act | None:
    hold = get_hold(ctx.view, number)
    if hold is None:
        return None
    debit, credit = AccountName.from_key(hold.debit), AccountName.from_key(hold.credit)
    if hold.code != PostingCode.CASH_IN:
        return _for_another(debit.owner, CASHIER, TREASURER)
    if debit.class_ == Chart.CASH:  # before version 3, the hold itself was on the till
        return describe_confirmation(debit.owner, credit.owner, debit.asset, hold.amount)
    return describe_pending(ctx.view, number)


def _move_cash(_ctx: Context, _receiver: Address, giver: Address, *_: Value) -> Act:
    return _for_another(giver, CASHIER, TREASURER)


def _bank_cash(
    ctx: Context, custodian: Address, teller: Address, asset: int, amount: int, _ref: bytes
) -> Act:
    if not ControlsRules.of(ctx).imprest_limits:
        return _move_cash(ctx, custodian, teller)
    return Act(DutyKind.CASH_BANKED, (teller,), amount, asset, checkers=(CASHIER,))


def _set_cashier(_ctx: Context, cashier: Address, _asset: int, float_limit: int, *_: Value) -> Act:
    return Act(DutyKind.APPOINTMENT if float_limit else DutyKind.RESOLUTION, (cashier,))


# --- the treasury, while it counts its own approvals; `treasury_items.py` has the later rows


def _approve_payment(ctx: Context, number: int) -> Act | None:
    view = ctx.view
    payment = PAYMENTS.get(view, PAYMENTS.key(number))
    if payment is None:
        return None
    asset = get_fund(view, get_line(view, payment.line).fund).asset
    act = Act(DutyKind.PAYMENT, (payment.payee, payment.requester), payment.amount, asset, payment.payee)
    return _complete(ctx, act, payment.approvals, payment.document)


def _approve_booking(ctx: Context, number: int) -> Act | None:
    booking = BOOKINGS.get(ctx.view, BOOKINGS.key(number))
    if booking is None:
        return None
    entry, payee = booking.entry, booking.entry.credit.holder
    is_claim = entry.credit.class_ == GeneralClass.OTHER_CLAIMS
    if payee is not None and is_claim and entry.debit.class_ not in _SETTLEMENTS:
        act = Act(DutyKind.RESOLUTION, (payee,), entry.amount, entry.asset)  # the write-off of a shortage
    elif payee is not None:
        act = Act(DutyKind.JOURNAL_ENTRY, (payee, booking.requester), entry.amount, entry.asset, payee)
    elif is_claim and entry.debit.class_ in _LOSSES:
        act = Act(DutyKind.RESOLUTION, (), entry.amount, entry.asset)  # the write-off of a claim
    else:
        return Act(DutyKind.ROUTINE)  # nobody receives anything, and `treasury` itself asks for two people
    return _complete(ctx, act, booking.approvals, entry.document)


def _complete(ctx: Context, act: Act, approvals: tuple[Address, ...], document: bytes) -> Act:
    """Judge only the approval that completes a payment or a journal entry; the earlier ones count for it."""
    tiers = get_tiers(ctx.view, act.asset)
    if len(approvals) + 1 < count_approvals_needed(act.amount, tiers.first, tiers.second):
        return Act(DutyKind.ROUTINE)
    has_waited = act.amount > tiers.second and tiers.delay_seconds > 0
    return replace(act, signed=approvals, has_waited=has_waited, voucher=document if any(document) else None)


# --- loans


def _get_borrower(ctx: Context, loan: int) -> Address:
    check_concerned(ctx, loan)  # first, so that not even the gas tells an outsider anything about the loan
    return get_member(ctx.view, loans.get_loan(ctx.view, loan).member).account


def _approve_loan(ctx: Context, number: int) -> Act:
    view, borrower = ctx.view, _get_borrower(ctx, number)
    loan = loans.get_loan(view, number)
    product = get_product(view, loan.product)
    if loan.approvals + 1 < product.approvals:
        return Act(DutyKind.ROUTINE)
    is_officer = Officers(view).is_insider(borrower)
    is_override = ControlsRules.of(ctx).imprest_limits and bool(list_exceptions(appraise(ctx, number)[1]))
    # `lending` asks for the whole committee. Here, three officers would include an elected one.
    committee = max(Step.ONE, min(product.approvals, Step.TWO if is_override else Step.THREE))
    return Act(
        DutyKind.LOAN_OVERRIDE if is_override else DutyKind.LOAN_APPROVAL,
        (borrower,),
        loan.principal,
        product.asset,
        least_step=Step.BOARD if is_officer else committee,
        checkers=(product.committee,),
        signed=tuple([loans.APPROVALS.parts(key)[1] for key, _ in loans.APPROVALS.scan(view, number)]),
    )


def _decide_loan(ctx: Context, loan: int) -> None:
    """Refuse an automatic decision on the loan of any officer, as `lending` does for directors."""
    if Officers(ctx.view).is_insider(_get_borrower(ctx, loan)):
        fail(LendingError.COMMITTEE, "lending.insider")


def _accept_loan(ctx: Context, borrower: Address, loan: int, *_: Value) -> None:
    """Refuse to disburse an automatic loan to somebody who has become an officer since it was decided."""
    check_concerned(ctx, loan)
    decision = loans.DECISIONS.get(ctx.view, loans.DECISIONS.key(loan))
    if decision is not None and decision.is_automatic and Officers(ctx.view).is_insider(borrower):
        fail(LendingError.COMMITTEE, "lending.insider")


def _waive(ctx: Context, loan: int, _of_interest: bool, amount: int) -> Act:
    borrower = _get_borrower(ctx, loan)
    asset = get_product(ctx.view, loans.get_loan(ctx.view, loan).product).asset
    return Act(DutyKind.WAIVER, (borrower,), amount, asset, borrower)


def _correct_loan(ctx: Context, loan: int, *_: Value) -> Act:
    committee = get_product(ctx.view, loans.get_loan(ctx.view, loan).product).committee
    return Act(DutyKind.LOAN_CORRECTION, (_get_borrower(ctx, loan),), checkers=(committee,))


def _reverse(ctx: Context, loan: int, event: int) -> Act:
    act, entry = _correct_loan(ctx, loan), loans.EVENTS.get(ctx.view, loans.EVENTS.key(loan, event))
    if entry is None:
        return act
    is_recent = ctx.environment.day - entry.day <= RECENT_DAYS
    parties = tuple(dict.fromkeys((*act.parties, entry.payer)))
    return replace(act, parties=parties, least_step=Step.ONE if is_recent else Step.BOARD)


def _value_collateral(ctx: Context, loan: int, piece: int, *_: Value) -> Act:
    borrower = get_member(ctx.view, get_case(ctx.view, loan).borrower).account
    parties = dict.fromkeys((borrower, get_collateral(ctx.view, loan, piece).owner))
    return Act(DutyKind.REVIEW, tuple(parties), checkers=(VALUER,))


def _record_patronage(*_: object) -> Act:
    """Name no parties: a list names most members, officers included, and the members vote on the result."""
    return Act(DutyKind.REVIEW, checkers=(RECORDER, TREASURER))


# --- members


def _admit_one(ctx: Context, member: int) -> Act:
    return Act(DutyKind.ADMISSION, (get_member(ctx.view, member).account,), counted_for=ctx.actor)


def _attest_kyc(ctx: Context, member: int, *_: Value) -> Act:
    row = get_member(ctx.view, member)
    if ctx.actor is None or not has_role(ctx.view, ctx.actor, REGISTRAR, ctx.environment.waited):
        return Act(DutyKind.RESOLUTION, (row.account,))  # the board, in place of a registrar
    if row.tag and ControlsRules.of(ctx).checked_records:
        return Act(DutyKind.CONTACT_CHANGE, (row.account,))  # It replaces an earlier verification.
    return _admit_one(ctx, member) if row.status == MemberStatus.APPLICANT else Act(DutyKind.ROUTINE)


def _admit(ctx: Context, member: int) -> Act:
    """Count a director's admission only where no registrar's verification of identity has been counted."""
    rules = members.RULES.get(ctx.view, members.RULES.key())
    return Act(DutyKind.ROUTINE) if rules is not None and rules.kyc_level else _admit_one(ctx, member)


def _decline(ctx: Context, member: int) -> Act | None:
    account = get_member(ctx.view, member).account
    return None if account == ctx.actor else Act(DutyKind.REVIEW, (account,), checkers=(REGISTRAR,))


def _report_death(ctx: Context, member: int, _document: bytes) -> Act:
    account = get_member(ctx.view, member).account
    least = Step.BOARD if Officers(ctx.view).is_elected(account) else Step.ONE
    return Act(DutyKind.MEMBER_STATUS, (account,), counted_for=_WHOLE_COOP, least_step=least, may_object=True)


def _suspend(ctx: Context, member: int, _document: bytes) -> Act:
    account = get_member(ctx.view, member).account
    if Officers(ctx.view).is_elected(account):
        fail(ControlsError.FOR_MEMBERS, "controls.elected", None, account)  # it would end the elected role
    return Act(
        DutyKind.MEMBER_STATUS, (account,), counted_for=_WHOLE_COOP, least_step=Step.BOARD, has_waited=True
    )


def _grant_role(_ctx: Context, holder: Address, role: str, _term: int) -> Act:
    if role in ELECTED:
        fail(ControlsError.FOR_MEMBERS, "controls.elected", None, role)
    return Act(DutyKind.APPOINTMENT, (holder,))


def _revoke_role(ctx: Context, holder: Address, role: str) -> Act | None:
    if holder == ctx.actor:
        return None
    if role in ELECTED:
        fail(ControlsError.FOR_MEMBERS, "controls.elected", None, role)
    return Act(DutyKind.RESOLUTION, (holder,))


def _recover(ctx: Context, account: Address, *_: Value) -> Act:
    """Leave an ordinary member's account to the two directors whom `recovery` asks for.

    New keys for the account of a deceased member could refute the death, so they need what an executor needs.
    """
    number = members.find_by_account(ctx.view, account)
    is_deceased = number is not None and get_member(ctx.view, number).status == MemberStatus.DECEASED
    if is_deceased or Officers(ctx.view).is_officer(account):
        return Act(DutyKind.RESOLUTION, (account,))
    return Act(DutyKind.ROUTINE)


def _stop(ctx: Context, officer: Address, is_permanent: bool) -> Act:
    officers, maker = Officers(ctx.view), ctx.actor
    is_overseer = officers.is_elected(officer) or officer in officers.list_holders(AUDITOR)
    is_manager = (
        maker is not None and MANAGER in officers.roles.get(maker, ()) and not officers.is_elected(maker)
    )
    if is_overseer and is_manager and ControlsRules.of(ctx).imprest_limits:
        fail(Code.ROLE, "controls.stop_of_overseer", BOARD, maker)
    duty = DutyKind.ELECTED_STOP if officers.is_elected(officer) else DutyKind.STAFF_STOP
    return Act(DutyKind.RESOLUTION if is_permanent else duty, (officer,))


# --- what the board may not decide


def _until_hand_over(ctx: Context, *_: Value) -> Act:
    if Officers(ctx.view).state.is_handed_over:
        fail(ControlsError.FOR_MEMBERS, "controls.handed_over")
    return Act(DutyKind.RESOLUTION)


def _set_parameter(ctx: Context, name: str, value: int, _from_height: int) -> Act:
    return _until_hand_over(ctx) if name == BOOKS_PUBLIC.name and value else Act(DutyKind.RESOLUTION)


def _upgrade(_ctx: Context, contract: int, version: int, *_: Value) -> Act:
    if (contract, version) == (ID, RETIRED):
        fail(ControlsError.FOR_MEMBERS, "controls.retirement")
    return Act(DutyKind.RESOLUTION)


def _pause(_ctx: Context, contract: int, method: int, _seconds: int) -> Act:
    """Refuse to pause what members need in order to vote and to elect."""
    if contract == VOTING_ID or (contract, method) == (grant_role.contract, grant_role.id):
        fail(ControlsError.FOR_MEMBERS, "controls.voting")
    return Act(DutyKind.RESOLUTION)


TABLE: Final[dict[str, Control]] = {
    "assets.cash_in": Control(DutyKind.CASH_IN, describe_cash_in, (CASHIER,)),
    "assets.confirm_cash": Control(DutyKind.ROUTINE, _confirm_cash, (CASHIER,)),
    "assets.settle": Control(DutyKind.ROUTINE, _bank_cash, (CUSTODIAN,)),
    "assets.draw": Control(DutyKind.ROUTINE, _move_cash, (CASHIER,)),
    "assets.attest": _alone(CUSTODIAN),
    "assets.freeze": Control(DutyKind.ROUTINE, describe_freeze),
    "assets.lift_freeze": Control(DutyKind.RESOLUTION, describe_lifting),
    "assets.set_cashier": Control(DutyKind.APPOINTMENT, _set_cashier, (BOARD,)),
    "treasury.approve": Control(DutyKind.PAYMENT, _approve_payment, (TREASURER,)),
    "treasury.approve_booking": Control(DutyKind.JOURNAL_ENTRY, _approve_booking, (TREASURER,)),
    "treasury.open_stream": Control(DutyKind.STREAM),
    "treasury.stop_stream": _alone(),
    "lending.approve": Control(DutyKind.LOAN_APPROVAL, _approve_loan, (COMMITTEE,)),
    "lending.decide": Control(DutyKind.ROUTINE, _decide_loan),
    "lending.accept": Control(DutyKind.ROUTINE, _accept_loan),
    "lending.waive": Control(DutyKind.WAIVER, _waive),
    "lending.reverse": Control(DutyKind.LOAN_CORRECTION, _reverse),
    "lending.backdate": Control(DutyKind.LOAN_CORRECTION, _correct_loan),
    "lending.reschedule": Control(DutyKind.LOAN_CORRECTION, _correct_loan, (COMMITTEE,)),
    "security.value": Control(DutyKind.REVIEW, _value_collateral),
    "surplus.note": Control(DutyKind.REVIEW, _record_patronage),
    "members.attest_kyc": Control(DutyKind.ADMISSION, _attest_kyc),
    "members.admit": Control(DutyKind.ADMISSION, _admit),
    "members.decline": Control(DutyKind.REVIEW, _decline, (BOARD,)),
    "members.report_death": Control(DutyKind.MEMBER_STATUS, _report_death),
    "members.suspend": Control(DutyKind.MEMBER_STATUS, _suspend),
    "members.grant_role": Control(DutyKind.APPOINTMENT, _grant_role, (BOARD,)),
    "members.revoke_role": Control(DutyKind.RESOLUTION, _revoke_role, (BOARD,)),
    "recovery.attest": Control(DutyKind.ROUTINE, _recover),
    "recovery.confirm": _alone(),
    "controls.stop": Control(DutyKind.STAFF_STOP, _stop),
    "opening.begin": Control(DutyKind.RESOLUTION, _until_hand_over),
    "opening.begin_with_offices": Control(DutyKind.RESOLUTION, _until_hand_over),
    "registry.set_parameter": Control(DutyKind.RESOLUTION, _set_parameter),
    "registry.upgrade": Control(DutyKind.RESOLUTION, _upgrade),
    "registry.pause": Control(DutyKind.RESOLUTION, _pause),
    "bridge.settle": Control(
        DutyKind.ROUTINE
    ),  # the module asks for two treasurers, and neither may be the payee
}

UNGATED: Final[dict[str, tuple[str, ...]]] = {
    "treasury.request": (TREASURER, BOARD),
    "treasury.book": (TREASURER, BOARD),
    "treasury.book_dated": (TREASURER, BOARD),
    "treasury.reject": (TREASURER, BOARD),
    "treasury.reject_booking": (TREASURER, BOARD),
    "lending.reject": (COMMITTEE,),
    "members.cancel_role": (SUPERVISORS,),
    "voting.veto": (SUPERVISORS,),
    "voting.be_clerk": (SUPERVISORS,),
    "multisig.cancel": (SUPERVISORS,),
    "controls.reject": (SUPERVISORS,),
    "audit.end": (SUPERVISORS,),
    "audit.raise": (SUPERVISORS, AUDITOR),
    "audit.answer": (TREASURER, BOARD),
    "audit.settle": (SUPERVISORS, AUDITOR),
}
"""Methods that check a role themselves and only start, answer or stop something, with the usual roles for
each.

One holder calls them alone, so they need no gate.
"""
