"""Recovery phrases: a key as words that a person can write down, in English or simplified Chinese.

Words, checksum and stretching are the `mnemonic` package's. This file finds the language, says which word is
wrong without repeating any, and keeps the words out of texts and logs. What becomes of the seed is told in
`derivation.py`.

Source: BIP-39.
"""

import io
import re
import secrets
from enum import Enum
from functools import cache
from typing import TYPE_CHECKING, BinaryIO, Final, NoReturn

from node.common.errors import OperationError
from node.common.i18n.message import Message, _
from node.common.parsing import FILE_BYTES_MAX, decode_text, fold_name

if TYPE_CHECKING:
    from mnemonic import Mnemonic

WORD_COUNTS: Final = (12, 15, 18, 21, 24)
NEW_PHRASE_WORDS: Final = 12
"""128 bits of chance: as strong as the curve itself, and half as much to write down as 24 words."""
_HAN: Final = "[\u4e00-\u9fff]"
_WORDS_A_STEP: Final = 3
"""A longer phrase has at least so many words more."""


class Language(Enum):
    """Name a word list; the value is the name that `mnemonic` gives it."""

    ENGLISH = "english"
    CHINESE = "chinese_simplified"


class Phrase:
    """Hold a checked phrase that shows itself only when asked. Made by `new_phrase` and `read_phrase`."""

    __slots__ = ("_words", "language")

    def __init__(self, words: str, language: Language) -> None:
        self._words = words
        self.language = language

    def reveal(self) -> str:
        """Return the words, separated by single spaces, for the one screen that shows them."""
        return self._words

    def seed(self, passphrase: str = "") -> bytes:
        """Stretch to the 64-byte seed. The passphrase of BIP-39, another one than that of a key file."""
        return _book(self.language).to_seed(self._words, passphrase)

    def __repr__(self) -> str:
        return f"Phrase({len(self._words.split())} words, {self.language.value})"

    def __reduce__(self) -> NoReturn:
        raise TypeError("a phrase is neither copied nor pickled")


def new_phrase(language: Language = Language.ENGLISH, word_count: int = NEW_PHRASE_WORDS) -> Phrase:
    """Draw a new phrase from the chance of the operating system."""
    assert word_count in WORD_COUNTS
    return phrase_of(secrets.token_bytes(word_count * 4 // 3), language)


def phrase_of(entropy: bytes, language: Language = Language.ENGLISH) -> Phrase:
    """Write 16, 20, 24, 28 or 32 bytes as a phrase."""
    return Phrase(_book(language).to_mnemonic(entropy), language)


def read_phrase(text: str) -> Phrase:
    """Read what a person typed: any spacing and case, with commas or numbers; Chinese also without spaces.

    Raises:
        OperationError: phrase.word_count, phrase.word or phrase.checksum; positions are named, words never.
    """
    words, language = _split(text)
    if len(words) not in WORD_COUNTS:
        raise _refused(
            "word_count",
            _("it has {count} words.", count=len(words)),
            _("enter all 12, 15, 18, 21 or 24 words"),
        )
    book = _book(language)
    known = frozenset(book.wordlist)
    wrong = [str(position) for position, word in enumerate(words, 1) if word not in known]
    if wrong:
        why = _("not in the {value} word list: word {names}.", value=language.value, names=", ".join(wrong))
        raise _refused("word", why, _("compare these words with what you wrote down"))
    joined = " ".join(words)
    if not book.check(joined):
        raise _refused(
            "checksum",
            _("all the words are known, but they do not form a valid phrase."),
            _("check their order"),
        )
    return Phrase(joined, language)


def read_piped_phrase(stream: BinaryIO) -> str:
    """Return the text of a phrase that comes from a file or a program, in any number of lines.

    What follows a whole phrase in the first line is left unread, such as a script's passphrase, unless it
    goes on with words: the first half of one long phrase in sixteen is a phrase itself, of another key.

    Raises:
        BadInput: it is no text.
    """
    data = stream.readline(FILE_BYTES_MAX)
    words, language = _split(data.decode(errors="replace"))
    if isinstance(stream, io.BufferedReader) and _book(language).check(" ".join(words)):
        lines = dict.fromkeys(
            stream.peek().decode(errors="replace").splitlines()
        )  # A passphrase comes twice.
        following, _ = _split(" ".join(lines))
        if sum(word in _book(language).wordlist for word in following) < _WORDS_A_STEP:
            return " ".join(words)
    return decode_text(data + stream.read(FILE_BYTES_MAX), "stdin")


def _split(text: str) -> tuple[list[str], Language]:
    """Return the words of a text, in the order of their numbers where each has one: cards have columns."""
    text = fold_name(text)
    is_chinese = len(re.findall(_HAN, text)) > len(re.findall("[a-z]+", text))
    word = rf"{_HAN}|[a-z]+" if is_chinese else r"[^\W\d_]+"  # Every Chinese word is one character.
    found = [(int(number or 0), one) for number, one in re.findall(rf"(?:([0-9]{{1,2}})\W*)?({word})", text)]
    if sorted(number for number, _ in found) == list(range(1, len(found) + 1)):
        found.sort()
    return [one for _, one in found], Language.CHINESE if is_chinese else Language.ENGLISH


def _refused(kind: str, why: Message, do: Message) -> OperationError:
    return OperationError(f"phrase.{kind}", _("The recovery phrase was not accepted."), why, do)


@cache
def _book(language: Language) -> "Mnemonic":
    # Imported when first needed: most commands never touch a phrase, and all of them should start fast.
    from mnemonic import Mnemonic

    return Mnemonic(language.value)
