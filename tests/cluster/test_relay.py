"""`coopd relay` between two real clusters whose gateways trust nobody from the other co-op."""

import multiprocessing
import os
import re
import signal
import subprocess
import sys
import threading
from collections import Counter
from contextlib import ExitStack, closing, contextmanager, suppress
from dataclasses import replace
from functools import partial
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest

from node.backoffice.relay import Relay
from node.cli.operator.relay import show_progress, show_warning
from node.client.rpc import RpcClient
from node.client.transactions import build_transaction, read_clock, send, sign_transaction
from node.common.config import NODE_KEY
from node.common.failure import Failure
from node.devtools.localnet import demo_genesis, faults
from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.demo_genesis import CURRENCY_NUMBER, demo_address, demo_key
from node.devtools.localnet.scenarios import PLAIN, SCENARIOS
from node.devtools.localnet.time_travel import advance, compute_now_ms
from node.wallet.keyring import Keyring
from protocol import codec
from protocol.addresses import HRP_TEST, format_address
from protocol.chain.transaction import decode_signed, decode_transaction
from protocol.contracts import auth
from protocol.contracts.assets.payments import transfer
from protocol.contracts.members import methods as members
from protocol.contracts.members.records import MemberKind, Rules
from protocol.contracts.parameters import QUOTA
from protocol.contracts.policies import address_of_key
from protocol.contracts.registry.adoption import adopt
from protocol.contracts.registry.values import set_parameter
from protocol.contracts.treasury import funds
from protocol.contracts.voting import ballots, policies, proposals
from protocol.contracts.voting.records import AllowedMethod, PolicyTerms, ProposalState, Vote, Weight
from protocol.errors import Code
from protocol.modules.bridge import first as bridge
from protocol.modules.bridge.words import Error
from protocol.vm.program import NO_ACTOR, acted_by
from tests.cluster.real_cluster import assert_sound, coopd, own_port, wait_ready, wait_served, wait_until
from tests.cluster.test_restart import restart_chain
from tests.cluster.village_people import run_people
from tests.patience import PATIENCE_SECONDS

pytestmark = pytest.mark.cluster

ADA, BO, CY = map(demo_address, ("ada", "bo", "cy"))
VOTE_TYPE, PEER, FUND, PURSE = 1, 1, 1, 40_000
GAS_PRICE = 1_000
DECIDED = (auth.set_fee, set_parameter, funds.transfer)
QUICK = PolicyTerms(
    **dict.fromkeys(PolicyTerms.__struct_fields__, 0)
    | dict.fromkeys(("replace", "sealed", "two_readings"), False)
    | {
        "name": "quick",
        "weight": Weight.A_MEMBER_ONE_VOTE,
        "approval_bp": 5_000,
        "veto_role": "",
        "early": True,
    }
    | {"voting": 3_600, "window": 3_600, "methods": tuple(AllowedMethod(m.contract, m.id) for m in DECIDED)}
)


def make_genesis(*given, **named):
    """Found the plain demo with the bridge on, and Ada, whose vote alone decides, as its only member."""
    plain, module = demo_genesis.make_genesis(*given, **named), bridge.MODULE
    calls = (
        members.set_rules.instruction(Rules(CURRENCY_NUMBER, 0, 0, 0, 0, by_itself=True)),
        members.apply.instruction(MemberKind.PERSON, ADA, bytes(32), None),
        members.attest_kyc.instruction(1, 0, 0, bytes(32), bytes(32)),
        auth.grant_role.instruction(ADA, "registrar"),
        funds.create_fund.instruction("neighbours", "", CURRENCY_NUMBER, False),
        policies.set_policy.instruction(VOTE_TYPE, QUICK),
        adopt.instruction(module.id, module.version, module.compute_fingerprint(), VOTE_TYPE),
    )
    return replace(plain, programs=(*plain.programs, as_program(calls)))


def as_program(calls, pins=()):
    return pins, tuple(acted_by(NO_ACTOR, call) for call in calls)


