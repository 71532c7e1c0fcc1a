"""opening: the way by which the books of an old system come into the chain.

The books are cut into *parts*, programs that hold take-over methods alone, and a list root stands for all of
them. Only `begin` needs a decision. Anybody may send the parts, since each is proven and runs once, in order.

*Source*: docs/internals/ledger.md#opening-balances.
"""

import dataclasses
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Annotated, Final, TypeAlias

from protocol import crypto
from protocol.contracts import auth, sched
from protocol.contracts.assets.records import get_asset
from protocol.contracts.assets.rules import AssetsRules
from protocol.contracts.ledger.accounts import ACCOUNT, AccountName
from protocol.contracts.ledger.books import find_balance, list_balances
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.lending import records as loans
from protocol.contracts.lending import take_over as lending
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.members import records as members
from protocol.contracts.members.rules import MembersRules
from protocol.contracts.open_book import (
    ADDRESS_OF,
    ID,
    OPEN_BOOK,
    OPENING,
    BookId,
    Day,
    OpenBook,
    OpeningError,
    Reserved,
    Span,
    check_no_open_book,
    opening_key,
)
from protocol.contracts.opening_limits import LIMITS, LimitError, Limits, Offices, check_part
from protocol.contracts.opening_limits import ClassTotal as ClassTotal
from protocol.contracts.opening_rules import OpeningRules
from protocol.contracts.registry.authority import is_by_members
from protocol.contracts.registry.records import DECIDERS
from protocol.contracts.savings import records as savings
from protocol.contracts.savings.rules import SavingsRules
from protocol.contracts.security.rules import SecurityRules
from protocol.contracts.shares.rules import SharesRules
from protocol.contracts.stored import ProgramBytes
from protocol.contracts.treasury import cut_off
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.contracts.treasury.years import find_new_year, note_late
from protocol.errors import CallFailed, Code, Reason
from protocol.merkle.proof import ListProof, verify_item
from protocol.money import compute_midnight
from protocol.params import JOB_GAS_MIN
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import GOV, Contract, Signed, System
from protocol.vm.declare import method, query
from protocol.vm.events import EventRecord, event, event_types
from protocol.vm.execute import run_stored
from protocol.vm.keys import uint_key
from protocol.vm.kinds import Choice, Integer
from protocol.vm.records import AtMost, Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import AssetId, Hash, Time, Uint8, Uint16, Uint32, Uint48
from protocol.vm.view import View

CUT_OVER_DAYS_MAX: Final = 31
"""Days by which the cut-over may lie before the day on which its book is begun."""
OPEN_DAYS_MAX: Final = 62
"""Days after the cut-over with whose end a book stops at the latest."""
PROOF_HASHES_MAX: Final = 16
PARTS_MAX: Final = 1 << PROOF_HASHES_MAX
TOTALS_MAX: Final = 64
"""Classes in the trial balance of a book."""
NUMBERS_AHEAD_MAX: Final = 1_000_000
"""By how much a book may raise a counter: the roll of a vote looks at every number of a member."""
STOP_GAS: Final = 20 * JOB_GAS_MIN

_NEEDED: Final = (
    AssetsRules,
    MembersRules,
    TreasuryRules,
    SharesRules,
    SavingsRules,
    SecurityRules,
    LendingRules,
)
"""The contracts that must support imports. A vote can upgrade them one by one."""

PartNumber: TypeAlias = Annotated[int, Integer("part", 0, PARTS_MAX - 1)]
Parts: TypeAlias = Annotated[int, Integer("parts", 1, PARTS_MAX)]
Until: TypeAlias = Annotated[Time, "at which the book stops unless it is finished"]


class BookState(Choice):
    """How far an opening book has come."""

    OPEN: Final = 1
    FINISHED: Final = 2
    STOPPED: Final = 3


Totals: TypeAlias = Annotated[tuple[ClassTotal, ...], AtMost(TOTALS_MAX), "ascending by class"]


