"""Try the plan of a file on a node's database, and say what it would give or why it is refused."""

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, closing, contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any, Final, TypeAlias

from node.backoffice.risk.payout_effect import Crossed, list_crossed
from node.backoffice.surplus.allocation import compute_list
from node.backoffice.surplus.balances import Year
from node.backoffice.surplus.describe import Money, describe_steps, format_row
from node.backoffice.surplus.import_notes import list_import_notes
from node.backoffice.surplus.stored_journal import find_height_before
from node.backoffice.terms.context import Coop, Currency, Existing
from node.backoffice.terms.form import BadTerms, describe_problems
from node.backoffice.terms.surplus_files import read_plan
from node.client.json_values import record_json
from node.common.amounts import format_amount
from node.common.config import Config
from node.common.error_catalog import by_code
from node.common.failure import Exit, Failure, failure_of_entry
from node.common.i18n.columns import line_up
from node.common.i18n.message import Message, Translator, _
from node.common.i18n.percent import BP, PPM, write_percent
from node.common.i18n.vocabulary import choose_vocabulary
from node.common.journal.memo_text import format_line
from node.common.parsing import fold_name
from node.common.rpc_errors import format_bound
from node.common.toml_file import KeyPath, TomlFile, read_toml_file
from node.store.store import Store
from protocol.addresses import HRP_MAIN, parse_address
from protocol.contracts.assets.records import ASSETS
from protocol.contracts.savings.records import PRODUCTS
from protocol.contracts.shares.records import CLASSES
from protocol.contracts.surplus.allocation import check_allocation, check_line, compute_amount, compute_steps
from protocol.contracts.surplus.plans import check_terms, read_books
from protocol.contracts.surplus.records import Steps, Terms
from protocol.contracts.surplus.rows import Payout
from protocol.contracts.surplus.rules import SurplusRules
from protocol.contracts.treasury.records import FUNDS
from protocol.contracts.treasury.years import get_calendar
from protocol.errors import CallFailed, Rejected
from protocol.types import Address
from protocol.vm.records import replace
from protocol.vm.view import View

EXAMPLES: Final = 5
"""Members who are shown, from the one who gets least to the one who gets most."""

Refusing: TypeAlias = Callable[[int | None], AbstractContextManager[None]]
"""Turns a `CallFailed` into the caller's error; it is given the place of the line, or None for the plan."""

_NOTHING_PLANNED: Final = _("No distribution plan was created.")
_KEYS: Final = {"surplus.cap_ppm": "rate", "surplus.cap_of_pool": "pool", "surplus.kept_bp": "kept"}
"""The key of a line that a rule is about; for other rules the line itself is named."""


@dataclass(frozen=True, slots=True)
class Trial:
    """A plan that the rules allow, with its list and the limits that paying it would cross."""

    terms: Terms
    days: int
    payout: Payout
    steps: Steps
    money: Money
    crossed: list[Crossed]
    notes: list[Message]


def run_trial(config: Config, path: Path, language: str) -> Trial:
    """Read a plan, compute its list and check the rules.

    Raises:
        Failure: what is wrong, and in which line of the file.
        OperationError: those of the file and of the store.
    """
    choose_vocabulary(config.chinese_words)
    file = read_toml_file(path)
    with closing(Store.open(config.store_path, readonly=True)) as store:
        with store.view() as state:
            coop = _open_coop(View(state))
            terms = _read(file, coop)
            money = partial(format_amount, decimals=coop.using(terms.asset).currency.decimals)
        return try_terms(store, terms, money, partial(_refusing, money, file, language))


def try_terms(store: Store, terms: Terms, money: Money, refusing: Refusing) -> Trial:
    """Compute the list of a plan and check the rules.

    Raises:
        Failure: this node lacks entries of the year.
    """
    with store.view() as state:
        view = View(state)
        _check_terms(view, terms, refusing)
        books, first_day = read_books(view, terms), get_calendar(view).compute_first_day(terms.year)
        year = Year(first_day, store.genesis().utc_offset_seconds, SurplusRules.after(view).value_dates)
        notes = list_import_notes(view, terms, year)
    if find_height_before(store, year.times.start) is None:
        raise _lacks_rows(terms.year)
    with refusing(None):
        payout = compute_list(store, terms, year)
        sums = payout.summary.sums
        base = compute_steps(terms, sums, books).base
        for at, line in enumerate(terms.lines):
            with refusing(at):
                check_line(line, sums[at], books.caps_ppm[at], books, base)
        steps = check_allocation(terms, sums, books)
    return Trial(terms, year.days, payout, steps, money, list_crossed(store, terms.asset, sums), notes)


def _check_terms(view: View, terms: Terms, refusing: Refusing) -> None:
    """Check what needs no list, a line at a time so that a refusal can name it."""
    with refusing(None):
        check_terms(view, replace(terms, lines=()))
    for at, line in enumerate(terms.lines):
        with refusing(at):
            check_terms(view, replace(terms, lines=(line,)))


@contextmanager
def _refusing(money: Money, file: TomlFile, language: str, line: int | None) -> Iterator[None]:
    try:
        yield
    except CallFailed as failed:
        raise _refused(failed, money, file, language, line) from None


def _read(file: TomlFile, coop: Coop) -> Terms:
    try:
        return read_plan(file, coop)
    except BadTerms as bad:
        do = _("correct each of them; docs/board/surplus.md has an example of a distribution plan")
        raise Failure(
            _NOTHING_PLANNED, describe_problems(bad.problems), do, "terms.refused", Exit.USAGE
        ) from None


