"""Read a file of separated values: find its encoding and its separator."""

import csv
import io
import re
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from itertools import islice
from typing import Final

from node.common.i18n.message import _
from node.common.spreadsheets.headings import HEAD_ROWS_MAX
from node.common.spreadsheets.sheets import Budget, Row, Sheet, Unreadable, too_many_cells

SEPARATORS: Final = ",;\t|"
SEPARATORS_MAX: Final = 1_000_000
"""In one row, however many of its fields are empty."""

_MARKS: Final = (
    (b"\xef\xbb\xbf", "utf-8"),
    (b"\xff\xfe\0\0", "utf-32"),
    (b"\0\0\xfe\xff", "utf-32"),
    (b"\xff\xfe", "utf-16"),
    (b"\xfe\xff", "utf-16"),
)
_USUAL: Final = ("gb18030", "cp1252")
_RARE: Final = ("big5", "cp1250", "cp1251", "cp1256", "cp850", "mac_roman")
"""Offered only when neither usual encoding gives words."""
_WORD: Final = re.compile(r"[A-Za-z]{0,40}[^\x00-\x7f][A-Za-z\x80-\U0010ffff]*")
_ODD: Final = re.compile(
    r"[A-Za-z][\u3400-\u9fff]|[\u3400-\u9fff][A-Za-z]|[\ue000-\uf8ff]|[\xc0-\xff]{4}|[a-z\xdf-\xff][\xc0-\xde]"
    r"|[^\W\d][\xa1-\xb3\xb5-\xbf\xd7\xf7\u0192\u02c6\u02dc\u2020-\u2030\u2122][^\W\d]|[\xa1-\xff][\xa1-\xbf\xd7\xf7]"
)
"""What a word read in the wrong encoding has: Chinese beside Latin letters, or signs such as ¼ inside."""
_UNSEEN: Final = re.compile("[\ufeff\u200b\u200e\u200f\u202a\u202c\u2060\x1a]")
_SAMPLE_WORDS: Final = 2_000
_SAMPLE_ROWS: Final = 200
_SAMPLE_BYTES: Final = 200_000


def list_encodings(data: bytes) -> dict[str, str]:
    """Return the one encoding of a text, or all that are as likely, each with a word as it reads then.

    Raises:
        Unreadable: it is no text.
    """
    for mark, encoding in _MARKS:
        if data.startswith(mark):
            return {encoding: ""}
    if data.count(0) > len(data) // 20:  # Every digit and separator of UTF-16 has a zero byte.
        return {"utf-16-be" if data[::2].count(0) > data[1::2].count(0) else "utf-16-le": ""}
    with suppress(UnicodeDecodeError):
        data.decode("utf-8")
        return {"utf-8": ""}
    words = _sample_words(data, _USUAL)
    odd = {
        encoding: sum(_ODD.search(word) is not None for word in found) for encoding, found in words.items()
    }
    best = {encoding: words[encoding] for encoding in odd if odd[encoding] == min(odd.values())}
    if all(odd[encoding] * 2 > len(words[encoding]) for encoding in best):
        best = words | _sample_words(data, _RARE)
    return {encoding: " ".join(found[:3])[:60] for encoding, found in best.items()}


