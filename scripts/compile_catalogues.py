"""Compile the gettext catalogues. The build hook and scripts/setup run this."""

import os
from pathlib import Path
from typing import Final

from babel.messages.mofile import write_mo
from babel.messages.pofile import read_po

LOCALE: Final = Path(__file__).resolve().parents[1] / "node/common/i18n/locale"


def compile_catalogues(directory: Path = LOCALE) -> None:
    """Write a `.mo` file beside each `.po` file. A running program sees the old file or the new one."""
    for source in sorted(directory.glob("*.po")):
        unfinished = source.with_suffix(f".{os.getpid()}.tmp")
        with source.open("rb") as text, unfinished.open("wb") as compiled:
            write_mo(compiled, read_po(text, abort_invalid=True))
        unfinished.replace(source.with_suffix(".mo"))


if __name__ == "__main__":
    compile_catalogues()
