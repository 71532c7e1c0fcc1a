"""The operator's settings: one flat list of keys, named alike in the file, the environment and the flags.

A flag wins over the environment (`COOPD_LISTEN_PORT`), that over the file (`coopd.toml`), that over the
default. Every key carries its own explanation, from which `render` writes the default file.
"""

import ipaddress
import os
import re
import tomllib
from collections.abc import Mapping
from dataclasses import dataclass, field, fields, replace
from pathlib import Path
from types import MappingProxyType
from typing import Any, Final, NoReturn

from node.common.errors import OperationError
from node.common.i18n.message import _, join_messages
from node.common.i18n.shared_messages import A_TEXT, ABOUT, CORRECT_THE_LINE, SENTENCE
from node.common.i18n.translation import as_message
from node.common.i18n.vocabulary import LICENSED, VOCABULARIES
from node.common.parsing import BadInput, read_text_file
from protocol.params import BATCH_WINDOW_MS
from protocol.types import Hash32, PublicKey

VERSION: Final = "0.3.0"
CONFIG_FILE: Final = "coopd.toml"
ENVIRONMENT_PREFIX: Final = "COOPD_"
CONFIG_BYTES_MAX: Final = 1024 * 1024
PEERS_MAX: Final = 256
TOKEN_FILE_BYTES_MAX: Final = 1_024
DATABASE_LIMIT_GIB_DEFAULT: Final = 128
DATABASE_LIMIT_GIB_MAX: Final = 16_384

NODE_KEY: Final = "node"
CONSENSUS_KEY: Final = "consensus"
"""Names of the two keys of a node in its key folder (`wallet.keyring`)."""

TIMER_PROFILES: Final = ("auto", "local", "wan")
LOG_LEVELS: Final = ("debug", "info", "warning", "error")
LOG_FORMATS: Final = ("auto", "json", "text")


@dataclass(frozen=True, slots=True)
class Peer:
    """Say where a node of the roster is found; who may certify is written in the chain, not here."""

    operator: str
    node_key: PublicKey
    host: str
    port: int


def _key(default: Any, doc: str) -> Any:
    return field(default=default, metadata={"doc": doc})


