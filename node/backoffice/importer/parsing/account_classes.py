"""Find the class of an account of the old books by the words in its name."""

import re
import unicodedata
from collections.abc import Iterable, Mapping, Sequence
from functools import lru_cache
from typing import Final, NamedTuple

from node.backoffice.importer.parsing.synonyms import ACCOUNTS_FILE, Vocabulary, load_packaged
from node.backoffice.importer.source_data import ImportOptions
from protocol.contracts.ledger.chart import Chart

_MONEY: Final = (Chart.BANK, Chart.CASH)
_CREDIT_ASSETS: Final = (Chart.LOSS_ALLOWANCE,)
_EITHER_SIDE: Final = (Chart.EQUIPMENT, Chart.SUSPENSE, Chart.SURPLUS)
_CONTRA_WORDS: Final = re.compile("accumulated|provision|allowance|less|depreciation|累 计")


class _Match(NamedTuple):
    """Words that were found in a name; the greatest match counts."""

    length: int
    is_given: bool
    ledger_class: int
    words: str


class AccountClasses:
    """The words of accounts.toml, of the co-op's own file, and the names of its products and funds."""

    def __init__(self, vocabulary: Vocabulary, given: ImportOptions) -> None:
        self._table = load_packaged(ACCOUNTS_FILE)
        self._own = _list_words(vocabulary.own_classes)
        named = {"2020": given.savings_products, "1110": given.loan_products, "3030": given.funds}
        self._words = _list_words(self._table["classes"]) + _list_words(named, is_given=True)
        self._within = _list_words(self._table["within"])

    def find(self, name: str, balance: int, above: Sequence[str] = ()) -> int | None:
        """Return the class of an account, if its name tells it.

        Args:
            balance: debits are above zero.
            above: its type, and the names of the accounts or headings over it, the nearest first.
        """
        text, side = _spell(name), int(balance < 0)
        if own := _match(self._own, text):
            return max(own).ledger_class
        group = next((one for one in self._table["groups"] if _has_any(text, one["words"])), None)
        digit = group["digits"][side] if group else self._find_digit(above)
        found = _match(self._words + self._within if digit else self._words, text)
        if digit:
            found = [one for one in found if one.ledger_class // 1000 == digit]
        if (best := _choose(found, text, balance, is_certain=digit in (4, 5))) is not None:
            return best
        if group:
            return group["else"][side] or None
        inherited = self.find(above[0], balance, above[1:]) if above and not found else None
        return inherited or {4: Chart.OTHER_INCOME, 5: Chart.EXPENSES}.get(digit)

    def find_money(self, label: str) -> int | None:
        """Return the class of cash or of the bank, if a label names one of them."""
        found = [one for one in _match(self._own + self._words, _spell(label)) if one.ledger_class in _MONEY]
        return max(found).ledger_class if found else None

    def _find_digit(self, above: Sequence[str]) -> int:
        for text in map(_spell, above):
            digits = [int(digit) for digit, words in self._table["types"].items() if _has_any(text, words)]
            if len(digits) == 1:
                return digits[0]
        return 0


def _choose(found: list[_Match], text: str, balance: int, *, is_certain: bool) -> int | None:
    """Return the class of the longest words on the account's side, unless they are part of longer ones."""
    fitting = [one for one in found if is_certain or _fits_side(one.ledger_class, text, balance)]
    if not fitting:
        return None
    best = max(fitting)
    is_overruled = any(best.words in one.words and one.length > best.length for one in found)
    return None if is_overruled else best.ledger_class


def _fits_side(ledger_class: int, text: str, balance: int) -> bool:
    if ledger_class == Chart.EQUIPMENT and balance > 0:
        return " depreciation " not in text or " net " in text
    if ledger_class == Chart.EQUIPMENT and balance < 0:
        return _CONTRA_WORDS.search(text) is not None
    is_debit = ledger_class // 1000 in (1, 5) and ledger_class not in _CREDIT_ASSETS
    return not balance or ledger_class in _EITHER_SIDE or is_debit == (balance > 0)


@lru_cache(maxsize=1_024)
def _spell(text: str) -> str:
    """Return words in the singular between spaces; Chinese has a space between all its signs."""
    plain = re.sub("['’\u0300-\u036f]", "", unicodedata.normalize("NFKD", text).casefold())
    words = re.findall(r"[\u3400-\u9fff]|[^\W_\u3400-\u9fff]+", plain)
    return f" {' '.join(word.removesuffix('s') if len(word) > 3 else word for word in words)} "


def _list_words(table: Mapping[str, Iterable[str]], *, is_given: bool = False) -> list[_Match]:
    spelled = [(int(key), _spell(words)) for key, listed in table.items() for words in listed]
    return [_Match(len(words.encode()), is_given, key, words) for key, words in spelled if words.strip()]


def _match(known: list[_Match], text: str) -> list[_Match]:
    return [one for one in known if one.words in text]


def _has_any(text: str, words: Iterable[str]) -> bool:
    return any(_spell(one) in text for one in words)
