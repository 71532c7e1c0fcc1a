"""File calls as a request for approval after they were refused for lack of officers."""

from collections.abc import Sequence
from typing import Final, NamedTuple

from node.client.account import Account, Prepared
from node.client.approvals import make_request
from node.client.describe.approvals import describe_filed
from node.client.errors import Refused, RequestFiled
from node.client.json_values import from_hex
from node.client.lookups import try_asking
from node.client.receipt import Receipt
from protocol.chain.receipt import Receipt as StoredReceipt
from protocol.chain.receipt import decode_receipt
from protocol.codec import Value
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.events import Pending, Requested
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


def prepare_filing(
    account: Account, calls: Sequence[Value], refusal: Refused, *, sponsor: Address | None = None
) -> Filing:
    """Prepare the request for calls that were refused for lack of approvals, or of the founding board.

    Raises:
        Refused: the given refusal, if filing would not help; or the reason why the request would fail.
    """
    as_board = refusal.slug == _NO_ROLE and is_founder(account)
    if refusal.slug == _NO_ROLE and _has_unconfirmed_keys(account):
        account.prepare(make_request(account, calls, as_founding_board=False))  # Its refusal says what to do.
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


def _has_unconfirmed_keys(account: Account) -> bool:
    officer = account.context.profile.format_address(account.address)
    keys = try_asking(account.context.rpc, "controls_keys", officer=officer).get("value")
    return keys is not None and not keys["isConfirmed"]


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
