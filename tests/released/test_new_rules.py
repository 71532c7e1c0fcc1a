"""Stored chains take all newer rules live, by a members' vote, and a node that comes later replays it all."""

import json
import shutil
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from node.backoffice.founding.programs import call
from node.client.rpc import RpcClient
from node.client.transactions import build_transaction, read_clock, send, sign_transaction
from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.demo_coop import NAMES
from node.devtools.localnet.demo_genesis import demo_address, demo_key
from node.devtools.localnet.processes import stop_all
from node.devtools.localnet.time_travel import send_clock_offset
from node.store.bootstrap import found_store
from protocol import codec
from protocol.addresses import HRP_TEST, format_address
from protocol.builtins import NEWEST
from protocol.codec import Value
from protocol.contracts import privacy
from protocol.contracts.savings.records import ID as SAVINGS
from protocol.contracts.voting.records import Vote
from protocol.money import SECONDS_PER_DAY
from tests.cluster.real_cluster import assert_same_chain, coop, coopd, own_port, wait_ready, wait_until
from tests.protocol.calls import make_call
from tests.released.stored_books import FIRST_RELEASE, assert_whole, name_of, unpack_books

VOTERS = NAMES[:10]


@pytest.mark.cluster
@pytest.mark.parametrize(
    "archive",
    [
        pytest.param(one, marks=pytest.mark.slow if "bft" in one.name else pytest.mark.essential)
        for one in FIRST_RELEASE
    ],
    ids=name_of,
)
def test_members_take_the_new_rules(archive: Path, tmp_path: Path) -> None:
    net = unpack_books(archive, tmp_path / "ln", own_port())
    try:
        net.start()
        for node in net.state.nodes:
            wait_until(lambda node=node: node.status() is not None, f"{node.name} answers")
            send_clock_offset(net, node)
        for node in net.state.nodes:
            wait_ready(net, node.name)
        with closing(RpcClient(net.node("n1").url)) as client:
            village = Village(net, client)
            village.decide()
            village.switch_to_private_proofs()
            village.go_on()
            village.take_a_module()
        net = LocalNet.open(net.home)
        join_with_no_block(net)
    finally:
        LocalNet.open(net.home).stop()
    assert_whole(net.home)


class Village:
    def __init__(self, net: LocalNet, client: RpcClient) -> None:
        self.net, self.client = net, client

    def type(self, *words: str) -> Any:
        return json.loads(coop("--as", "ada", "--yes", "--json", *words, home=self.net.member_home).stdout)

    def do(self, who: str, method: str, *arguments: Value) -> Any:
        genesis, own = self.net.genesis, demo_address(who)
        made = make_call(method, own, *arguments)
        tx = build_transaction(genesis, own, (made,), 100_000, read_clock(self.client, genesis))
        receipt = send(self.client, sign_transaction(genesis, tx, demo_key(who)), 30_000)
        assert receipt["ok"], receipt["reason"]
        return receipt["results"][0]

    def ask(self, method: str, **params: Any) -> Any:
        return self.client.call(method, **params)["value"]

    def wait_for(self, time: int) -> None:
        seconds = max(time - self.now(), 0) + 60
        coopd("localnet", "advance", f"{seconds}s", "--steps", "1", home=self.net.home)
        wait_until(lambda: self.now() >= time, "the time has come")

    def now(self) -> int:
        return int(self.client.call("chain_getHeader")["time"]) // 1_000

    def carry(self, proposal: int) -> None:
        """Vote for a proposal, and wait until it has run."""

        def read() -> Any:
            return self.client.call("gov_get", proposal=proposal)

        self.wait_for(read()["starts"])
        for who in VOTERS:
            self.do(who, "voting.vote", proposal, Vote.YES)
        for moment, state in (("ends", "open"), ("ready", "passed")):
            self.wait_for(read()[moment])
            wait_until(lambda state=state: read()["state"] != state, f"it is {state} no more")
        assert read()["state"] == "executed"

    def decide(self) -> None:
        newer = json.loads(coopd("contract", "newer", "--json", home=self.net.home).stdout)
        assert tuple((one["contract"], one["version"]) for one in newer) == NEWEST
        self.product = next(one["product"] for one in self.ask("savings_products") if one["termDays"] > 90)
        self.deposit = self.do("ada", "savings.open", self.product, 100_00)
        self.carry(self.type("rules", "propose")["results"][0])
        wait_until(
            lambda: all(
                len(one["installed"]) == len(self.net.state.nodes) for one in self.ask("registry_upgrades")
            ),
            "every node has said by itself that it has them",
        )
        self.wait_for(self.now() + SECONDS_PER_DAY)
        self.do("ada", "assets.transfer", demo_address("bo"), 1, 1, None)
        running = tuple((one["contract"], one["version"]) for one in self.ask("registry_versions"))
        assert running == tuple(pin for pin in NEWEST if pin[0] != privacy.ID)
        assert self.ask("opening_state") is None, "a contract that the chain was not founded with answers"

    def switch_to_private_proofs(self) -> None:
        """One more vote, and the nodes make the secret and salt the rows by themselves."""
        self.carry(self.type("upgrades", "propose", "--private-proofs")["results"][0])
        wait_until(
            lambda: all(
                len(one["installed"]) == len(self.net.state.nodes) for one in self.ask("registry_upgrades")
            ),
            "every node has said by itself that it has the contract",
        )
        self.wait_for(self.now() + SECONDS_PER_DAY)
        self.do("ada", "assets.transfer", demo_address("bo"), 1, 1, None)
        wait_until(lambda: self.ask("privacy_status")["isSalted"], "all rows are salted")

    def go_on(self) -> None:
        """A rate is cut by a program that pins version 1; the deposit from before keeps its own."""
        rates = self.ask("savings_rates", product=self.product)[0]["rates"]
        cut = call("savings.set_rates", self.product, (0,) * len(rates))
        program = codec.encode((((SAVINGS, 1),), (cut,)))
        kind = next(one["type"] for one in self.ask("voting_policies") if one["name"] == "products")
        self.carry(self.do("ada", "voting.propose", kind, "No more interest", bytes(32), program))
        before = int(self.ask("savings_account", account=self.deposit)["interest"])
        self.wait_for(self.now() + 10 * SECONDS_PER_DAY)
        saved = self.client.call("savings_get", address=format_address(demo_address("ada"), HRP_TEST))
        kept = saved["accounts"][-1]
        assert (kept["rates"], kept["isRateFixed"]) == (rates, True) and int(kept["interest"]) > before

    def take_a_module(self) -> None:
        """The chain has no type of votes for modules, so that of upgrades decides; no operator acts."""
        self.carry(self.type("propose", "module", "on", "campaigns")["results"][0])
        wait_until(lambda: [one["version"] for one in self.ask("registry_modules")] == [1], "it is on")
        ends = self.now() + SECONDS_PER_DAY
        well = self.do("ada", "campaigns.open", "well", 1, 500, 500, ends, ())
        self.do("bo", "campaigns.pledge", well, 500)
        self.wait_for(ends)
        wait_until(lambda: self.ask("campaigns_campaign", campaign=well)["state"] == "paid", "it has paid")


def join_with_no_block(net: LocalNet) -> None:
    late = net.state.nodes[-1]
    stop_all([one for one in (late.daemon, late.gateway) if one])
    store = Path(late.home) / "store"
    shutil.rmtree(store)
    found_store(store, net.genesis)
    coopd("localnet", "restart", late.name, home=net.home)
    assert_same_chain(LocalNet.open(net.home), {})
