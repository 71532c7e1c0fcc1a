"""`coopd import reconcile`: reconcile a day's export of the previous system with the chain."""

from contextlib import closing
from dataclasses import replace
from pathlib import Path
from typing import Annotated

from cyclopts import Parameter

from node.backoffice.importer.opening_balances import read_book
from node.backoffice.importer.options import GivenOptions
from node.backoffice.importer.parsing.reader import read_books
from node.backoffice.importer.reconcile.comparison import Remarks, compare_day
from node.backoffice.importer.reconcile.day_end import find_today
from node.backoffice.importer.reconcile.day_report import (
    Report,
    describe_head,
    list_remarks,
    list_rows,
    write_json,
)
from node.backoffice.importer.reconcile.export_folder import copy_answers, find_export_day
from node.cli.operator.import_options import find_given
from node.cli.operator.target_node import find_place
from node.cli.session import session
from node.common.failure import Exit
from node.common.i18n.columns import line_up
from node.common.i18n.vocabulary import choose_vocabulary
from node.store.store import Store

Words = Annotated[tuple[str, ...], Parameter(negative=())]


def compare(
    folder: Path,
    /,
    *,
    export: Path | None = None,
    day: str = "",
    accept: Words = (),
    accept_up_to: str = "",
    by: str = "",
    reason: str = "",
    same: Words = (),
) -> int:
    """Reconcile tonight's export with the chain, and show when the previous system can be retired. No money
    moves.

    The exit code is 0 if the day reconciles, and 1 if a difference is unresolved or the export has errors.

    Args:
        folder: Directory from which the records were imported; it stores the answers and the reconciled days.
        export: Directory with tonight's files. Default: FOLDER, where they have replaced the earlier files.
        day: Date of the export. Default: the date in its files, or else today.
        accept: Difference to accept: a member or loan number, cash or bank; `LN7:interest` selects a single
            line.
        accept_up_to: Accept every difference up to this amount.
        by: Name of the person who accepts the difference.
        reason: Reason for accepting the difference. The acceptance lapses if the difference grows.
        same: Match a new member whose numbers differ between the systems, such as M-0051=53; the match is
            saved.
    """
    place, export = find_place(), export or folder
    config, book = place.configs[0], read_book(folder, place.genesis)
    choose_vocabulary(config.chinese_words)
    with closing(Store.open(config.store_path, readonly=True)) as store:
        of_day = find_export_day(export, day, find_today(store))
        copy_answers(folder, export)
        given = replace(find_given(export, GivenOptions(str(of_day), book.symbol)), cards=())
        remarks = Remarks(accept, accept_up_to, by, reason, same)
        report = compare_day(store, folder, book, read_books(export, given), remarks, config.home)
    session.terminal.show(write_json(report, session.terminal.language), lambda: _describe(report, export))
    return Exit.OK if report.summary.is_clean else Exit.REFUSED


def _describe(report: Report, export: Path) -> str:
    translate = session.terminal.translate
    table = line_up([list(map(translate, row)) for row in list_rows(report)], right=(3, 5))
    rows = [f"  {row}" for row in table.splitlines()]
    return "\n".join([translate(describe_head(report)), *rows, *map(translate, list_remarks(report, export))])
