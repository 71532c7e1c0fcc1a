"""The words by which headings, cells and accounts are known: the program's, and a co-op's own."""

import re
import tomllib
from collections.abc import Collection, Iterator, Mapping
from functools import cache
from pathlib import Path
from typing import Any, Final, NamedTuple

from node.backoffice.importer.source_data import ImportOptions
from node.common.i18n.message import _
from node.common.i18n.shared_messages import CORRECT_THE_LINE
from node.common.parsing import BadInput
from node.common.spreadsheets.headings import BRACKETS, fold
from node.common.toml_file import read_toml_file

HEADINGS_FILE: Final = "headings.toml"
ACCOUNTS_FILE: Final = "accounts.toml"

_AGEING: Final = re.compile(
    r"(?:逾期)?(?:\d+ ?(?:-|–|to|至) ?\d+|(?:over|above|more than|>) ?\d+|\d+ ?\+|\d+天以上) ?(?:days?|天)?"
)
_OWN_RANK: Final = -1_000
"""Added to the rank of a co-op's own headings."""


class Meaning(NamedTuple):
    """A field that a heading can stand for.

    Args:
        rank: of two headings for one field, the lower one tells more.
        name: of the product or fund that the heading names.
    """

    field: str
    rank: int
    name: str = ""


@cache
def load_packaged(name: str) -> dict[str, Any]:
    """Return one of the two files that come with the program."""
    return tomllib.loads(Path(__file__).with_name(name).read_text(encoding="utf-8"))


class Vocabulary:
    """The words for one folder.

    Raises:
        OperationError: a file of words in the folder cannot be read.
    """

    def __init__(self, folder: Path, given: ImportOptions | None = None) -> None:
        packaged = load_packaged(HEADINGS_FILE)
        own = _load_own(folder / HEADINGS_FILE, {part: packaged[part] for part in ("headings", "words")})
        self._headings = _index(packaged["headings"]) | _index(own["headings"], _OWN_RANK)
        self._fineract = _index(packaged["fineract"])
        self.words = {key: [*own["words"].get(key, ()), *words] for key, words in packaged["words"].items()}
        self._folded: dict[str, list[str]] = {
            key: [fold(word) for word in words] for key, words in self.words.items()
        }
        classes = {"classes": load_packaged(ACCOUNTS_FILE)["classes"]}
        self.own_classes = _load_own(folder / ACCOUNTS_FILE, classes)["classes"]
        self._currency = fold(given.asset) if given else ""
        self._named: dict[str, Meaning] = {}
        if given:
            self._add_names("loan.principal", given.loan_products)
            self._add_names("fund.paid", given.funds)
            self._add_names("savings.balance", given.savings_products)

    def find_meanings(self, heading: str, *, is_fineract: bool = False) -> tuple[Meaning, ...]:
        """Return what a heading can mean; nothing if it is unknown."""
        if is_fineract:
            return self._fineract.get(fold(heading), ())
        if _AGEING.fullmatch(" ".join(heading.casefold().split())):
            return (Meaning("loan.ageing", 0),)
        for key in self._spell(heading):
            named, known = self._named.get(key), self._headings.get(key, ())
            if named and not known:
                return (named,)
            if known:
                return tuple(named if named and named.field == one.field else one for one in known)
        return ()

    def is_heading(self, text: str) -> bool:
        """Return whether a text is a known heading."""
        return bool(self.find_meanings(text[:200]))

    def is_known_in_full(self, heading: str, field: str) -> bool:
        """Return whether a heading is listed for a field with all its words, those in brackets too."""
        return any(one.field == field for one in self._headings.get(fold(heading), ()))

    def is_fineract(self, headings: Collection[str]) -> bool:
        """Return whether headings are those of a template of Fineract."""
        return any("*" in one and fold(one) in self._folded["fineract"] for one in headings)

    def find_word(self, group: str, text: str, *, anywhere: bool = False) -> str:
        """Return what a cell says in the words of a group, such as `dormant` of `standing`, or nothing."""
        folded = fold(text)
        for key, words in self._folded.items():
            if key.startswith(f"{group}.") and any(
                one in folded if anywhere else one == folded for one in words
            ):
                return key.partition(".")[2]
        return ""

    def _add_names(self, field: str, names: tuple[str, ...]) -> None:
        for name in names:
            for filler in ("", *self._folded["filler"]):
                for key in (fold(name) + filler, filler + fold(name)):
                    self._named[key] = Meaning(field, 0, name)

    def _spell(self, heading: str) -> Iterator[str]:
        """Yield a heading with ever less of what may be a unit, a count or a day."""
        yield fold(heading)
        key = fold(BRACKETS.sub("", heading))
        yield key
        yield (key := key.replace("%", "").removesuffix(self._currency))
        yield re.sub(r"(?:as)?(?:at|of|on)(?=\d).*|\d", "", key)


def _index(table: Mapping[str, list[str]], first_rank: int = 0) -> dict[str, tuple[Meaning, ...]]:
    index: dict[str, tuple[Meaning, ...]] = {}
    for field, words in table.items():
        for rank, key in enumerate(dict.fromkeys(filter(None, map(fold, words))), first_rank):
            index[key] = (*index.get(key, ()), Meaning(field, rank))
    return index


def _load_own(path: Path, known: Mapping[str, Collection[str]]) -> dict[str, dict[str, list[str]]]:
    """Read the lists of words that a co-op adds, under the sections and keys that are known."""
    own: dict[str, dict[str, list[str]]] = {section: {} for section in known}
    for section, table in read_toml_file(path).table.items() if path.is_file() else ():
        for key, words in _flatten(table):
            is_list = isinstance(words, list) and all(isinstance(word, str) for word in words)
            if key not in known.get(section, ()) or not is_list:
                raise BadInput(
                    "books.words",
                    _("{name} cannot be used.", name=path.name),
                    _(
                        "{key!r} in {section!r} is not a known key, or is not a list of words; sections: "
                        "{known}.",
                        key=key,
                        section=section,
                        known=", ".join(known),
                    ),
                    CORRECT_THE_LINE,
                )
            own[section][key] = words
    return own


def _flatten(value: Any, key: str = "") -> Iterator[tuple[str, Any]]:
    """Yield the values of a table by dotted keys, whether these stood in quotation marks or not."""
    if not isinstance(value, dict):
        yield key, value
        return
    for part, inner in value.items():
        yield from _flatten(inner, f"{key}.{part}" if key else part)
