"""Find, check and load the plugins that the settings name, in this order.

A distribution that is installed and not named is not looked at, so no code becomes part of a node by being a
dependency of something. What is loaded is bound to its source: the modules of the distribution that an entry
point reaches by its imports, and no others, so that a later version beside it changes nothing. Whether a
chain runs it is what the chain says (`protocol.contracts.registry`).

*Source*: docs/internals/ledger.md#versions.
"""

import ast
import importlib
import sys
import tomllib
from dataclasses import dataclass
from importlib import metadata
from pathlib import Path
from typing import Any, Final, NoReturn

import protocol
from node.common.errors import OperationError
from node.common.i18n.message import Message, _, verbatim
from node.common.i18n.shared_messages import SENTENCE
from node.common.i18n.translation import as_message
from node.common.parsing import read_text_file
from node.common.plugins.lint import lint
from protocol import codec, crypto
from protocol.builtins import BUILTINS, REGISTRY
from protocol.crypto import Domain
from protocol.modules import MODULES
from protocol.params import PLUGIN_ID_MIN
from protocol.plugin.schema import with_code
from protocol.vm.contract import Contract

GROUP: Final = "coopd.contracts"
MODULES_MAX: Final = 100
MODULE_BYTES_MAX: Final = 256 * 1024
BREACHES_SHOWN: Final = 20
PROJECT_FILE: Final = "pyproject.toml"
VERSION_FILES: Final = ("first", "second", "third", "fourth", "fifth")


@dataclass(frozen=True, slots=True)
class Source:
    """A distribution, and where its modules lie.

    Args:
        entries: (module, name in it) of each version of a contract that it has.
    """

    name: str
    version: str
    root: Path
    entries: tuple[tuple[str, str], ...]

    @property
    def package(self) -> str:
        """Return what a vote calls it."""
        return f"{self.name} {self.version}"


def install_plugins(names: tuple[str, ...]) -> None:
    """Add the contracts of the named distributions to what this process can run; once, before any block.

    Args:
        names: each `name==version`.

    Raises:
        OperationError: plugin.missing, plugin.version, plugin.malformed, plugin.refused, plugin.clash.
    """
    contracts = [contract for name in names for contract in load(find_installed(name))]
    known = {(c.id, c.version) for c in REGISTRY.newer if c.code_hash}
    fresh = tuple(contract for contract in contracts if (contract.id, contract.version) not in known)
    _check_apart(fresh)
    REGISTRY.install(fresh)


def find_installed(name: str) -> Source:
    """Find a distribution that is installed here, of exactly the version that is named.

    Raises:
        OperationError: plugin.missing, plugin.version, plugin.malformed.
    """
    wanted, __, version = name.partition("==")
    try:
        found = metadata.distribution(wanted)
    except (metadata.PackageNotFoundError, ValueError):
        raise OperationError(
            "plugin.missing",
            _("The plugin {wanted!r} is not installed.", wanted=wanted or name),
            _("it is listed in the plugins setting, but this Python interpreter cannot find it."),
            _("install it into {prefix}, or remove it from the settings", prefix=sys.prefix),
        ) from None
    if not version or found.version != version:
        raise OperationError(
            "plugin.version",
            _("The plugin {wanted} is not the required version.", wanted=wanted),
            _(
                "the plugins setting specifies {name!r}, but {wanted}=={version} is installed.",
                name=name,
                wanted=wanted,
                version=found.version,
            ),
            _(
                "install that version, or specify the installed one: a plugin must always be listed with its "
                "version"
            ),
        )
    entries = [(entry.module, entry.attr) for entry in found.entry_points if entry.group == GROUP]
    return _source(wanted, version, Path(str(found.locate_file(""))), entries)


