"""Choose the language of a message, and recognise messages that arrive as plain English text."""

import re
from functools import cache
from typing import Final, Protocol

from node.common.i18n.message import Bilingual, Template, join_messages, verbatim
from node.common.i18n.shared_messages import ABOUT
from node.common.i18n.vocabulary import reword
from protocol.errors import Rejected

_GAP: Final = r"\{(\w+)[^}]*\}"
_IS_CHINESE: Final = r"。$|^[\u4e00-\u9fff].*[，。：；]"
_QUOTED: Final = r"'[^']*'|\"[^\"]*\""


def translate(text: str, language: str) -> str:
    """Return a message as plain text in a language, `zh` or any other for English."""
    return as_message(text).zh if language == "zh" else str(text)


def as_message(source: object) -> Bilingual:
    """Return the message of a text or an exception; an unknown text is the same in both languages."""
    text = str(source)
    for known in (source, text, *getattr(source, "args", ())):
        if isinstance(known, Bilingual) and known == text:
            return known
    if isinstance(source, Rejected) and source.detail:
        return ABOUT(subject=text.partition(": ")[0], text=as_message(source.detail))
    return verbatim(text, _find_chinese(text))


def is_english(text: str) -> bool:
    """Return whether a text has three English words in a row, outside of commands and quotations."""
    return re.search("[a-z]+ [a-z]+ [a-z]+", re.sub(f"coopd? [ -~]*|{_QUOTED}", "", text)) is not None


def _find_chinese(text: str) -> str:
    if re.search(_IS_CHINESE, text) or re.fullmatch(_QUOTED, text):
        return text
    body = text if text.endswith("...") else text.removesuffix(".")
    for longest, pattern, template in _list_patterns():
        # Asking for its longest words first spares compiling all patterns: a tenth of a short command.
        if longest in body and (found := re.fullmatch(pattern, body, re.DOTALL)):
            values = {gap: _read_value(gap, value) for gap, value in found.groupdict().items()}
            return template(**values).zh + ("" if body == text else "。")
    return text


def _read_value(gap: str, value: str) -> str:
    if gap == "commands":
        return re.sub(r"、\.{3}$", "……", join_messages(value.split(", ")).zh)
    return _find_chinese(value) if " " in value else value


@cache
def _list_patterns() -> list[tuple[str, str, Template]]:
    """List longest words, pattern and template of each known text, the one with the most words first."""
    from node.common.i18n import daemon_texts, foreign_texts

    declared = [one for one in vars(daemon_texts).values() if isinstance(one, Template)]
    known = [*declared, *foreign_texts.LIBRARIES, *foreign_texts.CORE]
    patterns = []
    for template in sorted(known, key=lambda one: -len(re.sub(_GAP, "", one.en))):
        parts = re.split(_GAP, template.en)
        longest = max(parts[::2], key=len)
        parts[::2], parts[1::2] = map(re.escape, parts[::2]), [f"(?P<{gap}>.+?)" for gap in parts[1::2]]
        unformatted = Template(*[re.sub(_GAP, r"{\1}", text) for text in template])
        patterns.append((longest, "".join(parts), unformatted))
    return patterns


class Say(Protocol):
    """Says sentences in one language."""

    def __call__(self, english: str, chinese: str, /, **values: object) -> str:
        """Return one of two sentences, with its values in place."""


def speak(language: str) -> Say:
    """Return what says sentences in a language, `zh` or any other for English."""
    return lambda english, chinese, /, **values: (reword(chinese) if language == "zh" else english).format(
        **values
    )
