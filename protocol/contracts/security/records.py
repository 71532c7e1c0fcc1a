"""Records of security: a case for each loan, its guarantees and collateral, and the limits of the co-op."""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import MemberId, find_by_account
from protocol.contracts.savings.records import AccountId
from protocol.contracts.security.errors import SecurityError
from protocol.contracts.security.rules import SecurityRules
from protocol.elections.decision import WHOLE_BP
from protocol.types import Address, ContractId
from protocol.vm.context import Context, fail
from protocol.vm.contract import compute_contract_address
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Choice, Data, Integer
from protocol.vm.records import AtMost, Record
from protocol.vm.tables import Index, Table
from protocol.vm.values import Amount, AssetId, Hash, Time, Uint8, Uint16, Uint32
from protocol.vm.view import View

ID: Final = ContractId(33)
ADDRESS_OF: Final[Address] = compute_contract_address("security")
VALUER: Final = "valuer"

SUB_MAX: Final = (1 << 32) - 1
"""The part of a loan's number that names its accounts: four billion loans come before two share one."""


GUARANTEES_MAX: Final = 16
"""Guarantors of one loan, those who only offer included."""
COLLATERAL_MAX: Final = 8
"""Pieces of collateral of one loan."""
KINDS_MAX: Final = 8
"""Kinds of collateral that the terms of one loan can name."""
LOANS_MAX: Final = 32
"""Loans of one member that are not over, and guarantees that one member gives."""
VALUATIONS_MAX: Final = 3
"""Newest valuations that are kept, one of each valuer."""
VALUATION_DAYS: Final = 366
"""So long a valuation counts."""
MARGIN_DAYS: Final = 7
"""From a margin call to the day on which the loan can be enforced."""


PAPER: Final = 0
"""Stands for documented collateral where the number of an asset stands."""

NO_ACCOUNT: Final = (1 << 32) - 1
"""Stands for the savings account of a guarantee of old books that locks nothing."""

LoanId: TypeAlias = Annotated[int, Integer("loan", 1, (1 << 40) - 1)]
PieceId: TypeAlias = Annotated[int, Integer("collateral", 1, COLLATERAL_MAX)]
BasisPoints: TypeAlias = Annotated[int, Integer("basis points", 0, WHOLE_BP)]
Ratio: TypeAlias = Annotated[int, Integer("basis points, also more than all", 0, 10 * WHOLE_BP)]


class GuaranteeState(Choice):
    """Whether a guarantee binds. One that was replaced is kept for what it has paid."""

    OFFERED: Final = 1
    ACTIVE: Final = 2
    REPLACED: Final = 3


class CollateralState(Choice):
    """Whether a piece is in an auction."""

    PLEDGED: Final = 1
    FOR_SALE: Final = 2


class Case(Record):
    """Loans for which something can stand.

    Until a case is bound, offers can be taken back. `required` falls from `required_first` with the
    principal.
    """

    borrower: MemberId
    asset: AssetId
    guarantors_max: Uint8
    is_bound: Annotated[bool, "the loan was disbursed"] = False
    required: Annotated[Amount, "cover that it needs now"] = 0
    required_first: Amount = 0
    is_late: Annotated[bool, "its borrower may not stand for others"] = False
    margin_day: Annotated[Uint32, "last day to bring back the cover; 0: it is there"] = 0
    owed: Annotated[Amount, "what its collateral is sold for"] = 0
    proceeds: Annotated[Amount, "of auctions, not collected yet"] = 0
    kinds: Annotated[
        tuple[AssetId, ...], AtMost(KINDS_MAX), "of collateral, 0: on paper; none: all that the co-op takes"
    ] = ()

    @property
    def to_raise(self) -> int:
        """Return what sales of its collateral have yet to bring."""
        return self.owed - self.proceeds


