"""`coopd import build` and `coopd import load`: build the opening balances and submit them."""

import shlex
from functools import partial
from pathlib import Path
from typing import Annotated, Any, Final

from cyclopts import Parameter

from node.backoffice.importer.build import make_book
from node.backoffice.importer.connection import Gateways
from node.backoffice.importer.decision import Proposal, begin_as_board, needs_decision, prepare_decision
from node.backoffice.importer.dry_run import Trial, try_book
from node.backoffice.importer.opening_balances import OpeningBook, read_book
from node.backoffice.importer.opening_summary import describe_book, summarize
from node.backoffice.importer.options import GivenOptions
from node.backoffice.importer.parsing.reader import read_books
from node.backoffice.importer.people import fill_directory
from node.backoffice.importer.ports import Step
from node.backoffice.importer.submit import load_book
from node.cli.operator.import_options import (
    Given,
    RegistrarOptions,
    find_board,
    find_founding,
    find_given,
    open_chain,
    open_registrar,
)
from node.cli.operator.target_node import find_place
from node.cli.session import session
from node.client.board import BoardSigner
from node.common.amounts import format_amount
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.progress import report

STEPS: Final = {
    "members": _("members: {done:,} of {total:,}"),
    "register": _("register: {done:,} of {total:,}"),
    "trial": _("dry run on a copy: {done:,} of {total:,}"),
    "parts": _("parts imported: {done:,} of {total:,}"),
    "directory": _("member directory: {done:,} of {total:,}"),
}
BEGIN_AS_BOARD: Final = _(
    "Import these records on behalf of the board? Afterwards they can only be corrected by journal entries."
)


def make(
    folder: Path,
    /,
    *,
    given: Given = None,
    registrar: RegistrarOptions | None = None,
    founding: Path | None = None,
    again: bool = False,
) -> None:
    """Build the opening balances, member numbers, activation codes and register. Nothing is sent.

    Args:
        folder: Directory with the existing records.
        given: What is known ahead of the files.
        registrar: Whose key seals register and codes.
        founding: Directory with founding.toml and the key cards, for a node that took no part in the
            founding.
        again: Replace opening balances that were already proposed, or for which activation letters were
            printed.
    """
    place = find_place()
    books = read_books(folder, find_given(folder, given or GivenOptions())).books
    if books is None:
        raise Failure(
            _("The opening balances were not built."),
            _("the files have unanswered questions or unresolved problems."),
            _("to list them, run: coopd import check {folder}", folder=_quote(folder)),
            "books.not_ready",
        )
    book = make_book(
        folder,
        books,
        open_chain(place),
        open_registrar(place, registrar or RegistrarOptions()),
        founding=founding or find_founding(place),
        again=again,
        progress=_show_progress,
    )
    then = _(
        "The opening balances have been prepared; nothing was sent. Next: coopd import load {folder}",
        folder=_quote(folder),
    )
    _show(summarize(book), [*describe_book(book), then])


def load(
    folder: Path,
    /,
    *,
    registrar: RegistrarOptions | None = None,
    board: Path | None = None,
    gateway: Annotated[tuple[str, ...], Parameter(negative=())] = (),
    dry_run: bool = False,
) -> int:
    """Load the opening balances onto the chain; if interrupted, run the command again.

    The import is simulated on a copy before it starts. Exit code 5 means that the board or the members must
    decide first.

    Args:
        folder: Directory with the existing records.
        registrar: Whose key sends the parts; any account may, but only the registrar fills the directory.
        board: Directory of the board's keys.
        gateway: URL of another operator's gateway, used if this node fails; may be repeated.
        dry_run: Simulate the whole import on a copy of this node's state, without signing or sending
            anything.
    """
    place = find_place()
    book, sender = read_book(folder, place.genesis), open_registrar(place, registrar or RegistrarOptions())
    chain = open_chain(place, gateway)
    if dry_run:
        _show_trial(book, try_book(chain, book, sender.address, _show_progress))
        return Exit.OK
    if needs_decision(chain, book):
        own_board = partial(find_board, board or place.board, is_named=board is not None)
        decision = prepare_decision(folder, chain, book, sender.address, own_board, _show_progress)
        if isinstance(decision, Proposal):
            _show_proposal(folder, book, decision)
            return Exit.MORE_SIGNATURES
        _begin(chain, book, decision)
    load_book(chain, book, sender, _show_progress)
    lines, facts = [describe_book(book)[0]], dict[str, Any]()
    if entered := fill_directory(folder, chain, book, sender, _show_progress):
        facts["directory"] = entered._asdict()
        text = _(
            "Members entered into the directory: {entered:,}. Already there, or with a closed account: "
            "{skipped:,}."
        )
        lines.append(text(**entered._asdict()))
    then = _(
        "The records have been imported, and all totals agree. Next: coopd import letters {folder} --out DIR",
        folder=_quote(folder),
    )
    _show({"state": "finished", **summarize(book), **facts}, [*lines, then])
    return Exit.OK


def _begin(chain: Gateways, book: OpeningBook, council: BoardSigner) -> None:
    terminal = session.terminal
    terminal.note("\n".join(map(terminal.translate, describe_book(book))))
    terminal.confirm(BEGIN_AS_BOARD)
    begin_as_board(chain, book, council)


def _show_proposal(folder: Path, book: OpeningBook, proposal: Proposal) -> None:
    program, command, who, by_board = proposal
    then = _("Then run: coopd import load {folder}", folder=_quote(folder))
    waits = {
        "state": "waits",
        "decidedBy": "board" if by_board else "members",
        "program": program,
        "command": command,
    }
    _show(waits | summarize(book), [*describe_book(book), who, then])


def _show_trial(book: OpeningBook, trial: Trial) -> None:
    rows = [
        f"  {ledger_class}  {format_amount(balance, book.decimals):>22}"
        for ledger_class, balance in trial.balances.items()
        if balance
    ]
    head = _(
        "The dry run succeeded; nothing was sent. Today's balances, by general ledger account, would be:"
    )
    balances = {str(ledger_class): balance for ledger_class, balance in trial.balances.items()}
    value = {"state": "tried", "gas": trial.gas, "balances": balances, **summarize(book)}
    _show(value, [*describe_book(book), head, *rows])


def _show_progress(step: Step, done: int, total: int) -> None:
    report(STEPS[step], done, total)


def _show(value: dict[str, Any], lines: list[Any]) -> None:
    session.terminal.show(value, "\n".join(map(session.terminal.translate, lines)))


def _quote(path: Path) -> str:
    return shlex.quote(str(path))
