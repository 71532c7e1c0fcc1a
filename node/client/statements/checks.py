"""The limits, refusals and checks that the readers of all formats share."""

import re
from collections.abc import Iterable
from dataclasses import replace
from datetime import date
from decimal import Decimal
from typing import Final

from node.client.statements.model import Options, Problem, Reading, Statement, format_decimal
from node.common.i18n.message import Message, _
from node.common.spreadsheets.cell_refs import printable
from node.common.spreadsheets.cell_refs import quote as quote
from node.common.spreadsheets.sheets import ROWS_MAX

ENTRIES_MAX: Final = ROWS_MAX
"""Entries of a file, and also its statements."""
DIGITS_MAX: Final = 14
DECIMALS_MAX: Final = 8
"""With so many digits before and after the decimal mark, the sums of a file are exact in a `Decimal`."""
PROBLEMS_MAX: Final = 20
"""Problems of one code that are reported."""

FIRST_SHORT_YEAR: Final = 1980
"""A year of two digits lies in the hundred years from this one."""

_AMOUNT: Final = re.compile(r"[-+]?(?=\.?[0-9])([0-9]*)(?:\.([0-9]*))?")


class Refusal(Exception):
    """A problem after which a file cannot be read any further."""

    def __init__(self, code: str, where: str, text: Message) -> None:
        super().__init__(code)
        self.problem = Problem(code, where, text)


def name_line(number: int) -> Message:
    """Return the place of a problem in a text file."""
    return _("line {number}", number=number)


def refuse_cut_off(where: str = "") -> Refusal:
    """Return the refusal of a file that ends too early."""
    return Refusal("damaged", where, _("The file is cut off. Download it again."))


def refuse_field(where: str, field: str, text: str) -> Refusal:
    """Return the refusal of a field that is missing, misplaced or unreadable."""
    if not text:
        return Refusal("damaged", where, _("{field} is missing. Download the file again.", field=field))
    why = _("{field} cannot be read: {text}. Download the file again.", field=field, text=quote(text))
    return Refusal("damaged", where, why)


def refuse_doctype() -> Refusal:
    """Return the refusal of XML that could define entities."""
    return Refusal("damaged", "", _("The file has a DOCTYPE, which no statement has. Download it again."))


def check_count(count: int) -> None:
    """Refuse a file with too many entries or statements."""
    if count > ENTRIES_MAX:
        text = _("The file has more than {count:,} entries. Download a shorter period.", count=ENTRIES_MAX)
        raise Refusal("too_large", "", text)


def parse_decimal(text: str) -> Decimal | None:
    """Return an amount with a decimal point and no other marks, or None if it is none or is too long."""
    found = _AMOUNT.fullmatch(text)
    if not found or len(found[1].lstrip("0")) > DIGITS_MAX:
        return None
    return Decimal(text) if len((found[2] or "").rstrip("0")) <= DECIMALS_MAX else None


def parse_number(text: str) -> int | None:
    """Return the number of a statement or a page. Banks that do not count them write 0."""
    return int(text) or None if re.fullmatch("[0-9]{1,18}", text) else None


def make_day(year: int, month: int, day: int) -> date | None:
    """Return a day, or None if the calendar has no such day in the years that a statement can have."""
    try:
        return date(year, month, day) if 1900 <= year < 2200 else None
    except ValueError:
        return None


class Findings:
    """Collects the statements of a file, and checks the currency and the balances of each."""

    def __init__(self, options: Options) -> None:
        self.options = options
        self.format: str | None = None
        self._statements: list[Statement] = []
        self._problems: dict[str, list[Problem]] = {}

    def add(
        self, statement: Statement, currencies: Iterable[str | None], mismatch: Problem | None = None
    ) -> None:
        """Add a statement.

        Args:
            currencies: every code that the file gives for its amounts.
            mismatch: a running balance or a total that the reader has found to disagree.
        """
        check_count(len(self._statements) + 1)
        where = _("statement {number}", number=len(self._statements) + 1)
        currency = self._settle_currency({code.upper() for code in currencies if code}, where)
        mismatch = mismatch or _check_balances(statement, where)
        balanced = None if statement.opening is None or statement.closing is None else True
        if mismatch:
            balanced = False
            self.report(replace(mismatch, statement=len(self._statements)))
        entries = tuple(sorted(statement.entries, key=lambda entry: entry.day))
        self._statements.append(replace(statement, currency=currency, balanced=balanced, entries=entries))

    def report(self, problem: Problem) -> None:
        """Record a problem that does not end the reading."""
        same = self._problems.setdefault(problem.code, [])
        if len(same) < PROBLEMS_MAX:
            same.append(problem)

    def finish(self) -> Reading:
        """Return the result."""
        problems = tuple(problem for same in self._problems.values() for problem in same)
        if not problems and not self._statements:
            problems = (Problem("format", "", _("The file holds no statement of an account.")),)
        return Reading(self.format, problems, tuple(self._statements))

    def _settle_currency(self, codes: set[str], where: str) -> str | None:
        given = (self.options.currency or "").upper()
        code = min(codes, default=given)
        if len(codes) > 1:
            text = _(
                "The statement mixes the currencies {codes}. Download each currency separately.",
                codes=", ".join(map(quote, sorted(codes)[:5])),
            )
        elif not code:
            text = _("The file does not name its currency. Give it, for example with --currency KES.")
        elif not re.fullmatch("[A-Z][A-Z0-9]{2,7}", code):
            text = _("{code} is not the code of a currency, such as KES.", code=quote(code))
        elif given and given != code:
            text = _("The statement is in {code}, not in {given}.", code=code, given=printable(given[:10]))
        else:
            return code
        self.report(Problem("currency", where, text, len(self._statements)))
        return None


def _check_balances(statement: Statement, where: str) -> Problem | None:
    if statement.opening is None or statement.closing is None:
        return None
    return compare_balance(where, statement.closing, statement.opening + statement.credits - statement.debits)


def compare_balance(where: str, stated: Decimal, computed: Decimal) -> Problem | None:
    """Return the problem of a balance that does not follow from the entries."""
    if stated == computed:
        return None
    text = _(
        "The balance is {stated}, but the entries lead to {computed}. An entry is missing or was changed; "
        "download the statement again, without a filter.",
        stated=format_decimal(stated),
        computed=format_decimal(computed),
    )
    return Problem("unbalanced", where, text)
