r"""The search index in memory: one line of text for each person, which a search scans.

    line = (space | word of the name)... | (tab | mark | exact value)... | tab | account in hex

So a word's prefix is found as " prefix", and a phone number, an ID or an old number as "\t#value\t". Nothing
that is typed is a pattern. The lines are joined into 256 pages by the first byte of the account, because one
long string is scanned several times as fast as many short ones.
"""

import heapq
import re
import unicodedata
from collections.abc import Iterable
from itertools import islice
from typing import Final, NamedTuple

from node.backoffice.directory.details import (
    PHONE_KEY_DIGITS,
    Contacts,
    Details,
    has_chinese,
    read_account_number,
    read_phone,
)
from node.backoffice.directory.reading import Files
from node.wallet.kyc_vault import plain_number
from protocol.contracts.directory.entries import walk_changed
from protocol.contracts.directory.records import COUNTER
from protocol.types import Address
from protocol.vm.view import View

RESULTS_MAX: Final = 20
QUERY_CHARS_MIN: Final = 2
"""Except for digits and Chinese."""
FILES_AT_ONCE: Final = 25
"""A step of following the chain, after which other calls get their turn."""

_ACCOUNT_CHARS: Final = 40
_PHONE: Final = "#"
_ID: Final = "="
_OLD_NUMBER: Final = "~"
_BANK_ACCOUNT: Final = "$"
_LETTERS: Final = str.maketrans(
    {"ø": "o", "ł": "l", "đ": "d", "ı": "i", "æ": "ae", "œ": "oe"}
    | dict.fromkeys("'\u2018\u2019\u02bc", "")
    | dict.fromkeys("-,.\u00b7", " ")
)
"""Letters that do not decompose; apostrophes, as in Ng'ang'a; and what separates words."""
_TITLES: Final = ("mr", "mrs", "ms", "miss", "dr", "prof", "rev")
_MEMBER_NUMBER: Final = re.compile(r"(?:m[ -]?)?([0-9]{1,9})", re.IGNORECASE)
_CODE: Final = re.compile(r"[^\W_]+(?:[ ./-]+[^\W_]+)*")


def split_words(text: str) -> list[str]:
    """Split a name into words, without case and accents."""
    if not text.isascii():
        bare = [char for char in unicodedata.normalize("NFKD", text) if not unicodedata.combining(char)]
        text = unicodedata.normalize("NFC", "".join(bare))
    return text.casefold().translate(_LETTERS).split()


def compare_names(known: str, written: str) -> bool | None:
    """Return whether two names are one person's, or None if one says too little, as a surname alone does.

    Every word of the shorter name must be in the other, in any order, or be its initial. A shared surname is
    not enough, since relatives often have neighbouring numbers.
    """
    few, many = sorted(
        ([one for one in split_words(name) if one not in _TITLES] for name in (known, written)), key=len
    )
    if not few:
        return None
    if "".join(few) == "".join(many):
        return True
    initials = []
    for word in few:
        if word in many:
            many.remove(word)
        else:
            initials.append(word)
    for word in initials:
        fitting = [one for one in many if one[0] == word[0] and 1 in (len(one), len(word))]
        if not fitting:
            return False
        many.remove(fitting[0])
    return True if len(few) > max(1, len(initials)) else None


def read_member_number(text: str) -> int | None:
    """Return the member number that `6` or `M-0006` means, or None for any other text."""
    found = _MEMBER_NUMBER.fullmatch(unicodedata.normalize("NFKC", text).strip())
    return None if found is None else int(found[1])


def _make_line(details: Details, contacts: Contacts) -> str:
    exact = [(_PHONE, read_phone(phone)[-PHONE_KEY_DIGITS:]) for phone in contacts.phones]
    exact += [(_ID, plain_number(details.id_number)), (_OLD_NUMBER, plain_number(details.old_number))]
    exact += [(_BANK_ACCOUNT, number) for number in contacts.accounts]
    words = [f" {word}" for word in split_words(details.name)]
    return "".join([*words, *[f"\t{mark}{value}" for mark, value in exact if value], "\t"])


class IndexContent(NamedTuple):
    """All that an index knows.

    Args:
        incomplete: the accounts of which something was missing when their files were read.
    """

    revision: int
    names: dict[Address, str]
    pages: list[str]
    incomplete: set[Address]


