"""The errors that commands and nodes raise on their own machine, found in the source with their messages."""

import ast
import re
from collections import defaultdict
from collections.abc import Iterator, Mapping
from pathlib import Path

SLUG = re.compile(r"(?:E-?\d+ )?([a-z_]+\.[a-z_]+)")
WITH_SENTENCE = ("Failure", "OperationError", "BadInput", "super().__init__")
"""These make an error. Apart from its name, their first argument says what happened."""
WITH_NAME_ONLY = ("disk_errors", "label_of", "refuse", "Fault", "Problem")
"""The first argument of these is the name of an error whose message is put together elsewhere."""

Constants = Mapping[str, ast.expr]


def list_constants(tree: ast.Module) -> Constants:
    constants = {}
    for statement in tree.body:
        match statement:
            case ast.Assign(targets=[ast.Name(id=name)], value=value):
                constants[name] = value
            case ast.AnnAssign(target=ast.Name(id=name), value=ast.expr() as value):
                constants[name] = value
    return constants


def list_texts(expression: ast.expr, constants: Constants) -> list[str]:
    """List the strings that an expression can stand for, as far as the source shows them."""
    match expression:
        case ast.Constant(value=str(text)):
            return [text]
        case ast.Name(id=name) if name in constants:
            return list_texts(constants[name], constants)
        case ast.IfExp(body=first, orelse=second):
            return list_texts(first, constants) + list_texts(second, constants)
        case ast.Call(func=ast.Name(id="_" | "label_of" | "label_of_refusal"), args=[first, *_]):
            return list_texts(first, constants)
        case ast.Call(func=ast.Name() as template):
            return list_texts(template, constants)
    return []


def list_slugs(texts: list[str]) -> list[str]:
    return [found[1] for text in texts if (found := SLUG.fullmatch(text))]


def list_raised(tree: ast.Module, constants: Constants) -> Iterator[tuple[str, list[str]]]:
    for node in ast.walk(tree):
        if not isinstance(node, ast.Call):
            continue
        maker = ast.unparse(node.func)
        if maker in WITH_SENTENCE:
            arguments = [list_texts(argument, constants) for argument in node.args]
            others = [texts for texts in arguments if not list_slugs(texts)]
            for texts in arguments:
                yield from [(slug, others[0] if others else []) for slug in list_slugs(texts)]
        elif node.args and (maker in WITH_NAME_ONLY or maker.endswith(".under")):
            yield from [(slug, []) for slug in list_slugs(list_texts(node.args[0], constants))]


def find_failures(source: Path) -> dict[str, list[str]]:
    """Map the name of each error that is raised under a folder to the first lines of its messages."""
    trees = {path: ast.parse(path.read_text(encoding="utf-8")) for path in source.rglob("*.py")}
    shared = list_constants(trees[source / "common" / "i18n" / "shared_messages.py"])
    failures: defaultdict[str, set[str]] = defaultdict(set)
    for tree in trees.values():
        for slug, sentences in list_raised(tree, {**shared, **list_constants(tree)}):
            failures[slug].update(sentences)
    return {slug: sorted(sentences) for slug, sentences in failures.items()}