class Book(Record):
    """Opening books."""

    root: Annotated[Hash, "of the list of its parts"]
    parts: Parts
    asset: AssetId
    day: Annotated[Day, "of the cut-over"]
    totals: Totals
    reserved: Reserved
    is_first: Annotated[bool, "begun while nobody was a member, so the council may stop and resume it"]
    state: Annotated[Uint8, BookState] = BookState.OPEN
    done: Annotated[Uint32, "parts that are in; the number of the next one"] = 0
    until: Until = 0
    job: Annotated[Uint48, "that stops it"] = 0
    fee: Annotated[auth.Fee | None, "of gas, which comes back at its end"] = None


class Counter(Record):
    """Number of the newest book."""

    books: Uint16


BOOKS: Final = Table(ID, 2, "book", (uint_key("book", 16),), Book)
COUNTER: Final = Table(ID, 3, "counter", (), Counter)


@event(ID, 1, zh="{book}号期初账：{state}")
class Turned(EventRecord):
    """An opening book is in another state."""

    book: BookId
    state: Annotated[Uint8, BookState]


@method(ID, 1, *DECIDERS, gas=200, zh="开始导入旧账，切换日为{day}，共{parts}部分，须在{until}前完成")
def begin(
    ctx: Context,
    root: Annotated[Hash, "of the list of its parts"],
    parts: Parts,
    asset: AssetId,
    day: Annotated[Day, "of the cut-over"],
    totals: Totals,
    reserved: Annotated[Reserved, "each above all numbers that were given"],
    until: Until,
) -> BookId:
    """Start an import and reserve its numbers; gas is free while it is open. Returns its number.

    Rules: 1. one book at a time. 2. the council only before there is a member. 3. its totals take class 3990
        to zero: they balance, or complete a book that stopped halfway. 4. no part may
        exceed a total or give an office, and a class has two lines if it has both debits and credits.
    """
    view, today = ctx.view, ctx.environment.day
    is_first = not any(members.ELIGIBLE.scan(view))
    check_no_open_book(view)
    _check_decider(ctx, is_first)
    for rules in _NEEDED:
        if not rules.of(ctx).imports:
            name = ctx.registry.by_id[rules.CONTRACT].name
            fail(Code.NOT_YET, "opening.version", rules.imports.version, name)
    if not 0 <= today - day <= CUT_OVER_DAYS_MAX:
        fail(OpeningError.DAY, "opening.days_back", CUT_OVER_DAYS_MAX, today - day)
    has_limits = OpeningRules.of(ctx).enforces_limits
    _check_totals(view, asset, totals, has_sides=has_limits)
    _reserve(view, reserved)
    number = COUNTER.count_up(view, "books")
    _open(ctx, number, Book(root, parts, asset, day, totals, reserved, is_first), until)
    if has_limits:
        LIMITS.put(view, LIMITS.key(number), Limits(offices=()))
    return number


@method(
    ID,
    6,
    *DECIDERS,
    gas=200,
    voted_like=begin,
    zh="开始导入旧账，切换日为{day}，共{parts}部分，须在{until}前完成，并任命：{offices}",
)
def begin_with_offices(
    ctx: Context,
    root: Annotated[Hash, "of the list of its parts"],
    parts: Parts,
    asset: AssetId,
    day: Annotated[Day, "of the cut-over"],
    totals: Totals,
    reserved: Annotated[Reserved, "each above all numbers that were given"],
    until: Until,
    offices: Annotated[Offices, "the only ones that its parts may give"],
) -> BookId:
    """Start an import as `begin` does, and name the offices that it may give. Returns its number."""
    number = begin(ctx, root, parts, asset, day, totals, reserved, until)
    LIMITS.put(ctx.view, LIMITS.key(number), Limits(offices))
    return number


