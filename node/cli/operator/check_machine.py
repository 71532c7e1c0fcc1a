"""What `coopd check` looks at on this machine before a node starts; it changes nothing.

Each look returns findings; what our machine could not do becomes one that stands in the way.
"""

import ctypes
import os
import platform
import re
import resource
import socket
import stat
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from typing import Final, NamedTuple

from node.cli.operator.finding import Finding, fine, refuse, refuse_for, warn
from node.config import CONFIG_FILE, CONSENSUS_KEY, NODE_KEY, VERSION, Config, Peer, is_loopback, load
from node.errors import OperationError

DIAL_SECONDS: Final = 3.0
MEMORY_BYTES_MIN: Final = 900 << 20
"""A machine sold with 1 GiB has a little less."""

OPEN_FILES_MIN: Final = 1_024

REMOTE: Final = frozenset(
    {"9p", "afs", "beegfs", "ceph", "cifs", "fuse.glusterfs", "fuse.sshfs", "gfs2", "lustre", "nfs", "nfs4",
     "ocfs2", "smb3", "smbfs", "virtiofs"}
)  # fmt: skip
"""File systems of other machines: LMDB promises nothing on them (lmdb.h, Caveats)."""

PASSING: Final = frozenset({"tmpfs", "ramfs", "overlay", "aufs"})
"""File systems that a restart of the machine or of the container empties."""

_TIME_ERROR: Final = 5
"""What adjtimex(2) returns while nothing sets the clock right."""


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
                "There is no node here.",
                f"{config.home / CONFIG_FILE} is missing.",
                "name its folder with --home, or make one: coopd init",
            )
        ]
    findings = [fine("settings", f"{config.home / CONFIG_FILE} can be read.")]
    looks: tuple[Callable[[Config], Iterator[Finding]], ...] = (
        check_program,
        check_keys,
        check_record,
        check_chain,
        check_gateway,
        check_ports,
        check_peers,
        check_clock,
        check_disk,
        check_limits,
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
        import node.daemon  # noqa: F401  # The only sure way to know is to load it.
    except ImportError as failure:
        yield refuse(
            "program",
            "The node cannot be loaded.",
            f"{failure}.",
            "install coopd again, with all that it needs",
        )
        return
    from node.plugins.loading import install_plugins

    install_plugins(config.plugins)
    yield fine("program", f"The program is coopd {VERSION} on Python {platform.python_version()}.")


def check_keys(config: Config) -> Iterator[Finding]:
    """Look whether the keys can be opened as the start opens them, and who else could read them."""
    from node.consensus.consensus_keys import read_kept_passphrase
    from node.wallet.keyring import Keyring

    passphrase, ring = read_kept_passphrase(config), Keyring(config.keys_path)
    if passphrase is not None:
        mode = stat.S_IMODE(os.stat(config.passphrase_file).st_mode)
        if mode & 0o077:
            yield warn(
                "keys",
                "Others can read the passphrase.",
                f"{config.passphrase_file} has mode {mode:o}.",
                f"chmod 600 {config.passphrase_file}",
            )
    for name in (NODE_KEY, CONSENSUS_KEY):
        ring.load(name, passphrase)
    if not ring.entry(NODE_KEY).encrypted:
        yield warn(
            "keys",
            "The keys lie open.",
            "whoever reads this disk or a copy of it can sign as this node.",
            "seal them: coopd keys seal",
        )
    else:
        yield fine("keys", "The keys are sealed and can be opened.")


def check_record(config: Config) -> Iterator[Finding]:
    """Look at the record of what the consensus key has signed."""
    from node.consensus.signer import SignKind, load_newest_height

    if not config.guard_path.exists():
        yield warn(
            "record",
            "This node will not sign.",
            f"{config.guard_path}, its signing record, is missing.",
            "give it a new key: coopd validator rotate",
        )
        return
    _, height = load_newest_height(config.guard_path, *SignKind)
    signed = f"The consensus key has signed up to block {height:,}."
    yield fine("record", signed if height else "The consensus key has signed nothing yet.")


def check_chain(config: Config) -> Iterator[Finding]:
    """Look at the founding document, and whether it names this node and knows where the others are."""
    from node.store.opening import load_genesis
    from node.wallet.keyring import Keyring

    genesis, ring = load_genesis(config.genesis_path), Keyring(config.keys_path)
    node_key, key = (ring.entry(name).public_key for name in (NODE_KEY, CONSENSUS_KEY))
    founders = {validator.node_key: validator for validator in genesis.epoch.validators}
    me = founders.pop(node_key, None)
    if genesis.time_ms > time.time() * 1_000:
        yield refuse(
            "chain",
            "The clock is wrong.",
            f"it is earlier here than the founding of {genesis.name}.",
            "set the clock: timedatectl set-ntp true",
        )
    if me is not None and me.consensus_key != key:
        yield warn(
            "chain",
            "This node has another consensus key than at the founding.",
            f"{me.operator} had another one.",
            "right after a rotation; else put the former key back",
        )
    unknown = [
        one.operator for one in founders.values() if one.node_key not in {p.node_key for p in config.peers}
    ]
    if unknown:
        yield warn(
            "chain",
            "Some founders cannot be reached.",
            f"no [[peers]] has the key of: {', '.join(unknown)}.",
            f"write their addresses into {config.home / CONFIG_FILE}",
        )
    if me is None:
        yield fine("chain", f"The chain is {genesis.name}; this node was no validator at its founding.")
    else:
        yield fine("chain", f"The chain is {genesis.name}; this node is {me.operator}, one of its founders.")


def check_gateway(config: Config) -> Iterator[Finding]:
    """Look whether the gateway has the token that it needs."""
    if config.gateway_with_node:
        from node.rpc.gateway import open_door

        open_door(config)
        yield fine("gateway", "The gateway's token can be read by its owner alone.")


def check_ports(config: Config) -> Iterator[Finding]:
    """Look whether the ports are free, unless this very node has them."""
    if _is_running(config):
        yield fine("ports", "The node runs already, so its ports were not tried.")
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
                f"Port {port} cannot be used.",
                f"{host}: {failure.strerror}.",
                f"see who has it: ss -ltnp sport = :{port}, or choose another one: {name} in {CONFIG_FILE}",
            )
    if not taken:
        yield fine("ports", f"Free: {', '.join(str(port) for _, port, _ in wanted)}.")
    if is_loopback(config.listen_host) and any(not is_loopback(peer.host) for peer in config.peers):
        yield warn(
            "ports",
            "Other nodes cannot connect to this one.",
            f"listen_host is {config.listen_host}.",
            f'write listen_host = "0.0.0.0" into {config.home / CONFIG_FILE}',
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
                f"{peer.operator} does not answer at {peer.host} port {peer.port}.",
                f"{why}.",
                "ask its operator whether the node runs and its firewall lets this machine in",
            )
    reached = [peer.operator for peer, why in answers if not why]
    if reached:
        yield fine("peers", f"Reached: {', '.join(reached)}.")


