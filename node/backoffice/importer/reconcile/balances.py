"""The balances of the old system and of the chain on one day, in the same form."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date
from enum import StrEnum
from typing import Final, Generic, NamedTuple, TypeAlias, TypeVar

from node.backoffice.importer.opening_balances import MovedMember, OpeningBook
from node.backoffice.importer.source_data import (
    ImportOptions,
    OldAccount,
    OldLoan,
    OldMember,
    OldStanding,
    SourceData,
)
from node.backoffice.loan_standing import open_loan
from protocol.contracts.ledger import books
from protocol.contracts.ledger.accounts import account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending import records as lending
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.members.records import MEMBERS, OPEN_STATUSES, MemberStatus
from protocol.contracts.savings import records as savings
from protocol.contracts.savings.interest import compute_more, find_posting
from protocol.contracts.savings.rates import get_rates
from protocol.contracts.shares import records as shares
from protocol.elections.decision import WHOLE_BP
from protocol.finance.day_count import ACCRUAL_UNIT
from protocol.money import Rounding, date_from_days, days_from_date, mul_div
from protocol.vm.view import View

Number = TypeVar("Number", str, int)
"""Of a member or a loan: text in the old system, an integer on the chain."""


class Item(StrEnum):
    """What a balance is of."""

    SHARES = "shares"
    SAVINGS = "savings"
    FREE = "free"
    PRINCIPAL = "principal"
    INTEREST = "interest"
    PENALTIES = "penalties"
    ADVANCE = "advance"
    CHARGED_OFF = "charged_off"
    CASH = "cash"
    BANK = "bank"


Amounts: TypeAlias = Counter[tuple[Item, str]]
"""Minor units by item and savings product."""

_CASH_CLASSES: Final = {Chart.CASH: Item.CASH, Chart.BANK: Item.BANK}


class LoanBalances(NamedTuple, Generic[Number]):
    """What is owed of a loan, and by what it can be recognised."""

    member: Number
    start: date
    granted: int
    amounts: Amounts


@dataclass(frozen=True, slots=True)
class Balances(Generic[Number]):
    """Members, running loans, and cash; no cash where an export has no trial balance."""

    members: dict[Number, Amounts]
    loans: dict[Number, LoanBalances[Number]]
    cash: Amounts


class Crediting(NamedTuple):
    """The newest day on which the chain credited interest on savings, and the next."""

    last: date
    next: date


def collect_old(
    given: ImportOptions,
    members: Iterable[OldMember],
    loans: Iterable[OldLoan],
    accounts: Sequence[OldAccount],
) -> Balances[str]:
    """Collect the balances of an export; `given.cut_over` is its day."""
    found: Balances[str] = Balances({}, {}, Counter())
    for member in members:
        amounts: Amounts = Counter()
        amounts[Item.SHARES, ""] = member.shares * given.share_par + member.share_instalment
        amounts[Item.FREE, ""] = member.free_balance
        for deposit in member.deposits:
            amounts[Item.SAVINGS, deposit.product] += deposit.balance
        if member.standing is not OldStanding.CLOSED or any(amounts.values()):
            found.members.setdefault(member.number, Counter()).update(amounts)
    for loan in loans:
        principal, interest = _split_owed(loan, given.cut_over)
        amounts = _list_owed(principal, interest, loan.penalties, loan.advance)
        if loan.is_charged_off:
            amounts = Counter({(Item.CHARGED_OFF, ""): principal + interest + loan.penalties})
        if any(amounts.values()):
            owed = LoanBalances(loan.member, loan.start, loan.granted, Counter())
            found.loans.setdefault(loan.number, owed).amounts.update(amounts)
    for account_class, item in _CASH_CLASSES.items() if accounts else ():
        found.cash[item, ""] = sum(one.balance for one in accounts if one.ledger_class == account_class)
    return found


def collect_chain(view: View, asset: int, day: date) -> Balances[int]:
    """Collect the balances of one currency in the state at the end of a day."""
    members: dict[int, Amounts] = defaultdict(Counter)
    for key, member in MEMBERS.scan(view):
        free = get_account(view, account_key(member.account, Chart.FREE_BALANCE, asset))
        balance = 0 if free is None else free.credit_balance
        if member.status in OPEN_STATUSES and (balance or member.status != MemberStatus.APPLICANT):
            members[int(MEMBERS.parts(key)[0])][Item.FREE, ""] = balance
    classes = {shares.CLASSES.parts(key)[0]: one for key, one in shares.CLASSES.scan(view)}
    for key, holding in shares.HOLDINGS.scan(view):
        holder, number = shares.HOLDINGS.parts(key)
        if classes[number].asset == asset:
            members[int(holder)][Item.SHARES, ""] += holding.count * classes[number].par + holding.instalment
    products = _list_savings_products(view, asset)
    for key, account in savings.ACCOUNTS.scan(view):
        product = products.get(account.product)
        if product and (balance := savings.find_balance(view, int(savings.ACCOUNTS.parts(key)[0]), product)):
            members[account.member][Item.SAVINGS, product.name] += balance
    totals = books.list_balances(view, asset)
    cash = Counter({(item, ""): books.find_balance(totals, one) for one, item in _CASH_CLASSES.items()})
    return Balances(dict(members), _collect_loans(view, asset, day), cash)


def add_early_interest(
    view: View, asset: int, day: date, old: Balances[str], chain: Balances[int]
) -> list[str]:
    """Add tomorrow's interest to the chain's balances of the products that the old system has credited today.

    The chain credits a period on the first day of the next, many systems on its last. That counts as done
    when the old total of a product is nearer to the total with the interest than to the one without.
    """
    tomorrow, added = days_from_date(day.year, day.month, day.day) + 1, []
    for number, product in _list_savings_products(view, asset).items():
        if product.kind == savings.ProductKind.FOR_A_TERM or find_posting(product, tomorrow) != tomorrow:
            continue
        coming, key = Counter[int](), (Item.SAVINGS, product.name)
        for _, account in savings.ACCOUNTS.scan_index(view, savings.BY_PRODUCT, number):
            row = savings.get_savings(view, int(account))
            more, _, _ = compute_more(
                view, row, product, savings.find_balance(view, int(account), product), tomorrow
            )
            gross = mul_div(max(row.earned + more, 0), 1, ACCRUAL_UNIT, Rounding.HALF_EVEN)
            coming[row.member] += gross - mul_div(gross, product.withholding_bp, WHOLE_BP, Rounding.HALF_EVEN)
        lacking = sum(one[key] for one in old.members.values()) - sum(
            one[key] for one in chain.members.values()
        )
        if 2 * lacking > coming.total() > 0:
            added.append(product.name)
            for member, interest in coming.items():
                chain.members.setdefault(member, Counter())[key] += interest
    return added


def has_same_balances(book: OpeningBook, old: SourceData) -> bool:
    """Return whether old books give each member and each loan the balance that an opening book has."""
    members = {one.number: _list_owned(one) for one in old.members}
    moved = {one.old_number: _list_owned(one) for one in book.members}
    loans = {one.number: _split_owed(one, book.cut_over)[0] for one in old.loans}
    return members == moved and loans == {one.old_number: one.principal for one in book.loans}


def find_crediting(view: View, asset: int) -> Crediting | None:
    """Return when interest is credited; None where nobody has savings that earn any before their end."""
    days = []
    for number, product in _list_savings_products(view, asset).items():
        total = savings.get_total(view, number)
        earns = any(total.balances) and any(get_rates(view, number))
        if earns and product.kind != savings.ProductKind.FOR_A_TERM:
            days.append((total.credited, find_posting(product, total.credited, 1)))
    if not days:
        return None
    last, coming = zip(*days, strict=True)
    return Crediting(date(*date_from_days(max(last))), date(*date_from_days(min(coming))))


def _collect_loans(view: View, asset: int, day: date) -> dict[int, LoanBalances[int]]:
    found = {}
    today = days_from_date(day.year, day.month, day.day)
    for key, loan in lending.LOANS.scan(view):
        number, product = int(lending.LOANS.parts(key)[0]), get_product(view, loan.product)
        if product.asset != asset:
            continue
        if loan.status == lending.LoanStatus.ACTIVE:
            book = open_loan(view, number, today)
            state = book.state
            amounts = _list_owed(
                state.principal_out, book.count_interest(), book.count_penalty(), state.advance
            )
        elif loan.status == lending.LoanStatus.CHARGED_OFF:
            claim = lending.CLAIMS.get(view, lending.CLAIMS.key(number))
            amounts = Counter({(Item.CHARGED_OFF, ""): 0 if claim is None else claim.left})
        else:
            continue
        if any(amounts.values()):
            found[number] = LoanBalances(
                loan.member, date(*date_from_days(loan.start)), loan.principal, amounts
            )
    return found


def _list_owned(member: OldMember | MovedMember) -> list[int]:
    return [
        member.shares,
        member.share_instalment,
        member.free_balance,
        *[one.balance for one in member.deposits],
    ]


def _split_owed(loan: OldLoan, day: date) -> tuple[int, int]:
    """Return the principal of a loan, and the interest that is due by a day."""
    principal = sum(row.principal - row.principal_paid for row in loan.rows)
    return principal, sum(row.interest - row.interest_paid for row in loan.rows if row.due <= day)


def _list_owed(principal: int, interest: int, penalties: int, advance: int) -> Amounts:
    return Counter(
        {
            (Item.PRINCIPAL, ""): principal,
            (Item.INTEREST, ""): interest,
            (Item.PENALTIES, ""): penalties,
            (Item.ADVANCE, ""): advance,
        }
    )


def _list_savings_products(view: View, asset: int) -> dict[int, savings.Product]:
    rows = savings.PRODUCTS.scan(view)
    return {int(savings.PRODUCTS.parts(key)[0]): one for key, one in rows if one.asset == asset}