@dataclass(frozen=True, slots=True)
class Config:
    """Hold the settings of one node. The folder is absolute."""

    home: Path
    operator: str = _key("", "name of the operator who runs this node, for logs and screens")
    listen_host: str = _key("127.0.0.1", "address on which other nodes reach this one")
    listen_port: int = _key(9400, "port on which other nodes reach this one")
    timers: str = _key(
        "auto", "consensus timers: local, wan, or auto, which is wan if a peer is on another machine"
    )
    batch_window_ms: int = _key(
        BATCH_WINDOW_MS, "how long a busy leader waits for more transactions to propose"
    )
    block_txs_max: int = _key(2_000, "most transactions that this node puts into one block")
    gateway_host: str = _key("127.0.0.1", "address of JSON-RPC; other than loopback needs a token")
    gateway_port: int = _key(9500, "port of JSON-RPC, WebSocket, /metrics and /readyz")
    metrics_port: int = _key(
        0, "port on this machine where Prometheus reads /metrics without the token, such as 9600; 0: none"
    )
    gateway_with_node: bool = _key(True, "whether `coopd run` starts the gateway beside the node")
    gateway_names: tuple[str, ...] = _key(
        (), "host names, beside localhost, under which the gateway is reached"
    )
    gateway_origins: tuple[str, ...] = _key(
        (), "web origins that may call the gateway, such as https://coop.example"
    )
    gateway_open: bool = _key(
        False, "whether callers from elsewhere may come without a token: for totals, and own rows"
    )
    gateway_proxies: tuple[str, ...] = _key(
        (), "addresses or networks, beside loopback, of proxies whose X-Forwarded-For is believed"
    )
    gateway_require_credentials: bool = _key(
        False, "whether a development chain asks programs of this machine for credentials, as a real one does"
    )
    gateway_require_proof_forms: bool = _key(
        False,
        "whether a program that names no proof forms is told to update instead of getting a private proof",
    )
    gateway_tls_certificate: str = _key(
        "", "PEM file with a certificate and its chain: the gateway serves https too; none when empty"
    )
    gateway_tls_key: str = _key("", "PEM file with the key of that certificate")
    gateway_tls_host: str = _key("0.0.0.0", "address of https")
    gateway_tls_port: int = _key(9443, "port of https")
    gateway_page: bool = _key(True, "whether the gateway serves the members' page")
    page_name: str = _key("", "name of the co-op on the page and on letters; that of the chain when empty")
    page_domain: str = _key(
        "", "domain of members' passkeys while the ledger records none; the page's host when empty"
    )
    page_origins: tuple[str, ...] = _key(
        (), "pages outside page_domain at which its passkeys sign, while the ledger records no domain"
    )
    staff_browser_keys: bool = _key(
        False, "whether staff may sign in to the back office with a browser key instead of a passkey"
    )
    chinese_words: str = _key(
        LICENSED, "Chinese words for savings, loans and interest: licensed, or mutual for a mutual fund"
    )
    log_level: str = _key("info", "debug, info, warning or error")
    log_format: str = _key("auto", "json, text, or auto: text on a terminal and json elsewhere")
    scrub_share_pct: int = _key(
        2, "share of one core that checks stored data against its hashes, in percent; 0 turns it off"
    )
    database_limit_gib: int = _key(
        DATABASE_LIMIT_GIB_DEFAULT, "size in GiB at which the database is full; it reserves no disk or memory"
    )
    past_blocks: int = _key(1_000, "heights below the newest whose state can be asked for (`at`)")
    snapshot_every_blocks: int = _key(
        1_000, "blocks between two snapshots of this node, which also makes one a day; 0 makes none"
    )
    snapshot_lag_blocks: int = _key(
        1_000, "an empty node that is further behind begins with a snapshot, when a peer has one"
    )
    plugins: tuple[str, ...] = _key(
        (), "distributions whose contracts this node has, each as name==version; none is loaded by itself"
    )
    accepted_restarts: tuple[str, ...] = _key(
        (), "hashes of restarts of the chain by people that this node may follow, as the co-op published them"
    )
    passphrase_file: str = _key("", "file (mode 0600) with the passphrase of sealed keys; none when empty")
    peers: tuple[Peer, ...] = ()

    @property
    def restarts(self) -> tuple[Hash32, ...]:
        """Hashes of the restarts that this node may follow."""
        return tuple(Hash32(bytes.fromhex(text.removeprefix("0x"))) for text in self.accepted_restarts)

    @property
    def genesis_path(self) -> Path:
        """Founding document of the chain."""
        return self.home / "genesis.bin"

    @property
    def keys_path(self) -> Path:
        """Folder of the keys `NODE_KEY` and `CONSENSUS_KEY`."""
        return self.home / "keys"

    @property
    def socket_path(self) -> Path:
        """UNIX socket between daemon and gateway."""
        return self.home / "daemon.sock"

    @property
    def store_path(self) -> Path:
        """Folder of the store."""
        return self.home / "store"

    @property
    def database_limit_bytes(self) -> int:
        """Size at which the store is full."""
        return self.database_limit_gib << 30

    @property
    def restored_path(self) -> Path:
        """Return the folder of a database that is being made from all blocks of a backup."""
        return self.store_path.with_name("store.restored")

    @property
    def snapshots_path(self) -> Path:
        """Folder of the snapshots."""
        return self.home / "snapshots"

    @property
    def lists_path(self) -> Path:
        """Folder of the lists of surplus plans, which the node makes again when they are missing."""
        return self.home / "lists"

    @property
    def guard_path(self) -> Path:
        """File of the double-sign guard; never part of a backup."""
        return self.home / "sign_state"

    @property
    def last_backup_path(self) -> Path:
        """File that says when the last backup was made."""
        return self.home / "last_backup.json"

    @property
    def consensus_path(self) -> Path:
        """Folder of later consensus keys and their guards; never part of a backup."""
        return self.home / "consensus"

    @property
    def evidence_path(self) -> Path:
        """File of the evidence that waits for a block."""
        return self.home / "evidence.bin"

    @property
    def tls_paths(self) -> tuple[Path, ...]:
        """Certificate and key of the gateway, which may be one file; none without https."""
        names = (self.gateway_tls_certificate, self.gateway_tls_key or self.gateway_tls_certificate)
        return tuple(self.home / Path(name).expanduser() for name in names if self.gateway_tls_certificate)

    @property
    def token_path(self) -> Path:
        """File (mode 0600) with the token of the gateway."""
        return self.home / "gateway.token"


