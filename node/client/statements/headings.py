"""Find the headings of a table, and from them its format and the meaning of its columns."""

import re
import tomllib
from dataclasses import dataclass
from datetime import date
from functools import cache
from importlib.resources import files
from typing import Final

from node.client.statements.checks import FIRST_SHORT_YEAR, Refusal, quote
from node.client.statements.model import Options
from node.common.i18n.message import _
from node.common.spreadsheets.dates import read_day
from node.common.spreadsheets.headings import (
    HEAD_ROWS_MAX,
    NO_HEAD,
    Head,
    find_head,
    fold_label,
    name_columns,
    split_heading,
)
from node.common.spreadsheets.numbers import split_number
from node.common.spreadsheets.sheets import Cell, Row, Sheet, get_cell, read_cell
from node.common.spreadsheets.totals import is_total_label

MONEY: Final = ("amount", "debit", "credit", "balance")
COLUMN_NAMES: Final = (
    "day", *MONEY, "side", "currency", "text", "reference", "party", "party_account", "status",
)  # fmt: skip
"""What `--columns` may call a column."""
PIVOT_YEAR: Final = FIRST_SHORT_YEAR + 80
"""The reader of dates puts a year of two digits at most 80 years before this one."""

_SCALED: Final = re.compile(r"(?i)000|[万千]|thousand|million|cents|^分$")
_OF_AMOUNTS: Final = ("amount", "金额", "发生额")
_SAMPLE_ROWS: Final = 20
_PROVIDERS: Final = {
    "mpesa": {"receiptno", "completiontime", "paidin"},
    "wechat": {"资金流水单号"},
    "alipay": {"账务流水号"},
}
_PERSONAL: Final = ({"收支", "交易对方", "当前状态"}, {"收支", "交易对方", "交易状态"})


@dataclass(frozen=True, slots=True)
class Layout:
    """Where the entries of a sheet are.

    Args:
        top: the index of the first row after the title.
        first: the index of the first row after the headings.
        head: the headings; empty if the sheet has none.
        columns: the column of each meaning but text.
        units: the currencies that the headings of amounts name.
    """

    format: str
    top: int
    first: int
    head: Row
    columns: dict[str, int]
    texts: tuple[int, ...]
    units: tuple[str, ...] = ()


@cache
def _load_lists(section: str) -> dict[str, list[str]]:
    words = tomllib.loads(files(__package__).joinpath("headings.toml").read_text(encoding="utf-8"))
    return {
        meaning: [fold_label(word) or word for word in listed] for meaning, listed in words[section].items()
    }


@cache
def load_words(section: str) -> dict[str, str]:
    """Return the meaning of each folded word in a section of headings.toml."""
    return {word: meaning for meaning, listed in _load_lists(section).items() for word in listed}


def name_currency(text: str) -> str | None:
    """Return the code of the currency that a text names, if it names exactly one."""
    return load_words("currencies").get(fold_label(text) or text) or (
        text if re.fullmatch("[A-Z]{3}", text) else None
    )


def name_label(cell: Cell) -> str | None:
    """Return what a label says that its row is, such as `opening` or `total`."""
    return "total" if is_total_label(cell) else load_words("labels").get(fold_label(cell))


def name_side(text: str) -> str | None:
    """Return `debit` or `credit` if a text is a known word for it, or several as in "借 Dr"."""
    known = load_words("sides")
    sides = {known.get(word) for word in re.findall(r"[a-z]+|[^\sa-z/]+", text[:20].lower())}
    return known.get(fold_label(text)) or (sides.pop() if len(sides) == 1 else None)


def _split(cell: Cell) -> tuple[str, tuple[str, ...]]:
    """Return a folded heading, and what it has in brackets or as a currency beside it."""
    (name, bare, units, code), known = split_heading(cell), load_words("columns")
    if name not in known and known.get(bare) in MONEY:
        return bare, (*units, code)
    is_plain = known.get(name, "amount") == "amount" and name.endswith(_OF_AMOUNTS)
    if is_plain and units and "/" not in units[0] and (side := name_side(units[0])):
        return side, units[1:]
    return name, units


def is_heading(text: str) -> bool:
    """Return whether a text is the heading of a known column."""
    return _split(text)[0] in load_words("columns")


def is_head(row: Row) -> bool:
    """Return whether a row has the headings of a day and of an amount."""
    meanings = {load_words("columns").get(_split(cell)[0]) for cell in row}
    return bool(meanings & {"day", "time"} and meanings & {"amount", "debit", "credit"})


def find_layout(sheet: Sheet, options: Options) -> Layout | None:
    """Return the layout that the user has given or the headings show, or None without either.

    Raises:
        Refusal: it is a personal bill, or its columns are not clear.
    """
    if options.columns:
        layout = _apply_given(sheet, options.columns)
        if layout and options.is_stored:
            _check_stored(sheet, layout)
        return layout
    head = find_head(sheet.rows, is_heading, lambda row: _is_personal(row) or _is_plain_head(row))
    if head and _is_personal(head.cells):
        text = _(
            "This is a personal bill of WeChat Pay or Alipay. It has no balance and includes payments by "
            "card. Download the fund bill of the co-op's merchant account."
        )
        raise Refusal("personal_bill", "", text)
    return _read_head(sheet, head) if head else None


