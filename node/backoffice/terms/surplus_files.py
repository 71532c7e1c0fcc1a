"""Read the two files of a year's surplus: the board's plan, and the rules that members set for all plans."""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from difflib import get_close_matches
from typing import Any, Final

from node.backoffice.terms.context import Coop
from node.backoffice.terms.form import BadTerms, Problem
from node.backoffice.terms.notation import (
    Count,
    Money,
    Named,
    Notation,
    Percent,
    Person,
    Unreadable,
    Words,
    YesNo,
    read_text,
)
from node.common.i18n.message import _
from node.common.i18n.percent import BP, PPM
from node.common.i18n.translation import as_message
from node.common.parsing import fold_name
from node.common.toml_file import KeyPath, TomlFile
from protocol.contracts.surplus.records import (
    FUNDS_MAX,
    LINES_MAX,
    MEASURE_BYTES_MAX,
    RESERVES_MAX,
    FundShare,
    Line,
    Measure,
    Recipient,
    Reserve,
    Rules,
    Sample,
    Source,
    Terms,
)
from protocol.vm.kinds import Integer, Text
from protocol.vm.records import Record, shape_of

RESERVE: Final = "reserve"
"""What files call fund 0, the indivisible reserve."""
SAMPLES: Final = {
    "daily": Sample.DAILY,
    "month end": Sample.MONTH_END,
    "lowest of month": Sample.LOWEST_OF_MONTH,
}

_HELD: Final = re.compile(
    r"(shares|savings)\b ?(.*?)[ ,:]*(daily|month[ -]end|lowest of month)", re.IGNORECASE
)
_MOVED: Final = re.compile(r"paid (to|by) (.+)", re.IGNORECASE)
_MEASURES: Final = _(
    "one of {measures}; daily may be replaced by {samples}",
    samples='"month end", "lowest of month"',
    measures='"shares 1, daily", "savings, daily", "savings 2, daily", "loan interest", "paid to ADDRESS", '
    '"paid by ADDRESS", "noted NAME"',
)
_FUND: Final = Named("funds", RESERVE)


def name_measure(text: str) -> str:
    """Return the name under which points are noted, whatever its case, width and spaces.

    Raises:
        Unreadable: it is empty or too long.
    """
    name = fold_name(text)
    if not name or not Text("measure", MEASURE_BYTES_MAX).holds(name):
        raise Unreadable(_("a name of 1 to {most} bytes", most=MEASURE_BYTES_MAX))
    return name


@dataclass(frozen=True, slots=True)
class _Points:
    """A measure in words."""

    def read(self, written: Any, coop: Coop) -> tuple[Any, ...]:
        text = read_text(written)
        if held := _HELD.fullmatch(text):
            sample = SAMPLES[held[3].lower().replace("-", " ")]
            if held[1].lower() == "shares":
                (number,) = Named("share_classes").read(held[2] or "1", coop)
                return (Measure(Source.SHARES, int(str(number)), sample),)
            return (Measure(Source.SAVINGS, _find_product(held[2], coop) if held[2] else 0, sample),)
        if moved := _MOVED.fullmatch(text):
            account: Any = Person().read(moved[2], coop)[0]
            return (Measure(Source.PAID_TO if moved[1].lower() == "to" else Source.PAID_BY, account=account),)
        if text.lower().startswith("noted "):
            return (Measure(Source.NOTED, name=name_measure(text[len("noted ") :])),)
        if text.lower() == "loan interest":
            return (Measure(Source.LOAN_INTEREST),)
        raise Unreadable(_MEASURES)


@dataclass(frozen=True, slots=True)
class _MeasureName:
    def read(self, written: Any, coop: Coop) -> tuple[Any, ...]:
        return (name_measure(read_text(written)),)


def _find_product(name: str, coop: Coop) -> int:
    found = coop.find_existing("savings", name)
    if found is None:
        names = ", ".join(coop.list_existing("savings")) or "-"
        raise Unreadable(_("a savings product: {names}", names=names))
    return found.number


_Keys = Mapping[str, tuple[str, "Notation | _Points | _MeasureName"]]
"""By key: the field of the record, and how it is written."""

_LINE: Final[_Keys] = {
    "name": ("name", Words(True)),
    "points": ("points", _Points()),
    "rate": ("rate_ppm", Percent(PPM)),
    "pool": ("pool", Money()),
    "tax": ("tax_bp", Percent(BP)),
    "tax_by": ("tax_by", _MeasureName()),
    "kept": ("kept_bp", Percent(BP)),
    "cost": ("cost", YesNo()),
    "stay": ("stay", YesNo()),
    "outside": ("outside", Money()),
}
_RESERVE: Final[_Keys] = {
    "fund": ("fund", _FUND),
    "part": ("bp", Percent(BP)),
    "until": ("until_bp", Percent(BP)),
}
_RULES: Final[_Keys] = {
    "by_use": ("by_use_bp", Percent(BP)),
    "in_money": ("money_bp", Percent(BP)),
    "claims_wait_months": ("wait_months", Count()),
}


