"""Fill a translated sentence, with the spaces that Chinese wants around Latin letters and digits."""

import re
from collections.abc import Mapping
from string import Formatter
from typing import Final

_SPACED: Final = r"[\u4e00-\u9fff][!-~]|[!-~][\u4e00-\u9fff]"


def list_gaps(sentence: str) -> list[str]:
    """Return the names of the gaps of a sentence."""
    return [gap for _, gap, _, _ in Formatter().parse(sentence) if gap is not None]


def fill_gaps(sentence: str, values: Mapping[str, str]) -> str:
    """Return a sentence with values in its gaps."""
    parts = []
    for text, gap, _, _ in Formatter().parse(sentence):
        parts += [text, "" if gap is None else values[gap]]
    return join(*parts)


def join(*parts: str) -> str:
    """Join texts, with a space where Chinese meets Latin letters or digits."""
    whole = ""
    for part in parts:
        whole += f" {part}" if re.fullmatch(_SPACED, whole[-1:] + part[:1]) else part
    return whole
