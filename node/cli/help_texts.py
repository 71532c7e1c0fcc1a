"""Collect the paragraphs of all help pages, for `scripts/translations`."""

from collections.abc import Iterator
from typing import Any

from cyclopts import App
from rich.console import Console

from node.cli import coop, main
from node.cli.help_page import CONTEXT, TranslatedHelp
from node.cli.member.commands import TABLE as MEMBER_COMMANDS
from node.cli.operator.commands import TABLE as OPERATOR_COMMANDS
from node.common.i18n.catalogue import ENGLISH
from node.devtools.translations.extract import Text


class _SilentConsole(Console):
    def print(self, *objects: Any, **options: Any) -> None:
        """Draw nothing, since drawing would take most of the time."""


def list_help_texts() -> list[Text]:
    """List every paragraph of help. This changes the formatter of both programs permanently."""
    collector = TranslatedHelp(ENGLISH)
    for app, commands in ((coop.app, MEMBER_COMMANDS), (main.app, OPERATOR_COMMANDS)):
        commands.describe(app)
        for part in (app, app.meta):
            part.help_format, part.help_formatter = None, collector
        for page in list(_list_pages(app)):
            app.meta.help_print(page, console=_SilentConsole())
    return [Text(paragraph, CONTEXT, "a help page") for paragraph in sorted(collector.paragraphs)]


def _list_pages(group: App, *path: str) -> Iterator[tuple[str, ...]]:
    yield path
    for name in group:
        if not name.startswith("-") and group[name].show:
            yield from _list_pages(group[name], *path, name)
