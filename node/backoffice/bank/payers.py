"""Whom the member directory knows as the payer of an entry."""

import re
from collections.abc import Iterator
from functools import cached_property
from typing import Final

from node.backoffice.directory.details import PHONE_KEY_DIGITS, is_same_phone, read_account_number, read_phone
from node.backoffice.directory.reading import Files
from node.backoffice.directory.search import SearchIndex, compare_names
from protocol.contracts.controls.signed_contacts import are_signed
from protocol.contracts.members.records import find_by_account, get_member
from protocol.types import Address

_MASKED: Final = re.compile(r"\+?([0-9]*) ?[*xX]{2,} ?([0-9]{3,})")


class Payers:
    """Finds members by what a statement says of a payer. Without files, it finds nobody.

    Args:
        is_bulk: it is asked for a whole statement, so it maps all numbers once instead of scanning for each.
    """

    def __init__(
        self, files: Files | None = None, index: SearchIndex | None = None, *, is_bulk: bool = True
    ) -> None:
        self._files, self._index, self._is_bulk = files, index or SearchIndex(), is_bulk

    def list_by_account(self, text: str) -> list[int]:
        """List the members who have a bank account of this number."""
        if not (number := read_account_number(text)):
            return []
        return self._number(
            self._accounts.get(number, []) if self._is_bulk else self._index.find_bank_account(text)
        )

    def list_by_phone(self, text: str) -> list[int]:
        """List the members who have this whole phone number."""
        if not (digits := read_phone(text)):
            return []
        key = digits[-PHONE_KEY_DIGITS:]
        near = self._phones.get(key, []) if self._is_bulk else self._index.find_phone(text)
        return self._number([one for one in near if any(is_same_phone(text, p) for p in self._read(one))])

    def walk_by_masked_phone(self, text: str, name: str = "") -> Iterator[tuple[int, bool]]:
        """Yield the members with a phone number that begins and ends like a masked one.

        Each comes with whether the payer's name is theirs too, and those come first.
        """
        if self._files is None or (masked := _MASKED.search(text)) is None:
            return
        start, end, view = masked[1].lstrip("0"), masked[2][-PHONE_KEY_DIGITS:], self._files.view
        near = [
            (not compare_names(self._index.names.get(one, ""), name), member, one)
            for one in self._index.find_phone_ending(end)
            if (member := find_by_account(view, one))
        ]

        def fits(phone: str) -> bool:
            digits = read_phone(phone).lstrip("0")
            # Either number may lack the code of the country, which has up to three digits.
            begins = [
                digits[at:].startswith(start) or digits.startswith(start[at:] or start) for at in range(4)
            ]
            return digits.endswith(end) and any(begins)

        for has_other_name, member, account in sorted(near):
            if any(map(fits, self._read(account))):
                yield member, not has_other_name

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
