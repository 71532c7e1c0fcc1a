"""RPC methods of an audit: what samples are drawn from, their seeds, and who has read a member's rows."""

import asyncio
from bisect import bisect_left, bisect_right
from collections import Counter
from typing import Annotated, Any, Final

import msgspec

from node.backoffice.audit.access_log import TOKEN_HOLDER, ReadLog
from node.backoffice.audit.populations import list_population
from node.backoffice.audit.sampling import Draw, Population
from node.backoffice.risk.day_balances import NoJournal
from node.backoffice.risk.past_balances import Moment
from node.client.json_values import to_hex
from node.common.rpc_errors import RpcFailure
from node.gateway.dispatch import Method
from node.gateway.method_access import Access
from node.gateway.methods.books import Day, parse_day
from node.gateway.methods.directory import list_named
from node.gateway.methods.param_types import AddressParam, Number, Params
from node.gateway.permissions import engagements, owners
from node.gateway.permissions.common import ACCOUNT_HOLDERS
from node.gateway.permissions.offices import READ_ALL
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.addresses import parse_address
from protocol.chain.receipt import decode_receipt
from protocol.contracts import documents
from protocol.contracts.audit.records import ENGAGEMENTS
from protocol.money import compute_day, compute_midnight, days_from_date
from protocol.types import Height

HOLDINGS_PAGE_ROWS: Final = 2_000
READINGS_PAGE_DAYS: Final = 31


class HoldingsParams(Params):
    """What to list, as a day ended, or before a block where that is earlier.

    A year's cut-off counts as far as it was posted before the day of that block, or of the newest one.
    """

    of: Population
    day: Day
    asset: Number = 1
    before: Annotated[int, msgspec.Meta(ge=1, lt=1 << 53, description="height of that block")] | None = None
    after: Annotated[int, msgspec.Meta(ge=0, lt=1 << 32)] = 0


class HoldingForm(Form):
    """A loan, a savings account, or a member's share capital or free balance, by its number."""

    row: int
    member: int
    amount: str


class Holdings(Form):
    """Rows above zero after a block, by number; ask again after `next`, before the block after that one."""

    height: int
    items: list[HoldingForm]
    next: int | None


async def list_holdings(call: Call, params: HoldingsParams) -> Holdings:
    """List a page of what samples are drawn from."""
    before = min(params.before or call.height + 1, call.height + 1)
    moment = find_population_moment(call, params.day, before)
    # Callers ask for the next page before the block after `height`, which must give them the same cut-off.
    known = min(before, call.height) - 1
    wanted, kept = (params.of, params.asset, moment), call.service.populations
    if wanted not in kept:
        try:
            listed = await asyncio.to_thread(list_population, call.store, *wanted)
        except NoJournal:
            raise RpcFailure("reader.unknown_day", day=params.day) from None
        kept.clear()  # the newest one is kept for its further pages
        kept[wanted] = listed
    rows, has_cut_off = kept[wanted]
    first = bisect_right(rows, params.after, key=lambda one: one.row)
    page = rows[first : first + HOLDINGS_PAGE_ROWS]
    following = page[-1].row if first + len(page) < len(rows) else None
    return Holdings(known if has_cut_off else moment.height, [HoldingForm.of(one) for one in page], following)


def find_population_moment(call: Call, day: str, before: int) -> Moment:
    """Return the end of a day, or the block before a height where that is earlier.

    The cut-off is kept by the day of posting. Only the days that were over at that height count, so that
    later entries never change a sample.

    Raises:
        RpcFailure: reader.unknown_day.
    """
    date, offset = parse_day(day), call.facts.genesis.utc_offset_seconds
    number = days_from_date(date.year, date.month, date.day)
    height = min(_find_height(call, compute_midnight(number + 1, offset)), before) - 1
    if height < call.store.base():
        raise RpcFailure("reader.unknown_day", day=day)
    time = call.time_ms_of(Height(min(before, call.height))) // 1_000
    return Moment(number, height, compute_day(time, offset))


def _find_height(call: Call, time: int) -> int:
    """Return the first height of this store whose block is of a second or later."""
    base = call.store.base()
    heights = range(base, call.height + 1)
    return base + bisect_left(heights, time * 1_000, key=lambda height: call.time_ms_of(Height(height)))


class SeedsParams(Params):
    """An engagement."""

    engagement: Number