@method(ID, 2, Signed(), gas=400, pause_seconds_max=0, zh="导入{book}号期初账的第{part}部分：{program}")
def put(
    ctx: Context,
    book: BookId,
    part: PartNumber,
    program: ProgramBytes,
    proof: Annotated[tuple[Hash, ...], AtMost(PROOF_HASHES_MAX), "that it stands under the root"],
) -> Uint32:
    """Run the next part of an import atomically; returns the number of parts loaded. Open to all."""
    view, row = ctx.view, _get_book(ctx.view, book, BookState.OPEN)
    if part != row.done:
        fail(OpeningError.NOT_NEXT, "opening.part", row.done, part)
    if not verify_item(row.root, row.parts, part, program, ListProof(proof)):
        fail(OpeningError.NOT_IN_BOOK, "opening.proof", None, part)
    with view.touching_nobody():
        inner = ctx.environment.enter(crypto.sha256(program), (), OPENING.name)
        with _noting_late(ctx, book, row):
            outcome = run_stored(view, ctx.registry, inner, program, must_pin=False)
    if outcome.code != Code.OK:
        raise CallFailed(outcome.code, outcome.reason or Reason("opening.program"))
    if OpeningRules.of(ctx).enforces_limits:
        check_part(view, program, row.totals)
    BOOKS.put(view, BOOKS.key(book), replace(row, done=part + 1))
    return part + 1


@method(ID, 3, Signed(), gas=400, pause_seconds_max=0, zh="核对并完成{book}号期初账")
def finish(ctx: Context, book: BookId) -> bool:
    """Finish an import whose parts are all loaded and whose totals match exactly. Open to all.

    Rules: 1. the old provisions lower the cost of those that the loans have got. 2. the caller's free gas,
        which the parts have used up, is full again.
    """
    view, row = ctx.view, _get_book(ctx.view, book, BookState.OPEN)
    if row.done < row.parts:
        fail(OpeningError.STATE, "opening.parts", row.parts, row.done)
    expected: dict[int, int] = {}
    for total in row.totals:
        expected[total.class_] = expected.get(total.class_, 0) + total.balance
    with _noting_late(ctx, book, row):
        lending.take_over_provisions(ctx.enter(loans.ID), expected.get(Chart.LOSS_ALLOWANCE, 0))
    brought = _list_brought(view, book, row.asset)
    for account_class in sorted(expected.keys() | brought.keys()):
        if expected.get(account_class, 0) != brought.get(account_class, 0):
            fail(OpeningError.TOTALS, "opening.total_of_class", None, account_class)
    assert ctx.actor is not None, "the capability asks for an actor"
    auth.refill_gas(view, ctx.actor)
    _close(ctx, book, row, BookState.FINISHED)
    return True


@method(ID, 4, *DECIDERS, System("sched:opening"), gas=100, pause_seconds_max=0, zh="中止导入{book}号期初账")
def stop(ctx: Context, book: BookId) -> bool:
    """Abandon an import, as the chain does on expiry; gas is charged again and members can act.

    *Rule*: what is in stays, against class 3990. A book of which nothing is in gives its numbers back.
    """
    row = _get_book(ctx.view, book, BookState.OPEN)
    if not _is_expiry(ctx):
        _check_decider(ctx, row.is_first)
    if not row.done:
        _give_back(ctx.view, row.reserved)
    _close(ctx, book, row, BookState.STOPPED)
    return True


@method(ID, 5, *DECIDERS, gas=100, zh="继续导入{book}号期初账，须在{until}前完成")
def resume(ctx: Context, book: BookId, until: Until) -> bool:
    """Resume the latest import after it was stopped part way."""
    row = _get_book(ctx.view, book, BookState.STOPPED)
    _check_decider(ctx, row.is_first)
    if not row.done or BOOKS.get(ctx.view, BOOKS.key(book + 1)) is not None:
        fail(OpeningError.STATE, "opening.resume", None, book)
    _open(ctx, book, row, until)
    return True


