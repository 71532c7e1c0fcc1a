"""`coopd export`: a report of a node's books in a form that other programs read; reads the database only."""

from collections.abc import Callable, Mapping
from contextlib import closing
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Annotated, Final

from cyclopts import Parameter

from node.backoffice.accounting.formats import REPORTS, Writer, Written
from node.backoffice.accounting.source import Options, open_source, refuse
from node.backoffice.register import UNKNOWN, identify_members, read_vault
from node.cli.export_options import choose_mark, list_cautions, parse_days, parse_format, save_export
from node.cli.operator.directory_vault import find_directory_vault, read_directory_names
from node.cli.operator.import_options import RegistrarOptions, open_registrar
from node.cli.operator.target_node import TargetNode, find_place
from node.cli.session import session, tr
from node.common.i18n.message import Message, Translator, _
from node.common.i18n.vocabulary import choose_vocabulary
from node.common.parsing import BadInput, fold_name
from node.store.journal import find_first_whole_day
from node.store.store import Store
from node.wallet.kyc_vault import Vault
from node.wallet.member_register import Entry
from protocol.contracts.members.records import Member
from protocol.types import Address

JOURNAL: Final = "journal"
_NO_OPTIONS: Final = Options()
_OPTIONS_OF_ONE: Final = {
    "account": "statement",
    "plan": "plan",
    "budget": "results",
    "post_closing": "trial-balance",
}
"""Options that one report alone reads."""


def export(
    form: Annotated[str, Parameter(name="FORMAT")],
    /,
    *,
    out: Path,
    report: str = "",
    from_day: str = "",
    to_day: str = "",
    year: int = 0,
    post_closing: bool = False,
    currency: str = "",
    account: str = "",
    plan: int = 0,
    budget: Path | None = None,
    settings: Path | None = None,
    names: bool = False,
    wallet: Path | None = None,
    key: Annotated[str | None, Parameter(name="--as")] = None,
    bom: bool = False,
    headings: bool = False,
) -> None:
    """Export the journal or another accounting report to a file, from a stopped or running node.

    Args:
        form: csv or xlsx; for the journal, ledger and trial balance also beancount and saf-t; for a statement
            also beancount, ofx and camt053.
        out: File to write.
        report: journal, ledger, trial-balance, results, balance-sheet, balances, dormant, loans, late-loans,
            guarantor-claims, tax, control-accounts, plan, posted-later or statement. Default: journal.
        from_day: First day, such as 2026-07-01.
        to_day: Last day.
        year: Business year, instead of the first and the last day.
        post_closing: Include the closing entries of --year in the trial balance.
        currency: Currency symbol. Default: the first currency, or all currencies for the journal.
        account: Account for a statement: an address, or ADDRESS/CLASS/SUB as in the journal.
        plan: Number of the distribution plan. Default: the declared plan, or else the latest.
        budget: File with the budgeted income, for the income statement.
        settings: File with the company details and standard accounts, for saf-t.
        names: Show members by name, from this node's member directory, or else the register on this machine.
        wallet: Directory of your keys, as used by `coop`. Default: the founder's, or else COOP_HOME.
        key: Name of the registrar's key, if there are several keys.
        bom: Begin the CSV with a byte order mark, which Excel needs to read it as UTF-8.
        headings: Give the income statement and the balance sheet headings and named totals.
    """
    place = find_place()
    config = place.configs[0]
    choose_vocabulary(config.chinese_words)
    find_name = _choose_names(place, RegistrarOptions(wallet, key)) if names else None
    options = Options(config.home, currency, find_name, account, plan, budget, settings, year, post_closing)
    options = replace(options, headings=headings, vault=find_directory_vault(config) if names else None)
    export_books(config.store_path, form, out, from_day, to_day, report, options, bom=bom)


