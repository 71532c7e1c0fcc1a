"""The global options of one run of `coopd`."""

from pathlib import Path

from node.cli.terminal import Terminal, default_language
from node.common.i18n.message import Bilingual
from node.common.i18n.translation import speak


class Session:
    """The flags of this run."""

    def __init__(self) -> None:
        self.terminal = Terminal(language=default_language())
        self.home: Path | None = None


session = Session()


def say(english: str, chinese: str, /, **values: object) -> str:
    """Return a sentence in the operator's language; values that are no messages stay as they are."""
    terminal = session.terminal
    said = {
        gap: terminal.translate(one) if isinstance(one, Bilingual) else one for gap, one in values.items()
    }
    return speak(terminal.language)(english, chinese, **said)
