"""Recognise the English texts of the operating system, msgspec and cyclopts, in order to translate them."""

import re
from functools import cache
from typing import Final

from node.common.i18n.message import Message, _, join_messages, verbatim
from node.common.i18n.shared_messages import SENTENCE

_PLACEHOLDER: Final = r"\{(\w+)\}"
_TRANSLATED: Final = r"。$|^[\u4e00-\u9fff].*[，。：；]"
_QUOTED: Final = r"'[^']*'|\"[^\"]*\""

_KNOWN: Final = (
    _("{subject}: {text}"),
    _("{text} - at {path}"),
    _("[Errno 2] No such file or directory"),
    _("No such file or directory"),
    _("File exists"),
    _("Is a directory"),
    _("Not a directory"),
    _("Permission denied"),
    _("Unknown command {typed}. Did you mean {close}? Available commands: {commands}"),
    _("Unknown command {typed}. Available commands: {commands}"),
    _("Unknown option: {typed}. Did you mean {close}?"),
    _("Unknown option: {typed}"),
    _("Command {command} parameter {name} requires an argument"),
    _("Parameter {name} requires an argument"),
    _("Parameter {name} specified multiple times"),
    _("Unused Tokens: {typed}"),
    _("Invalid value for {name}: unable to convert {typed} into {kind}"),
    _("Invalid value for {name}: unable to convert {typed} into int"),
    _("Invalid value {typed} for {name}. Choose from: {choices}"),
)


def recognise(text: str) -> Message:
    """Return the message that a library's text is; any other text stays the same in every language."""
    if re.fullmatch(_QUOTED, text) or re.search(_TRANSLATED, text):
        return verbatim(text)
    body = text if text.endswith("...") else text.removesuffix(".")
    for longest, pattern, template in _list_patterns():
        # Looking for its longest words first spares compiling all patterns.
        if longest in body and (found := re.fullmatch(pattern, body, re.DOTALL)):
            message = template(
                **{name: _read_value(name, value) for name, value in found.groupdict().items()}
            )
            return message if body == text else SENTENCE(text=message)
    return verbatim(text)


def _read_value(name: str, value: str) -> str:
    if name == "commands":
        commands = join_messages(value.removesuffix(", ...").split(", "))
        return _("{commands}, ...", commands=commands) if value.endswith(", ...") else commands
    return recognise(value) if " " in value else value


@cache
def _list_patterns() -> list[tuple[str, str, Message]]:
    """List longest words, pattern and message of each known text, the one with the most words first."""
    patterns = []
    for template in sorted(_KNOWN, key=lambda one: -len(re.sub(_PLACEHOLDER, "", one.id))):
        parts = re.split(_PLACEHOLDER, template.id)
        longest = max(parts[::2], key=len)
        parts[::2], parts[1::2] = map(re.escape, parts[::2]), [f"(?P<{name}>.+?)" for name in parts[1::2]]
        patterns.append((longest, "".join(parts), template))
    return patterns
