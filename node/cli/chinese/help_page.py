"""Help pages in Chinese: cyclopts collects them from the docstrings, `help.toml` has each paragraph."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Any

from node.common.i18n.sentences import load_table
from node.common.i18n.vocabulary import reword

if TYPE_CHECKING:  # They are slow to load, and most commands print no help.
    from cyclopts.help import HelpEntry, HelpPanel
    from rich.console import Console, ConsoleOptions


class ChineseHelp:
    """A formatter for cyclopts. A paragraph without Chinese stays English; `used` has all that it met."""

    def __init__(self) -> None:
        self.used: set[str] = set()

    def __call__(self, console: Console, options: ConsoleOptions, panel: HelpPanel) -> None:
        """Print the commands, arguments or options of a page."""
        from cyclopts.help import DefaultFormatter

        entries = [self._translate_entry(entry) for entry in panel.entries]
        DefaultFormatter()(console, options, panel.copy(title=self._translate(panel.title), entries=entries))

    def render_usage(self, console: Console, options: ConsoleOptions, usage: Any) -> None:
        """Print how the command is typed."""
        line = str(usage).removeprefix("Usage: ")
        for english, chinese in ((" COMMAND", " 命令"), ("[OPTIONS]", "[选项]"), ("[ARGS]", "[参数]")):
            line = line.replace(english, chinese)
        console.print(f"用法：{line}", style="bold", markup=False, highlight=False)

    def render_description(self, console: Console, options: ConsoleOptions, description: Any) -> None:
        """Print what the command does."""
        console.print(self._translate(description) + "\n", markup=False, highlight=False)

    def _translate_entry(self, entry: HelpEntry) -> HelpEntry:
        from rich.text import Text

        notes = ["必填"] if entry.required else []
        if entry.choices:
            notes.append(f"可选：{'、'.join(entry.choices)}")
        if entry.default not in (None, "", '""', "False", "-"):
            notes.append(f"默认：{entry.default}")
        text = (f"（{'；'.join(notes)}）" if notes else "") + self._translate(entry.description)
        return entry.copy(description=Text(text), required=False, choices=None, default=None)

    def _translate(self, english: Any) -> str:
        """Return the Chinese of a text, or of the Markdown that cyclopts has wrapped it in."""
        inner = getattr(english, "primary_renderable", english or "")
        paragraphs = [
            " ".join(part.split()) for part in getattr(inner, "markup", inner).split("\n\n") if part.strip()
        ]
        table = load_table("help", Path(__file__).parent)
        self.used.update(paragraphs)
        return "\n\n".join(reword(table.get(part, part)) for part in paragraphs)


def choose_help(language: str) -> ChineseHelp | None:
    """Return the formatter of help pages for a language; None is the English one."""
    return ChineseHelp() if language == "zh" else None
