"""The approvals queue: file calls that need more officers, and list, approve, withdraw or reject what waits.

The functions here build calls and read answers. `Account.prepare` or a `Sender` submits the calls.
"""

from collections.abc import Sequence
from typing import Any, Final, NamedTuple

from node.client.account import Account, Prepared
from node.client.arguments import pin_program
from node.client.describe.approvals import describe_filed
from node.client.errors import Refused, RequestFiled
from node.client.json_values import from_hex
from node.client.lookups import check_list_length, try_asking
from node.client.receipt import Receipt
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from protocol import crypto
from protocol.chain.receipt import Receipt as StoredReceipt
from protocol.chain.receipt import decode_receipt
from protocol.codec import Value
from protocol.contracts.controls import requests
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.events import Pending, Requested
from protocol.contracts.lending import decisions
from protocol.contracts.multisig import methods as multisig
from protocol.contracts.treasury import bookings, spending
from protocol.types import Address

HELD_BACK: Final = (ControlsError.SIGNATURES, ControlsError.WAIT)
"""The refusals after which a call can be filed."""
_NO_ROLE: Final = "auth.role"


class Filing(NamedTuple):
    """Calls that cannot run at once, as the request that files them.

    Args:
        call: `controls.request` with these calls.
        pending: what the request would still need; None if it would run as soon as it is filed.
    """

    call: Value
    as_founding_board: bool
    prepared: Prepared
    pending: Pending | None


def make_request(account: Account, calls: Sequence[Value], *, as_founding_board: bool = False) -> Value:
    """Return the call that files calls for approval."""
    program = pin_program(tuple(calls), account.context.contracts)
    return requests.request.instruction(program, as_founding_board)


def prepare_filing(
    account: Account, calls: Sequence[Value], refusal: Refused, *, sponsor: Address | None = None
) -> Filing:
    """Prepare the request for calls that were refused for lack of approvals, or of the founding board.

    Raises:
        Refused: the given refusal, if filing would not help; or the reason why the request would fail.
    """
    as_board = refusal.slug == _NO_ROLE and is_founder(account)
    if refusal.code not in HELD_BACK and not as_board:
        raise refusal
    call = make_request(account, calls, as_founding_board=as_board)
    try:
        prepared = account.prepare(call, sponsor=sponsor)
    except Refused as second:
        is_not_for_board = second.slug == _NO_ROLE or second.code == ControlsError.NOT_REQUESTABLE
        raise (refusal if as_board and is_not_for_board else second) from None
    assert prepared.simulation is not None, "no gas limit was given"
    return Filing(
        call, as_board, prepared, find_pending(decode_receipt(from_hex(prepared.simulation["raw"])))
    )


def is_founder(account: Account) -> bool:
    """Return whether an account signs for a founding board that has not handed over yet."""
    board = try_asking(account.context.rpc, "controls_board").get("value") or {}
    return account.context.profile.format_address(account.address) in board.get("founders", ())


def find_pending(receipt: StoredReceipt) -> Pending | None:
    """Return what the request that a transaction has filed or approved still needs; None if it has run."""
    return next(reversed(Pending.find_all(receipt.events)), None)


def report_filing(account: Account, receipt: Receipt) -> RequestFiled:
    """Return the exception that ends a workflow whose calls were filed, with the receipt of the filing."""
    filed = Requested.find_all(receipt.events)[0]
    pending, context = find_pending(receipt.stored), account.context
    formatter = context.open_formatter(context.language, account.address)
    what, why = describe_filed(filed.request, pending, formatter)
    return RequestFiled(what, why, filed.request, receipt, has_run=pending is None)


def list_items(account: Account) -> list[dict[str, Any]]:
    """List what waits for approval and the account may see, as `approvals_list` writes it."""
    items: list[dict[str, Any]] = []
    skip: int | None = 0
    while skip is not None:
        page = account.call("approvals_list", address=account.address, skip=skip)
        items, skip = items + page["items"], page["next"]
        check_list_length("approvals_list", items)
    return items


def fetch_item(account: Account, name: str) -> dict[str, Any]:
    """Return one item by its name, such as `12` for a request, or `payment-3`.

    Raises:
        Failure: approvals.no_item.
    """
    for item in account.call("approvals_list", address=account.address, item=name[:40])["items"]:
        if item["item"] == name:
            return dict(item)
    raise Failure(
        _("No such item is waiting for approval."),
        _("{name} has run, was rejected or has expired, or it does not concern you.", name=name[:40]),
        _("list the items with: coop approvals"),
        "approvals.no_item",
    )


def make_approval(account: Account, item: dict[str, Any]) -> Value:
    """Return the call that approves an item. The hash is computed here, from the calls that were shown."""
    number, digest = item["number"], crypto.sha256(from_hex(item["program"]))
    match item["source"]:
        case "payment":
            return spending.approve.instruction(number)
        case "journal":
            return bookings.approve_booking.instruction(number)
        case "loan":
            return decisions.approve.instruction(number)
        case "program":
            return multisig.approve.instruction(account.address, number, digest)
    return requests.approve.instruction(number, digest)


def make_withdrawal(account: Account, item: dict[str, Any]) -> Value:
    """Return the call that withdraws the account's approval of an item.

    Raises:
        Failure: approvals.not_withdrawable.
    """
    match item["source"]:
        case "request":
            return requests.withdraw.instruction(item["number"])
        case "program":
            return multisig.revoke.instruction(account.address, item["number"])
    raise Failure(
        NOTHING_SIGNED,
        _("the approval of a payment, a journal entry or a loan cannot be withdrawn."),
        _("reject it instead: coop approvals reject {item}", item=item["item"]),
        "approvals.not_withdrawable",
        Exit.USAGE,
    )


def make_rejection(account: Account, item: dict[str, Any]) -> Value:
    """Return the call that rejects an item."""
    match item["source"]:
        case "payment":
            return spending.reject.instruction(item["number"])
        case "journal":
            return bookings.reject_booking.instruction(item["number"])
        case "loan":
            return decisions.reject.instruction(item["number"])
        case "program":
            return multisig.cancel.instruction(account.address, item["number"])
    return requests.reject.instruction(item["number"])
