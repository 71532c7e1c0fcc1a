"""The read-only checks of `coopd check` on this machine.

Each look returns findings; what our machine could not do becomes one that stands in the way.
"""

import os
import platform
import re
import resource
import socket
import stat
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from pathlib import Path
from typing import Final, NamedTuple

from node.cli.operator.finding import Finding, fine, refuse, refuse_for, warn
from node.cli.operator.settings import load_recorded
from node.common.clock import LEDGER_AHEAD_MS_MAX, UNCONFIRMED_GAP_MS_MAX, SystemClock, format_moment
from node.common.config import CONFIG_FILE, CONSENSUS_KEY, NODE_KEY, VERSION, Config, Peer, is_loopback, load
from node.common.errors import OperationError
from node.common.files import REMOTE_FILE_SYSTEMS
from node.common.host_names import parse_host
from node.common.i18n.daemon_texts import (
    CLOCK_DIFFERS,
    CLOCK_DISPUTED,
    CLOCK_IMPLAUSIBLE,
    CLOCK_OUTVOTED,
    LEDGER_AHEAD,
)
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import MISSING_FILE, SENTENCE, SENTENCE_ABOUT
from node.common.i18n.translation import as_message
from node.common.ipc.messages import AskStatus, Status
from node.common.ipc.request import send_request
from node.common.plugins.loading import install_plugins
from node.wallet.keyring import Keyring

DIAL_SECONDS: Final = 3.0
MEMORY_BYTES_MIN: Final = 900 << 20
"""A machine sold with 1 GiB has a little less."""

OPEN_FILES_MIN: Final = 1_024

PASSING: Final = frozenset({"tmpfs", "ramfs", "overlay", "aufs"})
"""File systems that a restart of the machine or of the container empties."""

_CLOCK_TEXTS: Final = (CLOCK_OUTVOTED, CLOCK_DISPUTED, CLOCK_IMPLAUSIBLE, CLOCK_DIFFERS, LEDGER_AHEAD)


class Mount(NamedTuple):
    """A file system and where it hangs."""

    path: Path
    kind: str


def check_machine(home: Path | None) -> list[Finding]:
    """Look at everything that a node needs here."""
    try:
        config = load(home)
    except OperationError as failure:
        return [refuse_for("settings", failure)]
    if not (config.home / CONFIG_FILE).exists():
        return [
            refuse(
                "settings",
                _("There is no node here."),
                MISSING_FILE(path=config.home / CONFIG_FILE),
                _("specify its directory with --home, or create a node: coopd init"),
            )
        ]
    findings = [fine("settings", _("{path} can be read.", path=config.home / CONFIG_FILE))]
    looks: tuple[Callable[[Config], Iterator[Finding]], ...] = (
        check_program,
        check_keys,
        check_record,
        check_chain,
        check_gateway,
        check_domain,
        check_ports,
        check_peers,
        check_clock,
        check_disk,
        check_limits,
        check_backup,
    )
    for look in looks:
        try:
            findings += look(config)
        except OperationError as failure:
            findings.append(refuse_for(look.__name__.removeprefix("check_"), failure))
    return findings


def check_program(config: Config) -> Iterator[Finding]:
    """Look whether everything that a node loads is installed."""
    try:
        import node.daemon.app  # noqa: F401  # The only sure way to know is to load it.
    except ImportError as failure:
        yield refuse(
            "program",
            _("The node software cannot be loaded."),
            SENTENCE(text=as_message(failure)),
            _("reinstall coopd with all its dependencies"),
        )
        return
    install_plugins(config.plugins)
    yield fine(
        "program",
        _(
            "This is coopd {version} on Python {platform}.",
            version=VERSION,
            platform=platform.python_version(),
        ),
    )


def check_keys(config: Config) -> Iterator[Finding]:
    """Look whether the keys can be opened as the start opens them, and who else could read them."""
    from node.daemon.consensus.consensus_keys import OwnKeys, read_kept_passphrase

    passphrase, ring = read_kept_passphrase(config), Keyring(config.keys_path)
    if passphrase is not None:
        mode = stat.S_IMODE(os.stat(config.passphrase_file).st_mode)
        if mode & 0o077:
            yield warn(
                "keys",
                _("Other users can read the passphrase."),
                _("{passphrase_file} has mode {mode:o}.", passphrase_file=config.passphrase_file, mode=mode),
                _("chmod 600 {passphrase_file}", passphrase_file=config.passphrase_file),
            )
    ring.load(NODE_KEY, passphrase)
    keys = OwnKeys(config, lambda: passphrase)
    for key in keys.list():
        keys.load(key)
    if not keys.list():
        ring.load(CONSENSUS_KEY, passphrase)  # Its refusal names the missing key.
    if not ring.entry(NODE_KEY).encrypted:
        yield warn(
            "keys",
            _("The keys are not encrypted."),
            _("anyone who can read this disk, or a copy of it, can sign as this node."),
            _("encrypt them: coopd keys encrypt"),
        )
    else:
        yield fine("keys", _("The keys are encrypted and can be decrypted."))