def _is_personal(row: Row) -> bool:
    names = {_split(cell)[0] for cell in row}
    return any(one <= names for one in _PERSONAL) and names.isdisjoint(_load_lists("columns")["balance"])


def _is_plain_head(row: Row) -> bool:
    return is_head(row) and not any(split_number(text) for text in map(read_cell, row) if text.strip("-"))


def _read_head(sheet: Sheet, head: Head) -> Layout:
    split, where = [_split(cell) for cell in head.cells], name_row(sheet, head.top)
    names = {name for name, __ in split}
    kind = next((name for name, headings in _PROVIDERS.items() if headings <= names), "table")
    found = {
        meaning: [column for word in words for column, (name, __) in enumerate(split) if name == word]
        for meaning, words in _load_lists("columns").items()
    }
    # A heading such as 交易时间 stands above days in one bank's file, and above mere times in another's.
    sample = sheet.rows[head.first : head.first + _SAMPLE_ROWS]
    found["day"].sort(
        key=lambda column: not any(read_cell_day(sheet, get_cell(row, column)) for row in sample)
    )
    if found["debit"] and found["credit"]:
        found["amount"] = []
    elif found["amount"]:
        found["debit"] = found["credit"] = []
    if kind != "table":
        found["account"] = []
    for meaning in ("day", *MONEY):
        first, *others = found[meaning] or [0]
        if any(split[other][0] == split[first][0] for other in others):
            text = _(
                "Two columns are headed {heading}. Say which one counts with --columns.",
                heading=quote(read_cell(head.cells[first])),
            )
            raise Refusal("columns", where, text)
    columns = {meaning: listed[0] for meaning, listed in found.items() if listed and meaning != "text"}
    _check_complete(columns, where)
    units = [unit for meaning in MONEY if meaning in columns for unit in split[columns[meaning]][1]]
    if scaled := next(filter(_SCALED.search, units), None):
        text = _(
            "The amounts are in units of {unit}. Download a statement with full amounts.", unit=quote(scaled)
        )
        raise Refusal("columns", where, text)
    texts = tuple(sorted(set(found["text"]) - {columns.get("account")}))
    return Layout(kind, *head, columns, texts, tuple(filter(None, map(name_currency, units))))


def _check_complete(columns: dict[str, int], where: str) -> None:
    if "day" not in columns or not ("amount" in columns or {"debit", "credit"} <= columns.keys()):
        raise refuse_columns(where)


def refuse_columns(where: str) -> Refusal:
    """Return the refusal of a table whose columns are not known."""
    text = _(
        "A statement needs a column of days, and one of amounts or one each of debits and credits. Name the "
        "columns from the left, for example with --columns day,text,debit,credit,balance."
    )
    return Refusal("columns", where, text)


def check_columns(given: tuple[str, ...]) -> tuple[dict[str, int], tuple[int, ...]]:
    """Return the column of each meaning but text, and the columns of text, as somebody has named them.

    Raises:
        Refusal: they lack a day or an amount.
        Unreadable: a name is unknown or repeated.
    """
    named = name_columns(given, COLUMN_NAMES, ("text",))
    columns = {name: listed[0] for name, listed in named.items() if name != "text"}
    _check_complete(columns, "")
    if "amount" in columns and columns.keys() & {"debit", "credit"}:
        raise refuse_columns("")
    return columns, tuple(named.get("text", ()))


def _check_stored(sheet: Sheet, layout: Layout) -> None:
    """Refuse stored columns that turn a known heading into another amount, which nobody would see."""
    for name in MONEY:
        cell = get_cell(layout.head, layout.columns[name]) if name in layout.columns else None
        if (meaning := load_words("columns").get(_split(cell)[0])) in MONEY and meaning != name:
            text = _(
                "The account's reading options take the column {heading} for {name}. Give --columns for this "
                "file, or change them with coop bank options.",
                heading=quote(read_cell(cell)),
                name=name,
            )
            raise Refusal("columns", name_row(sheet, layout.top), text)


def _apply_given(sheet: Sheet, given: tuple[str, ...]) -> Layout | None:
    columns, texts = check_columns(given)
    money = [columns[name] for name in MONEY if name in columns]
    for at, row in enumerate(sheet.rows[:HEAD_ROWS_MAX]):
        cells = [read_cell(get_cell(row, column)) for column in (columns["day"], *money)]
        if all(cells) and not any(re.search("[0-9]", cell) for cell in cells):
            units = (name_currency(unit) for cell in cells[1:] for unit in _split(cell)[1])
            return Layout("table", at, at + 1, row, columns, texts, tuple(filter(None, units)))
        if read_cell_day(sheet, get_cell(row, columns["day"])) and any(map(split_number, cells[1:])):
            return Layout("table", *NO_HEAD, columns, texts)
    return None


def read_cell_day(sheet: Sheet, cell: Cell) -> dict[str, date]:
    """Return the days that a cell can mean, by the order of day and month."""
    if cell is None:
        return {}
    return read_day(read_cell(cell) if isinstance(cell, str) else cell, PIVOT_YEAR, sheet.is_1904)


def name_row(sheet: Sheet, at: int) -> str:
    """Return the place of a problem in a table."""
    if sheet.is_named:
        return _("sheet {sheet}, row {number}", sheet=quote(sheet.name), number=sheet.numbers[at])
    return _("row {number}", number=sheet.numbers[at])
