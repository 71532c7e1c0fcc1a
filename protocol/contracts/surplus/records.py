"""Records of surplus: rules, noted points, plans with their lists, members' choices and claims."""

from typing import Annotated, Final, TypeAlias

from protocol.contracts import auth
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import MemberId
from protocol.contracts.shares.records import ClassId
from protocol.contracts.surplus.errors import SurplusError
from protocol.contracts.treasury.records import FundId, Name, Year
from protocol.elections.decision import WHOLE_BP
from protocol.types import Address, ContractId
from protocol.vm.context import Context, fail
from protocol.vm.contract import compute_contract_address
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import data_key, text_key, uint_key
from protocol.vm.kinds import Choice, Integer, Text
from protocol.vm.records import AtMost, Inline, Record
from protocol.vm.tables import Index, Table
from protocol.vm.values import (
    Amount,
    AssetId,
    Balance,
    Hash,
    Positive,
    Uint8,
    Uint16,
    Uint32,
    Uint48,
    Uint63,
)
from protocol.vm.view import View

ID: Final = ContractId(24)
ADDRESS_OF: Final[Address] = compute_contract_address("surplus")
RECORDER: Final = "recorder"


LINES_MAX: Final = 12
FUNDS_MAX: Final = 16
RESERVES_MAX: Final = 8
MEASURES_MAX: Final = 64
"""Names under which points are noted."""
MEASURE_BYTES_MAX: Final = 32
PART_ROWS_MAX: Final = 50
"""Rows of a part, which is one leaf of the list; only the last part has fewer."""
PROOF_HASHES_MAX: Final = 20
WAIT_MONTHS_MAX: Final = 360

PlanId: TypeAlias = Annotated[int, Integer("plan", 0, (1 << 32) - 1)]
LineNumber: TypeAlias = Annotated[int, Integer("line", 1, LINES_MAX), "its place in the plan"]
PartNumber: TypeAlias = Annotated[int, Integer("part", 0, (1 << PROOF_HASHES_MAX) - 1)]
BasisPoints: TypeAlias = Annotated[int, Integer("basis points", 0, WHOLE_BP)]
MeasureName: TypeAlias = Annotated[str, Text("measure", MEASURE_BYTES_MAX)]
Day: TypeAlias = Annotated[Uint32, "days since 1970-01-01"]


# --- rules


class Reserve(Record):
    """A part of each year's result that is put aside before members get anything."""

    fund: Annotated[FundId, "0: the indivisible reserve"]
    bp: BasisPoints
    until_bp: Annotated[Uint32, "of the share capital, from which on it gets no more; 0: no end"] = 0


class Recipient(Record):
    """Who gets what nobody fetched."""

    fund: Annotated[FundId, "0: the indivisible reserve"] = 0
    account: Annotated[Address | None, "of an authority, in place of a fund"] = None


class Rules(Record):
    """What the by-laws say of every plan in a currency. No record: nothing."""

    reserves: Annotated[tuple[Reserve, ...], AtMost(RESERVES_MAX)] = ()
    by_use_bp: Annotated[BasisPoints, "least part of what reserves leave that goes by use, not by shares"] = 0
    money_bp: Annotated[BasisPoints, "least part of what goes by use that is paid, not kept as shares"] = 0
    wait_months: Annotated[
        int, Integer("months", 0, WAIT_MONTHS_MAX), "after which a claim lapses; 0: never"
    ] = 0
    then: Recipient = Recipient()


RULES: Final = Table(ID, 1, "rules", (uint_key("asset", 32),), Rules)


# --- noted points


class NotedMeasure(Record):
    """Names under which points are noted."""

    number: Uint8


class Note(Record):
    """Points that a recorder wrote down."""

    points: Uint63


class Revision(Record):
    """When the points of a measure and year last changed."""

    after_plan: Annotated[PlanId, "the newest one at that time"]


MEASURES: Final = Table(ID, 2, "measure", (text_key("name", MEASURE_BYTES_MAX),), NotedMeasure)
NOTES: Final = Table(
    ID, 3, "note", (uint_key("year", 16), uint_key("measure", 8), uint_key("member", 32)), Note
)
REVISIONS: Final = Table(ID, 4, "revision", (uint_key("year", 16), uint_key("measure", 8)), Revision)


# --- plans


class Source(Choice):
    """What the points of a line are read from."""

    SHARES: Final = 1
    SAVINGS: Final = 2
    LOAN_INTEREST: Final = 3
    PAID_TO: Final = 4
    PAID_BY: Final = 5
    NOTED: Final = 6


