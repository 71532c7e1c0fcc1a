"""What members owe in class 1630: payments that were reversed after the member had spent them.

The claim is the balance of the member's own account of that class, so it needs no table and shows in the
member's statements. Money that comes in from outside repays it before anything else, and the ledger's lien
holds its amount of all other money in the current account.

*Source*: docs/internals/ledger.md#teller.
"""

from protocol.contracts.ledger.accounts import (
    ACCOUNT,
    account_key,
    get_account,
    open_account,
)
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import post
from protocol.contracts.ledger.liens import update_lien_flag
from protocol.types import Address
from protocol.vm.context import Context
from protocol.vm.view import View


def claim_key(member: Address, asset: int) -> bytes:
    """Return the ledger account of what a member owes."""
    return account_key(member, Chart.OWED_BY_MEMBERS, asset)


def count_claim(view: View, member: Address, asset: int) -> int:
    """Return what a member owes for reversed payments."""
    row = get_account(view, claim_key(member, asset))
    return 0 if row is None else row.debit_balance


def has_claim(view: View, member: Address) -> bool:
    """Return whether a member owes anything for reversed payments, without counting gas."""
    rows = view.scan(ACCOUNT.key(member, Chart.OWED_BY_MEMBERS))
    return any(ACCOUNT.read(row).debit_balance for _, row in rows)


def count_collectable(view: View, member: Address, asset: int) -> int:
    """Return what the co-op can take from a current account: a lien does not stop it, but a freeze does."""
    row = get_account(view, account_key(member, Chart.FREE_BALANCE, asset))
    return 0 if row is None or row.is_frozen else row.available


def take_back(ctx: Context, member: Address, target: bytes, amount: int, code: int, ref: bytes) -> int:
    """Credit an account from a member's current account, and the rest as a claim; returns that rest."""
    view, asset = ctx.view, int.from_bytes(target[22:26], "big")
    taken = min(amount, count_collectable(view, member, asset))
    current = account_key(member, Chart.FREE_BALANCE, asset)
    if taken:
        post(view, ctx.environment, current, target, taken, code, ref, past_lien=True)
    if taken < amount:
        open_account(view, claim_key(member, asset))
        post(view, ctx.environment, claim_key(member, asset), target, amount - taken, code, ref)
        update_lien_flag(view, current)
    return amount - taken


def repay_claim(ctx: Context, member: Address, asset: int, at_most: int, ref: bytes = b"") -> int:
    """Repay a member's claim from the current account, as far as that allows; returns the amount."""
    view = ctx.view
    amount = min(at_most, count_claim(view, member, asset))
    amount = amount and min(amount, count_collectable(view, member, asset))
    if amount:
        current = account_key(member, Chart.FREE_BALANCE, asset)
        credit_claim(ctx, member, current, amount, PostingCode.CLAIM_REPAID, ref)
    return amount


def credit_claim(
    ctx: Context, member: Address, source: bytes, amount: int, code: int, ref: bytes = b""
) -> None:
    """Reduce a member's claim at the expense of an account, and with it the lien."""
    asset = int.from_bytes(source[22:26], "big")
    post(ctx.view, ctx.environment, source, claim_key(member, asset), amount, code, ref, past_lien=True)
    update_lien_flag(ctx.view, account_key(member, Chart.FREE_BALANCE, asset))
