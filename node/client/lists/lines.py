"""A line of a payment list, and the error that names all lines that cannot be paid."""

from collections.abc import Callable, Iterable, Sequence
from typing import Final, Literal, NamedTuple, TypeAlias

from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _, join_messages
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.spreadsheets.cell_refs import printable, quote
from protocol.types import Address

MEMBERS_ASKED_MAX: Final = 1_000
"""Member numbers whose addresses one call asks for, or whose names it compares."""

CheckNames: TypeAlias = Callable[[list[tuple[int, str]]], Sequence[Literal[True] | Message | None]]
"""Compares member numbers and names with the directory: each agrees, is a problem, or cannot be checked."""


def say_other_name(member: int, name: str, written: str) -> Message:
    """Return the problem of a row whose name is not that of its member number."""
    why = _("member {member} is {name}, but the row says {written}")
    return why(member=member, name=printable(name), written=quote(written))


class Line(NamedTuple):
    """One payment, in minor units, with its row in the file or its place in the list, counted from 1."""

    row: int
    payee: Address
    amount: int


class BadRows(Failure):
    """Some rows of a payment list cannot be paid, so nothing was signed.

    Attributes:
        rows: The number of each bad row with the reason, in ascending order.
    """

    def __init__(self, rows: Iterable[tuple[int, Message]]) -> None:
        self.rows = sorted(rows, key=lambda one: one[0])
        lines = [_("row {row}: {why}", row=row, why=why) for row, why in self.rows]
        do = _("correct or remove these rows, then run the command again")
        super().__init__(NOTHING_SIGNED, join_messages(lines, "\n"), do, "list.bad_rows", Exit.USAGE)