class Sample(Choice):
    """Which balances of a year are summed; `once` is for all that is no balance."""

    ONCE: Final = 0
    DAILY: Final = 1
    MONTH_END: Final = 2
    LOWEST_OF_MONTH: Final = 3


class Measure(Record):
    """What a member contributed."""

    source: Annotated[int, Integer("source", Source.SHARES, Source.NOTED), Source]
    number: Annotated[Uint16, "class of shares, or product of savings (0: all products)"] = 0
    sample: Annotated[int, Integer("sample", Sample.ONCE, Sample.LOWEST_OF_MONTH), Sample] = Sample.ONCE
    account: Annotated[Address | None, "that members paid to, or were paid by"] = None
    name: Annotated[MeasureName, "of noted points"] = ""


class Line(Record):
    """What members get for one measure: by a rate, or out of a pool."""

    name: Name
    points: Measure
    rate_ppm: Annotated[Uint32, "of the points, or of their average; 0: it has a pool"] = 0
    pool: Annotated[Amount, "shared by points; 0: it has a rate"] = 0
    tax_bp: BasisPoints = 0
    tax_by: Annotated[MeasureName, "noted measure that has a member's own `tax_bp`; empty: none"] = ""
    kept_bp: Annotated[BasisPoints, "of what tax leaves, kept as shares"] = 0
    cost: Annotated[bool, "a cost of the year; the rules look at what remains"] = False
    stay: Annotated[bool, "nothing for who had left by the last day"] = False
    outside: Annotated[Uint63 | None, "points of business with others; nil: not asked"] = None


class FundShare(Record):
    """What a fund gets."""

    fund: Annotated[FundId, "0: the indivisible reserve"]
    amount: Amount


Lines: TypeAlias = Annotated[tuple[Line, ...], AtMost(LINES_MAX)]
FundShares: TypeAlias = Annotated[tuple[FundShare, ...], AtMost(FUNDS_MAX)]


class Terms(Record):
    """What the board proposes for a year."""

    asset: AssetId
    year: Annotated[Year, "the newest closed one"]
    lines: Lines
    funds: FundShares = ()


class Row(Record):
    """What one member gets in one line."""

    member: MemberId
    line: LineNumber
    points: Uint63
    gross: Amount
    tax: Amount
    kept: Annotated[Amount, "as shares"]
    paid: Amount


Rows: TypeAlias = Annotated[tuple[Row, ...], AtMost(PART_ROWS_MAX, 1)]


class Sums(Record):
    """What all members get in one line."""

    points: Annotated[Uint63, "also of those who get nothing"] = 0
    gross: Amount = 0
    tax: Amount = 0
    kept: Amount = 0
    rows: Uint32 = 0

    @property
    def paid(self) -> int:
        """Return what is neither tax nor kept."""
        return self.gross - self.tax - self.kept


