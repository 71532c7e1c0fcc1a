"""The code by which a member answers a reader's letter: `ENGAGEMENT-dddd-dddd-dddd`.

Ten digits are the letter's number. The last two check them, the engagement and the member (mod 97), so a slip
of the finger or a neighbour's letter is noticed before anything is signed.
"""

import re
import secrets
from typing import Final, NamedTuple, Self

from node.common.errors import OperationError
from node.common.i18n.message import _
from node.common.parsing import normalise

_LETTERS: Final = 10**10
_CODE: Final = re.compile(r"([0-9]{1,9})[- ]([0-9]{4})[- ]?([0-9]{4})[- ]?([0-9]{2})([0-9]{2})")


class ReplyCode(NamedTuple):
    """A letter to a member."""

    engagement: int
    member: int
    letter: int

    @classmethod
    def draw(cls, engagement: int, member: int) -> Self:
        """Draw the code of a new letter."""
        return cls(engagement, member, secrets.randbelow(_LETTERS))

    @classmethod
    def read(cls, text: str, member: int) -> Self:
        """Read what a member typed.

        Raises:
            OperationError: letter.code.
        """
        if found := _CODE.fullmatch(normalise(text)):
            code = cls(int(found[1]), member, int(found[2] + found[3] + found[4]))
            if code.engagement and code._compute_check() == int(found[5]):
                return code
        raise OperationError(
            "letter.code",
            _("This is not the code of a balance confirmation request addressed to you."),
            _("a digit is wrong, or the request was sent to another member."),
            _("enter the code as printed on the request, for example 1-4821-7730-1942"),
        )

    def write(self) -> str:
        """Write it for the letter."""
        digits = f"{self.letter:010}{self._compute_check():02}"
        return f"{self.engagement}-{digits[:4]}-{digits[4:8]}-{digits[8:]}"

    def _compute_check(self) -> int:
        return int(f"{self.engagement}{self.member:010}{self.letter:010}") % 97
