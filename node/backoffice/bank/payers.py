"""Whom the member directory knows as the payer of an entry."""

import re
from functools import cached_property
from typing import Final

from node.backoffice.directory.details import PHONE_KEY_DIGITS, is_same_phone, read_account_number, read_phone
from node.backoffice.directory.reading import Files
from node.backoffice.directory.search import SearchIndex
from protocol.contracts.controls.signed_contacts import are_signed
from protocol.contracts.members.records import find_by_account, get_member
from protocol.types import Address

CANDIDATES_MAX: Final = 100
"""Of the people whose number ends like a masked one, so many are compared with its beginning."""
_MASKED: Final = re.compile(r"\+?([0-9]*) ?[*xX]{2,} ?([0-9]{3,})")


class Payers:
    """Finds members by what a statement says of a payer. Without files, it finds nobody."""

    def __init__(self, files: Files | None = None, index: SearchIndex | None = None) -> None:
        self._files, self._index = files, index or SearchIndex()

    def list_by_account(self, text: str) -> list[int]:
        """List the members who have a bank account of this number."""
        number = read_account_number(text)
        return self._number(self._accounts.get(number, [])) if number else []

    def list_by_phone(self, text: str) -> list[int]:
        """List the members who have this whole phone number."""
        digits = read_phone(text)
        near = self._phones.get(digits[-PHONE_KEY_DIGITS:], []) if digits else []
        return self._number([one for one in near if any(is_same_phone(text, p) for p in self._read(one))])

    def list_by_masked_phone(self, text: str) -> list[int]:
        """List the members with a phone number that begins and ends like a masked one."""
        if (masked := _MASKED.search(text)) is None:
            return []
        start, end = masked[1].lstrip("0"), masked[2][-PHONE_KEY_DIGITS:]
        near = [one for key, people in self._phones.items() if key.endswith(end) for one in people]

        def fits(phone: str) -> bool:
            digits = read_phone(phone).lstrip("0")
            # Either number may lack the code of the country, which has up to three digits.
            begins = [
                digits[at:].startswith(start) or digits.startswith(start[at:] or start) for at in range(4)
            ]
            return digits.endswith(end) and any(begins)

        return self._number([one for one in near[:CANDIDATES_MAX] if any(map(fits, self._read(one)))])

    def list_by_name(self, name: str) -> list[int]:
        """List the members whose name has all words of a payer's name."""
        return self._number(self._index.search(name)[0]) if name.strip() else []

    def has_signed_contacts(self, member: int) -> bool:
        """Return whether two officers have signed a member's present contact details."""
        if self._files is None:
            return False
        account = get_member(self._files.view, member).account
        current = self._files.read_contacts(account)
        return current is not None and are_signed(self._files.view, account, current.commitment)

    @cached_property
    def _accounts(self) -> dict[str, list[Address]]:
        return self._index.map_bank_accounts()

    @cached_property
    def _phones(self) -> dict[str, list[Address]]:
        return self._index.map_phones()

    def _read(self, account: Address) -> tuple[str, ...]:
        return () if self._files is None else self._files.find_contacts(account).phones

    def _number(self, accounts: list[Address]) -> list[int]:
        if self._files is None:
            return []
        return sorted({find_by_account(self._files.view, account) or 0 for account in accounts} - {0})