class _Reading:
    """Read the tables of one file, and gather all that is wrong in them."""

    def __init__(self, file: TomlFile, coop: Coop) -> None:
        self.file, self.coop, self.problems = file, coop, list[Problem]()
        if "currency" in file.table:
            number = self.read(("currency",), file.table["currency"], Named("symbols"))
            self.coop = coop.using(number or coop.currency.number)

    def refuse(self, slug: str, path: KeyPath, found: Any, right: str) -> None:
        shown = "" if found is None else f'"{found}"'[:80]
        key = next(part for part in reversed(path) if isinstance(part, str))
        self.problems.append(Problem(slug, self.file.locate(*path), "", key[:40], shown, right))

    def read(self, path: KeyPath, written: Any, notation: Any, kind: object = None) -> Any:
        """Return a value; None when it is refused.

        Args:
            kind: of the contract's field, whose bounds it must keep.
        """
        try:
            (value,) = notation.read(written, self.coop)
            if isinstance(kind, Integer) and not kind.holds(value):
                least, most = (notation.write((bound,), self.coop) for bound in (kind.low, kind.high))
                raise Unreadable(_("{least} to {most}", least=least, most=most))
            if isinstance(kind, Text) and not kind.holds(value):
                raise Unreadable(_("text of at most {high} bytes", high=kind.high))
        except Unreadable as bad:
            self.refuse("terms.value", path, written, as_message(bad))
            return None
        return value

    def read_table(
        self,
        path: KeyPath,
        table: Mapping[str, Any],
        keys: _Keys,
        shape: type[Record],
        others: tuple[str, ...] = (),
    ) -> dict[str, Any]:
        """Return the values of a table by the fields of a record; `others` are read elsewhere."""
        kinds = {field.name: field.kind for field in shape_of(shape).fields}
        values = {}
        for key, written in table.items():
            if key in keys:
                field, notation = keys[key]
                values[field] = self.read((*path, key), written, notation, kinds[field])
            elif key not in others:
                names = ", ".join(get_close_matches(key.lower(), [*keys, *others], 1) or [*keys, *others])
                right = _("no such key here; the valid keys are: {names}", names=names)
                self.refuse("terms.unknown_key", (*path, key), None, right)
        return values

    def require(self, path: KeyPath, table: Mapping[str, Any], *keys: str) -> None:
        for key in keys:
            if key not in table:
                self.refuse("terms.missing", (*path, key), None, _("it is missing"))

    def list_tables(self, key: str, most: int) -> list[dict[str, Any]]:
        """Return the tables that each begin with [[key]]."""
        found = self.file.table.get(key, [])
        tables = found if isinstance(found, list) else [found]
        if len(tables) <= most and all(isinstance(table, dict) for table in tables):
            return tables
        right = _("at most {most} tables that begin with [[{key}]]", most=most, key=key)
        self.refuse("terms.value", (key, most) if len(tables) > most else (key,), None, right)
        return []

    def check(self) -> None:
        if self.problems:
            raise BadTerms(tuple(self.problems))


def read_plan(file: TomlFile, coop: Coop) -> Terms:
    """Read a plan.

    Raises:
        BadTerms: with all problems of the file at once.
    """
    reading = _Reading(file, coop)
    reading.require((), file.table, "year")
    values = reading.read_table(
        (), file.table, {"year": ("year", Count())}, Terms, ("currency", "line", "funds")
    )
    lines = [
        _read_line(reading, at, table) for at, table in enumerate(reading.list_tables("line", LINES_MAX))
    ]
    funds = _read_funds(reading)
    reading.check()
    return Terms(reading.coop.currency.number, values["year"], tuple(Line(**line) for line in lines), funds)


def _read_line(reading: _Reading, at: int, table: dict[str, Any]) -> dict[str, Any]:
    path, keys = ("line", at), dict(_LINE)
    if str(table.get("points")).strip().lower().startswith("noted"):
        keys["outside"] = ("outside", Count())  # Noted points have no currency.
    reading.require(path, table, "name", "points")
    values = reading.read_table(path, table, keys, Line)
    given = [key for key in ("rate", "pool") if key in table]
    if len(given) != 1 or values[keys[given[0]][0]] == 0:
        right = _("either rate or pool, with a value above 0")
        reading.refuse("terms.value", (*path, given[-1] if given else "rate"), None, right)
    return values


def _read_funds(reading: _Reading) -> tuple[FundShare, ...]:
    table = reading.file.table.get("funds", {})
    if not isinstance(table, dict) or len(table) > FUNDS_MAX:
        right = _("a [funds] table of at most {most} lines", most=FUNDS_MAX)
        reading.refuse("terms.value", ("funds",), None, right)
        return ()
    amount = shape_of(FundShare).fields[1].kind
    return tuple(
        FundShare(
            reading.read(("funds", name), name, _FUND),
            reading.read(("funds", name), written, Money(), amount),
        )
        for name, written in table.items()
    )


def read_rules(file: TomlFile, coop: Coop) -> tuple[int, Rules]:
    """Read the rules of all plans; returns their currency, too.

    Raises:
        BadTerms: with all problems of the file at once.
    """
    reading, table = _Reading(file, coop), file.table
    others = ("currency", "reserve", "unclaimed_to_fund", "unclaimed_to_account")
    if not table:  # Else a file that was not saved would end all rules.
        right = _('the file is empty; to have no rules at all, write by_use = "0 %"')
        reading.refuse("terms.missing", ("by_use",), None, right)
    values = reading.read_table((), table, _RULES, Rules, others)
    reserves = []
    for at, reserve in enumerate(reading.list_tables("reserve", RESERVES_MAX)):
        reading.require(("reserve", at), reserve, "part")
        reserves.append({"fund": 0, **reading.read_table(("reserve", at), reserve, _RESERVE, Reserve)})
    fund, account = (
        reading.read((key,), table[key], notation) if key in table else None
        for key, notation in zip(others[2:], (_FUND, Person()), strict=True)
    )
    reading.check()
    then = Recipient(fund or 0, account)
    return reading.coop.currency.number, Rules(tuple(Reserve(**one) for one in reserves), then=then, **values)
