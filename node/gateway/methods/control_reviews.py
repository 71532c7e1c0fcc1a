"""RPC methods for those who check the officers: a month's exceptions, and the list of the monthly review."""

from bisect import bisect_left
from collections.abc import Iterable
from itertools import islice
from typing import Annotated, Any, Final, TypeAlias, cast

import msgspec

from node.backoffice.controls import exceptions
from node.backoffice.controls.review import list_counted_acts, list_sums
from node.client.exports.class_names import name_class
from node.client.json_values import to_hex
from node.client.review import compute_digest
from node.common.i18n.duties import say_duty
from node.common.i18n.message import Translator, _
from node.gateway.dispatch import Method
from node.gateway.exception_scan import Entry, ExceptionScan
from node.gateway.method_access import Access, Log
from node.gateway.methods.param_types import HeightParam, Params
from node.gateway.moved_dates import say_moved
from node.gateway.permissions.offices import BANKING, SUPERVISORS
from node.gateway.redaction import Parties
from node.gateway.schemas import EventForm, Form, event_form
from node.gateway.service import Call
from protocol import codec
from protocol.addresses import format_tx_id
from protocol.chain.receipt import Event
from protocol.contracts.acts import DutyKind
from protocol.contracts.controls.events import Countersigned
from protocol.contracts.controls.imprest import get_last_review
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.members.records import find_by_account
from protocol.contracts.savings.records import ADDRESS_OF as SAVINGS
from protocol.contracts.treasury.records import YEAR_MAX
from protocol.contracts.treasury.value_dates import DateMoved, MovedDate
from protocol.money import compute_day, compute_midnight, date_from_days, days_from_date
from protocol.types import Address, Height
from protocol.vm.contract import Versions
from protocol.vm.records import from_value, to_value
from protocol.vm.view import View

EXCEPTIONS_MAX: Final = 2_000
"""Items in one answer."""
STEPS_PER_CALL: Final = 10_000
"""Blocks and transactions that one call reads for a review, so that no period is too long to be answered."""
REVIEWS_KEPT: Final = 8
_BACK_INTEREST: Final = _(
    "Deposits earned interest for the days between their value dates and their posting."
)

_Skip: TypeAlias = Annotated[int, msgspec.Meta(ge=0, lt=1 << 31)]


class MonthParams(Params):
    """A month of the co-op's calendar, and how many items to skip."""

    year: Annotated[int, msgspec.Meta(ge=1970, le=YEAR_MAX)]
    month: Annotated[int, msgspec.Meta(ge=1, le=12)]
    skip: _Skip = 0


class ReviewParams(Params):
    """The last block of a review, and how many items to skip."""

    through: HeightParam | None = None
    skip: _Skip = 0


class CountedActForm(Form):
    """An act in a sum, or a record above the payment limit. With asset 0, its amount is a count."""

    duty: str
    title: str
    asset: int
    amount: str
    maker: str
    subject: str | None


class OfficerPosting(Form):
    """A posting on an officer's account. A credit is positive."""

    officer: str
    title: str
    asset: int
    amount: str


class ExceptionItem(Form):
    """An event for the supervisors, with the numbers of the `members` whom it names.

    `signers` is empty for a job, and `approvers` signed its request earlier. `program` has the calls of an
    officer's act, and `duties` their kinds in the caller's language. `ref` is empty if this node lacks the
    block. Where no contract has emitted an event, `event` is `controls.listed` without fields.
    `text` explains a value date that was not honoured, or interest that an earlier one has earned.
    """

    heading: str
    time: int
    ref: str
    signers: list[str]
    members: list[int]
    event: EventForm
    program: str | None
    approvers: list[str]
    duties: list[str]
    counted: list[CountedActForm]
    postings: list[OfficerPosting]
    text: str = ""


class ExceptionPage(Form):
    """Exceptions, oldest first; ask again with `next` as `skip`.

    `isComplete` is false if this node began from a snapshot and lacks the first blocks of the month.
    """

    items: list[ExceptionItem]
    next: int | None
    is_complete: bool


class ReviewSum(Form):
    """The `total` of a duty today, of which `used` counts against its fullest limit."""

    title: str
    asset: int
    total: str
    used: str
    limit: str
    is_due: bool


