"""Find the English texts that the catalogues translate."""

import ast
from collections.abc import Iterator
from pathlib import Path
from typing import Final, NamedTuple

NODE: Final = Path(__file__).resolve().parents[2]
MARKERS: Final = ("_", "tr", "Detail")
"""The functions whose first argument is a text to translate, and whose second is its context."""


class Text(NamedTuple):
    """A text to translate.

    Args:
        place: where it was found, for messages about it.
        has_chinese: its Chinese is declared beside it in `protocol/`, so only other languages list it.
        note: a hint for translators.
    """

    id: str
    context: str
    place: str
    has_chinese: bool = False
    note: str = ""


def list_marked_texts() -> Iterator[Text]:
    """List the texts that the source passes to one of the markers."""
    for path in sorted([*NODE.rglob("*.py"), *NODE.with_name("protocol").rglob("*.py")]):
        for call in find_marked_calls(ast.parse(path.read_bytes())):
            english, context, *_ = [ast.literal_eval(argument) for argument in call.args] + [""]
            yield Text(english, context, f"{path.relative_to(NODE.parent)}:{call.lineno}")


def find_marked_calls(tree: ast.AST) -> Iterator[ast.Call]:
    """List the calls of a marker that spell out their text."""
    for node in ast.walk(tree):
        match node:
            case ast.Call(func=ast.Name(id=name) | ast.Attribute(attr=name), args=[_, *_] as arguments):
                if name in MARKERS and all(isinstance(one, ast.Constant) for one in arguments):
                    yield node
