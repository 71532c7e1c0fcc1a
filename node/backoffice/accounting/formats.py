"""The reports by name, each with the forms that it has."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from typing import Final, NamedTuple, TypeAlias

from node.backoffice.accounting import (
    class_sums,
    control_accounts,
    dormant_list,
    guarantor_claims,
    journals,
    loan_lists,
    member_lists,
    posted_later,
    saft,
    tax_list,
    year_results,
)
from node.backoffice.accounting.business_years import load_trial_balance
from node.backoffice.accounting.class_sums import ClassRow
from node.backoffice.accounting.source import Source, date_of
from node.client.exports import beancount, csv, formats
from node.client.exports.report_table import Cell, Table, tabulate_account, tabulate_journal


class Written(NamedTuple):
    """A report in one form, and how many rows or movements it has."""

    content: str | bytes
    rows: int


Writer: TypeAlias = Callable[[Source], Written]


def write_table(tabulate: Callable[[Source], Table], form: str, source: Source) -> Written:
    """Write a table as csv or xlsx."""
    table, count = tabulate(source), 0

    def walk_rows() -> Iterator[Sequence[Cell]]:
        nonlocal count
        for row in table.rows:
            count += 1
            yield row

    counted, tr = replace(table, rows=walk_rows()), source.place.tr
    if form == "csv":
        return Written(csv.format_table(counted), count)
    from node.client.exports import xlsx  # openpyxl takes longer to load than most reports to write

    about: list[tuple[str, Cell]] = [(tr("currency"), source.place.asset(source.asset).symbol)]
    about += [] if source.days.first is None else [(tr("first day"), date_of(source.days.first))]
    about += [(tr("last day"), date_of(source.last_day))]
    about += posted_later.list_remarks(source) if table.is_by_posting_day else []
    return Written(xlsx.write_table(counted, source.place, about), count)


def _as_tables(tabulate: Callable[[Source], Table]) -> dict[str, Writer]:
    return {form: partial(write_table, tabulate, form) for form in ("csv", "xlsx")}


def _tabulate_journal(source: Source) -> Table:
    return tabulate_journal(journals.load_entries(source), journals.name_owners(source))


def _tabulate_statement(source: Source) -> Table:
    return tabulate_account(journals.load_statement(source), journals.name_owners(source))


def _write_beancount(source: Source) -> Written:
    journal, place = journals.load_journal(source), journals.name_owners(source)
    text = beancount.format_journal(journal.moves, place, journal.openings, journal.closings, source.days)
    return Written(text, len(journal.moves))


def _write_statement(form: str, source: Source) -> Written:
    export = journals.load_statement(source)
    return Written(formats.FORMS[form](export, journals.name_owners(source)), len(export.postings))


def _write_trial_balance(write: Callable[[Source, list[ClassRow]], str], source: Source) -> Written:
    classes = load_trial_balance(source)
    return Written(write(source, classes), len(classes))


def _write_saft(source: Source) -> Written:
    """Write all entries with the balances that they add up to, so that the two agree."""
    return Written(*saft.format_saft(source, class_sums.sum_adjusted(source), journals.load_entries(source)))


_OF_ALL_POSTINGS: Final[dict[str, Writer]] = {
    "beancount": _write_beancount,
    "saft": _write_saft,
}
TABLES: Final[dict[str, Callable[[Source], Table]]] = {
    "journal": _tabulate_journal,
    "ledger": journals.tabulate_ledger,
    "trial-balance": lambda source: class_sums.tabulate_trial_balance(source, load_trial_balance(source)),
    "results": year_results.tabulate_results,
    "balance-sheet": year_results.tabulate_balance_sheet,
    "posted-later": posted_later.tabulate_posted_later,
    "balances": member_lists.tabulate_balances,
    "dormant": dormant_list.tabulate_dormant,
    "guarantor-claims": guarantor_claims.tabulate_guarantor_claims,
    "loans": loan_lists.tabulate_loan_book,
    "late-loans": loan_lists.tabulate_late_loans,
    "tax": tax_list.tabulate_tax,
    "control-accounts": control_accounts.tabulate_control_accounts,
    "plan": member_lists.tabulate_plan,
    "statement": _tabulate_statement,
}
_OTHER_FORMS: Final[dict[str, dict[str, Writer]]] = {
    "journal": _OF_ALL_POSTINGS,
    "ledger": _OF_ALL_POSTINGS,
    "trial-balance": {
        "beancount": partial(_write_trial_balance, class_sums.format_beancount),
        "saft": partial(_write_trial_balance, lambda source, classes: saft.format_saft(source, classes)[0]),
    },
    "statement": {
        form: partial(_write_statement, form) for form in formats.FORMS if form not in ("csv", "xlsx")
    },
}
REPORTS: Final = {name: _as_tables(TABLES[name]) | _OTHER_FORMS.get(name, {}) for name in TABLES}
