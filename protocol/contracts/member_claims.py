"""What members owe in class 1630: payments that were reversed after the member had spent them.

The claim is the balance of the member's own account of that class, so it shows in the
member's statements. Money that comes in from outside repays it before anything else, and the ledger's lien
holds its amount of all other money in the current account.

*Source*: docs/internals/ledger.md#teller.
"""

from typing import Annotated, Final

from protocol.contracts.ledger.accounts import (
    ACCOUNT,
    account_key,
    get_account,
    open_account,
)
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import post
from protocol.contracts.ledger.liens import CLAIM_ALLOWANCES, ClaimAllowance, update_lien_flag
from protocol.elections.decision import WHOLE_BP
from protocol.money import Rounding, mul_div
from protocol.types import Address, ContractId
from protocol.vm.context import Context
from protocol.vm.contract import compute_contract_address
from protocol.vm.keys import data_key, uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Index, Table
from protocol.vm.values import Uint32, Uint48
from protocol.vm.view import View

_TELLER_ID: Final = ContractId(34)
_LENDING: Final = compute_contract_address("lending")
ALLOWANCE_BANDS: Final = ((0, 0), (31, 3_500), (366, WHOLE_BP))
"""From which age in days a claim has which loss allowance, in basis points."""


class Debtor(Record):
    """Members whom a reversal has left with a claim. The amount is that of their account in class 1630."""

    job: Annotated[Uint48, "that collects it every night; 0: it is collected with the other debts"]
    since: Annotated[Uint32, "the day on which the claim arose"]


DEBTORS_BY_AGE: Final = Index(
    4, "debtor_by_age", (uint_key("asset", 32), uint_key("since", 32)), lambda key, row: (key[0], row.since)
)
DEBTORS: Final = Table(
    _TELLER_ID, 3, "debtor", (uint_key("asset", 32), data_key("member", 20)), Debtor, (DEBTORS_BY_AGE,)
)


def allowance_key(asset: int) -> bytes:
    """Return the ledger account of the loss allowance for all claims."""
    return account_key(_LENDING, Chart.LOSS_ALLOWANCE, asset)


def provision_key(asset: int) -> bytes:
    """Return the expense account of that allowance."""
    return account_key(_LENDING, Chart.PROVISIONS, asset)


def compute_allowance(owed: int, age_days: int) -> int:
    """Compute the loss allowance for a claim."""
    rate_bp = max([rate for days, rate in ALLOWANCE_BANDS if days <= age_days], default=0)
    return mul_div(owed, rate_bp, WHOLE_BP, Rounding.HALF_EVEN)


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
    follow_claim(ctx, member, asset)


def follow_claim(ctx: Context, member: Address, asset: int) -> None:
    """Fit the lien and the loss allowance to a claim's amount and age, and forget a claim that is repaid."""
    view, key = ctx.view, CLAIM_ALLOWANCES.key(member, asset)
    update_lien_flag(view, account_key(member, Chart.FREE_BALANCE, asset))
    old, debtor = CLAIM_ALLOWANCES.peek(view, key), DEBTORS.peek(view, DEBTORS.key(asset, member))
    if old is None or debtor is None:
        return
    owed, age = count_claim(view, member, asset), ctx.environment.day - debtor.since
    needed = compute_allowance(owed, age)
    if more := needed - old.amount:
        cost, allowance = provision_key(asset), allowance_key(asset)
        open_account(view, cost)
        open_account(view, allowance)
        debit, credit = (cost, allowance) if more > 0 else (allowance, cost)
        post(view, ctx.environment, debit, credit, abs(more), PostingCode.GENERAL_ALLOWANCE)
        CLAIM_ALLOWANCES.put(view, key, ClaimAllowance(needed))
    if not owed:
        CLAIM_ALLOWANCES.delete(view, key)
        DEBTORS.delete(view, DEBTORS.key(asset, member))
