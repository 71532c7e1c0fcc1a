"""A message for people in English and Chinese, declared where it is raised.

    Bilingual("{path} is missing.", "{path} 不存在。", path=path)

It is its English text, so logs and programs take it as any `str`. Gaps, `+` and `join_messages` keep the
Chinese; f-strings and the methods of `str` lose it. msgspec encodes a message only after `str(message)`.
"""

from collections.abc import Iterable
from typing import NamedTuple, Self

from node.common.i18n.vocabulary import reword


class Bilingual(str):
    """An English text that carries its Chinese.

    Args:
        values: fill the gaps of both. One that is a `Bilingual` is translated; any other stays as it is.
    """

    _chinese: str
    _values: dict[str, object]

    def __new__(cls, english: str, chinese: str, /, **values: object) -> Self:
        message = super().__new__(cls, english.format(**values))
        message._chinese, message._values = chinese, values
        return message

    def __reduce__(self) -> tuple[object, ...]:
        return verbatim, (str(self), self.zh)

    def __add__(self, other: str) -> "Bilingual":
        return join_messages((self, other), "", "")

    @property
    def zh(self) -> str:
        """Return the Chinese text, in the vocabulary of the co-op."""
        return reword(self._chinese).format(**{gap: _get_chinese(one) for gap, one in self._values.items()})

    def without_stop(self) -> "Bilingual":
        """Return the message as a part of another sentence."""
        return verbatim(self.removesuffix("."), self.zh.removesuffix("。"))


class Template(NamedTuple):
    """A message with open gaps, for several places to fill or for another process to recognise."""

    en: str
    zh: str

    def __call__(self, **values: object) -> Bilingual:
        """Fill the gaps."""
        return Bilingual(self.en, self.zh, **values)


def verbatim(english: str, chinese: str | None = None) -> Bilingual:
    """Return a message of finished texts; of one text, such as a path or a command, for both languages."""
    return Bilingual("{en}", "{zh}", en=english, zh=english if chinese is None else chinese)


def join_messages(parts: Iterable[str], english: str = ", ", chinese: str = "、") -> Bilingual:
    """Join messages or names, with a separator for each language."""
    listed = list(parts)
    return verbatim(english.join(listed), chinese.join([str(_get_chinese(part)) for part in listed]))


def _get_chinese(value: object) -> object:
    return value.zh if isinstance(value, Bilingual) else value
