"""The people of the demo village, who type `coop` at real nodes; each answer must be fit to read."""

import re
import shlex
from contextlib import closing, contextmanager

from node.client.rpc import RpcClient
from node.client.transactions import build_transaction, read_clock, send, sign_transaction
from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.demo_coop import CURRENCY, NAMES
from node.devtools.localnet.demo_genesis import demo_address, demo_key
from protocol.addresses import HRP_TEST, format_address
from protocol.contracts.voting import ballots
from protocol.contracts.voting.records import Vote
from tests.cluster.real_cluster import coopd, own_port, wait_equal, wait_served, wait_until
from tests.demo_versions import list_demo_versions
from tests.node.cli.member.member_shell import type_command

UNREADABLE = re.compile(r"[{}]| \?|\d minor units|个最小单位|\b104\d\.\d|None")
FOUNDED_MS = 2_426_544_000_000
"""2046-11-23 08:00 in the village."""
VOTERS = NAMES[:8]


class People:
    """Commands run in this process. With `-s` pytest shows all that was typed and answered."""

    def __init__(self, net):
        self.net = net

    def type(self, who, command, *, zh=False, typed=""):
        options = ["--home", str(self.net.member_home), "--lang", "zh" if zh else "en", "--as", who, "-y"]
        code, text = type_command([*options, *shlex.split(command)], typed.encode())
        print(f"$ coop --as {who} {command}\n{text}", end="")
        assert not UNREADABLE.search(text), text
        return code, text

    def do(self, who, command, *shown, **how):
        code, text = self.type(who, command, **how)
        assert code == 0 and all(one in text for one in shown), text
        return text

    def read(self, who, command, *shown):
        """Read in both languages; returns the English."""
        self.do(who, command, zh=True)
        return self.do(who, command, *shown)

    def refused(self, who, command, error):
        for zh in (False, True):
            code, text = self.type(who, command, zh=zh)
            assert code and error in text, text

    def decide(self, *commands):
        """Let Ada propose, enough members agree, and the time pass until all is in force."""
        self.wait_for_votes([self.propose(command) for command in commands])

    def propose(self, command):
        self.do("ada", f"{command} --dry-run", zh=True)
        return int(re.search(r"[Pp]roposal (\d+)", self.do("ada", command))[1])

    def wait_for_votes(self, numbers):
        self.advance("2d")
        with self.connect() as client:
            genesis = self.net.genesis
            for who in VOTERS:
                calls = tuple(ballots.vote.instruction(demo_address(who), n, Vote.YES) for n in numbers)
                tx = build_transaction(genesis, demo_address(who), calls, 50_000, read_clock(client, genesis))
                assert send(client, sign_transaction(genesis, tx, demo_key(who)), 30_000)["ok"]
        self.advance("14d")
        for number in numbers:
            self.do("ada", f"vote show {number}", "executed")
        wait_until(self._is_in_force, "the nodes have said that they have the modules")

    def _is_in_force(self):
        if waiting := self.ask("registry_upgrades"):
            self.advance("1h")
        return not waiting

    def connect(self):
        return closing(RpcClient(self.net.node("n1").url))

    def ask(self, method, **params):
        with self.connect() as client:
            return client.call(method, **params)["value"]

    def advance(self, what):
        coopd("localnet", "advance", what, "--steps", "6", home=self.net.home)
        wait_served(self.net.node("n1"), wait_equal(self.net)[0].height)

    def balance(self, who):
        address = format_address(demo_address(who), HRP_TEST)
        return int(self.ask("assets_balance", address=address, asset=CURRENCY)["available"])

    @contextmanager
    def gaining(self, **amounts):
        before = {who: self.balance(who) for who in amounts}
        yield
        assert {who: self.balance(who) - had for who, had in before.items()} == amounts


@contextmanager
def run_people(home, nodes=3):
    settings = {"gateway_open": True}
    versions = list_demo_versions(has_controls=False)
    LocalNet.create(
        home,
        nodes,
        own_port(),
        settings=settings,
        scenario="village",
        founded_ms=FOUNDED_MS,
        versions=versions,
    )
    try:
        coopd("localnet", "up", "--detach", home=home)
        yield People(LocalNet.open(home))
    finally:
        LocalNet.open(home).stop()