def find_project(folder: Path) -> Source:
    """Find the plugin whose project lies in a folder: `pyproject.toml` beside its modules, or beside `src`.

    Raises:
        OperationError: plugin.malformed.
    """
    try:
        project = tomllib.loads(read_text_file(folder / PROJECT_FILE))["project"]
        points: dict[str, str] = project["entry-points"][GROUP]
        entries = [(text.partition(":")[0], text.partition(":")[2]) for text in points.values()]
        name, version = str(project["name"]), str(project["version"])
    except (OSError, ValueError, KeyError, AttributeError, TypeError) as wrong:
        _refuse(
            str(folder),
            _(
                "{path} has no entry points {group!r}: {wrong}",
                path=folder / PROJECT_FILE,
                group=GROUP,
                wrong=as_message(wrong),
            ),
        )
    root = folder / "src" if (folder / "src").is_dir() else folder
    return _source(name, version, root.absolute(), entries)


def find_shipped(name: str) -> Source | None:
    """Find a module that ships with the product by its name, with an entry for each version."""
    versions = [one.version for one in MODULES if one.name == name]
    entries = tuple([(f"protocol.modules.{name}.{VERSION_FILES[n - 1]}", "MODULE") for n in versions])
    return Source(name, "", Path(protocol.__file__).parents[1], entries) if entries else None


def _source(name: str, version: str, root: Path, entries: list[tuple[str, str]]) -> Source:
    if not entries:
        _refuse(
            name,
            _("it has no entry point in the group {group!r}", group=GROUP),
        )
    for module, attribute in entries:
        if not attribute.isidentifier() or not all(part.isidentifier() for part in module.split(".")):
            _refuse(
                name,
                _(
                    "the entry point {module}:{attribute} is not of the form module:NAME",
                    module=module,
                    attribute=attribute,
                ),
            )
    return Source(name, version, root, tuple(sorted(entries)))


def load(source: Source) -> tuple[Contract, ...]:
    """Read, check and load every version of a contract that a distribution has.

    Raises:
        OperationError: plugin.malformed, plugin.refused with every breach of the rules.
    """
    read = [(read_modules(source, module), module, attribute) for module, attribute in source.entries]
    for modules, __, __ in read:
        breaches = lint(modules)
        if breaches:
            shown = "; ".join(str(breach) for breach in breaches[:BREACHES_SHOWN])
            raise OperationError(
                "plugin.refused",
                _(
                    "The plugin {package} was rejected: it breaks {count} plugin rules.",
                    package=source.package,
                    count=len(breaches),
                ),
                verbatim(shown),
                _("ask its author to correct it: coopd contract check lists all the violations"),
            )
    return tuple(_load(source, modules, module, attribute) for modules, module, attribute in read)


def _load(source: Source, modules: dict[str, str], module: str, attribute: str) -> Contract:
    try:
        loaded: Any = importlib.import_module(module)
        contract = getattr(loaded, attribute)
    except Exception as wrong:
        _refuse(
            source.name,
            _(
                "{module} cannot be loaded: {kind}: {wrong}",
                module=module,
                kind=type(wrong).__name__,
                wrong=as_message(wrong),
            ),
        )
    for name in modules:
        found = getattr(sys.modules.get(name), "__file__", None)
        if found is None or Path(found).resolve() != find_file(source, name).resolve():
            _refuse(
                source.name,
                _(
                    "the module {name} was loaded from {found}, not from {root}",
                    name=name,
                    found=found,
                    root=source.root,
                ),
            )
    if not isinstance(contract, Contract):
        _refuse(
            source.name,
            _("{module}:{attribute} is not a contract", module=module, attribute=attribute),
        )
    return with_code(contract, compute_code_hash(modules), proves_records=uses_proofs(modules))


def uses_proofs(modules: dict[str, str]) -> bool:
    """Return whether a plugin checks its records on other chains, which need them unsalted.

    State roots depend on the answer. All nodes agree on it, because the fingerprint covers the source.
    """
    nodes = (node for text in modules.values() for node in ast.walk(ast.parse(text)))
    return any(isinstance(node, ast.Attribute) and node.attr == "proves" for node in nodes)


