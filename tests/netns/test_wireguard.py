"""Three nodes, two of them behind NAT routers, follow docs/operators/nat.md with Debian's WireGuard.

Everything runs in namespaces of this test. Each machine has its own /etc/wireguard and /run. There is no
systemd, so `systemctl enable --now wg-quick@coop` runs that unit's command, and `apt-get` is only looked up.
"""

import os
import re
import shlex
import subprocess
from contextlib import ExitStack, closing
from dataclasses import replace
from pathlib import Path
from textwrap import dedent

import pytest

from node.client.rpc import RpcClient
from node.client.transactions import send, sign_transaction
from node.common.config import CONFIG_FILE, render
from node.common.failure import Failure
from node.devtools.localnet.demo_genesis import CURRENCY_NUMBER, load_key
from protocol.contracts.policies import address_of_key
from tests.cluster.transcript import ROOT
from tests.nemesis.cluster import Cluster
from tests.netns.namespaces import Namespaces, missing
from tests.node.transfers import build_transfer
from tests.patience import PATIENCE_SECONDS
from tests.system_tools import find_tool
from tests.warm_start import get_command

pytestmark = [
    pytest.mark.cluster,
    pytest.mark.slow,
    pytest.mark.skipif(missing() is not None, reason=missing() or ""),
]

ROUTERS = {"south": 3, "east": 4, "new": 5}
MASQUERADE = "table ip nat { chain out { type nat hook postrouting priority 100; masquerade; }; }"


def order_by_key(cluster):
    keys = {peer.operator: peer.node_key for at in (0, 1) for peer in cluster.config(at).peers}
    return sorted(range(cluster.count), key=lambda at: keys[cluster.nodes[at].name])


def pay(cluster, at, amount):
    """Send one payment to a node's gateway until it is acknowledged."""
    genesis, addresses = cluster.local.genesis, [address_of_key(load_key(n).public_key) for n in (0, 1)]
    tx = sign_transaction(genesis, build_transfer(genesis, *addresses, CURRENCY_NUMBER, amount), load_key(0))

    def is_paid():
        with closing(RpcClient(cluster.nodes[at].url)) as client:
            try:
                return send(client, tx, wait_ms=3_000)["ok"]
            except Failure:
                return False

    cluster.wait(is_paid, "a payment", PATIENCE_SECONDS)


class Towns:
    """The public node is north, and has the smallest key."""

    def __init__(self, cluster, folder):
        self.cluster, self.net, self.folder = cluster, cluster.net, folder
        self.behind = {}
        self.places = dict(zip(("north", "south", "east"), order_by_key(cluster), strict=True))
        for who in self.places:
            for part in ("etc", "run"):
                (folder / who / part).mkdir(parents=True)

    def run_in(self, place, script, **options):
        command = self.net.inside(place, ["unshare", "--mount", "bash", "-eo", "pipefail", "-c", script])
        with open(self.folder / "output", "w+") as output:  # wireguard-go would keep a pipe open.
            done = subprocess.run(command, stdout=output, stderr=output, timeout=PATIENCE_SECONDS, **options)
        printed = (self.folder / "output").read_text()
        assert done.returncode == 0, f"{script}\n{printed}"
        return printed

    def rename(self, text):
        """Put the cluster's names and address in the place of the page's."""
        text = text.replace("north.lakeside.example", self.net.host(self.places["north"]))
        for who, at in self.places.items():
            text = re.sub(rf"\b{who}\b", self.cluster.nodes[at].name, text)
        return text

    def type(self, who, line):
        line = line.removeprefix("sudo ").replace("systemctl enable --now wg-quick@", "wg-quick up ")
        line = re.sub("^coopd", shlex.join(get_command("node.__main__")), self.rename(line))
        mounts = f"mount --bind {who}/etc /etc/wireguard; mount --bind {who}/run /run"
        home = self.cluster.nodes[self.places[who]].home
        environment = {**os.environ, "COOPD_HOME": home, "LANG": "C.UTF-8"}
        return self.run_in(self.places[who], f"{mounts}; {line}", cwd=self.folder, env=environment)

    def put_behind(self, who, router):
        """Let a machine reach nothing but a router, which forwards no port to it."""
        place, others = self.places[who], set(range(6)) - {router}
        self.run_in(router, "sysctl -w net.ipv4.ip_forward=1")
        self.run_in(router, "for f in /proc/sys/net/ipv4/conf/*/send_redirects; do echo 0 > $f; done")
        self.run_in(router, f"nft '{MASQUERADE}'")
        for other in others - {place, *ROUTERS.values()}:
            self.run_in(place, f"ip route replace {self.net.host(other)} via {self.net.host(router)}")
        self.net.heal()
        self.behind[place] = router
        for hidden, way_out in self.behind.items():
            self.net.cut([hidden], set(range(6)) - {way_out})

    def restart_with_public_addresses(self):
        """Each node listens everywhere, and knows the others by the addresses that the internet sees."""
        cluster = self.cluster
        hosts = {node.name: self.net.host(self.behind.get(at, at)) for at, node in enumerate(cluster.nodes)}
        cluster.kill_all(range(3))
        for at in range(3):
            config = cluster.config(at)
            peers = tuple(replace(peer, host=hosts[peer.operator]) for peer in config.peers)
            (config.home / CONFIG_FILE).write_text(
                render(replace(config, listen_host="0.0.0.0", peers=peers))
            )
            cluster.start(at)

    def wait_for_peers(self, **wanted):
        def count():
            found = {who: self.cluster.status(self.places[who]) for who in wanted}
            return {who: status and status.peers for who, status in found.items()}

        self.cluster.wait(lambda: count() == wanted, f"the peers {wanted}", PATIENCE_SECONDS)


