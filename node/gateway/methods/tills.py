"""A till's day, and the reminder to count it. Both are read from the journal of the till's account."""

from bisect import bisect_left
from collections import Counter
from collections.abc import Iterator
from typing import Any, Final

from node.backoffice.counter.till_day import classify_receipt, join_reversals
from node.backoffice.reminders.reminder import Reminder, SharedReminder, StateAtTime
from node.client.exports.descriptions import describe
from node.client.json_values import parse_network_address
from node.common.i18n.message import _
from node.common.journal.postings import decode_posting, format_day
from node.common.rpc_errors import RpcFailure
from node.gateway.dispatch import Method
from node.gateway.method_access import Access, Log
from node.gateway.methods.books import Day, StatementParams, load_period
from node.gateway.methods.param_types import AddressParam, Number, Params
from node.gateway.methods.statements import open_books
from node.gateway.methods.teller import checks_tills
from node.gateway.permissions import owners
from node.gateway.permissions.callers import find_viewer
from node.gateway.schemas import Form
from node.gateway.service import Call
from node.store.journal import find_first_whole_day
from protocol.contracts.assets.records import CASHIERS
from protocol.contracts.assets.rules import AssetsRules
from protocol.contracts.assets.till_work import find_count, find_last_count, shortage_key
from protocol.contracts.ledger.accounts import account_key, get_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.treasury.records import TREASURER
from protocol.money import compute_day
from protocol.types import Address

_DIFFERENCES: Final = (PostingCode.CASH_SHORT, PostingCode.CASH_OVER)


class TillDayParams(Params):
    """An officer, a till, and a day: by default today."""

    officer: AddressParam
    teller: AddressParam
    asset: Number = 1
    day: Day | None = None


class TillSum(Form):
    """The entries of one kind; `amount` is negative for cash that left the till."""

    label: str
    entries: int
    amount: str


class TillDay(Form):
    """A day of a till. `closing` is `opening` plus `receipts` less `payments`, which `sums` itemise.

    `counted` is the day's last count, or null; `movedSince` says that cash moved after it. `difference` is
    what the day's counts have posted, negative for a shortage, and the next day opens with `closing` plus
    `difference`. `owed` is what the teller owes now for all shortages.
    """

    day: str
    opening: str
    receipts: str
    payments: str
    closing: str
    sums: list[TillSum]
    counted: str | None
    moved_since: bool
    difference: str
    owed: str


async def get_day(call: Call, params: TillDayParams) -> TillDay:
    """Show a day of a till to its own teller, and to those who check tills."""
    officer = parse_network_address(params.officer, call.facts.hrp)
    teller = parse_network_address(params.teller, call.facts.hrp)
    sees_others = find_viewer(call) is None
    with call.view() as view:
        if officer != teller and not (sees_others and checks_tills(view, officer)):
            raise RpcFailure("rpc.not_yours", method="teller_getDay")
        if CASHIERS.get(view, CASHIERS.key(teller, params.asset)) is None:
            raise RpcFailure("assets.no_till", rule="assets.till", limit="-", actual=params.teller)
    today = format_day(compute_day(call.now(), call.facts.genesis.utc_offset_seconds))
    day, earliest = params.day or today, find_first_whole_day(call.store)
    if not earliest <= day <= today:
        detail = _("a day that has begun, and whose journal this node has - at `$.day`")
        raise RpcFailure("rpc.bad_params", detail=detail)
    wanted = StatementParams(
        address=params.teller, account_class=Chart.CASH, asset=params.asset, from_day=day, to_day=day
    )
    till, place = await load_period(call, wanted)
    assert till.days.first is not None, "a day was asked for"
    with call.view() as view:
        count = find_count(view, teller, params.asset, till.days.first)
        shortages = get_account(view, shortage_key(teller, params.asset))
    moves = [posting for posting in till.postings if posting.code not in _DIFFERENCES]
    amounts, entries = Counter[tuple[bool, str]](), Counter[tuple[bool, str]]()
    for posting in join_reversals(moves):
        with call.view() as view:
            heading = classify_receipt(open_books(call, view), posting)
        kind = (posting.is_credit, describe(posting, place) if heading is None else place.tr(heading))
        amounts[kind] += posting.signed
        entries[kind] += 1
        await call.work.turn()
    closing = till.opening + sum(amounts.values())
    return TillDay(
        day=day,
        opening=str(till.opening),
        receipts=str(sum(posting.amount for posting in moves if not posting.is_credit)),
        payments=str(sum(posting.amount for posting in moves if posting.is_credit)),
        closing=str(closing),
        sums=[TillSum(kind[1], entries[kind], str(amounts[kind])) for kind in sorted(amounts)],
        counted=None if count is None else str(count.counted),
        moved_since=count is not None and any(posting.sequence > count.sequence for posting in moves),
        difference=str(till.closing - closing),
        owed=str(0 if shortages is None else shortages.debit_balance),
    )


def list_uncounted(call: Call, at: StateAtTime) -> Iterator[SharedReminder]:
    """List the tills whose cash has moved since their last count.

    The teller sees it at once, and from the next day on the treasurers do too. Cost: a few rows for each
    till.
    """
    if not AssetsRules.of(at.registry).till_counts:
        return
    for key, limits in CASHIERS.scan(at.view):
        teller, asset = CASHIERS.parts(key)
        till, count = account_key(teller, Chart.CASH, asset), find_last_count(at.view, teller, asset)
        account, counted = get_account(at.view, till), 0 if count is None else count.sequence
        assert account is not None, "set_cashier has opened it"
        uncounted = range(counted + 1, account.sequence + 1)
        if (limits.float_limit or account.debit_balance) and (
            since := _find_first_time(call, till, uncounted)
        ):
            yield from _remind_of_count(at, teller, asset, since)


def _find_first_time(call: Call, till: bytes, sequences: range) -> int:
    """Return the time of the first of some rows that this node has and that follows the founding, or 0."""

    def find_time(sequence: int) -> int:
        rows = [row for row in call.store.journal(till, sequence + 1, 1) if row.sequence == sequence]
        posting = decode_posting(till, sequence, rows[0].row) if rows else None
        return posting.time if posting and posting.height else 0

    first = bisect_left(sequences, 1, key=find_time)
    return find_time(sequences[first]) if first < len(sequences) else 0


def _remind_of_count(at: StateAtTime, teller: Address, asset: int, since: int) -> Iterator[SharedReminder]:
    name = at.format_address(teller)
    subject, day, is_late = f"{name}.{asset}", at.format_day_of(since), since < at.begin_of(at.today)
    stage, facts = f"day {at.today}" if is_late else "", {"teller": name}
    text = _("Your till has not been counted since cash moved on {day}", day=day)
    command = _("coop cash count AMOUNT")
    yield SharedReminder(Reminder("count", subject, stage, text, command, facts=facts), frozenset({teller}))
    if is_late:
        text = _("The till of {teller} has not been counted since cash moved on {day}", teller=name, day=day)
        reminder = Reminder("count", subject, stage, text, f"coop cash day --teller {name}", facts=facts)
        yield SharedReminder(reminder, at.list_holders(TREASURER) - {teller})


METHODS: tuple[Method[Any], ...] = (
    Method(
        "teller_getDay",
        TillDayParams,
        TillDay,
        "A day of a till with its count, for its teller, treasurers, directors, supervisors and auditors.",
        get_day,
        ("assets.no_till",),
        access=Access(owner=owners.OFFICER, shows_work=True, log=Log.NEVER, if_books_public=True),
        param_texts={"teller": "whose till it is", "day": "in the co-op's calendar; today when left out"},
    ),
)
