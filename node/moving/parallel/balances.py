"""The balances of the old system and of the chain on one day, in the same form."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date
from enum import StrEnum
from typing import Final, Generic, NamedTuple, TypeAlias, TypeVar

from node.moving.old_books import Given, OldAccount, OldLoan, OldMember, OldStanding
from protocol.contracts.ledger import books
from protocol.contracts.ledger.accounts import CASHIER_FLOAT, CUSTODY, MEMBER_FREE, account_key, get_account
from protocol.contracts.lending import records as lending
from protocol.contracts.lending.posting import open_book
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.members.records import MEMBERS, OPEN_STATUSES, MemberStatus
from protocol.contracts.savings import records as savings
from protocol.contracts.savings.interest import find_posting
from protocol.contracts.savings.rates import get_rates
from protocol.contracts.shares import records as shares
from protocol.money import date_from_days, days_from_date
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

_CASH_CLASSES: Final = {CASHIER_FLOAT: Item.CASH, CUSTODY: Item.BANK}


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
    given: Given, members: Iterable[OldMember], loans: Iterable[OldLoan], accounts: Sequence[OldAccount]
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
        principal = sum(row.principal - row.principal_paid for row in loan.rows)
        interest = sum(row.interest - row.interest_paid for row in loan.rows if row.due <= given.cut_over)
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
        free = get_account(view, account_key(member.account, MEMBER_FREE, asset))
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
    found, version = {}, lending.get_next_version(view)
    today = days_from_date(day.year, day.month, day.day)
    for key, loan in lending.LOANS.scan(view):
        number, product = int(lending.LOANS.parts(key)[0]), get_product(view, loan.product)
        if product.asset != asset:
            continue
        if loan.status == lending.LoanStatus.ACTIVE:
            book = open_book(view, number, loan, product, lending.get_state(view, number), today, version)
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