class SearchIndex:
    """The names and numbers of all records that a node has.

    Attributes:
        revision: of the directory, up to which it has read the files.
        names: each person's name as it is written.
        unsaved: the number of files that it has read since it was loaded or saved.
    """

    def __init__(self, content: IndexContent | None = None) -> None:
        content = content or IndexContent(0, {}, [""] * 256, set())
        self.revision, self.names, self._pages, self._incomplete = content
        self.unsaved = 0
        self._again: set[Address] = set()

    @property
    def content(self) -> IndexContent:
        """Return all that it knows, without copying it."""
        return IndexContent(self.revision, self.names, self._pages, self._incomplete | self._again)

    def count_behind(self, view: View) -> int:
        """Return at most how many files must be read before it agrees with a state."""
        return max(0, COUNTER.get_count(view, "revision") - self.revision) + len(self._again)

    def follow(self, files: Files) -> None:
        """Read the next files that have changed, or that have become readable."""
        changed = list(islice(walk_changed(files.view, self.revision), FILES_AT_ONCE))
        for revision, account in changed:
            self._read(files, account)
            self.revision = revision
        for _ in range(min(len(self._again), FILES_AT_ONCE - len(changed))):
            self._read(files, self._again.pop())

    def retry_incomplete(self) -> None:
        """Read the files again of which something was missing."""
        self._again |= self._incomplete
        self._incomplete.clear()

    def _read(self, files: Files, account: Address) -> None:
        self.unsaved += 1
        self._remove(account)
        if (record := files.read_record(account)) is None:
            return
        current = files.read_contacts(account)
        contacts = None if current is None else current.value
        if record.value is None or contacts is None:
            self._incomplete.add(account)
        if record.value is not None:
            self.add(account, record.value, contacts or Contacts())

    def add(self, account: Address, details: Details, contacts: Contacts) -> None:
        """Add a person who is not in the index."""
        self.names[account] = details.name
        self._pages[account[0]] += f"{_make_line(details, contacts)}{account.hex()}\n"

    def _remove(self, account: Address) -> None:
        self._incomplete.discard(account)
        if self.names.pop(account, None) is not None:
            before, _, after = self._pages[account[0]].partition(f"\t{account.hex()}\n")
            self._pages[account[0]] = before[: before.rfind("\n") + 1] + after

    # --- finding

    def search(self, text: str, first: Iterable[Address] = ()) -> tuple[list[Address], int]:
        """Return the best matches, exact ones before names in alphabetical order, and how many there are.

        Args:
            first: matches that the caller has found, by member number.
        """
        text = unicodedata.normalize("NFKC", text).strip()
        exact = dict.fromkeys(first)
        if any(map(str.isdigit, text)):
            exact |= dict.fromkeys([*self.find_old_number(text), *self.find_phone(text), *self.find_id(text)])
            exact |= dict.fromkeys(self.find_bank_account(text))
        named = self._find_name(text)
        if listed := {account.hex() for account in exact}:
            named = [line for line in named if line[-_ACCOUNT_CHARS:] not in listed]
        best = _read_accounts(heapq.nsmallest(RESULTS_MAX, named))
        return [*exact, *best][:RESULTS_MAX], len(exact) + len(named)

    def find_phone(self, text: str) -> list[Address]:
        """Return who has a phone number with the same last digits."""
        digits = read_phone(text)
        return self._find_exact(_PHONE, digits[-PHONE_KEY_DIGITS:]) if digits else []

    def find_phone_ending(self, digits: str) -> list[Address]:
        """Return who has a phone number that ends with some digits."""
        ending = re.compile(f"\t{_PHONE}[0-9]*{digits}\t")
        return _read_accounts(filter(ending.search, self._scan(f"{digits}\t")))

    def find_id(self, text: str) -> list[Address]:
        """Return who has an ID number; spaces, dashes and case do not count."""
        return self._find_exact(_ID, plain_number(text)) if _CODE.fullmatch(text) else []

    def find_bank_account(self, text: str) -> list[Address]:
        """Return who has a bank account of this number."""
        number = read_account_number(text)
        return self._find_exact(_BANK_ACCOUNT, number) if number else []

    def find_old_number(self, text: str) -> list[Address]:
        """Return who had a member number in the previous system."""
        return self._find_exact(_OLD_NUMBER, plain_number(text)) if _CODE.fullmatch(text) else []

    def map_phones(self) -> dict[str, list[Address]]:
        """Return who has each phone number, by its last digits; for many look-ups at once."""
        return self._map_exact(_PHONE)

    def map_bank_accounts(self) -> dict[str, list[Address]]:
        """Return who has each bank account number; for many look-ups at once."""
        return self._map_exact(_BANK_ACCOUNT)

    def _map_exact(self, mark: str) -> dict[str, list[Address]]:
        found: dict[str, list[Address]] = {}
        for line in self._scan(f"\t{mark}"):
            for value in line.split("\t")[1:-1]:
                if value.startswith(mark):
                    found.setdefault(value[1:], []).extend(_read_accounts([line]))
        return found

    def _find_exact(self, mark: str, value: str) -> list[Address]:
        return _read_accounts(sorted(self._scan(f"\t{mark}{value}\t")))

    def _find_name(self, text: str) -> list[str]:
        words = sorted(set(split_words(text)), key=len, reverse=True)
        if sum(map(len, words)) < QUERY_CHARS_MIN and not has_chinese(text):
            return []
        first, *others = [word if has_chinese(word) else f" {word}" for word in words]
        lines = self._scan(first)
        for needle in others:
            lines = [line for line in lines if needle in line]
        return lines

    def _scan(self, needle: str) -> list[str]:
        lines = []
        for page in self._pages:
            at = page.find(needle)
            while at >= 0:
                end = page.find("\n", at)
                lines.append(page[page.rfind("\n", 0, at) + 1 : end])
                at = page.find(needle, end)
        return lines


def _read_accounts(lines: Iterable[str]) -> list[Address]:
    return [Address(bytes.fromhex(line[-_ACCOUNT_CHARS:])) for line in lines]
