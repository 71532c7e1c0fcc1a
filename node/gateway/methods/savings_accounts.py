"""Savings as a page shows them: all accounts of a member, and the statement of one. The plain records are
there as `savings_*`; a statement is that of any account (`books.py`).
"""

from itertools import islice
from typing import Annotated, Any, Final

import msgspec

from node.gateway.dispatch import Method
from node.gateway.method_access import Access
from node.gateway.methods.books import (
    Day,
    ExportForm,
    ExportParams,
    StatementForm,
    StatementParams,
    export,
    get_statement,
)
from node.gateway.methods.contracts import read_query_at
from node.gateway.methods.param_types import AddressParam, At, Limit, Number, Params
from node.gateway.permissions import engagements, owners
from node.gateway.permissions.common import BALANCE_READERS
from node.gateway.permissions.offices import ACCOUNTING, COMMITTEE, LOAN_OFFICER, STAFF
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import get_member
from protocol.contracts.savings.deposits import compute_arrears
from protocol.contracts.savings.errors import SavingsError
from protocol.contracts.savings.methods import MAY_DEPOSIT
from protocol.contracts.savings.queries import AccountAnswer, query_accounts
from protocol.contracts.savings.rates import find_fixed, get_rates
from protocol.contracts.savings.records import (
    ACCOUNTS,
    ADDRESS_OF,
    PRODUCTS,
    ProductKind,
    get_product,
    get_savings,
)
from protocol.contracts.savings.rules import SavingsRules
from protocol.errors import Rejected
from protocol.money import compute_day
from protocol.types import Seconds
from protocol.vm.view import View

ARREARS_ACCOUNTS_MAX: Final = 2_000
"""The accounts that one call looks at, so that it never keeps the gateway busy for long."""


class SavingsParams(Params):
    """A member's account."""

    address: AddressParam
    at: At = None


class SavingsStatementParams(Params):
    """A savings account by its number, and which rows: from a sequence on, at most so many."""

    account: Annotated[int, msgspec.Meta(ge=1, lt=1 << 32)]
    from_day: Day | None = None
    to_day: Day | None = None
    first: Annotated[int, msgspec.Meta(ge=1, lt=1 << 48)] = 1
    limit: Limit = 30
    prove: bool = False
    at: At = None


class SavingsExportParams(Params):
    """A savings account, a format of `audit_export`, and the days."""

    account: Number
    format: str
    from_day: Day | None = None
    to_day: Day | None = None
    at: At = None


class SavingsForm(Form):
    """A savings account; `interest` is earned and not credited yet, `free` is neither locked nor waits.

    `rates` are what it earns today, ppm a year for each band; `isRateFixed`: they stay until it matures.
    `arrears` is what is missing of the monthly contributions to member deposits.
    """

    account: int
    product: int
    product_name: str
    asset: int
    balance: str
    interest: str
    free: str
    locked: str
    waiting: str
    notice: str
    notice_day: int | None
    opened: int
    matures: int | None
    rates: list[int]
    is_rate_fixed: bool
    arrears: str


class SavingsRead(Form):
    """The savings of a member on a day (of the co-op's calendar, from 1970)."""

    height: int
    as_of: int
    member: int
    accounts: list[SavingsForm]