def choose_encoding(data: bytes, likely: Sequence[str], is_heading: Callable[[str], bool]) -> str:
    """Return the encoding in which most headings are known, or else the first."""

    def count_headings(encoding: str) -> int:
        head = data[: _SAMPLE_BYTES // 10].decode(encoding, errors="replace")
        return sum(map(is_heading, re.split(r'[,;\t|"\r\n]+', head)))

    return max(likely, key=count_headings) if likely[1:] else next(iter(likely), "utf-8")


def read_text(
    file: str,
    data: bytes,
    encoding: str,
    is_heading: Callable[[str], bool],
    head: int | None,
    budget: Budget | None = None,
) -> Sheet:
    """Return the sheet of a text file; with `head`, only so many rows.

    Raises:
        Unreadable: it is damaged, or too large.
    """
    try:
        text = _UNSEEN.sub("", data.decode(encoding))
    except UnicodeDecodeError:
        text = "\0"
    if "\0" in text:
        raise Unreadable(
            "file.kind",
            _("this is not a text file, or it is damaged; export it again"),
        )
    said = re.match(r"sep=([,;\t|])[\r\n]+", text)  # A line for Excel, which does not count it as a row.
    text = text[said.end() :] if said else text
    sample = text[:_SAMPLE_BYTES].encode()
    separator = said[1] if said else max(SEPARATORS, key=lambda one: _rate_separator(sample, one, is_heading))
    shown = encoding.removesuffix("-le").removesuffix("-be")
    sheet = Sheet(file, encoding=shown, separator=separator, budget=budget or Budget())
    data = text.encode()  # One character beyond Latin-1 makes a text take two or four bytes for each.
    del text
    for number, fields in enumerate(_split_checked(data, separator), 1):
        row: Row = [one.rstrip() or None for one in fields]
        while row and row[-1] is None:
            row.pop()
        if row:
            sheet.add(number, row)
            sheet.fields.append(len(fields))
        if len(sheet.rows) == head:
            break
    return sheet


def _sample_words(data: bytes, encodings: tuple[str, ...]) -> dict[str, list[str]]:
    """Return the first words beyond ASCII, in each encoding that can read the whole."""
    words = {}
    lines = b"".join(islice((line for line in io.BytesIO(data) if not line.isascii()), _SAMPLE_WORDS))
    for encoding in encodings:
        with suppress(UnicodeDecodeError):
            data.decode(encoding)
            words[encoding] = [
                one[0] for one in islice(_WORD.finditer(lines.decode(encoding)), _SAMPLE_WORDS)
            ]
    return words


def _split(data: bytes, separator: str, *, strict: bool = False) -> Iterator[list[str]]:
    separators = 0

    def walk_lines() -> Iterator[str]:
        """Stop before a row of millions of fields, which would take the memory before it is refused."""
        nonlocal separators
        for line in io.TextIOWrapper(io.BytesIO(data), "utf-8", newline=""):
            if (separators := separators + line.count(separator)) > SEPARATORS_MAX:
                raise too_many_cells()
            yield line

    is_spaced = f'{separator} "'.encode() in data
    for row in csv.reader(walk_lines(), delimiter=separator, skipinitialspace=is_spaced, strict=strict):
        separators = 0
        yield row


def _rate_separator(
    sample: bytes, separator: str, is_heading: Callable[[str], bool]
) -> tuple[bool, int, int]:
    """Return whether it sets known headings apart, how many rows get as many fields, and how many fields."""
    rows: list[list[str]] = []
    with suppress(csv.Error):
        rows.extend(islice(_split(sample, separator), _SAMPLE_ROWS))
    has_headings = any(sum(map(is_heading, row[:50])) > 1 for row in rows[:HEAD_ROWS_MAX])
    counts = Counter(len(row) for row in rows if len(row) > 1)
    return has_headings, *max(((count, fields) for fields, count in counts.items()), default=(0, 0))


def _split_checked(data: bytes, separator: str) -> Iterator[list[str]]:
    """Yield the rows; a stray quotation mark may stand anywhere, but never swallow the rows after it."""
    done = 0
    with suppress(csv.Error):
        for row in _split(data, separator, strict=True):
            done += 1
            yield row
        return
    with suppress(csv.Error):
        for row in islice(_split(data, separator), done, None):
            if any("\n" in one or "\r" in one for one in row):
                break
            done += 1
            yield row
        else:
            return
    raise Unreadable(
        "file.kind",
        _("row {row} has an unclosed quotation mark, or a cell that is too long; correct it", row=done + 1),
    )
