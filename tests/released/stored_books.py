"""Unpack the co-ops that releases stored, and check their databases."""

import re
import tarfile
import time
from pathlib import Path

from node.backoffice.accounting.invariants import find_money_faults
from node.common.config import load
from node.devtools.localnet.cluster import PORT_STEP, LocalNet, find_ports
from node.store.integrity import check_store
from node.store.store import Store

RELEASES = Path(__file__).parent
VERSIONS = {"798e143": "0.1.0", "84b5006b": "0.2.0", "5fc1b821": "0.2.0"}
"""The version number of each release, oldest first."""
ARCHIVES = [archive for release in VERSIONS for archive in sorted(RELEASES.glob(f"{release}/*.tar.xz"))]
FIRST_RELEASE = [archive for archive in ARCHIVES if archive.parent.name == "798e143"]
"""The archives whose contracts are all in version 1."""
MOVED_IN = RELEASES / "84b5006b" / "moved-in.tar.xz"
DAILY_WORK = RELEASES / "5fc1b821" / "daily-work.tar.xz"
UPGRADED = RELEASES / "5fc1b821" / "upgraded.tar.xz"
"""One node of three, which has no quorum and cannot be started."""
DEMOS = [archive for archive in ARCHIVES if archive not in (MOVED_IN, DAILY_WORK, UPGRADED)]
CURRENCY = 1
REPORT_NAMES = ("assets", "liabilities", "equity", "income", "cost", "result")

_FILES_WITH_PATHS = ("localnet.json", "sign_state.lease", "coopd.toml", "last_backup.json", "papers-*.json")
_FILES_WITH_PORTS = {
    "coopd.toml": r"(?m)^((?:\w+_)?port = )(\d+)$",
    "bank.toml": r"(127\.0\.0\.1:)(\d+)",
    "notify.toml": r"(127\.0\.0\.1:)(\d+)",
    "connection.json": r"(127\.0\.0\.1:)(\d+)",
    "localnet.json": r'(_port": )(\d+)',
}


def name_of(archive: Path) -> str:
    return archive.name.removesuffix(".tar.xz")


def read_report(archive: Path) -> tuple[int, ...]:
    """Return what `coop treasury report` printed for an archive, in minor units, by `REPORT_NAMES`."""
    text = archive.with_name(f"{name_of(archive)}.treasury.txt").read_text()
    found = dict(line.split()[:2] for line in text.splitlines())
    return tuple(int(found[name].replace(",", "").replace(".", "")) for name in REPORT_NAMES)


def list_nodes(home: Path) -> list[Path]:
    """List the data folders of an unpacked co-op's nodes."""
    return sorted(store.parent for store in home.glob("*/store"))


def unpack(archive: Path, home: Path, base_port: int) -> None:
    """Unpack a co-op into a new folder, and move it to the first free ports from `base_port` on."""
    with tarfile.open(archive) as packed:
        packed.extraction_filter = getattr(tarfile, "data_filter", None)  # Python 3.11.2 has no filters.
        packed.extractall(home.parent)
    (home.parent / name_of(archive)).rename(home)
    for name in _FILES_WITH_PATHS:
        for file in home.rglob(name):
            file.write_text(file.read_text().replace("@HOME@", str(home)))
    nodes = list_nodes(home)
    stored_base = load(nodes[0], environ={}).listen_port // PORT_STEP * PORT_STEP
    shift = find_ports(base_port, len(nodes)) - stored_base
    for name, pattern in _FILES_WITH_PORTS.items():
        for file in home.rglob(name):
            file.write_text(re.sub(pattern, lambda m: f"{m[1]}{int(m[2]) + shift}", file.read_text()))
    if archive in DEMOS:
        net = LocalNet.open(home)
        net.state.ahead_ms = 0
        for node in net.state.nodes:
            node.daemon = node.gateway = None
        net.save()


def read_end(home: Path) -> tuple[int, int]:
    """Return the height of a co-op's last block, and by how many milliseconds its time is ahead of now."""
    store = Store.open(list_nodes(home)[0] / "store", readonly=True)
    head = store.head()
    store.close()
    return head.height, head.time_ms - time.time_ns() // 1_000_000


def unpack_books(archive: Path, home: Path, base_port: int) -> LocalNet:
    """Unpack a demo as a local cluster whose clocks are not behind its last block."""
    unpack(archive, home, base_port)
    net = LocalNet.open(home)
    _, ahead_ms = read_end(home)
    net.state.ahead_ms = max(0, ahead_ms)
    net.save()
    return net


def assert_whole(home: Path) -> None:
    """Check every database from its first block on, and that its journal adds up to its books."""
    nodes = list_nodes(home)
    assert nodes
    for node in nodes:
        store = Store.open(node / "store")
        report = check_store(store, find_money_faults, books=True)
        store.close()
        assert report.is_sound and not report.base, report.findings
