"""No command of `coop` meets a fault of its own for what was typed: each argument in turn gets bad values."""

import inspect
import random
from collections.abc import Iterator
from functools import reduce
from operator import getitem
from pathlib import Path
from typing import Annotated, get_args, get_origin

import pytest
from cyclopts import App

from node.cli.coop import app
from node.cli.member.commands import TABLE
from tests.node.cli.member.member_shell import Village

BAD_NUMBERS = ("-1", "0", "9" * 30, "4000000000", "３")
BAD_TEXTS = (
    *("", "-1", "9" * 30, "1,5", "²", "张 {0} '", "x" * 300, "0xz", "@none", "folder", "junk.bin"),
    *("2041-02-30", "9999-12-31", "0001-01-01", "+999999999w", "[1.5]", "e\u0301\n", "\udcff"),
)
GOOD = {
    "bo": "who payee member cashier arbiter to account address key keys new",
    "+3d": "first",
    "yes": "choice",
    "budget": "kind",
    "junk.bin": "file",
    "csv": "form",
    "shares.buy 1 1": "program",
    "http://localhost:1": "url",
}
"""What leads past an argument that is not the bad one, by its name; 1 for all others."""
SAMPLE = 120


def without_metadata(one: inspect.Parameter) -> inspect.Parameter:
    is_annotated = get_origin(one.annotation) is Annotated
    return one.replace(annotation=get_args(one.annotation)[0]) if is_annotated else one


def list_commands(group: App, words: list[str]) -> Iterator[tuple[list[str], list[inspect.Parameter]]]:
    if group.default_command is not None:
        yield (
            words,
            [without_metadata(one) for one in inspect.signature(group.default_command).parameters.values()],
        )
    for name in group:
        if not name.startswith("-") and group[name].show:
            yield from list_commands(group[name], [*words, name])


def choose_good(one: inspect.Parameter) -> str:
    found = (
        value for value, names in GOOD.items() if one.name in names.split() and one.annotation is not int
    )
    return next(found, "1")


def list_lines(name: str) -> Iterator[list[str]]:
    for words, parameters in list_commands(app[name], [name]):
        arguments = reduce(getitem, words, app).assemble_argument_collection()
        names = {argument.field_info.name: argument.name for argument in arguments if argument.names}
        parameters = [one for one in parameters if one.annotation is not bool]
        for bad in parameters:
            for value in BAD_NUMBERS if bad.annotation in (int, int | None) else BAD_TEXTS:
                line = list(words)
                for one in parameters:
                    text = value if one is bad else choose_good(one)
                    if one.kind < one.KEYWORD_ONLY:
                        line.append(text)
                    elif one is bad or (one.default is one.empty and one.kind is one.KEYWORD_ONLY):
                        line += [names[one.name], text]
                yield line


def find_faults(typed: Village, lines: list[list[str]]) -> str:
    Path("folder").mkdir()
    Path("junk.bin").write_bytes(bytes(range(128, 255)))
    typed.advance(200 * 86_400)
    for line in ("savings open 1 300", "loan apply 1 600 12 480000 shed", "loan accept 1"):
        typed.ok(f"--as ada -y {line}")
    typed.ok("--as ada -y propose budget Courses 'treasury.transfer 1 2 5'")
    typed.advance(4 * 86_400)
    faults = []
    for number, line in enumerate(lines):
        text = typed(["--as", "ada", "--lang", ("en", "zh")[number % 2], *line]).text
        if "cli.bug" in text or "rpc.internal" in text:
            faults.append(f"{[word[:30] for word in line]!a}: {text.splitlines()[-3][:120]!r}")
    return "\n".join(faults)


def test_a_sample_of_badly_typed_values(typed_at_node: Village) -> None:
    lines = [line for name in TABLE.commands for line in list_lines(name)]
    faults = find_faults(typed_at_node, random.Random(1).sample(lines, SAMPLE))
    assert not faults, faults


@pytest.mark.slow
@pytest.mark.parametrize("name", TABLE.commands)
def test_every_argument_with_every_bad_value(typed_at_node: Village, name: str) -> None:
    faults = find_faults(typed_at_node, list(list_lines(name)))
    assert not faults, faults


@pytest.mark.slow
def test_the_flags_of_all_commands_and_the_arguments_of_a_contract(typed_at_node: Village) -> None:
    forms = [f"--{flag} ? pay bo 1" for flag in ("home", "rpc", "account", "sponsor")]
    forms += ["--home ? connect localhost:1", "--home ? key new x --plain", "key new ? --plain", "? ?"]
    forms += ["call auth set_policy ?", "call auth rotate ?", "call voting rank 1 ?", "query members role ?"]
    lines = [[word.replace("?", bad) for word in form.split()] for form in forms for bad in BAD_TEXTS]
    faults = find_faults(typed_at_node, lines)
    assert not faults, faults


def test_a_command_that_acts_can_be_tried_first() -> None:
    def signs(words: list[str]) -> bool:
        command = reduce(getitem, words, app).default_command
        return bool({"act", "act_and_show", "make_order", "place_order"} & set(command.__code__.co_names))

    commands = [one for name in TABLE.commands for one in list_commands(app[name], [name])]
    assert not [
        words for words, given in commands if signs(words) and "dry_run" not in [p.name for p in given]
    ]
