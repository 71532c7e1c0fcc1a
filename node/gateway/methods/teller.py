"""RPC methods of the counter: where a member's cash can go, the receipts of a till, and claims on members."""

from collections.abc import Iterator, Sequence
from itertools import islice
from typing import Annotated, Any, Final, Literal

import msgspec

from node.backoffice.controls.queue import is_overseer
from node.backoffice.counter.receipts import find_kind
from node.backoffice.loan_standing import open_loan
from node.client.json_values import parse_network_address
from node.common.i18n.message import _
from node.common.rpc_errors import RpcFailure
from node.gateway.dispatch import Method
from node.gateway.method_access import ANY_OFFICE, Access
from node.gateway.methods.books import Day, parse_day
from node.gateway.methods.param_types import AddressParam, Number, Params
from node.gateway.permissions.offices import ACCOUNTING, AUDITOR, CASHIER, MANAGER
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.allocation import Part, Target, is_target
from protocol.contracts.assets import receipts
from protocol.contracts.assets.receipts import ReceiptId, ReceiptState
from protocol.contracts.assets.rules import AssetsRules
from protocol.contracts.controls.officers import Officers
from protocol.contracts.lending import records as loans
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.member_claims import DEBTORS, count_claim
from protocol.contracts.members.records import find_by_account, find_member
from protocol.contracts.savings import records as savings
from protocol.contracts.shares.records import CLASSES
from protocol.contracts.teller.records import ID, REVERSALS, SPLITS, find_debit, get_value_day
from protocol.contracts.tills import is_cashier
from protocol.contracts.treasury.records import TREASURER
from protocol.contracts.versions import get_versions
from protocol.money import compute_day, days_from_date
from protocol.types import Address
from protocol.vm.view import View

PAGE_ITEMS: Final = 200
TARGET_NAMES: Final = {
    Target.LOAN: "loan",
    Target.SAVINGS: "savings",
    Target.SHARES: "shares",
    Target.CURRENT_ACCOUNT: "current",
    Target.CLAIM: "claim",
    Target.CHARGES: "charges",
}


class CustomerParams(Params):
    """A teller, the number that a member says at the counter, and a currency."""

    officer: AddressParam
    member: Number
    asset: Number = 1


class ReceiptsParams(Params):
    """An officer, a till, and which of its receipts: by default those of today."""

    officer: AddressParam
    teller: AddressParam
    asset: Number = 1
    day: Day | None = None
    slip: Annotated[str, msgspec.Meta(min_length=1, max_length=64)] | None = None
    receipt: Number | None = None
    after: Annotated[int, msgspec.Meta(ge=0, lt=1 << 32)] = 0
    all_kinds: bool = False


class ClaimsParams(Params):
    """An officer, a currency, and the last account of the page before."""

    officer: AddressParam
    asset: Number = 1
    after: AddressParam | None = None


class DepositTarget(Form):
    """A loan, savings account or class of shares that takes cash. Only a running loan has a `due` amount."""

    target: Literal["loan", "savings", "shares"]
    number: int
    name: str
    due: str | None = None


class Customer(Form):
    """A member as a teller sees them before a deposit: no balances, but what is due and what is `owed`.

    `joinedDay` is 0 for an applicant. `owed` is for reversed payments. Until the co-op has adopted the
    contract `teller`, `canSplit` is false and deposits go by `assets.cash_in`.
    """

    member: int
    address: str
    kyc_commit: str
    joined_day: int
    owed: str
    can_split: bool
    targets: list[DepositTarget]


class DepositMove(Form):
    """Where some of a deposit went: loan, savings, shares, current, claim or charges."""

    target: str
    number: int
    amount: str


class TillReceipt(Form):
    """A receipt, which is pending, credited, refunded or reversed. `reason` is that of its reversal.

    Its `kind` is deposit, withdrawal or transfer. `valueDay` is the day of a paper slip, or else `day`.
    """

    receipt: int
    member: str
    member_number: int | None
    amount: str
    slip: str
    day: int
    state: str
    hold: int
    moves: list[DepositMove]
    reason: str | None
    kind: str
    value_day: int


