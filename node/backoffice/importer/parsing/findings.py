"""What a reading has to say: questions, problems, notes and skipped rows, each with its place.

A `text` holds no name and no content of a cell. Those stand in `shown`, which private output leaves out.
"""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from node.common.i18n.message import Message, _, join_messages, verbatim
from node.common.spreadsheets.cell_refs import CellRef, printable

Answer = str | int | dict[str, int]
"""A choice, or amounts in minor units by name."""


@dataclass(frozen=True, slots=True)
class Finding:
    """A problem, a note, or something skipped.

    Args:
        code: stable name, such as `cell.number`; of something skipped, the reason.
        shown: what stands in the file.
        facts: further keys of the JSON form.
    """

    code: str
    place: CellRef
    text: Message
    shown: str = ""
    facts: Mapping[str, object] = field(default_factory=dict)

    def describe(self, *, private: bool = False) -> Message:
        """Return place, content and text as one line."""
        shown = "" if private or not self.shown else f'"{printable(self.shown)}"'
        where = join_messages(filter(None, (self.place.describe(), shown)), " ")
        return join_messages(filter(None, (where, self.text)), _(": ", "separator"))


class Choice(NamedTuple):
    """An answer that can be given, with its meaning; `shown` may hold a name."""

    value: str
    text: Message = verbatim("")
    shown: str = ""


@dataclass(frozen=True, slots=True)
class Question(Finding):
    """What the files leave open.

    Args:
        id: its key in answers.toml, made of code and place.
        subject: digest of what is asked about; it stays when rows move or files get another name.
        amounts: where amounts are asked for: their names, with what the files suggest. The choice `confirm`
            takes them as they are.
        others: answers that count too, and are too many to be listed: numbers of members.
        answer: of a question that is settled.
    """

    id: str = ""
    subject: str = ""
    choices: tuple[Choice, ...] = ()
    amounts: Mapping[str, int] = field(default_factory=dict)
    others: Collection[str] = field(default=(), repr=False, compare=False)
    answer: Answer | None = None

    def with_answer(self, answer: Answer) -> "Question":
        """Return the question as settled."""
        return replace(self, answer=answer)
