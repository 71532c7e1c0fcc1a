"""Parsers of user input: dates, amounts, numbers, names, and files of text or JSON.

Ambiguous input raises a `BadInput` that names the cause; nothing is guessed.
"""

import datetime
import hashlib
import json
import re
import unicodedata
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path
from typing import Any, Final, TypeVar

import msgspec

from node.common.errors import OperationError
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import CHECK_THE_FILE, CORRECT_THE_LINE, SENTENCE, UNREADABLE_FILE
from node.common.i18n.translation import as_message
from protocol.params import AMOUNT_MAX

T = TypeVar("T")

FILE_BYTES_MAX: Final = 1_000_000
"""Bytes of the largest file that is read, unless the caller names another limit."""

_SHOWN_CHARACTERS: Final = 40
_UNSEEN: Final = dict.fromkeys(map(ord, "\ufeff\u200b\u200e\u200f\u202a\u202c\u2060"))
"""Marks that come along when a text is copied."""
# Not NFKC, which would read 2² as 22.
_PLAIN: Final = (
    {wide: wide - 0xFEE0 for wide in range(0xFF01, 0xFF5F)} | str.maketrans("￥。’‐‑–−", "¥.'----") | _UNSEEN
)


class BadInput(OperationError, ValueError):
    """What was typed or saved cannot be read. A command ends with exit code 2; `str` gives the cause."""

    def __str__(self) -> str:
        return self.why.without_stop()

    def under(self, slug: str) -> OperationError:
        """Return the same three lines under the name that a kind of file has always had for them."""
        return OperationError(slug, self.what, self.why, self.do)


def normalise(text: str) -> str:
    """Return a text with plain digits, letters and signs for full-width ones, and single spaces."""
    return " ".join(text.translate(_PLAIN).split())


def _quote(text: str) -> str:
    return repr(text if len(text) <= _SHOWN_CHARACTERS else text[:_SHOWN_CHARACTERS] + "...")


# --- dates

_DAYS_FROM_TODAY: Final = {"yesterday": -1, "today": 0, "tomorrow": 1, "昨天": -1, "今天": 0, "明天": 1}
_MONTHS: Final = (
    "january", "february", "march", "april", "may", "june",
    "july", "august", "september", "october", "november", "december",
)  # fmt: skip
_YEAR, _MONTH, _DAY = "(?P<year>[0-9]{4})", "(?P<month>[0-9]{1,2})", "(?P<day>[0-9]{1,2})"
_DATES: Final = (
    rf"{_YEAR} ?[-/.年] ?{_MONTH} ?[-/.月] ?{_DAY} ?[日号.]?",
    rf"{_DAY}\. ?{_MONTH}\. ?{_YEAR}",
    rf"{_DAY}(?P<either>[-/]){_MONTH}[-/]{_YEAR}",
    rf"{_DAY}(?:st|nd|rd|th|\.)?[- ](?P<month>[a-z]{{3,9}})[.,]?[- ]{_YEAR}",
    rf"(?P<month>[a-z]{{3,9}})\.? {_DAY}(?:st|nd|rd|th)?,? {_YEAR}",
)
_WITH_TIME: Final = (
    r"(?P<date>.+?)(?:,? |T|(?<=[日号天]))(?P<hour>[0-9]{1,2})"
    r"(?:(?P<rest>:[0-9:.]+ ?(?:Z|[-+][0-9:]+)?)|[点时](?:(?P<minute>[0-9]{1,2})分?)?)"
)


