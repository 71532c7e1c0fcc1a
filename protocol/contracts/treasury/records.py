"""Records of treasury: funds, budget lines, payments, streams, tiers and closed years."""

from typing import Annotated, Final, TypeAlias

from protocol.contracts import auth
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import BOARD, RoleName
from protocol.contracts.treasury.errors import TreasuryError
from protocol.errors import Code
from protocol.types import Address, ContractId
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Role, Signed, compute_contract_address
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Choice, Integer, Text
from protocol.vm.records import AtMost, Record
from protocol.vm.tables import Index, Table
from protocol.vm.values import Amount, AssetId, Balance, Hash, Positive, Time, Uint8, Uint32, Uint48
from protocol.vm.view import View

ID: Final = ContractId(20)
ADDRESS_OF: Final[Address] = compute_contract_address("treasury")
TREASURER: Final = "treasurer"

CLOSING_SUB: Final = (1 << 32) - 1
"""`sub` of the account that takes a class to zero when a year is closed."""


APPROVALS_MAX: Final = 3
DELAY_SECONDS_DEFAULT: Final = 7 * 86_400
DELAY_SECONDS_MAX: Final = 90 * 86_400
YEAR_MAX: Final = 9_999

FUND: Final = Integer("fund", 0, (1 << 32) - 1)

FundId: TypeAlias = Annotated[int, FUND]
LineId: TypeAlias = Annotated[int, Integer("line", 0, (1 << 32) - 1)]
PaymentId: TypeAlias = Annotated[int, Integer("payment", 0, (1 << 48) - 1)]
StreamId: TypeAlias = Annotated[int, Integer("stream", 0, (1 << 48) - 1)]
Year: TypeAlias = Annotated[int, Integer("year", 1970, YEAR_MAX)]
Name: TypeAlias = Annotated[str, Text("name", 64)]
Purpose: TypeAlias = Annotated[str, Text("purpose", 256)]
Restricted: TypeAlias = Annotated[bool, "pays its own lines only"]
Carry: TypeAlias = Annotated[bool, "may be spent after its year"]
RatePart: TypeAlias = Annotated[int, Integer("rate part", 1, (1 << 32) - 1)]

BY_BOARD: Final = (GOV, Role(BOARD))
BY_ANYBODY: Final = (Signed(), GOV)


class PaymentState(Choice):
    """How far a payment has come."""

    REQUESTED: Final = 1
    APPROVED: Final = 2
    PAID: Final = 3
    REJECTED: Final = 4


State: TypeAlias = Annotated[Uint8, PaymentState]


class Fund(Record):
    """Designated reserves."""

    name: Name
    purpose: Purpose
    asset: AssetId
    restricted: Restricted
    allotted: Annotated[Amount, "what its lines may still spend"] = 0


class Line(Record):
    """Budget lines."""

    fund: FundId
    name: Name
    amount: Amount
    spent: Amount
    committed: Annotated[Amount, "approved or promised, not paid yet"]
    year: Year
    carry: Carry
    owner: Annotated[
        RoleName, "role that may ask and approve up to the first tier; empty: any active member asks"
    ]

    @property
    def left(self) -> int:
        """Return what is neither spent nor committed."""
        return self.amount - self.spent - self.committed


class Payment(Record):
    """Payments."""

    line: LineId
    payee: Address
    amount: Positive
    document: Hash
    requester: Address
    state: State = PaymentState.REQUESTED
    approvals: Annotated[tuple[Address, ...], AtMost(APPROVALS_MAX)] = ()
    due: Annotated[Time, "from when it can be paid, once approved"] = 0

    @property
    def is_open(self) -> bool:
        """Return whether it waits for approvals or for its time."""
        return self.state in (PaymentState.REQUESTED, PaymentState.APPROVED)


