"""A treasurer's payment list, whose payees go by member number: its bad rows, and what is left to pay.

What was paid under its reference is read from the books, so the same file can be finished on any computer.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from functools import partial
from typing import Final, Literal, NamedTuple

from node.backoffice.directory.search import compare_names
from node.backoffice.risk.day_balances import Books
from node.client.lists.lines import Line, say_other_name
from node.client.lists.list_file import Payees, read_payments
from node.client.transactions import Asset
from node.common.i18n.message import Message, _
from node.common.journal.postings import Posting, class_of, owner_of
from node.common.spreadsheets.cell_refs import quote
from node.common.spreadsheets.sheets import Unreadable
from protocol.contracts.assets.pay_list import LISTS
from protocol.contracts.assets.records import get_asset
from protocol.contracts.ledger.accounts import CLOSED, FROZEN_IN, REF_BYTES_MAX, account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import MemberStatus, find_by_account, find_member
from protocol.types import Address
from protocol.vm.view import View

BATCH_ROWS_MAX: Final = 10_000


class Batch(NamedTuple):
    """A payment list that has been checked.

    Args:
        paid: the rows that have been paid under its reference; `left` are all others that can be paid.
        problems: the number of each bad row with the reason.
        others: how many payments under that reference the list does not have.
        unchecked: how many of those left have no name that the directory confirms.
    """

    paid: list[Line]
    left: list[Line]
    problems: list[tuple[int, Message]]
    others: int
    unchecked: int


def check_batch(
    books: Books,
    payer: Address,
    asset: int,
    name: str,
    data: bytes,
    made: Counter[tuple[Address, int]],
    names: Mapping[Address, str],
) -> Batch:
    """Read a file, and set aside the rows that are among the payments that were `made`.

    Args:
        names: of the member directory.

    Raises:
        Unreadable: the file as a whole is no list, is empty, or is too long.
    """
    row, made = get_asset(books.view, asset), made.copy()
    payees = Payees(
        partial(_find_members, books.view), partial(_check_names, books.view, names), _refuse_payee
    )
    lines, problems, unchecked = read_payments(name, data, Asset(asset, row.symbol, row.decimals), payees)
    if not 0 < len(lines) + len({number for number, __ in problems}) <= BATCH_ROWS_MAX:
        text = _("a list must have 1 to {most:,} rows", most=BATCH_ROWS_MAX)
        raise Unreadable("file.kind", text)
    paid, left = [], []
    for line in lines:
        if made[line.payee, line.amount] > 0:
            made[line.payee, line.amount] -= 1
            paid.append(line)
        elif why := _find_refusal(books.view, payer, line.payee, asset):
            problems.append((line.row, why))
        else:
            left.append(line)
    problems.sort(key=lambda one: one[0])
    return Batch(paid, left, problems, made.total(), sum(line.row in unchecked for line in left))


def count_payments(
    books: Books, payer: Address, asset: int, ref: bytes, list_rows: Callable[[int, int], Iterable[Posting]]
) -> Counter[tuple[Address, int]]:
    """Count the payments, by payee and amount, of the payer's lists under a reference.

    The ledger says how many there are, so the journal is read back only as far as the first of them.

    Args:
        list_rows: returns the credited rows of the transaction at a height and an index.
    """
    paid = LISTS.get(books.view, LISTS.key(payer, asset, ref.ljust(REF_BYTES_MAX, b"\0")))
    made, clearing, seen = Counter[tuple[Address, int]](), account_key(payer, Chart.CLEARING, asset), set()
    if paid is None:
        return made
    for one in books.walk_back(account_key(payer, Chart.FREE_BALANCE, asset)):
        if one.is_list_total and one.ref == ref and (place := (one.height, one.index)) not in seen:
            seen.add(place)
            made.update(
                (owner_of(row.account), row.amount)
                for row in list_rows(*place)
                if (row.contra, row.ref, class_of(row.account)) == (clearing, ref, Chart.FREE_BALANCE)
            )
            if made.total() >= paid.payments:
                break
    return made


def _find_members(view: View, numbers: list[int]) -> dict[int, Address]:
    return {number: member.account for number in numbers if (member := find_member(view, number))}


def _check_names(
    view: View, names: Mapping[Address, str], named: list[tuple[int, str]]
) -> list[Literal[True] | Message | None]:
    accounts = _find_members(view, [member for member, __ in named])
    verdicts: list[Literal[True] | Message | None] = []
    for member, written in named:
        known = names.get(accounts[member], "")
        agrees = compare_names(known, written)
        verdicts.append(say_other_name(member, known, written) if agrees is False else agrees)
    return verdicts


def _refuse_payee(cell: str) -> Message:
    return _("{text} is not a member number", text=quote(cell))


def _find_refusal(view: View, payer: Address, payee: Address, asset: int) -> Message | None:
    number, account = (
        find_by_account(view, payee),
        get_account(view, account_key(payee, Chart.FREE_BALANCE, asset)),
    )
    member = None if number is None else find_member(view, number)
    if payee == payer:
        return _("the payee is your own account")
    if member is None:
        return _("the payee is no longer a member")
    if member.status == MemberStatus.DECEASED:
        return _("the payee has died")
    if account is not None and account.flags & (CLOSED | FROZEN_IN):
        return _("the payee's account cannot receive payments")
    return None