class Coop:
    """One cluster, as Ada and its operator use it."""

    def __init__(self, home, nodes, stack):
        net = LocalNet.create(home, nodes, own_port(), settings={"gateway_open": True})
        stack.callback(lambda: LocalNet.open(home).stop())
        coopd("localnet", "up", "--detach", home=home)
        self.net, self.genesis = LocalNet.open(home), net.genesis
        self.client = stack.enter_context(closing(RpcClient(self.net.node("n1").url)))
        self.relay_account = address_of_key(bytes.fromhex(self.net.node("n1").node_key.removeprefix("0x")))
        self.door = stack.enter_context(Door(self.net.node("n1").gateway_port))

    def run(self, *calls, code=Code.OK):
        tx = build_transaction(self.genesis, ADA, calls, 100_000, read_clock(self.client, self.genesis))
        signed = sign_transaction(self.genesis, replace(tx, gas_price=GAS_PRICE), demo_key("ada"))
        receipt = send(self.client, signed, 30_000)
        assert receipt["code"] == code, receipt
        return receipt["results"]

    def connect(self, other):
        self.run(auth.open_.instruction(other.relay_account), funds.contribute.instruction(ADA, FUND, PURSE))
        chain, epoch = other.genesis.compute_hash(), other.genesis.epoch.compute_hash()
        connect = bridge.connect.instruction("valley", chain, epoch, CURRENCY_NUMBER, 500_000)
        self.decide(connect, bridge.fill.instruction(PEER, FUND, PURSE))

    def decide(self, *calls):
        running = {row["contract"]: row["version"] for row in self.client.call("registry_versions")["value"]}
        pins = tuple((number, running.get(number, 1)) for number in sorted({call[0] for call in calls}))
        program = codec.encode(as_program(calls, pins))
        (number,) = self.run(proposals.propose.instruction(ADA, VOTE_TYPE, "vote", bytes(32), program))
        self.run(ballots.vote.instruction(ADA, number, Vote.YES))
        ask = partial(self.client.call, "voting_proposal", proposal=number)
        wait_until(lambda: ask()["value"]["state"] == ProposalState.EXECUTED, "the vote has run")

    def peer(self):
        return self.client.call("bridge_peer", peer=PEER)["value"]

    def gained(self, who):
        found = self.client.call(
            "assets_balance", address=format_address(who, HRP_TEST), asset=CURRENCY_NUMBER
        )
        return int(found["value"]["available"]) - demo_genesis.OPENING_MINOR

    def send(self, to, amount, code=Code.OK):
        until = read_clock(self.client, self.genesis) + 3_600 + 600
        return self.run(bridge.send.instruction(ADA, PEER, to, amount, until), code=code)

    def advance(self, hours):
        advance(self.net, compute_now_ms(self.net) + hours * 3_600_000, lambda: None)

    def relay_until(self, other, outcomes):
        def look():
            with suppress(Failure):
                run_round(self.net.home, other.door.url)
            return self.outcomes() == outcomes

        wait_until(look, f"the payments are {outcomes}")

    def kill_relay_at_each_step(self, other, seen):
        """Kill relays, each after a step that none has taken; returns the steps."""
        context = multiprocessing.get_context("forkserver")
        context.set_forkserver_preload([__name__])
        seen.write_text("")
        while True:
            relay = context.Process(target=run_round_and_die, args=(self.net.home, other.door.url, seen))
            relay.start()
            relay.join()
            if relay.exitcode != -signal.SIGKILL:
                return seen.read_text()

    def outcomes(self):
        found = self.client.call("bridge_payments", member=format_address(ADA, HRP_TEST))["value"]
        return [one["outcome"] for one in reversed(found)]


def run_round(home, url):
    net = LocalNet.open(home)
    key = Keyring(home / "n1" / "keys", demo=True).load(NODE_KEY, None)
    with closing(RpcClient(net.node("n1").url)) as own:
        Relay(own, net.genesis, url, key, on_progress=show_progress, on_warning=show_warning).run_round()


def run_round_and_die(home, url, seen):
    """In a process of its own: be killed after the first answer that no earlier relay has got."""
    ask, counts = RpcClient.call, Counter()

    def ask_and_die(client, method, **params):
        answer, step = ask(client, method, **params), f"{'other' if client.url == url else 'own'} {method}"
        if "tx" in params:
            raw = bytes.fromhex(params["tx"][2:])
            tx = decode_transaction(raw) if method == "tx_simulate" else decode_signed(raw, bytes(32)).tx
            _, calls = tx.program
            step += " " + next(one.name for one in bridge.MODULE.methods if one.id == calls[-1][1])
        counts[step] += 1
        if (line := f"{step} {counts[step]}\n") not in seen.read_text():
            seen.write_text(seen.read_text() + line)
            os.kill(os.getpid(), signal.SIGKILL)
        return answer

    RpcClient.call = ask_and_die
    run_round(home, url)


class Door(ThreadingHTTPServer):
    """The way to a gateway from another co-op: who comes through it is a stranger, and it can be cut."""

    def __init__(self, gateway_port):
        super().__init__(("127.0.0.1", 0), Forwarder)
        self.gateway_port, self.url = gateway_port, f"http://127.0.0.1:{self.server_port}"
        self.is_cut = False
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def server_close(self):
        self.shutdown()
        super().server_close()


