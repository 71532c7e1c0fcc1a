"""Turn texts and exceptions into messages, and recognise the English texts of libraries."""

import re
from functools import cache
from typing import Final

from node.common.i18n.message import Message, _, join_messages, verbatim
from node.common.i18n.shared_messages import ABOUT, SENTENCE
from protocol.errors import Rejected

_PLACEHOLDER: Final = r"\{(\w+)[^}]*\}"
_QUOTED: Final = r"'[^']*'|\"[^\"]*\""


def translate(text: str, language: str) -> str:
    """Return a message as plain text in a language."""
    return str(text) if language == "en" else as_message(text).render(language)


def as_message(source: object) -> Message:
    """Return the message of a text or an exception; an unknown text is the same in every language."""
    text = str(source)
    for known in (source, text, *getattr(source, "args", ())):
        if isinstance(known, Message) and known == text:
            return known
    if isinstance(source, Rejected) and source.detail:
        return ABOUT(subject=text.partition(": ")[0], text=as_message(source.detail))
    return _recognise(text)


def is_english(text: str) -> bool:
    """Return whether a text has three English words in a row, outside of commands and quotations."""
    return re.search("[a-z]+ [a-z]+ [a-z]+", re.sub(f"coopd? [ -~]*|{_QUOTED}", "", text)) is not None


def _recognise(text: str) -> Message:
    if re.search(r"。$|^[\u4e00-\u9fff].*[，。：；]", text) or re.fullmatch(_QUOTED, text):
        return verbatim(text)
    body = text if text.endswith("...") else text.removesuffix(".")
    for longest, pattern, template in _list_patterns():
        # Looking for its longest words first spares compiling all patterns: a tenth of a short command.
        if longest in body and (found := re.fullmatch(pattern, body, re.DOTALL)):
            message = template(
                **{name: _read_value(name, value) for name, value in found.groupdict().items()}
            )
            return message if body == text else SENTENCE(text=message)
    return verbatim(text)


def _read_value(name: str, value: str) -> object:
    if name == "commands":
        commands = join_messages(value.removesuffix(", ...").split(", "))
        return _("{commands}, ...", commands=commands) if value.endswith(", ...") else commands
    if re.fullmatch(r"[\d,]+", value):
        return _Number(value)
    return _recognise(value) if " " in value else value


class _Number(str):
    def __format__(self, format_spec: str) -> str:
        return str(self)


@cache
def _list_patterns() -> list[tuple[str, str, Message]]:
    """List longest words, pattern and message of each known text, the one with the most words first."""
    from node.common.i18n import daemon_texts, foreign_texts

    declared = [one for one in vars(daemon_texts).values() if isinstance(one, Message)]
    known = [*declared, *foreign_texts.LIBRARIES, *foreign_texts.CORE]
    patterns = []
    for template in sorted(known, key=lambda one: -len(re.sub(_PLACEHOLDER, "", one.id))):
        parts = re.split(_PLACEHOLDER, template.id)
        longest = max(parts[::2], key=len)
        parts[::2], parts[1::2] = map(re.escape, parts[::2]), [f"(?P<{name}>.+?)" for name in parts[1::2]]
        patterns.append((longest, "".join(parts), template))
    return patterns
