"""Rows of text in columns that line up on a terminal, where a Chinese character is two cells wide."""

from collections.abc import Collection, Iterable, Sequence
from itertools import zip_longest


def line_up(rows: Iterable[Sequence[str]], right: Collection[int] = ()) -> str:
    """Return rows as lines, two spaces between columns; a column that is empty throughout takes no room.

    Args:
        right: the columns, counted from 0, that stand to the right, as amounts do.
    """
    columns = []
    for place, cells in enumerate(zip_longest(*rows, fillvalue="")):
        if width := max(map(width_of, cells)):
            columns.append([pad(cell, width, is_right=place in right) for cell in cells])
    return "\n".join("  ".join(line).rstrip() for line in zip(*columns, strict=True))


def pad(text: str, width: int, *, is_right: bool = False) -> str:
    """Return a text filled up with spaces to so many cells."""
    spaces = " " * (width - width_of(text))
    return spaces + text if is_right else text + spaces


def width_of(text: str) -> int:
    if text.isascii():
        return len(text)
    from rich.cells import cell_len

    return cell_len(text)
