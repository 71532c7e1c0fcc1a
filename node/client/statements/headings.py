"""Find the headings of a table, and from them its format and the meaning of its columns."""

import re
import tomllib
import unicodedata
from dataclasses import dataclass
from datetime import date
from functools import cache
from importlib.resources import files
from typing import Final

from node.client.statements.checks import FIRST_SHORT_YEAR, Refusal, quote
from node.common.i18n.message import _
from node.common.spreadsheets.dates import read_day
from node.common.spreadsheets.numbers import split_number, unwrap
from node.common.spreadsheets.sheets import Cell, Row, Sheet, get_cell, show

HEAD_ROWS_MAX: Final = 60
"""The headings must be among so many rows that hold something."""
MONEY: Final = ("amount", "debit", "credit", "balance")
COLUMN_NAMES: Final = (
    "day", *MONEY, "side", "currency", "text", "reference", "party", "party_account", "status", "skip",
)  # fmt: skip
"""What `--columns` may call a column."""
PIVOT_YEAR: Final = FIRST_SHORT_YEAR + 80
"""The reader of dates puts a year of two digits at most 80 years before this one."""

_BRACKETS: Final = re.compile(r"[(\[]([^()\[\]]*)[)\]]")
_TRAILING_CODE: Final = re.compile(r"(?:^| )(?:in )?([A-Z]{3})$|^([A-Z]{3}) ")
_SCALED: Final = re.compile(r"(?i)000|[万千]|thousand|million|cents|^分$")
_LONGEST_WORD: Final = 80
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
        first: the index of the first row after the headings.
        head: the headings; empty if the sheet has none.
        columns: the column of each meaning but text.
        units: the currencies that the headings of amounts name.
    """

    format: str
    first: int
    head: Row
    columns: dict[str, int]
    texts: tuple[int, ...]
    units: tuple[str, ...] = ()


def read_text(cell: Cell) -> str:
    """Return a cell as text, without the marks that keep a spreadsheet from taking it for a number."""
    return "" if cell is None else unwrap(show(cell)).removeprefix("`").strip()


def fold(text: str) -> str:
    """Return the letters, digits and currency signs of a text outside brackets, in lower case."""
    plain = _BRACKETS.sub("", unicodedata.normalize("NFKC", text[:_LONGEST_WORD]))
    return re.sub(r"[^\w€₹₦]|_", "", plain.casefold())


@cache
def _load_lists(section: str) -> dict[str, list[str]]:
    words = tomllib.loads(files(__package__).joinpath("headings.toml").read_text(encoding="utf-8"))
    return {meaning: [fold(word) for word in listed] for meaning, listed in words[section].items()}


@cache
def load_words(section: str) -> dict[str, str]:
    """Return the meaning of each folded word in a section of headings.toml."""
    return {word: meaning for meaning, listed in _load_lists(section).items() for word in listed}


def name_currency(text: str) -> str | None:
    """Return the code of the currency that a text names, if it names exactly one."""
    return load_words("currencies").get(fold(text)) or (text if re.fullmatch("[A-Z]{3}", text) else None)


def _split(heading: str) -> tuple[str, list[str]]:
    """Return a folded heading, and what it has in brackets or as a currency beside it."""
    plain = unicodedata.normalize("NFKC", heading[:_LONGEST_WORD]).strip()
    name, units = fold(plain), [unit.strip(" +-") for unit in _BRACKETS.findall(plain)]
    known = load_words("columns")
    if name not in known and (code := _TRAILING_CODE.search(plain)):
        rest = fold(plain.replace(code[0], ""))
        if known.get(rest) in MONEY and code[0].strip() not in ("FEE", "TAX", "VAT", "FCY", "LCY", "NET"):
            return rest, [*units, code[1] or code[2]]
    if name == "amount" and units and (side := load_words("sides").get(fold(units[0]))):
        return (name, units) if "/" in units[0] else (side, units[1:])
    return name, units


def is_heading(text: str) -> bool:
    """Return whether a text is the heading of a known column."""
    return _split(read_text(text))[0] in load_words("columns")


def is_head(row: Row) -> bool:
    """Return whether a row has the headings of a day and of an amount."""
    meanings = {load_words("columns").get(_split(read_text(cell))[0]) for cell in row}
    return bool(meanings & {"day", "time"} and meanings & {"amount", "debit", "credit"})


def find_layout(sheet: Sheet, given: tuple[str, ...]) -> Layout | None:
    """Return the layout that the user has given or the headings show, or None without either.

    Raises:
        Refusal: it is a personal bill, or its columns are not clear.
    """
    if given:
        return _apply_given(sheet, given)
    for at, row in enumerate(sheet.rows[:HEAD_ROWS_MAX]):
        names = {_split(read_text(cell))[0] for cell in row}
        if any(headings <= names for headings in _PERSONAL) and not names & {
            *_load_lists("columns")["balance"]
        }:
            text = _(
                "This is a personal bill of WeChat Pay or Alipay. It has no balance and includes payments by "
                "card. Download the fund bill of the co-op's merchant account."
            )
            raise Refusal("personal_bill", "", text)
        if is_head(row) and not any(split_number(text) for text in map(read_text, row) if text.strip("-")):
            kind = next((name for name, headings in _PROVIDERS.items() if headings <= names), "table")
            return _read_head(sheet, at, kind)
    return None


def _read_head(sheet: Sheet, at: int, kind: str) -> Layout:
    head, where = sheet.rows[at], name_row(sheet, at)
    split = [_split(read_text(cell)) for cell in head]
    found = {
        meaning: [column for word in words for column, (name, __) in enumerate(split) if name == word]
        for meaning, words in _load_lists("columns").items()
    }
    # A heading such as 交易时间 stands above days in one bank's file, and above mere times in another's.
    sample = sheet.rows[at + 1 : at + 1 + _SAMPLE_ROWS]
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
                heading=quote(read_text(head[first])),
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
    return Layout(kind, at + 1, head, columns, texts, tuple(filter(None, map(name_currency, units))))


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


def _apply_given(sheet: Sheet, given: tuple[str, ...]) -> Layout | None:
    names = [name.strip().lower() or "skip" for name in given]
    for name in names:
        if name not in COLUMN_NAMES or (names.count(name) > 1 and name not in ("text", "skip")):
            text = _(
                "--columns cannot have {name} here. It takes {names}; only text and skip may be repeated.",
                name=quote(name),
                names=", ".join(COLUMN_NAMES),
            )
            raise Refusal("columns", "", text)
    columns = {name: column for column, name in enumerate(names) if name not in ("text", "skip")}
    _check_complete(columns, "")
    if "amount" in columns and columns.keys() & {"debit", "credit"}:
        raise refuse_columns("")
    texts = tuple(column for column, name in enumerate(names) if name == "text")
    money = [columns[name] for name in MONEY if name in columns]
    for at, row in enumerate(sheet.rows[:HEAD_ROWS_MAX]):
        cells = [read_text(get_cell(row, column)) for column in (columns["day"], *money)]
        if all(cells) and not any(re.search("[0-9]", cell) for cell in cells):
            units = (name_currency(unit) for cell in cells[1:] for unit in _split(cell)[1])
            return Layout("table", at + 1, row, columns, texts, tuple(filter(None, units)))
        if read_cell_day(sheet, get_cell(row, columns["day"])) and any(map(split_number, cells[1:])):
            return Layout("table", 0, [], columns, texts)
    return None


def read_cell_day(sheet: Sheet, cell: Cell) -> dict[str, date]:
    """Return the days that a cell can mean, by the order of day and month."""
    if cell is None:
        return {}
    return read_day(read_text(cell) if isinstance(cell, str) else cell, PIVOT_YEAR, sheet.is_1904)


def name_row(sheet: Sheet, at: int) -> str:
    """Return the place of a problem in a table."""
    if sheet.is_named:
        return _("sheet {sheet}, row {number}", sheet=quote(sheet.name), number=sheet.numbers[at])
    return _("row {number}", number=sheet.numbers[at])
