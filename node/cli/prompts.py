"""Interactive prompts for options that were not given; Enter takes the default."""

import sys
from collections.abc import Callable
from typing import TypeVar

from node.cli.terminal import Terminal
from node.common.failure import Exit, Failure
from node.common.i18n.message import Bilingual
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
            why = Bilingual(
                "{option} is {given!r}; expected {wanted}.",
                "{option} 写的是 {given!r}；应为 {wanted}。",
                option=option,
                given=given,
                wanted=as_message(wanted),
            )
            raise Failure(
                Bilingual("The answer cannot be read.", "无法识别这项回答。"),
                why,
                Bilingual("correct it", "请更正"),
                "cli.usage",
                Exit.USAGE,
            ) from None
    if is_silent:
        raise Failure(
            Bilingual("An answer is missing.", "还缺一项回答。"),
            Bilingual(
                "there is no terminal to ask at, and {option} was not given.",
                "无人可以询问，也没有给出 {option}。",
                option=option,
            ),
            Bilingual(
                "add {option}, or run the command in a terminal",
                "请加上 {option}，或在终端中输入命令",
                option=option,
            ),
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