async def get_savings_of(call: Call, params: SavingsParams) -> SavingsRead:
    """Show what a member saves."""
    height = call.state_height_of(params.at)
    seconds, offset = Seconds(call.time_ms_of(height) // 1_000), call.facts.genesis.utc_offset_seconds
    with call.state(height) as state:
        view = View(state)
        member = call.member_of(view, params.address)
        rows = read_query_at(call, state, height, query_accounts.question(member))
        shown = [_show(view, row, compute_day(seconds, offset)) for row in rows]
    return SavingsRead(height, compute_day(seconds, offset), member, shown)


def _show(view: View, row: AccountAnswer, today: int) -> SavingsForm:
    savings = row.record
    product = get_product(view, savings.product)
    is_fixed = today < savings.matures and SavingsRules.after(view).fixed_rates
    kept = find_fixed(view, row.account, get_savings(view, row.account)) if is_fixed else None
    return SavingsForm.of(
        savings,
        account=row.account,
        product_name=product.name,
        asset=product.asset,
        balance=row.balance,
        interest=row.interest,
        free=row.balance - savings.locked - row.waiting,
        waiting=row.waiting,
        notice_day=savings.notice_day if savings.notice else None,
        matures=savings.matures or None,
        rates=list(kept.rates if kept else get_rates(view, savings.product)),
        is_rate_fixed=is_fixed,
        arrears=compute_arrears(savings, product, today),
    )


class ArrearsParams(Params):
    """Which page: it looks at up to `limit` savings accounts after the account `after`."""

    after: Annotated[int, msgspec.Meta(ge=0, lt=(1 << 32) - 1)] = 0
    limit: Annotated[int, msgspec.Meta(ge=1, le=ARREARS_ACCOUNTS_MAX)] = ARREARS_ACCOUNTS_MAX
    at: At = None


class ArrearsForm(Form):
    """An account of member deposits whose monthly contributions are behind."""

    member: int
    account: int
    product: int
    asset: int
    monthly: str
    arrears: str


class ArrearsRead(Form):
    """A page of accounts that are behind. It may be empty before the last one, whose `next` is null."""

    height: int
    items: list[ArrearsForm]
    next: int | None


async def list_arrears(call: Call, params: ArrearsParams) -> ArrearsRead:
    """List the member deposits that are behind, leaving out members who can no longer deposit."""
    height = call.state_height_of(params.at)
    today = compute_day(Seconds(call.time_ms_of(height) // 1_000), call.facts.genesis.utc_offset_seconds)
    with call.state(height) as state:
        view, items = View(state), []
        products = {PRODUCTS.parts(key)[0]: row for key, row in PRODUCTS.scan(view)}
        rows = list(islice(ACCOUNTS.scan(view, start=ACCOUNTS.key(params.after + 1)), params.limit))
        for key, row in rows:
            product = products[row.product]
            arrears = compute_arrears(row, product, today)
            if arrears and get_member(view, row.member).status in MAY_DEPOSIT:
                named = (row.member, ACCOUNTS.parts(key)[0], row.product, product.asset)
                items.append(ArrearsForm(*named, str(product.monthly), str(arrears)))
    return ArrearsRead(height, items, ACCOUNTS.parts(rows[-1][0])[0] if len(rows) == params.limit else None)


async def get_savings_statement(call: Call, params: SavingsStatementParams) -> StatementForm:
    """Return postings of a savings account with its running balance."""
    wanted = StatementParams(
        **_locate(call, params), first=params.first, limit=params.limit, prove=params.prove
    )
    return await get_statement(call, wanted)


async def export_savings(call: Call, params: SavingsExportParams) -> ExportForm:
    """Write the postings of a savings account in a form that other programs read."""
    return await export(call, ExportParams(**_locate(call, params), format=params.format))


def _locate(call: Call, params: SavingsStatementParams | SavingsExportParams) -> dict[str, Any]:
    """Return the params that name a savings account in the ledger, where it is the contract's."""
    height = call.state_height_of(params.at)
    with call.state(height) as state:
        view = View(state)
        if ACCOUNTS.get(view, ACCOUNTS.key(params.account)) is None:
            raise Rejected(SavingsError.NO_ACCOUNT, "savings.account")
        product = get_product(view, get_savings(view, params.account).product)
    return {
        "address": call.name(ADDRESS_OF),
        "account_class": Chart.TERM_DEPOSITS if product.kind == ProductKind.FOR_A_TERM else Chart.SAVINGS,
        "asset": product.asset,
        "sub": params.account,
        "from_day": params.from_day,
        "to_day": params.to_day,
        "at": height,
    }


METHODS: tuple[Method[Any], ...] = (
    Method(
        "savings_get",
        SavingsParams,
        SavingsRead,
        "What a member saves, and what of it is free, locked or waits.",
        get_savings_of,
        ("members.unknown_member", "chain.pruned"),
        access=BALANCE_READERS,
    ),
    Method(
        "savings_listArrears",
        ArrearsParams,
        ArrearsRead,
        "Who is behind with the monthly contribution to member deposits.",
        list_arrears,
        ("chain.pruned",),
        access=Access(offices=(LOAN_OFFICER, COMMITTEE, *ACCOUNTING), if_books_public=True),
    ),
    Method(
        "savings_getStatement",
        SavingsStatementParams,
        StatementForm,
        "Postings of a savings account with their running balance.",
        get_savings_statement,
        ("savings.no_account", "chain.height_unavailable", "chain.pruned"),
        access=Access(
            owner=owners.SAVINGS, offices=STAFF, auditor=engagements.SAVINGS_STATEMENT, if_books_public=True
        ),
    ),
    Method(
        "savings_export",
        SavingsExportParams,
        ExportForm,
        "Postings of a savings account as CSV, camt.053 or beancount.",
        export_savings,
        ("savings.no_account", "rpc.too_large", "chain.pruned"),
        access=Access(
            owner=owners.SAVINGS, offices=STAFF, auditor=engagements.SAVINGS_EXPORT, if_books_public=True
        ),
    ),
)
