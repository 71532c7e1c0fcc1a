"""The notations of values in a table: amounts in a currency, rates with %, periods and choices in words.

Each notation reads what stands for a key as the values of its fields of a contract, and writes them back.
"""

import re
import unicodedata
from collections.abc import Mapping
from dataclasses import dataclass
from decimal import Decimal
from typing import Any, Final, Protocol, TypeAlias

from node.backoffice.terms.context import Coop
from node.common.amounts import format_amount
from node.common.i18n.message import _, join_messages
from node.common.i18n.percent import BP, write_percent
from node.common.i18n.shared_messages import A_TEXT, ONE_OF
from node.common.parsing import BadInput, fold_name, normalise, parse_amount, respell_amount
from protocol.codec import Value
from protocol.elections.decision import DENOMINATOR_MAX, WHOLE_BP, Part
from protocol.types import Address

Values: TypeAlias = tuple[Value, ...]
"""The values of the fields that one key stands for."""


SMALLEST: Final = "smallest unit"
SECONDS: Final = {"week": 7 * 86_400, "day": 86_400, "hour": 3_600, "minute": 60, "second": 1}
DAYS: Final = {"week": 7, "day": 1}
MONTHS: Final = {"year": 12, "month": 1}

_UNITS: Final = {
    "s": "second", "m": "minute", "h": "hour", "d": "day", "w": "week",
    "秒": "second", "分钟": "minute", "小时": "hour", "天": "day", "日": "day", "周": "week",
    "个月": "month", "月": "month", "年": "year",
}  # fmt: skip
_WHOLE: Final = r"(?:[0-9]{1,3}(?:,[0-9]{3}){1,6}|[0-9]{1,12})"
_SPAN: Final = re.compile(rf"({_WHOLE}) ?([^\W\d]+)")
_PERCENT: Final = re.compile(rf"({_WHOLE})(?:\.([0-9]+))? ?(%|times?|倍)")
_SHARES: Final = re.compile(rf"({_WHOLE})(?:/([1-9][0-9]{{0,3}}))? (?:shares?|股)")
_GROUPED: Final = re.compile(r"(?<=[0-9])[ '](?=[0-9]{3}(?![0-9]))")
_YES: Final = {"yes": True, "true": True, "是": True, "no": False, "false": False, "否": False}


class Unreadable(ValueError):
    """What stands for a key is no value of it; the message says what would be right."""


class Notation(Protocol):
    """Read and write the values of one key."""

    def read(self, written: Any, coop: Coop) -> Values:
        """Return the values of the fields; raise Unreadable when they cannot be told."""

    def write(self, values: Values, coop: Coop) -> Any:
        """Return the same as it stands in TOML."""


def read_text(written: Any) -> str:
    """Return a text or a number as it was typed, with plain digits and signs."""
    if isinstance(written, bool) or not isinstance(written, str | int):
        raise Unreadable(A_TEXT)
    return normalise(str(written))


@dataclass(frozen=True, slots=True)
class Words:
    """Text that members read, such as a name.

    Args:
        is_needed: it may not be empty.
    """

    is_needed: bool = False

    def read(self, written: Any, coop: Coop) -> Values:
        if not isinstance(written, str) or (self.is_needed and not written.strip()):
            raise Unreadable(A_TEXT)
        return (" ".join(unicodedata.normalize("NFC", written).split()),)

    def write(self, values: Values, coop: Coop) -> Any:
        return values[0]


@dataclass(frozen=True, slots=True)
class Count:
    """A whole number."""

    def read(self, written: Any, coop: Coop) -> Values:
        text = read_text(written)
        if not re.fullmatch(_WHOLE, text):
            raise Unreadable(_("a whole number"))
        return (int(text.replace(",", "")),)

    def write(self, values: Values, coop: Coop) -> Any:
        return values[0]


@dataclass(frozen=True, slots=True)
class YesNo:
    """True or false."""

    def read(self, written: Any, coop: Coop) -> Values:
        found = written if isinstance(written, bool) else _YES.get(read_text(written).lower())
        if found is None:
            raise Unreadable(_("true or false"))
        return (found,)

    def write(self, values: Values, coop: Coop) -> Any:
        return values[0]


