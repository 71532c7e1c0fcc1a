"""The plan of a co-op: founding.toml, parsed and checked.

There are no defaults here: a later program reads the same file the same way. Cards map its names to keys
(`cards.py`).
"""

from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any, Final

from node.backoffice.founding import sections
from node.backoffice.founding.limits import REPLACED_KEYS, find_least, say_least, write_money
from node.backoffice.founding.problems import Fault
from node.backoffice.founding.value_formats import Names, read_keys
from node.backoffice.terms.context import KINDS, Coop, Currency
from node.backoffice.terms.form import Form, Key
from node.backoffice.terms.notation import Money, Unreadable
from node.common.i18n.message import Message, _
from node.common.toml_file import TomlFile
from protocol.contracts.directory.records import RETENTION_DAYS
from protocol.params import BFT_VALIDATORS_MIN, VALIDATORS_MAX

CURRENCY_NUMBER: Final = 1
NO_COOP: Final = Coop(KINDS[0], (Currency(CURRENCY_NUMBER, "", 0),), 0)
"""Stands in for the co-op while the keys that define it are read."""


@dataclass(frozen=True, slots=True)
class Calendar:
    """When no vote ends: weekdays by name, holidays in days since 1970-01-01; when a year begins."""

    zone: str
    no_vote_ends_on: tuple[str, ...]
    holidays: tuple[int, ...]
    year_month: int


@dataclass(frozen=True, slots=True)
class Board:
    """So many of these people decide together."""

    threshold: int
    members: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class Operators:
    """Whose nodes certify blocks, by which rule: raft or bft."""

    engine: str
    validators: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class Controls:
    """The bylaws of internal control; `sections.CONTROLS` explains each. Amounts are minor units."""

    cash_ceiling: int
    daily_cash_ceiling: int
    admits_alone: int
    accepted_pairs: tuple[tuple[str, str], ...]


@dataclass(frozen=True, slots=True)
class Plan:
    """A co-op that shall be founded; complete when no fault was found.

    Args:
        file: in which it stands, for the tables that are those of `node/backoffice/terms`.
        form: the version of the file, which decides the contract versions and the templates.
        members: so many are expected.
        bylaws: name of a file beside founding.toml, or empty.
        officers: `members` or `anybody`: who can hold offices that are for members later on.
        coop: currency and price of a share, as amounts in the file mean them.
        bank: what the bank account is called.
        offices: who holds each office from the beginning.
        parameters: values of the chain's parameters by name.
        controls: None in a form without internal control.
        limits: the five limits on officers in minor units, by name; empty in a form without them.
        directory: the operators whose nodes hold the member directory.
        retention_days: for which the directory keeps a file after the membership has ended.
        domain: of passkeys, or empty.
        gateways: each operator's name with the origin of its gateway.
    """

    file: TomlFile
    form: int
    kind: str
    name: str
    chain: str
    begins: datetime
    members: int
    bylaws: str
    voting: str
    officers: str
    trial: bool
    coop: Coop
    bank: str
    calendar: Calendar
    board: Board
    operators: Operators
    offices: dict[str, tuple[str, ...]]
    parameters: dict[str, int]
    controls: Controls | None
    limits: dict[str, int]
    directory: tuple[str, ...]
    retention_days: int
    domain: str
    gateways: tuple[tuple[str, str], ...]

    @property
    def single_founder(self) -> str | None:
        """Return the name of the only member of the board, or None if it has several."""
        return self.board.members[0] if len(self.board.members) == 1 else None

    @property
    def utc_offset_seconds(self) -> int:
        """Return how far the co-op's calendar is ahead of UTC."""
        offset = self.begins.utcoffset()
        assert offset is not None, "the notation asks for one"
        return int(offset.total_seconds())


def read_plan(file: TomlFile, faults: list[Fault]) -> Plan:
    """Read a founding file; what is wrong with it is added to the faults, and missing in the plan."""
    form = _find_form(file)
    own = {section.name for section in sections.list_own(form)}
    others = own | {sections.OFFICES, *sections.list_tables(form), *sections.list_lists(form)}
    top = {name: value for name, value in file.table.items() if name not in others}
    values = read_keys(file, faults, NO_COOP, top, sections.TOP.keys)

    def read(section: Form, coop: Coop = NO_COOP) -> dict[str, Any]:
        table = find_table(file, faults, section.name)
        return read_keys(file, faults, coop, table, section.keys, section.name)

    money = read(sections.CURRENCY)
    coop = replace(
        _make_coop(file, faults, values["kind"], money),
        has_controls=sections.has_controls(form),
        versions=sections.VERSIONS_BY_FORM[form],
    )
    offices = find_table(file, faults, sections.OFFICES)
    holders = [Key(name, (), Names(), "") for name in offices]
    directory = read(sections.DIRECTORY) if sections.DIRECTORY.name in own else {}
    web = read(sections.WEB) if sections.WEB.name in own else {}
    plan = Plan(
        file=file,
        **values,
        coop=coop,
        bank=money["bank"],
        calendar=Calendar(**read(sections.CALENDAR)),
        board=Board(**read(sections.BOARD)),
        operators=Operators(**read(sections.OPERATORS)),
        offices=read_keys(file, faults, NO_COOP, offices, holders, sections.OFFICES),
        parameters=read(sections.PARAMETERS),
        controls=Controls(**read(sections.CONTROLS, coop)) if coop.has_controls else None,
        limits=read(sections.LIMITS, coop) if coop.has_imprest else {},
        directory=directory.get("nodes") or (),
        retention_days=directory.get("retention_days", RETENTION_DAYS),
        domain=web.get("domain") or "",
        gateways=web.get("gateways") or (),
    )
    _check_people(plan, faults)
    if plan.limits:
        _check_limits(plan, faults)
    return plan


