"""Write down, or check, what others write programs against: RPC, contracts, commands, settings, Python.

    python -m tests.released.surface write FILE    write today's names as JSON
    python -m tests.released.surface check FILE    list what is gone or changed since; exit 1 if anything

What may change freely: additions, texts, gas. What may not: a name, number, key layout, field or argument
that is gone, renamed or of another type, or an argument that was optional and is now required.
"""

import importlib
import inspect
import json
import sys
from pathlib import Path
from typing import Any


def contracts() -> dict[str, Any]:
    from protocol.builtins import BUILTINS

    found: dict[str, Any] = {}
    for contract in BUILTINS:
        path = f"contract {contract.name}"
        found[path] = contract.id
        for method in contract.methods:
            found[f"{path} method {method.name}"] = [
                method.id,
                [[f.name, f.kind.name] for f in method.arguments],
                method.result.name,
            ]
        for query in contract.queries:
            found[f"{path} query {query.name}"] = [
                [[f.name, f.kind.name] for f in query.arguments],
                query.result.name,
            ]
        for event in contract.events:
            found[f"{path} event {event.name}"] = [event.id, [[f.name, f.kind.name] for f in event.fields]]
        for error in contract.errors:
            found[f"{path} error {error.name}"] = error.code
        for parameter in contract.parameters:
            found[f"{path} parameter {parameter.name}"] = [parameter.id, parameter.unit]
        for table in contract.tables:
            found[f"{path} table {table.name}"] = [
                table.number,
                [[k.name, k.kind, k.width] for k in table.key_fields],
                [[f.name, f.kind.name] for f in table.fields],
            ]
    return found


def openrpc() -> dict[str, Any]:
    from node.gateway.methods.table import build_methods
    from node.gateway.openrpc import describe
    from protocol.builtins import REGISTRY

    document = describe(build_methods(REGISTRY))
    found: dict[str, Any] = {}
    for method in document["methods"]:
        found[f"rpc {method['name']}"] = [[p["name"], p["required"]] for p in method["params"]]
    for name, schema in document["components"]["schemas"].items():
        for key in schema.get("properties", {}):
            found[f"rpc form {name}.{key}"] = None
    return found


def commands() -> dict[str, Any]:
    from node.cli.coop import app as coop
    from node.cli.main import app as coopd

    found: dict[str, Any] = {}

    def walk(app: Any, path: str) -> None:
        default = getattr(app, "default_command", None)
        if default is not None:
            found[f"command {path}"] = [
                [p.name, p.kind.name, p.default is not inspect.Parameter.empty]
                for p in inspect.signature(default).parameters.values()
            ]
        for name in list(app):
            if not name.startswith("-"):
                walk(app[name], f"{path} {name}")

    walk(coop, "coop")
    walk(coopd, "coopd")
    return found


def errors() -> dict[str, Any]:
    from node.common import error_catalog

    known = next(v for v in vars(error_catalog).values() if isinstance(v, dict) and "rpc.internal" in v)
    return {f"error {slug}": entry.number for slug, entry in known.items()}


def settings() -> dict[str, Any]:
    from node.common.config import Config

    return {f"setting {name}": None for name in getattr(Config, "__dataclass_fields__", {})}


def plugins() -> dict[str, Any]:
    from protocol.plugin import v1

    return {f"plugin v1 {name}": None for name in v1.__all__}


OPEN = (
    "protocol.types",
    "protocol.errors",
    "protocol.codec",
    "protocol.crypto",
    "protocol.addresses",
    "protocol.money",
    "protocol.finance",
    "protocol.finance.schedule",
    "protocol.finance.allocation",
    "protocol.finance.annual_rate",
    "protocol.finance.day_count",
    "protocol.finance.provisioning",
    "protocol.elections",
    "protocol.elections.stv",
    "protocol.elections.decision",
    "protocol.elections.quadratic",
    "protocol.elections.approval",
    "protocol.merkle.proof",
    "protocol.chain.transaction",
    "protocol.chain.receipt",
    "protocol.chain.block",
    "protocol.chain.certificate",
    "protocol.chain.genesis",
    "protocol.light",
    "node.wallet.phrase",
    "node.wallet.derivation",
    "node.wallet.keystore",
)
"""What Python programs of others may import: money maths, elections, proofs, transactions, keys."""


def python() -> dict[str, Any]:
    found: dict[str, Any] = {}
    for name in OPEN:
        module = importlib.import_module(name)
        for key, value in vars(module).items():
            if key.startswith("_") or getattr(value, "__module__", None) != name or not callable(value):
                continue
            try:
                parameters = inspect.signature(value).parameters.values()
            except (TypeError, ValueError):
                parameters = ()
            found[f"python {name}.{key}"] = [
                [p.name, p.kind.name, p.default is not inspect.Parameter.empty] for p in parameters
            ]
    return found


def surface() -> dict[str, Any]:
    return {**contracts(), **openrpc(), **commands(), **errors(), **settings(), **plugins(), **python()}


def has_required(kind: str, argument: list[Any]) -> bool:
    """Return whether a caller must give this argument."""
    if kind == "rpc":
        return bool(argument[1])
    _, form, has_default = argument
    return not has_default and form != "VAR_POSITIONAL"


def is_kept(name: str, old: Any, new: Any) -> bool:
    """Return whether who used the old form can go on: no argument is gone, none more must be given."""
    kind = name.split()[0]
    if kind not in ("rpc", "command", "python") or not isinstance(old, list) or not isinstance(new, list):
        return bool(old == new)
    before, now = ({argument[0]: argument for argument in form} for form in (old, new))
    return before.keys() <= now.keys() and all(
        key in before and has_required(kind, before[key])
        for key, argument in now.items()
        if has_required(kind, argument)
    )


def find_lost(released: dict[str, Any]) -> list[str]:
    """List the names of a release that are gone or changed, one line each."""
    today = json.loads(json.dumps(surface()))
    return [
        f"{name}: {json.dumps(old)} -> {json.dumps(today.get(name, 'gone'))}"
        for name, old in released.items()
        if name not in today or not is_kept(name, old, today[name])
    ]


def main() -> int:
    word, file = sys.argv[1], Path(sys.argv[2])
    if word == "write":
        today = surface()
        text = json.dumps(today, indent=0, sort_keys=True, ensure_ascii=False)
        file.write_text(text + "\n", encoding="utf-8")
        print(f"{len(today)} names written")
        return 0
    released = json.loads(file.read_text(encoding="utf-8"))
    lost = find_lost(released)
    print(*lost, f"{len(released)} names released, {len(lost)} lost or changed", sep="\n")
    return 1 if lost else 0


if __name__ == "__main__":
    raise SystemExit(main())
