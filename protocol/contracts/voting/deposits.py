"""The deposit of a proposal: taken from its proposer, then returned or forfeited.

From version 3, a deposit that the proposer's account cannot receive waits as a claim, so that a frozen
account cannot keep a vote from being decided.
"""

from typing import Final

from protocol.contracts.ledger.accounts import CLOSED, FROZEN_IN, account_key, get_account, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.contracts.voting.records import ADDRESS_OF, DEPOSITS, ID, Deposit, Policy, ProposalId
from protocol.contracts.voting.rules import VotingRules
from protocol.types import Address
from protocol.vm.context import Context
from protocol.vm.contract import Owner
from protocol.vm.declare import method
from protocol.vm.errors import ContractError, Retry
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import data_key, uint_key
from protocol.vm.tables import Table
from protocol.vm.values import Amount

DEPOSIT_CLAIMS: Final = Table(
    ID,
    42,
    "deposit_claim",
    (data_key("account", 20), uint_key("proposal", 32)),
    Deposit,
    doc="Deposits that could not be returned, and wait for their proposers to claim them.",
)


class DepositError(ContractError):
    """Why a deposit cannot be claimed (version 3)."""

    # fmt: off
    NO_CLAIM = (2234, Retry.CHANGE,
        ("No deposit of this proposal is waiting for this account.", "See what you can claim: coop due"),
        ("这项提案没有等待这个账户领取的押金。", "请输入 coop due 查看可以领取的款项。"))
    # fmt: on


@event(ID, 13, zh="{proposal}的押金暂时无法退回，留待提案人领取")
class DepositWaits(EventRecord):
    """A deposit could not be returned, and waits for its proposer to claim it."""

    proposal: ProposalId


def take_deposit(ctx: Context, number: int, account: Address, policy: Policy) -> None:
    """Move the deposit of a new proposal into escrow."""
    kept = _escrow_key(policy.deposit_asset, number)
    open_account(ctx.view, kept)
    source = account_key(account, Chart.FREE_BALANCE, policy.deposit_asset)
    leg(ctx, source, kept, policy.deposit, PostingCode.PROPOSAL_DEPOSIT)
    DEPOSITS.put(
        ctx.view, DEPOSITS.key(number), Deposit(account, policy.deposit_asset, amount=policy.deposit)
    )


def settle_deposit(ctx: Context, number: int, *, is_lost: bool) -> None:
    """Return or forfeit the deposit of a proposal, unless that has been done."""
    view = ctx.view
    row = DEPOSITS.get(view, DEPOSITS.key(number))
    if row is None:
        return
    owner, class_ = (ADDRESS_OF, Chart.FEE_INCOME) if is_lost else (row.account, Chart.FREE_BALANCE)
    target = account_key(owner, class_, row.asset)
    open_account(view, target)
    if not is_lost and VotingRules.of(ctx).deposit_claims and _refuses_credit(ctx, target):
        DEPOSIT_CLAIMS.put(view, DEPOSIT_CLAIMS.key(row.account, number), row)
        ctx.emit(DepositWaits(number))
    else:
        code = PostingCode.PROPOSAL_DEPOSIT_LOST if is_lost else PostingCode.PROPOSAL_DEPOSIT_BACK
        leg(ctx, _escrow_key(row.asset, number), target, row.amount, code)
    DEPOSITS.delete(view, DEPOSITS.key(number))


@method(ID, 29, Owner("account"), gas=40, zh="领取{proposal}还没退回的押金")
def claim_deposit(ctx: Context, account: Address, proposal: ProposalId) -> Amount:
    """Collect a deposit that could not be returned when the proposal was decided; returns the amount."""
    key = DEPOSIT_CLAIMS.key(account, proposal)
    row = DEPOSIT_CLAIMS.need(ctx.view, key, DepositError.NO_CLAIM, "voting.deposit_claim", proposal)
    target = account_key(account, Chart.FREE_BALANCE, row.asset)
    leg(ctx, _escrow_key(row.asset, proposal), target, row.amount, PostingCode.PROPOSAL_DEPOSIT_BACK)
    DEPOSIT_CLAIMS.delete(ctx.view, key)
    return row.amount


def _escrow_key(asset: int, number: int) -> bytes:
    return account_key(ADDRESS_OF, Chart.ESCROW, asset, number)


def _refuses_credit(ctx: Context, account: bytes) -> bool:
    row = get_account(ctx.view, account)
    return row is not None and bool(row.flags & (FROZEN_IN | CLOSED))
