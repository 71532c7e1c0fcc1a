"""Units of time in headings and cells, such as "yrs", "per week" or "every 3 months".

A text counts only if all its words are understood. Otherwise the treasurer is asked what it means.
"""

import re
from collections.abc import Mapping
from functools import lru_cache
from typing import Final, NamedTuple

from node.backoffice.importer.parsing.findings import Choice, Finding
from node.backoffice.importer.parsing.instalments import Period
from node.backoffice.importer.parsing.questions import Findings
from node.common.i18n.message import Message, _
from node.common.parsing import normalise
from node.common.spreadsheets.headings import BRACKETS

DAY, WEEK, FORTNIGHT = Period(0, 1), Period(0, 7), Period(0, 14)
MONTH, QUARTER, HALF_YEAR, YEAR = Period(1), Period(3), Period(6), Period(12)
PERIODS: Final = {
    "day": (DAY, _("one day")),
    "week": (WEEK, _("one week")),
    "fortnight": (FORTNIGHT, _("two weeks")),
    "four weeks": (Period(0, 28), _("four weeks")),
    "month": (MONTH, _("one month")),
    "two months": (Period(2), _("two months")),
    "quarter": (QUARTER, _("three months")),
    "half year": (HALF_YEAR, _("six months")),
    "year": (YEAR, _("one year")),
}
"""The answers to a question about a unit."""
WRONG: Final = Choice("wrong", _("none of these; it will be corrected in the file"))

_WORDS: Final = (
    (r"(?:semi|half) ?(?:annual(?:ly)?|year(?:s|ly)?)|半年", HALF_YEAR),
    (r"fortnight(?:s|ly)?|bi ?weekly|双周|两周", FORTNIGHT),
    (r"week(?:s|ly)?|wks?|wkly|p ?w|w|星期|周", WEEK),
    (r"quarter(?:s|ly)?|qtrs?|qtrly|q|季度?", QUARTER),
    (r"month(?:s|ly)?|mo?n?ths?|mthly|mos?|p ?m|m|月", MONTH),
    (r"year(?:s|ly)?|annual(?:ly)?|annum|yrs?|p ?a|apr|y|年", YEAR),
    (r"days?|daily|d|天|日", DAY),
)
_UNIT: Final = re.compile(
    "(?<![a-z])(?:" + "|".join(f"({words})" for words, _period in _WORDS) + ")(?![a-z])"
)
_FILLERS: Final = re.compile(r"\b(?:every|each|per|once|an?|in|percent|s)\b|[每按个]")
_MODIFIERS: Final = re.compile(r"\b(?:bi|semi|half|twice)\b|bi(?:month|annual)|semimonth|[半双两]")
"""Words that change the unit beside them, in ways that differ from office to office."""


class Unit(NamedTuple):
    """What a text says about time. It is clear if it names one unit or none, and nothing else."""

    period: Period | None = None
    is_clear: bool = True


@lru_cache(maxsize=4_096)
def parse_unit(text: str) -> Unit:
    """Read a text that should hold only a unit, with or without a number before it."""
    period, rest = _take_unit(text)
    rest = _FILLERS.sub("", rest).strip()
    if period and re.fullmatch(r"[1-9]\d{0,2}", rest):
        return Unit(period.times(int(rest)))
    return Unit(None, is_clear=False) if rest else Unit(period)


def parse_heading(heading: str) -> Unit:
    """Read the unit that a heading names, in brackets or among its words."""
    brackets, outside = BRACKETS.findall(heading), heading
    for bracket in brackets:
        outside = outside.replace(bracket, " ")
    period, rest = _take_unit(outside)
    is_clear = not (_UNIT.search(rest) or _MODIFIERS.search(rest) or (period and re.search(r"\d", rest)))
    return combine_units(Unit(period, is_clear), *map(parse_unit, brackets))


def combine_units(*units: Unit) -> Unit:
    """Return what several texts say together; they must not contradict each other."""
    periods = {unit.period for unit in units if unit.period}
    if len(periods) > 1 or not all(unit.is_clear for unit in units):
        return Unit(None, is_clear=False)
    return Unit(next(iter(periods), None))


def ask_unit(
    inquiry: Findings, finding: Finding, about: object, more: Mapping[str, Message] | None = None
) -> str | None:
    """Return a key of `PERIODS` or of `more`; None while the question is open or the file is to be mended."""
    labels = {**(more or {}), **{key: label for key, (_period, label) in PERIODS.items()}}
    return ask_or_refuse(inquiry, finding, [Choice(*one) for one in labels.items()], about)


def ask_or_refuse(inquiry: Findings, finding: Finding, choices: list[Choice], about: object) -> str | None:
    """Ask a question whose choices may all be wrong; that answer becomes a problem of the file."""
    answer = inquiry.ask(finding, [*choices, WRONG], about)
    if answer == WRONG.value:
        text = _("correct this in the file, as was answered")
        inquiry.refuse(finding.code, finding.place, text, finding.shown, **finding.facts)
    return None if answer in (None, WRONG.value) else str(answer)


def _take_unit(text: str) -> tuple[Period | None, str]:
    """Return the first unit in a text, and the other words."""
    words = re.sub(r"[\W_]+", " ", normalise(text).casefold())
    if not (found := _UNIT.search(words)) or not found.lastindex:
        return None, words
    return _WORDS[found.lastindex - 1][1], f"{words[: found.start()]} {words[found.end() :]}"
