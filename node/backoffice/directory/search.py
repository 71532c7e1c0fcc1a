r"""The search index in memory: one line of text for each person, which a search scans.

    line = (space | word of the name)... | (tab | mark | exact value)... | tab

So a word's prefix is found as " prefix", and a phone number, an ID or an old number as "\t#value\t". Nothing
that is typed is a pattern.
"""

import heapq
import re
import unicodedata
from collections.abc import Iterable
from itertools import islice
from typing import Final

from node.backoffice.directory.details import PHONE_KEY_DIGITS, Contacts, Details, has_chinese, read_phone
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

_PHONE: Final = "#"
_ID: Final = "="
_OLD_NUMBER: Final = "~"
_LETTERS: Final = str.maketrans(
    {"ø": "o", "ł": "l", "đ": "d", "ı": "i", "æ": "ae", "œ": "oe"}
    | dict.fromkeys("'\u2018\u2019\u02bc", "")
    | dict.fromkeys("-,.\u00b7", " ")
)
"""Letters that do not decompose; apostrophes, as in Ng'ang'a; and what separates words."""
_MEMBER_NUMBER: Final = re.compile(r"(?:m[ -]?)?([0-9]{1,9})", re.IGNORECASE)
_CODE: Final = re.compile(r"[^\W_]+(?:[ ./-]+[^\W_]+)*")


def split_words(text: str) -> list[str]:
    """Split a name into words, without case and accents."""
    if not text.isascii():
        bare = [char for char in unicodedata.normalize("NFKD", text) if not unicodedata.combining(char)]
        text = unicodedata.normalize("NFC", "".join(bare))
    return text.casefold().translate(_LETTERS).split()


def read_member_number(text: str) -> int | None:
    """Return the member number that `6` or `M-0006` means, or None for any other text."""
    found = _MEMBER_NUMBER.fullmatch(unicodedata.normalize("NFKC", text).strip())
    return None if found is None else int(found[1])


def _mark(mark: str, value: str) -> str:
    return f"\t{mark}{value}\t"


def _make_line(details: Details, contacts: Contacts) -> str:
    exact = [(_PHONE, read_phone(phone)[-PHONE_KEY_DIGITS:]) for phone in contacts.phones]
    exact += [(_ID, plain_number(details.id_number)), (_OLD_NUMBER, plain_number(details.old_number))]
    words = [f" {word}" for word in split_words(details.name)]
    return "".join([*words, *[f"\t{mark}{value}" for mark, value in exact if value], "\t"])


class SearchIndex:
    """The names and numbers of all records that a node has.

    Attributes:
        revision: of the directory, up to which it has read the files.
        names: each person's name as it is written.
    """

    def __init__(self) -> None:
        self.revision = 0
        self.names: dict[Address, str] = {}
        self._lines: dict[Address, str] = {}
        self._incomplete: set[Address] = set()
        self._again: set[Address] = set()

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
        self.names.pop(account, None)
        self._lines.pop(account, None)
        self._incomplete.discard(account)
        if (record := files.read_record(account)) is None:
            return
        current = files.read_contacts(account)
        contacts = None if current is None else current.value
        if record.value is None or contacts is None:
            self._incomplete.add(account)
        if record.value is not None:
            self.names[account] = record.value.name
            self._lines[account] = _make_line(record.value, contacts or Contacts())

    # --- finding

    def search(self, text: str, first: Iterable[Address] = ()) -> tuple[list[Address], int]:
        """Return the best matches, exact ones before names in alphabetical order, and how many there are.

        Args:
            first: matches that the caller has found, by member number.
        """
        text = unicodedata.normalize("NFKC", text).strip()
        exact = dict.fromkeys(first)
        if len(text) >= QUERY_CHARS_MIN or text.isdigit():
            exact |= dict.fromkeys([*self.find_old_number(text), *self.find_phone(text), *self.find_id(text)])
        named = [account for account in self._find_name(text) if account not in exact]
        best = heapq.nsmallest(RESULTS_MAX, named, key=self._lines.__getitem__)
        return [*exact, *best][:RESULTS_MAX], len(exact) + len(named)

    def find_phone(self, text: str) -> list[Address]:
        """Return who has a phone number with the same last digits."""
        digits = read_phone(text)
        return self._scan(_mark(_PHONE, digits[-PHONE_KEY_DIGITS:])) if digits else []

    def find_id(self, text: str) -> list[Address]:
        """Return who has an ID number; spaces, dashes and case do not count."""
        return self._find_code(_ID, text)

    def find_old_number(self, text: str) -> list[Address]:
        """Return who had a member number in the previous system."""
        return self._find_code(_OLD_NUMBER, text)

    def _find_code(self, mark: str, text: str) -> list[Address]:
        return self._scan(_mark(mark, plain_number(text))) if _CODE.fullmatch(text.strip()) else []

    def _find_name(self, text: str) -> list[Address]:
        words = sorted(set(split_words(text)), key=len, reverse=True)
        if sum(map(len, words)) < QUERY_CHARS_MIN and not has_chinese(text):
            return []
        first, *others = [word if has_chinese(word) else f" {word}" for word in words]
        found, lines = self._scan(first), self._lines
        for needle in others:
            found = [account for account in found if needle in lines[account]]
        return found

    def _scan(self, needle: str) -> list[Address]:
        return [account for account, line in self._lines.items() if needle in line]