def check_record(config: Config) -> Iterator[Finding]:
    """Look at the record of what the consensus key has signed."""
    from node.daemon.consensus.signer import SignKind, load_newest_height

    guard = _find_guard(config)
    if not guard.exists():
        yield warn(
            "record",
            _("This node will not sign."),
            _("its signing state, {guard_path}, is missing.", guard_path=guard),
            _(
                "give it a new key: coopd validator rotate; or, if no other copy of the key is in use "
                "anywhere, run: coopd keys adopt --after HEIGHT"
            ),
        )
        return
    __, height = load_newest_height(guard, *SignKind)
    signed = _("The consensus key has signed up to block {height:,}.", height=height)
    yield fine(
        "record",
        signed if height else _("The consensus key has not signed anything yet."),
    )


def _find_guard(config: Config) -> Path:
    """Return the signing state of the key that the epoch in force names, or else of any that may sign."""
    from node.daemon.consensus.consensus_keys import OwnKeys
    from node.store.store import Store

    keys, key = OwnKeys(config, lambda: None), None
    # Before the first start there is no database.
    with suppress(OperationError), closing(Store.open(config.store_path, readonly=True)) as store:
        key = keys.find_in(store.epoch_at(store.head().height + 1))
    key = key or next((one for one in keys.list() if one.may_sign), None)
    return config.guard_path if key is None else key.guard


def check_chain(config: Config) -> Iterator[Finding]:
    """Look at the founding document, and whether it names this node and knows where the others are."""
    from node.store.bootstrap import load_genesis

    genesis, ring = load_genesis(config.genesis_path), Keyring(config.keys_path)
    node_key = ring.entry(NODE_KEY).public_key
    key = ring.entry(CONSENSUS_KEY).public_key if CONSENSUS_KEY in ring.names() else None
    founders = {validator.node_key: validator for validator in genesis.epoch.validators}
    me = founders.pop(node_key, None)
    if genesis.time_ms > time.time() * 1_000:
        yield refuse(
            "chain",
            _("The clock is wrong."),
            _("it shows a time before {name} was founded.", name=genesis.name),
            _("set the clock: timedatectl set-ntp true"),
        )
    if me is not None and key not in (None, me.consensus_key):
        yield warn(
            "chain",
            _("This node's consensus key is not the one in the genesis file."),
            _("{operator} had a different key when the co-op was founded.", operator=me.operator),
            _("this is expected after a key rotation; otherwise, restore the previous key"),
        )
    unknown = [
        one.operator for one in founders.values() if one.node_key not in {p.node_key for p in config.peers}
    ]
    yield from _check_founders_known(unknown)
    if me is None:
        yield fine(
            "chain",
            _("The chain is {name}; this node was not one of its founding validators.", name=genesis.name),
        )
    else:
        yield fine(
            "chain",
            _(
                "The chain is {name}; this node is {operator}, one of its founders.",
                name=genesis.name,
                operator=me.operator,
            ),
        )


def check_gateway(config: Config) -> Iterator[Finding]:
    """Look whether the gateway has the token that it needs."""
    if config.gateway_with_node:
        from node.gateway.app import load_access_policy

        load_access_policy(config)
        if not config.token_path.exists():
            yield warn(
                "gateway",
                _("The gateway has no token, so it refuses this node's own commands."),
                MISSING_FILE(path=config.token_path),
                _("create one: coopd keys token"),
            )
            return
        yield fine(
            "gateway",
            _("The gateway's token can be read only by its owner."),
        )


def check_domain(config: Config) -> Iterator[Finding]:
    """Look whether the settings agree with the domain and the gateways that the ledger records."""
    from node.common.web_addresses import find_disagreement

    recorded = load_recorded(config)
    if disagreement := find_disagreement(config, recorded):
        yield warn(
            "domain",
            _("A setting contradicts the ledger."),
            SENTENCE(text=disagreement),
            _("remove the setting; only the board can change the domain and the gateways"),
        )
    elif recorded.domain:
        yield fine("domain", _("Passkeys belong to the domain {domain}.", domain=recorded.domain))
    names = set(map(parse_host, config.gateway_names))
    if names and recorded.gateways and names.isdisjoint(map(parse_host, recorded.origins)):
        yield warn(
            "domain",
            _("The ledger does not list this gateway."),
            _("the web apps can move neither to it nor from it."),
            _("ask the board to list it: coop controls sites add"),
        )