class Forwarder(BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if self.server.is_cut:
            return
        with closing(HTTPConnection("127.0.0.1", self.server.gateway_port)) as gateway:
            gateway.request("POST", self.path, body, {**self.headers, "X-Forwarded-For": "127.0.0.1"})
            answer = gateway.getresponse().read()
        self.send_response(200)
        self.send_header("Content-Length", str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)

    def log_message(self, *_):
        pass


@pytest.fixture
def coops(tmp_path, monkeypatch, request):
    monkeypatch.setitem(SCENARIOS, PLAIN, replace(SCENARIOS[PLAIN], make_genesis=make_genesis))
    with ExitStack() as stack:
        yield [Coop(tmp_path / name, request.param, stack) for name in ("here", "valley")]


@pytest.mark.parametrize("coops", [1], indirect=True)
def test_a_payment_arrives_and_one_without_a_receiver_comes_back(coops, capsys):
    here, valley = coops
    refused = coopd("relay", valley.door.url, home=here.net.home, check=False)
    assert refused.returncode and valley.genesis.compute_hash().hex() in refused.stderr
    here.connect(valley)
    valley.connect(here)
    assert [here.send(bytes(20), 700), here.send(BO, 30_000)] == [[1], [2]]
    here.relay_until(valley, ["on_the_way", "done"])
    assert "no account here" in capsys.readouterr().err
    valley.advance(hours=2)
    here.relay_until(valley, ["back", "done"])
    assert (here.gained(ADA), valley.gained(BO), here.peer()["owed"]) == (-PURSE - 30_000, 30_000, "30000")


@pytest.mark.slow
@pytest.mark.parametrize("coops", [3], indirect=True)
def test_the_worked_example_with_the_co_ops_cut_apart_and_the_relay_killed_at_each_step(
    coops, capsys, tmp_path
):
    here, valley = coops
    here.connect(valley)
    valley.connect(here)
    here.send(BO, 30_000)
    here.send(CY, 20_001, Error.LIMIT)
    here.send(CY, 20_000)
    steps = here.kill_relay_at_each_step(valley, tmp_path / "steps")
    assert "other tx_submitAndWait deliver 1" in steps and "own tx_submitAndWait prove 1" in steps
    here.relay_until(valley, ["done", "on_the_way"])
    assert (
        "The bridge module's account at the other co-op holds less than 200.00 CNY."
        in capsys.readouterr().err
    )

    valley.door.is_cut = True
    for one in coops:
        one.advance(hours=25)
    with pytest.raises(Failure, match="does not answer"):
        run_round(here.net.home, valley.door.url)
    assert here.outcomes() == ["done", "on_the_way"], "the time is over, but only the valley can prove it"
    valley.door.is_cut = False

    assert "own tx_submitAndWait prove 1" in here.kill_relay_at_each_step(valley, tmp_path / "steps")
    here.relay_until(valley, ["done", "back"])
    here.send(BO, 60_000)
    assert (here.gained(ADA), valley.gained(BO), valley.gained(CY)) == (-PURSE - 90_000, 30_000, 0)
    assert (valley.peer()["purse"], here.peer()["owed"], here.peer()["onTheWay"]) == (
        "10000",
        "30000",
        "60000",
    )
    for one in coops:
        assert_sound(one.net)


@pytest.mark.slow
@pytest.mark.parametrize("coops", [3], indirect=True)
def test_the_relay_shows_the_seals_of_new_epochs(coops):
    here, valley = coops
    here.connect(valley)
    valley.connect(here)
    first = here.peer()["epoch"]
    coopd("validator", "rotate", "--node", "n2", "--yes", home=valley.net.home)
    wait_until(lambda: valley.client.call("chain_getEpochs")["seals"], "the valley has a new epoch")
    here.send(BO, 30_000)
    here.relay_until(valley, ["done"])
    assert here.peer()["epoch"] != first


@pytest.mark.slow
@pytest.mark.parametrize("coops", [1], indirect=True)
def test_the_relay_buys_gas_and_follows_a_restart_after_a_vote(coops, capsys, tmp_path):
    here, valley = coops
    here.connect(valley)
    valley.connect(here)
    buy_gas(here, valley, capsys)

    here.send(BO, 5_000)
    node = valley.net.node("n1")
    faults.kill(node)
    epoch, height = restart_chain(valley.net, node, tmp_path / "restart")
    valley.net.restart(node)
    wait_ready(valley.net, "n1")
    wait_served(node, height)
    valley.run(transfer.instruction(ADA, CY, CURRENCY_NUMBER, 1, None))  # the first block of the new epoch
    run_round(here.net.home, valley.door.url)
    assert f"coop bridge trust {PEER} {epoch} MOST" in capsys.readouterr().err
    assert (here.peer()["state"], here.outcomes()[-1]) == ("open", "on_the_way")
    here.decide(bridge.trust.instruction(PEER, bytes.fromhex(epoch[2:]), 500_000))
    here.relay_until(valley, ["done"] * len(here.outcomes()))
    assert valley.gained(BO) == int(here.peer()["owed"])


def buy_gas(here, valley, capsys):
    """The relay uses up its free gas in the valley, waits while it has no money there, and then pays."""
    count = 16
    valley.decide(
        auth.set_fee.instruction(CURRENCY_NUMBER, GAS_PRICE),
        set_parameter.instruction(QUOTA.name, QUOTA.low, 0),
    )
    for _ in range(count):
        here.send(BO, 1)
    run_round(here.net.home, valley.door.url)
    assert f"pay money into {format_address(here.relay_account, HRP_TEST)}" in capsys.readouterr().err
    assert {*here.outcomes()} == {"done", "on_the_way"}
    valley.run(transfer.instruction(ADA, here.relay_account, CURRENCY_NUMBER, 1_000, None))
    here.relay_until(valley, ["done"] * count)
    assert 0 < valley.gained(here.relay_account) + demo_genesis.OPENING_MINOR < 1_000


@pytest.mark.slow
def test_a_member_pays_into_another_village_by_commands_while_the_relay_runs(tmp_path):
    with ExitStack() as stack:
        here, valley = (stack.enter_context(run_people(tmp_path / name, 1)) for name in ("here", "valley"))
        doors = {one: stack.enter_context(Door(one.net.node("n1").gateway_port)) for one in (here, valley)}
        for one, other in ((here, valley), (valley, here)):
            connect_by_commands(one, other, doors[other].url)
        valley.decide("bridge fill valley running 300")
        for one in (here, valley):
            one.advance("2047-01-15")
        log = tmp_path / "relay.log"
        relay = stack.enter_context(run_relay(here.net.home, doors[valley].url, log))

        def wait_for(text):
            wait_until(lambda: text in log.read_text() or relay.poll() is not None, text)
            assert relay.poll() is None, log.read_text()

        here.refused("ivo", "bridge send valley jun 300 +10d", "bridge.until")
        with here.gaining(ivo=-30_000), valley.gaining(jun=30_000):
            here.do("ivo", "bridge send valley jun 300 +2h", "on the way")
            wait_for("payment 1: completed")
        valley.read("jun", "statement --limit 1", "arrived")

        with here.gaining(ivo=0):
            doors[valley].is_cut = True
            wait_for("does not answer")
            here.do("ivo", "bridge send valley jun 20 +2h", zh=True)
            here.read("ivo", "bridge show valley", "on the way", "done", "300.00 CNY")
            assert "settle" not in here.do("ivo", "bridge show valley")
            valley.advance("1d")
            doors[valley].is_cut = False
            wait_for("payment 2: refunded")
        assert log.read_text().count("the relay will retry") == 1
        here.read("ivo", "bridge payments", "back", "done")
        for command in ("release valley running 1", "decide 2 --is-paid", f"trust valley 0x{'1' * 64} 9"):
            here.read("ada", f"bridge {command} --dry-run", "You propose")

        (slip := tmp_path / "slip.pdf").write_bytes(b"300.00 to the valley")
        here.read("eve", "bridge show valley", "coop bridge settle 1")
        with here.gaining(till=30_000):
            here.do(
                "eve",
                f"bridge settle valley till 300 @{slip}",
                "is awaiting confirmation by a second treasurer",
            )
            here.do("fay", f"bridge settle valley till 300 @{slip}", zh=True)
        relay.send_signal(signal.SIGINT)
        relay.wait(PATIENCE_SECONDS)
        assert "Traceback" not in log.read_text()


def connect_by_commands(people, other, url):
    """Do what the relay says, from a co-op in which the module is off."""
    said = coopd("relay", url, home=people.net.home, check=False).stderr
    command = re.search(r"coop (bridge connect .*)", said)[1]
    other.do("ren", "call auth open " + re.search(r"tcoop1\w+", said)[0])
    people.decide("propose module on bridge")
    people.decide(command.replace("TITLE", "valley").replace("MOST", "5000"))


@contextmanager
def run_relay(home, url, log):
    with log.open("w") as out:
        python = ["env", "--default-signal=INT", sys.executable]  # a shell's background job ignores it
        command = [*python, "-m", "node", "relay", url, "--home", str(home)]
        relay = subprocess.Popen(command, stdout=out, stderr=out, env=os.environ | {"LANG": "C.UTF-8"})
    try:
        yield relay
    finally:
        relay.kill()
        relay.wait()