def describe_refusal(failed: CallFailed, money: Money, language: str) -> Failure:
    """Return what the contract would say of a plan."""
    reason = failed.reason
    rule = reason.rule
    limit, actual = (_describe_bound(rule, value, money) for value in (reason.limit, reason.actual))
    params: dict[str, object] = {"rule": rule, "limit": limit, "actual": actual, "asked": actual}
    return failure_of_entry(by_code(failed.code), language, params)


def _refused(failed: CallFailed, money: Money, file: TomlFile, language: str, line: int | None) -> Failure:
    """Return what the contract would say, and where in the file."""
    rule, said = failed.reason.rule, describe_refusal(failed, money, language)
    path: KeyPath = ("year",) if rule == "surplus.year" else ()
    if line is not None:
        path = ("line", line, _KEYS.get(rule, ""))
    why = _("{what} {why}", what=said.what, why=said.why)
    do = _("{where}: {do}", where=file.locate(*path), do=said.do)
    return Failure(_NOTHING_PLANNED, why, do, said.label)


def _describe_bound(rule: str, value: int | str | bytes | None, money: Money) -> str:
    if isinstance(value, int) and rule.endswith(("_ppm", "_bp")):
        return write_percent(value, PPM if rule.endswith("_ppm") else BP, decimals=0)
    plain = "-" if value is None else "0x" + value.hex() if isinstance(value, bytes) else str(value)
    return format_bound(rule, value, money) or plain


def _lacks_rows(year: int) -> Failure:
    return Failure(
        _NOTHING_PLANNED,
        _("this node was started from a snapshot, and is missing entries for {year}.", year=year),
        _("run the same command on a node that has all the blocks for that year"),
        "E0370 books.no_journal",
    )


def _open_coop(view: View) -> Coop:
    """Return what a plan can name."""

    def number(table: Any) -> dict[str, int]:
        return {row.name: int(table.parts(key)[0]) for key, row in table.scan(view)}

    def find_product(_: str, wanted: str) -> Existing | None:
        found = [
            Existing(int(PRODUCTS.parts(key)[0]), row.name, ())
            for key, row in PRODUCTS.scan(view)
            if fold_name(wanted) in (fold_name(row.name), str(PRODUCTS.parts(key)[0]))
        ]
        return found[0] if len(found) == 1 else None

    currencies = [
        Currency(int(ASSETS.parts(key)[0]), row.symbol, row.decimals) for key, row in ASSETS.scan(view)
    ]
    return Coop(
        "sacco",
        tuple(currencies),
        share_price=next((row.par for _, row in CLASSES.scan(view)), 0),
        funds=number(FUNDS),
        share_classes=number(CLASSES),
        find_address=_parse_address,
        find_existing=find_product,
        list_existing=lambda _: tuple(f"{n} {name}" for name, n in number(PRODUCTS).items()),
    )


def _parse_address(text: str) -> Address:
    try:
        return parse_address(text)[1]
    except Rejected:
        raise ValueError(_("a full address: coop contacts")) from None


def describe_trial(trial: Trial, tr: Translator) -> str:
    """Say what all lines give, what stays, and what some members get."""
    terms, sums, money = trial.terms, trial.payout.summary.sums, trial.money
    heading = tr("{year}|members|amount|tax|as shares|paid", year=terms.year)
    totals = [
        [format_line(line.name), f"{one.rows:,}", *map(money, (one.gross, one.tax, one.kept, one.paid))]
        for line, one in zip(terms.lines, sums, strict=True)
    ]
    amounts = [(line.name, compute_amount(line, one)) for line, one in zip(terms.lines, sums, strict=True)]
    chosen = choose_examples(trial.payout)
    examples = [
        [
            tr("member {n}", n=row.member),
            *format_row(terms.lines[row.line - 1], row, sums[row.line - 1].points, trial.days, money, tr),
        ]
        for row in trial.payout.rows
        if row.member in chosen
    ]
    parts = (
        line_up([heading.split("|"), *totals], right=range(1, 6)),
        tr(describe_steps(trial.steps, amounts, money)),
        line_up(examples, right=(3, 5)),
        *[tr(note) for note in trial.notes],
        *(_describe_breach(one, tr) for one in trial.crossed),
    )
    return "\n".join(filter(None, parts))


def _describe_breach(one: Crossed, tr: Translator) -> str:
    return tr(
        "Paying it would breach the limit of {limit} on {name}, which would go from {now} to {then} (coopd "
        "indicators).",
        name=one.name,
        **{
            key: "-" if bp is None else tr(write_percent(bp))
            for key, bp in zip(("limit", "now", "then"), one[1:], strict=True)
        },
    )


def choose_examples(payout: Payout) -> set[int]:
    """Choose a few members, from the one who gets least to the one who gets most."""
    gets: dict[int, int] = {}
    for row in payout.rows:
        gets[row.member] = gets.get(row.member, 0) + row.gross
    ranked = list(
        {
            amount: member for member, amount in sorted(gets.items(), key=lambda one: (one[1], -one[0]))
        }.values()
    )
    return {ranked[(len(ranked) - 1) * step // (EXAMPLES - 1)] for step in range(EXAMPLES if ranked else 0)}


def trial_json(trial: Trial) -> dict[str, Any]:
    """Return root, sums and steps for programs."""
    return {
        **record_json(trial.payout.summary, HRP_MAIN),
        "steps": record_json(trial.steps, HRP_MAIN),
        "crossed": [one.name for one in trial.crossed],
        "notes": [one.render("en") for one in trial.notes],
    }