def check_ports(config: Config) -> Iterator[Finding]:
    """Look whether the ports are free, unless this very node has them."""
    if _is_running(config):
        yield fine(
            "ports",
            _("The node is already running, so its ports were not tested."),
        )
        return
    wanted = [(config.listen_host, config.listen_port, "listen_port")]
    if config.gateway_with_node:
        wanted.append((config.gateway_host, config.gateway_port, "gateway_port"))
        wanted += [("127.0.0.1", config.metrics_port, "metrics_port")] if config.metrics_port else []
        if config.tls_paths:
            wanted.append((config.gateway_tls_host, config.gateway_tls_port, "gateway_tls_port"))
    taken = 0
    for host, port, name in wanted:
        try:
            _bind(host, port)
        except OSError as failure:
            taken += 1
            yield refuse(
                "ports",
                _("Port {port} cannot be used.", port=port),
                SENTENCE_ABOUT(subject=host, text=as_message(failure.strerror)),
                _(
                    "find out what is using it: ss -ltnp sport = :{port}, or choose another port: {name} in "
                    "{config_file}",
                    port=port,
                    name=name,
                    config_file=CONFIG_FILE,
                ),
            )
    if not taken:
        yield fine(
            "ports",
            _("Available: {names}.", names=", ".join((str(port) for _, port, _ in wanted))),
        )
    if is_loopback(config.listen_host) and any(not is_loopback(peer.host) for peer in config.peers):
        yield warn(
            "ports",
            _("Other nodes cannot connect to this one."),
            _("listen_host is {listen_host}.", listen_host=config.listen_host),
            _("run: coopd config set listen_host=0.0.0.0"),
        )


def check_peers(config: Config) -> Iterator[Finding]:
    """Look whether the nodes that the settings list take a connection."""
    if not config.peers:
        return
    with ThreadPoolExecutor(len(config.peers)) as pool:
        answers = list(zip(config.peers, pool.map(_dial, config.peers), strict=True))
    for peer, why in answers:
        if why:
            yield warn(
                "peers",
                _(
                    "{operator} does not answer at {host} port {port}.",
                    operator=peer.operator,
                    host=peer.host,
                    port=peer.port,
                ),
                SENTENCE(text=why),
                _(
                    "ask its operator whether the node is running and whether its firewall allows "
                    "connections from this machine"
                ),
            )
    reached = [peer.operator for peer, why in answers if not why]
    if reached:
        yield fine("peers", _("Reachable: {names}.", names=", ".join(reached)))


def check_clock(config: Config) -> Iterator[Finding]:
    """Look whether something keeps the clock right, and whether the ledger and the validators agree."""
    for doubt in _list_clock_doubts(config):
        yield warn(
            "clock",
            _("The time is in doubt."),
            SENTENCE(text=doubt),
            _("compare both times with a watch, and see the page on clocks in the operators' guide"),
        )
    if not SystemClock().is_synchronised():
        yield warn(
            "clock",
            _("This machine's clock is not synchronised."),
            _("no time service has set it."),
            _("run timedatectl set-ntp true, or install chrony"),
        )
    else:
        yield fine("clock", _("A time service keeps the clock synchronised."))


def _list_clock_doubts(config: Config) -> list[Message]:
    """Ask a node that runs. For one that does not, compare the clock with its newest block."""
    from node.store.store import Store

    with suppress(OperationError):
        status = send_request(config.socket_path, AskStatus())
        assert isinstance(status, Status)
        return [one for one in map(as_message, status.warnings) if one.id in _CLOCK_TEXTS]
    if not config.store_path.exists():
        return []
    try:
        with closing(Store.open(config.store_path, readonly=True)) as store:
            genesis, head_ms = store.genesis(), store.head().time_ms
    except OperationError:  # Starting the node converts an older database, or says what is wrong with it.
        return []
    if genesis.is_dev:
        return []
    clock = SystemClock()
    now, block = (format_moment(one, genesis.utc_offset_seconds) for one in (clock.wall_ms(), head_ms))
    if head_ms > clock.wall_ms() + LEDGER_AHEAD_MS_MAX:
        return [LEDGER_AHEAD(block=block, now=now)]
    if clock.wall_ms() > head_ms + UNCONFIRMED_GAP_MS_MAX and not clock.is_synchronised():
        return [_("the clock shows {own}, long after the newest block of {block}", own=now, block=block)]
    return []


