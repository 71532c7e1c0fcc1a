"""Records of shares: classes, holdings, pledges, requests and what each year has redeemed."""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import HEIGHT_LAST, MemberId
from protocol.contracts.members.status import bind, unbind
from protocol.contracts.shares.errors import SharesError
from protocol.types import Address, ContractId
from protocol.vm.context import Context
from protocol.vm.contract import compute_contract_address
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Integer, Text
from protocol.vm.records import Inline, Record, replace
from protocol.vm.tables import Index, Table
from protocol.vm.values import Amount, AssetId, Positive, Uint16, Uint32, Uint48, Uint63
from protocol.vm.view import View

ID: Final = ContractId(23)
ADDRESS_OF: Final[Address] = compute_contract_address("shares")


COUNT_MAX: Final = 1_000_000_000
"""Most shares that one member may hold in a class."""
REDEEM_AFTER_DAYS_MAX: Final = 3_660
BASIS_POINTS: Final = 10_000
SOLVENCY_BP_MAX: Final = 30_000
REDEEM_ITEMS_MAX: Final = 100
"""Requests that one call looks at."""

CLASS: Final = Integer("share class", 0, (1 << 16) - 1)

ClassId: TypeAlias = Annotated[int, CLASS]
Shares: TypeAlias = Annotated[int, Integer("shares", 0, COUNT_MAX)]
SomeShares: TypeAlias = Annotated[int, Integer("shares > 0", 1, COUNT_MAX)]


class Terms(Record):
    """What may change in a class."""

    minimum: Annotated[Shares, "kept as long as one is a member"]
    maximum: Annotated[SomeShares, "most that one member may hold"]
    redeem_after_days: Annotated[int, Integer("days", 0, REDEEM_AFTER_DAYS_MAX), "after the newest purchase"]
    yearly_cap_bp: Annotated[
        int, Integer("basis points", 0, BASIS_POINTS), "of the capital at its first redemption"
    ]
    solvency_bp: Annotated[
        int,
        Integer("basis points", 0, SOLVENCY_BP_MAX),
        "net assets for deposits and capital, with and without a redemption; PEARLS P6 asks 11,100",
    ]
    dividend_cap_ppm: Uint32


class NewClass(Record):
    """What a class is created with."""

    name: Annotated[str, Text("name", 64)]
    asset: AssetId
    par: Positive
    membership: Annotated[bool, "counts for the rule of admission"]
    terms: Inline[Terms]


class ShareClass(NewClass):
    """Classes of shares."""

    count: Annotated[Uint63, "shares of all members"] = 0
    queued: Annotated[Uint63, "shares"] = 0


CLASSES: Final = Table(ID, 1, "class", (uint_key("class", 16),), ShareClass)


class Holding(Record):
    """Shares of a member."""

    count: Shares = 0
    instalment: Annotated[Amount, "paid towards the next share"] = 0
    pledged: Shares = 0
    queued: Annotated[Shares, "waits to be redeemed"] = 0
    since_day: Annotated[Uint32, "of the newest purchase"] = 0

    @property
    def free(self) -> int:
        """Return the shares that are neither pledged nor queued."""
        return self.count - self.pledged - self.queued


HOLDINGS: Final = Table(ID, 2, "holding", (uint_key("member", 32), uint_key("class", 16)), Holding)


BY_MEMBER: Final = Index(4, "by_member", (uint_key("member", 32),), lambda _, row: (row.member,))


class Request(Record):
    """Who waits to redeem, first come first served."""

    member: MemberId
    shares: Annotated[Shares, "not redeemed yet"]
    day: Annotated[Uint32, "of the request"]


REQUESTS: Final = Table(
    ID, 3, "request", (uint_key("class", 16), uint_key("request", 48)), Request, (BY_MEMBER,)
)


class Pledge(Record):
    """Shares that secure something; the keeper gives them free."""

    shares: Shares


PLEDGES: Final = Table(
    ID, 5, "pledge", (uint_key("member", 32), uint_key("class", 16), data_key("keeper", 20)), Pledge
)


class Year(Record):
    """What was redeemed in each calendar year."""

    capital: Annotated[Amount, "at the year's first redemption"]
    redeemed: Annotated[Amount, "at par"]


YEARS: Final = Table(ID, 6, "year", (uint_key("class", 16), uint_key("year", 16)), Year)


class Counter(Record):
    """Newest numbers."""

    classes: Uint16
    requests: Uint48


COUNTER: Final = Table(ID, 7, "counter", (), Counter)


class QueueJob(Record):
    """The job that pays the queue of a class next."""

    job: Uint48


QUEUE_JOBS: Final = Table(ID, 10, "queue_job", (uint_key("class", 16),), QueueJob)


class Held(Record):
    """Shares of a member after the block of each height at which they changed, newest first."""

    shares: Shares


HELD_AT: Final = Table(
    ID, 8, "held_at", (uint_key("member", 32), uint_key("class", 16), uint_key("height_from_end", 40)), Held
)


class Issued(Record):
    """Shares of a class after the block of each height at which they changed, newest first."""

    shares: Uint63


ISSUED_AT: Final = Table(ID, 9, "issued_at", (uint_key("class", 16), uint_key("height_from_end", 40)), Issued)


def get_class(view: View, number: int) -> ShareClass:
    """Return a class.

    Raises:
        CallFailed: UNKNOWN_CLASS.
    """
    return CLASSES.need(view, CLASSES.key(number), SharesError.UNKNOWN_CLASS, "shares.class", number)


def get_holding(view: View, member: int, number: int) -> Holding:
    """Return a holding; nothing of everything when there is none."""
    return HOLDINGS.get(view, HOLDINGS.key(member, number)) or Holding()


def put_holding(ctx: Context, member: int, number: int, old: Holding, new: Holding) -> None:
    """Write a holding, its class's sums and their history; whoever holds anything cannot leave."""
    view, key = ctx.view, HOLDINGS.key(member, number)
    had, has = old.count + old.instalment > 0, new.count + new.instalment > 0
    if has:
        HOLDINGS.put(view, key, new)
    elif had:
        HOLDINGS.delete(view, key)
    if has and not had:
        bind(view, member, ID)
    if had and not has:
        unbind(view, member, ID)
    row = get_class(view, number)
    if (old.count, old.queued) != (new.count, new.queued):
        count, queued = (row.count + new.count - old.count, row.queued + new.queued - old.queued)
        CLASSES.put(view, CLASSES.key(number), replace(row, count=count, queued=queued))
    if old.count != new.count:
        at = HEIGHT_LAST - int(ctx.environment.height)
        HELD_AT.put(view, HELD_AT.key(member, number, at), Held(new.count))
        ISSUED_AT.put(view, ISSUED_AT.key(number, at), Issued(row.count + new.count - old.count))


def count_held_at(view: View, member: int, number: int, height: int) -> int:
    """Return the shares of a member after the block of a height. One seek."""
    for _, row in HELD_AT.scan(view, member, number, start=HELD_AT.key(member, number, HEIGHT_LAST - height)):
        return row.shares
    return 0


def count_issued_at(view: View, number: int, height: int) -> int:
    """Return the shares of a class after the block of a height. One seek."""
    for _, row in ISSUED_AT.scan(view, number, start=ISSUED_AT.key(number, HEIGHT_LAST - height)):
        return row.shares
    return 0


def capital_key(member: int, asset: int) -> bytes:
    """Return the ledger account of a member's share capital."""
    return account_key(ADDRESS_OF, Chart.SHARE_CAPITAL, asset, member)