class Guarantee(Record):
    """Who stands for which loan, and with how much of his savings."""

    borrower: MemberId
    account: Annotated[AccountId, "of savings, in which it is locked"]
    amount: Annotated[Amount, "promised"]
    held: Annotated[Amount, "locked now"]
    called: Annotated[Amount, "paid already"] = 0
    state: Annotated[Uint8, GuaranteeState] = GuaranteeState.OFFERED

    @property
    def is_active(self) -> bool:
        """Return whether it binds the guarantor."""
        return self.state == GuaranteeState.ACTIVE


class Valuation(Record):
    """What a valuer has said of a piece."""

    valuer: Address
    value: Annotated[Amount, "in the asset of the loan"]
    day: Uint32
    document: Hash


class Basis(Record):
    """A valuation as it was given, once the piece has changed its size."""

    value: Amount
    amount: Annotated[Amount, "that was valued"]


class Collateral(Record):
    """What stands for which loan.

    The amount of something on paper is 1. Prices are in the asset of the loan.
    """

    owner: Address
    asset: Annotated[AssetId, "0: on paper"]
    amount: Amount
    document: Annotated[bytes, Data("document", 0, 32)]
    haircut_bp: Annotated[BasisPoints, "of the value, that does not count"]
    valuations: Annotated[tuple[Valuation, ...], AtMost(VALUATIONS_MAX), "newest last"] = ()
    state: Annotated[Uint8, CollateralState] = CollateralState.PLEDGED
    start_price: Annotated[Amount, "of the auction"] = 0
    floor_price: Amount = 0
    begins: Annotated[Time, "of the auction"] = 0
    step_seconds: Annotated[Uint32, "after which its price falls"] = 0
    steps: Annotated[Uint16, "in which it falls to the floor"] = 0

    @property
    def ends(self) -> int:
        """Return the first second after its auction."""
        return self.begins + (self.steps + 1) * self.step_seconds


class Limits(Record):
    """What members can promise, and how collateral is sold."""

    guarantees_max: Annotated[int, Integer("guarantees", 0, LOANS_MAX), "that one member gives"] = 5
    factor_bp: Annotated[BasisPoints, "of a member's savings that he can promise in all"] = WHOLE_BP
    ring_length: Annotated[int, Integer("members", 0, 3), "longest ring that is refused; 0: none is"] = 3
    start_bp: Annotated[Ratio, "first price of an auction, of the value"] = 12_000
    floor_bp: Annotated[Ratio, "last price"] = 6_000
    step_seconds: Annotated[int, Integer("seconds of a step", 60, 86400), "after which the price falls"] = (
        3_600
    )
    steps: Annotated[int, Integer("steps", 1, 1000), "from the first price to the last"] = 48


class CollateralKind(Record):
    """What is taken as collateral; 0 stands for what is on paper."""

    haircut_bp: Annotated[BasisPoints, "of the value, that does not count"]
    margin_bp: Annotated[BasisPoints, "of the cover that is needed, below which more is asked for"]


BY_BORROWER: Final = Index(2, "by_borrower", (uint_key("borrower", 32),), lambda _, case: (case.borrower,))
BY_GUARANTOR: Final = Index(4, "by_guarantor", (uint_key("guarantor_first", 32),), lambda key, _: (key[-1],))
CASES: Final = Table(ID, 1, "case", (uint_key("loan", 40),), Case, (BY_BORROWER,))
GUARANTEE: Final = Table(
    ID, 3, "guarantee", (uint_key("loan", 40), uint_key("guarantor", 32)), Guarantee, (BY_GUARANTOR,)
)
COLLATERAL: Final = Table(ID, 5, "collateral", (uint_key("loan", 40), uint_key("piece", 8)), Collateral)
KINDS: Final = Table(ID, 6, "kind", (uint_key("asset", 32),), CollateralKind)
LIMITS: Final = Table(ID, 7, "limits", (), Limits)
BASES: Final = Table(
    ID, 8, "basis", (uint_key("loan", 40), uint_key("piece", 8), data_key("valuer", 20)), Basis
)


