"""What the preview of a plan says when part of its year was kept in the previous system."""

from typing import Final

from node.backoffice.surplus.balances import Year
from node.common.i18n.message import Message, _
from node.common.journal.memo_text import format_line
from node.common.journal.postings import format_day
from protocol.contracts.opening import BOOKS
from protocol.contracts.surplus.records import Source, Terms
from protocol.vm.view import View

_WHOLE_YEAR: Final = _(
    "{line}: the balances imported as of {day} count from the start of the year, or from the day of joining "
    "if that is later."
)
_PARTIAL: Final = _(
    "{line} covers only part of the year, because nothing before the import of {day} is counted. To cover "
    "the whole year, record each member's patronage from a file."
)


def list_import_notes(view: View, terms: Terms, year: Year) -> list[Message]:
    """Say for each line how it treats the time before an import; nothing in a year without one."""
    books = [book for __, book in BOOKS.scan(view) if book.asset == terms.asset and book.done]
    days = [book.day for book in books if year.first_day <= book.day <= year.last_day]
    whole = (Source.SHARES, Source.SAVINGS) if year.is_dated else ()
    return [
        (_WHOLE_YEAR if line.points.source in whole else _PARTIAL)(
            line=format_line(line.name), day=format_day(day)
        )
        for day in sorted(set(days))
        for line in terms.lines
        if line.points.source != Source.NOTED
    ]
