"""A tolerant reader of TOML files that also finds the line of each key.

A byte-order mark, UTF-16, any line ends, full-width digits and curly quotation marks are read as they are
meant.
"""

import re
import tomllib
import unicodedata
from pathlib import Path
from typing import Any, Final, TypeAlias

from node.common.errors import OperationError
from node.common.i18n.message import _
from node.common.i18n.shared_messages import CORRECT_THE_LINE, SENTENCE
from node.common.i18n.translation import as_message
from node.common.parsing import BadInput, read_text_file

KeyPath: TypeAlias = tuple[str | int, ...]
"""Where a value stands, as in ("loans", 0, "rate")."""

_QUOTED: Final = re.compile(r"""("(?:\\.|[^"\\\n])*"|'[^'\n]*'|#[^\n]*)""")
_QUOTES: Final = str.maketrans("“”„‟‘’", '""""\'\'')
_NAME: Final = r"""(?:"(?:\\.|[^"\\])*"|'[^']*'|[\w-]+)"""
_NAMES: Final = rf"{_NAME}(?:\s*\.\s*{_NAME})*"
_HEADER: Final = re.compile(rf"\s*(\[\[?)\s*({_NAMES})\s*\]")
_KEY: Final = re.compile(rf"\s*({_NAMES})\s*=")


class TomlFile:
    """What a file says, with the line of each key.

    Args:
        name: as messages call it.
        text: its content.

    Raises:
        OperationError: `terms.toml`: the text is not TOML; the message names the line.
    """

    def __init__(self, name: str, text: str) -> None:
        self.name = name
        text = text.replace("\r\n", "\n").replace("\r", "\n")
        self.table = _parse(name, text)
        self._lines = _find_lines(_normalise(text))

    def find_line(self, *path: str | int) -> int | None:
        """Return the line of a key, or of the nearest table around it."""
        for length in range(len(path), 0, -1):
            if path[:length] in self._lines:
                return self._lines[path[:length]]
        return None

    def locate(self, *path: str | int) -> str:
        """Return where a key stands, as in `founding.toml, line 24`."""
        line = self.find_line(*path)
        return self.name if line is None else _("{name}, line {line}", name=self.name, line=line)


def read_toml_file(path: Path) -> TomlFile:
    """Read a TOML file.

    Raises:
        OperationError: `terms.file`: it cannot be read; `terms.toml`: it is not TOML.
    """
    try:
        return TomlFile(path.name, read_text_file(path))
    except BadInput as bad:
        raise bad.under("terms.file") from bad


def _parse(name: str, text: str) -> dict[str, Any]:
    try:
        # A fraction stays the text that was typed: no amount ever is a binary fraction.
        return tomllib.loads(text, parse_float=str)
    except (ValueError, RecursionError) as failure:
        try:
            return tomllib.loads(_normalise(text), parse_float=str)
        except (ValueError, RecursionError):
            raise OperationError(
                "terms.toml",
                _("{name} is not valid TOML.", name=name),
                SENTENCE(text=as_message(failure)),
                CORRECT_THE_LINE,
            ) from failure


def _normalise(text: str) -> str:
    """Return a text with plain digits, signs and quotation marks where nothing is quoted."""
    parts = _QUOTED.split(text)
    parts[::2] = [unicodedata.normalize("NFKC", part).translate(_QUOTES) for part in parts[::2]]
    return "".join(parts)


def _find_lines(text: str) -> dict[KeyPath, int]:
    found: dict[KeyPath, int] = {}
    counts: dict[KeyPath, int] = {}
    table: KeyPath = ()
    for number, line in enumerate(text.split("\n"), 1):
        if header := _HEADER.match(line):
            table = _split_names(header[2])
            if header[1] == "[[":
                counts[table] = counts.get(table, -1) + 1
                table = (*table, counts[table])
            found.setdefault(table, number)
        elif key := _KEY.match(line):
            found.setdefault((*table, *_split_names(key[1])), number)
    return found


def _split_names(dotted: str) -> KeyPath:
    names: list[str] = []
    inner: Any = tomllib.loads(f"{dotted} = 0")
    while isinstance(inner, dict):
        name, inner = next(iter(inner.items()))
        names.append(name)
    return tuple(names)
