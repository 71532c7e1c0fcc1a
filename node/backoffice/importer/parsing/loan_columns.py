"""The columns of a loan book that hold words: term, frequency, method, and brackets in headings.

Each distinct text that is not understood is asked about once. Until then the table is provisional.
"""

import re
from collections.abc import Callable, Sequence
from fractions import Fraction
from typing import Final, NamedTuple, TypeVar

from node.backoffice.importer.parsing.column_fields import MONEY, Column
from node.backoffice.importer.parsing.field_labels import FIELD_LABELS
from node.backoffice.importer.parsing.findings import Choice, Finding
from node.backoffice.importer.parsing.instalments import Period
from node.backoffice.importer.parsing.layout import find_scale
from node.backoffice.importer.parsing.time_units import (
    DAY,
    MONTH,
    PERIODS,
    ask_or_refuse,
    ask_unit,
    parse_heading,
    parse_unit,
)
from node.backoffice.importer.parsing.typed_table import Table
from node.backoffice.importer.source_data import RepaymentMethod
from node.common.i18n.message import _
from node.common.parsing import normalise
from node.common.spreadsheets.headings import BRACKETS, fold
from node.common.spreadsheets.numbers import fits_currency, split_number
from node.common.spreadsheets.sheets import get_cell, show

SHORT_TERM_MAX: Final = 5
"""If no term without a unit is longer, the terms may be years as well as months."""
METHODS: Final = {
    RepaymentMethod.FLAT: _("flat interest on the amount granted"),
    RepaymentMethod.EQUAL_PRINCIPAL: _("equal principal, interest on the balance"),
    RepaymentMethod.EQUAL_INSTALMENT: _("equal instalments, interest on the balance"),
    RepaymentMethod.INTEREST_ONLY: _("interest only, principal at maturity"),
    RepaymentMethod.BULLET: _("one payment at maturity"),
}

_MONTH_ROUNDING: Final = Fraction(1, 20)
"""Eight months may be written as 0.67 years."""
_INSTALMENTS: Final = "instalments"
_COUNTS: Final = re.compile(r"(?i)instal+ments?|(?:re)?payments|periods|期数|^期$")
_NUMBER: Final = re.compile(r"(\d{1,5}(?:[.,]\d+)?) ?(\D{0,30})")
_HARMLESS: Final = re.compile(r"(?i)(?:as (?:at|of|on) )?(?:\d+\W\w+\W\d+|[dmy]+\W[dmy]+\W[dmy]+)|[\W_]*")
"""Brackets with a date, a date format or only signs."""
_OF_PAYMENTS: Final = ("loan.payment", "loan.instalment")
_Key = TypeVar("_Key")
_Value = TypeVar("_Value")


class Term(NamedTuple):
    """The time between two instalments, with their number; or the whole length, if that gives no number."""

    period: Period = MONTH
    count_of_rows: int | None = None
    length: Period | None = None


def read_beside(table: Table, column: Column | None) -> list[str]:
    """Return the cells of a column without a heading to the right of one; Fineract has its unit there."""
    if column is None or get_cell(list(table.layout.headings), column.index + 1):
        return [""] * len(table.rows)
    return [show(get_cell(row, column.index + 1)) for row in table.rows]


def check_brackets(table: Table) -> None:
    """Ask about each bracket that may change what a column of amounts, dates or days overdue holds."""
    dates = ("loan.start", "loan.first", "loan.due", "loan.end", "loan.late")
    for column in table.columns:
        is_checked = column.field in MONEY or column.field in dates
        if (
            not is_checked
            or not column.field.startswith(("loan.", "row."))
            or column.field not in FIELD_LABELS
        ):
            continue
        if all(_is_understood(table, column, one) for one in BRACKETS.findall(column.heading)):
            continue
        text = _("the words in brackets are not understood; what does this column hold?")
        plain = _("just this: {field}", field=FIELD_LABELS[column.field])
        finding = Finding("column.bracket", table.place_heading(column), text, column.heading)
        answer = ask_or_refuse(
            table.inquiry, finding, [Choice("plain", plain)], table.describe_column(column)
        )
        table.is_provisional |= answer is None


def read_methods(table: Table) -> list[RepaymentMethod | None]:
    """Return the repayment method of each row that names one."""
    columns = table.list_columns("loan.method")
    texts = [
        " ".join(one).strip(" -") for one in zip(table.texts(None), *map(table.texts, columns), strict=True)
    ]

    def read(text: str, at: int) -> RepaymentMethod | None:
        method: str | None = table.inquiry.vocabulary.find_word("method", text, anywhere=True)
        if text and not method:
            choices = [Choice(one.value, label) for one, label in METHODS.items()]
            choices.append(Choice("ignore", _("this does not name a repayment method")))
            question = _("how are these loans repaid?")
            finding = Finding("loan.repayment_method", table.place(columns[0], at), question, text)
            method = ask_or_refuse(table.inquiry, finding, choices, fold(text))
            table.is_provisional |= method is None
        return RepaymentMethod(method) if method and method != "ignore" else None

    return _read_distinct(texts, read)


