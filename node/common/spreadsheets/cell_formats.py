"""What the format of a workbook's cell adds to its value: a date, a percentage, zeros or a side."""

import operator
import re
from decimal import Decimal
from functools import lru_cache
from typing import Final, NamedTuple

from openpyxl.styles.numbers import BUILTIN_FORMATS, is_date_format

from node.common.spreadsheets.sheets import Cell, from_serial

_ASIAN_DATE_FORMATS: Final = (*range(27, 32), 36, *range(50, 55), 57, 58)
STANDARD_FORMATS: Final[dict[int, str]] = {
    **BUILTIN_FORMATS,
    **dict.fromkeys(_ASIAN_DATE_FORMATS, "yyyy-mm-dd"),
}
"""The number formats that a workbook names by their number alone."""

_INDENT_MAX: Final = 20
_FORMAT_CHARS: Final = 255
"""The longest number format that Excel takes."""
_EXACT: Final = 10**15
"""From here on a spreadsheet has lost digits."""
_ESCAPED: Final = re.compile(r"_x(00[01][0-9A-Fa-f])_|[\ufeff\u200b\u200e\u200f\u202a\u202c\u2060]")
_LITERAL: Final = r'"[^"]*"|\\.'
_SIDE: Final = re.compile(r"(?i)(?<![a-z])(?:(dr|debit|借)|cr|credit|贷)(?![a-z])")
_CONDITION: Final = re.compile(r"\[(<=|>=|<>|<|>|=) ?(-?\d+(?:\.\d+)?)\]")
_COMPARISONS: Final = {
    "<": operator.lt, "<=": operator.le, ">": operator.gt, ">=": operator.ge,
    "=": operator.eq, "<>": operator.ne,
}  # fmt: skip


class _Section(NamedTuple):
    """The part of a number format for the numbers that meet a condition; `side` is Dr, Cr or empty."""

    comparison: str
    bound: float
    side: str


class Style(NamedTuple):
    """What changes the meaning of a cell; a style in which nothing is set changes nothing."""

    is_date: bool = False
    is_percent: bool = False
    zeros: int = 0
    indent: int = 0
    sections: tuple[_Section, ...] = ()

    def indented(self, indent: int) -> "Style":
        """Return the style with an indent."""
        return self._replace(indent=min(indent, _INDENT_MAX))


@lru_cache(maxsize=1_024)
def read_style(code: str) -> Style:
    """Return the style of a number format, such as `0.00" Dr"`."""
    code = code[:_FORMAT_CHARS]
    if sections := _read_sides(code):
        return Style(sections=sections)
    zeros = len(code) if re.fullmatch("0{2,20}", code) else 0
    return Style(is_date_format(code), "%" in re.sub(_LITERAL, "", code), zeros)


def convert_number(number: float, style: Style | None, is_1904: bool) -> Cell:
    """Return a number as the spreadsheet shows it, but with all its decimals."""
    if not abs(number) < _EXACT:
        return f"{number:.14E}"
    if style and style.is_date:
        return from_serial(number, is_1904) or number
    if style and style.is_percent:
        return f"{number * 100:.15G}%"
    if style and number and (side := _find_side(number, style.sections)):
        whole, _, part = f"{Decimal(f'{abs(number):.15g}'):f}".partition(".")
        # Three decimals could be taken for thousands.
        return f"{whole}.{part.ljust(4 if len(part) == 3 else 2, '0')} {side}"
    if not number.is_integer():
        return number
    return f"{int(number):0{style.zeros}}" if style and style.zeros else int(number)


def convert_text(text: str, style: Style | None) -> Cell:
    """Return a text with its indent as spaces."""
    return " " * style.indent + text if style and text else text or None


def clean_text(text: str) -> str:
    """Return a text without escaped control characters, invisible marks and spaces at its end."""
    return _ESCAPED.sub(lambda found: " " if found[1] else "", text).rstrip()


def _read_sides(code: str) -> tuple[_Section, ...]:
    """Return the sections of a format, if one of them names a side."""
    sections = []
    for at, part in enumerate(re.findall(rf"((?:{_LITERAL}|[^;])*+);", f"{code};")[:3]):
        condition, found = _CONDITION.search(part), _SIDE.search(re.sub(r'\[[^]]*\]|["\\]', "", part))
        comparison, bound = condition.groups() if condition else ((">", "<", "<>")[at], "0")
        sections.append(_Section(comparison, float(bound), ("Dr" if found[1] else "Cr") if found else ""))
    return tuple(sections) if any(one.side for one in sections) else ()


def _find_side(number: float, sections: tuple[_Section, ...]) -> str:
    for section in sections:
        if _COMPARISONS[section.comparison](number, section.bound):
            return section.side
    if len(sections) == 1:  # It is shown with a minus, and a negative debit is a credit.
        return "Cr" if sections[0].side == "Dr" else "Dr"
    return sections[-1].side if sections else ""