def follow_the_page(towns, stack):
    page = (ROOT / "docs/operators/nat.md").read_text(encoding="utf-8")
    blocks = [dedent(block).splitlines() for block in re.findall(r"```\w+\n(.*?) *```", page, re.DOTALL)]
    (install, create_key), hub, spoke, [start], cards, adding = blocks
    assert install.split()[-1] in (ROOT / "tests/debian-packages.txt").read_text().split()
    keys = {who: towns.type(who, create_key).strip() for who in towns.places}
    files = {"north": hub, "south": spoke, "east": [line.replace("0.2/24", "0.3/24") for line in spoke]}
    for who, lines in files.items():
        text = re.sub(
            r"(\w+)_PUBLIC_KEY", lambda found: keys[found[1].lower()], towns.rename("\n".join(lines))
        )
        (towns.folder / who / "etc/coop.conf").write_text(text + "\n")
        towns.type(who, start)
        stack.callback(towns.type, who, "wg-quick down coop")
    for line in cards:
        towns.type(*line.split("$ "))
    *commands, check = [line.removeprefix("south$ ") for line in adding if "$ " in line]
    for who in towns.places:
        for command in commands:  # The others type the same, with south's card in the place of their own.
            towns.type(who, command.replace(who, "south"))
    towns.wait_for_peers(north=2, south=2, east=2)
    shown = {re.sub(r":\d+| +", " ", line) for line in towns.type("south", check).splitlines()}
    assert {re.sub(r":\d+| +", " ", towns.rename(line)) for line in adding if "connected" in line} <= shown


def test_nodes_behind_nat_reach_the_public_one_and_with_wireguard_each_other(tmp_path: Path):
    for program, package in (("wg-quick", "wireguard-tools"), ("nft", "nftables"), ("sysctl", "procps")):
        find_tool(program, package)
    find_tool("wireguard-go", "wireguard-go")
    cluster = Cluster(tmp_path / "net", timers="auto")
    cluster.net = Namespaces(3 + len(ROUTERS))
    with cluster, ExitStack() as stack:
        towns = Towns(cluster, tmp_path / "machines")
        for who in ("south", "east"):
            towns.put_behind(who, ROUTERS[who])
        towns.restart_with_public_addresses()
        towns.wait_for_peers(north=2, south=1, east=1)

        follow_the_page(towns, stack)
        cluster.stop(towns.places["north"])
        towns.wait_for_peers(south=1, east=1)
        pay(cluster, towns.places["south"], 1)

        towns.put_behind("south", ROUTERS["new"])
        pay(cluster, towns.places["south"], 2)
