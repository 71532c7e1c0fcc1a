"""Every sentence that the node raises or asks is marked for translation, and gets its values.

`scripts/translations check` holds the catalogues to the marked texts.
"""

import ast
import re
from collections.abc import Iterator
from pathlib import Path
from string import Formatter

import pytest

from node.common.i18n import daemon_texts, shared_messages
from node.common.i18n.catalogue import look_up
from node.common.i18n.message import Message
from node.devtools.translations.extract import find_marked_calls
from tests.chinese import COMMAND, ENGLISH, HAN, is_chinese

RAISERS = {"OperationError", "Failure", "Fault", "Unclear", "BadInput", "Unreadable", "Denied", "Warned"}
FINDERS = {"fine", "warn", "refuse"}
"""What makes the findings of `coopd check`."""
ASKERS = {"confirm", "secret", "read_secret", "translate"}
VALUE = "7"


def text_of(value: ast.expr) -> str | None:
    """Return a sentence as it reads with a number for each value; none when the code does not spell it."""
    match value:
        case ast.Constant(value=str(text)):
            return text
        case ast.JoinedStr(values=parts):
            return "".join(part.value if isinstance(part, ast.Constant) else VALUE for part in parts)
    return None


def helpers_of(tree: ast.Module) -> set[str]:
    """Return the functions of a module that make an error of what they are told."""
    return {
        node.name
        for node in ast.walk(tree)
        if isinstance(node, ast.FunctionDef)
        and isinstance(node.returns, ast.Name)
        and node.returns.id in RAISERS
    }


@pytest.fixture(scope="module")
def shell(trees: dict[Path, ast.Module]) -> dict[Path, ast.Module]:
    return {path: tree for path, tree in trees.items() if path.parts[0] == "node"}


def walk_calls(tree: ast.Module) -> Iterator[tuple[str, ast.Call]]:
    for node in ast.walk(tree):
        if isinstance(node, ast.Call):
            yield getattr(node.func, "id", getattr(node.func, "attr", "")), node


def gaps_of(text: str) -> set[str]:
    return {gap.partition(".")[0] for _, gap, _, _ in Formatter().parse(text) if gap is not None}


def is_sentence(text: str) -> bool:
    """Tell words from slugs, labels, commands alone and values alone."""
    return bool(re.search("[a-z]{2}", text)) and not re.fullmatch(r"(E7 |E\d{4} )?[a-z_]+(\.[a-z_7]+)?", text)


def test_no_sentence_is_raised_or_asked_unmarked(shell: dict[Path, ast.Module]) -> None:
    unmarked = []
    for path, tree in shell.items():
        takers = RAISERS | ASKERS | helpers_of(tree) | (FINDERS if path.name.startswith("check_") else set())
        if {"member", "verify"} & set(path.parts) or path.stem in ("intake", "mempool"):
            takers |= {"Rejected", "_bad"}
        for name, call in walk_calls(tree):
            details = [keyword.value for keyword in call.keywords if keyword.arg == "detail"]
            for argument in [*details, *(call.args if name in takers else ())]:
                parts = (argument.body, argument.orelse) if isinstance(argument, ast.IfExp) else [argument]
                unmarked += [f"{path}:{part.lineno}" for part in parts if is_sentence(text_of(part) or "")]
    assert unmarked == [], 'write _("English")'


def test_the_details_of_admission_are_marked(trees: dict[Path, ast.Module]) -> None:
    assert not [
        f"{name}.py:{call.lineno}"
        for name in ("addresses", "admission", "contracts/auth")
        for called, call in walk_calls(trees[Path(f"protocol/{name}.py")])
        if called in ("Rejected", "_bad") and any(re.search("[a-z]", text_of(one) or "") for one in call.args)
    ], "write Detail(...)"


def test_every_message_gets_its_values_and_is_chinese_in_chinese(shell: dict[Path, ast.Module]) -> None:
    wrong, checked = [], 0
    for path, tree in shell.items():
        for name, call in walk_calls(tree):
            shared = getattr(shared_messages, name, getattr(daemon_texts, name, None))
            if isinstance(shared, Message) and gaps_of(shared.id) != {one.arg for one in call.keywords}:
                wrong.append(f"{path}:{call.lineno}: values")
            spelt = call.args if name == "_" else call.args[1:] if name == "tr" else ()
            if not all(isinstance(argument, ast.Constant) for argument in spelt):
                wrong.append(f"{path}:{call.lineno}: the extractor cannot read this text or context")
        for call in find_marked_calls(tree):
            english, *context = map(ast.literal_eval, call.args)
            given = {keyword.arg for keyword in call.keywords}
            is_template = not given and getattr(call.func, "id", "") == "_"
            if not is_template and None not in given and gaps_of(english) != given:
                wrong.append(f"{path}:{call.lineno}: values")
            if HAN.search("".join([english, *context])):
                wrong.append(f"{path}:{call.lineno}: Chinese in the source")
            if ENGLISH.search(COMMAND.sub("", english)) and not is_chinese(look_up("zh", english, *context)):
                wrong.append(f"{path}:{call.lineno}: English in the Chinese")
            checked += 1
    assert not wrong, "\n".join(wrong)
    assert checked > 1_000


def find_shadowed(tree: ast.Module) -> list[int]:
    """List the lines at which a function that calls `_` also uses it as a variable."""
    lines = []
    for function in ast.walk(tree):
        if isinstance(function, ast.FunctionDef | ast.AsyncFunctionDef) and any(
            name == "_" for name, _ in walk_calls(function)
        ):
            own = {
                node
                for loop in ast.walk(function)
                if isinstance(loop, ast.comprehension)
                for node in ast.walk(loop.target)
            }
            lines += [
                node.lineno
                for node in ast.walk(function)
                if isinstance(node, ast.Name)
                and node.id == "_"
                and isinstance(node.ctx, ast.Store)
                and node not in own
            ]
    return lines


def test_no_function_shadows_the_marker_that_it_calls(shell: dict[Path, ast.Module]) -> None:
    assert find_shadowed(ast.parse("def f(pair):\n    one, _ = pair\n    return _('text')")) == [2]
    assert not [f"{path}:{line}" for path, tree in shell.items() for line in find_shadowed(tree)]
