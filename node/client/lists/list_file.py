"""Read a payment list from a CSV file or a workbook: a payee and an amount in each row.

A row that is not a payment, a heading, a title above the headings or a correct total is a problem. None is
skipped, since somebody would go unpaid.
"""

import re
from collections.abc import Callable, Container, Iterator, Mapping
from functools import cache, partial
from pathlib import Path
from typing import Final, NamedTuple

from node.client.lists.amounts import Amounts
from node.client.lists.headings import find_column, load_sheets, names_currency, split_heading
from node.client.lists.lines import Line
from node.client.profile import Profile, is_address
from node.client.transactions import Asset
from node.common.amounts import format_amount
from node.common.errors import OperationError
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NOTHING_SIGNED, SENTENCE_ABOUT
from node.common.parsing import fold_name, read_file
from node.common.spreadsheets import numbers
from node.common.spreadsheets.cell_refs import printable
from node.common.spreadsheets.sheets import Row, Sheet, Unreadable, get_cell, show
from protocol.addresses import parse_address
from protocol.types import Address

LIST_BYTES_MAX: Final = 64_000_000
HEAD_ROWS: Final = 30
"""The headings must be among so many rows."""

_PAYEE: Final = (
    ("address", "accountaddress", "payeeaddress", "地址", "账户地址", "收款地址"),
    ("account", "payeeaccount", "账户", "账号", "收款账户", "收款账号"),
    ("payee", "to", "recipient", "beneficiary", "contact", "收款人", "联系人"),
    ("membernumber", "memberno", "社员号", "社员编号"),
    ("name", "member", "employee", "姓名", "社员"),
)
_OF_ACCOUNTS: Final = (*_PAYEE[0], *_PAYEE[1])
"""Under these headings a number is no member number: it may be an account of another system."""
_MEMBER_NUMBER: Final = re.compile("[1-9][0-9]{0,8}")
_AMOUNT: Final = (("amount", "netpay", "netamount", "金额", "付款金额", "实发金额", "实发工资"),)
_CURRENCY: Final = (("currency", "币种", "货币"),)
"""The headings of a column, the most telling ones first."""
_TOTAL: Final = ("", "total", "totals", "grandtotal", "sum", "合计", "总计")


class _Layout(NamedTuple):
    """Where the payments of a sheet are: the place of the first among the rows, and the columns."""

    first: int
    payee: int
    amount: int
    currency: int | None = None
    takes_numbers: bool = False


class Payees(NamedTuple):
    """How the payees of a list are found.

    Args:
        find_members: returns the accounts of those member numbers that exist.
        find_other: returns the account of a payee who is given in another way, or why there is none.
        names: of contacts, which never stand for a member number or a total.
    """

    find_members: Callable[[list[int]], Mapping[int, Address]]
    find_other: Callable[[str], Address | Message]
    names: Container[str] = ()


def read_list(
    path: Path, asset: Asset, profile: Profile, find_members: Callable[[list[int]], Mapping[int, Address]]
) -> tuple[list[Line], list[tuple[int, Message]]]:
    """Return the payments of a file, and the rows that are none, each with the reason.

    Args:
        find_members: returns the accounts of those member numbers that exist.

    Raises:
        Failure: list.bad_file: the file as a whole cannot be read as a list.
        BadInput: it cannot be opened.
    """
    contacts = profile.contacts()
    payees = Payees(find_members, partial(_find_contact, profile, contacts, profile.chain().hrp), contacts)
    try:
        return read_payments(path.name, read_file(path, LIST_BYTES_MAX), asset, payees)
    except Unreadable as bad:
        why = SENTENCE_ABOUT(subject=printable(path.name), text=bad.text)
        do = _("correct it, then run the command again")
        raise Failure(NOTHING_SIGNED, why, do, "list.bad_file", Exit.USAGE) from None


def read_payments(
    name: str, data: bytes, asset: Asset, payees: Payees
) -> tuple[list[Line], list[tuple[int, Message]]]:
    """Read the bytes of a file, as `read_list` does.

    Raises:
        Unreadable: the file as a whole cannot be read as a list.
    """
    sheet, layout = _find_list(load_sheets(name, data, (*_PAYEE, *_AMOUNT)), asset)
    rows = _Rows(sheet, layout, asset, payees)
    if wanted := rows.list_member_numbers():
        rows.members = payees.find_members(wanted)
    return list(rows.read()), rows.problems


def _find_list(sheets: list[Sheet], asset: Asset) -> tuple[Sheet, _Layout]:
    found = [(sheet, layout) for sheet in sheets if (layout := _find_layout(sheet, asset))]
    if len(found) > 1:
        text = _("several sheets have payments; save each in a file of its own")
        raise Unreadable("file.kind", text)
    if not found:
        text = _("it needs a row of headings with `payee` and `amount`")
        raise Unreadable("file.kind", text)
    return found[0]


def check_amount_heading(heading: str, asset: Asset) -> None:
    """Refuse a file whose column of amounts is headed with another currency."""
    if not names_currency(split_heading(heading)[1], asset):
        text = _(
            "its amounts are headed {heading}, but they must be in {currency}",
            heading=repr(printable(heading)),
            currency=asset.symbol,
        )
        raise Unreadable("file.kind", text)


