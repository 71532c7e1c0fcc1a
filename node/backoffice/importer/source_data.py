"""The books of the old system at the end of the cut-over day, as they were read from its files.

Amounts are minor units. Numbers of members and loans are the text of the files. Names never reach the ledger.
"""

from dataclasses import dataclass, field
from datetime import date
from enum import StrEnum
from typing import NamedTuple


class RepaymentMethod(StrEnum):
    """How a loan of the old system is repaid."""

    FLAT = "flat"
    EQUAL_PRINCIPAL = "equal_principal"
    EQUAL_INSTALMENT = "equal_instalment"
    INTEREST_ONLY = "interest_only"
    BULLET = "bullet"


class ProductTerms(NamedTuple):
    """What a loan product asks for; it counts for loans whose files do not say."""

    product: str
    rate_ppm: int
    method: RepaymentMethod | None = None


@dataclass(frozen=True, slots=True)
class ImportOptions:
    """What is known before the files are read: the cut-over day, and what the co-op was founded with."""

    cut_over: date
    asset: str
    decimals: int
    share_par: int
    savings_products: tuple[str, ...] = ()
    loan_products: tuple[str, ...] = ()
    funds: tuple[str, ...] = ()
    cards: tuple[str, ...] = ()
    """Names of the board and officers, who have keys already."""
    loan_terms: tuple[ProductTerms, ...] = ()


class OldStanding(StrEnum):
    """A member's status in the old system."""

    ACTIVE = "active"
    DORMANT = "dormant"
    SUSPENDED = "suspended"
    EXITING = "exiting"
    DECEASED = "deceased"
    CLOSED = "closed"


class OldDeposit(NamedTuple):
    """A savings account, or a deposit in its term."""

    product: str
    balance: int
    interest: int = 0
    """Earned and not yet credited."""
    opened: date | None = None
    matures: date | None = None
    rate_ppm: int | None = None


class Particulars(NamedTuple):
    """What only the member directory keeps; `born` is an ISO date."""

    phones: tuple[str, ...] = ()
    email: str = ""
    address: str = ""
    branch: str = ""
    born: str = ""

    def complete(self, other: "Particulars") -> "Particulars":
        """Return these with the empty fields taken from another row."""
        return other._replace(**{name: own for name, own in self._asdict().items() if own})


@dataclass(frozen=True, slots=True)
class OldMember:
    """A row of the register, with what the member owns."""

    number: str
    name: str
    joined: date
    standing: OldStanding = OldStanding.ACTIVE
    national_number: str = ""
    village: str = ""
    card: str = ""
    """The founding card of this person, if any."""
    shares: int = 0
    share_instalment: int = 0
    deposits: tuple[OldDeposit, ...] = ()
    free_balance: int = 0
    owed: int = 0
    """Savings below zero, which became a claim of the co-op."""
    particulars: Particulars = field(default_factory=Particulars)


class OldRow(NamedTuple):
    """An instalment that is not paid in full."""

    due: date
    principal: int
    interest: int
    principal_paid: int = 0
    interest_paid: int = 0


class OldGuarantee(NamedTuple):
    """A member's promise for a loan; without an amount it locks nothing."""

    guarantor: str
    amount: int | None


class OldCollateral(NamedTuple):
    """A pledged thing."""

    description: str
    value: int


@dataclass(frozen=True, slots=True)
class OldLoan:
    """A running loan. Its rows, oldest first and each on a day of its own, leave its principal."""

    number: str
    member: str
    product: str
    granted: int
    start: date
    rate_ppm: int | None
    """None where the files name no rate: that of the product."""
    rows: tuple[OldRow, ...]
    penalties: int = 0
    advance: int = 0
    guarantees: tuple[OldGuarantee, ...] = ()
    collateral: tuple[OldCollateral, ...] = ()
    is_charged_off: bool = False
    interest_not_due: int = 0
    """The part of the interest of later rows that the old books count as receivable already."""
    method: RepaymentMethod | None = None

    @property
    def principal(self) -> int:
        """Return what is still lent."""
        return sum(row.principal - row.principal_paid for row in self.rows)

    def count_days_late(self, cut_over: date) -> int:
        """Return the days since its oldest open row fell due."""
        return max((cut_over - self.rows[0].due).days, 0)

    def compute_receivable(self, cut_over: date) -> int:
        """Return its interest in class 1120: what rows that are due leave, and `interest_not_due`."""
        due = sum(row.interest - row.interest_paid for row in self.rows if row.due <= cut_over)
        return due + self.interest_not_due


class OldAccount(NamedTuple):
    """An account of the trial balance; debits are above zero."""

    code: str
    name: str
    ledger_class: int
    balance: int
    fund: str = ""
    """Which fund an account of class 3030 is."""


class OldBudgetLine(NamedTuple):
    """A line of the running year's budget."""

    fund: str
    name: str
    amount: int
    spent: int


@dataclass(frozen=True, slots=True)
class SourceData:
    """Existing records in which the entries sum to the general ledger accounts."""

    given: ImportOptions
    members: tuple[OldMember, ...]
    loans: tuple[OldLoan, ...]
    accounts: tuple[OldAccount, ...]
    budget_lines: tuple[OldBudgetLine, ...] = ()
    has_set_off: bool = False
    """The loan contracts allow set-off from the current account when the grace ends."""
