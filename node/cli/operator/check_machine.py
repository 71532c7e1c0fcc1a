"""The read-only checks of `coopd check` on this machine.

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
from node.common.config import CONFIG_FILE, CONSENSUS_KEY, NODE_KEY, VERSION, Config, Peer, is_loopback, load
from node.common.errors import OperationError
from node.common.files import REMOTE_FILE_SYSTEMS
from node.common.i18n.message import Bilingual
from node.common.i18n.shared_messages import MISSING_FILE, SENTENCE, SENTENCE_ABOUT
from node.common.i18n.translation import as_message
from node.common.ipc.messages import AskStatus
from node.common.ipc.request import send_request
from node.common.plugins.loading import install_plugins
from node.wallet.keyring import Keyring

DIAL_SECONDS: Final = 3.0
MEMORY_BYTES_MIN: Final = 900 << 20
"""A machine sold with 1 GiB has a little less."""

OPEN_FILES_MIN: Final = 1_024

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
                Bilingual("There is no node here.", "这里没有节点。"),
                MISSING_FILE(path=config.home / CONFIG_FILE),
                Bilingual(
                    "specify its directory with --home, or create a node: coopd init",
                    "请用 --home 指定文件夹，或新建一个：coopd init",
                ),
            )
        ]
    findings = [
        fine(
            "settings", Bilingual("{path} can be read.", "可以读取 {path}。", path=config.home / CONFIG_FILE)
        )
    ]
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
        import node.daemon.app  # noqa: F401  # The only sure way to know is to load it.
    except ImportError as failure:
        yield refuse(
            "program",
            Bilingual("The node software cannot be loaded.", "无法载入节点程序。"),
            SENTENCE(text=as_message(failure)),
            Bilingual("reinstall coopd with all its dependencies", "请重新安装 coopd 及其全部依赖"),
        )
        return
    install_plugins(config.plugins)
    yield fine(
        "program",
        Bilingual(
            "This is coopd {version} on Python {platform}.",
            "程序为 coopd {version}，Python {platform}。",
            version=VERSION,
            platform=platform.python_version(),
        ),
    )


def check_keys(config: Config) -> Iterator[Finding]:
    """Look whether the keys can be opened as the start opens them, and who else could read them."""
    from node.daemon.consensus.consensus_keys import read_kept_passphrase

    passphrase, ring = read_kept_passphrase(config), Keyring(config.keys_path)
    if passphrase is not None:
        mode = stat.S_IMODE(os.stat(config.passphrase_file).st_mode)
        if mode & 0o077:
            yield warn(
                "keys",
                Bilingual("Other users can read the passphrase.", "别人可以读到口令。"),
                Bilingual(
                    "{passphrase_file} has mode {mode:o}.",
                    "{passphrase_file} 的权限为 {mode:o}。",
                    passphrase_file=config.passphrase_file,
                    mode=mode,
                ),
                Bilingual(
                    "chmod 600 {passphrase_file}",
                    "请执行 chmod 600 {passphrase_file}",
                    passphrase_file=config.passphrase_file,
                ),
            )
    for name in (NODE_KEY, CONSENSUS_KEY):
        ring.load(name, passphrase)
    if not ring.entry(NODE_KEY).encrypted:
        yield warn(
            "keys",
            Bilingual("The keys are not encrypted.", "密钥没有加密。"),
            Bilingual(
                "anyone who can read this disk, or a copy of it, can sign as this node.",
                "谁读到这块磁盘或它的副本，谁就能以本节点的名义签名。",
            ),
            Bilingual("encrypt them: coopd keys seal", "请加密：coopd keys seal"),
        )
    else:
        yield fine(
            "keys", Bilingual("The keys are encrypted and can be decrypted.", "密钥已加密，并且可以打开。")
        )


def check_record(config: Config) -> Iterator[Finding]:
    """Look at the record of what the consensus key has signed."""
    from node.daemon.consensus.signer import SignKind, load_newest_height

    if not config.guard_path.exists():
        yield warn(
            "record",
            Bilingual("This node will not sign.", "本节点将不签名。"),
            Bilingual(
                "its signing state, {guard_path}, is missing.",
                "缺少它的签名记录 {guard_path}。",
                guard_path=config.guard_path,
            ),
            Bilingual("give it a new key: coopd validator rotate", "请为它换新密钥：coopd validator rotate"),
        )
        return
    _, height = load_newest_height(config.guard_path, *SignKind)
    signed = Bilingual(
        "The consensus key has signed up to block {height:,}.",
        "共识密钥已签名到区块 {height:,}。",
        height=height,
    )
    yield fine(
        "record",
        signed
        if height
        else Bilingual("The consensus key has not signed anything yet.", "共识密钥还没有签过名。"),
    )


def check_chain(config: Config) -> Iterator[Finding]:
    """Look at the founding document, and whether it names this node and knows where the others are."""
    from node.store.bootstrap import load_genesis

    genesis, ring = load_genesis(config.genesis_path), Keyring(config.keys_path)
    node_key, key = (ring.entry(name).public_key for name in (NODE_KEY, CONSENSUS_KEY))
    founders = {validator.node_key: validator for validator in genesis.epoch.validators}
    me = founders.pop(node_key, None)
    if genesis.time_ms > time.time() * 1_000:
        yield refuse(
            "chain",
            Bilingual("The clock is wrong.", "时钟不对。"),
            Bilingual(
                "it shows a time before {name} was founded.",
                "这里的时间早于 {name} 的创立时间。",
                name=genesis.name,
            ),
            Bilingual("set the clock: timedatectl set-ntp true", "请校准时钟：timedatectl set-ntp true"),
        )
    if me is not None and me.consensus_key != key:
        yield warn(
            "chain",
            Bilingual(
                "This node's consensus key is not the one in the genesis file.",
                "本节点的共识密钥与创立时不同。",
            ),
            Bilingual(
                "{operator} had a different key when the co-op was founded.",
                "创立时 {operator} 用的是另一把。",
                operator=me.operator,
            ),
            Bilingual(
                "this is expected after a key rotation; otherwise, restore the previous key",
                "换过密钥就没有问题；否则请放回原来的密钥",
            ),
        )
    unknown = [
        one.operator for one in founders.values() if one.node_key not in {p.node_key for p in config.peers}
    ]
    yield from _check_founders_known(config, unknown)
    if me is None:
        yield fine(
            "chain",
            Bilingual(
                "The chain is {name}; this node was not one of its founding validators.",
                "这本账是 {name}；创立时本节点不是验证者。",
                name=genesis.name,
            ),
        )
    else:
        yield fine(
            "chain",
            Bilingual(
                "The chain is {name}; this node is {operator}, one of its founders.",
                "这本账是 {name}；本节点是 {operator}，创始节点之一。",
                name=genesis.name,
                operator=me.operator,
            ),
        )


def check_gateway(config: Config) -> Iterator[Finding]:
    """Look whether the gateway has the token that it needs."""
    if config.gateway_with_node:
        from node.gateway.app import load_access_policy

        load_access_policy(config)
        yield fine(
            "gateway",
            Bilingual("The gateway's token can be read only by its owner.", "网关令牌只有所有者可以读取。"),
        )


def check_ports(config: Config) -> Iterator[Finding]:
    """Look whether the ports are free, unless this very node has them."""
    if _is_running(config):
        yield fine(
            "ports",
            Bilingual(
                "The node is already running, so its ports were not tested.",
                "节点已在运行，因此没有测试端口。",
            ),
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
                Bilingual("Port {port} cannot be used.", "端口 {port} 不能使用。", port=port),
                SENTENCE_ABOUT(subject=host, text=as_message(failure.strerror)),
                Bilingual(
                    "find out what is using it: ss -ltnp sport = :{port}, or choose another port: {name} in "
                    "{config_file}",
                    "查看谁在使用：ss -ltnp sport = :{port}，或换一个端口：{name}（在 {config_file} 中）",
                    port=port,
                    name=name,
                    config_file=CONFIG_FILE,
                ),
            )
    if not taken:
        yield fine(
            "ports",
            Bilingual(
                "Available: {names}.",
                "可用：{names}。",
                names=", ".join((str(port) for _, port, _ in wanted)),
            ),
        )
    if is_loopback(config.listen_host) and any(not is_loopback(peer.host) for peer in config.peers):
        yield warn(
            "ports",
            Bilingual("Other nodes cannot connect to this one.", "其他节点无法连接本节点。"),
            Bilingual(
                "listen_host is {listen_host}.",
                "listen_host 为 {listen_host}。",
                listen_host=config.listen_host,
            ),
            Bilingual(
                'set listen_host = "0.0.0.0" in {path}',
                '请把 listen_host = "0.0.0.0" 写进 {path}',
                path=config.home / CONFIG_FILE,
            ),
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
                Bilingual(
                    "{operator} does not answer at {host} port {port}.",
                    "{operator} 在 {host} 端口 {port} 没有应答。",
                    operator=peer.operator,
                    host=peer.host,
                    port=peer.port,
                ),
                SENTENCE(text=why),
                Bilingual(
                    "ask its operator whether the node is running and whether its firewall allows "
                    "connections from this machine",
                    "请问它的运营方：节点是否在运行，防火墙是否放行本机",
                ),
            )
    reached = [peer.operator for peer, why in answers if not why]
    if reached:
        yield fine("peers", Bilingual("Reachable: {names}.", "可以联系：{names}。", names=", ".join(reached)))


def check_clock(config: Config) -> Iterator[Finding]:
    """Look whether something keeps the clock right: a validator whose clock is off has its blocks refused."""
    if ctypes.CDLL(None).adjtimex(ctypes.create_string_buffer(256)) == _TIME_ERROR:
        yield warn(
            "clock",
            Bilingual("This machine's clock is not synchronised.", "没有服务校准本机的时钟。"),
            Bilingual("no time service has set it.", "没有时间服务设定过时钟。"),
            Bilingual(
                "run timedatectl set-ntp true, or install chrony",
                "请运行 timedatectl set-ntp true，或安装 chrony",
            ),
        )
    else:
        yield fine("clock", Bilingual("A time service keeps the clock synchronised.", "时间服务在校准时钟。"))


def check_disk(config: Config) -> Iterator[Finding]:
    """Look at the file system and the space of the data folder."""
    from node.store.environment import DISK_FREE_BYTES_MIN, DISK_FREE_BYTES_WARNED, free_disk_bytes

    mount = find_mount(config.home, Path("/proc/self/mountinfo").read_text(encoding="utf-8"))
    free = free_disk_bytes(config.home)
    if mount.kind in REMOTE_FILE_SYSTEMS:
        yield refuse(
            "disk",
            Bilingual("The data directory is stored on another machine.", "数据文件夹在另一台机器上。"),
            Bilingual(
                "{path} is on a file system of type {kind}, where a database can become corrupted.",
                "{path} 的文件系统是 {kind}：数据库在那里可能损坏。",
                path=mount.path,
                kind=mount.kind,
            ),
            Bilingual("move the directory to a local disk", "请把文件夹移到本机的磁盘"),
        )
    if mount.kind in PASSING:
        yield warn(
            "disk",
            Bilingual("The data directory may not survive a restart.", "重启后数据文件夹可能消失。"),
            Bilingual(
                "{path} is on a file system of type {kind}.",
                "{path} 的文件系统是 {kind}。",
                path=mount.path,
                kind=mount.kind,
            ),
            Bilingual(
                "move the directory to a disk or to a container volume",
                "请把文件夹移到磁盘，或容器的数据卷",
            ),
        )
    if free < DISK_FREE_BYTES_WARNED:
        yield (refuse if free < DISK_FREE_BYTES_MIN else warn)(
            "disk",
            Bilingual("The disk is almost full.", "磁盘快满了。"),
            Bilingual(
                "{free:,} MiB are free; below {least} MiB the node stops writing.",
                "剩余 {free:,} MiB；少于 {least} MiB 时节点停止写入。",
                free=free >> 20,
                least=DISK_FREE_BYTES_MIN >> 20,
            ),
            Bilingual(
                "free some space, or move the directory to a larger disk",
                "请腾出空间，或把文件夹移到更大的磁盘",
            ),
        )
    else:
        yield fine(
            "disk",
            Bilingual(
                "{free:,} GiB are free on {path} ({kind}).",
                "剩余 {free:,} GiB，位于 {path}（{kind}）。",
                free=free >> 30,
                path=mount.path,
                kind=mount.kind,
            ),
        )


def check_limits(config: Config) -> Iterator[Finding]:
    """Look at memory and open files."""
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    files = resource.getrlimit(resource.RLIMIT_NOFILE)[0]
    if memory < MEMORY_BYTES_MIN:
        yield warn(
            "limits",
            Bilingual("This machine has too little memory.", "内存偏小。"),
            Bilingual(
                "it has {memory:,} MiB; a node needs 1 GiB.",
                "本机有 {memory:,} MiB；节点需要 1 GiB。",
                memory=memory >> 20,
            ),
            Bilingual("choose a larger machine, or add swap", "请换更大的机器，或增加交换空间"),
        )
    if files != resource.RLIM_INFINITY and files < OPEN_FILES_MIN:
        yield warn(
            "limits",
            Bilingual("The limit on open files is too low.", "可以同时打开的文件太少。"),
            Bilingual(
                "the limit is {files:,}; a node needs {least:,}.",
                "上限为 {files:,}；节点需要 {least:,}。",
                files=files,
                least=OPEN_FILES_MIN,
            ),
            Bilingual(
                "run ulimit -n {least}; the systemd unit from `coopd service` sets this for you",
                "ulimit -n {least}；`coopd service` 的单元会设好",
                least=OPEN_FILES_MIN,
            ),
        )
    yield fine(
        "limits",
        Bilingual(
            "{memory:,} MiB of memory; up to {files:,} open files.",
            "内存 {memory:,} MiB，可打开文件 {files:,} 个。",
            memory=memory >> 20,
            files=files,
        ),
    )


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
        return Bilingual(
            "no answer within {dial_seconds:.0f} s",
            "{dial_seconds:.0f} 秒内没有应答",
            dial_seconds=DIAL_SECONDS,
        )
    except OSError as failure:
        return failure.strerror or type(failure).__name__
    return ""


def _check_founders_known(config: Config, unknown: list[str]) -> Iterator[Finding]:
    if unknown:
        yield warn(
            "chain",
            Bilingual("Some founders cannot be reached.", "有些创始节点无法联系。"),
            Bilingual(
                "no [[peers]] entry has the key of: {names}.",
                "[[peers]] 中没有这些节点的密钥：{names}。",
                names=", ".join(unknown),
            ),
            Bilingual(
                "add their addresses to {path}",
                "请把它们的地址写进 {path}",
                path=config.home / CONFIG_FILE,
            ),
        )
