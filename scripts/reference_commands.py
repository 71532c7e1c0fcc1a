"""The reference page of all commands of `coop` and `coopd`, from the definitions that their help uses."""

import inspect
from collections.abc import Iterator
from enum import Enum

from cyclopts import App
from cyclopts.argument import Argument

from node.cli import coop, main
from node.common.failure import Exit

EXIT_MEANINGS = {
    Exit.OK: "The command succeeded.",
    Exit.REFUSED: "The command was refused, or a check failed.",
    Exit.USAGE: "An argument or an input could not be read.",
    Exit.UNREACHABLE: "No node answered.",
    Exit.UNKNOWN: "The outcome is not known. Find out whether money has moved before you try again.",
    Exit.MORE_SIGNATURES: "More people must sign before the action takes effect.",
    Exit.QUESTIONS: "An import has questions that must be answered first.",
}


def format_cell(text: str) -> str:
    """Return a text as one line that cannot end the cell of a table or begin a tag."""
    return " ".join(text.split()).replace("|", "\\|").replace("<", "&lt;")


def format_default(argument: Argument) -> str:
    if argument.required:
        return "required"
    default = argument.field_info.default
    if isinstance(default, Enum):
        default = default.name.lower()
    is_shown = isinstance(default, str | int | float) and default is not False and default != ""
    return f"`{default}`" if is_shown else ""


def format_names(argument: Argument) -> str:
    """Return how an argument is given: by its position, by its options, or in either way."""
    options = [name for name in argument.names if name.startswith("-") and name not in argument.negatives]
    if argument.field_info.kind is inspect.Parameter.VAR_KEYWORD:
        return "`--KEY VALUE`"
    if argument.field_info.default is True:
        options += argument.negatives
    position = [] if argument.index is None else [argument.name.lstrip("-").upper()]
    return ", ".join(f"`{name}`" for name in position + options)


def show_arguments(command: App) -> Iterator[str]:
    arguments = [one for one in command.assemble_argument_collection(parse_docstring=True) if one.show]
    if arguments:
        yield "\n| argument | default | meaning |\n|---|---|---|"
    for argument in arguments:
        meaning = argument.parameter.help or ""
        if choices := argument.get_choices():
            meaning += f" Choices: {', '.join(choices)}."
        yield f"| {format_names(argument)} | {format_default(argument)} | {format_cell(meaning)} |"


def walk(command: App, name: str) -> Iterator[tuple[str, App]]:
    """Yield a command and all its subcommands that help shows, each with its full name."""
    yield name, command
    for word in command:
        if not word.startswith("-") and command[word].show:
            yield from walk(command[word], f"{name} {word}")


def show_program(name: str, app: App, words: list[str]) -> Iterator[str]:
    yield f"\n## {name}\n"
    yield " · ".join(f"[{word}](#{name}-{word})" for word in words)
    yield f"\nEvery command of `{name}` accepts these options."
    yield from show_arguments(app.meta)
    for word in words:
        for path, command in walk(app[word], f"{name} {word}"):
            yield f"\n{'###' if path.count(' ') == 1 else '####'} {path}\n"
            yield inspect.cleandoc(command.help).partition("\n\nArgs:")[0]
            if command.default_command is not None:
                yield from show_arguments(command)


def show_commands() -> Iterator[str]:
    yield "Members, staff and the board use [`coop`](#coop). Operators use [`coopd`](#coopd), beside a node."
    yield "An argument in capitals is given by its position, in the order of its table. The commands of a"
    yield "module are on [its own page](README.md#modules)."
    yield "\n## Exit codes\n\n| code | meaning |\n|---|---|"
    for code in Exit:
        yield f"| {code.value} | {EXIT_MEANINGS[code]} |"
    yield from show_program("coop", coop.app, list(coop.TABLE.commands))
    yield from show_program("coopd", main.app, list(main.TABLE.commands))
