"""Stored books of a release, unpacked as a local cluster that can go on from there."""

import re
import tarfile
import time
from pathlib import Path

from node.devtools.localnet.cluster import GATEWAY_OFFSET, LocalNet, find_ports
from node.store.store import Store

RELEASES = Path(__file__).parent
ARCHIVES = sorted(RELEASES.glob("*/*.tar.xz"))
REPORT_NAMES = ("assets", "liabilities", "equity", "income", "cost", "result")


def read_report(archive: Path) -> tuple[int, ...]:
    """Return what `coop treasury report` printed for an archive, in minor units, by `REPORT_NAMES`."""
    text = archive.with_name(archive.name.replace(".tar.xz", ".treasury.txt")).read_text()
    found = dict(line.split()[:2] for line in text.splitlines())
    return tuple(int(found[name].replace(",", "").replace(".", "")) for name in REPORT_NAMES)


def unpack_books(archive: Path, home: Path, base_port: int) -> LocalNet:
    """Unpack stored books into a new folder, with free ports, and clocks that stand where the chain ends."""
    with tarfile.open(archive) as packed:
        packed.extractall(home.parent, filter="data")
    (home.parent / archive.name.removesuffix(".tar.xz")).rename(home)
    for file in (home / "localnet.json", *home.glob("*/sign_state.lease")):
        file.write_text(file.read_text().replace("@HOME@", str(home)))
    net = LocalNet.open(home)
    shift = find_ports(base_port, len(net.state.nodes)) - net.state.base_port
    net.state.base_port += shift
    for node in net.state.nodes:
        node.listen_port += shift
        node.gateway_port += shift
        node.daemon = node.gateway = None
        settings = Path(node.home) / "coopd.toml"
        settings.write_text(
            re.sub(
                r"(?m)^((?:\w+_)?port = )(\d+)$",
                lambda m: m[1] + str(int(m[2]) + shift),
                settings.read_text(),
            )
        )
    url = f"http://127.0.0.1:{net.state.base_port + GATEWAY_OFFSET + 1}"
    (net.member_home / "connection.json").write_text(f'{{"url":"{url}","token":null}}')
    store = Store.open(Path(net.state.nodes[0].home) / "store", readonly=True)
    net.state.ahead_ms = max(0, store.head().time_ms - time.time_ns() // 1_000_000)
    store.close()
    net.save()
    return net
