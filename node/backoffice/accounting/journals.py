"""The reports that list postings: journal, general ledger, and the statement of one account.

They show accounts by address and members by their own numbers, never by those of the year, which an address
beside them would give away.

Cost: about 0.1 ms and 1 KiB of memory for each movement of the days.
"""

import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from functools import cache
from heapq import merge
from itertools import islice
from typing import Final

from node.backoffice.accounting.adjusting_entries import list_adjusting_entries, sum_unreversed
from node.backoffice.accounting.source import Source, date_of, refuse
from node.backoffice.accounting.voucher_texts import VoucherTexts
from node.client.exports.adjustments import is_adjustment
from node.client.exports.class_names import name_class
from node.client.exports.descriptions import describe, describe_memo, name_party
from node.client.exports.remarks import add_remarks, add_value_days, shorten_receipt
from node.client.exports.report_table import Cell, Table, make_columns
from node.common.errors import OperationError
from node.common.i18n.message import _
from node.common.journal.model import AccountExport, ExportContext, format_ref
from node.common.journal.postings import Posting, format_day, read_record
from node.store.journal import by_place, find_first_whole_day, read_receipt, walk_moves
from protocol.addresses import parse_address
from protocol.contracts.ledger.accounts import ACCOUNT, AccountName, account_key, compute_balance
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import find_by_account, get_member
from protocol.errors import Rejected
from protocol.types import Address

_ACCOUNT: Final = re.compile(r"([^/]+)(?:/([0-9]{4})(?:/([0-9]{1,10}))?)?")
_LEDGER: Final = make_columns(
    class_=_("class", "column of a general ledger"),
    name=_("name", "column of a general ledger"),
    account=_("account", "column of a general ledger"),
    party=_("party", "column of a general ledger"),
    date=_("date", "column of a general ledger"),
    height=_("height", "column of a general ledger"),
    description=_("description", "column of a general ledger"),
    contra=_("contra", "column of a general ledger"),
    debit=_("debit", "column of a general ledger"),
    credit=_("credit", "column of a general ledger"),
    balance=_("balance", "column of a general ledger"),
    reference=_("reference", "column of a general ledger"),
    memo=_("memo", "column of a general ledger"),
)


@dataclass(frozen=True, slots=True)
class Journal:
    """The movements of some days in order, with debits less credits of each account before and after."""

    moves: list[Posting]
    openings: Mapping[bytes, int]
    closings: Mapping[bytes, int]


def load_moves(source: Source, is_wanted: Callable[[Posting], bool] | None = None) -> list[Posting]:
    """Load the movements of the days in order, in all currencies or in the one that was named.

    Raises:
        OperationError: export.incomplete, export.currency, export.too_long.
    """
    whole_from = find_first_whole_day(source.books.store)
    if format_day(source.days.first or 0) < whole_from:
        raise _days_missing(whole_from)
    most = source.options.moves_max
    wanted = filter(is_wanted, _walk_moves(source, _find_heights(source)))
    moves = sorted(islice(wanted, None if most is None else most + 1), key=by_place)
    if most is not None and len(moves) > most:
        raise refuse(
            "export.too_long",
            _("the period has more than {most:,} entries.", most=most),
            _("choose a shorter period"),
        )
    return list(map(VoucherTexts(source).add_memo, _add_remarks(source, moves)))


def load_entries(source: Source, is_wanted: Callable[[Posting], bool] | None = None) -> list[Posting]:
    """Load the movements together with the adjusting entries of each year's cut-off.

    Raises:
        OperationError: as `load_moves`.
    """
    moves = load_moves(source, is_wanted)
    adjusting = [filter(is_wanted, list_adjusting_entries(source, asset)) for asset in _list_assets(source)]
    return list(merge(moves, *adjusting, key=lambda entry: entry.time))


def _list_assets(source: Source) -> list[int]:
    return [source.asset] if source.options.currency else list(source.place.assets)


def load_journal(source: Source) -> Journal:
    """Load the movements with the balances before and after them.

    Raises:
        OperationError: as `load_moves`.

    Cost: also reads every account, and the movements after the last day.
    """
    moves, state, asset = load_entries(source), source.books.state, _encode_asset(source)
    closings: dict[bytes, int] = defaultdict(int)
    for key, value in state.scan(ACCOUNT.prefix):
        account = key[len(ACCOUNT.prefix) :]
        if account.startswith(asset, 22):
            closings[account] = compute_balance(account, 1, 0) * read_record(account, value).balance
    _take_back(closings, _walk_moves(source, range(_find_heights(source).stop, state.height + 1)))
    for number in _list_assets(source):
        for (__, account, __), debit in sum_unreversed(source.books, number, source.last_day).items():
            closings[account] += debit
    return Journal(moves, _take_back(closings.copy(), moves), closings)


def _find_heights(source: Source) -> range:
    books = source.books
    return range(books.find_height(source.days.first or 0), books.find_height(source.last_day + 1))


