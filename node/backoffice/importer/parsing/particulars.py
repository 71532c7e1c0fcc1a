"""Phone numbers, email, address, branch and date of birth, for the member directory.

No balance depends on them, so a cell that cannot be read is a note and never stops an import.
"""

import re
from collections.abc import Callable
from typing import Final

from node.backoffice.directory.details import BORN_YEAR_MIN, PHONES_MAX, Contacts, clean_contacts, read_phone
from node.backoffice.importer.parsing.typed_table import Table
from node.backoffice.importer.source_data import Particulars
from node.common.i18n.message import _
from node.common.rpc_errors import RpcFailure
from node.common.spreadsheets.dates import CERTAIN, read_day
from node.common.spreadsheets.numbers import is_damaged

_SEPARATOR: Final = re.compile(r"[/,;，；、]")


def read_particulars(table: Table) -> list[Particulars]:
    """Return what each row of a table says."""
    phones, emails = (
        _read_contacts(table, "contact.phone", _read_phones),
        _read_contacts(table, "contact.email", _read_email),
    )
    phones = [list(dict.fromkeys(numbers)) for numbers in phones]
    if crowded := [at for at, numbers in enumerate(phones) if len(numbers) > PHONES_MAX]:
        note = _("only the first {most} phone numbers of a member are kept", most=PHONES_MAX)
        table.inquiry.note(
            "cell.contact", table.place(table.list_columns("contact.phone")[-1], *crowded), note
        )
    addresses, branches = (table.texts(table.find(field)) for field in ("contact.address", "contact.branch"))
    return [
        Particulars(tuple(numbers[:PHONES_MAX]), next(iter(email), ""), *others)
        for numbers, email, *others in zip(
            phones, emails, addresses, branches, _read_birthdays(table), strict=True
        )
    ]


def _read_phones(text: str) -> tuple[str, ...]:
    typed = tuple([one.strip().removesuffix(".0") for one in _SEPARATOR.split(text)])
    # What follows the numbers that can be kept is not checked, only counted.
    return (*clean_contacts(Contacts(typed[:PHONES_MAX])).phones, *filter(read_phone, typed[PHONES_MAX:]))


def _read_email(text: str) -> tuple[str, ...]:
    return (clean_contacts(Contacts(email=text)).email,)


def _read_contacts(table: Table, field: str, read: Callable[[str], tuple[str, ...]]) -> list[list[str]]:
    """Return the values of each row in all columns of a field."""
    rows: list[list[str]] = [[] for __ in table.rows]
    for column in table.list_columns(field):
        unreadable = []
        for at, text in enumerate(table.texts(column)):
            try:
                rows[at] += read(text) if text and not is_damaged(text) else ()
                unreadable += [at] if is_damaged(text) else []
            except RpcFailure:
                unreadable.append(at)
        if unreadable:
            note = _("these are no phone numbers or email addresses; they are omitted")
            table.inquiry.note("cell.contact", table.place(column, *unreadable), note)
    return rows


def _read_birthdays(table: Table) -> list[str]:
    """Return each date of birth that has only one meaning, given the order of day and month in its column."""
    today = table.inquiry.given.cut_over
    cells = [read_day(text, today.year) if text else {} for text in table.texts(table.find("member.born"))]
    unsure = [set(cell) for cell in cells if cell and CERTAIN not in cell]
    orders = {CERTAIN, *(set.intersection(*unsure) if unsure else ())}
    meant = [{day for order, day in cell.items() if order in orders} for cell in cells]
    days = [next(iter(one)) if len(one) == 1 else None for one in meant]
    return [day.isoformat() if day and day.year >= BORN_YEAR_MIN and day <= today else "" for day in days]
