"""A report as rows and columns, which CSV and xlsx both write; the tables of a statement and of a journal.

*Rule*: programs count columns, so a new one goes to the end.
"""

import datetime
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Final, Literal, NamedTuple, TypeAlias

from node.client.exports.descriptions import describe, describe_memo, name_other_party, name_party
from node.common.i18n.message import Message, _
from node.common.journal.model import AccountExport, ExportContext, format_amount, format_ref
from node.common.journal.postings import Posting, asset_of

_FORMULA: Final = ("=", "+", "-", "@", "＝", "＋", "－", "＠", "\t", "\r", "\n")


class Figure(NamedTuple):
    """An exact number with so many decimals: an amount, or a per cent."""

    minor: int
    decimals: int

    def __str__(self) -> str:
        """Write it without grouping."""
        return format_amount(self.minor, self.decimals)


Cell: TypeAlias = str | int | Figure | datetime.date | None
Style: TypeAlias = Literal["heading", "account", "part", "total"]


class Column(NamedTuple):
    """A column: programs know it by its key, people by its heading in their language."""

    key: str
    heading: Message


@dataclass(frozen=True, slots=True)
class Table:
    """A report. Its rows may be walked only once.

    Args:
        styles: of each row of a financial statement that has headings; else empty.
        is_by_posting_day: it leaves out what is dated in its days and posted later, except at a year's end.
    """

    title: str
    columns: Sequence[Column]
    rows: Iterable[Sequence[Cell]]
    styles: Sequence[Style] = ()
    is_by_posting_day: bool = False


def make_columns(**headings: Message) -> tuple[Column, ...]:
    """Return columns from their keys and headings; `class_` is `class`."""
    return tuple(Column(key.rstrip("_"), heading) for key, heading in headings.items())


_PLACE: Final = make_columns(
    date=_("date", "column of a statement or journal"),
    time=_("time", "column of a statement or journal"),
    height=_("height", "column of a statement or journal"),
    index=_("index", "column of a statement or journal"),
)
_KIND: Final = make_columns(
    currency=_("currency", "column of a statement or journal"),
    code=_("code", "column of a statement or journal"),
    reference=_("reference", "column of a statement or journal"),
)
_WORDS: Final = make_columns(
    description=_("description", "column of a statement or journal"),
    memo=_("memo", "column of a statement or journal"),
    timestamp=_("timestamp", "column of a statement or journal"),
)
_OF_ACCOUNT: Final = (
    *make_columns(sequence=_("sequence", "column of a statement or journal")),
    *_PLACE,
    *make_columns(
        contra=_("contra", "column of a statement or journal"),
        side=_("side", "column of a statement or journal"),
        amount=_("amount", "column of a statement or journal"),
        balance=_("balance", "column of a statement or journal"),
    ),
    *_KIND,
    *make_columns(
        signed_amount=_("signed amount", "column of a statement or journal"),
        party=_("party", "column of a statement or journal"),
    ),
    *_WORDS,
    *make_columns(value_date=_("value date", "column of a statement or journal")),
)
_OF_JOURNAL: Final = (
    *_PLACE,
    *make_columns(
        debit=_("debit", "column of a statement or journal"),
        credit=_("credit", "column of a statement or journal"),
        amount=_("amount", "column of a statement or journal"),
    ),
    *_KIND,
    *make_columns(
        debit_party=_("debit party", "column of a statement or journal"),
        credit_party=_("credit party", "column of a statement or journal"),
    ),
    *_WORDS,
)


def tabulate_account(export: AccountExport, place: ExportContext) -> Table:
    """Return the postings of one account with their running balance."""
    asset = place.asset(asset_of(export.account))
    rows = (
        (
            p.sequence,
            *_locate(p, place),
            place.account(p.contra),
            "credit" if p.is_credit else "debit",
            Figure(p.amount, asset.decimals),
            Figure(p.balance, asset.decimals),
            asset.symbol,
            p.code,
            format_ref(p.ref),
            Figure(p.signed, asset.decimals),
            name_other_party(p, place),
            *_explain(p, place),
            datetime.date.fromisoformat(place.value_date(p)),
        )
        for p in export.postings
    )
    return Table(place.tr("Statement"), _OF_ACCOUNT, rows)


def tabulate_journal(postings: Iterable[Posting], place: ExportContext) -> Table:
    """Return a journal: one row a movement, given by the posting of either of its accounts."""

    def row(p: Posting) -> tuple[Cell, ...]:
        asset = place.asset(asset_of(p.account))
        return (
            *_locate(p, place),
            place.account(p.debit),
            place.account(p.credit),
            Figure(p.amount, asset.decimals),
            asset.symbol,
            p.code,
            format_ref(p.ref),
            name_party(p.debit, place),
            name_party(p.credit, place),
            *_explain(p, place),
        )

    return Table(place.tr("Journal"), _OF_JOURNAL, map(row, postings))


def _locate(posting: Posting, place: ExportContext) -> tuple[Cell, ...]:
    day = datetime.date.fromisoformat(place.day(posting.time))
    return day, place.clock(posting.time), posting.height, posting.index


def _explain(posting: Posting, place: ExportContext) -> tuple[Cell, ...]:
    return describe(posting, place), describe_memo(posting, place), place.timestamp(posting.time)


def safe_text(text: str) -> str:
    """Return a text that no spreadsheet takes for a formula: an apostrophe goes in front of one."""
    return "'" + text if text.lstrip(" ").startswith(_FORMULA) else text