def parse_date(text: str, today: datetime.date | None = None) -> datetime.date:
    """Read a day: 2040-04-01, 2040-4-1, 2040/04/01, 20400401, 2040年4月1日, 1.4.2040, 1 April 2040.

    With points the day stands first. With strokes countries differ: 13/04/2040 is read, 01/04/2040 is not.

    Args:
        today: in the co-op's calendar; with it `today`, `tomorrow` and `yesterday` are days, too.

    Raises:
        BadInput: no date, one that can mean two days, or a day that the calendar lacks.
    """
    plain = normalise(text).lower()
    if today is not None and plain in _DAYS_FROM_TODAY:
        return today + datetime.timedelta(_DAYS_FROM_TODAY[plain])
    if re.fullmatch(r"[0-9]{8}|[0-9]{4}-?w[0-9]{2}-?[0-9]", plain):
        with suppress(ValueError):
            return datetime.date.fromisoformat(plain.upper())
    found = next(filter(None, (re.fullmatch(form, plain) for form in _DATES)), None)
    if found is None:
        if re.fullmatch(r"([0-9]{1,2}[-/.年月]){1,2}[0-9]{1,2}[日号.]?", plain):
            raise _bad_date(_("{text} does not have a four-digit year.", text=_quote(text)))
        raise _bad_date(_("{text} is not a date.", text=_quote(text)))
    year, month, day = int(found["year"]), _number_of_month(found["month"]), int(found["day"])
    if "either" in found.groupdict() and 0 < day <= len(_MONTHS) and month not in (0, day):
        if month <= len(_MONTHS):
            one, other = f"{year}-{month:02d}-{day:02d}", f"{year}-{day:02d}-{month:02d}"
            raise _bad_date(_("{text} can mean {one} or {other}.", text=_quote(text), one=one, other=other))
        month, day = day, month
    if not 0 < month <= len(_MONTHS):
        raise _bad_date(_("{text}: there is no month {month}.", text=_quote(text), month=found["month"]))
    try:
        return datetime.date(year, month, day)
    except ValueError:
        raise _bad_date(_("{text}: that month has no day {day}.", text=_quote(text), day=day)) from None


def parse_moment(text: str, utc_offset_seconds: int, now: int | None = None) -> int:
    """Read a day, with or without a time such as 9:30, as Unix seconds. A day alone is its beginning.

    Args:
        utc_offset_seconds: of the co-op's calendar; it counts unless the text names a zone.
        now: Unix seconds; with it `today`, `tomorrow` and `yesterday` are days, too.

    Raises:
        BadInput: as `parse_date`, or a time that no day has.
    """
    zone = datetime.timezone(datetime.timedelta(seconds=utc_offset_seconds))
    today = None if now is None else datetime.datetime.fromtimestamp(now, zone).date()
    plain, clock = normalise(text).upper(), "00"
    if found := re.fullmatch(_WITH_TIME, plain):
        text = found["date"]
        clock = found["hour"].zfill(2) + (found["rest"] or f":{found['minute'] or 0:0>2}").replace(" ", "")
    elif found := re.fullmatch(r"([-0-9]{8,10})[T ]([0-9]{2}[-+0-9:Z]*)", plain):
        text, clock = found.groups()
    day = parse_date(text, today)
    try:
        time = datetime.time.fromisoformat(clock)
    except ValueError:
        raise _bad_date(_("{clock} is not a time between 00:00 and 23:59.", clock=_quote(clock))) from None
    return int(datetime.datetime.combine(day, time, time.tzinfo or zone).timestamp())


def _number_of_month(text: str) -> int:
    if text.isdecimal():
        return int(text)
    return next((number for number, name in enumerate(_MONTHS, 1) if name.startswith(text)), 0)


def _bad_date(why: Message) -> BadInput:
    return BadInput(
        "cli.bad_date",
        _("The date cannot be read."),
        why,
        _("enter the year, month and day, for example 2040-04-01"),
    )


# --- amounts and numbers

