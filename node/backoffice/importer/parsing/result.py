"""The result of reading a folder."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import NamedTuple

from node.backoffice.importer.parsing.findings import Finding, Question
from node.backoffice.importer.source_data import (
    ImportOptions,
    OldAccount,
    OldBudgetLine,
    OldLoan,
    OldMember,
    SourceData,
)
from node.common.spreadsheets.cell_refs import CellRef


class Outcome(StrEnum):
    """Whether books can be made."""

    READY = "ready"
    QUESTIONS = "questions"
    REFUSED = "refused"


class Control(NamedTuple):
    """A control total: what the rows sum to, against the accounts of its class. Both count as positive."""

    of: str
    ledger_class: int
    rows: int
    books: int
    accounts: tuple[str, ...]


class TableRead(NamedTuple):
    """A table that was read; encoding and separator are those of a text file."""

    place: CellRef
    kind: str
    heading_row: int
    rows: int
    encoding: str = ""
    separator: str = ""


@dataclass(frozen=True, slots=True)
class ParseResult:
    """All that was found in a folder. Members, loans and accounts are provisional until it is ready.

    Args:
        only: the one kind that was read, without control totals.
        answered: the questions that answers.toml settled.
        totals: what the rows sum to, by the names of the control totals.
        optional: open questions that do not hold up the books.
    """

    given: ImportOptions
    only: str | None = None
    tables: tuple[TableRead, ...] = ()
    questions: tuple[Question, ...] = ()
    answered: tuple[Question, ...] = ()
    problems: tuple[Finding, ...] = ()
    notes: tuple[Finding, ...] = ()
    skipped: tuple[Finding, ...] = ()
    controls: tuple[Control, ...] = ()
    members: tuple[OldMember, ...] = ()
    loans: tuple[OldLoan, ...] = ()
    accounts: tuple[OldAccount, ...] = ()
    budget_lines: tuple[OldBudgetLine, ...] = ()
    totals: Mapping[str, int] = field(default_factory=dict)
    optional: tuple[Question, ...] = ()
    has_set_off: bool = False

    @property
    def outcome(self) -> Outcome:
        """Return whether books can be made."""
        return Outcome.REFUSED if self.problems else Outcome.QUESTIONS if self.questions else Outcome.READY

    @property
    def books(self) -> SourceData | None:
        """Return the books, once all kinds were read and nothing is open."""
        if self.outcome is not Outcome.READY or self.only:
            return None
        return SourceData(
            self.given, self.members, self.loans, self.accounts, self.budget_lines, self.has_set_off
        )