class TillReceipts(Form):
    """Receipts by number; ask again after `next`."""

    items: list[TillReceipt]
    next: int | None


class MemberClaim(Form):
    """What somebody owes for reversed deposits."""

    address: str
    member: int | None
    owed: str


class MemberClaims(Form):
    """Ask again after `next`, also when there are no items."""

    items: list[MemberClaim]
    next: str | None


def can_split(view: View) -> bool:
    """Return whether the chain runs all that a split deposit needs."""
    versions = dict(get_versions(view))
    has_receipts = AssetsRules.among(versions).receipts
    return ID in versions and has_receipts and LendingRules.among(versions).early_money_waits


async def get_customer(call: Call, params: CustomerParams) -> Customer:
    """Show a teller whom a member number names, and where that member's cash can go."""
    with call.view() as view:
        if not is_cashier(view, parse_network_address(params.officer, call.facts.hrp)):
            raise RpcFailure("rpc.not_yours", method="teller_getCustomer")
        found = find_member(view, params.member)
        if found is None:
            raise RpcFailure("members.unknown_member", rule="members.member", limit="-", actual=params.member)
        is_split = can_split(view)
        return Customer.of(
            found,
            member=params.member,
            address=call.name(found.account),
            owed=count_claim(view, found.account, params.asset),
            can_split=is_split,
            targets=list(_list_targets(view, params.member, params.asset, _find_today(call)))
            if is_split
            else [],
        )


def _list_targets(view: View, member: int, asset: int, today: int) -> Iterator[DepositTarget]:
    def takes_cash(target: int, number: int) -> bool:
        return is_target(view, member, asset, Part(target, number, 1))

    for __, number in loans.LOANS.scan_index(view, loans.BY_MEMBER, member):
        if takes_cash(Target.LOAN, number):
            loan = loans.get_loan(view, number)
            product, due = get_product(view, loan.product), None
            if loan.status == loans.LoanStatus.ACTIVE:
                due = str(open_loan(view, number, today).count_due())
            yield DepositTarget("loan", number, product.name, due)
    for __, number in savings.ACCOUNTS.scan_index(view, savings.BY_MEMBER, member):
        if takes_cash(Target.SAVINGS, number):
            name = savings.get_product(view, savings.get_savings(view, number).product).name
            yield DepositTarget("savings", number, name)
    for key, row in CLASSES.scan(view):
        if row.asset == asset:
            yield DepositTarget("shares", CLASSES.parts(key)[0], row.name)


async def list_receipts(call: Call, params: ReceiptsParams) -> TillReceipts:
    """List receipts of a till, to its own teller and to those who check tills."""
    officer = parse_network_address(params.officer, call.facts.hrp)
    teller = parse_network_address(params.teller, call.facts.hrp)
    with call.view() as view:
        if officer != teller and not checks_tills(view, officer):
            raise RpcFailure("rpc.not_yours", method="teller_listReceipts")
        numbers = [number for number in _select(call, view, teller, params) if number > params.after]
        if not params.all_kinds:
            numbers = [n for n in numbers if find_debit(view, ReceiptId(teller, params.asset, n)) is None]
        page = [_show(call, view, ReceiptId(teller, params.asset, n)) for n in numbers[:PAGE_ITEMS]]
    return TillReceipts(page, page[-1].receipt if len(numbers) > PAGE_ITEMS else None)


def _select(call: Call, view: View, teller: Address, params: ReceiptsParams) -> Sequence[int]:
    if [params.day, params.slip, params.receipt].count(None) < 2:
        raise RpcFailure("rpc.bad_params", detail=_("give only one of day, slip and receipt"))
    if params.receipt is not None:
        is_issued = receipts.has_receipt(view, ReceiptId(teller, params.asset, params.receipt))
        return [params.receipt] if is_issued else []
    if params.slip is not None:
        slip = receipts.fold_slip(params.slip.encode())
        fits = len(slip) == receipts.SLIP_BYTES
        found = receipts.list_indexed(view, receipts.BY_SLIP, slip, teller, params.asset) if fits else ()
        return [one.receipt for one in found]
    date = None if params.day is None else parse_day(params.day)
    day = _find_today(call) if date is None else days_from_date(date.year, date.month, date.day)
    return receipts.list_receipts(view, teller, params.asset, day)


