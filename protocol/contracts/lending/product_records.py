"""The record of a loan product, and its ledger accounts."""

from enum import IntEnum
from typing import Annotated, Final, TypeAlias

from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending.errors import LendingError
from protocol.contracts.lending.product_options import NO_OPTIONS, ProductOptions, get_options
from protocol.contracts.lending.records import (
    ADDRESS_OF,
    ID,
    LOANS_OPEN_MAX,
    PRODUCT,
    BasisPoints,
    Loan,
    Rate,
    RowCount,
    Rows,
)
from protocol.contracts.members.records import RoleName
from protocol.contracts.savings.records import DayCounts
from protocol.contracts.security.records import GUARANTEES_MAX, KINDS_MAX
from protocol.contracts.treasury.records import FundId
from protocol.elections.decision import WHOLE_BP
from protocol.finance.allocation import Bucket, FutureRule
from protocol.finance.day_count import RATE_UNIT, DayCount
from protocol.finance.provisioning import CLASSES_MAX, Band
from protocol.finance.schedule import EVERY_MAX, ROWS_MAX, Method, PeriodUnit
from protocol.vm.keys import uint_key
from protocol.vm.kinds import Choice, Integer, Text
from protocol.vm.records import AtMost, Inline, Record, from_value, replace, to_value
from protocol.vm.tables import Table
from protocol.vm.values import Amount, AssetId, Positive
from protocol.vm.view import View

DAYS_MAX: Final = 3_660
CUSTOM_ROWS_MAX: Final = 120
"""Rows whose parts of the principal a product can name."""
APPROVALS_MAX: Final = 7


RowNumber: TypeAlias = Annotated[int, Integer("row", 0, ROWS_MAX - 1)]
Multiple: TypeAlias = Annotated[int, Integer("basis points", 0, 1000 * WHOLE_BP)]
Days: TypeAlias = Annotated[int, Integer("days", 0, DAYS_MAX)]
Guarantors: TypeAlias = Annotated[int, Integer("guarantors", 0, GUARANTEES_MAX)]


class DecidedBy(Choice):
    """Who decides the applications that the policy does not."""

    COMMITTEE: Final = 0
    INSIDERS_BY_VOTE: Final = 1
    VOTE: Final = 2

    @classmethod
    def words(cls) -> dict[int, str]:
        """Return the words that commands take and show."""
        return {cls.COMMITTEE: "the committee", cls.INSIDERS_BY_VOTE: "it too", cls.VOTE: "members vote"}


class EarlyRule(Choice):
    """`FutureRule` in the words of members."""

    SMALLER_INSTALMENTS: Final = FutureRule.REDUCE_INSTALMENT.value
    FEWER: Final = FutureRule.REDUCE_TERM.value
    KEPT_FOR_THE_NEXT_ROWS: Final = FutureRule.NEXT.value


def _name_members(numbers: type[IntEnum]) -> type[Choice]:
    return type(numbers.__name__, (Choice,), {member.name: member.value for member in numbers})