def _get_book(view: View, number: int, state: int) -> Book:
    row = BOOKS.need(view, BOOKS.key(number), OpeningError.NO_BOOK, "opening.book", number)
    if row.state != state:
        fail(OpeningError.STATE, "opening.state", state, row.state)
    return row


def _is_expiry(ctx: Context) -> bool:
    """Return whether the book's own job calls. Version 1 takes any job for it, even that of a vote."""
    if not OpeningRules.of(ctx).expires_by_own_job:
        return ctx.environment.job is not None
    return ctx.environment.system == "sched:opening"


def _check_decider(ctx: Context, is_first: bool) -> None:
    if not (is_first or is_by_members(ctx)):
        fail(Code.ROLE, "opening.members_decide", GOV.name, ctx.actor)


def _check_totals(view: View, asset: int, totals: tuple[ClassTotal, ...], *, has_sides: bool) -> None:
    """Check a trial balance. With `has_sides`, a class may have a line of credits and then one of debits."""
    lines = [(total.class_, has_sides and total.balance > 0) for total in totals]
    if lines != sorted(dict.fromkeys(lines)):
        fail(OpeningError.TOTALS, "opening.classes_ascend")
    rest = find_balance(list_balances(view, asset), Chart.OPENING_BALANCE) + sum(
        [one.balance for one in totals]
    )
    if rest:
        fail(OpeningError.TOTALS, "opening.balanced", 0, rest)
    row = get_asset(view, asset)
    held = [total.balance for total in totals if total.class_ in (Chart.BANK, Chart.CASH)]
    cash = sum([balance for balance in held if balance > 0 or not has_sides])
    if cash > row.cap - row.issued:
        fail(OpeningError.TOTALS, "opening.cash", row.cap - row.issued, cash)


def _list_brought(view: View, book: int, asset: int) -> dict[int, int]:
    """Return debits less credits of what a book has brought in, by class."""
    found = {}
    first = ACCOUNT.prefix + opening_key(book, asset, 0)
    for key, account in ACCOUNT.scan(view, ADDRESS_OF, Chart.OPENING_BALANCE, asset, start=first):
        found[AccountName.from_key(key[len(ACCOUNT.prefix) :]).sub - (book << 16)] = account.credit_balance
    return found


@contextmanager
def _noting_late(ctx: Context, book: int, row: Book) -> Iterator[None]:
    """Note what comes in meanwhile as last year's, if the cut-over lies in it: that year ends as it did."""
    if find_new_year(ctx, row.asset, row.day) is None:
        yield
        return
    if TreasuryRules.of(ctx).cut_off:
        with cut_off.dated(ctx, row.day, PostingCode.BROUGHT_IN):
            yield
        return
    before = _list_brought(ctx.view, book, row.asset)
    yield
    for account_class, balance in sorted(_list_brought(ctx.view, book, row.asset).items()):
        note_late(
            ctx, row.asset, account_class, Chart.OPENING_BALANCE, balance - before.get(account_class, 0)
        )


# --- what lasts as long as a book is open


def _open(ctx: Context, number: int, row: Book, until: int) -> None:
    view, environment = ctx.view, ctx.environment
    latest = compute_midnight(row.day + OPEN_DAYS_MAX + 1, environment.utc_offset_seconds)
    if not environment.time < until <= latest:
        fail(OpeningError.DAY, "opening.until", latest, until)
    job = sched.schedule(ctx, ((), (stop.instruction(number),)), (), until, gas=STOP_GAS)
    fee = auth.FEE.get(view, auth.FEE.key())
    auth.FEE.put(view, auth.FEE.key(), auth.Fee(row.asset, price=0))
    OPEN_BOOK.put(view, OPEN_BOOK.key(), OpenBook(number, row.asset, row.day, row.reserved))
    BOOKS.put(view, BOOKS.key(number), replace(row, state=BookState.OPEN, until=until, job=job, fee=fee))
    ctx.emit(Turned(number, BookState.OPEN))


