"""The gettext catalogues: which languages there are, and the translation of a text in one of them.

The source is English. Every other language is one file, `LANGUAGE.mo`, in `locale/` or in the directory
that COOPD_LOCALE names. `scripts/translations` maintains the `.po` files from which they are compiled.
"""

import os
import re
import struct
import warnings
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from gettext import NullTranslations

ENGLISH: Final = "en"
LOCALE: Final = Path(__file__).with_name("locale")
EXTRA_LOCALE: Final = "COOPD_LOCALE"
"""In the environment: a directory with a co-op's own catalogues, which take precedence."""

_OTHER_NAMES: Final = {"中文": "zh"}


def list_languages() -> list[str]:
    """List English and every language that has a catalogue."""
    return [ENGLISH, *sorted(_find_catalogues())]


def find_language(name: str) -> str | None:
    """Return the language that a locale or a language tag names, such as `zh_CN.UTF-8` or `pt-BR`."""
    general, _, rest = re.split("[.@]", name.strip().lower())[0].replace("-", "_").partition("_")
    general = _OTHER_NAMES.get(general, general)
    if general == ENGLISH:
        return ENGLISH
    return next((known for known in (f"{general}_{rest}", general) if known in _find_catalogues()), None)


def choose_language(accept_language: str | None) -> str:
    """Return the first language of an HTTP Accept-Language header that there is a catalogue for."""
    tags = [part.partition(";")[0] for part in (accept_language or "")[:200].split(",")]
    return next(filter(None, map(find_language, tags)), ENGLISH)


def look_up(language: str, text: str, context: str = "") -> str:
    """Return the translation of a text, or the text itself if the language has none."""
    if language == ENGLISH or not text or language not in _find_catalogues():
        return text
    catalogue = _load_catalogue(language)
    return catalogue.pgettext(context, text) if context else catalogue.gettext(text)


@cache
def _find_catalogues() -> dict[str, Path]:
    extra = os.environ.get(EXTRA_LOCALE)
    directories = [LOCALE, Path(extra)] if extra else [LOCALE]
    return {path.stem.lower(): path for directory in directories for path in directory.glob("*.mo")}


@cache
def _load_catalogue(language: str) -> "NullTranslations":
    import gettext  # Commands in English do without it.

    path = _find_catalogues()[language]
    try:
        with path.open("rb") as file:
            return gettext.GNUTranslations(file)
    except (OSError, ValueError, LookupError, struct.error) as error:
        # The message to be translated may be the outcome of a payment, so it must still be shown.
        warnings.warn(f"The catalogue {path} cannot be read, so English is used: {error}", stacklevel=1)
        return gettext.NullTranslations()
