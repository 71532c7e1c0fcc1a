"""Compile the gettext catalogues. Hatch runs this as a build hook, and scripts/setup as a script."""

import os
from pathlib import Path
from typing import Any, Final

from babel.messages.mofile import write_mo
from babel.messages.pofile import read_po
from hatchling.builders.hooks.plugin.interface import BuildHookInterface

LOCALE: Final = Path(__file__).resolve().parents[1] / "node/common/i18n/locale"


def compile_catalogues(directory: Path = LOCALE) -> None:
    """Write a `.mo` file beside each `.po` file. A running program sees the old file or the new one."""
    for source in sorted(directory.glob("*.po")):
        unfinished = source.with_suffix(f".{os.getpid()}.tmp")
        with source.open("rb") as text, unfinished.open("wb") as compiled:
            write_mo(compiled, read_po(text, abort_invalid=True))
        unfinished.replace(source.with_suffix(".mo"))


class CatalogueHook(BuildHookInterface):  # type: ignore[type-arg]
    """Puts compiled catalogues into the wheel."""

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        """Compile them before the files of the wheel are collected."""
        compile_catalogues()


if __name__ == "__main__":
    compile_catalogues()
