"""A report as rows and columns, which CSV and xlsx both write; the tables of a statement and of a journal.

*Rule*: programs count columns, so a new one goes to the end.
"""

import datetime
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Final, NamedTuple, TypeAlias

from node.client.exports.descriptions import describe, describe_memo, name_party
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


class Column(NamedTuple):
    """A column: programs know it by its key, people by its heading in their language."""

    key: str
    zh: str


@dataclass(frozen=True, slots=True)
class Table:
    """A report. Its rows may be walked only once."""

    title: str
    columns: Sequence[Column]
    rows: Iterable[Sequence[Cell]]


def make_columns(**zh: str) -> tuple[Column, ...]:
    """Return columns from their keys and Chinese headings; `class_` is `class`."""
    return tuple(Column(key.rstrip("_"), heading) for key, heading in zh.items())


_PLACE: Final = make_columns(date="日期", time="时间", height="区块", index="序号")
_KIND: Final = make_columns(currency="币种", code="业务类别", reference="单据号")
_WORDS: Final = make_columns(description="摘要", memo="附言", timestamp="时间戳")
_OF_ACCOUNT: Final = (
    *make_columns(sequence="流水号"),
    *_PLACE,
    *make_columns(contra="对方账户", side="借贷", amount="金额", balance="余额"),
    *_KIND,
    *make_columns(signed_amount="收支", party="对方"),
    *_WORDS,
)
_OF_JOURNAL: Final = (
    *_PLACE,
    *make_columns(debit="借方账户", credit="贷方账户", amount="金额"),
    *_KIND,
    *make_columns(debit_party="借方", credit_party="贷方"),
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
            name_party(p.contra, place),
            *_explain(p, place),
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