def read_modules(source: Source, module: str) -> dict[str, str]:
    """Read a module and all modules of its distribution that it reaches by imports, by name.

    Raises:
        OperationError: plugin.malformed: one is not there, or there are too many or too large ones.
    """
    found: dict[str, str] = {}
    waiting = [module]
    while waiting:
        name = waiting.pop()
        if name in found:
            continue
        if len(found) == MODULES_MAX:
            _refuse(
                source.name,
                _("it has more than {modules_max} modules", modules_max=MODULES_MAX),
            )
        path = find_file(source, name)
        try:
            data = path.read_bytes()
            found[name] = data.decode("utf-8")
        except (OSError, UnicodeDecodeError) as wrong:
            _refuse(
                source.name,
                _("the module {name} cannot be read: {wrong}", name=name, wrong=as_message(wrong)),
            )
        if len(data) > MODULE_BYTES_MAX:
            _refuse(
                source.name,
                _(
                    "the module {name} is {count} bytes long; the limit is {most}",
                    name=name,
                    count=len(data),
                    most=MODULE_BYTES_MAX,
                ),
            )
        parent = name.rpartition(".")[0]
        waiting += [parent] if parent else []
        waiting += _list_imports(source, name, path, found[name])
    return dict(sorted(found.items()))


def read_shipped(source: Source, module: str) -> dict[str, str]:
    """Read a version of a shipped module and the files of modules that it reaches by imports, by name."""
    found: dict[str, str] = {}
    waiting = [module]
    while waiting:
        name = waiting.pop()
        path = find_file(source, name)
        if name not in found:
            found[name] = path.read_text("utf-8")
            imported = _list_imports(source, name, path, found[name])
            waiting += [one for one in imported if one.startswith("protocol.modules.")]
    return dict(sorted(found.items()))


def _list_imports(source: Source, name: str, path: Path, text: str) -> list[str]:
    """List the modules of the same package that a module imports; others are the lint's affair."""
    try:
        tree = ast.parse(text)
    except (SyntaxError, ValueError, RecursionError, MemoryError):
        return []
    top, found = name.split(".")[0], []
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            found += [alias.name for alias in node.names]
        if isinstance(node, ast.ImportFrom):
            base = node.module or ""
            if node.level:
                parts = name.split(".")
                kept = parts[: len(parts) - node.level + (path.name == "__init__.py")]
                base = ".".join([*kept, base] if base else kept)
            found += [base, *[f"{base}.{alias.name}" for alias in node.names]]
    return [one for one in found if one.split(".")[0] == top and find_file(source, one).is_file()]


def find_file(source: Source, module: str) -> Path:
    """Return where a module of a distribution lies."""
    path = source.root.joinpath(*module.split("."))
    return path / "__init__.py" if path.is_dir() else path.with_suffix(".py")


def compute_code_hash(modules: dict[str, str]) -> bytes:
    """Compute the digest of modules: names and text, ascending by name."""
    value = tuple((name, crypto.sha256(text.encode())) for name, text in sorted(modules.items()))
    return crypto.digest(Domain.CONTRACT_SCHEMA, codec.encode(value))


def _check_apart(contracts: tuple[Contract, ...]) -> None:
    """Check that no plugin has a number or a name of another contract.

    Raises:
        OperationError: plugin.clash.
    """
    taken = {c.id: c.name for c in (*BUILTINS, *REGISTRY.newer) if c.code_hash or c.id < PLUGIN_ID_MIN}
    versions: set[tuple[int, int]] = set()
    for contract in contracts:
        other = taken.get(contract.id)
        is_twice = (contract.id, contract.version) in versions
        names = {name: number for number, name in taken.items()}
        if (
            is_twice
            or other not in (None, contract.name)
            or names.get(contract.name, contract.id) != contract.id
        ):
            raise OperationError(
                "plugin.clash",
                _("Two contracts on this node have the same number or name."),
                _(
                    "contract {id}, {name!r}, version {version} appears twice, or conflicts with {other!r}.",
                    id=contract.id,
                    name=contract.name,
                    version=contract.version,
                    other=other or contract.name,
                ),
                _("remove one of the plugins from the settings"),
            )
        versions.add((contract.id, contract.version))
        taken[contract.id] = contract.name


def _refuse(name: str, why: Message) -> NoReturn:
    raise OperationError(
        "plugin.malformed",
        _("The plugin {name} cannot be used.", name=name),
        SENTENCE(text=why),
        _("see docs/developers/modules.md, or remove it from the settings"),
    )