def read_terms(table: Table) -> list[Term]:
    """Return the term of each row."""
    column, steps = table.find("loan.rows"), _read_frequencies(table)
    if column is None:
        return [Term(step or MONTH) for step in steps]
    cells = [normalise(text) for text in table.texts(column)]
    split = {text: _NUMBER.fullmatch(text) for text in set(cells)}
    numbers = {text: Fraction(found[1].replace(",", ".")) for text, found in split.items() if found}
    words = [
        f"{found[2]} {beside}".strip() if (found := split[text]) and numbers[text] else None
        for text, beside in zip(cells, read_beside(table, column), strict=True)
    ]
    bare = [(numbers[text], step) for text, word, step in zip(cells, words, steps, strict=True) if word == ""]
    is_months = all(step in (None, MONTH) for _number, step in bare) and (
        any(number > SHORT_TERM_MAX for number, _step in bare) or bool(table.find("loan.end"))
    )
    units = _read_distinct(words, lambda word, at: _read_term_unit(table, column, word, at, is_months))
    keys = list(zip(cells, units, steps, strict=True))
    terms = _read_distinct(keys, lambda key, _at: _make_term(numbers.get(key[0], Fraction()), *key[1:]))
    for at, term in enumerate(terms):
        if cells[at].strip("-0.,") and not (term.count_of_rows or term.length or table.is_provisional):
            table.refuse_cell("cell.number", column, at, _("this is not a number of instalments"))
    return terms


def _read_distinct(keys: Sequence[_Key], read: Callable[[_Key, int], _Value]) -> list[_Value]:
    """Read each distinct key once, at the first row that has it."""
    known: dict[_Key, _Value] = {}
    for at, key in enumerate(keys):
        if key not in known:
            known[key] = read(key, at)
    return [known[key] for key in keys]


def _is_understood(table: Table, column: Column, bracket: str) -> bool:
    text, unit, asset = normalise(bracket), parse_unit(bracket), table.inquiry.given.asset
    if _HARMLESS.fullmatch(text) or table.inquiry.vocabulary.is_known_in_full(column.heading, column.field):
        return True
    if unit.period:
        return column.field in _OF_PAYMENTS or (column.field == "loan.late" and unit.period == DAY)
    rest = (
        re.sub(r"[万千]?元|['’]?000s?|in thousands", "", text)
        if find_scale(f"({text})") is not None
        else text
    )
    rest = rest.removeprefix("in ").strip(" ,.")
    amount = split_number(f"{rest} 1")
    is_currency = amount is not None and fits_currency(amount.currency, asset)
    return column.field in MONEY and (is_currency or rest.casefold() in ("", asset.casefold()))


def _read_frequencies(table: Table) -> list[Period | None]:
    """Return the time between two instalments, where a cell or the heading of the instalments names it."""
    column = table.find("loan.every")
    headings = (parse_heading(one.heading).period for one in table.list_columns(*_OF_PAYMENTS))
    usual = next(filter(None, headings), None)
    if column is None:
        return [usual] * len(table.rows)
    brackets = " ".join(BRACKETS.findall(column.heading))

    def read(text: str, at: int) -> Period | None:
        unit = parse_unit(f"{text} {brackets}" if text.isdigit() else text)
        if unit.is_clear:
            return unit.period or usual
        question = _("how long is the time between two instalments?")
        finding = Finding("loan.frequency", table.place(column, at), question, text)
        answer = ask_unit(table.inquiry, finding, (fold(column.heading), fold(text)))
        table.is_provisional |= answer is None
        return PERIODS[answer][0] if answer else None

    cells = zip(table.texts(column), read_beside(table, column), strict=True)
    return _read_distinct([" ".join(one).strip() for one in cells], read)


def _read_term_unit(
    table: Table, column: Column, word: str | None, at: int, is_months: bool
) -> Period | None:
    """Return the unit of the terms that have some word after their number; None if they count instalments."""
    if word is None or _COUNTS.fullmatch(word):
        return None
    heading = parse_heading(_COUNTS.sub("", column.heading))
    unit = parse_unit(word) if word else heading
    if unit.is_clear and (unit.period or is_months or _COUNTS.search(column.heading)):
        return unit.period
    text = _("what does this term count?")
    shown = f"{column.heading}: {table.format_cell(column, at)}"
    more = {_INSTALMENTS: _("instalments", "unit of a term")}
    finding = Finding("loan.term_unit", table.place(column, at), text, shown)
    answer = ask_unit(table.inquiry, finding, (table.describe_column(column), fold(word)), more)
    table.is_provisional |= answer is None
    return PERIODS[answer][0] if answer in PERIODS else None


def _make_term(number: Fraction, unit: Period | None, step: Period | None) -> Term:
    period = step or (unit if unit and unit.days > 1 else unit if unit and 1 < unit.months < 12 else MONTH)
    length = unit or period
    months, days = number * length.months, number * length.days
    if not (round(months) or days) or abs(months - round(months)) > _MONTH_ROUNDING or days.denominator > 1:
        return Term(period)
    whole = Period(round(months), int(days))
    count = period.count_in(whole)
    return Term(period, count, None if count else whole)
