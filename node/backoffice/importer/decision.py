"""Who must approve an import before it starts: the board, or the members once the co-op has any."""

import shlex
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

from node.backoffice.importer.connection import Gateways
from node.backoffice.importer.dry_run import try_book
from node.backoffice.importer.opening_balances import OpeningBook, write_decision
from node.backoffice.importer.ports import Chain, Progress
from node.backoffice.importer.submit import Stage, find_state, format_call, make_begin
from node.client.board import BoardSigner, submit_as_board
from node.client.client import trust_gateway
from node.common.i18n.message import Message, _
from protocol.types import Address


class Proposal(NamedTuple):
    """The call that begins a book, the command that proposes it, and who must type that."""

    program: str
    command: str
    text: Message
    by_board: bool


def needs_decision(chain: Chain, book: OpeningBook) -> bool:
    """Return whether an import must be started or resumed before its parts can be sent."""
    return find_state(chain, book).stage in (Stage.NOT_BEGUN, Stage.STOPPED)


def prepare_decision(
    folder: Path,
    chain: Chain,
    book: OpeningBook,
    sender: Address,
    find_board: Callable[[], BoardSigner | None],
    progress: Progress,
) -> BoardSigner | Proposal:
    """Simulate an import, and return the board if it can start it here, or else a proposal for others.

    Args:
        find_board: returns the board if enough of its keys are here; called only if the board may decide.
    """
    is_first = try_book(chain, book, sender, progress).is_first
    board = find_board() if is_first else None
    return board or _write_proposal(folder, chain, book, by_board=is_first)


def begin_as_board(chain: Gateways, book: OpeningBook, board: BoardSigner) -> None:
    """Start or resume an import with the board's keys."""
    submit_as_board(trust_gateway(chain.find_client(), chain.genesis), board, make_begin(chain, book))


def _write_proposal(folder: Path, chain: Chain, book: OpeningBook, *, by_board: bool) -> Proposal:
    """Write the call that the board or the members must decide into the folder."""
    program = format_call(make_begin(chain, book))
    typed = f'"$(cat {shlex.quote(str(write_decision(folder, chain.genesis, program)))})"'
    if by_board:
        command = f"coop multisig propose board {typed}"
        who = _(
            "The dry run succeeded. The board must start the import, but its keys are not on this machine. "
            "Unless this is already under way, one board member should run\n  {command}\nand the others: "
            "coop multisig approve NUMBER",
            command=command,
        )
    else:
        command = f'coop propose books "Books of {book.cut_over}" {typed}'
        who = _(
            "The dry run succeeded. The co-op already has members, so they must vote on the import. Unless "
            "this is already under way, a member should run\n  {command}\nThe vote must take effect within "
            "31 days of the cut-over.",
            command=command,
        )
    return Proposal(program, command, who, by_board)
