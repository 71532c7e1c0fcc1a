"""Write a table of terms as TOML, every value with its comment."""

from collections.abc import Callable
from typing import Any

from node.backoffice.terms.form import CHANGES, LIKE, Form

COMMENT_COLUMN = 44
"""Where comments begin; beside a longer value they stand above it."""
LINE_COLUMNS = 100
"""Length from which a list is broken."""


def format_table(form: Form, table: dict[str, Any], header: str = "", tr: Callable[[str], str] = str) -> str:
    """Write a table of a form.

    Args:
        table: as `write_terms` returns it; a key that it does not have is left out, one that says what it is
            like or changes comes first.
        header: such as `[[loans]]`; none for a file that is one table.
        say: returns a comment in the language of the reader.
    """
    lines = [header] if header else []
    lines += [f"{name} = {format_value(table[name])}" for name in (LIKE, CHANGES) if name in table]
    for key in form.keys:
        if key.name in table:
            line = f"{key.name} = {format_value(table[key.name])}"
            if len(line) <= COMMENT_COLUMN:
                lines.append(f"{line:<{COMMENT_COLUMN}} # {tr(key.doc)}")
            else:
                lines += [
                    f"# {tr(key.doc)}",
                    line if len(line) <= LINE_COLUMNS else _break(key.name, table[key.name]),
                ]
    return "\n".join(lines) + "\n"


def _break(name: str, value: Any) -> str:
    """Write a long list with an item a line; TOML lets nothing else be broken."""
    if not isinstance(value, list):
        return f"{name} = {format_value(value)}"
    return "\n".join([f"{name} = [", *[f"    {format_value(item)}," for item in value], "]"])


def format_value(value: Any) -> str:
    """Write a value on one line."""
    match value:
        case bool():
            return "true" if value else "false"
        case int():
            return f"{value:_}"
        case list():
            return "[" + ", ".join(map(format_value, value)) + "]"
        case dict():
            return "{ " + ", ".join(f"{format_value(k)} = {format_value(v)}" for k, v in value.items()) + " }"
        case _:
            return '"' + "".join(map(_escape, str(value))) + '"'


def describe_value(value: Any) -> str:
    """Write a value as a sentence has it, without quotation marks."""
    match value:
        case bool():
            return "yes" if value else "no"
        case int():
            return f"{value:,}"
        case [int(least), int(most)]:
            return f"{least:,} to {most:,}"
        case list():
            return ", ".join(map(describe_value, value))
        case dict():
            return ", ".join(f"from {begins}: {describe_value(counts)}" for begins, counts in value.items())
        case _:
            return str(value)


def _escape(sign: str) -> str:
    if sign in '"\\':
        return "\\" + sign
    return f"\\u{ord(sign):04x}" if sign < " " or sign == "\x7f" else sign