def _show(call: Call, view: View, receipt: ReceiptId) -> TillReceipt:
    row = receipts.get_receipt(view, receipt)
    split, reversal = SPLITS.get(view, receipt.key_in(SPLITS)), REVERSALS.get(view, receipt.key_in(REVERSALS))
    return TillReceipt.of(
        row,
        receipt=receipt.receipt,
        member=call.name(row.member),
        member_number=find_by_account(view, row.member),
        state=ReceiptState.words()[row.state],
        moves=[
            DepositMove.of(one, target=TARGET_NAMES[one.target]) for one in (split.moves if split else ())
        ],
        reason=reversal and reversal.reason,
        kind=find_kind(view, receipt),
        value_day=get_value_day(view, receipt, row),
    )


async def list_claims(call: Call, params: ClaimsParams) -> MemberClaims:
    """List who still owes something for a reversed deposit."""
    after = () if params.after is None else (parse_network_address(params.after, call.facts.hrp),)
    with call.view() as view:
        if not checks_tills(view, parse_network_address(params.officer, call.facts.hrp)):
            raise RpcFailure("rpc.not_yours", method="teller_listClaims")
        start = DEBTORS.key(params.asset, *after) + b"\0" if after else None
        rows = islice(DEBTORS.scan(view, params.asset, start=start), PAGE_ITEMS)
        accounts = [DEBTORS.parts(key)[1] for key, __ in rows]
        items = [
            MemberClaim(call.name(account), find_by_account(view, account), str(owed))
            for account in accounts
            if (owed := count_claim(view, account, params.asset))
        ]
    return MemberClaims(items, call.name(accounts[-1]) if len(accounts) == PAGE_ITEMS else None)


def checks_tills(view: View, account: Address) -> bool:
    """Return whether an account may read every till: that of a treasurer, the manager or an overseer."""
    officers = Officers(view)
    return account in officers.list_holders(TREASURER, MANAGER) or is_overseer(officers, account)


def _find_today(call: Call) -> int:
    return compute_day(call.now(), call.facts.genesis.utc_offset_seconds)


_TILL_CHECKERS: Final = (AUDITOR, *ACCOUNTING)
METHODS: tuple[Method[Any], ...] = (
    Method(
        "teller_getCustomer",
        CustomerParams,
        Customer,
        "Whom a member number names, and where their cash can go, for tellers.",
        get_customer,
        ("members.unknown_member",),
        access=Access(offices=(ANY_OFFICE,), names_officer=True, if_books_public=True),
    ),
    Method(
        "teller_listReceipts",
        ReceiptsParams,
        TillReceipts,
        "The cash deposits of a till, for its teller, treasurers, directors, supervisors and auditors.",
        list_receipts,
        access=Access(
            offices=(CASHIER, *_TILL_CHECKERS),
            names_officer=True,
            list_shown=lambda page: [one.member_number for one in page.items],
            if_books_public=True,
        ),
        param_texts={
            "teller": "whose till it is",
            "day": "only the receipts of this day, in the co-op's calendar",
            "slip": "only the receipt with this slip number, in any case",
            "receipt": "only the receipt with this number",
            "allKinds": "also the receipts of withdrawals and transfers",
        },
    ),
    Method(
        "teller_listClaims",
        ClaimsParams,
        MemberClaims,
        "What members owe for reversed deposits, for treasurers, directors, supervisors and auditors.",
        list_claims,
        access=Access(
            offices=_TILL_CHECKERS,
            names_officer=True,
            list_shown=lambda page: [one.member for one in page.items],
            if_books_public=True,
        ),
    ),
)