_DEFAULTS: Final = {entry.name: entry.default for entry in fields(Config) if "doc" in entry.metadata}
"""The settings that have a single line in the file."""


def find_home(program: str, environ: Mapping[str, str] = os.environ) -> Path:
    """Return the data folder of coopd or coop: COOPD_HOME or COOP_HOME, else `find_user_data`."""
    if named := environ.get(f"{program.upper()}_HOME"):
        return Path(named).expanduser()
    return find_user_data(program, environ)


def find_user_data(program: str, environ: Mapping[str, str] = os.environ) -> Path:
    """Return a program's folder below XDG_DATA_HOME, or below ~/.local/share without it.

    A folder that is only in the second place stays in use.

    *Source*: XDG Base Directory Specification; a relative path in XDG_DATA_HOME counts as none.
    """
    usual = Path("~/.local/share", program).expanduser()
    base = environ.get("XDG_DATA_HOME", "")
    chosen = Path(base, program) if os.path.isabs(base) else usual
    return usual if usual.exists() and not chosen.exists() else chosen


def load(
    home: Path | None = None, flags: Mapping[str, Any] | None = None, environ: Mapping[str, str] = os.environ
) -> Config:
    """Load the settings of the node whose data lie at `home`.

    Args:
        home: data folder; None is `COOPD_HOME`, else the default folder of the user.
        flags: values typed on the command line by key; None values are not typed.

    Raises:
        OperationError: config.unreadable, config.unknown_key or config.bad_value, naming key and origin.
    """
    folder = (home or find_home("coopd", environ)).expanduser().absolute()
    config = Config(folder)
    for values, origin in (
        (parse_file(folder / CONFIG_FILE, read_file(folder / CONFIG_FILE)), str(folder / CONFIG_FILE)),
        (_read_environment(environ), "the environment"),
        ({name: value for name, value in (flags or {}).items() if value is not None}, "the command line"),
    ):
        config = merge(config, values, origin)
    return config


def render(config: Config, environ: Mapping[str, str] = MappingProxyType({})) -> str:
    """Write settings as a TOML file in which every key is explained; defaults are comments.

    Args:
        environ: where some of the values come from; beside these the variable is named.
    """
    lines = [
        "# Settings of one coopd node. A flag wins over COOPD_<KEY> in the environment, that over this file.",
        "",
    ]
    for entry in fields(Config):
        if entry.name in ("home", "peers"):
            continue
        value = getattr(config, entry.name)
        variable = ENVIRONMENT_PREFIX + entry.name.upper()
        origin = f"  # from {variable} in the environment" if variable in environ else ""
        comment = "# " if value == entry.default and not origin else ""
        lines += [f"# {entry.metadata['doc']}", f"{comment}{entry.name} = {_to_toml(value)}{origin}", ""]
    lines += [
        "# The other nodes, as `coopd peers add` writes them. Settings belong above this line.",
    ]
    for peer in config.peers:
        lines += [
            "[[peers]]",
            f"operator = {_to_toml(peer.operator)}",
            f"node_key = {_to_toml(peer.node_key.hex())}",
            f"host = {_to_toml(peer.host)}",
            f"port = {peer.port}",
            "",
        ]
    return "\n".join(lines).rstrip("\n") + "\n"


def is_loopback(host: str) -> bool:
    """Return whether an address is reachable from this machine alone."""
    if host == "localhost":
        return True
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return False


