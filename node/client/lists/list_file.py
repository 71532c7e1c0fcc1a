"""Read a payment list from a CSV file or a workbook: a payee and an amount in each row.

A row that is not a payment, a heading, a title above the headings or a correct total is a problem. None is
skipped, since somebody would go unpaid.
"""

import re
from collections.abc import Callable, Container, Iterator, Mapping
from functools import cache, partial
from pathlib import Path
from typing import Final, NamedTuple

from node.client.lists.lines import CheckNames, Line
from node.client.profile import Profile, is_address
from node.client.transactions import Asset
from node.common.amounts import format_amount
from node.common.errors import OperationError
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NOTHING_SIGNED, SENTENCE_ABOUT
from node.common.parsing import fold_name, read_file
from node.common.spreadsheets import lists
from node.common.spreadsheets.cell_refs import printable, quote
from node.common.spreadsheets.headings import NO_HEAD, Ranks, fold_label
from node.common.spreadsheets.lists import Layout, ListRows
from node.common.spreadsheets.numbers import is_number
from node.common.spreadsheets.sheets import Sheet, Unreadable, get_cell, read_cell
from node.common.spreadsheets.totals import is_total_label
from protocol.addresses import parse_address
from protocol.types import Address

LIST_BYTES_MAX: Final = 64_000_000

_MEMBER: Final = ("membernumber", "memberno", "membershipnumber", "membershipno", "社员号", "社员编号")
_PAYEE: Final[Ranks] = (
    ("address", "accountaddress", "payeeaddress", "地址", "账户地址", "收款地址"),
    ("account", "payeeaccount", "账户", "账号", "收款账户", "收款账号"),
    ("payee", "to", "recipient", "beneficiary", "contact", "收款人", "联系人"),
    _MEMBER,
    ("member", "社员"),
    ("name", "employee", "姓名"),
)
_TAKES_NUMBERS: Final = (*_MEMBER, "member", "社员", "payee", "收款人")
"""Under any other heading, a number may be that of an employee, or of an account in another system."""
_OTHER_NAMES: Final = (
    "member", "employee", "membersname", "nameofmember", "accountname", "accountholder", "beneficiaryname",
    "recipientname", "customername", "社员", "户名", "账户名称",
)  # fmt: skip
_MEMBER_NUMBER: Final = re.compile("[1-9][0-9]{0,8}")
_AMOUNT: Final[Ranks] = (("amount", "netpay", "netamount", "金额", "付款金额", "实发金额", "实发工资"),)


class Payees(NamedTuple):
    """How the payees of a list are found.

    Args:
        find_members: returns the accounts of those member numbers that exist.
        find_other: returns the account of a payee who is given in another way, or why there is none.
        names: of contacts, which never stand for a member number or a total.
    """

    find_members: Callable[[list[int]], Mapping[int, Address]]
    check_names: CheckNames
    find_other: Callable[[str], Address | Message]
    names: Container[str] = ()


class PaymentList(NamedTuple):
    """The payments of a file, and the rows that are none, each with the reason.

    Args:
        unchecked: the rows that are paid by a member number that no name confirms.
    """

    lines: list[Line]
    problems: list[tuple[int, Message]]
    unchecked: frozenset[int] = frozenset()


def read_list(
    path: Path,
    asset: Asset,
    profile: Profile,
    find_members: Callable[[list[int]], Mapping[int, Address]],
    check_names: CheckNames,
) -> PaymentList:
    """Read a file whose payees are member numbers, addresses or the contacts of a profile.

    Raises:
        Failure: list.bad_file: the file as a whole cannot be read as a list.
        BadInput: it cannot be opened.
    """
    contacts = profile.contacts()
    find_other = partial(_find_contact, profile, contacts, profile.chain().hrp)
    payees = Payees(find_members, check_names, find_other, contacts)
    try:
        return read_payments(path.name, read_file(path, LIST_BYTES_MAX), asset, payees)
    except Unreadable as bad:
        why = SENTENCE_ABOUT(subject=printable(path.name), text=bad.text)
        do = _("correct it, then run the command again")
        raise Failure(NOTHING_SIGNED, why, do, "list.bad_file", Exit.USAGE) from None


def read_payments(name: str, data: bytes, asset: Asset, payees: Payees) -> PaymentList:
    """Read the bytes of a file.

    Raises:
        Unreadable: the file as a whole cannot be read as a list.
    """
    found = ((sheet, _find_layout(sheet)) for sheet in lists.load_sheets(name, data, (*_PAYEE, *_AMOUNT)))
    lacking = _("it needs a row of headings with `payee` and `amount`")
    rows = ListRows(*lists.choose_sheet(found, lacking), asset.symbol, asset.decimals)
    rows.check_headings()
    return _Payments(rows, asset, payees).read()


