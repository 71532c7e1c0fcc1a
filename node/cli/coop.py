"""`coop`, the members' command line: it builds, signs and verifies on the member's own machine.

It never loads the database or the network, and it never believes a node about money: receipts are checked
against the chain that was pinned at `coop connect`.
"""

import hashlib
import os
import sys
from pathlib import Path
from typing import Annotated, Any

from cyclopts import App, Parameter

from node.cli.command_table import list_positional
from node.cli.help_page import choose_help
from node.cli.member.commands import TABLE
from node.cli.member.language import recall_vocabulary
from node.cli.terminal import QUIET, Terminal, check_utf8, default_language, peek_options, run_command
from node.cli.version import report_version
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import CHECK_THE_FILE, SENTENCE
from node.common.i18n.translation import as_message
from node.common.process.garbage_collection import start_without_collecting
from node.wallet.home import find_wallet

PLUGINS = "COOP_PLUGINS"
"""In the environment: distributions of the co-op's own contracts, NAME==VERSION, separated by commas."""

SAME_WORDS = (("list", "ls", "show", "me"), ("remove", "rm"), ("help", "--help"))
"""A group of commands that lacks one of these words takes the first of the others that it has."""

_terminal = Terminal()
"""Prints a failure; it is there ahead of the session, which the help does not load."""

app = App(name="coop", help="Manage your account in a financial co-operative.", version=report_version)
TABLE.register(app)


@app.meta.default
def launch(
    *tokens: Annotated[str, Parameter(show=False, allow_leading_hyphen=True)],
    json: bool = False,
    home: Path | None = None,
    rpc: str | None = None,
    lang: str | None = None,
    quiet: bool = False,
    yes: Annotated[bool, Parameter(name=["--yes", "-y"])] = False,
    acts_as: Annotated[str | None, Parameter(name="--as")] = None,
    account: str | None = None,
    sponsor: str | None = None,
    cosigner: str | None = None,
) -> Any:
    """Manage your account in a financial co-operative.

    Args:
        json: Print each result as one line of JSON; a list is one array.
        home: Directory of keys, contacts and receipts. Default: COOP_HOME.
        rpc: Node to use for this command only, such as http://127.0.0.1:9501.
        lang: Language: en, zh, or another for which a catalogue is installed.
        quiet: Print results only.
        yes: Sign without asking for confirmation.
        acts_as: Name of the key to sign with.
        account: Account to act for in this command only: contact or address. See also coop key use.
        sponsor: Sponsor who pays for the gas: contact or address of an account that has granted you gas.
        cosigner: Second officer who approves at the counter, in the same transaction: the name of a key on
            this machine, or that officer's home directory.
    """
    from node.cli.member.member_session import session
    from node.client.errors import RequestFiled
    from node.client.profile import Profile
    from node.client.verify.fork import Fork

    global _terminal
    session.terminal = _terminal = Terminal(
        json=json, quiet=quiet, yes=yes, language=lang or default_language()
    )
    session.home = Profile(home)
    session.rpc, session.acts_as, session.sponsor, session.cosigner = rpc, acts_as, sponsor, cosigner
    tokens = _respell(tokens)
    session.account, session.command = account, _compute_digest(tokens)
    if plugins := os.environ.get(PLUGINS):
        session.load_plugins(tuple(plugins.split(",")))
    try:
        return _run(tokens)
    except RequestFiled as filed:
        from node.cli.member.filing import show_filed

        return show_filed(filed)
    except Fork as fork:
        session.home.save_evidence(fork.evidence)
        raise
    except OSError as error:
        if error.filename is None:
            raise
        raise Failure(
            _("{file} cannot be used.", file=str(error.filename)[-200:]),
            SENTENCE(text=as_message(error.strerror)),
            CHECK_THE_FILE,
            "cli.bad_file",
            Exit.UNKNOWN if session.has_sent else Exit.USAGE,
            is_applied_unknown=session.has_sent,
        ) from None


def _run(tokens: tuple[str, ...]) -> Any:
    """Run a command, and reveal the sealed ballots that are due."""
    from node.cli.member.member_session import session
    from node.client.profile import REMINDERS

    options = {token.partition("=")[0].replace("_", "-") for token in tokens}
    is_excused = tokens[:2] == ("vote", "reveal") or {"--dry-run", "--help"} & options
    if is_excused or not any((session.home.path / REMINDERS).glob("*.json")):
        return _dispatch(tokens)
    from node.cli.member.sealed_ballots import open_due_ballots

    if tokens and tokens[0] in (
        "connect",
        "tx",
        "verify",
    ):  # They choose the node, or mean the newest receipt.
        result = _dispatch(tokens)
        open_due_ballots()
        return result
    open_due_ballots()
    return _dispatch(tokens)


def _dispatch(tokens: tuple[str, ...]) -> Any:
    """Run a command of `coop`, or one of a module."""
    if tokens and tokens[0] not in app and not tokens[0].startswith("-"):
        from node.client.module_versions import list_newest

        if tokens[0] in list_newest():
            from node.cli.member.module_commands import run_module

            return run_module(tokens[0], tokens[1:])
    return app(tokens, **QUIET)


def _forward_help(words: list[str]) -> list[str]:
    """Let `--help` after the name of a module reach it as `help`: cyclopts would answer it first."""
    first = next(iter(list_positional(words)), "")
    if "--help" not in words or first in app or first in ("", "help", "balance"):
        return words
    words = [word for word in words if word != "--help"]
    return [*words[: words.index(first)], "help", *words[words.index(first) :]]


def choose_language(words: list[str]) -> None:
    """Take the language from a command line before it is read: help and its refusals need it, too."""
    options = peek_options(words)
    global _terminal
    _terminal = Terminal(language=options.get("--lang") or default_language())
    app.help_formatter = app.meta.help_formatter = choose_help(_terminal.language)
    recall_vocabulary(Path(options["--home"]) if "--home" in options else find_wallet())


def main() -> None:
    """Run `coop`."""
    start_without_collecting()
    if not any(word in app or word == "balance" for word in list_positional(sys.argv[1:])):
        TABLE.describe(app)
    choose_language(sys.argv[1:])
    run_command(lambda: _terminal, lambda: app.meta(_forward_help(sys.argv[1:]), **QUIET))


def _respell(tokens: tuple[str, ...]) -> tuple[str, ...]:
    """Return a command line in its standard form, for example for `help pay`, `balance` or a former name."""
    tokens = TABLE.to_current(tokens)
    match tokens:
        case ("help", *rest):
            return (*_respell(tuple(rest)), "--help")
        case ("balance", *rest):
            return ("me", *rest)
        case (group, word, *rest) if group in TABLE.commands and word not in app[group]:
            known = [one for same in SAME_WORDS if word in same for one in same if one in app[group]]
            if known and app[group].default_command is None:
                return (group, known[0], *rest)
    return tokens


def _compute_digest(tokens: tuple[str, ...]) -> str:
    """Return the hash by which the outbox recognises a repeated command.

    It is computed from the original spelling, so that it matches the entries that earlier releases saved.

    Raises:
        Failure: the terminal does not write UTF-8.
    """
    check_utf8(tokens)
    return hashlib.sha256("\0".join(TABLE.to_original(tokens)).encode()).hexdigest()
