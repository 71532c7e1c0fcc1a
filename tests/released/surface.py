"""Record or check the names that other people's programs and files depend on.

    python -m tests.released.surface write FILE    write today's names as JSON
    python -m tests.released.surface check FILE    list what is gone or changed since; exit 1 if anything

Additions, texts and gas may change freely. A name, number, key layout, field or argument may not disappear or
change its type, an optional argument may not become required, and a positional one may not move.

The modules imported here are not released themselves. When one of them moves, this file follows it.
"""

import importlib
import inspect
import json
import re
import sys
from collections.abc import Callable
from enum import EnumType
from functools import cache
from pathlib import Path
from typing import Any, NewType

from cyclopts import App

from node import client
from node.backoffice.connectors import kinds as connectors
from node.backoffice.connectors.erc20 import connector as erc20
from node.backoffice.founding import sections
from node.backoffice.notifier import settings as notifier
from node.backoffice.terms.all_forms import SECTIONS
from node.backoffice.terms.context import KINDS
from node.backoffice.terms.templates import list_templates
from node.cli.coop import app as coop
from node.cli.main import app as coopd
from node.common.config import Config
from node.common.error_catalog import ENTRIES
from node.common.failure import Exit
from node.common.plugins.loading import GROUP
from node.gateway.methods.table import build_methods
from node.gateway.notice_link_page import ROUTE
from node.gateway.openrpc import describe
from node.gateway.pages import PATHS
from node.plugins import kit
from protocol.builtins import BUILTINS, REGISTRY
from protocol.plugin import v1, v2

ROOT = Path(__file__).parents[2]


def contracts() -> dict[str, Any]:
    found: dict[str, Any] = {}
    for contract in (*BUILTINS, *REGISTRY.newer):
        path = f"contract {contract.name}" + (f" version {contract.version}" if contract.version > 1 else "")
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


def list_keys(schema: dict[str, Any], forms: dict[str, Any]) -> set[str]:
    """Return the keys of an answer, or of its rows if it is a list."""
    if "$ref" in schema:
        schema = forms[schema["$ref"].rpartition("/")[2]]
    inner = [*schema.get("anyOf", ()), *schema.get("oneOf", ()), schema.get("items")]
    nested = [list_keys(one, forms) for one in inner if isinstance(one, dict)]
    return set(schema.get("properties", ())).union(*nested)


def openrpc() -> dict[str, Any]:
    document = describe(build_methods(REGISTRY))
    found: dict[str, Any] = {}
    for method in document["methods"]:
        found[f"rpc {method['name']}"] = [[p["name"], p["required"]] for p in method["params"]]
        if keys := list_keys(method["result"]["schema"], document["components"]["schemas"]):
            found[f"answer {method['name']}"] = sorted(keys)
    for name, schema in document["components"]["schemas"].items():
        for key in schema.get("properties", {}):
            found[f"rpc form {name}.{key}"] = None
    return found


def routes() -> dict[str, Any]:
    source = "".join(file.read_text(encoding="utf-8") for file in (ROOT / "node" / "gateway").rglob("*.py"))
    found = [f"GET {path}" for path in PATHS] + [f"GET {ROUTE}", f"POST {ROUTE}"]
    for path, verb in re.findall(r'\bRoute\(\s*"([^"]+)",[^\[]*methods=\["(\w+)"', source):
        found.append(f"{verb} {path}")
    found += [f"WebSocket {path}" for path in re.findall(r'WebSocketRoute\(\s*"([^"]+)"', source)]
    return {f"http {route}": None for route in found}


def list_arguments(function: Callable[..., Any]) -> list[Any]:
    """List each parameter as its name, its kind and whether it has a default."""
    try:
        parameters = inspect.signature(function).parameters.values()
    except (TypeError, ValueError):
        return []
    return [[p.name, p.kind.name, p.default is not inspect.Parameter.empty] for p in parameters]


def find_commands(app: App, path: str) -> dict[str, Any]:
    """Find every command below an app, including hidden ones, aliases and those registered by import path."""
    found: dict[str, Any] = {}
    if app.default_command is not None:
        found[f"command {path}"] = list_arguments(app.default_command)
        typed = {
            name for one in app.assemble_argument_collection() if one.parse for name in one.parameter.name
        }
        if flags := sorted(name for name in typed if name.startswith("-")):
            found[f"flags {path}"] = flags
    for name in list(app):
        if not name.startswith("-"):
            found |= find_commands(app[name], f"{path} {name}")
    return found


def commands() -> dict[str, Any]:
    found: dict[str, Any] = {f"exit code {code.name}": code.value for code in Exit}
    for program, app in (("coop", coop), ("coopd", coopd)):
        found |= find_commands(app, program)
        for name, kind, _ in list_arguments(app.meta.default_command):
            if kind == "KEYWORD_ONLY":
                found[f"option {program} {name}"] = None
    return found


def errors() -> dict[str, Any]:
    return {f"error {entry.slug}": entry.number for entry in ENTRIES}


def settings() -> dict[str, Any]:
    return {f"setting {name}": None for name in Config.__dataclass_fields__}


def service_settings() -> dict[str, Any]:
    """List the keys of notify.toml and bank.toml."""
    tables = {
        "notify.toml key ": notifier._KEYS,
        "notify.toml key mail.": notifier._MAIL_KEYS,
        "notify.toml key sms.": notifier.SMS_KEYS,
        "notify.toml key webhook.": notifier._WEBHOOK_KEYS,
        "bank.toml key erc20.endpoint.": erc20._ENDPOINT_KEYS,
    } | {f"bank.toml key {name}.": kind.keys for name, kind in connectors.KINDS.items()}
    return {table + key: None for table, keys in tables.items() for key in keys}


