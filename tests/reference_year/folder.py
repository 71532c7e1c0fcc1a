"""Reads the files of a reference year. A value that could mean two things is refused with its line."""

import re
from dataclasses import dataclass, field
from datetime import date
from pathlib import Path
from typing import NamedTuple
from zoneinfo import ZoneInfo

from node.backoffice.founding.locale_defaults import usual_decimals
from node.backoffice.importer.opening_balances import count_days
from node.common.errors import OperationError
from node.common.spreadsheets import numbers
from node.common.spreadsheets.dates import CERTAIN, read_day
from node.common.spreadsheets.lists import load_sheets
from node.common.spreadsheets.sheets import Unreadable, get_cell, show, unwrap
from node.common.toml_file import read_toml_file

_OF_MEMBER = ("member", "account", "amount")
KINDS = {
    "cash_deposit": _OF_MEMBER,
    "cash_withdrawal": _OF_MEMBER,
    "counter_reversal": ("refers to",),
    "cash_to_bank": ("amount",),
    "cash_from_bank": ("amount",),
    "cash_expense": ("account", "amount"),
    "loan": ("account",),
    "payroll_list": ("amount", "refers to"),
    "payroll_deduction": ("member", "amount", "refers to"),
    "bank_receipt": _OF_MEMBER,
    "bank_return": ("amount", "refers to"),
    "bank_payroll": ("amount",),
    "bank_cash": ("amount",),
    "bank_other": ("account", "amount"),
    "statement": ("amount",),
    "journal": ("account", "amount", "refers to"),
    "write_off": ("account",),
    "close_year": (),
    "dividend": (),
}
"""The columns that each kind of event must fill."""
_KEYS = ("name", "currency", "zone", "cut_over", "staff", "shares", "savings", "loans", "accounts")
_ROLES = ("board", "treasurer", "credit", "cashier", "custodian", "registrar", "bookkeeper")


class BadFolder(Exception):
    """The folder does not describe a year that can be played."""


class Event(NamedTuple):
    """A row of events.csv. Days count from 1970, and amounts are in minor units."""

    id: str
    entered: int
    day: int
    kind: str
    member: str
    account: str
    amount: int
    refers_to: str


class Application(NamedTuple):
    member: str
    product: str
    amount: int
    instalments: int
    income: int
    guarantees: list[tuple[str, int]]


class Mandate(NamedTuple):
    member: str
    savings: dict[str, int]
    shares: int


@dataclass
class Year:
    path: Path = field(repr=False, compare=False)
    terms: dict
    events: list[Event]
    applications: dict[str, Application]
    mandates: list[Mandate]


def read_folder(path: Path) -> Year:
    terms = _read_terms(path / "coop.toml")
    products = [one["name"] for one in terms["savings"]]

    def rows(name, headings, optional=()):
        return _read_rows(path / name, headings.split(","), optional, terms)

    events = rows("events.csv", "id,entered,date,kind,member,account,amount,refers to")
    loans = rows("new-loans.csv", "loan,member,product,amount,instalments,annual income,guarantors")
    mandates = rows("mandates.csv", "member,shares", ["staff number", *products])
    return Year(
        path,
        terms,
        _read_events(events, count_days(terms["cut_over"]) + 1),
        {row["loan"]: _read_application(row) for row in loans},
        [_read_mandate(row, products) for row in mandates],
    )


def _read_terms(path):
    try:
        terms = dict(read_toml_file(path).table)
    except OperationError as error:
        raise BadFolder(str(error)) from None
    missing = [key for key in _KEYS if key not in terms]
    missing = missing or [f"staff.{role}" for role in _ROLES if not terms["staff"].get(role)]
    if missing:
        raise BadFolder(f"coop.toml lacks {', '.join(missing)}.")
    if type(terms["cut_over"]) is not date:
        raise BadFolder("coop.toml: write cut_over as a date without quotation marks, such as 2026-03-31.")
    try:
        ZoneInfo(terms["zone"])
    except (KeyError, ValueError):
        raise BadFolder("coop.toml: zone must name a time zone, such as Africa/Nairobi.") from None
    if not all("name" in product for product in (*terms["savings"], *terms["loans"])):
        raise BadFolder("coop.toml: every product needs a name.")
    if len(terms.get("employers", ())) > 1:
        raise BadFolder("coop.toml: a year can have only one employer, because the events name none.")
    return terms