def export_books(
    store_path: Path,
    form: str,
    out: Path,
    from_day: str,
    to_day: str,
    report: str = "",
    options: Options = _NO_OPTIONS,
    *,
    bom: bool = False,
) -> None:
    """Write a report to a file.

    Raises:
        OperationError: what was asked cannot be read or told; those of the store and of the file.
    """
    form = parse_format(form, REPORTS[_parse_report(report)])
    mark = choose_mark(form, bom=bom)
    with closing(Store.open(store_path, readonly=True)) as store:
        first_day = find_first_whole_day(store)
        content, rows = write_books(store, form, from_day, to_day, report, options)
    save_export(out, content, mark)
    if report:
        lines = [tr("{rows:,} entries written to {file}", "export", rows=rows, file=out)]
    else:
        lines = [tr("{rows:,} entries written to {file}", "export: export books", rows=rows, file=out)]
    if first_day:
        lines.append(tr("This node has the books from {day} onwards.", day=first_day))
    lines += map(tr, list_cautions(form))
    if form == "saft" and options.settings is None:
        lines.append(
            tr(
                "The file uses Norway's standard accounts, and has no registration number or contact details "
                "for the co-op. To set them, add: --settings FILE"
            )
        )
    session.terminal.show(
        {"rows": rows, "file": str(out), "completeFrom": first_day or None}, "\n".join(lines)
    )


def write_books(
    store: Store,
    form: str,
    from_day: str = "",
    to_day: str = "",
    report: str = "",
    options: Options = _NO_OPTIONS,
) -> Written:
    """Write a report in a form; without a name the journal."""
    _check_year(options, has_days=bool(from_day or to_day))
    write, days = _find_writer(form, _parse_report(report), options), partial(parse_days, from_day, to_day)
    with open_source(store, Translator(session.terminal.language), days, options) as source:
        return write(source)


def _check_year(options: Options, *, has_days: bool) -> None:
    if options.year and has_days:
        raise _misused(
            _("--year already sets the first and the last day."),
            _("omit --from-day and --to-day, or omit --year"),
        )
    if options.post_closing and not options.year:
        raise _misused(
            _("--post-closing needs a business year."),
            _("add --year, as in --year 2026"),
        )


def _parse_report(text: str) -> str:
    name = "-".join(fold_name(text).replace("_", " ").split()).removeprefix("general-") or JOURNAL
    if name not in REPORTS:
        raise _misused(
            _("there is no report {text!r}.", text=text[:20]),
            _("use {names}", names=", ".join(REPORTS)),
        )
    return name


def _find_writer(typed: str, report: str, options: Options) -> Writer:
    form = parse_format(typed, REPORTS[report])
    needed = {name: f"--report {one}" for name, one in _OPTIONS_OF_ONE.items() if one != report}
    for name, what in (needed if form == "saft" else needed | {"settings": "saf-t"}).items():
        if getattr(options, name):
            raise _misused(
                _("--{name} applies only to {what}.", name=name.replace("_", "-"), what=what),
                _("omit it, or export {what}", what=what),
            )
    return REPORTS[report][form]


def _misused(why: Message, do: Message) -> BadInput:
    return BadInput("cli.usage", _("Nothing was exported."), why, do)


def _choose_names(place: TargetNode, registrar: RegistrarOptions) -> Callable[[Member], str]:
    """Open this node's directory, and a registrar's vault if that is asked for or the directory is empty."""
    names = read_directory_names(place.configs[0]) if registrar == RegistrarOptions() else {}
    return open_names(None if names else open_registrar(place, registrar).vault, names)


def open_names(vault: Vault | None, directory: Mapping[Address, str]) -> Callable[[Member], str]:
    """Return what finds the name of a member; one that is not there, or is erased, is empty.

    Raises:
        OperationError: export.no_register; those of the vault.
    """
    if vault is not None and not vault.commitments():
        raise refuse(
            "export.no_register",
            _("this key has no member register on this machine."),
            _("omit --names, or specify the registrar's wallet and key: --wallet DIR --as NAME"),
        )

    entries = {account: Entry(name, "") for account, name in directory.items()}

    def in_register(commitments: list[bytes]) -> list[Entry]:
        return [(vault and read_vault(vault, one)) or UNKNOWN for one in commitments]

    return lambda one: identify_members([(one.account, one.kyc_commit)], entries.get, in_register)[0].name
