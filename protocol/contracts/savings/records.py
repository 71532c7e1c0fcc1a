"""Records of savings: products, rates, accounts, what all of them have earned, and the exit queue."""

from functools import lru_cache
from typing import Annotated, Final, TypeAlias

from protocol.contracts.ledger.accounts import account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import MemberId
from protocol.contracts.savings.errors import SavingsError
from protocol.elections.decision import WHOLE_BP
from protocol.finance.day_count import POSITIONS_KEPT, RATE_UNIT, DayCount
from protocol.money import date_from_days
from protocol.types import Address, ContractId
from protocol.vm.contract import compute_contract_address
from protocol.vm.keys import uint_key
from protocol.vm.kinds import (
    Choice,
    Integer,
    Text,
)
from protocol.vm.records import AtMost, Inline, Record
from protocol.vm.tables import Index, Table
from protocol.vm.values import Amount, AssetId, Uint16, Uint32, Uint48, wide_integer
from protocol.vm.view import View

ID: Final = ContractId(30)
ADDRESS_OF: Final[Address] = compute_contract_address("savings")


BANDS_MAX: Final = 6
RATE_MAX_PPM: Final = 10 * RATE_UNIT
TERM_DAYS_MAX: Final = 3_660
NOTICE_DAYS_MAX: Final = 366
ACCOUNTS_MAX: Final = 16
"""Accounts of one member in one product."""
EXACT_BYTES: Final = 24
"""An exact accumulator: amount * rate * parts over a century, and of all accounts together."""
DAY_LAST: Final = (1 << 32) - 1
REGULAR_MONTHS: Final = 24
"""Months for which it is kept whether a member has put something aside."""

ACCOUNT: Final = Integer("savings account", 1, (1 << 32) - 1)

ProductId: TypeAlias = Annotated[int, Integer("savings product", 1, (1 << 16) - 1)]
AccountId: TypeAlias = Annotated[int, ACCOUNT]
Rate: TypeAlias = Annotated[int, Integer("rate in ppm a year", 0, RATE_MAX_PPM)]
Rates: TypeAlias = Annotated[tuple[Rate, ...], AtMost(BANDS_MAX, low=1)]
Bands: TypeAlias = Annotated[tuple[Amount, ...], AtMost(BANDS_MAX, low=1)]
Exact: TypeAlias = Annotated[int, wide_integer("exact interest", EXACT_BYTES)]
BasisPoints: TypeAlias = Annotated[int, Integer("basis points", 0, WHOLE_BP)]


class ProductKind(Choice):
    """When savings can be taken back, and by whom they are made."""

    ON_DEMAND: Final = 1
    WITH_NOTICE: Final = 2
    FOR_A_TERM: Final = 3
    REGULAR: Final = 4
    OF_A_GROUP: Final = 5
    DEPOSITS: Final = 6


class Basis(Choice):
    """Which balance earns."""

    DAILY: Final = 1
    MINIMUM: Final = 2
    AVERAGE: Final = 3

    @classmethod
    def words(cls) -> dict[int, str]:
        """Return them as members read them."""
        return {
            cls.DAILY: "each day's balance",
            cls.MINIMUM: "the lowest of the period",
            cls.AVERAGE: "its average",
        }


class DayCounts(Choice):
    """The conventions of `DayCount`."""

    @classmethod
    def words(cls) -> dict[int, str]:
        """Return them as bankers write them."""
        return dict(enumerate(("30/360", "30E/360", "ACT/360", "ACT/365F", "ACT/364", "ACT/ACT"), 1))


class Product(Record):
    """What members can save in."""

    name: Annotated[str, Text("name", 64)]
    asset: AssetId
    kind: Annotated[int, Integer("product kind", ProductKind.ON_DEMAND, ProductKind.OF_A_GROUP), ProductKind]
    day_count: Annotated[int, Integer("day count", min(DayCount), max(DayCount)), DayCounts]
    floors: Annotated[Bands, "where each band begins; the first at 0"]
    minimum: Annotated[Amount, "kept as long as the account is open"]
    notice_days: Annotated[int, Integer("days", 0, NOTICE_DAYS_MAX)]
    term_days: Annotated[int, Integer("days", 0, TERM_DAYS_MAX)]
    break_bp: Annotated[BasisPoints, "of the interest that is lost when a term is broken"]
    posting_months: Annotated[int, Integer("months", 1, 12), "how often interest is credited"]
    withholding_bp: Annotated[BasisPoints, "of the interest, kept back as tax"]
    reserve_bp: Annotated[BasisPoints, "liquid assets for deposits, below which withdrawals wait"]
    daily_free: Annotated[Amount, "that a member may always withdraw in a day"]
    basis: Annotated[int, Integer("balance basis", Basis.DAILY, Basis.AVERAGE), Basis, "what earns"]
    monthly: Annotated[Amount, "expected each month; regular savings earn once it is there"]