class ReviewPage(Form):
    """What `controls.review(through, digest)` signs off. Ask again with `through`, and `next` as `skip`.

    A long period is read in several calls, which have no items and no `digest` yet. `isRunning` is false
    if the chain's rules have no review. `isComplete` is false if this node lacks some of the blocks, of
    which it then lists only the counted acts.
    """

    is_running: bool
    number: int
    since: int
    until: int
    through: int
    is_complete: bool
    sums: list[ReviewSum]
    items: list[ExceptionItem]
    next: int | None = None
    digest: str | None = None


async def list_exceptions(call: Call, params: MonthParams) -> ExceptionPage:
    """List a month's exceptions."""
    first, end = (_find_month(call, params.year, month) for month in (params.month, params.month + 1))
    items: list[ExceptionItem] = []
    last = params.skip + EXCEPTIONS_MAX
    for entry in ExceptionScan(call, range(first, end)).walk():
        items += _list_items(call, entry) if entry else ()
        if len(items) > last:
            break
        await call.work.turn()
    base = call.store.base()
    return ExceptionPage(
        items[params.skip : last], last if len(items) > last else None, not base or first > base + 1
    )


async def get_review(call: Call, params: ReviewParams) -> ReviewPage:
    """List everything from the last review up to a block."""
    through, base = call.height_of(params.through), call.store.base()
    with call.view() as view:
        is_running, last = ControlsRules.after(view).imprest_limits, get_last_review(view)
        first = last.through + 1 if last.number else _find_first_block(call, view, through)
        sums = [ReviewSum.of(one, title=_name_duty(call, one.duty)) for one in list_sums(view)]
    since, until = (_get_time(call, height) for height in (first - 1, through))
    is_complete = first > base if last.number else not base or first > base + 1
    page = ReviewPage(is_running, last.number + 1, since, until, through, is_complete, sums, [])
    items = await _read_on(call, range(first, through + 1)) if is_running else []
    if items is None:
        page.next = params.skip
    else:
        end = params.skip + EXCEPTIONS_MAX
        page.items, page.next = items[params.skip : end], end if len(items) > end else None
        page.digest = to_hex(compute_digest(through, msgspec.to_builtins(items)))
    return page


async def _read_on(call: Call, heights: range) -> list[ExceptionItem] | None:
    """Go on reading a period where an earlier call has stopped; returns its items once all are read."""
    kept, key = call.service.reviews, (heights.start, heights.stop, call.language)
    # While it is out of the cache, no other call shares it, and a failure cannot leave it half read.
    steps, items = kept.pop(key, None) or (ExceptionScan(call, heights).walk(), [])
    taken = 0
    for entry in islice(steps, STEPS_PER_CALL):
        taken += 1
        items += _list_items(call, entry) if entry else ()
        await call.work.turn()
    kept[key] = steps, items
    if len(kept) > REVIEWS_KEPT:
        del kept[next(iter(kept))]
    return items if taken < STEPS_PER_CALL else None


def _get_time(call: Call, height: int) -> int:
    return call.time_ms_of(Height(max(height, call.store.base()))) // 1_000


