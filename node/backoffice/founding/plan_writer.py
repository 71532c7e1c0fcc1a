"""Write founding.toml with every value in it: the given ones, and defaults for the rest.

So a reader of the file sees all that will count, and making the chain needs no defaults.
"""

import tomllib
from dataclasses import replace
from datetime import date, datetime
from functools import cache
from pathlib import Path
from typing import Any, Final

from node.backoffice.founding import sections
from node.backoffice.founding.limits import REPLACED_KEYS, complete_limits, list_converted
from node.backoffice.founding.plan import CURRENCY_NUMBER, NO_COOP
from node.backoffice.terms.charges import CHARGE
from node.backoffice.terms.context import Coop, Currency
from node.backoffice.terms.form import LIKE, Form, read_terms, write_terms
from node.backoffice.terms.governance import CASHIER, TIERS
from node.backoffice.terms.notation import Money
from node.backoffice.terms.templates import list_usual
from node.backoffice.terms.toml_writer import COMMENT_COLUMN, format_table, format_value
from protocol.contracts.parameters import BY_NAME
from protocol.types import Address

USUAL: Final = Path(__file__).with_name("kinds.toml")
HEADER: Final = """\
# Founding file of a co-operative. Change what you like, read it with the board, then: coopd found make FOLDER
# Every value is written out: nothing else counts. Amounts and rates are text.
"""


@cache
def _load_usual() -> dict[str, Any]:
    return tomllib.loads(USUAL.read_text(encoding="utf-8"))


def find_usual(kind: str, section: str = "") -> dict[str, Any]:
    """Return what is usual for a kind of co-operative in a section that only a founding has."""
    if section == sections.PARAMETERS.name:
        return {parameter.name: parameter.default for parameter in BY_NAME.values()}
    usual = _load_usual()
    if section:
        return {**usual["all"].get(section, {}), **usual[kind].get(section, {})}
    return {**usual["all"], **usual[kind]}


def format_founding(said: dict[str, Any]) -> str:
    """Write a founding file.

    Args:
        said: as it stands in TOML, with `kind` and `currency`; what is left out becomes what is usual.

    Raises:
        BadTerms: a table that other contracts know, too, cannot be read.
        Unreadable: the form, the kind, the decimals or the price of a share cannot be read.
    """
    said = {"form": sections.FORM, **said}
    kind, version = _read_own(sections.TOP, "kind", said), _read_own(sections.TOP, "form", said)
    decimals = _read_own(sections.CURRENCY, "decimals", said["currency"])
    currency = Currency(CURRENCY_NUMBER, said["currency"]["symbol"], decimals)
    shares = {"price": find_usual(kind)["price"], **said.get("shares", {})}
    (price,) = Money().read(shares["price"], Coop(kind, (currency,), 0))
    assert type(price) is int
    coop = Coop(
        kind,
        (currency,),
        price,
        find_address=lambda name: Address(bytes(20)),
        has_controls=sections.has_controls(version),
        versions=sections.VERSIONS_BY_FORM[version],
    )
    if coop.has_imprest:
        said = complete_limits(said, coop)
    parts = [HEADER, _format_own(sections.TOP, said, coop)]
    parts += [
        _format_own(section, said.get(section.name, {}), coop) for section in sections.list_own(version)
    ]
    offices = said.get(sections.OFFICES, {})
    parts.append("\n".join([f"[{sections.OFFICES}]", *[f"{n} = {_format(offices[n])}" for n in offices], ""]))
    for name, form in sections.list_tables(version).items():
        table = shares if name == "shares" else said.get(name, {})
        replaced = tuple(REPLACED_KEYS.get(name, ())) if coop.has_imprest else ()
        parts.append(_format_terms(form, table, coop, f"[{name}]", replaced))
    for name, form in sections.list_lists(version).items():
        usual = [{LIKE: template} for template in list_usual(form.name, kind, coop.has_controls)]
        # A co-op needs products, but an empty list of charges means what it says.
        tables = said.get(name, usual) if form is CHARGE else said.get(name) or usual
        parts += [_format_terms(form, table, coop, f"[[{name}]]") for table in tables]
        if name in ("funds", "savings"):  # Later tables can name these.
            titles = sorted([read_terms(form, table, coop).title for table in tables])
            numbers = {title: number for number, title in enumerate(titles, 1)}
            coop = replace(coop, funds=numbers) if name == "funds" else replace(coop, savings=numbers)
    return "\n".join(parts)


def _read_own(section: Form, name: str, said: dict[str, Any]) -> Any:
    """Read one key as `read_plan` does, which accepts capitals and numbers in quotation marks."""
    notation = next(key.notation for key in section.keys if key.name == name)
    return notation.read(said[name], NO_COOP)[0]


def _format_own(section: Form, said: dict[str, Any], coop: Coop) -> str:
    values = {**find_usual(coop.kind, section.name), **said}
    lines = [f"[{section.name}]"] if section.name else []
    for key in section.keys:
        if key.name in values:
            lines.append(f"{f'{key.name} = {_format(values[key.name])}':<{COMMENT_COLUMN}} # {key.doc}")
    return "\n".join(lines) + "\n"


def _format_terms(
    form: Form, said: dict[str, Any], coop: Coop, header: str, replaced: tuple[str, ...] = ()
) -> str:
    """Write a table that a contract knows, without the keys that stand elsewhere in the file."""
    if replaced and form is TIERS:
        doc = "delay for a large payment that a members' vote has approved"
        form = replace(form, keys=tuple([key._replace(doc=doc) for key in form.keys]))
    who = {"cashier": "any"} if form is CASHIER else {}
    table = write_terms(form, read_terms(form, {**said, **who}, coop).arguments, coop)
    return format_table(
        form, {n: v for n, v in table.items() if n not in ("currency", *who, *replaced)}, header
    )


def _format(value: Any) -> str:
    if isinstance(value, date | datetime):
        return value.isoformat()
    if isinstance(value, list):
        return "[" + ", ".join(map(_format, value)) + "]"
    return format_value(value)


def find_lost(said: dict[str, Any], written: dict[str, Any], *path: str) -> list[str]:
    """List the keys that somebody has written and that the whole file does not have."""
    lost = []
    for name, value in said.items():
        if name not in written and name not in (LIKE, "currency"):
            lost.append(".".join([*path, name]))
        elif isinstance(value, dict) and isinstance(written.get(name), dict):
            lost += find_lost(value, written[name], *path, name)
    return lost if path else [key for key in lost if key not in list_converted(said)]