class Stream(Record):
    """Payments that grow with every second."""

    line: LineId
    payee: Address
    rate_numerator: RatePart
    rate_denominator: Annotated[RatePart, "seconds"]
    from_time: Time
    until: Time
    paid: Amount = 0
    is_open: bool = True

    def compute_due(self, time: int) -> int:
        """Compute what it has earned at a time and not paid: floor(rate * elapsed) - paid."""
        elapsed = max(0, min(time, self.until) - self.from_time)
        return elapsed * self.rate_numerator // self.rate_denominator - self.paid if self.is_open else 0


class Tiers(Record):
    """Who must approve how much. No record: three approvals and seven days for everything."""

    first: Annotated[Amount, "one approval up to here"] = 0
    second: Annotated[Amount, "two approvals up to here; above three, and the delay"] = 0
    delay_seconds: Annotated[int, Integer("seconds", 0, DELAY_SECONDS_MAX)] = DELAY_SECONDS_DEFAULT


class ClosedYear(Record):
    """Years that are closed."""

    result: Annotated[Balance, "income less cost"]


class Counter(Record):
    """Newest numbers."""

    funds: Uint32
    lines: Uint32
    payments: Uint48
    streams: Uint48


FUNDS: Final = Table(ID, 1, "fund", (uint_key("fund", 32),), Fund)
LINES_OF_FUND: Final = Index(3, "by_fund", (uint_key("fund", 32),), lambda _, line: (line.fund,))
LINES: Final = Table(ID, 2, "line", (uint_key("line", 32),), Line, (LINES_OF_FUND,))
OPEN_PAYMENTS: Final = Index(
    5, "open", (uint_key("state", 8),), lambda _, payment: (payment.state,) if payment.is_open else None
)
PAYMENTS: Final = Table(ID, 4, "payment", (uint_key("payment", 48),), Payment, (OPEN_PAYMENTS,))
STREAMS_OF_PAYEE: Final = Index(7, "by_payee", (data_key("payee", 20),), lambda _, stream: (stream.payee,))
STREAMS: Final = Table(ID, 6, "stream", (uint_key("stream", 48),), Stream, (STREAMS_OF_PAYEE,))
TIERS: Final = Table(ID, 8, "tiers", (uint_key("asset", 32),), Tiers)
YEARS: Final = Table(ID, 9, "closed_year", (uint_key("asset", 32), uint_key("year", 16)), ClosedYear)
COUNTER: Final = Table(ID, 10, "counter", (), Counter)


def get_fund(view: View, number: int) -> Fund:
    """Return a fund, or fail with UNKNOWN_FUND."""
    return FUNDS.need(view, FUNDS.key(number), TreasuryError.UNKNOWN_FUND, "treasury.fund", number)


def get_line(view: View, number: int) -> Line:
    """Return a budget line, or fail with UNKNOWN_LINE."""
    return LINES.need(view, LINES.key(number), TreasuryError.UNKNOWN_LINE, "treasury.line", number)


def reserve_key(fund: int, asset: int) -> bytes:
    """Return the ledger account of a fund."""
    return account_key(ADDRESS_OF, Chart.FUNDS, asset, fund)


def surplus_key(asset: int) -> bytes:
    """Return the treasury's part of the surplus of the year."""
    return account_key(ADDRESS_OF, Chart.SURPLUS, asset)


def holds_any(ctx: Context, *roles: str) -> bool:
    """Return whether a call is gov's, or its actor holds one of the roles; an empty role is held by
    nobody."""
    if ctx.environment.system == GOV.name:
        return True
    actor = ctx.actor
    if actor is None or ctx.grant:
        return False
    return any(role and auth.has_role(ctx.view, actor, role, ctx.environment.waited) for role in roles)


def check_deficit(ctx: Context, deficit: bool) -> None:
    """Check that only gov allows a deficit: ROLE."""
    if deficit and ctx.environment.system != GOV.name:
        fail(Code.ROLE, "treasury.deficit", GOV.name, ctx.actor)