def _close(ctx: Context, number: int, row: Book, state: int) -> None:
    view = ctx.view
    if not _is_expiry(ctx):
        sched.unschedule(ctx, row.job)
    if auth.FEE.get(view, auth.FEE.key()) == auth.Fee(row.asset, price=0):  # else a vote has set one since
        auth.put_fee(view, row.fee)
    OPEN_BOOK.delete(view, OPEN_BOOK.key())
    BOOKS.put(view, BOOKS.key(number), replace(row, state=state, job=0, fee=None))
    ctx.emit(Turned(number, state))


# --- numbers


class Newest(Record):
    """The highest numbers that were given or reserved."""

    member: Uint32
    account: Annotated[Uint32, "of savings"]
    loan: Uint32


def _read_newest(view: View) -> Newest:
    return Newest(
        members.COUNTER.get_count(view, "members"),
        savings.COUNTER.get_count(view, "accounts"),
        loans.COUNTER.get_count(view, "loans"),
    )


def _write_newest(view: View, member: int, account: int, loan: int) -> None:
    members.COUNTER.put_count(view, "members", member)
    savings.COUNTER.put_count(view, "accounts", account)
    loans.COUNTER.put_count(view, "loans", loan)


def _pair_with_newest(view: View, reserved: Reserved) -> tuple[tuple[Span, int], ...]:
    newest = _read_newest(view)
    return (
        (reserved.members, newest.member),
        (reserved.accounts, newest.account),
        (reserved.loans, newest.loan),
    )


def _reserve(view: View, reserved: Reserved) -> None:
    pairs = _pair_with_newest(view, reserved)
    for span, newest in pairs:
        if span.last and not newest < span.first <= span.last:
            fail(OpeningError.NUMBER, "opening.first_number", newest + 1, span.first)
        if span.last > newest + NUMBERS_AHEAD_MAX:
            fail(OpeningError.NUMBER, "opening.last_number", newest + NUMBERS_AHEAD_MAX, span.last)
    _write_newest(view, *[max(span.last, newest) for span, newest in pairs])


def _give_back(view: View, reserved: Reserved) -> None:
    """Free the numbers above which none was given meanwhile."""
    pairs = _pair_with_newest(view, reserved)
    _write_newest(view, *[span.first - 1 if newest in span else newest for span, newest in pairs])


# --- queries


class Progress(Record):
    """How far an opening book has come."""

    book: BookId
    root: Annotated[Hash, "of the list of its parts"]
    state: Annotated[Uint8, BookState]
    parts: Parts
    done: Annotated[Uint32, "parts that are in; the number of the next one"]
    day: Annotated[Day, "of the cut-over"]
    until: Until


@query(ID)
def query_state(ctx: QueryContext, book: Annotated[BookId | None, "nil: the newest"]) -> Progress | None:
    """Return the progress of an import of opening balances."""
    number = book or COUNTER.get_count(ctx.view, "books")
    row = BOOKS.get(ctx.view, BOOKS.key(number))
    if row is None:
        return None
    return Progress(number, row.root, row.state, row.parts, row.done, row.day, row.until)


@query(ID)
def query_newest(ctx: QueryContext) -> Newest:
    """Return the numbers above which an import can reserve its own."""
    return _read_newest(ctx.view)


CONTRACT: Final = Contract(
    ID,
    "opening",
    layer=4,
    version=1,
    doc="Opening balances: members, balances and running loans of a previous system, imported in parts.",
    tables=(OPEN_BOOK, BOOKS, COUNTER),
    methods=(begin, put, finish, stop, resume),
    queries=(query_state, query_newest),
    events=event_types(Turned),
    errors=OpeningError.types(),
)

VERSION_2: Final = dataclasses.replace(
    CONTRACT,
    version=2,
    oldest_pin=1,
    tables=(*CONTRACT.tables, LIMITS),
    methods=(*CONTRACT.methods, begin_with_offices),
    errors=(*CONTRACT.errors, *LimitError.types()),
)
