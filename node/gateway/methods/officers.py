"""RPC methods for officers: pending work and cash. Of other members they see only that work."""

import asyncio
from collections import Counter
from collections.abc import Iterator
from itertools import islice
from typing import Annotated, Any, Final, TypeVar

import msgspec

from node.backoffice.directory.details import shorten_name
from node.backoffice.reminders.officers import may_decide
from node.backoffice.reminders.standing import judge_spending
from node.client.json_values import parse_network_address, record_json, to_hex
from node.common.rpc_errors import RpcFailure
from node.gateway import pending_items
from node.gateway.dispatch import Method
from node.gateway.method_access import ANY_OFFICE, Access
from node.gateway.methods.contracts import read_query
from node.gateway.methods.directory import DirectoryName, list_named
from node.gateway.methods.due import make_moment
from node.gateway.methods.loan import find_security
from node.gateway.methods.loan_appraisal import AppraisalForm, show_appraisal
from node.gateway.methods.param_types import AddressParam, HeightParam, Number, Params
from node.gateway.methods.teller import can_split
from node.gateway.permissions import owners
from node.gateway.permissions.callers import find_viewer
from node.gateway.permissions.common import ACCOUNT_HOLDERS
from node.gateway.schemas import Form
from node.gateway.service import Call
from node.wallet.activation import DESK
from protocol.chain.transaction import decode_signed
from protocol.contracts import auth, recovery
from protocol.contracts.assets.cash import compute_float
from protocol.contracts.assets.deposits import compute_ref
from protocol.contracts.assets.queries import query_cashier
from protocol.contracts.assets.receipts import PENDING, get_receipt, list_indexed
from protocol.contracts.assets.records import AUDITOR, CASHIERS, get_cashier
from protocol.contracts.assets.records import ID as ASSETS_ID
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.records import Source
from protocol.contracts.controls.treasury_items import TreasuryItem
from protocol.contracts.ledger.accounts import HOLD_DUE, HOLDS, AccountName, account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.holds import get_hold
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.records import APPROVALS, get_loan
from protocol.contracts.members.records import (
    BOARD,
    MEMBERS,
    find_by_account,
    find_member,
    get_member,
)
from protocol.contracts.treasury.queries import query_waiting
from protocol.contracts.treasury.records import PaymentState, get_fund, get_line
from protocol.errors import CallFailed
from protocol.money import compute_day
from protocol.types import Address
from protocol.vm.view import StateReader, View

TASKS_MAX: Final = 50
"""Items of one list in an answer."""
DEPOSIT_GAS: Final = 4_000
"""What a cash deposit to a current account uses, rounded up."""
AUDITED_TXS_MAX: Final = 50
"""Newest transactions of an account in which an audit looks who stood beside it."""

T = TypeVar("T")


class AssetParams(Params):
    """A currency."""

    asset: Number = 1


class WorkParams(Params):
    """An officer, a currency, and where the pages of the lists begin."""

    officer: AddressParam
    asset: Number = 1
    skip: Annotated[int, msgspec.Meta(ge=0, lt=1 << 31)] = 0


class MemberNumberParams(Params):
    """An officer, and the number that a member says at the counter."""

    officer: AddressParam
    member: Number


class AuditParams(Params):
    """An auditor or one of the board, and the last member of the page before."""

    officer: AddressParam
    after: Annotated[int, msgspec.Meta(ge=0, lt=1 << 31)] = 0


class CashParams(Params):
    """A teller or a member, a currency, and the last hold of the page before."""

    address: AddressParam
    asset: Number = 1
    after: HeightParam = 0


class Cash(Form):
    """Cash in that waits for a second teller, or cash out that waits for its own.

    A deposit with a `receipt` number never lapses, and its `expires` is 0.
    """

    hold: int
    member: str
    member_number: int | None
    cashier: str
    amount: str
    is_in: bool
    ref: str
    expires: int
    receipt: int | None = None


class CashPage(Form):
    """Cash that waits, oldest first; ask again after `next`."""

    items: list[Cash]
    next: int | None


class Cashiers(Form):
    """Addresses; `tellers` are the same, each with a member number and a short name such as "Amani K."."""

    items: list[str]
    tellers: list[DirectoryName]


class Person(Form):
    """A membership and its account."""

    member: int | None
    address: str


class Registered(Person):
    """A member, with the commitment by which a desk finds name and papers in its register."""

    kyc_commit: str


class Served(Person):
    """A member who has acted so many `times`, always beside one `officer`."""

    officer: str
    times: int


