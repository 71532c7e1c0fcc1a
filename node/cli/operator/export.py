"""`coopd export`: the books of a node as CSV or beancount, whole or by days; reads the database only."""

from collections import defaultdict
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Final

from node.cli.exporting import read_days, read_form, save_export
from node.cli.session import session
from node.cli.terminal import Failure
from node.exports import beancount_form, csv_form
from node.exports.model import Asset, Place
from node.exports.postings import Posting, format_day, owner_of, read_record
from node.exports.remarks import add_remarks
from node.messages.message import Bilingual
from node.messages.translation import speak
from node.store.journal import by_place, find_first_whole_day, read_receipt, walk_moves
from node.store.state import StateView
from node.store.store import Store
from protocol.addresses import HRP_MAIN, HRP_TEST
from protocol.chain.genesis import Genesis
from protocol.contracts.assets.records import ASSETS
from protocol.contracts.ledger.accounts import ACCOUNT, compute_balance
from protocol.contracts.members.records import find_by_account
from protocol.types import Address
from protocol.vm.view import View

FORMS: Final = ("csv", "beancount")


def export_books(store_path: Path, form: str, out: Path, from_day: str, to_day: str) -> None:
    """Write the journal of the books to a file.

    Raises:
        Failure: the node lacks the first days that were asked for.
        OperationError: a form or day that cannot be read; those of the store and of the file.
    """
    form, say = read_form(form, FORMS), speak(session.terminal.language)
    store = Store.open(store_path, readonly=True)
    try:
        first_day = find_first_whole_day(store)
        text, rows = write_books(store, form, from_day, to_day)
    finally:
        store.close()
    save_export(out, text)
    lines = [say("{rows:,} movements in {file}", "已把 {rows:,} 笔分录写入 {file}", rows=rows, file=out)]
    if first_day:
        lines.append(
            say("This node has the books from {day} on.", "本节点的账簿从 {day} 起完整。", day=first_day)
        )
    session.terminal.show(
        {"rows": rows, "file": str(out), "completeFrom": first_day or None}, "\n".join(lines)
    )


def write_books(store: Store, form: str, from_day: str = "", to_day: str = "") -> tuple[str, int]:
    """Write the journal of the books in a form; returns it with the number of its movements.

    *Cost*: about 0.1 ms and 1 KiB of memory a movement.
    """
    genesis, first_day = store.genesis(), find_first_whole_day(store)
    with store.journal_walk() as (peek, state):
        place = _find_place(genesis, state)
        days = read_days(from_day, to_day, place.day(place.time))
        if format_day(days.first or 0) < first_day:
            raise _days_missing(first_day)
        _, moves, later = place.split(days, sorted(walk_moves(peek, state), key=by_place))
        moves = list(add_remarks(moves, partial(read_receipt, peek)))
        place = replace(place, name_of=_name_members(state, moves, place).get)
        closings = _take_back(_load_balances(state), later)
    if form == "csv":
        return csv_form.write_journal(moves, place), len(moves)
    return beancount_form.write_journal(moves, place, _take_back(closings, moves), closings, days), len(moves)


def _find_place(genesis: Genesis, state: StateView) -> Place:
    return Place(
        genesis.name,
        HRP_TEST if genesis.is_dev else HRP_MAIN,
        genesis.utc_offset_seconds,
        _list_assets(state),
        state.head.height,
        state.head.time_ms // 1_000,
        say=speak(session.terminal.language),
    )


def _name_members(state: StateView, moves: list[Posting], place: Place) -> dict[Address, str]:
    """Name owners by their numbers as members, else by address: the books hold no names of people."""
    names = {}
    for owner in {owner_of(account) for move in moves for account in (move.account, move.contra)}:
        number = find_by_account(View(state), owner)
        names[owner] = (
            place.owner(owner) if number is None else place.say("member {n}", "{n} 号社员", n=number)
        )
    return names


def _load_balances(state: StateView) -> dict[bytes, int]:
    """Return debits less credits of every account."""
    found = {}
    for key, value in state.scan(ACCOUNT.prefix):
        account = key[len(ACCOUNT.prefix) :]
        found[account] = compute_balance(account, 1, 0) * read_record(account, value).balance
    return found


def _take_back(balances: dict[bytes, int], moves: list[Posting]) -> dict[bytes, int]:
    """Return the balances before movements: older ones may lie below a snapshot, so nothing is added up."""
    before = defaultdict(int, balances)
    for move in moves:
        debited = -move.amount if move.is_credit else move.amount
        before[move.account] -= debited
        before[move.contra] += debited
    return before


def _days_missing(first_day: str) -> Failure:
    return Failure(
        Bilingual(
            "Nothing was exported: this node does not have the first days.",
            "没有导出：本节点没有最初几天的账目。",
        ),
        Bilingual(
            "it began with a snapshot, and its books are complete from {first_day} on.",
            "它从快照开始，账目自 {first_day} 起完整。",
            first_day=first_day,
        ),
        Bilingual(
            "export it on a node that has all blocks, or begin there: --from-day {first_day}",
            "请在有全部区块的节点上导出，或从该日开始：--from-day {first_day}",
            first_day=first_day,
        ),
        "export.incomplete",
    )


def _list_assets(state: StateView) -> dict[int, Asset]:
    found = {}
    for key, row in ASSETS.scan(View(state)):
        (number,) = ASSETS.parts(key)
        assert isinstance(number, int)
        found[number] = Asset(row.symbol, row.decimals)
    return found
