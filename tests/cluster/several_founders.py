"""A co-op of several operators and a board of two, founded by the commands, ready for old books."""

import json
import os
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from unittest.mock import patch

from node.backoffice.founding.plan_writer import format_founding
from node.common.config import CONFIG_FILE, NODE_KEY, Peer, load, render
from node.wallet.keyring import Keyring
from tests.cluster.real_cluster import coop, coopd, own_port, wait_until
from tests.node.backoffice.importer.imported_coop import (
    MORNING_AFTER,
    SAVINGS_RATE,
    FoundedNode,
    given_of,
    shifted_clock,
    write_answers,
)

BOARD = ("wema", "omari")
REGISTRAR, CASHIER = "salma", "till"


@dataclass
class Several:
    """Its nodes, and one more that the others know and that has not run yet."""

    root: Path
    nodes: list[FoundedNode]
    newcomer: FoundedNode

    def books(self, command: str) -> list[str]:
        """Return the words of a command of `coopd import`, as the registrar types them."""
        return ["books", command, str(self.root / "books"), "--wallet", str(self.root / REGISTRAR)]

    def answer_cards(self, **members: str) -> None:
        """Say which members the holders of cards are; the others are none."""
        cards = dict.fromkeys((*BOARD, REGISTRAR, CASHIER), "none") | members
        write_answers(self.root / "books", {f"member.card {card}": who for card, who in cards.items()})

    def begin_by_the_board(self) -> None:
        """Ask `load` what must be decided, and decide it."""
        waits = self.nodes[0].coopd(*self.books("load"), "--json", check=False)
        assert waits.returncode == 5, waits
        for name in BOARD:
            coop("connect", self.nodes[0].url, home=self.root / name)
        program = json.loads(waits.stdout)["program"]
        coop("--yes", "multisig", "propose", "board", program, home=self.root / BOARD[0])
        coop("--yes", "multisig", "approve", "1", home=self.root / BOARD[1])


@contextmanager
def founded_by_several(root: Path, operators: int, members: int = 5_000) -> Iterator[Several]:
    """Found it with the products of sample 02, and run its nodes. The old books belong into root/books."""
    names, base = [f"n{number}" for number in range(1, operators + 2)], own_port()
    *nodes, newcomer = everybody = [FoundedNode(root / name, root / "books") for name in names]
    with shifted_clock():
        for at, node in enumerate(everybody, 1):
            with patch.dict(
                os.environ, COOPD_LISTEN_PORT=str(base + at), COOPD_GATEWAY_PORT=str(base + 50 + at)
            ):
                node.coopd("init", "--name", node.home.name)
        _found(root, nodes, members)
        _introduce(newcomer, nodes)
        try:
            for node in nodes:
                node.start(waits=False)
            for node in nodes:
                wait_until(node.is_ready, "a quorum", 0.2)
            yield Several(root, nodes, newcomer)
        finally:
            for node in everybody:
                node.stop()


def _found(root: Path, nodes: list[FoundedNode], members: int) -> None:
    folder, given = root / "founding", given_of()
    cards = ("--out", str(folder / "cards"))
    (folder / "cards").mkdir(parents=True)
    said = {
        "kind": "sacco",
        "name": "Lakeside",
        "chain": "lakeside-1",
        "begins": MORNING_AFTER,
        "members": members,
        "currency": {"symbol": given.asset, "decimals": given.decimals},
        "calendar": {"zone": "Africa/Nairobi"},
        "board": {"threshold": len(BOARD), "members": list(BOARD)},
        "operators": {"validators": [node.home.name for node in nodes]},
        "offices": {
            "registrar": [REGISTRAR],
            **{office: [CASHIER] for office in ("cashier", "desk", "custodian")},
        },
        "controls": {"accepted_pairs": [["cashier", "custodian"]]},
        "savings": [{"like": "book", "name": name, "rate": SAVINGS_RATE} for name in given.savings_products],
    }
    (folder / "founding.toml").write_text(format_founding(said))
    for node in nodes:
        node.coopd("found", "card", "--host", "127.0.0.1", *cards)
    for name in (*BOARD, REGISTRAR, CASHIER):
        coop("key", "new", name, "--plain", home=root / name)
        coop("found", "card", "--for", "board" if name in BOARD else "officer", *cards, home=root / name)
    number = json.loads(coopd("found", "make", str(folder), "--json", home=root).stdout)["number"]
    for node in nodes:
        node.coopd("found", "accept", folder, "--number", number)
    for name in BOARD:
        coop("found", "accept", str(folder), "--number", number, home=root / name)


def _introduce(newcomer: FoundedNode, nodes: list[FoundedNode]) -> None:
    def add_peers(node, others, **settings):
        config = load(node.home)
        peers = [
            Peer(
                one.operator, Keyring(one.keys_path).entry(NODE_KEY).public_key, "127.0.0.1", one.listen_port
            )
            for one in (load(other.home) for other in others)
        ]
        (node.home / CONFIG_FILE).write_text(
            render(replace(config, peers=(*config.peers, *peers), **settings))
        )

    for node in nodes:
        add_peers(node, [newcomer])
    add_peers(newcomer, nodes, snapshot_lag_blocks=1)
    (newcomer.home / "genesis.bin").write_bytes((nodes[0].home / "genesis.bin").read_bytes())