def check_borrower(ctx: Context, case: Case, account: Address) -> None:
    """Check that an account is the borrower's: STANDING. It does not say who that is."""
    if find_by_account(ctx.view, account) != case.borrower:
        borrower = None if SecurityRules.of(ctx).private_borrowers else case.borrower
        fail(SecurityError.STANDING, "security.borrower", borrower, account)


def get_case(view: View, loan: int) -> Case:
    """Return what stands for a loan, as a whole.

    Raises:
        CallFailed: NO_LOAN.
    """
    return CASES.need(view, CASES.key(loan), SecurityError.NO_LOAN, "security.loan", loan)


def put_case(view: View, loan: int, case: Case) -> None:
    """Write the case of a loan."""
    CASES.put(view, CASES.key(loan), case)


def get_guarantee(view: View, loan: int, guarantor: int) -> Guarantee:
    """Return a guarantee.

    Raises:
        CallFailed: NO_GUARANTEE.
    """
    return GUARANTEE.need(
        view, GUARANTEE.key(loan, guarantor), SecurityError.NO_GUARANTEE, "security.guarantee", guarantor
    )


def put_guarantee(view: View, loan: int, guarantor: int, guarantee: Guarantee) -> None:
    """Write a guarantee."""
    GUARANTEE.put(view, GUARANTEE.key(loan, guarantor), guarantee)


def list_guarantees(view: View, loan: int) -> tuple[tuple[int, Guarantee], ...]:
    """List (guarantor, guarantee) of a loan, those only offered included."""
    return tuple([(GUARANTEE.parts(key)[-1], guarantee) for key, guarantee in GUARANTEE.scan(view, loan)])


def list_given(view: View, guarantor: int) -> tuple[tuple[int, Guarantee], ...]:
    """List (loan, guarantee) of what a member has promised."""
    return tuple(
        [(loan, guarantee) for (loan, _), guarantee in GUARANTEE.page(view, BY_GUARANTOR, guarantor)]
    )


def list_cases(view: View, borrower: int) -> tuple[tuple[int, Case], ...]:
    """List (loan, case) of what a member borrows or asks for."""
    return tuple([(loan, case) for (loan,), case in CASES.page(view, BY_BORROWER, borrower)])


def get_collateral(view: View, loan: int, piece: int) -> Collateral:
    """Return a piece of collateral.

    Raises:
        CallFailed: NO_COLLATERAL.
    """
    return COLLATERAL.need(
        view, COLLATERAL.key(loan, piece), SecurityError.NO_COLLATERAL, "security.collateral", piece
    )


def put_collateral(view: View, loan: int, piece: int, collateral: Collateral) -> None:
    """Write a piece of collateral."""
    COLLATERAL.put(view, COLLATERAL.key(loan, piece), collateral)


def delete_collateral(ctx: Context, loan: int, piece: int) -> None:
    """Forget a piece of collateral."""
    COLLATERAL.delete(ctx.view, COLLATERAL.key(loan, piece))
    delete_bases(ctx, loan, piece)


def delete_bases(ctx: Context, loan: int, piece: int, kept: tuple[Valuation, ...] = ()) -> None:
    """Forget the bases of a piece, except those of the valuations that are kept."""
    if not SecurityRules.of(ctx).rounds_once:
        return
    spared = [BASES.key(loan, piece, known.valuer) for known in kept]
    for key, _ in list(BASES.scan(ctx.view, loan, piece)):
        if key not in spared:
            BASES.delete(ctx.view, key)


def list_collateral(view: View, loan: int) -> tuple[tuple[int, Collateral], ...]:
    """List (piece, collateral) of a loan."""
    return tuple([(COLLATERAL.parts(key)[-1], piece) for key, piece in COLLATERAL.scan(view, loan)])


def get_limits(view: View) -> Limits:
    """Return what members can promise, and how collateral is sold."""
    return LIMITS.get(view, LIMITS.key()) or Limits()


def escrow_key(loan: int, asset: int) -> bytes:
    """Return the ledger account in which the collateral and the proceeds of a loan lie."""
    return account_key(ADDRESS_OF, Chart.ESCROW, asset, loan & SUB_MAX)
