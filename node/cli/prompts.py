"""Ask a person at the terminal for what no option has said; Enter takes what stands in brackets."""

import sys
from collections.abc import Callable
from typing import TypeVar

from node.cli.terminal import Exit, Failure, Terminal
from node.messages.zh_shell import say_in_chinese

T = TypeVar("T")


class Unclear(ValueError):
    """An answer cannot be read; the message says what would be right."""


def ask(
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
            why = f"{option} is {given!r}; right is {wanted}."
            raise Failure("The answer cannot be read.", why, "correct it", "cli.usage", Exit.USAGE) from None
    if is_silent:
        raise Failure(
            "An answer is missing.",
            f"nobody is there to ask, and {option} says nothing.",
            f"add {option}, or type the command at a terminal",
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
            said = str(wanted)
            sys.stderr.write(f"  {say_in_chinese(said) if terminal.language == 'zh' else said}\n")
