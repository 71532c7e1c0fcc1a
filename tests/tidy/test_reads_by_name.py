"""No raw row or event is indexed, unpacked or built by position, but in the hot functions named here.

A `Record` has no positions, so only what goes past its table needs a law.
"""

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from protocol.contracts.ledger.chart import Chart, PostingCode

BELOW_RECORDS = (
    "protocol/vm/",
    "protocol/plugin/schema.py",
    "protocol/plugin/v1.py",
    "protocol/plugin/world.py",
    "tests/protocol/vm/",
    "tests/released/faulted_chain.py",
    "tests/released/schemas.py",
    "tests/plugin_sample/",
    "tests/protocol/contracts/test_upgrades.py",
)
"""What implements records; plugins, whose frozen interface has tuples; tests of the bytes of rows."""

HOT = {
    "protocol/contracts/assets/fast_transfer.py": {"transfer_plainly"},
    "protocol/contracts/ledger/legs.py": {"_post_side", "add_totals"},
    "protocol/contracts/ledger/lists.py": {"_credit_payees"},
}
"""Every payment runs them."""

MENTION = re.compile(r"[vV]iew\S*\.(get|scan|put)\(|SCHEMA|\b(event|e)\.fields")
CURE = "use TABLE.read(row), TABLE.write(record) or SomeEvent.find_all(events), and the names of fields"


def is_view_call(node: ast.AST, method: str) -> bool:
    match node:
        case ast.Call(func=ast.Attribute(value=view, attr=called)) if called == method:
            return re.search(r"view$|^View\(", ast.unparse(view)) is not None
    return False


def is_raw(node: ast.AST, names: set[str]) -> bool:
    match node:
        case ast.Name(id=name):
            return name in names
        case ast.BoolOp(values=values) | ast.Call(func=ast.Name(id="cast"), args=values):
            return any(is_raw(value, names) for value in values)
        case ast.Attribute(value=ast.Name(id="event" | "e"), attr="fields"):
            return True
    return is_view_call(node, "get")


def find_positions(scope: ast.AST) -> Iterator[int]:
    """Yield the lines that use a raw row by position."""
    nodes, names = list(ast.walk(scope)), set()
    for node in nodes:
        targets = []
        match node:
            case ast.Assign(targets=[target], value=value) | ast.AnnAssign(target=target, value=value):
                targets = [target] if is_raw(value, names) else []
            case ast.For(target=ast.Tuple()) | ast.comprehension(target=ast.Tuple()):
                sources = list(ast.walk(node.iter))
                if any(is_view_call(source, "scan") for source in sources):
                    _key, *targets = node.target.elts
        names |= {target.id for target in targets if isinstance(target, ast.Name)}
        yield from (target.lineno for target in targets if isinstance(target, ast.Tuple))
    for node in nodes:
        match node:
            case ast.Subscript(value=value) | ast.Starred(value=value, ctx=ast.Load()) if is_raw(
                value, names
            ):
                yield node.lineno
            case ast.Tuple(elts=[ast.Name(id="SCHEMA"), *_]):
                yield node.lineno
            case ast.Call(args=[_, ast.Tuple()]) if is_view_call(node, "put"):
                yield node.lineno


def test_no_read_by_position(texts: dict[Path, str], trees: dict[Path, ast.Module]) -> None:
    found = {
        (str(path), getattr(scope, "name", ""), line)
        for path, tree in trees.items()
        if MENTION.search(texts[path]) and not str(path).startswith(BELOW_RECORDS)
        for top in tree.body
        for scope in (top.body if isinstance(top, ast.ClassDef) else [top])
        for line in find_positions(scope)
    }
    hot = {(path, name) for path, names in HOT.items() for name in names}
    breaches = sorted(f"{path}:{line}" for path, name, line in found if (path, name) not in hot)
    assert not breaches, "\n".join([CURE, *breaches])
    assert {(path, name) for path, name, _ in found} == hot, "an exception is no longer needed"


@pytest.mark.parametrize(
    ("text", "is_refused"),
    [
        ("row = ctx.view.get(key); row[3]", True),
        ("_, paid = view.get(key) or EMPTY", True),
        ("[row[1:] for key, row in view.scan(prefix)]", True),
        ("view.put(key, (1, paid))", True),
        ("row = (SCHEMA, paid)", True),
        ("event.fields[2]", True),
        ("[key[3:] for key, row in view.scan(prefix)]", False),
        ("row = view.get(key); LINES.read(row).approvals[0]", False),
    ],
)
def test_what_counts_as_a_position(text: str, is_refused: bool) -> None:
    assert any(find_positions(ast.parse(text))) is is_refused


def test_classes_and_posting_codes_are_written_by_name(trees: dict[Path, ast.Module]) -> None:
    """The numbers of errors overlap with both, and are declared where they are left out here."""
    numbers = {number for number in (*Chart.words(), *PostingCode.words()) if number > 1_000}
    breaches = [
        f"{path}:{node.lineno}"
        for path, tree in trees.items()
        if path.parts[0] in ("node", "protocol")
        and path.stem not in ("chart", "errors", "error_catalog", "open_book")
        for node in ast.walk(tree)
        if isinstance(node, ast.Constant) and node.value in numbers
    ]
    assert not breaches, "\n".join(["use protocol/contracts/ledger/chart.py:", *breaches])
