"""No instruction names its method by number: not in the product, the scripts or the tests."""

import ast
import re
from pathlib import Path

import pytest

WIRE_FORM = {
    "tests/fuzz/corpus.py": "seeds for the decoder of programs",
    "tests/node/store/chain_maker.py": "bytes that are stored and never run",
    "tests/protocol/chain/test_chain.py": "fixed bytes of transactions, below the contracts",
    "tests/protocol/vm/test_program.py": "malformed instructions",
    "tests/released/faulted_chain.py": "a frozen contract, whose stored jobs must keep their bytes",
}
"""Files that test the encoding of instructions itself."""

CURE = "write `lapse.instruction(line=1)`; in a test `treasury.lapse(line=1)` of tests/protocol/calls.py"


def is_number(node: ast.expr) -> bool:
    """Return whether it is a number, or a constant that stands for one."""
    return re.fullmatch(r"\d+|(\w+\.)*[A-Z_][A-Z_\d]+", ast.unparse(node)) is not None


def is_call_by_number(node: ast.AST) -> bool:
    match node:
        case ast.Tuple(elts=[contract, method, actor, arguments]) if is_number(method):
            if re.search(r"(\.id|\bID|_ID)\)?$", ast.unparse(contract)):
                return True
            if isinstance(actor, ast.Tuple) and not any(map(is_number, actor.elts)):
                return False
            has_no_actor = ast.unparse(actor) in ("NO_ACTOR", "NONE")
            return has_no_actor or (is_number(contract) and isinstance(arguments, ast.Tuple))
        case ast.Call(func=ast.Attribute(value=ast.Name(id="ctx"), attr="call"), args=[_, method, *_]):
            return is_number(method)
    return False


def test_no_call_by_number(texts: dict[Path, str], trees: dict[Path, ast.Module]) -> None:
    scripts = {path: ast.parse(text) for path, text in texts.items() if re.match("#!.*python", text)}
    found = [
        (str(path), f"{path}:{node.lineno}: {ast.unparse(node)[:80]}")
        for path, tree in (trees | scripts).items()
        for node in ast.walk(tree)
        if type(node) in (ast.Tuple, ast.Call) and is_call_by_number(node)
    ]
    breaches = [line for path, line in found if path not in WIRE_FORM]
    assert not breaches, "\n".join([CURE, *breaches])
    assert {path for path, _ in found} == set(WIRE_FORM), "an exception is no longer needed"


@pytest.mark.parametrize(
    ("text", "is_refused"),
    [
        ("(20, 9, 0, (1,))", True),
        ("(TREASURY, 9, NONE, arguments)", True),
        ("(ID, PAY_DUE_METHOD, 0, (number,))", True),
        ("(treasury.id, 9, actor, arguments)", True),
        ("ctx.call(LEDGER, 2, debit, credit)", True),
        ("(contract.id, method.id, 0, arguments)", False),
        ("(1, 2, 3, 4)", False),
    ],
)
def test_what_counts_as_a_call_by_number(text: str, is_refused: bool) -> None:
    assert is_call_by_number(ast.parse(text, mode="eval").body) is is_refused
