"""Find the class of an account of the old books, if every word of its name is understood.

One word can turn a name into its opposite: "Rent deposit" is no rent, and "Cash shortage" no cash. So a known
word counts only when all the other words are known to leave its meaning as it is.
"""

import re
import unicodedata
from collections.abc import Iterable, Mapping, Sequence
from functools import lru_cache
from typing import Any, Final, NamedTuple

from node.backoffice.importer.parsing.synonyms import ACCOUNTS_FILE, Vocabulary, load_packaged
from node.backoffice.importer.source_data import ImportOptions
from protocol.contracts.ledger.chart import Chart

_MONEY: Final = (Chart.BANK, Chart.CASH)
_CREDIT_ASSETS: Final = (Chart.LOSS_ALLOWANCE,)
_EITHER_SIDE: Final = (Chart.EQUIPMENT, Chart.SUSPENSE, Chart.SURPLUS)
_CONTRA_WORDS: Final = re.compile("accumulated|provision|allowance|less|depreciation|累 计")
_SUBJECTS: Final = (Chart.EXPENSES, Chart.FEE_INCOME, Chart.OTHER_INCOME)
"""Their words also say what is owed or prepaid, as in "Salaries payable"."""
_PROFIT_AND_LOSS: Final[dict[int, int]] = {4: Chart.OTHER_INCOME, 5: Chart.EXPENSES}
"""The general class of income and of expenses, by their first digit."""
_BANK_NAME: Final = re.compile(r" \w+ bank ")
"""A proper name, where other words already say that it is a bank account: "Checking - Harbor Bank"."""
_PREPOSITION: Final = re.compile(" (?:on|of|for|at|in|from|to) .*")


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
        parts = {key: " ".join(names).split() for key, names in named.items()}
        self._qualifiers = _list_words(self._table["qualifiers"]) + _list_words(parts)
        self._plain = [*map(_spell, (*self._table["plain"], given.asset))]

    def find(self, name: str, balance: int, above: Sequence[str] = ()) -> int | None:
        """Return the class of an account, if its whole name or its place in the trial balance tells it.

        Args:
            balance: debits are above zero.
            above: its type, and the names of the accounts or headings over it, the nearest first.
        """
        text = _spell(name)
        if own := _match(self._own, text):
            return max(own).ledger_class
        digit = self._find_digit(above, balance)
        found = _match(self._words, text)
        if digit:
            found = [one for one in found + _match(self._within, text) if one.ledger_class // 1000 == digit]
        fitting = [
            one for one in found if digit in _PROFIT_AND_LOSS or _fits_side(one.ledger_class, text, balance)
        ]
        if understood := self._choose(text, fitting) or self._find_by_group(text, balance):
            return understood
        inherited = (self.find(above[0], balance, above[1:]) if above else None) or _PROFIT_AND_LOSS.get(
            digit
        )
        return inherited if all(one.ledger_class == inherited for one in found) else None

    def guess(self, name: str) -> int | None:
        """Return the class of the longest known words in a name. This only tells accounts from other rows."""
        found = _match(self._own + self._words, _spell(name))
        return max(found).ledger_class if found else self.find(name, 1) or self.find(name, -1)

    def find_money(self, label: str) -> int | None:
        """Return the class of cash or of the bank, if a label names one of them."""
        found = [one for one in _match(self._own + self._words, _spell(label)) if one.ledger_class in _MONEY]
        return max(found).ledger_class if found else None

    def _choose(self, text: str, found: list[_Match], beside: Sequence[str] = ()) -> int | None:
        """Return the class whose words explain a whole name; of several, the one with the longest words."""
        # The last noun says what a thing is: "Transport equipment" is not transport.
        deciding = [one for one in found if self._find_head(one.words) == self._find_head(text)] or found
        for best in sorted(deciding, reverse=True):
            known = [one.words for one in found + self._qualifiers if one.ledger_class == best.ledger_class]
            if best.ledger_class == Chart.BANK and sum(one.ledger_class == Chart.BANK for one in found) > 1:
                known += _BANK_NAME.findall(text)
            if _is_covered(text, [*known, *beside, *self._plain]):
                return best.ledger_class
        return None

    def _find_head(self, text: str) -> list[str]:
        return [word for word in _PREPOSITION.sub("", text).split() if f" {word} " not in self._plain][-1:]

    def _find_by_group(self, text: str, balance: int) -> int | None:
        """Return the class of a name with a word such as "payable", which says what kind of account it is."""
        group, side = self._find_group(text), int(balance < 0)
        if group is None:
            return None
        beside, general = [*map(_spell, group["words"])], group["else"][side]
        found = [
            one
            for one in _match(self._words + self._within, text)
            if one.ledger_class // 1000 == group["digits"][side]
            and _fits_side(one.ledger_class, text, balance)
        ]
        if understood := self._choose(text, found, beside):
            return understood
        known = [
            one.words for one in self._words + self._qualifiers if one.ledger_class in (general, *_SUBJECTS)
        ]
        return general if general and _is_covered(text, [*known, *beside, *self._plain]) else None

    def _find_group(self, text: str) -> dict[str, Any] | None:
        return next((one for one in self._table["groups"] if _has_any(text, one["words"])), None)

    def _find_digit(self, above: Sequence[str], balance: int) -> int:
        for text in map(_spell, above):
            digits = [int(digit) for digit, words in self._table["types"].items() if _has_any(text, words)]
            if len(digits) == 1:
                group = self._find_group(text)  # "Accrued expenses" are no expenses.
                return int(group["digits"][balance < 0]) if group else digits[0]
        return 0


def _is_covered(text: str, known: Iterable[str]) -> bool:
    """Return whether every word of a text, apart from numbers, is part of a known phrase."""
    rest = list(text)
    for words in known:
        start = text.find(words)
        while start >= 0:
            rest[start : start + len(words)] = " " * len(words)
            start = text.find(words, start + 1)
    return not any(map(str.isalpha, rest))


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
    return f" {' '.join(map(_make_singular, words))} "


def _make_singular(word: str) -> str:
    return re.sub("(?<=ss)es$|(?<!s)s$", "", word) if len(word) > 3 else word


def _list_words(table: Mapping[str, Iterable[str]], *, is_given: bool = False) -> list[_Match]:
    spelled = [(int(key), _spell(words)) for key, listed in table.items() for words in listed]
    return [_Match(len(words.encode()), is_given, key, words) for key, words in spelled if words.strip()]


def _match(known: list[_Match], text: str) -> list[_Match]:
    return [one for one in known if one.words in text]


def _has_any(text: str, words: Iterable[str]) -> bool:
    return any(_spell(one) in text for one in words)