def _encode_asset(source: Source) -> bytes:
    """Return the named currency as it stands in the key of an account; empty for all currencies."""
    return source.asset.to_bytes(4, "big") if source.options.currency else b""


def _walk_moves(source: Source, heights: range) -> Iterator[Posting]:
    asset, moves = _encode_asset(source), walk_moves(source.peek, source.books.state, heights)
    for move in moves:
        source.books.pulse()
        if move.account.startswith(asset, 22):
            yield move


def _take_back(balances: dict[bytes, int], moves: Iterable[Posting]) -> dict[bytes, int]:
    """Take movements out of balances: older ones may lie below a snapshot, so nothing is added up."""
    for move in moves:
        balances[move.debit] -= move.amount
        balances[move.credit] += move.amount
    return balances


def _add_remarks(source: Source, postings: Iterable[Posting]) -> list[Posting]:
    return list(add_remarks(postings, lambda *place: shorten_receipt(read_receipt(source.peek, *place))))


def name_owners(source: Source) -> ExportContext:
    """Return the place at which members go by number, and by name if names are asked for."""
    view, place, find_name = source.books.view, source.place, source.options.find_name

    def name_of(owner: Address) -> str:
        number = find_by_account(view, owner)
        if number is None:
            return place.owner(owner)
        name = find_name(get_member(view, number)) if find_name else ""
        return f"{place.tr('member {n}', n=number)} {name}".rstrip()

    return replace(place, name_of=cache(name_of))


def tabulate_ledger(source: Source) -> Table:
    """Return the general ledger: by class and account the opening balance, each posting, and the closing."""
    place, tr = name_owners(source), source.place.tr
    currency = replace(source.options, currency=place.asset(source.asset).symbol)
    journal, moved = load_journal(replace(source, options=currency)), defaultdict(list)
    for move in journal.moves:
        debited = -move.amount if move.is_credit else move.amount
        moved[move.account].append((move, debited, move.contra))
        if not is_adjustment(move):  # A day's adjustments balance among themselves.
            moved[move.contra].append((move, -debited, move.account))
    accounts = {*moved, *[account for account, balance in journal.openings.items() if balance]}

    def walk_rows(account: bytes) -> Iterator[tuple[Cell, ...]]:
        class_, balance = AccountName.from_key(account).class_, journal.openings[account]
        name = source.account_names.get(account) or name_class(class_, tr)
        head = (class_, name, place.account(account), name_party(account, place))

        def edge(day: int, words: str) -> tuple[Cell, ...]:
            return *head, date_of(day), None, words, None, None, None, source.figure(balance), None, None

        yield edge(source.first_day, tr("opening balance"))
        for move, debited, contra in moved[account]:
            balance += debited
            sides = [source.figure(side) if side > 0 else None for side in (debited, -debited)]
            when = (date_of(source.books.day_of(move.time)), move.height)
            words = (format_ref(move.ref), describe_memo(move, place))
            yield (
                *head,
                *when,
                describe(move, place),
                place.account(contra),
                *sides,
                source.figure(balance),
                *words,
            )
        yield edge(source.last_day, tr("closing balance"))

    ordered = sorted(accounts, key=lambda account: (account[20:22], account))
    return Table(tr("General ledger"), _LEDGER, (row for one in ordered for row in walk_rows(one)))


def load_statement(source: Source) -> AccountExport:
    """Load the postings of the account that was named.

    Raises:
        OperationError: export.account, books.no_journal.
    """
    account = _read_account(source)
    postings = list(source.walk_days(account, source.first_day, source.last_day))[::-1]
    opening = source.find_posted_balance(account, source.first_day - 1)
    dated = add_value_days(_add_remarks(source, postings), source.books.view)
    return AccountExport(account, opening, dated, source.days)


def _read_account(source: Source) -> bytes:
    text = source.options.account.strip()
    found = _ACCOUNT.fullmatch(text)
    try:
        hrp, owner = parse_address(found[1] if found else "")
    except Rejected:
        hrp, owner = "", Address(b"")
    if found and hrp == source.place.hrp and int(found[3] or 0) < 1 << 32:
        account = account_key(owner, int(found[2] or Chart.FREE_BALANCE), source.asset, int(found[3] or 0))
        if source.books.state.get(ACCOUNT.prefix + account) is not None:
            return account
    raise refuse(
        "export.account",
        _("there is no account {text!r}.", text=text[:80]),
        _(
            "specify it with --account: an address for its current account, or ADDRESS/CLASS/SUB as shown in "
            "the journal"
        ),
    )


def _days_missing(first_day: str) -> OperationError:
    return OperationError(
        "export.incomplete",
        _("Nothing was exported: this node does not have the earliest days."),
        _(
            "it started from a snapshot, so its records are complete only from {first_day}.",
            first_day=first_day,
        ),
        _(
            "export from a node that has all blocks, or start from that day: --from-day {first_day}",
            first_day=first_day,
        ),
    )