def check_clock(config: Config) -> Iterator[Finding]:
    """Look whether something keeps the clock right: a validator whose clock is off has its blocks refused."""
    if ctypes.CDLL(None).adjtimex(ctypes.create_string_buffer(256)) == _TIME_ERROR:
        yield warn(
            "clock",
            "Nothing keeps the clock of this machine right.",
            "no time service has set it.",
            "timedatectl set-ntp true, or install chrony",
        )
    else:
        yield fine("clock", "A time service keeps the clock right.")


def check_disk(config: Config) -> Iterator[Finding]:
    """Look at the file system and the space of the data folder."""
    from node.store.environment import DISK_FREE_BYTES_MIN, DISK_FREE_BYTES_WARNED, free_disk_bytes

    mount = find_mount(config.home, Path("/proc/self/mountinfo").read_text(encoding="utf-8"))
    free = free_disk_bytes(config.home)
    if mount.kind in REMOTE:
        yield refuse(
            "disk",
            "The data folder lies on another machine.",
            f"{mount.path} is a file system of the kind {mount.kind}: a database can be damaged there.",
            "move the folder to a disk of this machine",
        )
    if mount.kind in PASSING:
        yield warn(
            "disk",
            "The data folder may not outlive a restart.",
            f"{mount.path} is a file system of the kind {mount.kind}.",
            "move the folder to a disk, or a volume of the container",
        )
    if free < DISK_FREE_BYTES_WARNED:
        yield (refuse if free < DISK_FREE_BYTES_MIN else warn)(
            "disk",
            "The disk is almost full.",
            f"{free >> 20:,} MiB are free; below {DISK_FREE_BYTES_MIN >> 20} MiB the node writes nothing.",
            "free space, or move the folder to a larger disk",
        )
    else:
        yield fine("disk", f"{free >> 30:,} GiB are free on {mount.path} ({mount.kind}).")


def check_limits(config: Config) -> Iterator[Finding]:
    """Look at memory and open files."""
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    files = resource.getrlimit(resource.RLIMIT_NOFILE)[0]
    if memory < MEMORY_BYTES_MIN:
        yield warn(
            "limits",
            "There is little memory.",
            f"this machine has {memory >> 20:,} MiB; a node wants 1 GiB.",
            "choose a larger machine, or add swap",
        )
    if files != resource.RLIM_INFINITY and files < OPEN_FILES_MIN:
        yield warn(
            "limits",
            "Too few files may be open.",
            f"the limit is {files:,}; a node wants {OPEN_FILES_MIN:,}.",
            f"ulimit -n {OPEN_FILES_MIN}; the unit of `coopd service` sets it",
        )
    yield fine("limits", f"{memory >> 20:,} MiB of memory, {files:,} open files.")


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
    from node.ipc.ask import ask
    from node.ipc.messages import AskStatus

    with suppress(OperationError):
        ask(config.socket_path, AskStatus())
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
        return f"no answer within {DIAL_SECONDS:.0f} s"
    except OSError as failure:
        return failure.strerror or type(failure).__name__
    return ""
