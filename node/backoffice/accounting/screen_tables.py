"""A report as the back office shows it: without technical columns, and with people in place of addresses.

It holds no names. The page fetches those that its user may see.
"""

import datetime
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from functools import cache, partial
from typing import Final, Literal, NamedTuple, TypeAlias

from msgspec import Struct

from node.backoffice.accounting.posted_later import list_remarks
from node.backoffice.accounting.source import Source
from node.client.exports.class_names import name_class
from node.client.exports.report_table import Cell, Column, Figure, Style, Table
from protocol.addresses import parse_address
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import find_by_account

ColumnKind: TypeAlias = Literal["text", "code", "number", "amount", "percent", "day", "person", "account"]

_TECHNICAL: Final = frozenset(
    {"height", "index", "code", "timestamp", "reference", "sequence", "currency", "side", "signed_amount"}
)
_PARTIES: Final = frozenset({"party", "debit_party", "credit_party"})
"""The columns of accounts name their holders."""
_OPTIONAL: Final = frozenset({"memo", "budget", "budget_difference", "budget_per_cent"})
"""Left out where no row has a value."""
_OF_HOLDERS: Final = (Chart.FREE_BALANCE, Chart.CASH, Chart.BANK, Chart.CLEARING)
_KINDS: Final[dict[str, ColumnKind]] = {
    "member": "person",
    **dict.fromkeys(("class", "loan"), "code"),
    **dict.fromkeys(("account", "contra"), "account"),
    **dict.fromkeys(("per_cent", "budget_per_cent"), "percent"),
}


class AccountCell(Struct, frozen=True, order=True):
    """A ledger account: its general ledger account by number and name, and who holds it, if anybody does."""

    code: int
    name: str
    holder: str
    member: int


ShownCell: TypeAlias = Cell | AccountCell


class ShownColumn(NamedTuple):
    """A column, with its heading in the reader's language."""

    key: str
    heading: str
    kind: ColumnKind


@dataclass(slots=True)
class ShownTable:
    """A report of the books at a time.

    Args:
        foot: its last row, if that is a total.
        first_day: None if it begins with the founding, or is of one day.
    """

    title: str
    columns: list[ShownColumn]
    rows: list[Sequence[ShownCell]]
    foot: Sequence[ShownCell] | None
    time: int
    first_day: int | None
    last_day: int
    styles: Sequence[Style] = ()
    remarks: Sequence[tuple[str, Figure | None]] = ()
    _orders: dict[str, list[Sequence[ShownCell]]] = field(default_factory=dict)

    def sort(self, key: str, *, is_descending: bool) -> list[Sequence[ShownCell]]:
        """Return the rows by a column, with empty cells last; in the report's own order for any other key."""
        at = next((at for at, column in enumerate(self.columns) if column.key == key), None)
        name = f"-{key}" if is_descending else key
        if at is None or self.styles:
            return self.rows
        if (ordered := self._orders.get(name)) is None:
            filled = [row for row in self.rows if row[at] is not None]
            filled.sort(key=lambda row: _rank(row[at]), reverse=is_descending)
            ordered = filled + [row for row in self.rows if row[at] is None]
            self._orders = {name: ordered}
        return ordered

    def list_members(self, rows: Sequence[Sequence[ShownCell]]) -> set[int]:
        """List the members whose business some rows show."""
        people = [at for at, column in enumerate(self.columns) if column.kind == "person"]
        found = {cell.member for row in rows for cell in row if isinstance(cell, AccountCell)}
        return {*found, *[cell for row in rows for at in people if isinstance(cell := row[at], int)]} - {0}


def show_table(source: Source, table: Table) -> ShownTable:
    """Make all rows of a report whose members go by their own numbers."""
    keys, tr = [column.key for column in table.columns], source.place.tr
    rows: list[Sequence[ShownCell]] = list(_walk_rows(source, table))
    is_list = "member" in keys
    hidden = (
        _TECHNICAL | _PARTIES | ({"name"} if is_list else {"class", "name"} if "account" in keys else set())
    )
    is_used = [not rows or any(row[at] not in (None, "") for row in rows) for at in range(len(keys))]
    kept = [at for at, key in enumerate(keys) if key not in hidden and (is_used[at] or key not in _OPTIONAL)]
    columns = [
        ShownColumn(keys[at], tr(table.columns[at].heading), _find_kind(keys[at], at, rows)) for at in kept
    ]
    has_total = (
        bool(rows) and tr("total") in rows[-1][:2] and not isinstance(rows[-1][0], int | datetime.date)
    )
    rows = [tuple([row[at] for at in kept]) for row in rows]
    foot = rows.pop() if has_total else None
    when = (source.place.time, source.days.first, source.last_day)
    remarks = list_remarks(source) if table.is_by_posting_day else []
    return ShownTable(table.title, columns, rows, foot, *when, table.styles, remarks)


def _walk_rows(source: Source, table: Table) -> Iterator[list[ShownCell]]:
    keys, read_account = [column.key for column in table.columns], cache(partial(_read_account, source))
    accounts = [at for at, column in enumerate(table.columns) if _names_account(column, keys)]
    for cells in table.rows:
        row: list[ShownCell] = list(cells)
        for at in accounts:
            row[at] = cells[at] and read_account(str(cells[at]))
        if keys[0] == "member" and row[0] is None:
            row[0] = row[1]  # A total, or the sum of all who are not members.
        if "signed_amount" in keys:
            row[keys.index("amount")] = cells[keys.index("signed_amount")]
        yield row


def _names_account(column: Column, keys: Sequence[str]) -> bool:
    """In a journal, debit and credit are accounts; in a ledger they are amounts."""
    return _KINDS.get(column.key) == "account" or f"{column.key}_party" in keys


def _read_account(source: Source, text: str) -> AccountCell:
    owner, code, sub = text.split("/")
    class_, address = int(code), parse_address(owner)[1]
    own_name = source.account_names.get(account_key(address, class_, source.asset, int(sub)))
    name = own_name or name_class(class_, source.place.tr)
    if class_ not in _OF_HOLDERS:
        is_numbered = class_ in (Chart.SAVINGS, Chart.TERM_DEPOSITS)
        member = int(sub) if class_ == Chart.SHARE_CAPITAL else 0
        return AccountCell(class_, f"{name} {sub}" if is_numbered else name, "", member)
    return AccountCell(class_, name, owner, find_by_account(source.books.view, address) or 0)


def _find_kind(key: str, at: int, rows: Sequence[Sequence[ShownCell]]) -> ColumnKind:
    if key in _KINDS:
        return _KINDS[key]
    match next((row[at] for row in rows if row[at] is not None), None):
        case AccountCell():
            return "account"
        case Figure():
            return "amount"
        case datetime.date():
            return "day"
        case int():
            return "number"
    return "text"


def _rank(cell: ShownCell) -> tuple[int, str, int]:
    match cell:
        case AccountCell():
            return cell.code, cell.name, cell.member
        case Figure():
            return cell.minor, "", 0
        case int():
            return cell, "", 0
    return 0, str(cell).casefold(), 0
