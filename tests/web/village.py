"""The demo village on three real nodes, and what people without a browser do in it."""

import json
from contextlib import closing
from dataclasses import replace
from pathlib import Path

from node.backoffice.founding.programs import call
from node.client.rpc import RpcClient
from node.client.transactions import build_transaction, read_clock, send, sign_transaction
from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.demo_coop import COOP
from node.devtools.localnet.demo_genesis import demo_address, demo_key
from protocol import codec
from protocol.addresses import HRP_TEST, format_address
from tests.cluster.real_cluster import coop, coopd, own_port
from tests.demo_versions import list_demo_versions
from tests.protocol.calls import make_call
from tests.web.browser import INSECURE_HOST

FOUNDED_MS = 2_840_745_600_000
"""8 January 2060, 08:00 there: the same calendar on every day of a run."""


def at(who):
    return format_address(demo_address(who), HRP_TEST)


class Village:
    def __init__(self, home: Path, nodes=3, *, has_controls=False):
        settings = {"gateway_open": True, "gateway_names": (INSECURE_HOST,)}
        versions = list_demo_versions(has_controls=has_controls)
        LocalNet.create(
            home, nodes, own_port(), 0, settings, scenario="village", founded_ms=FOUNDED_MS, versions=versions
        )
        self.home = home
        self.coopd("localnet", "up", "--detach")
        self.page = self.net.node("n1").page

    @property
    def net(self):
        return LocalNet.open(self.home)

    def coopd(self, *words):
        return coopd(*words, home=self.home)

    def coop(self, who, *words):
        return json.loads(
            coop("--as", who, "--yes", "--json", *map(str, words), home=self.net.member_home).stdout
        )

    def ask(self, method, **params):
        with closing(RpcClient(self.page)) as client:
            answer = client.call(method, **params)
        return answer.get("value", answer)

    def balance(self, who):
        return int(self.ask("assets_balance", address=at(who), asset=1)["posted"])

    def do(self, who, method, *arguments, memo=""):
        """Call a method with somebody's demo key; `...` stands for the own account. Returns its result."""
        genesis, own = self.net.genesis, demo_address(who)
        made = make_call(method, *[own if one is ... else one for one in arguments])
        with closing(RpcClient(self.page)) as client:
            tx = build_transaction(genesis, own, (made,), 100_000, read_clock(client, genesis))
            receipt = send(
                client, sign_transaction(genesis, replace(tx, memo=memo.encode()), demo_key(who)), 30_000
            )
        assert receipt["ok"], receipt["reason"]
        return receipt["results"][0]

    def pay(self, payer, payee, amount, words=""):
        self.do(payer, "assets.transfer", ..., demo_address(payee), 1, amount, words.encode() or None)

    def propose(self, who, kind, title, *what, memo=""):
        return self.do(
            who,
            "voting.propose",
            ...,
            COOP.votes[kind],
            title,
            bytes(32),
            program(*what) if what else b"",
            memo=memo,
        )

    def advance(self, span):
        self.coopd("localnet", "advance", span, "--steps", "2")

    def let_in(self, device, who, page=""):
        """Add a browser to the account of somebody who has a key of the command line."""
        device.open(f"{page or self.page}#link/{at(who)}")
        device.fill("Your name (stored only on this device)", who.title())
        device.click("Use this device")
        device.see("coop device add")
        key = bytes.fromhex(device.text(".ref").rpartition("0x")[2])
        self.do(who, "auth.set_policy", ..., (1, ((0, demo_key(who).public_key, 1), (0, key, 1))))
        if hasattr(device, "finger"):
            device.click("Sign in")
        device.see(f"Hello, {who.title()}")
        return device


def program(method, *arguments):
    made = call(method, *arguments)
    return codec.encode((((made[0], 1),), (made,)))
