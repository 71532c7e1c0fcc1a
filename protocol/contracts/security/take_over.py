"""Guarantees and collateral of an old system, which `lending.take_over` brings in with their loan."""

from typing import Annotated

from protocol.contracts.members.records import MemberId, get_member
from protocol.contracts.members.status import bind
from protocol.contracts.members.take_over import get_old_member
from protocol.contracts.open_book import ADDRESS_OF as OPENING_ADDRESS
from protocol.contracts.open_book import OpeningError, get_open_book
from protocol.contracts.savings.errors import SavingsError
from protocol.contracts.savings.methods import lock
from protocol.contracts.savings.records import AccountId, find_balance, get_product, get_savings
from protocol.contracts.security import api
from protocol.contracts.security.errors import SecurityError
from protocol.contracts.security.records import (
    BY_GUARANTOR,
    GUARANTEE,
    ID,
    KINDS,
    LOANS_MAX,
    NO_ACCOUNT,
    PAPER,
    Collateral,
    Guarantee,
    Valuation,
    get_case,
    put_case,
    put_collateral,
    put_guarantee,
)
from protocol.params import AMOUNT_MAX
from protocol.vm.context import Context, fail
from protocol.vm.records import Record, replace
from protocol.vm.values import Amount, Hash


class OldGuarantee(Record):
    """A member's promise for a loan of the old books."""

    guarantor: MemberId
    account: Annotated[AccountId | None, "of savings, in which it is locked; nil: nothing is"]
    amount: Annotated[Amount, "locked as far as the account has it free"]


class OldCollateral(Record):
    """Something documented that stands for a loan of the old books."""

    document: Hash
    value: Annotated[Amount, "it counts as a valuation of the cut-over day"]


def take_over(
    ctx: Context,
    loan: int,
    guarantees: tuple[OldGuarantee, ...],
    collateral: tuple[OldCollateral, ...],
    *,
    principal_out: int,
    principal: int,
) -> None:
    """Bind what stands for a registered loan, whatever rings it makes; it is freed as the rest is repaid."""
    view = ctx.view
    borrower = get_case(view, loan).borrower
    for guarantee in guarantees:
        _add_guarantee(ctx, loan, borrower, guarantee)
    for number, piece in enumerate(collateral, 1):
        kind, owner = KINDS.get(view, KINDS.key(PAPER)), get_member(view, borrower).account
        valued = Valuation(OPENING_ADDRESS, piece.value, get_open_book(view).day, piece.document)
        haircut_bp = kind.haircut_bp if kind else 0
        put_collateral(view, loan, number, Collateral(owner, PAPER, 1, piece.document, haircut_bp, (valued,)))
    api.bind(ctx, loan)
    case = get_case(view, loan)
    if case.required and principal_out:
        first = min(case.required * principal // principal_out, AMOUNT_MAX)
        put_case(view, loan, replace(case, required_first=first))


def _add_guarantee(ctx: Context, loan: int, borrower: int, old: OldGuarantee) -> None:
    view, guarantor = ctx.view, old.guarantor
    get_old_member(view, guarantor)
    if guarantor == borrower or GUARANTEE.get(view, GUARANTEE.key(loan, guarantor)) is not None:
        fail(OpeningError.ROW, "opening.guarantor", None, guarantor)
    given = sum([1 for _ in GUARANTEE.scan_index(view, BY_GUARANTOR, guarantor)])
    if given >= LOANS_MAX:
        fail(SecurityError.TOO_MANY, "security.guarantees", LOANS_MAX, given + 1)
    held = 0
    if old.account is not None:
        savings = get_savings(view, old.account)
        if savings.member != guarantor:
            fail(SavingsError.NO_ACCOUNT, "security.account_of_member", None, old.account)
        free = find_balance(view, old.account, get_product(view, savings.product)) - savings.locked
        held = min(old.amount, free)
        lock(ctx, old.account, held)
    put_guarantee(view, loan, guarantor, Guarantee(borrower, old.account or NO_ACCOUNT, old.amount, held))
    bind(view, guarantor, ID)