def _find_layout(sheet: Sheet) -> Layout | None:
    head = lists.find_list_head(sheet, _PAYEE, _AMOUNT)
    if head and (amount := lists.find_amount_column(head, _AMOUNT)) is not None:
        layout, names = lists.make_layout(head, _PAYEE, (amount,)), map(fold_label, head.cells)
        # Beside a column of member numbers, one headed Member or Employee has the names.
        others = [at for at, one in enumerate(names) if one in _OTHER_NAMES and at != layout.person]
        return layout._replace(names=layout.names or tuple(others[:1]))
    is_bare = sheet.rows and len(sheet.rows[0]) == 2 and is_number(sheet.rows[0][1])
    return Layout(NO_HEAD, 0, (1,), width=2) if is_bare and is_address(read_cell(sheet.rows[0][0])) else None


class _Payments:
    """Reads the rows of one sheet, and collects their problems."""

    def __init__(self, rows: ListRows, asset: Asset, payees: Payees) -> None:
        self._rows, self._asset, self._payees = rows, asset, payees
        self._heading = read_cell(get_cell(rows.head, rows.layout.person))
        self._takes_numbers = fold_label(self._heading) in _TAKES_NUMBERS
        texts = {rows.read_person(row) for __, __, row in rows.walk()}
        wanted = sorted(int(text) for text in texts if self._takes_numbers and self._is_number(text))
        self._members = payees.find_members(wanted) if wanted else {}
        self._find_payee = cache(self._look_up)
        self._by_number: dict[int, tuple[int, str]] = {}
        self._problems: list[tuple[int, Message]] = []

    def read(self) -> PaymentList:
        """Read the payments, and compare the names beside member numbers with the directory."""
        rows = self._rows
        for number, row in zip(rows.sheet.numbers, rows.sheet.rows[: rows.first], strict=False):
            if is_address(rows.read_person(row)) and isinstance(rows.read_amount(row, 1), int):
                self._problems.append((number, _("this payment is above the headings")))
        lines = list(self._walk())
        named = list(dict.fromkeys(one for one in self._by_number.values() if one[1]))
        verdicts = dict(zip(named, self._payees.check_names(named) if named else (), strict=False))
        wrong = {
            row: why for row, one in self._by_number.items() if isinstance(why := verdicts.get(one), Message)
        }
        unchecked = frozenset(row for row, one in self._by_number.items() if verdicts.get(one) is None)
        problems = sorted([*self._problems, *wrong.items()], key=lambda one: one[0])
        return PaymentList([line for line in lines if line.row not in wrong], problems, unchecked)

    def _is_number(self, text: str) -> bool:
        return bool(_MEMBER_NUMBER.fullmatch(text)) and text not in self._payees.names

    def _walk(self) -> Iterator[Line]:
        rows, first, total = self._rows, self._rows.first, 0
        for at, number, row in rows.walk():
            text, amount = rows.read_person(row), rows.read_amount(row, 1)
            is_last = 0 < at == len(rows.sheet.rows) - 1 and isinstance(amount, int)
            # The second of two equal payments also is the sum of the rows above.
            is_named = at == first + 1 and (name := rows.read_name(row)) and not is_total_label(name)
            if (
                is_last
                and (is_total_label(text) or not (text or is_named))
                and text not in self._payees.names
            ):
                if amount != total:
                    why = _("it has no payee, and is not the total of the rows above, which is {total}")
                    said = format_amount(total, self._asset.decimals, self._asset.symbol)
                    self._problems.append((number, why(total=said)))
            elif is_last and at > first + 1 and (text, amount) == (str(at - first), total):
                why = _(
                    "it may be the count and total of the rows above; remove it, or move it up if it is a "
                    "payment"
                )
                self._problems.append((number, why))
            else:
                payee = self._find_payee(text)
                found = [
                    one for one in (payee, amount, rows.check_row(number, row)) if isinstance(one, Message)
                ]
                self._problems += [(number, one) for one in found]
                total += amount if isinstance(amount, int) else 0
                if not found:
                    assert isinstance(payee, bytes) and isinstance(amount, int), "neither is a message"
                    if self._is_number(text):
                        self._by_number[number] = (int(text), rows.read_name(row))
                    yield Line(number, payee, amount)

    def _look_up(self, text: str) -> Address | Message:
        if not text:
            return _("the payee is missing")
        if not self._is_number(text):
            return self._payees.find_other(text)
        if not self._takes_numbers:
            why = _(
                "{number} is not taken for a member number under the heading {heading}; if it is one, head "
                "its column `member number`"
            )
            return why(number=text, heading=quote(self._heading))
        return self._members.get(int(text)) or _("there is no member {number}", number=text)


def _find_contact(profile: Profile, contacts: Mapping[str, str], hrp: str, name: str) -> Address | Message:
    plain = fold_name(name if is_address(name) else contacts.get(name, "")).replace(" ", "")
    if is_address(plain) and (parsed := parse_address(plain))[0] == hrp:
        return parsed[1]  # The usual case, without reading the profile again.
    try:
        return profile.find_address(printable(name))
    except (Failure, OperationError) as failure:
        return _("{what} {why}", what=failure.what, why=failure.why)
