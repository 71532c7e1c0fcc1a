"""Digests of the versions of modules. A release appends those that are new:

python -m tests.protocol.modules.released circles 1 >> protocol/modules/released.txt
"""

import ast
import hashlib
import sys

from node.common.plugins.loading import find_shipped, read_shipped
from protocol.modules import MODULES


def read_sources(module):
    source = find_shipped(module.name)
    return read_shipped(source, source.entries[module.version - 1][0])


def describe(node):
    """Write a syntax tree without docstrings and empty fields, the same in every version of Python."""
    if isinstance(node, list):
        kept = [
            one for one in node if not (isinstance(one, ast.Expr) and isinstance(one.value, ast.Constant))
        ]
        return [describe(one) for one in kept]
    if isinstance(node, ast.AST):
        fields = [(name, describe(value)) for name, value in ast.iter_fields(node) if value not in (None, [])]
        return (type(node).__name__, fields)
    return node


def compute_digest(module, sources):
    """Digest the code, and of the words only the numbers, which stand in receipts and journals."""
    code = [
        (name, describe(ast.parse(text))) for name, text in sources.items() if not name.endswith(".words")
    ]
    used = {
        node.attr
        for text in sources.values()
        for node in ast.walk(ast.parse(text))
        if isinstance(node, ast.Attribute)
    }
    numbers = [(one.name, int(one.code)) for one in module.errors] + [
        (m.name, int(m)) for m in module.movements
    ]
    whole = (code, sorted(pair for pair in numbers if pair[0] in used), module.compute_fingerprint())
    return hashlib.sha256(ascii(whole).encode()).hexdigest()


if __name__ == "__main__":
    found = next(one for one in MODULES if [one.name, str(one.version)] == sys.argv[1:])
    print(found.name, found.version, compute_digest(found, read_sources(found)))
