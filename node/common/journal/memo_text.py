"""The memo of a payment as one line that is safe to show: the payer may have put any bytes there."""

import re
from typing import Final

SEALED_PREFIX: Final = b"\xff\x01"
"""What a private memo begins with, and no text does."""
_LINE_BREAKS: Final = "[\t\n\r\x85\u2028\u2029]+"
_STEERING: Final = "[\x00-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]"
"""What steers a terminal, or turns the rest of a line around."""


def format_memo(memo: bytes, sealed: str) -> str:
    """Write a memo as text where it is UTF-8, else as 0x-hex.

    Args:
        sealed: what stands for a private one.
    """
    if memo.startswith(SEALED_PREFIX):
        return sealed
    try:
        return format_line(memo.decode())
    except UnicodeDecodeError:
        return "0x" + memo.hex()


def format_line(text: str) -> str:
    """Write a text of somebody else as one line."""
    return re.sub(_STEERING, "\N{REPLACEMENT CHARACTER}", re.sub(_LINE_BREAKS, " ", text))