_SIGNS: Final = {
    "¥": ("CNY", "JPY"), "元": ("CNY", "TWD", "HKD"), "块": ("CNY", "TWD"), "人民币": ("CNY",),
    "RMB": ("CNY",), "€": ("EUR",), "£": ("GBP",), "₹": ("INR",),
    "$": ("USD", "CAD", "AUD", "NZD", "HKD", "SGD", "TWD", "MXN"),
}  # fmt: skip
"""The currencies that a sign or a word can stand for."""
_WHOLE: Final = r"[1-9][0-9]{0,2}(?P<gap>[, '])[0-9]{3}(?:(?P=gap)[0-9]{3})*|[0-9]+"
_UNIT: Final = "|".join(["[A-Z]{1,12}", *map(re.escape, _SIGNS)])
_AMOUNT: Final = rf"(?P<before>{_UNIT})? ?(?P<number>[0-9](?:[0-9,.' ]*[0-9])?) ?(?P<after>{_UNIT})?"
_DECIMAL_COMMA: Final = r"[0-9]{1,3}([. ][0-9]{3})+,[0-9]+|[0-9]+,[0-9]{1,2}|[0-9]{1,3}(\.[0-9]{3}){2,}"


def parse_amount(text: str, decimals: int, currency: str = "", *, may_be_zero: bool = False) -> int:
    """Read an amount as minor units: 25, 25.5, 1,234.50, 1 234.50, 25CNY, CNY 25, ¥25, 25元, ２５.

    Args:
        currency: code of the asset; a code or a sign in the text must stand for it.

    Raises:
        BadInput: not a number, more decimals than the asset has, another currency, zero or too large.
    """
    found = _match_amount(text, currency)
    number = found and re.fullmatch(rf"(?P<whole>{_WHOLE})(?:\.(?P<part>[0-9]+))?", found["number"])
    if not found or not number:
        if meant := respell_amount(text):
            raise _bad_amount(
                _("{text} is ambiguous; did you mean {meant}?", text=_quote(text), meant=_quote(meant))
            )
        raise _bad_amount(_("{text} is not an amount such as 25 or 25.50.", text=_quote(text)))
    if not fits_currency(text, currency):
        raise _bad_amount(
            _("{text} is in a currency other than {currency}.", text=_quote(text), currency=currency or "-")
        )
    part = number["part"] or ""
    if may_be_zero and not re.search("[1-9]", found["number"]):
        return 0
    if len(part) > decimals:
        raise _bad_amount(
            _(
                "{text} has {count} decimals, but the currency has {decimals}.",
                text=_quote(text),
                count=len(part),
                decimals=decimals,
            )
        )
    minor = _bounded(number["whole"] + part.ljust(decimals, "0"), AMOUNT_MAX)
    if minor is None:
        raise _bad_amount(
            _("{text} is not an amount: it is more than the books can hold.", text=_quote(text))
        )
    if not minor:
        raise _bad_amount(_("an amount must be above zero."))
    return minor


def _match_amount(text: str, currency: str) -> re.Match[str] | None:
    """Find the number and the units around it; a code may have digits, as CO2 has."""
    plain, code = normalise(text).upper(), currency.upper()
    if re.search("[A-Z]", code) and not code.isalpha():
        before, after = code + " ", " " + code if code[0].isdecimal() else code
        plain = plain.removeprefix(before).removesuffix(after).strip()
    return re.fullmatch(_AMOUNT, plain)


def fits_currency(text: str, currency: str) -> bool:
    """Return whether a typed amount can be one of a currency: it names no other by code or sign."""
    found = _match_amount(text, currency)
    units = filter(None, found.group("before", "after")) if found else ()
    return all(currency.upper() in (unit, *_SIGNS.get(unit, ())) for unit in units)


def respell_amount(text: str) -> str | None:
    """Return an amount that has a decimal comma, or points between thousands, as it must be typed here."""
    found = _match_amount(text, "")
    if found is None or not re.fullmatch(_DECIMAL_COMMA, found["number"]):
        return None
    return re.sub("[. ]", "", found["number"]).replace(",", ".")


