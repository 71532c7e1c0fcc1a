"""Every help page of `coop` and `coopd` is Chinese."""

import json
from collections.abc import Iterator
from pathlib import Path

import pytest
from cyclopts import App
from rich.console import Console

from node.cli import coop, main
from node.cli.chinese import help_page
from node.cli.chinese.help_page import ChineseHelp
from node.common.i18n.sentences import load_table


def list_pages(group: App, *path: str) -> Iterator[tuple[str, ...]]:
    yield path
    for name in group:
        if not name.startswith("-") and group[name].show:
            yield from list_pages(group[name], *path, name)


def test_every_paragraph_has_its_chinese_and_none_is_left_over(monkeypatch: pytest.MonkeyPatch) -> None:
    chinese, table = ChineseHelp(), load_table("help", Path(help_page.__file__).parent)
    console = Console()
    monkeypatch.setattr(console, "print", lambda *_, **__: None)  # Drawing takes most of the time.
    for app, commands in ((coop.app, coop.TABLE), (main.app, main.TABLE)):
        commands.describe(app)
        for one in (app, app.meta):
            one.help_format = None
            monkeypatch.setattr(one, "help_formatter", chinese)
        for page in list(list_pages(app)):
            app.meta.help_print(page, console=console)
    lines = [f'add:    {json.dumps(text)} = ""' for text in sorted(chinese.used - table.keys())]
    lines += [f"remove: {json.dumps(text)}" for text in sorted(table.keys() - chinese.used)]
    assert not lines, "\n".join(["in node/cli/chinese/help.toml", *lines])
    assert [text for text in table.values() if text.isascii()] == []
