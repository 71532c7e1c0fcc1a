"""Update the `.po` files from the source, and check them."""

from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Final

from babel.messages.catalog import Catalog
from babel.messages.pofile import read_po, write_po

from node.common.i18n.catalogue import LOCALE
from node.common.i18n.sentences import list_gaps
from node.devtools.translations.extract import Text

CHINESE: Final = "zh"
"""The one language that must be complete. Any other falls back to English where it is not."""


def main(arguments: list[str], usage: str, texts: Sequence[Text]) -> int:
    """Run `scripts/translations`, and return its exit code."""
    paths = sorted(LOCALE.glob("*.po"))
    match arguments:
        case ["update", *languages]:
            for path in [LOCALE / f"{language}.po" for language in languages] or paths:
                print(f"{path}: {update_catalogue(path, texts):,} texts have no translation.")
            return 0
        case ["check"]:
            problems = [f"{path.name}: {problem}" for path in paths for problem in find_problems(path, texts)]
            print("\n".join(problems) or "The catalogues agree with the source.")
            return 1 if problems else 0
    print(usage)
    return 2


def update_catalogue(path: Path, texts: Sequence[Text]) -> int:
    """Write a catalogue with exactly these texts and their translations; return how many have none."""
    old, new = load_catalogue(path), Catalog(fuzzy=False)
    for text in _select(texts, path.stem):
        entry = new.add(text.id, "", context=text.context or None, auto_comments=text.note.splitlines())
        if known := old.get(text.id, text.context or None):
            entry.string, entry.user_comments = known.string, known.user_comments
        entry.flags = {"fuzzy"} if known and known.fuzzy else set()
    save_catalogue(path, new)
    return sum(not entry.string for entry in new if entry.id)


def find_problems(path: Path, texts: Sequence[Text]) -> Iterator[str]:
    """Describe what is wrong with a catalogue."""
    entries = {(entry.id, entry.context or ""): entry for entry in load_catalogue(path) if entry.id}
    wanted = {(text.id, text.context): text for text in _select(texts, path.stem)}
    for key in entries:
        if key not in wanted:
            yield f"{key[0]!r} is obsolete; run scripts/translations update"
    for key, text in wanted.items():
        entry = entries.get(key)
        if entry is None or not entry.string or entry.fuzzy:
            if path.stem == CHINESE:
                state = "fuzzy" if entry and entry.fuzzy else "missing"
                yield f"{text.id!r} ({text.place}) is {state}; run scripts/translations update"
        elif list_placeholders(str(entry.string)) != list_placeholders(text.id):
            yield f"{text.id!r} ({text.place}) has other placeholders than its translation {entry.string!r}"


def list_placeholders(text: str) -> set[str] | None:
    """Return the names of the placeholders of a text, or None if its braces do not match."""
    try:
        return set(list_gaps(text))
    except ValueError:
        return None


def load_catalogue(path: Path) -> Catalog:
    """Read a `.po` file; one that does not exist is empty."""
    if not path.exists():
        return Catalog()
    with path.open("rb") as file:
        return read_po(file, abort_invalid=True)


def save_catalogue(path: Path, catalogue: Catalog) -> None:
    """Write a `.po` file, sorted and without dates or line numbers, which would change needlessly."""
    with path.open("wb") as file:
        file.write(
            b'msgid ""\nmsgstr ""\n"Project-Id-Version: coopd\\n"\n"Language: %s\\n"\n' % path.stem.encode()
        )
        file.write(b'"Content-Type: text/plain; charset=UTF-8\\n"\n\n')
        write_po(file, catalogue, width=0, omit_header=True, sort_output=True, no_location=True)


def _select(texts: Sequence[Text], language: str) -> list[Text]:
    return [text for text in texts if not (text.has_chinese and language == CHINESE)]
