"""The words of a finding or an answer: `salt | UTF-8`. The chain has only their SHA-256."""

import secrets
from typing import Final

from node.common.errors import OperationError
from node.common.i18n.message import Bilingual
from node.common.i18n.shared_messages import NOTHING_SIGNED

WORDS_BYTES_MAX: Final = 8_000
SALT_BYTES: Final = 16


def salt_words(text: str) -> bytes:
    """Put a fresh salt before words.

    Raises:
        OperationError: finding.words.
    """
    plain = text.strip().encode()
    if not 0 < len(plain) <= WORDS_BYTES_MAX:
        raise OperationError(
            "finding.words",
            NOTHING_SIGNED,
            Bilingual(
                "the text is {count:,} bytes long; it must be 1 to {most:,} bytes.",
                "内容有 {count:,} 字节，应为 1 至 {most:,} 字节。",
                count=len(plain),
                most=WORDS_BYTES_MAX,
            ),
            Bilingual("describe briefly what is wrong, or what was done", "请简要写明问题或处理情况"),
        )
    return secrets.token_bytes(SALT_BYTES) + plain


def read_words(salted: bytes) -> str:
    """Return the words behind their salt."""
    return salted[SALT_BYTES:].decode(errors="replace")
