"""Compare one day: read the chain, apply what people say, keep the day, and judge the run."""

from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from node.backoffice.importer.opening_balances import OpeningBook, find_opening_folder
from node.backoffice.importer.parsing.result import ParseResult
from node.backoffice.importer.reconcile.balances import (
    Balances,
    add_early_interest,
    collect_chain,
    collect_old,
    find_crediting,
)
from node.backoffice.importer.reconcile.day_end import NOT_COMPARED, find_today, open_day_end
from node.backoffice.importer.reconcile.day_report import Report
from node.backoffice.importer.reconcile.differences import Difference, Numbers, list_differences, sum_totals
from node.backoffice.importer.reconcile.exit_criteria import (
    Acceptance,
    ComparedDay,
    compute_verdict,
    follow_days,
    list_skipped,
)
from node.backoffice.importer.reconcile.run_log import RunLog
from node.common.errors import OperationError
from node.common.i18n.message import Message, _
from node.common.parsing import BadInput, fold_name, normalise, parse_amount
from node.common.spreadsheets.cell_refs import printable
from node.store.store import Store
from protocol.contracts import opening
from protocol.vm.view import View


class Remarks(NamedTuple):
    """What people say with a comparison, as they typed it.

    Args:
        accept: numbers or items, or `NUMBER:ITEM`.
        same: `OLD=NEW`, of members.
    """

    accept: Sequence[str] = ()
    accept_up_to: str = ""
    by: str = ""
    reason: str = ""
    same: Sequence[str] = ()


def compare_day(
    store: Store, folder: Path, book: OpeningBook, reading: ParseResult, remarks: Remarks, scratch: Path
) -> Report:
    """Compare an export, whose day is `reading.given.cut_over`; a refusal leaves the run as it was.

    Args:
        scratch: see `open_day_end`.

    Raises:
        OperationError: compare.*, cli.usage.
    """
    day, log = reading.given.cut_over, RunLog(find_opening_folder(folder, store.genesis()))
    old = collect_old(reading.given, reading.members, reading.loans, reading.accounts)
    if not (old.members or old.loans):
        raise _empty(reading)
    with open_day_end(store, day, scratch) as state:
        view = View(state)
        if not _is_loaded(view, book):
            raise _not_loaded(reading)
        chain, crediting = collect_chain(view, book.asset, day), find_crediting(view, book.asset)
        credited_early = add_early_interest(view, book.asset, day, old, chain)
    loaded = {one.old_number: one.number for one in book.members}
    same = _read_same(remarks.same, log.load_same_members(), loaded, old, chain)
    known = Numbers(loaded | same, {one.old_number: one.number for one in book.loans})
    differences, before = list_differences(old, chain, known), log.load_day(day)
    acceptances = [*(before.acceptances if before else ()), *_accept(remarks, differences, book)]
    faults = [*reading.problems, *reading.questions]
    if remarks.same:
        log.save_same_members(same)
    log.save_day(ComparedDay(day, differences, sum_totals(old, chain), len(faults), crediting, acceptances))
    days = []
    for summary, followed in follow_days(log.walk_days()):
        days.append(summary)
        if summary.day == day:
            number, lines = len(days), followed
    log.save_csv(days, book.decimals)
    return Report(
        number,
        days[number - 1],
        lines,
        faults,
        has_cash=bool(old.cash),
        credited_early=credited_early,
        is_repeated=before is not None,
        is_over=day < find_today(store),
        skipped=list_skipped(days),
        verdict=compute_verdict(days),
        decimals=book.decimals,
        csv_file=str(log.csv_path),
    )


def _is_loaded(view: View, book: OpeningBook) -> bool:
    finished = (book.compute_root(), opening.BookState.FINISHED)
    return any((one.root, one.state) == finished for _, one in opening.BOOKS.scan(view))


def _accept(remarks: Remarks, differences: list[Difference], book: OpeningBook) -> list[Acceptance]:
    chosen = []
    for typed in remarks.accept:
        wanted = fold_name(typed)
        named = [one for one in differences if wanted in _list_names(one)]
        if not named:
            raise _unclear(_("{typed!r} has no difference on this day.", typed=typed))
        if len({one.holder for one in named}) > 1:
            raise _unclear(
                _(
                    "{typed!r} is both a member and a loan; add the item, as in {typed}:{item}.",
                    typed=typed,
                    item=named[-1].item,
                )
            )
        chosen += named
    if remarks.accept_up_to:
        most = parse_amount(remarks.accept_up_to, book.decimals, book.symbol)
        chosen += [one for one in differences if abs(one.amount) <= most and None not in (one.old, one.chain)]
    by, reason = normalise(printable(remarks.by)), printable(remarks.reason).strip()
    if (remarks.accept or remarks.accept_up_to) and not (by and reason):
        raise _unclear(_("accepting a difference requires --by and --reason."))
    return [Acceptance(one, by, reason) for one in chosen]


def _list_names(one: Difference) -> list[str]:
    """List what names a difference after --accept."""
    if not one.number:
        return [one.item]
    names = [one.number, *[f"{one.number}:{part}" for part in (one.item, one.product) if part]]
    return list(map(fold_name, names))


def _read_same(
    typed: Sequence[str],
    kept: dict[str, int],
    loaded: dict[str, int],
    old: Balances[str],
    chain: Balances[int],
) -> dict[str, int]:
    """Add typed pairs to those that are kept; a new pair replaces one that has either number."""
    new_here = {str(number): number for number in chain.members.keys() - loaded.values()}
    for pair in typed:
        number, __, on_chain = (part.strip().removeprefix("#") for part in pair.rpartition("="))
        if number not in old.members or number in loaded or on_chain not in new_here:
            raise _unclear(
                _(
                    "{pair!r} is not of the form OLD=NEW, with the two numbers of a member who is new in "
                    "both systems.",
                    pair=pair,
                )
            )
        kept = {one: other for one, other in kept.items() if other != new_here[on_chain]}
        kept[number] = new_here[on_chain]
    return kept


def _unclear(why: Message) -> BadInput:
    do = _("see: coopd import reconcile --help")
    return BadInput("cli.usage", NOT_COMPARED, why, do)


def _empty(reading: ParseResult) -> OperationError:
    return OperationError(
        "compare.empty",
        NOT_COMPARED,
        _("no members or loans for {day} could be read from the export.", day=reading.given.cut_over),
        _("check the folder and --day; to list the causes, run: coopd import check"),
    )


def _not_loaded(reading: ParseResult) -> OperationError:
    return OperationError(
        "compare.not_loaded",
        NOT_COMPARED,
        _(
            "the opening balances had not been fully imported by the end of {day}.",
            day=reading.given.cut_over,
        ),
        _("reconcile the export of a day after the import, which is done with: coopd import load"),
    )