def read_token(path: Path) -> str | None:
    """Return the token that a file holds, in whichever encoding an editor saved it; None when there is none.

    Raises:
        OSError: the file cannot be read.
    """
    with path.open("rb") as file:
        found = re.search(rb"[!-~]+", file.read(TOKEN_FILE_BYTES_MAX).replace(b"\0", b""))
    return None if found is None else found[0].decode("ascii")


def read_file(path: Path) -> str:
    """Return the text of a settings file, which is empty if there is none.

    Raises:
        OperationError: config.unreadable.
    """
    try:
        return read_text_file(path, CONFIG_BYTES_MAX)
    except BadInput as bad:
        if isinstance(bad.__cause__, FileNotFoundError):
            return ""
        raise bad.under("config.unreadable") from bad


def parse_file(path: Path, text: str) -> dict[str, Any]:
    """Return the values in the text of a settings file, unchecked.

    Raises:
        OperationError: config.unreadable.
    """
    try:
        return tomllib.loads(text)
    except (ValueError, RecursionError) as failure:
        raise OperationError(
            "config.unreadable",
            _("{path} is not valid TOML.", path=path),
            SENTENCE(text=as_message(failure)),
            CORRECT_THE_LINE,
        ) from failure


def parse_value(name: str, text: str) -> Any:
    """Read a typed value as the type of its setting; what does not fit stays text, which `merge` refuses."""
    kind = type(_DEFAULTS.get(name))
    if kind is int and re.fullmatch(r"[0-9]{1,10}", text, re.ASCII):
        return int(text)
    if kind is bool and text in ("true", "false"):
        return text == "true"
    if kind is tuple:
        return [part.strip() for part in text.split(",") if part.strip()]
    return text


def _read_environment(environ: Mapping[str, str]) -> dict[str, Any]:
    """Take `COOPD_<KEY>` of known keys; other variables with the prefix belong to other tools."""
    texts = {name: environ.get(ENVIRONMENT_PREFIX + name.upper()) for name in _DEFAULTS}
    return {name: parse_value(name, text) for name, text in texts.items() if text is not None}


def merge(config: Config, values: Mapping[str, Any], origin: str) -> Config:
    """Return the settings with some values changed.

    Raises:
        OperationError: config.unknown_key, config.bad_value or config.misplaced.
    """
    known = {entry.name: entry for entry in fields(Config) if entry.name != "home"}
    changes: dict[str, Any] = {}
    for name, value in values.items():
        if name not in known:
            close = [key for key in known if key[:4] == name[:4]]
            raise OperationError(
                "config.unknown_key",
                _("The setting {name!r} is unknown.", name=name),
                _("it appears in {origin}.", origin=origin),
                _("did you mean {names}?", names=join_messages(close, _(" or ", "separator")))
                if close
                else _("remove it, or see: coopd config default"),
            )
        changes[name] = (
            _check_peers(value, origin)
            if name == "peers"
            else _check(known[name].default, name, value, origin)
        )
    return replace(config, **changes)


def _check(default: Any, name: str, value: Any, origin: str) -> Any:
    if isinstance(default, tuple):
        if not isinstance(value, list | tuple) or not all(isinstance(item, str) for item in value):
            _refuse(name, value, origin, _("a list of strings"))
        if name == "accepted_restarts" and not all(_RESTART_HASH.fullmatch(item) for item in value):
            _refuse(
                name,
                value,
                origin,
                _("a list of hashes, each of 64 hexadecimal digits"),
            )
        if name == "gateway_proxies" and not all(map(_is_network, value)):
            _refuse(name, value, origin, _("a list of IP addresses or networks, such as 10.0.0.0/24"))
        return tuple(value)
    if type(value) is not type(default):
        _refuse(
            name,
            value,
            origin,
            {
                str: A_TEXT,
                int: _("a whole number"),
                bool: _("true or false"),
            }[type(default)],
        )
    if name.endswith("_port") and value != default and not 1 <= value <= 65_535:
        _refuse(name, value, origin, _("a port, 1 to 65535"))
    if name in _BOUNDS and not _BOUNDS[name][0] <= value <= _BOUNDS[name][1]:
        _refuse(
            name,
            value,
            origin,
            _("a number from {bounds} to {name}", bounds=_BOUNDS[name][0], name=_BOUNDS[name][1]),
        )
    if name in _CHOICES and value not in _CHOICES[name]:
        _refuse(name, value, origin, join_messages(_CHOICES[name], _(" or ", "separator")))
    return value


