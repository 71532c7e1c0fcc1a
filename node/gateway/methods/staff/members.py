"""The screen Members: all that staff see of one member, in one call."""

from typing import Any

from node.backoffice.controls.open_requests import list_about_member
from node.backoffice.counter.accounts import (
    Holder,
    MemberAccount,
    list_accounts,
    list_guarantees,
    list_loans,
)
from node.backoffice.counter.transactions import list_recent
from node.backoffice.reminders.estates import find_executor
from node.gateway.dispatch import Method
from node.gateway.method_access import Access, Log
from node.gateway.methods.directory import DirectoryRecord, DirectoryRecordParams, get_record
from node.gateway.methods.due import make_moment
from node.gateway.methods.officers import Cash, list_cash
from node.gateway.methods.param_types import Number, Params
from node.gateway.methods.staff.till import OpenRequest, TransactionLine, show_line, show_notices
from node.gateway.methods.statements import LoanStanding, find_holder, find_today, open_books
from node.gateway.permissions import engagements
from node.gateway.permissions.offices import REGISTRAR, STAFF
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.activity import is_dormant
from protocol.contracts.charging.owed import sum_owed
from protocol.contracts.ledger.accounts import get_account
from protocol.contracts.member_claims import count_claim
from protocol.contracts.members.records import RULES, Member, MemberStatus, find_by_account, get_member
from protocol.contracts.shares.records import CLASSES
from protocol.vm.view import View


class MemberParams(Params):
    """A member, and a currency."""

    member: Number
    asset: Number = 1


class FileAccount(Form):
    """The current account, a savings account, or the shares of one class.

    `available` can be withdrawn today. `rates` are ppm a year for each band, `matures` is the day on which a
    term deposit ends or 0, and `locked` is held for guarantees, own loans and reversals. `underLien`
    is not available either, but can repay the debt for which it is held.
    """

    kind: str
    number: int
    name: str
    balance: str
    available: str
    rates: list[int]
    notice_days: int
    matures: int
    locked: str
    is_kept_until_exit: bool
    shares: int
    par: str
    under_lien: str


class FileGuarantee(Form):
    """A guarantee that the member has given or received; `held` is what it locks now."""

    loan: int
    borrower: int
    guarantor: int
    amount: str
    held: str
    is_active: bool


class FileAdmission(Form):
    """What an applicant has yet to pay: the `fee`, and `sharesDue` for so many `shares` of a class.

    `kycLevel` is the level that admission asks for. With `byItself` it needs no decision of the board.
    """

    fee: str
    shares: int
    shares_due: str
    share_class: int
    kyc_level: int
    by_itself: bool


class MemberFile(Form):
    """A member's record, status, accounts, loans, guarantees, pending cash and recent transactions.

    `until` is the end of a probation or suspension, or the report of a death while the estate is not open.
    `owed` is for reversed deposits. `admission` is null unless the member is an applicant. `executor` is
    the member who acts for an open estate.
    """

    member: int
    address: str
    record: DirectoryRecord
    status: str
    joined_day: int
    until: int
    estate_from: int
    executor: int | None
    is_verified: bool
    kyc_until: int
    is_dormant: bool
    admission: FileAdmission | None
    owed: str
    owed_charges: str
    accounts: list[FileAccount]
    loans: list[LoanStanding]
    guarantees: list[FileGuarantee]
    pending: list[Cash]
    requests: list[OpenRequest]
    transactions: list[TransactionLine]


async def get_file(call: Call, params: MemberParams) -> MemberFile:
    """Return a member's file. Cost: that member's own rows, however many members there are."""
    with call.view() as view:
        holder, today = find_holder(view, params.member, params.asset), find_today(call)
    record = await get_record(call, DirectoryRecordParams(member=params.member))
    with call.view() as view:
        row, books = get_member(view, params.member), open_books(call, view)
        accounts, loans = list_accounts(view, holder, today), list_loans(view, holder, today)
        executor = find_executor(view, row.account)
        return MemberFile.of(
            row,
            member=params.member,
            address=call.name(row.account),
            record=record,
            executor=executor and find_by_account(view, executor),
            status=MemberStatus.words()[row.status],
            is_verified=row.kyc_level > 0 and row.kyc_until >= today,
            is_dormant=is_dormant(view, row.account, call.now()),
            admission=_show_admission(view, row),
            owed=count_claim(view, row.account, params.asset),
            owed_charges=sum_owed(view, row.account, params.asset, today),
            accounts=list(map(_show_account, accounts)),
            loans=list(map(LoanStanding.of, loans)),
            guarantees=list(map(FileGuarantee.of, list_guarantees(view, holder, loans))),
            pending=_list_pending(call, view, holder),
            requests=show_notices(call, list_about_member(make_moment(call, view), row.account)),
            transactions=[show_line(call, books, line) for line in list_recent(books, holder, accounts)],
        )


def _show_account(account: MemberAccount) -> FileAccount:
    return FileAccount.of(account, rates=list(account.rates))


def _list_pending(call: Call, view: View, holder: Holder) -> list[Cash]:
    current = get_account(view, holder.current_key)
    if current is None or not (current.debits_pending or current.credits_pending):
        return []
    return [one for one in list_cash(call, view, holder.asset) if one.member == call.name(holder.account)]


def _show_admission(view: View, row: Member) -> FileAdmission | None:
    rules = RULES.get(view, RULES.key())
    if row.status != MemberStatus.APPLICANT or rules is None:
        return None
    classes = [(CLASSES.parts(key)[0], one.par) for key, one in CLASSES.scan(view) if one.membership]
    number, par = classes[0] if classes else (0, 0)
    shares = -(-max(0, rules.shares - row.shares_paid) // par) if par else 0
    fee = max(0, rules.entry_fee - row.fee_paid)
    return FileAdmission(str(fee), shares, str(shares * par), number, rules.kyc_level, rules.by_itself)


METHODS: tuple[Method[Any], ...] = (
    Method(
        "staff_getMember",
        MemberParams,
        MemberFile,
        "A member's record, status, accounts, loans, guarantees and recent transactions, for staff.",
        get_file,
        ("members.unknown_member",),
        access=Access(offices=STAFF, auditor=engagements.MEMBER_FILE),
    ),
    Method(
        "staff_exportMember",
        MemberParams,
        MemberFile,
        "The same for a registrar's data export, which the access log always records.",
        get_file,
        ("members.unknown_member",),
        access=Access(offices=(REGISTRAR,), log=Log.ALWAYS),
    ),
)
