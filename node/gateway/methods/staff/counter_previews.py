"""Previews at the counter: where a deposit would go, and what a reversal would leave."""

from typing import Annotated, Any, Literal

import msgspec

from node.backoffice.counter import previews
from node.backoffice.counter.accounts import Holder
from node.client.json_values import parse_network_address
from node.common.i18n.message import _
from node.common.journal.model import Days
from node.common.rpc_errors import RpcFailure
from node.gateway.dispatch import Method
from node.gateway.method_access import Access
from node.gateway.methods.books import Day, parse_day
from node.gateway.methods.due import make_moment
from node.gateway.methods.param_types import AddressParam, Number, Params
from node.gateway.methods.staff.till import AccountAmount
from node.gateway.methods.statements import ReceiptRef, find_holder, find_today, open_books
from node.gateway.methods.teller import TARGET_NAMES, DepositMove, can_split
from node.gateway.permissions.offices import ACCOUNTING, CASHIER
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.allocation import PARTS_MAX, Part
from protocol.contracts.assets.deposits import Deposit
from protocol.contracts.assets.receipts import RECEIPTS, ReceiptId
from protocol.contracts.members.records import find_by_account
from protocol.contracts.teller.records import PAPER_DAYS_MAX, find_debit
from protocol.errors import CallFailed

_Minor = Annotated[str, msgspec.Meta(pattern="^[1-9][0-9]{0,17}$")]


class NamedPart(Params):
    """What the member wants done with some of the cash."""

    target: Literal["loan", "savings", "shares", "current"]
    number: Annotated[int, msgspec.Meta(ge=0, lt=1 << 32)]
    amount: _Minor


class DepositPreviewParams(Params):
    """A teller, a member, the cash and its parts, and the day of a paper receipt."""

    officer: AddressParam
    member: Number
    amount: _Minor
    parts: Annotated[tuple[NamedPart, ...], msgspec.Meta(max_length=PARTS_MAX)] = ()
    asset: Number = 1
    day: Day | None = None


class ReversalPreviewParams(Params):
    """A till, and the number of one of its receipts."""

    teller: AddressParam
    receipt: Number
    asset: Number = 1


class DepositPreview(Form):
    """Where the cash would go once it is counted; there are no `moves` if the deposit would be refused.

    `repeats` are the member's deposits of the same amount since its day, at any till.
    """

    moves: list[DepositMove]
    repeats: list[ReceiptRef]


class BalanceChange(Form):
    """A balance before and after a reversal. That of a loan is its payoff amount."""

    kind: str
    number: int
    name: str
    before: str
    after: str


class ReversalPreview(Form):
    """What a reversal would leave; it is empty if the reversal would be refused.

    `unreversed` cannot be taken back from an account, or put back into it. `owed` becomes a debt of the
    member, or of the `payee` of a transfer.
    """

    member: int | None
    payee: str | None
    balances: list[BalanceChange]
    unreversed: list[AccountAmount]
    owed: str


async def preview_deposit(call: Call, params: DepositPreviewParams) -> DepositPreview:
    """Try a deposit at the officer's own till."""
    teller, amount, today = (
        parse_network_address(params.officer, call.facts.hrp),
        int(params.amount),
        find_today(call),
    )
    named = Days.between(parse_day(params.day) if params.day else None, None).first or today
    day = min(today, max(named, today - PAPER_DAYS_MAX))
    targets = {name: target for target, name in TARGET_NAMES.items()}
    parts = tuple([Part(targets[one.target], one.number, int(one.amount)) for one in params.parts])
    with call.view() as view:
        holder = find_holder(view, params.member, params.asset)
        equal = list(previews.list_equal_deposits(open_books(call, view), holder, amount, day))
        cash = Deposit(teller, holder.account, params.asset, amount, b"", is_counted=True)
        try:
            is_possible = can_split(view) and day == named
            moves = previews.preview_deposit(make_moment(call, view), cash, parts, day) if is_possible else ()
        except CallFailed:
            moves = ()  # The test run of the transaction itself says why.
    return DepositPreview(
        [DepositMove.of(one, target=TARGET_NAMES[one.target]) for one in moves],
        [ReceiptRef(call.name(one.teller), one.receipt) for one in equal],
    )


async def preview_reversal(call: Call, params: ReversalPreviewParams) -> ReversalPreview:
    """Try the reversal of a receipt."""
    receipt = ReceiptId(parse_network_address(params.teller, call.facts.hrp), params.asset, params.receipt)
    with call.view() as view:
        row, debit = RECEIPTS.get(view, receipt.key), find_debit(view, receipt)
        if row is None or not can_split(view):
            raise RpcFailure("rpc.bad_params", detail=_("this member has no such receipt"))
        member = find_by_account(view, row.member)
        try:
            holder = Holder(member or 0, row.member, params.asset)
            effect = previews.preview_reversal(make_moment(call, view), holder, receipt)
        except CallFailed:
            effect = previews.ReversalEffect({}, {}, 0)
    return ReversalPreview(
        member,
        call.name(debit.payee) if debit and debit.payee else None,
        [BalanceChange(*target, str(old), str(new)) for target, (old, new) in effect.balances.items()],
        [AccountAmount(*target, str(amount)) for target, amount in effect.unreversed.items()],
        str(effect.owed),
    )


METHODS: tuple[Method[Any], ...] = (
    Method(
        "staff_previewDeposit",
        DepositPreviewParams,
        DepositPreview,
        "Where a cash deposit would go, and the member's recent deposits of the same amount.",
        preview_deposit,
        ("members.unknown_member",),
        access=Access(offices=(CASHIER,), names_officer=True),
        param_texts={
            "amount": "all the cash, in minor units",
            "parts": "as for `teller.deposit`",
            "day": "of a paper receipt; today when left out",
        },
    ),
    Method(
        "staff_previewReversal",
        ReversalPreviewParams,
        ReversalPreview,
        "The member's balances after the reversal of a receipt, and what cannot be taken back.",
        preview_reversal,
        access=Access(offices=(CASHIER, *ACCOUNTING), list_shown=lambda preview: [preview.member]),
        param_texts={"teller": "whose till issued it", "receipt": "its number"},
    ),
)
