"""Payment references by ISO 11649, such as RF72M0000014: `RF`, two check digits, a letter and seven digits.

Twelve characters are the most that an M-Pesa prompt takes. Reads no state.
"""

import unicodedata
from dataclasses import dataclass
from typing import Final

from protocol.contracts.bank_links import Target, TargetKind

LETTERS: Final = "MCLSEPB"
"""A member, a member's shares, a loan, a savings account, an employer, a pay-out and a pay-out batch."""
KINDS: Final = {
    "M": TargetKind.MEMBER,
    "C": TargetKind.SHARES,
    "L": TargetKind.LOAN,
    "S": TargetKind.SAVINGS,
    "P": TargetKind.PAYOUT,
    "B": TargetKind.PAYOUT_BATCH,
    "E": TargetKind.EMPLOYER,
}
NUMBER_MAX: Final = 9_999_999

_LENGTH: Final = 12
_DIGITS: Final = "0123456789"
_ALPHANUMERIC: Final = _DIGITS + "ABCDEFGHIJKLMNOPQRSTUVWXYZ"


@dataclass(frozen=True, slots=True)
class Reference:
    """What a payment reference names. `str` gives its twelve characters."""

    letter: str
    number: int

    def __str__(self) -> str:
        return format_reference(self.letter, self.number)

    @property
    def target(self) -> Target:
        """Return the target that it names; suspense if nothing can be posted to its letter."""
        kind = KINDS.get(self.letter)
        return Target(TargetKind.SUSPENSE) if kind is None else Target(kind, self.number)


def format_reference(letter: str, number: int) -> str:
    """Return the reference of a letter and a number.

    Raises:
        ValueError: the letter is unknown, or the number has more than seven digits.
    """
    if len(letter) != 1 or letter not in LETTERS or not 0 <= number <= NUMBER_MAX:
        raise ValueError(f"no reference has the letter {letter} and the number {number}")
    body = f"{letter}{number:07}"
    digits = "".join([str(int(character, 36)) for character in f"{body}RF00"])
    return f"RF{98 - int(digits) % 97:02}{body}"


def keep_alphanumeric(text: str) -> str:
    """Return the digits and Latin letters of a text in upper case, with full-width forms as plain ones."""
    return "".join([one for one in unicodedata.normalize("NFKC", text).upper() if one in _ALPHANUMERIC])


def parse_reference(text: str) -> Reference | None:
    """Return the reference that a text consists of, whatever its case and spaces, or None."""
    return _read(keep_alphanumeric(text))


def find_references(*texts: str) -> tuple[Reference, ...]:
    """List the distinct references with right check digits in the reference and text fields of an entry.

    The fields are joined, since banks break a reference at the end of a line or with MT940's `?NN` marks.
    """
    first, *fields = "".join(texts).replace("\r", "").replace("\n", "").split("?")
    joined = keep_alphanumeric(
        first + "".join([one[2:] if _has_digits(one[:2], 2) else one for one in fields])
    )
    found = [_read(f"RF{rest}"[:_LENGTH]) for rest in joined.split("RF")[1:]]
    return tuple(dict.fromkeys([reference for reference in found if reference is not None]))


def _has_digits(text: str, count: int) -> bool:
    return len(text) == count and all(one in _DIGITS for one in text)


def _read(text: str) -> Reference | None:
    if not _has_digits(text[5:], 7) or text[4] not in LETTERS:
        return None
    reference = Reference(text[4], int(text[5:]))
    return reference if str(reference) == text else None
