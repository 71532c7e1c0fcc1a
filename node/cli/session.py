"""The global options of one run of `coopd`."""

from pathlib import Path

from node.cli.terminal import Terminal, default_language
from node.common.i18n.message import Translator


class Session:
    """The flags of this run."""

    def __init__(self) -> None:
        self.terminal = Terminal(language=default_language())
        self.home: Path | None = None


session = Session()


def tr(text: str, context: str = "", /, **values: object) -> str:
    """Return a text in the language of the terminal, with its placeholders filled."""
    return Translator(session.terminal.language)(text, context, **values)
