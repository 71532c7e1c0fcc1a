"""What the statements of M-Pesa, WeChat Pay and Alipay have beyond an ordinary table."""

import re
from dataclasses import replace
from typing import Final

from node.client.statements.cells import Amounts
from node.client.statements.checks import Refusal, quote, refuse_cut_off
from node.client.statements.headings import PIVOT_YEAR, Layout, fold, name_row, read_text
from node.client.statements.model import Entry
from node.client.statements.table_rows import Contents, Stated
from node.common.i18n.message import _
from node.common.spreadsheets.dates import find_days
from node.common.spreadsheets.sheets import Sheet, get_cell

CURRENCIES: Final = {"mpesa": "KES", "wechat": "CNY", "alipay": "CNY"}
"""The currency of a provider's statement, unless the file or the user names another."""

_WECHAT_SUMMARY: Final = "资金流水总笔数"
_WECHAT_TOTALS: Final = {"收入金额": "credits", "支出金额": "debits"}
_CHARGE: Final = re.compile(r"(?i)\bcharges?\b|手续费|服务费|收费")
_REVERSAL: Final = re.compile(r"(?i)\brevers(?:al|ed)\b")
_RECEIPT: Final = re.compile(r"[A-Za-z0-9_-]+")
_NUMBER_AND_NAME: Final = re.compile(r"(?P<account>\+?[0-9*]{5,20}) ?- ?(?P<name>.*)")
_NAME_AND_ACCOUNT: Final = re.compile(r"(?P<name>[^()]*)\((?P<account>[^()]*)\)")


def find_end(sheet: Sheet, layout: Layout) -> int:
    """Return the index after the last row that can be an entry. WeChat Pay ends with a table of totals."""
    if layout.format != "wechat":
        return len(sheet.rows)
    for at in range(layout.first, len(sheet.rows) - 1):
        if _WECHAT_SUMMARY in sheet.rows[at] or _WECHAT_SUMMARY in read_text(sheet.rows[at][0]):
            if any(len(row) >= len(layout.head) - 2 for row in sheet.rows[at + 2 :]):
                text = _(
                    "A second table with other headings begins here. Save each table in a file of its own."
                )
                raise Refusal("columns", name_row(sheet, at + 2), text)
            return at
    raise refuse_cut_off(name_row(sheet, len(sheet.rows) - 1))


def complete_contents(sheet: Sheet, layout: Layout, contents: Contents, amounts: Amounts, end: int) -> None:
    """Add the totals of a fund bill, and check that the file is whole.

    Raises:
        Refusal: the totals are missing, or an entry lies outside the period of the statement.
    """
    if layout.format == "wechat":
        for column, heading in enumerate(sheet.rows[end]):
            label = _WECHAT_TOTALS.get(fold(read_text(heading)))
            if label and (value := amounts.read(get_cell(sheet.rows[end + 1], column), end + 1)) is not None:
                contents.stated.append(Stated(label, value, end + 1, 0))
    if layout.format == "mpesa":
        _check_period(sheet, contents)
    elif not {"credits", "debits"} <= {one.label for one in contents.stated}:
        raise refuse_cut_off(name_row(sheet, len(sheet.rows) - 1))


def _check_period(sheet: Sheet, contents: Contents) -> None:
    """Notice dates whose day and month a spreadsheet has swapped, since it leaves the period's text alone."""
    period = " ".join(contents.facts.get("period", ()))[:200]
    written = re.findall(r"\b([0-9]{2})-([0-9]{2})-([0-9]{4})\b", period)
    days = [
        day for one in written for __, found in find_days("-".join(one[::-1]), PIVOT_YEAR) for day in found
    ]
    if len(days) != 2:
        return
    for line in contents.lines:
        # A payment that was begun just before midnight is completed on the next day.
        if line.day < days[0] or (line.day - days[1]).days > 1:
            text = _(
                "{day} is outside the period of the statement, so a spreadsheet may have swapped day and "
                "month. Use the file as it was downloaded.",
                day=line.day.isoformat(),
            )
            raise Refusal("dates", name_row(sheet, line.at), text)


def complete_entry(entry: Entry, sheet: Sheet, layout: Layout, at: int) -> Entry:
    """Return an entry with what the provider's own columns say.

    Raises:
        Refusal: its receipt, by which it is posted only once, is missing or has lost digits.
    """
    row = sheet.rows[at]
    reason, linked = (
        read_text(get_cell(row, layout.columns[name])) if name in layout.columns else ""
        for name in ("reason", "linked")
    )
    receipt = entry.bank_ref or ""
    if not _RECEIPT.fullmatch(receipt):
        text = _(
            "The receipt number {text} is missing or damaged; a spreadsheet shortens long numbers. Use the "
            "file as it was downloaded.",
            text=quote(receipt),
        )
        raise Refusal("damaged", name_row(sheet, at), text)
    party = _NUMBER_AND_NAME.fullmatch(entry.party or "") or _NAME_AND_ACCOUNT.fullmatch(
        entry.party_account or ""
    )
    return replace(
        entry,
        reversal=layout.format == "mpesa" and _REVERSAL.search(reason) is not None,
        party=party["name"] or None if party else entry.party,
        party_account=party["account"] or None if party else entry.party_account,
        linked_ref=linked or None,
        charge=_CHARGE.search(reason) is not None,
    )
