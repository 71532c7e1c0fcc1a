"""Help pages in other languages: cyclopts collects the docstrings, and the catalogue has each paragraph."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final

from node.common.i18n.catalogue import ENGLISH, look_up
from node.common.i18n.message import Translator, join_messages
from node.common.i18n.vocabulary import reword

if TYPE_CHECKING:  # They are slow to load, and most commands print no help.
    from cyclopts.help import HelpEntry, HelpPanel
    from rich.console import Console, ConsoleOptions

CONTEXT: Final = "help"
"""The context of help paragraphs in the catalogues."""


class TranslatedHelp:
    """A formatter for cyclopts. A paragraph without a translation stays English.

    Attributes:
        paragraphs: the English of every paragraph that it has printed.
    """

    def __init__(self, language: str) -> None:
        self.paragraphs: set[str] = set()
        self.tr = Translator(language)

    def __call__(self, console: Console, options: ConsoleOptions, panel: HelpPanel) -> None:
        """Print the commands, arguments or options of a page."""
        from cyclopts.help import DefaultFormatter

        entries = [self._translate_entry(entry) for entry in panel.entries]
        DefaultFormatter()(console, options, panel.copy(title=self._translate(panel.title), entries=entries))

    def render_usage(self, console: Console, options: ConsoleOptions, usage: Any) -> None:
        """Print how the command is typed."""
        line = str(usage).removeprefix("Usage: ").replace(" COMMAND", " " + self.tr("COMMAND"))
        line = line.replace("[OPTIONS]", self.tr("[OPTIONS]")).replace("[ARGS]", self.tr("[ARGS]"))
        console.print(self.tr("Usage: {line}", line=line), style="bold", markup=False, highlight=False)

    def render_description(self, console: Console, options: ConsoleOptions, description: Any) -> None:
        """Print what the command does."""
        console.print(self._translate(description) + "\n", markup=False, highlight=False)

    def _translate_entry(self, entry: HelpEntry) -> HelpEntry:
        from rich.text import Text

        notes = [self.tr("required", "help note")] if entry.required else []
        if entry.choices:
            notes.append(self.tr("choices: {choices}", choices=join_messages(entry.choices)))
        if entry.default not in (None, "", '""', "False", "-"):
            notes.append(self.tr("default: {default}", default=entry.default))
        text = self._translate(entry.description)
        if notes:
            text = self.tr("({notes}) {text}", notes=self.tr("; ").join(notes), text=text)
        return entry.copy(description=Text(text), required=False, choices=None, default=None)

    def _translate(self, english: Any) -> str:
        """Translate a text, or the Markdown that cyclopts has wrapped it in."""
        inner = getattr(english, "primary_renderable", english or "")
        paragraphs = [
            " ".join(part.split()) for part in getattr(inner, "markup", inner).split("\n\n") if part.strip()
        ]
        self.paragraphs.update(paragraphs)
        return "\n\n".join(reword(look_up(self.tr.language, part, CONTEXT)) for part in paragraphs)


def choose_help(language: str) -> TranslatedHelp | None:
    """Return the formatter of help pages for a language; None is the English one."""
    return None if language == ENGLISH else TranslatedHelp(language)
