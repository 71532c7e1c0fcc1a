"""Note which way each condition in the contracts goes, at a fraction of the cost of a tracer."""

import ast
import builtins
import re
import sys
from importlib.machinery import SourceFileLoader

PROBED = re.compile(r"protocol\.(?:contracts\.(\w+)|finance|elections|hooks|admission|transition)")
OWNERS_OF_SHARED_CODE = {"protocol.finance": "lending", "protocol.elections": "voting"}

owners = []
"""For each probe, the name of the contract or shared module that it is in."""
hits = set()


class Probes(ast.NodeTransformer):
    """Probes conditions and their operands, comparisons, `min` and `max`, functions, loops and handlers."""

    def __init__(self, owner):
        self.owner = owner

    def make_probe(self, source):
        owners.append(self.owner)
        return ast.parse(source.format(len(owners) - 1), mode="eval").body

    def probe_condition(self, test):
        if isinstance(test, ast.BoolOp):
            return ast.BoolOp(test.op, [self.probe_condition(value) for value in test.values])
        if isinstance(test, ast.IfExp):  # a comparison, which has its probes already
            return test
        return ast.IfExp(test, self.make_probe("_hit({}) or True"), self.make_probe("_hit({}) or False"))

    def visit(self, node):
        match self.generic_visit(node):
            case ast.Compare():
                return self.probe_condition(node)
            case ast.If() | ast.IfExp() | ast.While():
                node.test = self.probe_condition(node.test)
            case ast.comprehension():
                node.ifs = [self.probe_condition(test) for test in node.ifs]
            case ast.FunctionDef() | ast.For() | ast.ExceptHandler() | ast.match_case():
                has_docstring = isinstance(node, ast.FunctionDef) and bool(ast.get_docstring(node))
                node.body.insert(has_docstring, ast.Expr(self.make_probe("_hit({})")))
            case ast.Call(func=ast.Name(id="min" | "max"), args=[_, _, *_], keywords=[]):
                probes = ast.Tuple([self.make_probe("{}") for _ in node.args], ast.Load())
                return ast.Call(ast.Name("_choose", ast.Load()), [probes, node.func, *node.args], [])
        return node


def _choose(probes, choose, *values):
    chosen = choose(*values)
    hits.add(probes[min(values.index(chosen), len(probes) - 1)])
    return chosen


def install():
    """Put probes into the contracts when they are imported."""
    assert "protocol.builtins" not in sys.modules
    get_code = SourceFileLoader.get_code

    def get_probed_code(loader, name):
        if not (found := PROBED.match(name)):
            return get_code(loader, name)
        probes = Probes(found[1] or OWNERS_OF_SHARED_CODE.get(found[0]))
        tree = probes.visit(ast.parse(loader.get_source(name)))
        return compile(ast.fix_missing_locations(tree), loader.path, "exec")

    SourceFileLoader.get_code = get_probed_code
    builtins._hit, builtins._choose = hits.add, _choose
