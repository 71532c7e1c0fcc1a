"""`coopd`, the operators' command line. Its commands are listed in `operator/commands.py`."""

import os
import sys
from pathlib import Path
from typing import Annotated, Any

from cyclopts import App, Parameter

from node.cli.command_table import list_positional
from node.cli.help_page import choose_help
from node.cli.operator.commands import TABLE
from node.cli.session import session
from node.cli.terminal import QUIET, Terminal, check_utf8, default_language, peek_options, run_command
from node.cli.version import report_version

app = App(
    name="coopd", help="Run and manage a node of a financial co-operative's ledger.", version=report_version
)
TABLE.register(app)


@app.meta.default
def launch(
    *tokens: Annotated[str, Parameter(show=False, allow_leading_hyphen=True)],
    home: Path | None = None,
    json: bool = False,
    lang: str | None = None,
    quiet: bool = False,
    yes: Annotated[bool, Parameter(name=["--yes", "-y"])] = False,
) -> Any:
    """Run and manage a node of a financial co-operative's ledger.

    Args:
        home: Data directory. Default: COOPD_HOME, or COOPD_LOCALNET for a local cluster.
        json: Print each result as one line of JSON; a list is one array.
        lang: Language: en, zh, or another for which a catalogue is installed.
        quiet: Print results only.
        yes: Do not ask for confirmation.
    """
    session.terminal = Terminal(json=json, quiet=quiet, yes=yes, language=lang or default_language())
    session.home = home
    check_utf8((*tokens, str(home)))
    return app(TABLE.to_current(tokens), **QUIET)


def choose_language(words: list[str]) -> None:
    """Take the language from a command line before it is read: help and its refusals need it, too."""
    session.terminal = Terminal(language=peek_options(words).get("--lang") or default_language())
    app.help_formatter = app.meta.help_formatter = choose_help(session.terminal.language)


def main() -> None:
    """Run `coopd`."""
    # What it starts by `python -m node` shall not take a folder `node` of the place where it was typed.
    os.environ.setdefault("PYTHONSAFEPATH", "1")
    if not any(word in app for word in list_positional(sys.argv[1:])):
        TABLE.describe(app)
    choose_language(sys.argv[1:])
    run_command(lambda: session.terminal, lambda: app.meta(**QUIET))
