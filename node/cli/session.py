"""The global options of one run of `coopd`."""

from pathlib import Path

from node.cli.terminal import Terminal, default_language
from node.messages.message import Bilingual


class Session:
    """The flags of this run."""

    def __init__(self) -> None:
        self.terminal = Terminal(language=default_language())
        self.home: Path | None = None


session = Session()


def say(english: str, chinese: str, /, **values: object) -> str:
    """Return a sentence in the operator's language; values that are no messages stay as they are."""
    return session.terminal.translate(Bilingual(english, chinese, **values))
