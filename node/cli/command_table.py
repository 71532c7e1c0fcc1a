"""The commands of a program and their former spellings. A command is imported only when it is run.

cyclopts loads a lazy command as an attribute of a module. The module that defines a program's table answers
such requests with `CommandTable.load`, through a module-level `__getattr__`.
"""

import ast
import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import reduce
from importlib import import_module
from itertools import pairwise
from operator import getitem
from pathlib import Path
from typing import Any

from cyclopts import App, Group

_OPTIONS_WITH_VALUE = ("--home", "--rpc", "--lang", "--as", "--account", "--sponsor", "--cosigner")
"""The global options of either program that take the next word as their value."""

_COMPLETION = "--install-completion"


@dataclass(frozen=True)
class Subcommands:
    """A command whose subcommands are defined in several modules.

    Args:
        help: Its summary.
        commands: The import path of each subcommand.
        default: The import path of the function that runs when no subcommand is given.
    """

    help: str
    commands: Mapping[str, str]
    default: str | None = None


class CommandTable:
    """The commands of one program.

    Args:
        module: The module that defines the table. Import paths, written `module:name`, are relative to its
            package, and name a function or an `App`.
        sections: The commands under each heading of the program's help, in the order in which it lists them.
        aliases: The current spelling of each former command or option. Entries apply in order, so one that
            names a renamed parent command comes after the entry that renames it.
    """

    def __init__(
        self,
        module: str,
        sections: Mapping[str, Mapping[str, str | Subcommands]],
        aliases: Mapping[str, str],
    ) -> None:
        self.commands = {name: source for section in sections.values() for name, source in section.items()}
        self.aliases = {tuple(old.split()): tuple(new.split()) for old, new in aliases.items()}
        self._module = module
        self._package = module.rpartition(".")[0]
        self._sections = sections
        self._loaded: dict[str, App] = {}

    def register(self, app: App) -> None:
        """Register every command without importing it, and every former name as a hidden command."""
        for name in self.commands:
            app.command(f"{self._module}:{name}", name=name)
        for name, *subcommand in self.aliases:
            if not subcommand:
                app.command(f"{self._module}:{name}", name=name, show=False)

    def describe(self, app: App) -> None:
        """Prepare the program's own help page, which lists all commands by task and imports none.

        This reads the source of every command, so call it only if no command was given.
        """
        app.help_format = app.meta.help_format = "plaintext"  # The Markdown library is slow to load.
        for position, (heading, commands) in enumerate(self._sections.items()):
            group = Group(heading, sort_key=position)
            for rank, name in enumerate(commands):
                del app[name]
                path = f"{self._module}:{name}"
                app.command(path, name=name, help=self.read_help(name), group=group, sort_key=rank)
        if _COMPLETION not in app:
            app.register_install_completion_command(help="Complete commands and options in this shell.")
        app.meta.group_parameters = options = Group("Parameters", sort_key=len(self._sections))
        for flag in (*app.help_flags, *app.version_flags, _COMPLETION):
            app[flag].group = options

    def read_help(self, name: str) -> str:
        """Return the help text of a command from its source code, without importing it."""
        source = self.commands[name]
        if isinstance(source, Subcommands):
            return source.help
        module, attribute = source.split(":")
        file = Path(str(import_module(self._package).__file__)).with_name(f"{module}.py")
        definition = rf"\n(def {attribute}\(|{attribute} = ).*(\n([ )].*)?)*"
        statement = re.search(definition, file.read_text(encoding="utf-8"))
        match ast.parse(statement[0]).body if statement else None:
            case [ast.FunctionDef() as function]:
                return (ast.get_docstring(function) or "").partition("\n\nArgs:")[0]
            case [ast.Assign(value=ast.Call(keywords=keywords))]:
                return next(str(ast.literal_eval(one.value)) for one in keywords if one.arg == "help")
        raise AssertionError(f"{source} is not a command")

    def load(self, name: str) -> App:
        """Import a command by its current or former name.

        Raises:
            AttributeError: the program has no such command.
        """
        if name not in self._loaded:
            if name in self.commands:
                self._loaded[name] = self._build(name)
            elif (name,) in self.aliases:
                first, *rest = self.aliases[name,]
                self._loaded[name] = _hidden_copy(reduce(getitem, rest, self.load(first)), name)
            else:
                raise AttributeError(name)
        return self._loaded[name]

    def to_current(self, words: tuple[str, ...]) -> tuple[str, ...]:
        """Return a command line in its current spelling."""
        for old, new in self.aliases.items():
            words = _replace(words, old, new)
        return words

    def to_original(self, words: tuple[str, ...]) -> tuple[str, ...]:
        """Return a command line, given in its current spelling, as the first release of it was spelt."""
        for old, new in reversed(self.aliases.items()):
            words = _replace(words, new, old)
        return words

    def _build(self, name: str) -> App:
        source = self.commands[name]
        if isinstance(source, Subcommands):
            default = self._import(source.default) if source.default else None
            command = App(name=name, help=source.help, default_command=default)
            for subcommand, path in source.commands.items():
                command.command(self._import(path), name=subcommand)
        else:
            target = self._import(source)
            command = target if isinstance(target, App) else App(name=name, default_command=target)
        for old, new in self.aliases.items():
            if len(old) == 2 and old[0] == name and not _is_option(old):
                command.command(_hidden_copy(command[new[1]], old[1]))
        return command

    def _import(self, path: str) -> Callable[..., Any]:
        module, attribute = path.split(":")
        target: Callable[..., Any] = getattr(import_module(f"{self._package}.{module}"), attribute)
        return target


def list_positional(words: Sequence[str]) -> list[str]:
    """Return the words of an unparsed command line that are neither options nor values of global options."""
    return [
        word
        for previous, word in pairwise(["", *words])
        if not word.startswith("-") and previous not in _OPTIONS_WITH_VALUE
    ]


def _hidden_copy(command: App, name: str) -> App:
    """Return the same function and subcommands under a name that help and completion leave out."""
    copy = App(name=name, help=command.help, default_command=command.default_command, show=False)
    for subcommand in command:
        if not subcommand.startswith("-"):
            copy.command(command[subcommand], name=subcommand)
    return copy


def _is_option(spelling: tuple[str, ...]) -> bool:
    return spelling[-1].startswith("--")


def _replace(words: tuple[str, ...], old: tuple[str, ...], new: tuple[str, ...]) -> tuple[str, ...]:
    """Replace one spelling of a command, or of one of its options, with another."""
    if not _is_option(old):
        return (*new, *words[len(old) :]) if words[: len(old)] == old else words
    if words[: len(old) - 1] != old[:-1]:
        return words
    end = words.index("--") if "--" in words else len(words)
    parts = (word.partition("=") for word in words[:end])
    options = [(new[-1] if name == old[-1] else name) + equals + value for name, equals, value in parts]
    return (*options, *words[end:])
