"""What the statements of M-Pesa, WeChat Pay and Alipay have beyond an ordinary table."""

import re
from dataclasses import replace
from typing import Final

from node.client.statements.cells import Amounts
from node.client.statements.checks import Refusal, quote, refuse_cut_off
from node.client.statements.headings import Layout, name_row
from node.client.statements.model import Entry, Problem
from node.client.statements.table_rows import Contents, Line, Stated
from node.common.i18n.message import _
from node.common.spreadsheets.headings import fold_label
from node.common.spreadsheets.sheets import Sheet, get_cell, read_cell

CURRENCIES: Final = {"mpesa": "KES", "wechat": "CNY", "alipay": "CNY"}
"""The currency of a provider's statement, unless the file or the user names another."""

_WECHAT_SUMMARY: Final = "资金流水总笔数"
_WECHAT_TOTALS: Final = {"收入金额": "credits", "支出金额": "debits"}
_CHARGE: Final = re.compile(r"(?i)\bcharges?\b|手续费|服务费|收费")
_OWN_CHARGE: Final = re.compile(r"(?i)[a-z2 -]{1,80} charges?")
"""M-Pesa's own words. The details of a payment have a number, and whatever the payer has typed."""
_OTHER_ACCOUNTS: Final = {
    "working": "Working",
    "mmf": "Working",
    "charges": "Charges Paid",
    "settlement": "Settlement",
}
"""The accounts of a short code beside the one that collects payments, by a word of their names."""
_REVERSAL: Final = re.compile(r"(?i)\brevers(?:al|ed)\b")
_RECEIPT: Final = re.compile(r"[A-Za-z0-9_-]+")
_NUMBER_AND_NAME: Final = re.compile(r"(?P<account>\+?[0-9*]{5,20}) ?- ?(?P<name>.*)")
_NAME_AND_ACCOUNT: Final = re.compile(r"(?P<name>[^()]*)\((?P<account>[^()]*)\)")


def find_end(sheet: Sheet, layout: Layout) -> int:
    """Return the index after the last row that can be an entry. WeChat Pay ends with a table of totals."""
    if layout.format != "wechat":
        return len(sheet.rows)
    for at in range(layout.first, len(sheet.rows) - 1):
        if _WECHAT_SUMMARY in sheet.rows[at] or _WECHAT_SUMMARY in read_cell(sheet.rows[at][0]):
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
        Refusal: the totals are missing.
    """
    if layout.format == "wechat":
        for column, heading in enumerate(sheet.rows[end]):
            label = _WECHAT_TOTALS.get(fold_label(heading))
            if label and (value := amounts.read(get_cell(sheet.rows[end + 1], column), end + 1)) is not None:
                contents.stated.append(Stated(label, value, end + 1, 0))
    if layout.format != "mpesa" and not {"credits", "debits"} <= {one.label for one in contents.stated}:
        raise refuse_cut_off(name_row(sheet, len(sheet.rows) - 1))


def _find_mpesa_account(sheet: Sheet, layout: Layout) -> str:
    """Return what the title row `Account:` says, in lower case."""
    for row in sheet.rows[: layout.top]:
        title = "\t".join(map(read_cell, row)).strip().lower()
        if re.match("account ?[:\t]", title):
            return title
    return ""


def name_mpesa_account(sheet: Sheet, layout: Layout, short_code: str) -> str:
    """Return the number of an account: its short code, and its name unless it collects the payments."""
    title = _find_mpesa_account(sheet, layout)
    name = next((name for word, name in _OTHER_ACCOUNTS.items() if word in title), "")
    return f"{short_code} {name}".strip()


def explain_mpesa_mismatch(sheet: Sheet, layout: Layout, lines: list[Line], mismatch: Problem) -> Problem:
    """Return the problem of balances that do not follow, which those of several accounts never do."""
    advice = _("In the M-Pesa portal, export the statement of one account, such as the Utility Account.")
    column = layout.columns["reference"]
    moves = {(get_cell(sheet.rows[line.at], column), line.amount) for line in lines if line.amount}
    if any((receipt, -amount) in moves for receipt, amount in moves):
        what = _("This export lists several accounts of the short code, each with its own balance.")
        return Problem("format", mismatch.where, _("{what} {why}", what=what, why=advice))
    if _find_mpesa_account(sheet, layout):
        return mismatch
    return replace(mismatch, text=_("{what} {why}", what=mismatch.text, why=advice))


def complete_entry(entry: Entry, sheet: Sheet, layout: Layout, at: int) -> Entry:
    """Return an entry with what the provider's own columns say.

    Raises:
        Refusal: its receipt, by which it is posted only once, is missing or has lost digits.
    """
    row = sheet.rows[at]
    reason, linked = (
        read_cell(get_cell(row, layout.columns[name])) if name in layout.columns else ""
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
    is_own_charge = (
        layout.format == "mpesa"
        and entry.amount < 0
        and any(
            fold_label(layout.head[column]) == "details"
            and _OWN_CHARGE.fullmatch(read_cell(get_cell(row, column)))
            for column in layout.texts
        )
    )
    return replace(
        entry,
        reversal=layout.format == "mpesa" and _REVERSAL.search(reason) is not None,
        party=party["name"] or None if party else entry.party,
        party_account=party["account"] or None if party else entry.party_account,
        linked_ref=linked or None,
        charge=is_own_charge or _CHARGE.search(reason) is not None,
    )