def _find_layout(sheet: Sheet, asset: Asset) -> _Layout | None:
    for at, row in enumerate(sheet.rows[:HEAD_ROWS]):
        names = [split_heading(show(cell))[0] for cell in row]
        payee, amount = find_column(names, _PAYEE), find_column(names, _AMOUNT)
        if payee is None or amount is None:
            continue
        check_amount_heading(show(row[amount]), asset)
        return _Layout(at + 1, payee, amount, find_column(names, _CURRENCY), names[payee] not in _OF_ACCOUNTS)
    is_bare = sheet.rows and len(sheet.rows[0]) == 2 and numbers.is_number(sheet.rows[0][1])
    return _Layout(0, 0, 1) if is_bare and is_address(show(sheet.rows[0][0])) else None


class _Rows:
    """Reads the rows of one sheet, and collects their problems."""

    def __init__(self, sheet: Sheet, layout: _Layout, asset: Asset, payees: Payees) -> None:
        self._sheet, self._layout, self._asset = sheet, layout, asset
        cells = [get_cell(row, layout.amount) for row in sheet.rows[layout.first :]]
        self._amounts = Amounts(cells, asset, sheet.separator)
        self._contacts, self._find_other = payees.names, payees.find_other
        self._find_payee = cache(self._look_up)
        self.members: Mapping[int, Address] = {}
        self.problems: list[tuple[int, Message]] = []

    def list_member_numbers(self) -> list[int]:
        """List the payees who are given by member number."""
        names = {self._read_payee(row) for row in self._sheet.rows[self._layout.first :]}
        return sorted([int(name) for name in names if self._is_member_number(name)])

    def _read_payee(self, row: Row) -> str:
        return numbers.unwrap(show(get_cell(row, self._layout.payee)))

    def _is_member_number(self, name: str) -> bool:
        return (
            self._layout.takes_numbers and bool(_MEMBER_NUMBER.fullmatch(name)) and name not in self._contacts
        )

    def read(self) -> Iterator[Line]:
        """Yield the payments."""
        sheet, layout, total = self._sheet, self._layout, 0
        head = sheet.rows[max(layout.first - 1, 0)]
        for at, (number, row) in enumerate(zip(sheet.numbers, sheet.rows, strict=True)):
            name = self._read_payee(row)
            amount = self._amounts.read(get_cell(row, layout.amount))
            if at < layout.first or (layout.first and row == head):
                if is_address(name) and isinstance(amount, int):
                    self.problems.append((number, _("this payment is above the headings")))
            elif 0 < at == len(sheet.rows) - 1 and isinstance(amount, int) and self._is_total(name):
                self._check_total(number, amount, total)
            elif layout.first + 1 < at == len(sheet.rows) - 1 and (name, amount) == (
                str(at - layout.first),
                total,
            ):
                text = _(
                    "it may be the count and total of the rows above; remove it, or move it up if it is a "
                    "payment"
                )
                self.problems.append((number, text))
            else:
                payee = self._find_payee(name)
                found = [
                    one for one in (payee, amount, self._check_cells(row, head)) if isinstance(one, Message)
                ]
                self.problems += [(number, one) for one in found]
                total += amount if isinstance(amount, int) else 0
                if not found:
                    assert isinstance(payee, bytes) and isinstance(amount, int), "neither is a message"
                    yield Line(number, payee, amount)

    def _is_total(self, name: str) -> bool:
        return split_heading(name)[0] in _TOTAL and name not in self._contacts

    def _check_total(self, number: int, amount: int, total: int) -> None:
        if amount != total:
            text = _(
                "it has no payee, and is not the total of the rows above, which is {total}",
                total=format_amount(total, self._asset.decimals, self._asset.symbol),
            )
            self.problems.append((number, text))

    def _check_cells(self, row: Row, head: Row) -> Message | None:
        if self._sheet.separator and len(row) > len(head):
            return _("it has more cells than the headings; put an amount with a comma in quotation marks")
        currency = "" if self._layout.currency is None else show(get_cell(row, self._layout.currency))
        if not names_currency(currency, self._asset):
            text = repr(printable(currency[:40]))
            return _("{text} is not in {currency}", text=text, currency=self._asset.symbol)
        return None

    def _look_up(self, name: str) -> Address | Message:
        if not name:
            return _("the payee is missing")
        if self._is_member_number(name):
            return self.members.get(int(name)) or _("there is no member {number}", number=name)
        return self._find_other(name)


def _find_contact(profile: Profile, contacts: Mapping[str, str], hrp: str, name: str) -> Address | Message:
    plain = fold_name(name if is_address(name) else contacts.get(name, "")).replace(" ", "")
    if is_address(plain) and (parsed := parse_address(plain))[0] == hrp:
        return parsed[1]  # The usual case, without reading the profile again.
    try:
        return profile.find_address(printable(name))
    except (Failure, OperationError) as failure:
        return _("{what} {why}", what=failure.what, why=failure.why)
