"""Formats of the values that only founding.toml has, and a reader for tables of them."""

import re
import unicodedata
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any, Final

from node.backoffice.founding.problems import Fault
from node.backoffice.terms.context import Coop
from node.backoffice.terms.form import Key
from node.backoffice.terms.notation import Count, Money, Unreadable, Values, Words
from node.common.host_names import parse_host, parse_origin
from node.common.i18n.message import _
from node.common.i18n.shared_messages import ONE_OF
from node.common.i18n.translation import as_message
from node.common.toml_file import TomlFile
from protocol.builtins import LATEST
from protocol.contracts.controls.roles import list_incompatible
from protocol.contracts.controls.site_changes import is_domain, is_origin
from protocol.contracts.controls_rules import ControlsRules

EPOCH_DAY: Final = date(1970, 1, 1)


@dataclass(frozen=True, slots=True)
class Number:
    """A whole number inside bounds."""

    least: int
    most: int

    def read(self, written: Any, coop: Coop) -> Values:
        (found,) = Count().read(written, coop)
        if not isinstance(found, int) or not self.least <= found <= self.most:
            raise Unreadable(_("a whole number from {least:,} to {most:,}", least=self.least, most=self.most))
        return (found,)

    def write(self, values: Values, coop: Coop) -> Any:
        return values[0]


@dataclass(frozen=True, slots=True)
class Shaped:
    """A text of a certain shape.

    Args:
        wanted: says which, as in `3 to 32 of a-z, 0-9 and -`.
    """

    pattern: str
    wanted: str

    def read(self, written: Any, coop: Coop) -> Values:
        (found,) = Words().read(written, coop)
        if not isinstance(found, str) or not re.fullmatch(self.pattern, found, re.ASCII):
            raise Unreadable(self.wanted)
        return (found,)

    def write(self, values: Values, coop: Coop) -> Any:
        return values[0]


@dataclass(frozen=True, slots=True)
class OneOf:
    """One of several words."""

    words: tuple[str, ...]

    def read(self, written: Any, coop: Coop) -> Values:
        word = unicodedata.normalize("NFKC", str(written)).strip().lower()
        if word not in self.words:
            raise Unreadable(ONE_OF(names=", ".join(self.words)))
        return (word,)

    def write(self, values: Values, coop: Coop) -> Any:
        return values[0]


@dataclass(frozen=True, slots=True)
class Names:
    """A list of names, each once; the order does not count.

    Args:
        allowed: names of these alone; empty: any.
    """

    allowed: tuple[str, ...] = ()

    def read(self, written: Any, coop: Coop) -> Values:
        if not isinstance(written, list) or not all(isinstance(item, str) for item in written):
            raise Unreadable(_('a list of names, such as ["wema", "omari"]'))
        for at, name in enumerate(written):
            if name in written[:at]:
                raise Unreadable(_("each name only once: {name} appears twice", name=name[:40]))
            if self.allowed and name not in self.allowed:
                raise Unreadable(_("names from this list: {names}", names=", ".join(self.allowed)))
        return (tuple(sorted(written)),)

    def write(self, values: Values, coop: Coop) -> Any:
        return list(values[0])  # type: ignore[arg-type]


class DomainName:
    """The domain of passkeys, or nothing."""

    def read(self, written: Any, coop: Coop) -> Values:
        if written == "":
            return ("",)
        name = parse_host(written) if isinstance(written, str) else ""
        if not is_domain(name):
            raise Unreadable(_("a domain such as lakeside.example"))
        return (name,)

    def write(self, values: Values, coop: Coop) -> Any:
        return values[0]


class Gateways:
    """A table of operators, each with the address of its gateway; the order does not count."""

    def read(self, written: Any, coop: Coop) -> Values:
        if isinstance(written, dict) and all(isinstance(one, str) for one in written.values()):
            pairs = tuple(sorted([(name, parse_origin(address)) for name, address in written.items()]))
            if len({origin for __, origin in pairs if is_origin(origin)}) == len(pairs):
                return (pairs,)
        example = '{ north = "north.lakeside.example" }'
        raise Unreadable(_("a different address for each operator, such as {example}", example=example))

    def write(self, values: Values, coop: Coop) -> Any:
        return dict(values[0])  # type: ignore[arg-type]


class IncompatiblePairs:
    """A list of pairs of roles that two people should hold; no order counts."""

    def read(self, written: Any, coop: Coop) -> Values:
        if not isinstance(written, list) or not all(_is_pair(pair) for pair in written):
            raise Unreadable(_('a list of pairs of roles, such as [["cashier", "custodian"]]'))
        for first, second in written:
            if not list_incompatible((first, second), ControlsRules.of(LATEST)):
                raise Unreadable(
                    _(
                        "pairs of incompatible roles only: one person may hold {first} and {second} anyway",
                        first=first[:40],
                        second=second[:40],
                    )
                )
        return (tuple(sorted({tuple(sorted(pair)) for pair in written})),)

    def write(self, values: Values, coop: Coop) -> Any:
        return [list(pair) for pair in values[0]]  # type: ignore[arg-type, union-attr]


def _is_pair(written: Any) -> bool:
    return isinstance(written, list) and [type(role) for role in written] == [str, str]


@dataclass(frozen=True, slots=True)
class Days:
    """A list of dates, which a contract counts as days since 1970-01-01."""

    def read(self, written: Any, coop: Coop) -> Values:
        if not isinstance(written, list) or not all(type(item) is date for item in written):
            raise Unreadable(_("a list of dates, such as [2026-12-25]"))
        return (tuple(sorted({(item - EPOCH_DAY).days for item in written})),)

    def write(self, values: Values, coop: Coop) -> Any:
        raise NotImplementedError


class Moment:
    """A time with its offset from UTC, which is that of the co-op's calendar."""

    def read(self, written: Any, coop: Coop) -> Values:
        if not isinstance(written, datetime) or written.tzinfo is None:
            raise Unreadable(_("a time with its UTC offset, such as 2026-12-01T06:00:00+03:00"))
        return (written,)  # type: ignore[return-value]

    def write(self, values: Values, coop: Coop) -> Any:
        return values[0]


def read_keys(
    file: TomlFile, faults: list[Fault], coop: Coop, table: Mapping[str, Any], keys: Iterable[Key], *path: str
) -> dict[str, Any]:
    """Read a table whose keys are known, none of which may be left out.

    A key that cannot be read is None, and its fault is added with its line: so all faults are found at once.

    Args:
        path: of the table in the file.
    """
    known = {key.name: key.notation for key in keys}
    read: dict[str, Any] = dict.fromkeys(known)
    for name, notation in known.items():
        title = ".".join([*path, name])
        if name not in table:
            faults.append(
                Fault(
                    "found.key",
                    file.locate(*path),
                    _("{title} is missing", title=title),
                )
            )
            continue
        try:
            read[name] = notation.read(table[name], coop)[0]
        except Unreadable as wanted:
            slug = "found.amount" if isinstance(notation, Money) else "found.value"
            why = _(
                "{title} is {table!r}; expected {wanted}",
                title=title,
                table=str(table[name])[:60],
                wanted=as_message(wanted),
            )
            faults.append(Fault(slug, file.locate(*path, name), why))
    for name in table:
        if name not in known:
            title = ".".join([*path, name])[:60]
            faults.append(
                Fault(
                    "found.key",
                    file.locate(*path, name),
                    _("{title} is not a known key here", title=title),
                )
            )
    return read