def files() -> dict[str, Any]:
    """List the keys of founding.toml and of the files that describe products, offices and types of votes."""
    found: dict[str, Any] = {f"founding kind {kind}": None for kind in KINDS}
    founding = {form.name: form for form in (sections.TOP, *sections.OWN)} | sections.TABLES | sections.LISTS
    for what, forms in (("founding", founding), ("terms", SECTIONS)):
        for section, form in forms.items():
            found |= {f"{what} key {section}.{key.name}".replace(" .", " "): None for key in form.keys}
    for form in SECTIONS.values():
        found |= {f"terms template {form.name} {name}": None for name in list_templates(form.name)}
    return found


def monitoring() -> dict[str, Any]:
    """List the alerts, and the metrics with their type and labels, from the generated reference page."""
    page = (ROOT / "docs" / "reference" / "monitoring.md").read_text(encoding="utf-8")
    found: dict[str, Any] = {f"alert {name}": None for name in re.findall(r"(?m)^\| (Coopd\w+) \|", page)}
    for name, kind, labels in re.findall(r"(?m)^\| `(coopd_\w+)` \| (\w+) \|([^|]*)\|", page):
        found[f"metric {name}"] = [kind, re.findall(r"\w+", labels)]
    return found


CONSTRUCTED = ("Coop", "Table", "Lookup", "Purse", "Object", "Words")
"""The classes that plugins construct, so their arguments are released."""
CALLED = ("Ctx", "QueryCtx", "Coop")
"""The classes whose public members are released."""


def plugins() -> dict[str, Any]:
    """List what docs/developers/modules.md tells authors to import: both interfaces and the test kit."""
    found: dict[str, Any] = {"plugin entry point group": GROUP}
    for version, module in (("v1", v1), ("v2", v2)):
        found |= {f"plugin {version} {name}": None for name in module.__all__}
    for module in (v2, kit):
        for name in module.__all__:
            value, path = getattr(module, name), f"python {module.__name__}.{name}"
            if inspect.isfunction(value) or name in CONSTRUCTED:
                found[path] = list_arguments(value)
            elif module is kit:
                found[path] = None
            for key, member in inspect.getmembers(value) if name in CALLED else ():
                if not key.startswith("_"):
                    found[f"{path}.{key}"] = list_arguments(member) if inspect.isfunction(member) else None
    return found


def python_client() -> dict[str, Any]:
    """List the classes of `node.client` with their bases, and the members that the reference documents."""
    page = (ROOT / "docs" / "reference" / "python.md").read_text(encoding="utf-8")
    documented = re.findall(r"(?m)^### (\w+)\.(\w+)$", page)
    found: dict[str, Any] = {}
    for name in client.__all__:
        value, path = getattr(client, name), f"python node.client.{name}"
        found[path] = list_arguments(value) if name == "Nominee" else None  # programs construct no other
        bases = [base.__name__ for base in value.__mro__[1:]]
        found |= {f"{path} is a {base}": None for base in bases if base in client.__all__}
        attributes = (value.__doc__ or "").partition("Attributes:")[2]
        for key in re.findall(r"(?m)^ +(\w+): ", attributes):
            found[f"{path}.{key}"] = None
        for key, member in inspect.getmembers(value):
            if (name, key) in documented:
                found[f"{path}.{key}"] = list_arguments(member) if inspect.isroutine(member) else None
    return found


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
"""The modules that 798e143 offered to Python programs. Later releases add no names from them."""


BY_PYTHON = "as Python defines it"
"""The arguments of an enumeration or a NewType differ between versions of Python, so only its name counts."""


def open_modules() -> dict[str, Any]:
    return {
        f"python {name}.{key}": BY_PYTHON if isinstance(value, EnumType | NewType) else list_arguments(value)
        for name in OPEN
        for key, value in vars(importlib.import_module(name)).items()
        if not key.startswith("_") and getattr(value, "__module__", None) == name and callable(value)
    }


def surface() -> dict[str, Any]:
    """Return what a release made today would promise."""
    parts = (
        contracts,
        openrpc,
        routes,
        commands,
        errors,
        settings,
        service_settings,
        files,
        monitoring,
        plugins,
        python_client,
    )
    return {name: form for part in parts for name, form in part().items()}


def is_required(kind: str, argument: list[Any]) -> bool:
    """Return whether a caller must give this argument."""
    if kind == "rpc":
        return bool(argument[1])
    _, form, has_default = argument
    return not has_default and not form.startswith("VAR_")


def list_positional(kind: str, form: list[Any]) -> list[str]:
    """List the arguments that a caller may give by position, in order."""
    return [argument[0] for argument in form if kind == "rpc" or argument[1].startswith("POSITIONAL")]


def is_kept(name: str, old: Any, new: Any) -> bool:
    """Return whether calls of the old form still work: no argument is gone, moved or newly required."""
    kind = name.split()[0]
    if new == BY_PYTHON:
        return True
    if kind in ("answer", "flags"):
        return set(old) <= set(new)
    if kind not in ("rpc", "command", "python") or not isinstance(old, list) or not isinstance(new, list):
        return bool(old == new)
    names_before, names_now = ({argument[0] for argument in form} for form in (old, new))
    required_before, required_now = (
        {argument[0] for argument in form if is_required(kind, argument)} for form in (old, new)
    )
    positional = list_positional(kind, old)
    return (
        names_before <= names_now
        and required_now <= required_before
        and list_positional(kind, new)[: len(positional)] == positional
    )


@cache
def read_today() -> dict[str, Any]:
    return json.loads(json.dumps(surface() | open_modules()))


def find_lost(released: dict[str, Any]) -> list[str]:
    """List the names of a release that are gone or changed, one line each."""
    today = read_today()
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
