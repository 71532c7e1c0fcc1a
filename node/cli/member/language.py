"""The co-op's Chinese vocabulary: named by its node, and remembered for commands that ask no node."""

import os
from contextlib import suppress
from pathlib import Path
from typing import Final

from node.common.i18n.vocabulary import LICENSED, MUTUAL, choose_vocabulary

_MARK: Final = "mutual-fund"
"""An empty file in the member's folder."""


def recall_vocabulary(home: Path) -> None:
    """Speak in the words that the node named last."""
    choose_vocabulary(MUTUAL if os.path.exists(home.expanduser() / _MARK) else LICENSED)


def learn_vocabulary(home: Path, name: str | None) -> None:
    """Take the set that the node names. It sends no words, so it cannot change what a sentence means."""
    if name:
        choose_vocabulary(name)
        with suppress(OSError):  # A folder that cannot be written asks anew each time.
            if name == MUTUAL:
                (home / _MARK).touch()
            else:
                (home / _MARK).unlink(missing_ok=True)
