"""The options of `coopd export`; the work is in `export.py`, which is loaded when it runs."""

from pathlib import Path
from typing import Annotated

from cyclopts import Parameter

from node.common.i18n.vocabulary import choose_vocabulary


def export(
    form: str,
    /,
    *,
    out: Path,
    report: str = "",
    from_day: str = "",
    to_day: str = "",
    currency: str = "",
    account: str = "",
    plan: int = 0,
    budget: Path | None = None,
    settings: Path | None = None,
    names: bool = False,
    wallet: Path | None = None,
    key: Annotated[str | None, Parameter(name="--as")] = None,
) -> None:
    """Export the journal or another accounting report to a file, from a stopped or running node.

    Args:
        form: csv or xlsx; for the first three reports also beancount and saf-t; for a statement also
            beancount, ofx and camt053.
        out: File to write.
        report: journal, ledger, trial-balance, results, balance-sheet, balances, late-loans, tax, plan or
            statement. Default: journal.
        from_day: First day, such as 2026-07-01.
        to_day: Last day.
        currency: Currency symbol. Default: the first currency, or all currencies for the journal.
        account: Account for a statement: an address, or ADDRESS/CLASS/SUB as in the journal.
        plan: Number of the distribution plan. Default: the declared plan, or else the latest.
        budget: File with the budgeted income, for the income statement.
        settings: File with the company details and standard accounts, for saf-t.
        names: Show members by name, from the register on this machine.
        wallet: Directory of your keys, as used by `coop`. Default: the founder's, or else COOP_HOME.
        key: Name of the registrar's key, if there are several keys.
    """
    from node.backoffice.accounting.source import Options
    from node.backoffice.importer.connection import RegistrarOptions, open_registrar
    from node.cli.operator.export import export_books, open_names
    from node.cli.operator.target_node import find_place

    place = find_place()
    config = place.configs[0]
    choose_vocabulary(config.chinese_words)
    find_name = open_names(open_registrar(place, RegistrarOptions(wallet, key)).vault) if names else None
    options = Options(config.home, currency, find_name, account, plan, budget, settings)
    export_books(config.store_path, form, out, from_day, to_day, report, options)