def _find_form(file: TomlFile) -> int:
    """Return the form, which decides what else a file holds; the newest one if it cannot be read."""
    key = sections.TOP.find_key("form")
    assert key is not None, "every form says which it is"
    return read_keys(file, [], NO_COOP, file.table, [key])["form"] or sections.FORM


def find_table(file: TomlFile, faults: list[Fault], name: str) -> dict[str, Any]:
    """Return a section of the file; an empty one, and a fault, when it has none."""
    found = file.table.get(name)
    if isinstance(found, dict):
        return found
    faults.append(
        Fault(
            "found.key",
            file.locate(name),
            _("[{name}] is missing or is not a table", name=name),
        )
    )
    return {}


def _make_coop(file: TomlFile, faults: list[Fault], kind: str | None, money: dict[str, Any]) -> Coop:
    """Return what amounts mean: currency, and the price of a share."""
    currency = Currency(CURRENCY_NUMBER, money["symbol"] or "", money["decimals"] or 0)
    coop, price = Coop(kind or KINDS[0], (currency,), 0), 0
    table = file.table.get("shares")
    if isinstance(table, dict) and "price" in table:
        try:
            (price,) = Money().read(table["price"], coop)  # type: ignore[assignment]
        except Unreadable:
            pass  # Said when the table itself is read.
    return Coop(coop.kind, coop.currencies, price)


def _check_limits(plan: Plan, faults: list[Fault]) -> None:
    """Find limits that are out of order, and keys of earlier forms that would say the same again."""
    limits: dict[str, int | None] = {**plan.limits}  # None where a fault was found.
    for name, minor in limits.items():
        if minor is not None and minor < (least := find_least(name, plan.limits)):
            why = _(
                "{title} is {table!r}; expected {wanted}",
                title=f"limits.{name}",
                table=write_money(minor, plan.coop),
                wanted=say_least(least, plan.coop),
            )
            faults.append(Fault("found.amount", plan.file.locate("limits", name), why))
    for section, keys in REPLACED_KEYS.items():
        for key in sorted(keys.keys() & find_table(plan.file, [], section)):
            why = _("{title} follows from [limits]; remove this line", title=f"{section}.{key}")
            faults.append(Fault("found.key", plan.file.locate(section, key), why))


def _check_people(plan: Plan, faults: list[Fault]) -> None:
    """Find numbers of people with which nothing can be decided."""

    def refuse(slug: str, section: str, key: str, why: Message) -> None:
        faults.append(Fault(slug, plan.file.locate(section, key), why))

    board, operators = plan.board, plan.operators
    members, count = len(board.members or ()), len(operators.validators or ())
    if board.members == ():
        why = _("no director is named, and cards/ has no director's key card")
        refuse("found.threshold", "board", "members", why)
    elif members < (board.threshold or 1):
        why = _(
            "a threshold of {threshold} out of {members} can never be reached",
            threshold=board.threshold or 1,
            members=members,
        )
        refuse("found.threshold", "board", "threshold", why)
    for name in [name for name in plan.directory if name not in (operators.validators or ())]:
        why = _("{name} is not one of the operators", name=name[:40])
        refuse("found.directory", "directory", "nodes", why)
    for name in [name for name, __ in plan.gateways if name not in (operators.validators or ())]:
        refuse("found.value", "web", "gateways", _("{name} is not one of the operators", name=name[:40]))
    if not 1 <= count <= VALIDATORS_MAX:
        why = _(
            "a chain needs 1 to {most} operators, but the file lists {count}",
            most=VALIDATORS_MAX,
            count=count,
        )
        refuse("found.engine", "operators", "validators", why)
    elif operators.engine == "bft" and count < BFT_VALIDATORS_MIN:
        why = _(
            "bft needs at least {least} operators, but the file lists {count}",
            least=BFT_VALIDATORS_MIN,
            count=count,
        )
        refuse("found.engine", "operators", "engine", why)