def _find_month(call: Call, year: int, month: int) -> int:
    """Return the height of the first block of a month that this node has. Month 13 is the next January."""
    day = days_from_date(year + (month - 1) // 12, (month - 1) % 12 + 1, 1)
    begins = compute_midnight(day, call.facts.genesis.utc_offset_seconds)
    heights = range(call.store.base() + 1, call.height + 1)
    return heights.start + bisect_left(heights, begins, key=lambda height: _get_time(call, height))


def _find_first_block(call: Call, view: View, through: int) -> int:
    """Return where the first review begins: at the founding, or in the month of the first counted act."""
    genesis = call.facts.genesis
    match genesis.programs:
        case ((tuple(pins), *_), *_) if ControlsRules.among(cast(Versions, pins)).imprest_limits:
            return 1
    acts = [(act.height, act.row.time) for act in list_counted_acts(view, range(through + 1))]
    height, time = min(acts, default=(through, _get_time(call, through)))
    year, month, __ = date_from_days(compute_day(time, genesis.utc_offset_seconds))
    return max(1, min(height, _find_month(call, year, month)))


def _name_duty(call: Call, duty: int) -> str:
    return say_duty(DutyKind.words()[duty]).render(call.language)


def _list_items(call: Call, entry: Entry) -> list[ExceptionItem]:
    """List an item for each event with a heading, or else one for the act, and those of officers' accounts.

    The first of the latter has all the postings.
    """
    headed = [(heading, event) for event in entry.events if (heading := exceptions.classify(event))]
    events = exceptions.list_effects(entry.events)
    with call.view() as view:
        parties = Parties(call, view)
        items = [_make_item(call, view, entry, heading, event) for heading, event in headed]
        if entry.duties and not items:
            items.append(_make_item(call, view, entry, exceptions.ACTS, next(iter(events), None)))
        if items:
            _add_act(call, view, entry, items[0])
        if entry.postings or entry.own_events:
            officers, tr = {one.officer for one in entry.postings}, Translator(call.language)
            about = entry.own_events or [one for one in events if officers & parties.of_event(one)] or events
            own = _make_item(call, view, entry, exceptions.OWN_ACCOUNTS, next(iter(about), None))
            own.members = sorted({*own.members, *_list_members(view, officers)})
            own.postings = [
                OfficerPosting.of(
                    one, officer=call.name(one.officer), title=name_class(one.account_class, tr)
                )
                for one in entry.postings
            ]
            items.append(own)
            items += [_make_item(call, view, entry, own.heading, event) for event in entry.own_events[1:]]
    return items


def _make_item(call: Call, view: View, entry: Entry, heading: str, event: Event | None) -> ExceptionItem:
    moved = [from_value(MovedDate, to_value(one)) for one in DateMoved.find_all([event] if event else [])]
    return ExceptionItem(
        heading,
        entry.time,
        format_tx_id(entry.tx_id) if entry.tx_id else "",
        list(map(call.name, entry.signers)),
        _list_members(view, Parties(call, view).of_event(event) if event else ()),
        event_form(event, call.facts) if event else EventForm("controls", "listed", {}),
        program=None,
        approvers=list(map(call.name, entry.approvers)),
        duties=[],
        counted=[],
        postings=[],
        text=say_moved(call, view, moved[0]) if moved else "",
    )


def _add_act(call: Call, view: View, entry: Entry, item: ExceptionItem) -> None:
    item.program = to_hex(codec.encode(((), entry.calls))) if entry.calls else None
    item.duties = [_name_duty(call, duty) for duty in entry.duties]
    if not item.text and any(act.row.maker == SAVINGS for act in entry.counted):
        item.text = Translator(call.language)(_BACK_INTEREST)
    subjects = [act.row.subject for act in entry.counted if act.row.subject]
    subjects += [one.subject for one in Countersigned.find_all(entry.events) if one.subject]
    item.members = sorted({*item.members, *_list_members(view, subjects)})
    for duty, asset, __, row in entry.counted:
        name, subject = (
            DutyKind.words()[duty].replace(" ", "_"),
            call.name(row.subject) if row.subject else None,
        )
        item.counted.append(
            CountedActForm(
                name, _name_duty(call, duty), asset, str(row.amount), call.name(row.maker), subject
            )
        )


def _list_members(view: View, accounts: Iterable[Address]) -> list[int]:
    return sorted(filter(None, [find_by_account(view, account) for account in accounts]))


METHODS: tuple[Method[Any], ...] = (
    Method(
        "controls_listExceptions",
        MonthParams,
        ExceptionPage,
        "The exceptions of a month, for supervisors.",
        list_exceptions,
        access=Access(offices=(SUPERVISORS,), log=Log.NEVER, if_books_public=True),
        param_texts={"year": "calendar year", "month": "1 to 12", "skip": "how many items to leave out"},
    ),
    Method(
        "controls_getReview",
        ReviewParams,
        ReviewPage,
        "The sums, acts and exceptions that the next monthly review signs off.",
        get_review,
        access=Access(
            offices=BANKING,
            list_shown=lambda page: [member for item in page.items for member in item.members],
            if_books_public=True,
        ),
        param_texts={
            "through": "the height of its last block; by default the newest",
            "skip": "how many items to leave out",
        },
    ),
)
