"""Complete founding.toml from the key cards: the names that were left empty, and the board's majority."""

import re
from collections.abc import Collection
from typing import Any, Final

from node.backoffice.founding.cards import BOARD, OPERATOR
from node.backoffice.terms.toml_writer import format_value

MAJORITY: Final = "majority"
"""Stands for the threshold until the directors are known."""


def complete_people(text: str, table: dict[str, Any], cards: Collection[tuple[str, str]]) -> str:
    """Return a founding file with those values filled in, and every other line as it was.

    Args:
        table: what the text says.
        cards: the purpose and the name of each key card.
    """
    board, operators = (table.get(name) for name in ("board", "operators"))
    if not isinstance(board, dict) or not isinstance(operators, dict):
        return text  # Reading the plan reports that.
    directors = board.get("members")
    if directors == []:
        directors = sorted(name for purpose, name in cards if purpose == BOARD)
        text = _set(text, "board", "members", directors)
    if operators.get("validators") == []:
        text = _set(
            text, "operators", "validators", sorted(name for purpose, name in cards if purpose == OPERATOR)
        )
    if board.get("threshold") == MAJORITY and isinstance(directors, list) and directors:
        text = _set(text, "board", "threshold", len(directors) // 2 + 1)
    return text


def _set(text: str, section: str, key: str, value: int | list[str]) -> str:
    """Replace an empty list or a text that stands on one line of a section."""
    place = rf"""(?m)^(\[{section}\].*\n(?:(?!\[).*\n)*?{key} *= *)(?:\[ *\]|["']\w*["'])"""
    return re.sub(place, lambda found: found[1] + format_value(value), text, count=1)
