"""Messages for people: written in English where they are raised, and translated where they are shown.

    message = _("{path} is missing.", path=path)
    message.render("zh")

A message is also its English text, so logs and programs treat it as any `str`. Placeholders, `+` and
`join_messages` keep it translatable; f-strings and the methods of `str` do not. msgspec encodes a message
only after `str(message)`. docs/internals/contributing.md says how texts reach the catalogues.
"""

import re
from collections.abc import Callable, Iterable, Mapping
from typing import Any, Final, NamedTuple, Self

from node.common.i18n.catalogue import ENGLISH, list_languages, look_up
from node.common.i18n.vocabulary import reword


class Message(str):
    """An English text that can be rendered in any language.

    Args:
        text: the English, with its placeholders; it is the id of the message in the catalogues.
        context: tells apart two messages with the same English that are translated differently.
        values: fill the placeholders. A value that is a message is translated too; any other stays as it
            is. Without values the placeholders stay open, and calling the message fills them.
    """

    id: str
    context: str
    values: dict[str, object]

    def __new__(cls, text: str, context: str = "", /, **values: object) -> Self:
        message = super().__new__(cls, _fill(text, values))
        message.id, message.context, message.values = text, context, values
        return message

    def __call__(self, /, **values: object) -> Self:
        """Return this message with its placeholders filled."""
        filled = Message.__new__(type(self), self.id, self.context, **self.values | values)
        vars(filled).update(vars(self), values=filled.values)
        return filled

    def __reduce__(self) -> tuple[Any, ...]:
        return _restore, (self.render_all(),)

    def __add__(self, other: str) -> "Message":
        return Message("{first}{second}", first=self, second=other)

    def render(self, language: str) -> str:
        """Return the text in a language, or in English as far as that language has no translation.

        Args:
            language: as `find_language` returns it. It may name a vocabulary, as in `zh@mutual`.
        """
        if language == ENGLISH:
            return str(self)
        name, _, vocabulary = language.partition("@")
        values = {
            key: value.render(language) if isinstance(value, Message) else value
            for key, value in self.values.items()
        }
        try:
            return _fill(reword(self._translate(name), vocabulary), values)
        except (LookupError, ValueError):  # A co-op's own catalogue may have a faulty placeholder.
            return str(self)

    def render_all(self) -> dict[str, str]:
        """Return the text in every language that has a catalogue."""
        return {language: self.render(language) for language in list_languages()}

    def without_stop(self) -> "Message":
        """Return the message without its full stop, as a part of another sentence."""
        return computed(lambda language: self.render(language).removesuffix(_FULL_STOP.render(language)))

    def _translate(self, language: str) -> str:
        return look_up(language, self.id, self.context)


class _Declared(Message):
    english: str
    chinese: str

    def _translate(self, language: str) -> str:
        return _drop_kinds(self.chinese if language == "zh" else look_up(language, self.english))


class _Computed(Message):
    compute: Callable[[str], str]

    def render(self, language: str) -> str:
        return self.compute(language)


class Translator(NamedTuple):
    """Renders texts at once in one language. It is always named `tr`, by which the extractor finds texts."""

    language: str

    def __call__(self, text: str, context: str = "", /, **values: object) -> str:
        """Return a text, or a message that was declared elsewhere, with its placeholders filled."""
        if not isinstance(text, Message):
            return Message(text, context, **values).render(self.language)
        return (text(**values) if values else text).render(self.language)


def _fill(text: str, values: Mapping[str, object]) -> str:
    return text.format_map(values) if values else text.replace("{{", "{").replace("}}", "}")


_ = Message

_FULL_STOP: Final = _(".", "end of a sentence")
_LIST_SEPARATOR: Final = _(", ", "between the items of a list")


def declared(english: str, chinese: str) -> Message:
    """Return the message for a text that a contract declares in both languages; others use the catalogue."""
    message = _Declared(_drop_kinds(english))
    message.english, message.chinese = english, chinese
    return message


def _drop_kinds(text: str) -> str:
    """Turn a module's `{limit:money}` into `{limit}`: whoever fills it has formatted the value."""
    return re.sub(r"\{(\w+):[a-z_]+\}", r"{\1}", text) if ":" in text else text


def computed(compute: Callable[[str], str]) -> Message:
    """Return a message whose text a function computes from the language."""
    message = _Computed("{text}", text=compute(ENGLISH))
    message.compute = compute
    return message


def verbatim(text: str) -> Message:
    """Return a message that is the same in every language, such as a path or a command."""
    return Message("{text}", text=str(text))


def join_messages(parts: Iterable[str], separator: str = _LIST_SEPARATOR) -> Message:
    """Join messages or names. The separator may be a message too."""
    listed = list(parts)

    def join(language: str) -> str:
        between, *texts = [
            text.render(language) if isinstance(text, Message) else text for text in (separator, *listed)
        ]
        return between.join(texts)

    return computed(join)


def _restore(texts: dict[str, str]) -> Message:
    return computed(lambda language: texts.get(language.partition("@")[0], texts[ENGLISH]))