def check_disk(config: Config) -> Iterator[Finding]:
    """Look at the file system and the space of the data folder."""
    from node.store.environment import DISK_FREE_BYTES_MIN, DISK_FREE_BYTES_WARNED, free_disk_bytes

    mount = find_mount(config.home, Path("/proc/self/mountinfo").read_text(encoding="utf-8"))
    free = free_disk_bytes(config.home)
    if mount.kind in REMOTE_FILE_SYSTEMS:
        yield refuse(
            "disk",
            _("The data directory is stored on another machine."),
            _(
                "{path} is on a file system of type {kind}, where a database can become corrupted.",
                path=mount.path,
                kind=mount.kind,
            ),
            _("move the directory to a local disk"),
        )
    if mount.kind in PASSING:
        yield warn(
            "disk",
            _("The data directory may not survive a restart."),
            _("{path} is on a file system of type {kind}.", path=mount.path, kind=mount.kind),
            _("move the directory to a disk or to a container volume"),
        )
    if free < DISK_FREE_BYTES_WARNED:
        yield (refuse if free < DISK_FREE_BYTES_MIN else warn)(
            "disk",
            _("The disk is almost full."),
            _(
                "{free:,} MiB are free; below {least} MiB the node stops writing.",
                free=free >> 20,
                least=DISK_FREE_BYTES_MIN >> 20,
            ),
            _("free some space, or move the directory to a larger disk"),
        )
    else:
        yield fine(
            "disk",
            _("{free:,} GiB are free on {path} ({kind}).", free=free >> 30, path=mount.path, kind=mount.kind),
        )


def check_limits(config: Config) -> Iterator[Finding]:
    """Look at memory and open files."""
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    files = resource.getrlimit(resource.RLIMIT_NOFILE)[0]
    if memory < MEMORY_BYTES_MIN:
        yield warn(
            "limits",
            _("This machine has too little memory."),
            _("it has {memory:,} MiB; a node needs 1 GiB.", memory=memory >> 20),
            _("choose a larger machine, or add swap"),
        )
    if files != resource.RLIM_INFINITY and files < OPEN_FILES_MIN:
        yield warn(
            "limits",
            _("The limit on open files is too low."),
            _("the limit is {files:,}; a node needs {least:,}.", files=files, least=OPEN_FILES_MIN),
            _(
                "run ulimit -n {least}; the systemd unit from `coopd service` sets this for you",
                least=OPEN_FILES_MIN,
            ),
        )
    yield fine(
        "limits",
        _("{memory:,} MiB of memory; up to {files:,} open files.", memory=memory >> 20, files=files),
    )


def check_backup(config: Config) -> Iterator[Finding]:
    """Report what the latest backup lacks. A node that has never run has nothing to lose."""
    from node.cli.operator.restart_outlook import judge_restart
    from node.store.backup.last_backup import load_last_backup
    from node.store.backup.omissions import list_omissions

    if not config.store_path.exists():
        return
    last = load_last_backup(config)
    if last is None:
        yield warn(
            "backup",
            _("This node has never been backed up."),
            MISSING_FILE(path=config.last_backup_path),
            _("make a backup every night: coopd backup run FOLDER"),
        )
        return
    omissions = [warn("backup", *omission[1:]) for omission in list_omissions(config, last)]
    complete = _("The latest backup, of block {height:,}, is complete.", height=last.height)
    yield from omissions or [fine("backup", complete)]
    yield judge_restart(config, last.height)


def find_mount(path: Path, mountinfo: str) -> Mount:
    """Return the file system that holds a path, by the text of /proc/self/mountinfo (proc(5))."""
    path, found = path.resolve(), Mount(Path("/"), "unknown")
    for line in mountinfo.splitlines():
        before, _, after = line.partition(" - ")
        where = Path(re.sub(r"\\([0-7]{3})", lambda code: chr(int(code[1], 8)), before.split()[4]))
        # Of two on one place the later one is seen.
        if path.is_relative_to(where) and len(where.parts) >= len(found.path.parts):
            found = Mount(where, after.split()[0])
    return found


def _is_running(config: Config) -> bool:
    with suppress(OperationError):
        send_request(config.socket_path, AskStatus())
        return True
    return False


def _bind(host: str, port: int) -> None:
    family, kind, _, _, address = socket.getaddrinfo(host, port, type=socket.SOCK_STREAM)[0]
    with socket.socket(family, kind) as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        probe.bind(address)


def _dial(peer: Peer) -> str:
    """Return why a peer does not take a connection; nothing when it does."""
    try:
        socket.create_connection((peer.host, peer.port), DIAL_SECONDS).close()
    except TimeoutError:
        return _("no answer within {dial_seconds:.0f} s", dial_seconds=DIAL_SECONDS)
    except OSError as failure:
        return failure.strerror or type(failure).__name__
    return ""


def _check_founders_known(unknown: list[str]) -> Iterator[Finding]:
    if unknown:
        yield warn(
            "chain",
            _("Some founders cannot be reached."),
            _("no [[peers]] entry has the key of: {names}.", names=", ".join(unknown)),
            _("unless they have left, add their key cards: coopd peers add CARD"),
        )
