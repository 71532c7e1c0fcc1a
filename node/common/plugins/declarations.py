"""What the rules for sources let pass in addition when a plugin imports version 2 of the interface.

There a module is declared by classes and decorators. A class only names fields or constants; the rules for
everything that runs are the same.
"""

import ast
import inspect
from collections.abc import Iterable, Iterator
from typing import Final, TypeGuard

from protocol.plugin import v2

API: Final = "protocol.plugin.v2"
IMPORTABLE: Final = {API: frozenset(v2.__all__), "typing": frozenset({"Annotated"})}

_BASES: Final = ("Record", "EventRecord", "Choice", "ContractError", "Movement")
_DECORATORS: Final = ("method", "query", "event")
_GIVEN_A_FUNCTION: Final = ("where", "always", "upgrade")
_GIVEN: Final = (v2.Ctx, v2.Standing, v2.FinalHeader, v2.Retry, v2.MemberKind, v2.MemberStatus)


def is_used(trees: Iterable[ast.Module]) -> bool:
    """Return whether a plugin imports this version."""
    return any(
        isinstance(node, ast.ImportFrom) and node.module == API for tree in trees for node in tree.body
    )


def list_classes(tree: ast.Module) -> list[ast.ClassDef]:
    """List the classes of a module."""
    return [node for node in tree.body if isinstance(node, ast.ClassDef)]


def list_attributes(trees: Iterable[ast.Module]) -> frozenset[str]:
    """List the attributes of what the interface gives, and of the plugin's own classes."""
    given = [name for one in _GIVEN for name in (*dir(one), *inspect.get_annotations(one))]
    lines = [line for tree in trees for declared in list_classes(tree) for line in declared.body]
    own = [node.id for line in lines for node in ast.walk(line) if _is_stored(node)]
    return frozenset([name for name in ("id", *given, *own) if not name.startswith("_")])


def _is_stored(node: ast.AST) -> TypeGuard[ast.Name]:
    return isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)


def list_excused(tree: ast.Module) -> Iterator[tuple[ast.AST, str]]:
    """Walk the nodes that declare something, each with the rule that does not count for it."""
    bases = (*_BASES, *[declared.name for declared in list_classes(tree)])
    for node in ast.walk(tree):
        match node:
            case ast.ClassDef() if node in tree.body and _only_declares(node, bases):
                yield node, "class"
                yield from [(name, "shadow") for line in node.body for name in ast.walk(line)]
            case ast.FunctionDef(decorator_list=[one]) if node in tree.body and _is_declaring(one):
                yield node, "call"
            case ast.Call(func=ast.Name(id="Words"), keywords=keywords):
                yield from [(one.value, "global") for one in keywords]
            case ast.keyword(arg=name, value=ast.Lambda() as function) if name in _GIVEN_A_FUNCTION:
                yield function, "call"
            case ast.Call(func=ast.Attribute(attr="at"), args=[_, later, *_]):
                yield later, "recursion"
            case ast.Expr(value=ast.Constant(value=str())):
                yield node, "statement"
            case ast.Attribute(value=named, attr="id"):
                yield named, "recursion"


def _is_declaring(decorator: ast.expr) -> bool:
    return isinstance(decorator, ast.Call) and ast.unparse(decorator.func) in _DECORATORS


def _only_declares(node: ast.ClassDef, bases: tuple[str, ...]) -> bool:
    return (
        [ast.unparse(base) in bases for base in node.bases] == [True]
        and not node.keywords
        and all(map(_is_declaring, node.decorator_list))
        and all(isinstance(line, ast.Assign | ast.AnnAssign) or _is_docstring(line) for line in node.body)
        and not any(isinstance(one, ast.List | ast.Dict) for one in ast.walk(node))
    )


def _is_docstring(line: ast.stmt) -> bool:
    return isinstance(line, ast.Expr) and isinstance(line.value, ast.Constant)
