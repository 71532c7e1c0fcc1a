"""Errors of builtin contracts: code, name and the message in both languages, in one declaration."""

from enum import Enum, IntEnum
from typing import Self

from protocol.vm.contract import ErrorType


class Retry(Enum):
    """Whether asking again can help, and how."""

    SAME = "same"
    LATER = "later"
    CHANGE = "change"
    NEVER = "never"


class ContractError(IntEnum):
    """The errors of one contract: `NAME = (code, retry, English, Chinese)`.

    The code is the contract's number * 100 + n. A message is (what happened, what to do): why follows from
    the reason in the receipt. One that words the reason itself is (what happened, why, what to do).
    """

    retry: Retry
    en: tuple[str, ...]
    zh: tuple[str, ...]

    def __new__(cls, code: int, retry: Retry, en: tuple[str, ...], zh: tuple[str, ...]) -> Self:
        """Make the member, which is its code."""
        error = int.__new__(cls, code)
        error._value_, error.retry, error.en, error.zh = code, retry, en, zh
        return error

    @classmethod
    def types(cls, *, without: tuple[Self, ...] = ()) -> tuple[ErrorType, ...]:
        """Return the schemas, as `Contract` lists them; the code of each is the member itself."""
        return tuple([ErrorType(error, error.name, error.en[0]) for error in cls if error not in without])