def _is_network(text: str) -> bool:
    try:
        ipaddress.ip_network(text)
    except ValueError:
        return False
    return True


_RESTART_HASH: Final = re.compile(r"(0x)?[0-9a-f]{64}", re.ASCII)
_CHOICES: Final[dict[str, tuple[str, ...]]] = {
    "timers": TIMER_PROFILES,
    "log_level": LOG_LEVELS,
    "log_format": LOG_FORMATS,
    "chinese_words": VOCABULARIES,
}
_BOUNDS: Final = {
    "batch_window_ms": (0, 10_000),
    "block_txs_max": (1, 5_000),
    "scrub_share_pct": (0, 50),
    "database_limit_gib": (1, DATABASE_LIMIT_GIB_MAX),
    "past_blocks": (100, 1_000_000),
    "snapshot_every_blocks": (0, 1_000_000),
    "snapshot_lag_blocks": (1, 1_000_000_000),
}


def _check_peers(value: Any, origin: str) -> tuple[Peer, ...]:
    if not isinstance(value, list) or len(value) > PEERS_MAX:
        _refuse(
            "peers",
            type(value).__name__,
            origin,
            _("at most {peers_max} [[peers]] tables", peers_max=PEERS_MAX),
        )
    return tuple(
        _check_peer(entry, f"peers, block {number}", origin) for number, entry in enumerate(value, 1)
    )


def _check_peer(entry: Any, name: str, origin: str) -> Peer:
    wanted = {"operator": str, "node_key": str, "host": str, "port": int}
    if not isinstance(entry, dict):
        _refuse(name, entry, origin, _("a table with operator, node_key, host and port"))
    if misplaced := [key for key in entry if key in _DEFAULTS and key not in wanted]:
        raise OperationError(
            "config.misplaced",
            _("A setting is in the wrong place: {names}.", names=join_messages(misplaced)),
            _("in {origin} it is below a [[peers]] line, so it counts as part of that peer.", origin=origin),
            _("move it above the first [[peers]] line; or delete it, and use: coopd config set"),
        )
    if set(entry) != set(wanted):
        _refuse(name, ", ".join(entry), origin, _("a table with operator, node_key, host and port"))
    for key, kind in wanted.items():
        if type(entry[key]) is not kind:
            _refuse(
                ABOUT(subject=name, text=key),
                entry[key],
                origin,
                _("a whole number") if kind is int else A_TEXT,
            )
    from protocol.crypto import is_public_key  # here, so that commands start without the curve library

    text = entry["node_key"]
    if not re.fullmatch(r"[0-9a-f]{66}", text) or not is_public_key(bytes.fromhex(text)):
        _refuse(
            f"{name}: node_key",
            text,
            origin,
            _("a compressed public key, 66 hexadecimal digits"),
        )
    if not 1 <= entry["port"] <= 65_535:
        _refuse(
            f"{name}: port",
            entry["port"],
            origin,
            _("a port, 1 to 65535"),
        )
    return Peer(entry["operator"], PublicKey(bytes.fromhex(text)), entry["host"], entry["port"])


def _refuse(name: str, value: Any, origin: str, wanted: str) -> NoReturn:
    raise OperationError(
        "config.bad_value",
        _("The setting {name} is invalid.", name=name),
        _(
            "{origin} sets it to {value!r}; it must be {wanted}.",
            origin=origin,
            value=str(value)[:80],
            wanted=wanted,
        ),
        _("correct it, or remove it to use the default"),
    )


def _to_toml(value: Any) -> str:
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, int):
        return str(value)
    if isinstance(value, tuple):
        return "[" + ", ".join(_to_toml(item) for item in value) + "]"
    return '"' + "".join(_escape(char) for char in value) + '"'


def _escape(char: str) -> str:
    if char in '"\\':
        return "\\" + char
    return f"\\u{ord(char):04x}" if char < " " or char == "\x7f" else char