class Product(Record):
    """The terms of a product. They never change: a new product replaces it, and loans keep the old one."""

    name: Annotated[str, Text("name", 64)]
    asset: AssetId
    principal_min: Positive
    principal_max: Positive
    rows_min: Rows
    rows_max: Rows
    rate_ppm: Rate
    method: Annotated[int, Integer("method", min(Method), max(Method)), _name_members(Method)]
    day_count: Annotated[int, Integer("day count", min(DayCount), max(DayCount)), DayCounts]
    period_unit: Annotated[int, Integer("unit", min(PeriodUnit), max(PeriodUnit)), _name_members(PeriodUnit)]
    every: Annotated[int, Integer("every", 1, EVERY_MAX)]
    instalment_unit: Annotated[Positive, "an instalment is a multiple of it"]
    grace_principal: Annotated[RowNumber, "first rows that repay no principal"]
    grace_interest: Annotated[RowNumber, "first rows whose interest falls due with the row after them"]
    interest_free: Annotated[RowCount, "first rows in which no interest arises"]
    balloon_bp: Annotated[BasisPoints, "of the principal, left for the last row"]
    early_rule: Annotated[
        int, Integer("early rule", min(FutureRule), max(FutureRule)), EarlyRule, "of what is paid in advance"
    ]
    order: Annotated[
        tuple[Annotated[int, Integer("bucket", 0, max(Bucket))], ...],
        AtMost(len(Bucket), low=len(Bucket)),
        "of what is paid first",
    ]
    grace_days: Annotated[Days, "in which a row that is due is not late yet"]
    penalty_flat: Annotated[Amount, "for a row that is late"]
    penalty_ppm: Annotated[int, Integer("ppm a day", 0, RATE_UNIT), "of the principal that is late"]
    cap_bp: Annotated[Multiple, "of the principal: most that interest and penalties can be; 0: no cap"]
    fee_flat: Annotated[Amount, "at disbursement"]
    fee_bp: Annotated[BasisPoints, "of the principal, at disbursement"]
    months_min: Annotated[int, Integer("months", 0, 600), "of membership"]
    shares_min: Annotated[Amount, "share capital paid in"]
    loans_max: Annotated[int, Integer("loans", 1, LOANS_OPEN_MAX), "of one member at a time"]
    savings_multiple_bp: Annotated[Multiple, "most debt for own savings; 0: not asked"]
    dsr_bp: Annotated[BasisPoints, "most of a year's income that a year's instalments take; 0: not asked"]
    exposure_bp: Annotated[BasisPoints, "most of the co-op's equity that one member owes; 0: not asked"]
    reserve_bp: Annotated[BasisPoints, "of all savings, that stay liquid after a disbursement"]
    auto_max: Annotated[Amount, "most debt for which no committee is asked"]
    committee: Annotated[RoleName, "role that decides the rest"]
    approvals: Annotated[int, Integer("approvals", 1, APPROVALS_MAX), "of so many who hold it"]
    class_days: Annotated[
        tuple[Days, ...], AtMost(CLASSES_MAX, low=1), "days past due from which each class counts; first 0"
    ]
    class_bp: Annotated[
        tuple[BasisPoints, ...], AtMost(CLASSES_MAX, low=1), "of the principal, set aside in each class"
    ]
    floor_bp: Annotated[BasisPoints, "of all that is 31 to 365 days late, set aside at least"]
    suspend_days: Annotated[
        int, Integer("days", 1, DAYS_MAX), "days past due from which interest is no income"
    ]
    enforce_days: Annotated[Days, "days past due from which security is used; 0: never"]
    charge_off_days: Annotated[int, Integer("days", 1, DAYS_MAX)]
    waive_max: Annotated[Amount, "of penalties, that one decision of a loan officer forgives"]
    guarantors_max: Guarantors
    coverage_bp: Annotated[Multiple, "of the principal, for which guarantees and collateral stand; 0: none"]
    score_min: Annotated[int, Integer("score", 0, 1000), "with which the policy decides; 0: not asked"]
    by_score: Annotated[bool, "the table of credit adds to the rate, and says what the policy lends"]
    is_daily: Annotated[bool, "interest follows what is out each day; else it is that of the rows"]
    is_smooth: Annotated[bool, "what the last level instalment differs by is spread over all"]
    custom_bp: Annotated[
        tuple[BasisPoints, ...], AtMost(CUSTOM_ROWS_MAX), "of custom: parts of the principal, row by row"
    ]
    spreads_fee: Annotated[bool, "the fee is income as rows fall due; else at once"]
    fund: Annotated[FundId, "of the treasury, that bears what is lost first; 0: none"]
    guarantors_min: Annotated[Guarantors, "with whom the policy decides"] = 0
    collateral: Annotated[
        tuple[AssetId, ...], AtMost(KINDS_MAX), "that stands for it, 0: on paper; none: all the co-op takes"
    ] = ()
    decided_by: Annotated[
        int,
        Integer("decided by", DecidedBy.COMMITTEE, DecidedBy.VOTE),
        DecidedBy,
        "who decides what the policy does not; with 1, members vote on the loans of insiders",
    ] = DecidedBy.COMMITTEE
    forgive_max: Annotated[
        Amount, "of interest that is due, that one decision of a loan officer forgives"
    ] = 0


class ProductWithOptions(Product):
    """A product as `get_product` returns it if it has options. It is never stored in this form."""

    options: ProductOptions = NO_OPTIONS


class StoredProduct(Record):
    """What members can borrow."""

    terms: Inline[Product]
    is_open: Annotated[bool, "for applications"]


PRODUCTS: Final = Table(ID, 1, "product", (uint_key("product", 16),), StoredProduct)


def list_bands(product: Product) -> tuple[Band, ...]:
    """Return the classes of a product."""
    return tuple([Band(*pair) for pair in zip(product.class_days, product.class_bp, strict=True)])


def options_of(product: Product) -> ProductOptions:
    """Return the options of a product that `get_product` has returned."""
    return product.options if isinstance(product, ProductWithOptions) else NO_OPTIONS


def add_options(product: Product, options: ProductOptions) -> Product:
    """Return a stored product together with its options."""
    if options == NO_OPTIONS:
        return product
    return from_value(ProductWithOptions, (*to_value(product), to_value(options)))


def get_product(view: View, number: int) -> Product:
    """Return a product with its options.

    Raises:
        CallFailed: NO_PRODUCT.
    """
    return add_options(get_stored(view, number).terms, get_options(view, number))


def get_stored(view: View, number: int) -> StoredProduct:
    """Return the stored record of a product.

    Raises:
        CallFailed: NO_PRODUCT.
    """
    return PRODUCTS.need(view, PRODUCTS.key(number), LendingError.NO_PRODUCT, "lending.product", number)


def get_terms(view: View, loan: Loan) -> Product:
    """Return the product of a loan, with the rate that was fixed for it."""
    return replace(get_product(view, loan.product), rate_ppm=loan.rate_ppm)


def clearing_key(product: Product) -> bytes:
    """Return the account through which what security brings comes in."""
    return account_key(ADDRESS_OF, Chart.ESCROW, product.asset)


def guarantors_key(product: Product) -> bytes:
    """Return the account through which guarantors pay from version 4 on, so that the journal shows it."""
    return account_key(ADDRESS_OF, Chart.ESCROW, product.asset, PRODUCT.high + 1)


def ledger_key(account_class: int, product: Product, number: int) -> bytes:
    """Return the account of a class for a product."""
    return account_key(ADDRESS_OF, account_class, product.asset, number)