class ServedPage(Form):
    """Ask again after `next`, also when there are no items."""

    items: list[Served]
    next: int | None


class Applicant(Person):
    """How far somebody has come with admission."""

    kyc_level: int
    fee_paid: str
    shares_paid: str


class Application(Person):
    """A loan that waits for its committee; `service` is what a year's instalments take.

    It has no `appraisal` if the product cannot make a schedule for it today.
    """

    loan: int
    principal: str
    rows: int
    purpose: str
    income: str
    service: str
    cover: str
    guarantors: int
    approvals: int
    needed: int
    has_approved: bool
    appraisal: AppraisalForm | None = None


class Payment(Person):
    """A payment of the treasury to somebody, which waits for approvals; `line` names its budget line."""

    payment: int
    line: str
    amount: str
    approvals: int
    needed: int
    has_approved: bool


class Recovery(Person):
    """A recovery that waits for a second member of the board."""

    begun_by: str
    ready_at: int


class Headroom(Form):
    """How much more cash a teller can take in today, and before banking; and their free gas.

    `deposits` estimates how many deposits that gas covers, not counting what refills meanwhile.
    """

    today: str
    in_till: str
    free_gas: int
    deposits: int


class Work(Form):
    """What waits for an officer; `till` is as `assets_cashier` tells it.

    `cash` is what this teller can confirm, and `ownPending` their own deposits that wait for a second count.
    `canSplit` says whether the contract `teller` takes and confirms deposits. The cash is listed whole.
    While another list has more, `next` is the `skip` of the next page.
    """

    roles: list[str]
    till: Any
    cash: list[Cash]
    applicants: list[Applicant]
    loans: list[Application]
    payments: list[Payment]
    recoveries: list[Recovery]
    headroom: Headroom | None = None
    own_pending: list[Cash] = msgspec.field(default_factory=list)
    can_split: bool = False
    applicant_count: int = 0
    next: int | None = None


async def get_work(call: Call, params: WorkParams) -> Work:
    """List what waits for the offices that an account holds. Off duty, it gets only its roles and till."""
    sees_others = find_viewer(call) is None
    officer, asset = parse_network_address(params.officer, call.facts.hrp), params.asset
    # The newest state, whatever the height of the body: the waiting room only goes forward.
    with call.store.view() as state:
        view = View(state)
        roles = list(auth.list_roles(view, officer))
        work = Work(roles, None, [], [], [], [], [])
        if (officer, asset) in _list_cashiers(view):
            work.till = record_json(
                read_query(call, state, query_cashier.question(officer, asset)), call.facts.hrp
            )
            work.headroom = compute_headroom(call, view, officer, asset)
            work.can_split = can_split(view)
        if not sees_others:
            return work
        if work.till is not None:
            waiting, name = list_cash(call, view, asset), call.name(officer)
            work.cash = [one for one in waiting if one.is_in != (one.cashier == name)]
            work.own_pending = [one for one in waiting if one.is_in and one.cashier == name]

        def take_page(items: Iterator[T]) -> list[T]:
            page = list(islice(items, params.skip, params.skip + TASKS_MAX + 1))
            if len(page) > TASKS_MAX:
                work.next = params.skip + TASKS_MAX
            return page[:TASKS_MAX]

        if auth.REGISTRAR in roles or BOARD in roles:
            work.applicants = take_page(list_applicants(call, view))
            work.applicant_count = len(pending_items.list_applicants(call.store, view))
        if BOARD in roles:
            work.recoveries = take_page(_list_recoveries(call, view))
        if roles:
            work.loans = take_page(_list_applications(call, view, officer, asset))
            work.payments = take_page(_list_payments(call, state, officer, asset))
    return work


def _list_members(work: Work) -> Iterator[int | None]:
    yield from (one.member_number for one in (*work.cash, *work.own_pending))
    yield from (one.member for one in (*work.applicants, *work.loans, *work.payments, *work.recoveries))