def read_number(text: str | int, least: int = 0, most: int = 2**64 - 1, name: str = "") -> int:
    """Read a whole number between two bounds, neither below zero: 1200, 1,200, １２００.

    Args:
        name: of the option or argument, for the refusal.

    Raises:
        BadInput: it is none, or outside.
    """
    plain = normalise(str(text))
    number = _bounded(plain, most) if re.fullmatch(_WHOLE, plain) else None
    if number is None or number < least:
        typed = f"{name} {_quote(str(text))}".lstrip()
        raise BadInput(
            "cli.bad_number",
            _("The number cannot be used."),
            _(
                "{typed} is not a whole number from {least:,} to {most:,}.",
                typed=typed,
                least=least,
                most=most,
            ),
            _("enter a number in that range"),
        )
    return number


def _bounded(grouped: str, most: int) -> int | None:
    """Return the number that digits spell, none above a bound; `int` itself fails at 4,300 digits."""
    digits = re.sub("[^0-9]", "", grouped).lstrip("0") or "0"
    return int(digits) if len(digits) <= len(str(most)) and int(digits) <= most else None


def _bad_amount(why: Message) -> BadInput:
    return BadInput(
        "cli.bad_amount",
        _("The amount cannot be read."),
        why,
        _("enter an amount such as 25, 25.50 or 25CNY"),
    )


# --- names


def parse_name(text: str) -> str:
    """Return a name as it is kept: composed, with single spaces and none around it.

    Raises:
        BadInput: it is empty, or has a sign that cannot be shown.
    """
    name = " ".join(unicodedata.normalize("NFC", text.translate(_UNSEEN)).split())
    if not name:
        raise _bad_name(_("a name cannot be empty."))
    if any(unicodedata.category(sign) in ("Cc", "Cs") for sign in name):
        raise _bad_name(_("{text} contains a character that cannot be displayed.", text=_quote(text)))
    return name


def fold_name(text: str) -> str:
    """Return what all spellings of a name share, whatever their case, width and spaces."""
    return unicodedata.normalize("NFKC", normalise(text)).casefold()


def find_name(text: str, names: Iterable[str]) -> str | None:
    """Return the known name that was typed, without regard to case, width and spaces; the exact one wins.

    Raises:
        BadInput: it fits several.
    """
    folded = fold_name(text)
    fitting = sorted({name for name in names if fold_name(name) == folded})
    if text in fitting:
        return text
    if len(fitting) > 1:
        raise _bad_name(
            _(
                "{text} can mean {fitting!r} or {other!r}.",
                text=_quote(text),
                fitting=fitting[0],
                other=fitting[1],
            )
        )
    return fitting[0] if fitting else None


def _bad_name(why: Message) -> BadInput:
    return BadInput(
        "cli.bad_name",
        _("The name cannot be used."),
        why,
        _("check the name and enter it again"),
    )


# --- files


def decode_text(data: bytes, name: str) -> str:
    """Return a text as an editor saved it: UTF-8, -16 or -32, with or without a mark. Lines end in LF.

    Args:
        name: of the file, for the refusal.

    Raises:
        BadInput: it is in none of them.
    """
    if data[:4] in (b"\xff\xfe\0\0", b"\0\0\xfe\xff"):
        encoding = "utf-32-le" if data[0] else "utf-32-be"
    elif data[:2] in (b"\xff\xfe", b"\xfe\xff"):
        encoding = "utf-16-le" if data[0] == 0xFF else "utf-16-be"
    elif 0 in data and len(data) % 2 == 0:  # Every space and line end of UTF-16 has a zero byte.
        encoding = "utf-16-be" if data[::2].count(0) > data[1::2].count(0) else "utf-16-le"
    else:
        encoding = "utf-8"
    try:
        return re.sub("\r\n?", "\n", data.decode(encoding).lstrip("\ufeff"))
    except UnicodeDecodeError as failure:
        line = data[: failure.start].decode(encoding).count("\n") + 1
        raise _bad_file(
            name,
            _("line {line} contains a character that is not UTF-8.", line=line),
            _("save it again as UTF-8"),
        ) from None