class _Row(dict):
    """The texts of one line by their headings."""

    def __init__(self, cells, place, terms):
        super().__init__(cells)
        self._place, self._terms = place, terms

    def refuse(self, why):
        return BadFolder(f"{self._place}: {why}.")

    def require(self, *headings):
        if empty := [one for one in headings if not self[one]]:
            raise self.refuse(f"the column {empty[0]} is empty")

    def read_amount(self, text):
        currency, written = self._terms["currency"], numbers.split_number(text or "0")
        if written and not written.is_open and numbers.fits_currency(written.currency, currency):
            units = numbers.compute_units(written, written.mark or ".", usual_decimals(currency))
            if units is not None:
                return units
        raise self.refuse(f"{text!r} is not a clear amount; write it like 1234.50")

    def list_days(self, heading):
        """Return the days that a cell can mean, by the order of day and month."""
        return read_day(self[heading], self._terms["cut_over"].year)

    def read_day(self, heading, orders):
        days = {day for order, day in self.list_days(heading).items() if order in (CERTAIN, *orders)}
        if len(days) != 1:
            raise self.refuse(f"{self[heading]!r} is not a clear date; write it like 2026-04-30")
        return count_days(days.pop())


def _read_text(cell):
    """Drop stray spaces, and the `.0` that some programs add to a member's number."""
    return re.sub(r"^(\d+)\.0$", r"\1", " ".join(unwrap(show(cell)).split()))


def _read_rows(path, required, optional, terms):
    """Read the rows below the headings. The first required column identifies a row.

    Other columns are ignored, unless one could be a misspelt optional column.
    """
    known = {one.casefold(): one for one in (*required, *optional)}
    try:
        sheet = load_sheets(path.name, path.read_bytes(), (tuple(known),))[0]
    except (OSError, Unreadable) as error:
        raise BadFolder(f"{path.name} cannot be read: {error}") from None
    headings, rows = [], {}
    for line, cells in zip(sheet.numbers, sheet.rows, strict=True):
        width = max(len(cells), len(headings))
        texts = [_read_text(get_cell(cells, at)) for at in range(width)]
        row = _Row(zip(headings, texts, strict=False), f"{path.name}, line {line}", terms)
        names = [known.get(text.casefold().replace("_", " "), text) for text in texts]
        if set(required) <= set(names):
            headings = names
            unknown = [one for one in names if optional and one and one not in known.values()]
            if odd := unknown or [one for one in known.values() if names.count(one) > 1]:
                raise row.refuse(f"the column {odd[0]!r} is unknown or repeated")
        elif headings:
            if width > len(headings):
                raise row.refuse("it has more cells than the headings; put a text with a comma in quotes")
            row.require(required[0])
            if rows.setdefault(row[required[0]], row) is not row:
                raise row.refuse(f"the {required[0]} {row[required[0]]} is repeated")
    if not headings:
        raise BadFolder(f"{path.name} needs a line with the headings {', '.join(required)}.")
    return list(rows.values())


def _read_events(rows, first_day):
    events, readings = [], [set(row.list_days(one)) for row in rows for one in ("entered", "date")]
    orders = set.intersection(*[one for one in readings if one and CERTAIN not in one] or [set()])
    for row in rows:
        kind = row["kind"].lower()
        if kind not in KINDS:
            raise row.refuse(f"{row['kind']!r} is not one of the kinds {', '.join(KINDS)}")
        row.require(*KINDS[kind])
        entered, day = row.read_day("entered", orders), row.read_day("date", orders)
        amount = row.read_amount(row["amount"])
        if entered < max(day, events[-1].entered if events else first_day):
            raise row.refuse("it is entered before its date, the founding or the event above it")
        if kind.startswith("payroll_") and not re.fullmatch(r"\d{4}-(0[1-9]|1[0-2])", row["refers to"]):
            raise row.refuse(f"{row['refers to']!r} is not a month; write it like 2026-04")
        if amount < 0 and not kind.startswith(("bank_", "statement")):
            raise row.refuse("only the amounts of a bank statement can be negative")
        events.append(
            Event(row["id"], entered, day, kind, row["member"], row["account"], amount, row["refers to"])
        )
    return events


def _read_application(row):
    row.require("member", "product", "amount", "instalments", "annual income")
    pledges = [one.split(":") for one in row["guarantors"].split(";") if one.strip()]
    if any(len(one) != 2 for one in pledges):
        raise row.refuse("write the guarantors like 44: 900.00; 39: 600.00")
    if not row["instalments"].isdecimal():
        raise row.refuse(f"{row['instalments']!r} is not a number of instalments")
    return Application(
        row["member"],
        row["product"],
        row.read_amount(row["amount"]),
        int(row["instalments"]),
        row.read_amount(row["annual income"]),
        [(member.strip(), row.read_amount(amount.strip())) for member, amount in pledges],
    )


def _read_mandate(row, products):
    savings = {name: amount for name in products if (amount := row.read_amount(row.get(name)))}
    return Mandate(row["member"], savings, row.read_amount(row["shares"]))