class SeedForm(Form):
    """A secret on record, and what is drawn by it.

    `height` is nil on a node that began later; `nextBlock` is the id of the block after it, or nil so far.
    """

    document: int
    commitment: str
    kind: str
    height: int | None
    next_block: str | None


async def list_seeds(call: Call, params: SeedsParams) -> list[SeedForm]:
    """List every secret that the reader of an engagement has put on record for it."""
    with call.view() as view:
        row = ENGAGEMENTS.get(view, ENGAGEMENTS.key(params.engagement))
        if row is None:
            raise RpcFailure(
                "audit.no_engagement", rule="audit.engagement", limit="-", actual=params.engagement
            )
        numbers = [n for _, n in documents.DOCUMENTS.scan_index(view, documents.BY_OWNER, row.terms.reader)]
    seeds = []
    for number in numbers:
        await call.work.turn()
        with call.view() as view:
            document = documents.DOCUMENTS.get(view, documents.DOCUMENTS.key(number))
        if document and (draw := Draw.read(document.kind)) and draw.engagement == params.engagement:
            height = _find_registered(call, number, document.registered)
            following = call.store.header(height + 1) if height is not None and height < call.height else None
            next_block = following and to_hex(following.compute_id())
            seeds.append(SeedForm.of(document, document=number, height=height, next_block=next_block))
    return seeds


def _find_registered(call: Call, document: int, time: int) -> int | None:
    for height in range(_find_height(call, time), _find_height(call, time + 1)):
        for raw in (*call.store.run_receipts(height), *call.store.receipts(height)):
            if any(
                one.document == document for one in documents.Registered.find_all(decode_receipt(raw).events)
            ):
                return height
    return None


class ReadingsParams(Params):
    """A member's account, and `next` of the page before."""

    address: AddressParam
    before: Annotated[Day, msgspec.Meta(description="only earlier days, such as 2026-07-31")] | None = None


class ReadingForm(Form):
    """How often a reader got rows of the member by a method on a day; `engagement` is 0 for an officer.

    `isToken` says that the reader was a program with the gateway token, which has no account.
    """

    day: str
    reader: str
    engagement: int
    method: str
    calls: int
    reader_name: str | None = None
    reader_member: int | None = None
    is_token: bool = False


class Readings(Form):
    """Readings at this node, newest day first; ask again before `next` unless it is nil."""

    items: list[ReadingForm]
    next: str | None


async def list_readings(call: Call, params: ReadingsParams) -> Readings:
    """List who has read rows of a member here."""
    with call.view() as view:
        member = call.member_of(view, params.address)
    try:
        found = await asyncio.to_thread(_search_log, call.service.read_log, member, params.before)
    except OSError as failure:
        raise RpcFailure("reader.no_log") from failure
    accounts = [parse_address(reader)[1] for reader in {one.reader for one in found.items}]
    readers = {one.account: one for one in list_named(call, accounts)}
    for one in found.items:
        one.reader_name, one.reader_member = readers[one.reader].name, readers[one.reader].member
        one.is_token = one.reader == call.name(TOKEN_HOLDER)
    return found


def _search_log(log: ReadLog, member: int, before: str | None) -> Readings:
    days = [day for day in reversed(log.list_days()) if before is None or day < before]
    calls = Counter(
        (day, one.reader, one.engagement, one.method)
        for day in days[:READINGS_PAGE_DAYS]
        for one in log.walk(day)
        if member in one.members
    )
    following = days[READINGS_PAGE_DAYS - 1] if len(days) > READINGS_PAGE_DAYS else None
    return Readings([ReadingForm(*what, count) for what, count in calls.items()], following)


METHODS: tuple[Method[Any], ...] = (
    Method(
        "audit_listHoldings",
        HoldingsParams,
        Holdings,
        "All loans, savings accounts, share capital or free balances of any day.",
        list_holdings,
        ("reader.unknown_day",),
        access=Access(offices=READ_ALL, auditor=engagements.HOLDINGS, if_books_public=True),
        param_texts={"of": "loans, savings, shares or balances"},
    ),
    Method(
        "audit_listSeeds",
        SeedsParams,
        list[SeedForm],
        "The secrets of an engagement's samples that are on record.",
        list_seeds,
        ("audit.no_engagement",),
        access=ACCOUNT_HOLDERS,
    ),
    Method(
        "audit_listReadings",
        ReadingsParams,
        Readings,
        "Which readers have read rows of a member at this node.",
        list_readings,
        ("members.unknown_member", "reader.no_log"),
        access=Access(owner=owners.ADDRESS),
    ),
)