@dataclass(frozen=True, slots=True)
class Money:
    """An amount in the currency of the table. Templates also count in shares: "60 shares".

    A part of a share, as in "1/10 share", is rounded down.
    """

    def read(self, written: Any, coop: Coop) -> Values:
        text, currency = _GROUPED.sub("", read_text(written)), coop.currency
        if text == SMALLEST:
            return (1,)
        if shares := _SHARES.fullmatch(text):
            return (int(shares[1].replace(",", "")) * coop.share_price // int(shares[2] or 1),)
        if right := respell_amount(text):
            raise Unreadable(_('"{right}": as written, the amount is ambiguous', right=right))
        try:
            return (parse_amount(text, currency.decimals, currency.symbol, may_be_zero=True),)
        except BadInput:
            digits = (
                _("with at most {count} decimal places", count=currency.decimals)
                if currency.decimals
                else _("whole")
            )
            raise Unreadable(
                _('an amount in {symbol}, {digits}, such as "2,500"', symbol=currency.symbol, digits=digits)
            ) from None

    def write(self, values: Values, coop: Coop) -> Any:
        assert type(values[0]) is int
        return format_amount(values[0], coop.currency.decimals)


@dataclass(frozen=True, slots=True)
class Percent:
    """A part of a whole, as in "9.5 %", or a multiple of it, as in "3 times".

    Args:
        unit: so many of the contract's units are one percent.
        is_multiple: write "3 times" where that is exact.
    """

    unit: int
    is_multiple: bool = False

    def read(self, written: Any, coop: Coop) -> Values:
        text = read_text(written)
        found = _PERCENT.fullmatch(text)
        if not found:
            plain = re.fullmatch(r"([0-9]+)(?:[.,]([0-9]+))? ?%?", text)
            right = "" if plain is None else f"{plain[1]}{'.' if plain[2] else ''}{plain[2] or ''} %"
            if plain and not text.endswith("%") and 0 < (number := Decimal(right[:-2])) < 1:
                percent = f"{(number * 100).normalize():f} %"
                raise Unreadable(_('"{percent}" or "{right}"', percent=percent, right=right))
            raise Unreadable(f'"{right}"' if right else _('a rate such as "4.5 %"'))
        part = (found[2] or "").rstrip("0")
        unit = self.unit * (1 if found[3] == "%" else 100)
        digits = len(str(unit)) - 1
        if len(part) > digits:
            raise Unreadable(_("a rate with at most {digits} decimal places", digits=digits))
        return (int(found[1].replace(",", "")) * unit + int(part.ljust(digits, "0") or "0"),)

    def write(self, values: Values, coop: Coop) -> Any:
        value = values[0]
        assert type(value) is int
        if self.is_multiple and value and value % (100 * self.unit) == 0:
            times = value // (100 * self.unit)
            return f"{times:,} time{'' if times == 1 else 's'}"
        return str(write_percent(value, self.unit, decimals=0))


@dataclass(frozen=True, slots=True)
class Proportion:
    """A part of the votes: a percentage, or a fraction as in "1/3" and "at least 2/3".

    Args:
        fractions: by the words before them, the basis points that stand for each.
    """

    fractions: Mapping[str, Mapping[int, Part]]

    def read(self, written: Any, coop: Coop) -> Values:
        text = read_text(written)
        if "/" not in text:
            return Percent(BP).read(written, coop)
        found = re.fullmatch(r"([a-z ]*?) ?([0-9]{1,4}) ?/ ?([1-9][0-9]{0,3})", text.lower())
        if found:
            for bp, (numerator, denominator) in self.fractions.get(found[1], {}).items():
                if numerator * int(found[3]) == denominator * int(found[2]):
                    return (bp,)
        examples = ", ".join(['"' + f"{words} 2/3".strip() + '"' for words in self.fractions])
        raise Unreadable(
            _(
                "a fraction such as {examples}, with a denominator of at most {most}",
                examples=examples,
                most=DENOMINATOR_MAX,
            )
        )

    def write(self, values: Values, coop: Coop) -> Any:
        bp = values[0]
        assert type(bp) is int
        for words, known in self.fractions.items():
            numerator, denominator = known.get(bp, (bp, WHOLE_BP))
            if numerator * WHOLE_BP != bp * denominator:
                return f"{words} {numerator}/{denominator}".strip()
        return Percent(BP).write(values, coop)


@dataclass(frozen=True, slots=True)
class Span:
    """A length of time in words, as in "3 days".

    Args:
        units: length of each word in the unit of the contract.
    """

    units: Mapping[str, int]

    def read(self, written: Any, coop: Coop) -> Values:
        text = read_text(written).lower()
        found = _SPAN.fullmatch(text)
        word = "" if found is None else _UNITS.get(found[2], found[2].removesuffix("s"))
        if found is None or word not in self.units:
            if text == "0":
                return (0,)
            raise Unreadable(
                _(
                    'a duration in {names}, such as "3 days"',
                    names=join_messages([f"{unit}s" for unit in self.units], _(" or ", "separator")),
                )
            )
        return (int(found[1].replace(",", "")) * self.units[word],)

    def write(self, values: Values, coop: Coop) -> Any:
        value, unit = values[0], "day" if "day" in self.units else "month"
        assert type(value) is int
        if value % self.units[unit]:
            unit = next(word for word, length in self.units.items() if value % length == 0)
        count = value // self.units[unit]
        return f"{count:,} {unit}{'' if count == 1 else 's'}"


@dataclass(frozen=True, slots=True)
class Choice:
    """One of several words, each with its number."""

    words: Mapping[str, int]

    def read(self, written: Any, coop: Coop) -> Values:
        text = " ".join(read_text(written).lower().replace("_", " ").split())
        if text not in self.words:
            raise Unreadable(ONE_OF(names=", ".join(self.words)))
        return (int(self.words[text]),)

    def write(self, values: Values, coop: Coop) -> Any:
        return next(word for word, number in self.words.items() if number == values[0])


@dataclass(frozen=True, slots=True)
class DayOfMonth:
    """A day that every month has, or one of several words, each with its number."""

    most: int
    words: Mapping[str, int]

    def read(self, written: Any, coop: Coop) -> Values:
        text = read_text(written).lower()
        if text in self.words:
            return (self.words[text],)
        if not (re.fullmatch(r"[0-9]{1,2}", text) and 1 <= int(text) <= self.most):
            names = ", ".join(self.words)
            raise Unreadable(_("1 to {most}, or one of: {names}", most=self.most, names=names))
        return (int(text),)

    def write(self, values: Values, coop: Coop) -> Any:
        return next((word for word, number in self.words.items() if number == values[0]), values[0])


@dataclass(frozen=True, slots=True)
class Switch:
    """One of two words, for no and for yes."""

    no: str
    yes: str

    def read(self, written: Any, coop: Coop) -> Values:
        return (bool(Choice({self.no: 0, self.yes: 1}).read(written, coop)[0]),)

    def write(self, values: Values, coop: Coop) -> Any:
        return self.yes if values[0] else self.no


@dataclass(frozen=True, slots=True)
class Range:
    """The least and the most of something, as in [1, 48]; one number is both."""

    def read(self, written: Any, coop: Coop) -> Values:
        pair = re.split(r" to | *- *| *, *", written.strip("[]")) if isinstance(written, str) else written
        if not isinstance(pair, list):
            pair = [pair]
        if not 1 <= len(pair) <= 2:
            raise Unreadable(_("a minimum and a maximum, such as [1, 48]"))
        return (*Count().read(pair[0], coop), *Count().read(pair[-1], coop))

    def write(self, values: Values, coop: Coop) -> Any:
        return list(values)


@dataclass(frozen=True, slots=True)
class Period:
    """How often, as in "1 month": a count and the number of its unit."""

    units: Mapping[str, int]

    def read(self, written: Any, coop: Coop) -> Values:
        found = _SPAN.fullmatch(read_text(written).lower())
        word = "" if found is None else _UNITS.get(found[2], found[2].removesuffix("s"))
        if found is None or word not in self.units:
            raise Unreadable(
                _(
                    'a period in {names}, as in "1 month"',
                    names=join_messages([f"{unit}s" for unit in self.units], _(" or ", "separator")),
                )
            )
        return int(found[1].replace(",", "")), int(self.units[word])

    def write(self, values: Values, coop: Coop) -> Any:
        word = next(word for word, number in self.units.items() if number == values[1])
        return f"{values[0]!s} {word}{'' if values[0] == 1 else 's'}"


@dataclass(frozen=True, slots=True)
class Each:
    """A list of values of one notation."""

    item: Notation

    def read(self, written: Any, coop: Coop) -> Values:
        items = [part for part in written.split(",") if part.strip()] if isinstance(written, str) else written
        if not isinstance(items, list):
            raise Unreadable(_("a list"))
        return (tuple([self.item.read(item, coop)[0] for item in items]),)

    def write(self, values: Values, coop: Coop) -> Any:
        assert type(values[0]) is tuple
        return [self.item.write((item,), coop) for item in values[0]]


@dataclass(frozen=True, slots=True)
class Steps:
    """What counts from which value on, as in { "0" = "2 %", "10,000.00" = "2.5 %" }; one value counts always.

    The fields are the list of what counts, then that of where each begins.
    """

    begins: Notation
    counts: Notation

    def read(self, written: Any, coop: Coop) -> Values:
        table = written if isinstance(written, dict) else {"0": written}
        pairs = [(self.begins.read(k, coop)[0], self.counts.read(v, coop)[0]) for k, v in table.items()]
        return tuple([pair[1] for pair in pairs]), tuple([pair[0] for pair in pairs])

    def write(self, values: Values, coop: Coop) -> Any:
        counts, begins = values
        assert type(counts) is tuple and type(begins) is tuple
        if begins == (0,):
            return self.counts.write(counts, coop)
        return {
            self.begins.write((begin,), coop): self.counts.write((count,), coop)
            for begin, count in zip(begins, counts, strict=True)
        }


@dataclass(frozen=True, slots=True)
class Named:
    """Something of the co-op by its name, or by the number that the contract knows.

    Args:
        numbers: name of the mapping in `Coop`.
        nothing: what stands for number 0, if that may be.
    """

    numbers: str
    nothing: str | None = None

    def read(self, written: Any, coop: Coop) -> Values:
        known: Mapping[str, int] = getattr(coop, self.numbers)
        text = read_text(written)
        if text == self.nothing:
            return (0,)
        if text in map(str, known.values()):
            return (int(text),)
        for name, number in known.items():
            if fold_name(text) == fold_name(name):
                return (number,)
        raise Unreadable(ONE_OF(names=", ".join(known) or _("none exist yet")))

    def write(self, values: Values, coop: Coop) -> Any:
        known: Mapping[str, int] = getattr(coop, self.numbers)
        if values[0] == 0 and self.nothing is not None:
            return self.nothing
        return next((name for name, number in known.items() if number == values[0]), str(values[0]))


@dataclass(frozen=True, slots=True)
class Person:
    """Somebody by a name that the co-op's tables or the member's contacts give."""

    def read(self, written: Any, coop: Coop) -> Values:
        try:
            return (coop.find_address(read_text(written)),)
        except ValueError as nobody:
            raise Unreadable(str(nobody)) from None

    def write(self, values: Values, coop: Coop) -> Any:
        assert isinstance(values[0], bytes)
        return coop.name_of(Address(values[0]))


@dataclass(frozen=True, slots=True)
class MethodName:
    """A method of a contract, as in "treasury.allot"."""

    def read(self, written: Any, coop: Coop) -> Values:
        contract, __, name = read_text(written).partition(".")
        found = coop.registry.by_name.get(contract)
        for method in () if found is None else found.methods:
            if found is not None and method.name == name:
                return ((found.id, method.id),)
        raise Unreadable(_('a method such as "treasury.allot": see coop call'))

    def write(self, values: Values, coop: Coop) -> Any:
        found = coop.registry.methods.get(values[0])  # type: ignore[arg-type]
        return str(values[0]) if found is None else f"{found[0].name}.{found[1].name}"