PRODUCTS: Final = Table(ID, 1, "product", (uint_key("product", 16),), Product)


class Product3(Product):
    """What members can save in."""

    # The schemas of the released versions keep their range of kinds. The rows are the same.
    kind: Annotated[int, Integer("product kind", ProductKind.ON_DEMAND, ProductKind.DEPOSITS), ProductKind]


PRODUCTS_3: Final = Table(ID, 1, "product", (uint_key("product", 16),), Product3)


class RateChange(Record):
    """Rates from a day on, newest first."""

    rates: Annotated[Rates, "one for each band"]


RATE_HISTORY: Final = Table(
    ID, 2, "rates", (uint_key("product", 16), uint_key("day_from_end", 32)), RateChange
)


class Total(Record):
    """What all accounts of a product have earned."""

    bands: Annotated[Bands, "sum over all accounts of what earns in each band"]
    earned: Annotated[Exact, "of all accounts, not credited yet"]
    as_of: Uint32
    booked: Annotated[Amount, "of it, in class 2060"]
    job: Annotated[Uint48, "that runs every day; 0 while nobody saves"]
    balances: Annotated[Bands, "sum over all accounts of what lies in each band"]
    credited: Annotated[Uint32, "day as of which interest was credited last, or is being credited"]


TOTALS: Final = Table(ID, 3, "total", (uint_key("product", 16),), Total)


BY_MEMBER: Final = Index(5, "by_member", (uint_key("member", 32),), lambda _, row: (row.member,))
BY_PRODUCT: Final = Index(6, "by_product", (uint_key("product", 16),), lambda _, row: (row.product,))


class Account(Record):
    """Savings accounts.

    After rounding, `earned` can be below zero by less than half a unit. What is locked stays and earns.
    """

    member: MemberId
    product: ProductId
    earned: Annotated[Exact, "since interest was last credited, in ppm * parts of a year"]
    as_of: Annotated[Uint32, "day up to which it has earned"]
    locked: Annotated[Amount, "held by guarantees and for the member's own loans"]
    notice: Annotated[Amount, "that may be withdrawn from the day of notice on"]
    notice_day: Uint32
    opened: Uint32
    matures: Annotated[Uint32, "of a term deposit; 0: none"]
    base: Annotated[Amount, "that earns"]
    put_in: Annotated[Amount, "in the month up to which it has earned, less withdrawals; deposits: in all"]


ACCOUNTS: Final = Table(ID, 4, "account", (uint_key("account", 32),), Account, (BY_MEMBER, BY_PRODUCT))


class Exit(Record):
    """Withdrawals that wait for liquidity."""

    amount: Amount


EXITS: Final = Table(ID, 7, "exit", (uint_key("asset", 32), uint_key("account", 32)), Exit)


class Queue(Record):
    """The total of each withdrawal queue, and the round in which it is paid once a day."""

    total: Amount
    day: Annotated[Uint32, "on which the newest round began"] = 0
    asked: Annotated[Amount, "the total when the round began; 0: it has ended"] = 0
    budget: Annotated[Amount, "that the round divides"] = 0
    after: Annotated[Uint32, "the last account that has had its turn"] = 0


QUEUES: Final = Table(ID, 112, "queue", (uint_key("asset", 32),), Queue)
RAISED_EXITS: Final = Table(
    ID,
    113,
    "raised_exit",
    (uint_key("asset", 32), uint_key("account", 32)),
    Exit,
    doc="What counts in the running round of a request that was made or raised after the round began.",
)


class FreeUsed(Record):
    """What a member has withdrawn on a day although liquidity was short."""

    day: Uint32
    amount: Amount


FREE_USED: Final = Table(ID, 8, "free_used", (uint_key("asset", 32), uint_key("member", 32)), FreeUsed)


class Counter(Record):
    """Newest numbers."""

    products: Uint16
    accounts: Uint32


COUNTER: Final = Table(ID, 9, "counter", (), Counter)


class DepositMonths(Record):
    """In which of the last months a member has put something aside."""

    month: Annotated[Uint32, "newest, from year 0"]
    bits: Annotated[Uint32, "bit n: n months earlier"]

    def compute_bits(self, month: int) -> int:
        """Compute the bits as seen from a later month."""
        return self.bits << min(month - self.month, REGULAR_MONTHS) & (1 << REGULAR_MONTHS) - 1