class Summary(Record):
    """All that the chain keeps of a list."""

    root: Annotated[Hash, "of its parts"]
    sums: Annotated[tuple[Sums, ...], AtMost(LINES_MAX), "of each line"]

    @property
    def parts(self) -> int:
        """Return the number of leaves under the root."""
        return -(-sum([line.rows for line in self.sums]) // PART_ROWS_MAX)


class PlanState(Choice):
    """How far a plan has come."""

    PLANNED: Final = 1
    CONFIRMED: Final = 2
    DECLARED: Final = 3
    PAID: Final = 4


class Plan(Record):
    """Plans."""

    terms: Inline[Terms]
    first_day: Annotated[Day, "of the business year"]
    last_day: Day
    state: Annotated[Uint8, PlanState] = PlanState.PLANNED
    summary: Annotated[Summary | None, "that more than half of the validators have said"] = None
    kept_class: Annotated[ClassId, "of the shares that are kept; 0: none"] = 0
    parts_paid: Uint32 = 0
    declared_day: Annotated[Day, "0: not declared"] = 0


PLANS_OF_YEAR: Final = Index(
    6,
    "by_year",
    (uint_key("asset", 32), uint_key("year", 16)),
    lambda _, plan: (plan.terms.asset, plan.terms.year),
)
PLANS: Final = Table(ID, 5, "plan", (uint_key("plan", 32),), Plan, (PLANS_OF_YEAR,))


class Confirmation(Record):
    """What each validator has computed."""

    root: Hash
    digest: Annotated[Hash, "of root and sums"]


CONFIRMATIONS: Final = Table(
    ID, 7, "confirmation", (uint_key("plan", 32), data_key("node_key", 33)), Confirmation
)


class Steps(Record):
    """The way of a year's result. A pool counts whole, with the rest that it leaves."""

    result: Balance
    cost: Annotated[Amount, "lines that are a cost of the year"]
    net: Annotated[Balance, "result less cost"]
    carried: Annotated[Balance, "what earlier years left; below 0: their losses"]
    base: Annotated[Amount, "net less losses of earlier years"]
    reserves: Annotated[tuple[FundShare, ...], AtMost(RESERVES_MAX)]
    free: Annotated[Balance, "net and carried, less reserves"]
    members: Annotated[Amount, "lines that are no cost"]
    funds: Amount
    left: Annotated[Balance, "stays in class 3050"]


class Declaration(Record):
    """Years whose surplus members have decided on."""

    plan: PlanId
    steps: Steps


DECLARATIONS: Final = Table(ID, 8, "declaration", (uint_key("year", 16), uint_key("asset", 32)), Declaration)


# --- paying


class PaidPart(Record):
    """Parts that are paid."""

    day: Day


PAID_PARTS: Final = Table(ID, 9, "paid_part", (uint_key("plan", 32), uint_key("part", 32)), PaidPart)


class Where(Choice):
    """What a member's surplus is paid into."""

    FREE_BALANCE: Final = 0
    SAVINGS: Final = 1
    SHARES: Final = 2


class Destination(Record):
    """Where members want their surplus. No record: in the free balance."""

    where: Annotated[int, Integer("where", Where.FREE_BALANCE, Where.SHARES), Where] = Where.FREE_BALANCE
    number: Annotated[Uint32, "savings account, or class of shares; else 0"] = 0


DESTINATIONS: Final = Table(ID, 10, "destination", (uint_key("member", 32),), Destination)


class Claim(Record):
    """What waits in class 2050 because a free balance took nothing."""

    member: MemberId
    amount: Positive
    day: Annotated[Day, "since which it waits"]


CLAIMS: Final = Table(
    ID, 11, "claim", (data_key("account", 20), uint_key("asset", 32), uint_key("plan", 32)), Claim
)


class FreeGas(Record):
    """The plan for whose payment gas is free. No record: none."""

    plan: PlanId
    job: Annotated[Uint48, "that ends it"]
    fee: Annotated[auth.Fee | None, "of gas, which comes back then"]


FREE_GAS: Final = Table(ID, 12, "free_gas", (), FreeGas)


class Counter(Record):
    """Newest numbers."""

    plans: Uint32
    measures: Uint8


COUNTER: Final = Table(ID, 13, "counter", (), Counter)


@event(ID, 2, zh="{plan}：{state}")
class PlanTurned(EventRecord):
    """A plan is in another state."""

    plan: PlanId
    state: Annotated[Uint8, PlanState]


def put_plan(ctx: Context, number: int, plan: Plan) -> None:
    """Write a plan that is in a new state."""
    PLANS.put(ctx.view, PLANS.key(number), plan)
    ctx.emit(PlanTurned(number, plan.state))


class DatedPlan(Record):
    """Plans whose patronage goes by value dates. That of any other goes by the days of posting."""

    submitted: Annotated[Uint32, "day"]


DATED_PLANS: Final = Table(ID, 135, "dated_plan", (uint_key("plan", 32),), DatedPlan)


def is_dated(view: View, plan: int) -> bool:
    """Return whether the patronage of a plan goes by value dates."""
    return DATED_PLANS.get(view, DATED_PLANS.key(plan)) is not None


def get_plan(view: View, number: int) -> Plan:
    """Return a plan, or fail with NO_PLAN."""
    return PLANS.need(view, PLANS.key(number), SurplusError.NO_PLAN, "surplus.plan", number)


def get_rules(view: View, asset: int) -> Rules:
    """Return the rules of a currency."""
    return RULES.get(view, RULES.key(asset)) or Rules()


def check_undeclared(view: View, year: int, *asset: int) -> None:
    """Check that no plan of a year is declared, in one currency or in any: DECLARED."""
    for _, declaration in DECLARATIONS.scan(view, year, *asset):
        fail(SurplusError.DECLARED, "surplus.declared", None, declaration.plan)


def payable_key(plan: int, asset: int) -> bytes:
    """Return the ledger account of what a plan still owes."""
    return account_key(ADDRESS_OF, Chart.DUE_TO_MEMBERS, asset, plan)


def make_ref(plan: int, member: int, line: int = 0) -> bytes:
    """Return what the journal says of a leg that pays a member: plan, member and line, 4 + 4 + 1 bytes."""
    return plan.to_bytes(4, "big") + member.to_bytes(4, "big") + bytes([line])


def read_member(ref: bytes) -> int:
    """Return the member of what `make_ref` has made."""
    return int.from_bytes(ref[4:8], "big")
