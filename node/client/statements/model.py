"""What a statement file says, whatever its format: statements, their entries, and problems."""

from dataclasses import dataclass
from datetime import date
from decimal import Decimal
from typing import Any, Literal

from node.common.i18n.catalogue import ENGLISH
from node.common.i18n.translation import translate


@dataclass(frozen=True, slots=True)
class Options:
    """What the user says about a file that does not say it itself.

    Args:
        currency: a code such as KES. A file that names another currency has a problem.
        dates: the order of day and month in a table.
        columns: the meaning of each column of a table, from the left.
        is_stored: the columns are those stored with the account, which known headings may contradict.
    """

    currency: str | None = None
    dates: Literal["dmy", "mdy"] | None = None
    columns: tuple[str, ...] = ()
    is_stored: bool = False

    def complete(self, dates: str, columns: str) -> "Options":
        """Return these options, with those that are stored with an account where they leave one open."""
        order: dict[str, Literal["dmy", "mdy"]] = {"dmy": "dmy", "mdy": "mdy"}
        stored = () if self.columns or not columns else tuple(columns.split(","))
        return Options(self.currency, self.dates or order.get(dates), self.columns or stored, bool(stored))


@dataclass(frozen=True, slots=True)
class Problem:
    """A reason not to post a file. Its code is stable; `where` is empty if it concerns the whole file."""

    code: str
    where: str
    text: str
    statement: int | None = None
    """The index of the only statement that it concerns. The others of the file can still be used."""

    def to_json(self, language: str = ENGLISH) -> dict[str, str]:
        """Return the problem with its texts in a language."""
        where, text = (str(translate(one, language)) for one in (self.where, self.text))
        return {"code": self.code, "where": where, "text": text}


@dataclass(frozen=True, slots=True)
class Part:
    """One of the payments that a bank has booked together as one entry. It is signed as entries are."""

    amount: Decimal
    references: tuple[str, ...] = ()
    party: str | None = None
    party_account: str | None = None
    text: str = ""

    def to_json(self) -> dict[str, Any]:
        """Return the part as `coop bank read --json` prints it."""
        return {"amount": format_decimal(self.amount), "references": list(self.references)}


@dataclass(frozen=True, slots=True)
class Entry:
    """A booked movement of the account.

    Args:
        day: the booking day as written, without conversion of time zones.
        amount: negative for money out.
        references: the co-op's own payment references that it carries, with correct check digits.
        bank_ref: the bank's reference, or the receipt of a mobile-money provider.
        party_account: the other party's account or phone number as written, which may be masked.
        balance: the running balance after it, if the file has one.
        linked_ref: the provider's number of a related transaction, such as the original of a reversal.
        charge: whether it is a mobile-money provider's own charge.
    """

    day: date
    amount: Decimal
    references: tuple[str, ...] = ()
    reversal: bool = False
    parts: tuple[Part, ...] = ()
    bank_ref: str | None = None
    party: str | None = None
    party_account: str | None = None
    text: str = ""
    balance: Decimal | None = None
    linked_ref: str | None = None
    charge: bool = False

    def to_json(self) -> dict[str, Any]:
        """Return the entry as `coop bank read --json` prints it."""
        return {
            "day": self.day.isoformat(),
            "amount": format_decimal(self.amount),
            "references": list(self.references),
            "reversal": self.reversal,
            "parts": [part.to_json() for part in self.parts],
            "bank_ref": self.bank_ref,
            "party": self.party,
            "party_account": self.party_account,
            "text": self.text or None,
        }


@dataclass(frozen=True, slots=True)
class Statement:
    """The entries of one account over a period, oldest first. What the file lacks is None.

    Args:
        skipped: how many entries are pending, have failed or have no amount.
        balanced: False if any balance or total disagrees with the entries; None without both balances.
        closing_day: the day of the closing balance, if the file states it.
        opening_day: the day of the opening balance. Banks give their first day, or a day before it.
        first_day: the first day of the period that the file states. It is never derived from the entries.
        last_day: the last day of that period.
        number: the bank's running number of the statement, which its pages share.
        page: the number of the page, where the format divides a statement.
    """

    account: str | None = None
    currency: str | None = None
    opening: Decimal | None = None
    closing: Decimal | None = None
    entries: tuple[Entry, ...] = ()
    skipped: int = 0
    balanced: bool | None = None
    closing_day: date | None = None
    first_day: date | None = None
    last_day: date | None = None
    number: int | None = None
    page: int | None = None
    opening_day: date | None = None

    @property
    def credits(self) -> Decimal:
        """Return the sum of the money that came in."""
        return sum((entry.amount for entry in self.entries if entry.amount > 0), Decimal(0))

    @property
    def debits(self) -> Decimal:
        """Return the sum of the money that went out, as a positive amount."""
        return sum((-entry.amount for entry in self.entries if entry.amount < 0), Decimal(0))

    def to_json(self) -> dict[str, Any]:
        """Return the statement as `coop bank read --json` prints it."""
        return {
            "account": self.account,
            "currency": self.currency,
            "opening": None if self.opening is None else format_decimal(self.opening),
            "closing": None if self.closing is None else format_decimal(self.closing),
            "credits": format_decimal(self.credits),
            "debits": format_decimal(self.debits),
            "balanced": self.balanced,
            "skipped": self.skipped,
            "entries": [entry.to_json() for entry in self.entries],
        }


@dataclass(frozen=True, slots=True)
class Reading:
    """The result of reading a file. A file with any problem must not be posted."""

    format: str | None
    problems: tuple[Problem, ...] = ()
    statements: tuple[Statement, ...] = ()
    is_from_archive: bool = False

    def to_json(self, language: str = ENGLISH) -> dict[str, Any]:
        """Return what `coop bank read --json` prints."""
        return {
            "format": self.format,
            "problems": [problem.to_json(language) for problem in self.problems],
            "statements": [statement.to_json() for statement in self.statements],
        }


def format_decimal(amount: Decimal) -> str:
    """Return an amount with two decimals, or with more if it needs them."""
    whole, _, fraction = f"{amount or Decimal(0):f}".partition(".")
    return f"{whole}.{fraction.rstrip('0').ljust(2, '0')}"


def minor_units(amount: Decimal, decimals: int) -> int | None:
    """Return an amount in the minor units of a currency, or None if it would have to be rounded."""
    numerator, denominator = amount.as_integer_ratio()
    units, rest = divmod(numerator * int(10**decimals), denominator)
    return None if rest else units