def read_file(path: Path, bytes_max: int = FILE_BYTES_MAX) -> bytes:
    """Read a file that somebody named.

    Raises:
        BadInput: it is not there, cannot be opened, or is too large.
    """
    try:
        with path.open("rb") as file:
            data = file.read(bytes_max + 1)
    except OSError as failure:
        raise _bad_file(path, SENTENCE(text=as_message(failure.strerror)), CHECK_THE_FILE) from failure
    if len(data) > bytes_max:
        raise _bad_file(
            path,
            _("it has more than {bytes_max:,} bytes.", bytes_max=bytes_max),
            _("check that it is the right file"),
        )
    return data


def digest_file(path: Path, salt: bytes = b"") -> bytes:
    """Return SHA-256 of a salt and a file of any size that somebody named.

    Raises:
        BadInput: it is not there, or cannot be opened.
    """
    try:
        with path.open("rb") as file:
            return hashlib.file_digest(file, lambda: hashlib.sha256(salt)).digest()
    except OSError as failure:
        raise _bad_file(path, SENTENCE(text=as_message(failure.strerror)), CHECK_THE_FILE) from failure


def read_text_file(path: Path, bytes_max: int = FILE_BYTES_MAX) -> str:
    """Read a file of text.

    Raises:
        BadInput: as `read_file` and `decode_text`.
    """
    return decode_text(read_file(path, bytes_max), str(path))


def read_passphrase_text(path: Path) -> str:
    """Read a passphrase from a file: neither a mark nor the end of its line is part of it, spaces are.

    Raises:
        BadInput: as `read_text_file`.
    """
    return read_text_file(path).rstrip("\n")


def read_json_file(path: Path, shape: type[T], bytes_max: int = FILE_BYTES_MAX) -> T:
    """Read a file of JSON as a type that msgspec knows, such as `dict[str, str]`.

    Raises:
        BadInput: as `read_text_file` and `decode_json`.
    """
    return decode_json(read_text_file(path, bytes_max), shape, str(path))


def decode_json(text: str, shape: type[T], name: str) -> T:
    """Read a text of JSON as a type that msgspec knows.

    Raises:
        BadInput: no JSON (with the line), a key that stands twice, or another shape.
    """

    def refuse_twins(pairs: list[tuple[str, Any]]) -> None:
        seen: set[str] = set()
        for key, __ in pairs:
            if key in seen:
                raise _bad_file(
                    name,
                    _("{key} appears in it twice.", key=_quote(key)),
                    _("keep one of the two"),
                )
            seen.add(key)

    try:
        json.loads(text, object_pairs_hook=refuse_twins, parse_int=str)  # msgspec tells no line and no twin.
        return msgspec.json.decode(text, type=shape)
    except json.JSONDecodeError as failure:
        before, rest = text[: failure.pos].rstrip(), text[failure.pos :]
        if re.match(r",\s*[]}]", before[-1:] + rest) or re.match(r",\s*[]}]", rest):
            line = before.count("\n") + 1
            raise _bad_file(
                name,
                _("line {line} has an extra comma.", line=line),
                CORRECT_THE_LINE,
            ) from None
        raise _bad_file(
            name,
            _(
                "it is not valid JSON at line {lineno}, column {colno}.",
                lineno=failure.lineno,
                colno=failure.colno,
            ),
            CORRECT_THE_LINE,
        ) from None
    except (msgspec.DecodeError, RecursionError, UnicodeError) as failure:
        raise _bad_file(
            name,
            _("its contents are not what was expected ({failure}).", failure=as_message(failure)),
            _("check that it is the right file"),
        ) from None


def _bad_file(name: Path | str, why: Message, do: Message) -> BadInput:
    return BadInput("cli.bad_file", UNREADABLE_FILE(path=name), why, do)