DEPOSIT_MONTHS: Final = Table(ID, 10, "deposit_months", (uint_key("member", 32),), DepositMonths)


class Fixed(Record):
    """Rates that term deposits keep: those up to an account, and above that of the previous record."""

    rates: Rates
    since: Annotated[Uint32, "day on which the product left them"]


FIXED_RATES: Final = Table(
    ID, 11, "fixed_rates", (uint_key("product", 16), uint_key("newest_account", 32)), Fixed
)


OWN_RATES: Final = Table(
    ID,
    14,
    "own_rates",
    (uint_key("account", 32),),
    Fixed,
    doc="Rates that term deposits of an old system keep.",
)


class Sums(Record):
    """The deposits that keep older rates, by the day on which they mature."""

    bands: Annotated[Bands, "sum of what lies in each band"]
    weight: Annotated[Exact, "sum of amount * rate"]


class FixedSums(Record):
    """The deposits of a product that keep older rates."""

    sums: Inline[Sums]
    changed: Annotated[Uint32, "day of a change whose deposits are not in it yet; 0: none"]


FIXED_SUMS: Final = Table(ID, 12, "fixed_sums", (uint_key("product", 16),), FixedSums)

MATURING: Final = Table(ID, 13, "maturing", (uint_key("product", 16), uint_key("day", 32)), Sums)


class Closed(Record):
    """Whose an account was: its balances count for the surplus of the year in which it was closed."""

    member: MemberId
    product: ProductId


CLOSED: Final = Table(ID, 20, "closed", (uint_key("account", 32),), Closed)


def note_deposit(view: View, member: int, day: int) -> None:
    """Note that a member has put something aside in the month of a day."""
    month, key = count_months(day), DEPOSIT_MONTHS.key(member)
    old = DEPOSIT_MONTHS.get(view, key) or DepositMonths(month, bits=0)
    new = DepositMonths(month, old.compute_bits(month) | 1)
    if new != old:
        DEPOSIT_MONTHS.put(view, key, new)


def count_deposit_months(view: View, member: int, day: int) -> int:
    """Return in how many of the last 24 months, with that of the day, a member has put something aside."""
    month = count_months(day)
    old = DEPOSIT_MONTHS.get(view, DEPOSIT_MONTHS.key(member)) or DepositMonths(month, bits=0)
    return old.compute_bits(month).bit_count()


@lru_cache(POSITIONS_KEPT)
def count_months(day: int) -> int:
    """Return the number of the month of a day, from year 0."""
    year, month, _ = date_from_days(day)
    return year * 12 + month - 1


def get_product(view: View, number: int) -> Product:
    """Return a product.

    Raises:
        CallFailed: NO_PRODUCT.
    """
    return PRODUCTS.need(view, PRODUCTS.key(number), SavingsError.NO_PRODUCT, "savings.product", number)


def get_savings(view: View, number: int) -> Account:
    """Return an account.

    Raises:
        CallFailed: NO_ACCOUNT.
    """
    return ACCOUNTS.need(view, ACCOUNTS.key(number), SavingsError.NO_ACCOUNT, "savings.account", number)


def get_total(view: View, product: int) -> Total:
    """Return the sums of a product that exists."""
    total = TOTALS.get(view, TOTALS.key(product))
    assert total is not None, "a product has its sum"
    return total


def put_savings(view: View, number: int, account: Account) -> None:
    """Write an account."""
    ACCOUNTS.put(view, ACCOUNTS.key(number), account)


def ledger_key(number: int, product: Product) -> bytes:
    """Return the ledger account in which the money of an account lies."""
    account_class = Chart.TERM_DEPOSITS if product.kind == ProductKind.FOR_A_TERM else Chart.SAVINGS
    return account_key(ADDRESS_OF, account_class, product.asset, number)


def find_balance(view: View, number: int, product: Product) -> int:
    """Return the balance of an account, minor units."""
    row = get_account(view, ledger_key(number, product))
    return 0 if row is None else row.credit_balance


def list_saved(view: View, member: int) -> tuple[tuple[int, int], ...]:
    """List (asset, minor units) of what a member saves, ascending."""
    found: dict[int, int] = {}
    for (number,), row in ACCOUNTS.page(view, BY_MEMBER, member):
        product = get_product(view, row.product)
        found[product.asset] = found.get(product.asset, 0) + find_balance(view, number, product)
    return tuple(sorted(found.items()))


def sum_savings(view: View, member: int, asset: int) -> int:
    """Return what a member saves in an asset, minor units."""
    return sum([amount for saved_in, amount in list_saved(view, member) if saved_in == asset])
