"""Interactive prompts for options that were not given; Enter takes the default."""

import sys
from collections.abc import Callable
from typing import TypeVar

from node.cli.terminal import Terminal
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.translation import as_message, translate

T = TypeVar("T")


class Unclear(ValueError):
    """An answer cannot be read; the message says what would be right."""


def prompt_for(
    terminal: Terminal,
    option: str,
    question: str,
    read: Callable[[str], T],
    given: str | None,
    usual: str = "",
) -> T:
    """Return an answer: that of an option, else what somebody types, again and again until it can be read.

    Args:
        option: what says it without a question, as in `--name`.
        given: what the option says, if anything.
        usual: taken by Enter, and with --yes; empty: there is none.

    Raises:
        Failure: the option cannot be read, or nobody is there to ask.
    """
    is_silent = terminal.yes or not sys.stdin.isatty()
    if given is not None or (is_silent and usual and terminal.yes):
        try:
            return read(usual if given is None else given)
        except Unclear as wanted:
            why = _(
                "{option} is {given!r}; expected {wanted}.",
                option=option,
                given=given,
                wanted=as_message(wanted),
            )
            raise Failure(
                _("The answer cannot be read."),
                why,
                _("correct it"),
                "cli.usage",
                Exit.USAGE,
            ) from None
    if is_silent:
        raise Failure(
            _("An answer is missing."),
            _("there is no terminal to ask at, and {option} was not given.", option=option),
            _("add {option}, or run the command in a terminal", option=option),
            "cli.usage",
            Exit.USAGE,
        )
    while True:
        sys.stderr.write(f"{question}{f' [{usual}]' if usual else ''}: ")
        sys.stderr.flush()
        line = sys.stdin.readline()
        if not line:
            raise KeyboardInterrupt
        try:
            return read(line.strip() or usual)
        except Unclear as wanted:
            said = as_message(wanted)
            sys.stderr.write(f"  {translate(said, terminal.language)}\n")
