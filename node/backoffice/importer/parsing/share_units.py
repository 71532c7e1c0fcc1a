"""Tell whether a column "Shares" holds a number of shares or, as in many SACCOs, their value."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from node.backoffice.importer.parsing.column_fields import Column
from node.backoffice.importer.parsing.findings import Choice, Finding
from node.backoffice.importer.parsing.typed_table import Table
from node.backoffice.importer.source_data import OldAccount
from node.common.i18n.message import _
from protocol.contracts.ledger.chart import Chart

_CODE: Final = "shares.unit"
_CHOICES: Final = (
    Choice("count", _("the number of shares")),
    Choice("amount", _("the amount paid for them")),
)


def settle_share_unit(table: Table) -> None:
    """Apply the answer that was given for a table, before its shares are read."""
    if column := _find_column(table):
        answer = table.inquiry.recall(_describe(table, column), _CHOICES, table.describe_column(column))
        if answer == "amount":
            table.columns = [
                replace(one, field="shares.value") if one is column else one for one in table.columns
            ]


def ask_share_unit(tables: Sequence[Table], accounts: Sequence[OldAccount]) -> None:
    """Ask about numbers of shares that look like amounts.

    They do if the share capital of the trial balance is nearer to them as amounts. Without a trial balance,
    they do if each is a multiple of the share price.
    """
    columns = {table: column for table in tables if (column := _find_column(table))}
    if not columns:
        return
    inquiry = next(iter(columns)).inquiry
    par, unit = inquiry.given.share_par, 10**inquiry.given.decimals
    counts = [count for table, column in columns.items() for count in table.amounts(column) if count]
    books = -sum(one.balance for one in accounts if one.ledger_class == Chart.SHARE_CAPITAL)
    if accounts:
        is_doubtful = abs(sum(counts) * unit - books) < min(abs(sum(counts) * par - books), books // 2)
    else:
        is_doubtful = par > unit and bool(counts) and not any(count * unit % par for count in counts)
    settled = [one.place for one in (*inquiry.answered, *inquiry.questions) if one.code == _CODE]
    for table, column in columns.items() if is_doubtful else ():
        if table.place_heading(column) not in settled:
            inquiry.ask(_describe(table, column), _CHOICES, table.describe_column(column))
            inquiry.unsure.add("shares")


def _find_column(table: Table) -> Column | None:
    return None if table.find("shares.value") else table.find("shares.count")


def _describe(table: Table, column: Column) -> Finding:
    text = _(
        "these numbers look like amounts of money, at {price} a share; what does the column hold?",
        price=table.inquiry.money(table.inquiry.given.share_par),
    )
    return Finding(_CODE, table.place_heading(column), text, column.heading)