def compute_headroom(call: Call, view: View, cashier: Address, asset: int) -> Headroom:
    """Compute how much more a teller can take in."""
    limits, now = get_cashier(view, cashier, asset), call.now()
    taken = limits.cashed_in if limits.day == compute_day(now, call.facts.genesis.utc_offset_seconds) else 0
    held = compute_float(view, account_key(cashier, Chart.CASH, asset))
    account = auth.ACCOUNT.peek(view, auth.ACCOUNT.key(cashier))
    assert account is not None, "a teller has an account"
    gas = auth.available_gas(view, cashier, account, now)
    today, in_till = max(0, limits.daily_limit - taken), max(0, limits.float_limit - held)
    return Headroom(str(today), str(in_till), gas, gas // DEPOSIT_GAS)


async def get_person(call: Call, params: MemberNumberParams) -> Registered:
    """Return the account of a member, to who serves members."""
    officer = parse_network_address(params.officer, call.facts.hrp)
    with call.view() as view:
        serves = any(auth.holds_role(view, officer, role) for role in (DESK, auth.REGISTRAR, BOARD))
        if not serves and officer not in (*dict(_list_cashiers(view)), *Officers(view).founders):
            raise RpcFailure("rpc.not_yours", method="desk_findMember")
        found = find_member(view, params.member)
    if found is None:
        raise RpcFailure("members.unknown_member", rule="members.member", limit="-", actual=params.member)
    return Registered(params.member, call.name(found.account), to_hex(found.kyc_commit))


async def list_served(call: Call, params: AuditParams) -> ServedPage:
    """List who acts at one desk alone: that officer has seen their codes, and could act without them."""
    auditor, items = parse_network_address(params.officer, call.facts.hrp), []
    with call.view() as view:
        if not any(auth.holds_role(view, auditor, role) for role in (AUDITOR, BOARD)):
            raise RpcFailure("rpc.not_yours", method="desk_listServed")
        rows = islice(MEMBERS.scan(view, start=MEMBERS.key(params.after) + b"\0"), TASKS_MAX)
        accounts = {int(MEMBERS.parts(key)[0]): row.account for key, row in rows}
    for number, account in accounts.items():
        companions = list(_list_companions(call, account))
        # Witnesses may have signed some of these transactions, but none was made without this officer.
        for officer, times in Counter(actor for actors in companions for actor in actors).items():
            if times == len(companions) and (officer,) in companions:
                items.append(Served(number, call.name(account), call.name(officer), times))
        await asyncio.sleep(0)
    return ServedPage(items, max(accounts) if len(accounts) == TASKS_MAX else None)


async def get_waiting(call: Call, params: CashParams) -> CashPage:
    """List the cash that waits at a teller's counter, or for a member."""
    sees_others = find_viewer(call) is None
    address = call.name(parse_network_address(params.address, call.facts.hrp))
    with call.view() as view:
        found = [
            one
            for one in list_cash(call, view, params.asset)
            if (address == one.member or (sees_others and address == one.cashier)) and one.hold > params.after
        ]
    return CashPage(found[:TASKS_MAX], found[TASKS_MAX - 1].hold if len(found) > TASKS_MAX else None)


async def get_cashiers(call: Call, params: AssetParams) -> Cashiers:
    """List who gives cash."""
    with call.view() as view:
        accounts = [one for one, asset in _list_cashiers(view) if asset == params.asset]
    tellers = list_named(call, accounts)
    for teller in tellers:
        teller.name = teller.name and shorten_name(teller.name)
    return Cashiers([teller.account for teller in tellers], tellers)


def _list_companions(call: Call, account: Address) -> Iterator[tuple[Address, ...]]:
    """Yield who else acted, for each of the newest transactions in which an account did."""
    for place in call.store.account_transactions(account, (call.height + 1, 0), AUDITED_TXS_MAX):
        if found := call.store.transaction(place.tx_id):
            *_, raw = found
            actors = decode_signed(raw, call.facts.genesis_hash).tx.actors
            if account in actors:
                yield tuple([one for one in actors if one != account])


def _list_cashiers(view: View) -> list[tuple[Address, int]]:
    serving = [CASHIERS.parts(key) for key, row in CASHIERS.scan(view) if row.float_limit]
    return [(Address(cashier), int(asset)) for cashier, asset in serving if isinstance(cashier, bytes)]


def list_cash(call: Call, view: View, asset: int) -> list[Cash]:
    """List the deposits that wait for a second count and the requests for cash, oldest first."""
    return sorted(
        [*_list_pending(call, view, asset), *_list_expiring(call, view, asset)], key=lambda one: one.hold
    )


def _list_pending(call: Call, view: View, asset: int) -> Iterator[Cash]:
    for receipt in list_indexed(view, PENDING):
        if receipt.asset == asset:
            row = get_receipt(view, receipt)
            parties = call.name(row.member), find_by_account(view, row.member), call.name(receipt.teller)
            ref = to_hex(compute_ref(receipt, row))
            yield Cash(row.hold, *parties, str(row.amount), True, ref, 0, receipt.receipt)


def _list_expiring(call: Call, view: View, asset: int) -> Iterator[Cash]:
    for _, number in HOLDS.scan_index(view, HOLD_DUE):
        row = get_hold(view, number)
        assert row is not None, "the index names it"
        debtor, creditor = AccountName.from_key(row.debit), AccountName.from_key(row.credit)
        is_in, is_out = row.code == PostingCode.CASH_IN, row.code == PostingCode.CASH_OUT
        if (row.keeper, debtor.asset) == (ASSETS_ID, asset) and (is_in or is_out):
            member, cashier = (creditor.owner, debtor.owner) if is_in else (debtor.owner, creditor.owner)
            parties = call.name(member), find_by_account(view, member), call.name(cashier)
            yield Cash(number, *parties, str(row.amount), is_in, to_hex(row.ref), row.expires)


def list_applicants(call: Call, view: View) -> Iterator[Applicant]:
    """Newest first: who stands at the desk has just applied."""
    for number in reversed(pending_items.list_applicants(call.store, view)):
        who = get_member(view, number)
        yield Applicant.of(who, member=number, address=call.name(who.account))


def _list_applications(call: Call, view: View, officer: Address, asset: int) -> Iterator[Application]:
    today = compute_day(call.now(), call.facts.genesis.utc_offset_seconds)
    for number in pending_items.list_applications(call.store, view):
        loan = get_loan(view, number)
        product, borrower = get_product(view, loan.product), get_member(view, loan.member)
        if product.asset == asset and may_decide(view, officer, loan):
            cover, guarantors = find_security(view, number, today)
            yield Application.of(
                loan,
                address=call.name(borrower.account),
                loan=number,
                cover=cover,
                guarantors=guarantors,
                needed=product.approvals,
                has_approved=APPROVALS.get(view, APPROVALS.key(number, officer)) is not None,
                appraisal=_appraise(call, view, number),
            )


def _appraise(call: Call, view: View, number: int) -> AppraisalForm | None:
    try:
        return show_appraisal(call, make_moment(call, view), number)
    except CallFailed:
        return None


def _list_payments(call: Call, state: StateReader, officer: Address, asset: int) -> Iterator[Payment]:
    view = View(state)
    at = make_moment(call, view)
    for one in read_query(call, state, query_waiting.question(PaymentState.REQUESTED, after=None)):
        payment, line = one.record, get_line(view, one.record.line)
        standing = judge_spending(at, TreasuryItem(Source.PAYMENT, one.payment))
        if officer in (*standing.eligible, *payment.approvals) and get_fund(view, line.fund).asset == asset:
            yield Payment(
                member=find_by_account(view, payment.payee),
                address=call.name(payment.payee),
                payment=one.payment,
                line=line.name,
                amount=str(payment.amount),
                approvals=len(payment.approvals),
                needed=len(payment.approvals) + standing.missing,
                has_approved=officer in payment.approvals,
            )


def _list_recoveries(call: Call, view: View) -> Iterator[Recovery]:
    for key, row in recovery.RECOVERIES.scan(view):
        account = Address(key.removeprefix(recovery.RECOVERIES.prefix))
        if not row.confirmed:
            yield Recovery(
                find_by_account(view, account), call.name(account), call.name(row.begun_by), row.ready_at
            )


METHODS: tuple[Method[Any], ...] = (
    Method(
        "desk_getWork",
        WorkParams,
        Work,
        "What waits for the offices of an account.",
        get_work,
        access=Access(owner=owners.OFFICER, shows_work=True, list_shown=_list_members, if_books_public=True),
        param_texts={"skip": "how many applicants, loans, payments and recoveries to leave out"},
    ),
    Method(
        "desk_findMember",
        MemberNumberParams,
        Registered,
        "The account of a member, for officers.",
        get_person,
        ("members.unknown_member",),
        access=Access(offices=(ANY_OFFICE,), names_officer=True, if_books_public=True),
    ),
    Method(
        "desk_listServed",
        AuditParams,
        ServedPage,
        "Who acts at one desk alone, for auditors.",
        list_served,
        access=Access(
            offices=(AUDITOR, BOARD),
            names_officer=True,
            list_shown=lambda page: [one.member for one in page.items],
            if_books_public=True,
        ),
    ),
    Method(
        "assets_waiting",
        CashParams,
        CashPage,
        "Cash that waits, of a teller or a member.",
        get_waiting,
        access=Access(
            owner=owners.ADDRESS,
            shows_work=True,
            list_shown=lambda page: [one.member_number for one in page.items],
            if_books_public=True,
        ),
    ),
    Method(
        "assets_getCashiers", AssetParams, Cashiers, "Who gives cash.", get_cashiers, access=ACCOUNT_HOLDERS
    ),
)
