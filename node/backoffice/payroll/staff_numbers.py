"""Staff numbers: each member's entry in the directory, and the index that finds a member by one.

The entry is a JSON object from the number of an employer to the staff number. A member signs it and can write
anything there, so what does not have this form counts as no number.
"""

import re
from collections.abc import Iterable
from typing import Final, NamedTuple

import msgspec

from node.backoffice.directory.items import STAFF_NUMBER_CHARS_MAX
from node.backoffice.directory.reading import Files
from node.wallet.kyc_vault import plain_number
from protocol.contracts.directory.entries import find_entry
from protocol.contracts.directory.records import EntryKind
from protocol.types import Address

_AS_DECIMAL: Final = re.compile(r"([0-9]+)[.,]0{1,2}")


def fold_staff_number(text: str) -> str:
    """Return what counts of a staff number: neither case nor punctuation, nor what a spreadsheet changes.

    A spreadsheet drops the leading zeros of a number, and may add decimals.
    """
    decimal = _AS_DECIMAL.fullmatch(text)
    plain = plain_number(decimal[1] if decimal else text)
    return (plain.lstrip("0") or "0") if plain.isdigit() else plain


def is_staff_number(text: str) -> bool:
    """Return whether a text can be a staff number."""
    return len(text) <= STAFF_NUMBER_CHARS_MAX and text.isprintable() and bool(fold_staff_number(text))


def read_entry(content: bytes | str) -> dict[int, str]:
    """Return the staff numbers of an entry by employer."""
    try:
        numbers = msgspec.json.decode(content, type=dict[int, str])
    except (msgspec.DecodeError, UnicodeError):
        return {}
    return {employer: number for employer, number in numbers.items() if is_staff_number(number)}


def write_entry(numbers: dict[int, str]) -> str:
    """Return the entry with these staff numbers."""
    return msgspec.json.encode(numbers).decode()


def find_staff_number(files: Files, account: Address, employer: int) -> str | None:
    """Return a member's staff number at an employer: empty if there is none, None if this node lacks it."""
    if (entry := find_entry(files.view, account, EntryKind.STAFF_NUMBERS)) is None:
        return ""
    item = files.read_item(entry)
    return None if item is None else read_entry(item.data).get(employer, "")


class Employee(NamedTuple):
    """A member as an employer knows them. Staff number and name are empty where the directory has none."""

    member: int
    staff_number: str
    name: str


def group_by_staff_number(employees: Iterable[Employee]) -> dict[str, list[Employee]]:
    """Return who has given each staff number, by its folded form."""
    found: dict[str, list[Employee]] = {}
    for employee in employees:
        if employee.staff_number:
            found.setdefault(fold_staff_number(employee.staff_number), []).append(employee)
    return found
