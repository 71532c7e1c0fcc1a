"""A member's accounts, loans and guarantees in one currency. Cost: a few rows for each of them."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Final

from node.backoffice.loan_standing import open_loan
from protocol.contracts.ledger.accounts import account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.liens import compute_spendable, count_held_of_proceeds
from protocol.contracts.lending import records as lending
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.savings import records as savings
from protocol.contracts.savings.exits import count_waiting
from protocol.contracts.savings.rates import find_fixed, get_rates
from protocol.contracts.savings.records import ProductKind
from protocol.contracts.security import records as security
from protocol.contracts.shares import records as shares
from protocol.types import Address
from protocol.vm.view import View

CURRENT: Final = "current"
SAVINGS: Final = "savings"
SHARES: Final = "shares"
LOAN: Final = "loan"
CLAIM: Final = "claim"


@dataclass(frozen=True, slots=True)
class Holder:
    """A membership, its account, and the currency that is looked at."""

    member: int
    account: Address
    asset: int

    @property
    def current_key(self) -> bytes:
        """Return the ledger account of the current account."""
        return account_key(self.account, Chart.FREE_BALANCE, self.asset)


@dataclass(frozen=True, slots=True)
class MemberAccount:
    """The current account, a savings account, or the shares of one class.

    Args:
        key: its ledger account. All classes of shares have the same one.
        available: what can be withdrawn today.
        under_lien: what else could be moved to the current account today, where a lien would hold it.
        rates: of interest, ppm a year for each band.
        matures: the day on which a term deposit ends; 0: it is none.
        locked: what is held for guarantees and for the member's own loans.
        is_kept_until_exit: it holds member deposits, which are paid out only on leaving.
    """

    kind: str
    number: int
    name: str
    key: bytes
    balance: int
    available: int = 0
    rates: tuple[int, ...] = ()
    notice_days: int = 0
    matures: int = 0
    locked: int = 0
    is_kept_until_exit: bool = False
    shares: int = 0
    par: int = 0
    under_lien: int = 0


@dataclass(frozen=True, slots=True)
class MemberLoan:
    """A loan on a day. Of one that was charged off, `payoff` is what is still owed."""

    loan: int
    name: str
    status: str
    principal: int
    start_day: int
    principal_out: int = 0
    due: int = 0
    payoff: int = 0
    days_late: int = 0


@dataclass(frozen=True, slots=True)
class MemberGuarantee:
    """A guarantee that a member has given or received; `held` is what it locks now."""

    loan: int
    borrower: int
    guarantor: int
    amount: int
    held: int
    is_active: bool


def list_accounts(view: View, holder: Holder, today: int) -> list[MemberAccount]:
    """List the current account, the savings accounts and all classes of shares."""
    row = get_account(view, holder.current_key)
    amounts = (
        (0, 0) if row is None else (row.credit_balance, compute_spendable(view, holder.current_key, row))
    )
    return [
        MemberAccount(CURRENT, 0, "", holder.current_key, *amounts),
        *[_apply_lien(view, holder, one) for one in _list_savings(view, holder, today)],
        *_list_shares(view, holder),
    ]


def _list_savings(view: View, holder: Holder, today: int) -> Iterator[MemberAccount]:
    for (number,), row in savings.ACCOUNTS.page(view, savings.BY_MEMBER, holder.member):
        product = savings.get_product(view, row.product)
        if product.asset != holder.asset:
            continue
        balance, fixed = savings.find_balance(view, number, product), find_fixed(view, number, row)
        free = max(0, balance - row.locked - count_waiting(view, holder.asset, number))
        yield MemberAccount(
            SAVINGS,
            number,
            product.name,
            savings.ledger_key(number, product),
            balance,
            _limit_by_kind(product, row, free, today),
            tuple(fixed.rates if fixed and today < row.matures else get_rates(view, row.product)),
            product.notice_days,
            row.matures,
            row.locked,
            product.kind == ProductKind.DEPOSITS,
        )


def _apply_lien(view: View, holder: Holder, account: MemberAccount) -> MemberAccount:
    held = count_held_of_proceeds(view, holder.current_key, account.available)
    return replace(account, available=account.available - held, under_lien=held)


def _limit_by_kind(product: savings.Product, row: savings.Account, free: int, today: int) -> int:
    if product.kind == ProductKind.WITH_NOTICE:
        return min(free, row.notice) if today >= row.notice_day else 0
    return 0 if product.kind in (ProductKind.FOR_A_TERM, ProductKind.DEPOSITS) else free


def _list_shares(view: View, holder: Holder) -> Iterator[MemberAccount]:
    for key, row in shares.CLASSES.scan(view):
        if row.asset == holder.asset:
            (number,) = shares.CLASSES.parts(key)
            holding = shares.get_holding(view, holder.member, number)
            capital = shares.capital_key(holder.member, holder.asset)
            balance = holding.count * row.par + holding.instalment
            yield MemberAccount(SHARES, number, row.name, capital, balance, shares=holding.count, par=row.par)


def list_loans(view: View, holder: Holder, today: int) -> list[MemberLoan]:
    """List the member's applications, and the loans that are still owed."""
    numbers = [number for _, number in lending.LOANS.scan_index(view, lending.BY_MEMBER, holder.member)]
    return [
        read_loan(view, number, today)
        for number in numbers
        if get_product(view, lending.get_loan(view, number).product).asset == holder.asset
    ]


def read_loan(view: View, number: int, today: int) -> MemberLoan:
    """Return how a loan stands on a day."""
    loan = lending.get_loan(view, number)
    product = get_product(view, loan.product)
    status = lending.LoanStatus.words()[loan.status].replace(" ", "_")
    terms = (number, product.name, status, loan.principal, loan.start)
    if (claim := lending.CLAIMS.get(view, lending.CLAIMS.key(number))) is not None:
        return MemberLoan(*terms, principal_out=claim.left, payoff=claim.left)
    if loan.status != lending.LoanStatus.ACTIVE:
        return MemberLoan(*terms)
    book = open_loan(view, number, today)
    return MemberLoan(
        *terms, book.state.principal_out, book.count_due(), book.count_payoff(), book.days_late()
    )


def list_guarantees(view: View, holder: Holder, loans: list[MemberLoan]) -> list[MemberGuarantee]:
    """List the guarantees that a member has given, and then those for the member's own loans."""
    given = [
        (loan, holder.member, row)
        for loan, row in security.list_given(view, holder.member)
        if security.get_case(view, loan).asset == holder.asset
    ]
    received = [(one.loan, *pair) for one in loans for pair in security.list_guarantees(view, one.loan)]
    return [
        MemberGuarantee(loan, row.borrower, guarantor, row.amount, row.held, row.is_active)
        for loan, guarantor, row in (*given, *received)
        if row.state != security.GuaranteeState.REPLACED
    ]


def count_cash(view: View, teller: Address, asset: int) -> int:
    """Return what a till holds."""
    till = get_account(view, account_key(teller, Chart.CASH, asset))
    return 0 if till is None else till.debit_balance
