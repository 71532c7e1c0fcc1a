"""The member directory on three real nodes of a founded co-op, of which n1 and n2 hold it."""

import shutil
import time
from contextlib import closing, suppress
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path

import pytest

from node.backoffice.founding.cards import BOARD, OFFICER, OPERATOR, Card
from node.backoffice.founding.genesis import make_document
from node.backoffice.founding.plan import read_plan
from node.backoffice.founding.plan_writer import format_founding
from node.backoffice.founding.programs import People, call
from node.client.directory_calls import read_calls
from node.client.json_values import from_hex
from node.client.rpc import RpcClient
from node.client.signers import sign_proof
from node.client.transactions import build_transaction, send, sign_transaction
from node.common.config import CONSENSUS_KEY, NODE_KEY
from node.common.failure import Failure
from node.common.toml_file import TomlFile
from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.processes import stop_all
from node.wallet.keyring import Keyring
from protocol import codec, crypto
from protocol.addresses import choose_hrp, format_address
from protocol.builtins import NEWEST
from protocol.contracts.directory.records import DIRECTORY
from protocol.contracts.members.records import ID as MEMBERS_ID
from protocol.contracts.policies import address_of_key
from tests.cluster.real_cluster import own_port, wait_served, wait_until
from tests.node.cli.member.founded_shell import key_of
from tests.protocol.founded import c
from tests.protocol.ledger_world import person

pytestmark = pytest.mark.cluster

PEOPLE = {"tumaini": ("Tumaini Wambiro", "0700000010"), "zawadi": ("Zawadi Njeri", "0733000444")}
NOTE = "Moved to Mombasa"


def found(net):
    """Return a founding document for the nodes of a cluster, after which files may be erased at once."""
    day, cards = "2026-01-01", []
    for node in net.state.nodes:
        ring = Keyring(Path(node.home) / "keys")
        keys = [ring.entry(name).public_key for name in (NODE_KEY, CONSENSUS_KEY)]
        cards.append(Card(node.name, OPERATOR, keys[0], day, keys[1], "127.0.0.1", node.listen_port))
    holders = [address_of_key(card.key) for card in cards[:2]]
    cards += [Card(name, BOARD, person(name).key, day) for name in ("d0", "d1", "d2")]
    cards += [Card(name, OFFICER, person(name).key, day) for name in ("till", "bank", "reg")]
    said = {
        "kind": "sacco",
        "name": "Lakeside",
        "chain": "lakeside-1",
        "begins": datetime.fromtimestamp(int(time.time()) - 60, UTC),
        "currency": {"symbol": "KES", "decimals": 2},
        "calendar": {"zone": "UTC"},
        "board": {"threshold": 2, "members": ["d0", "d1", "d2"]},
        "operators": {"validators": ["n1", "n2", "n3"]},
        "offices": {"cashier": ["till"], "custodian": ["bank"], "registrar": ["reg"], "desk": ["till"]},
    }
    faults = []
    plan = read_plan(TomlFile("founding.toml", format_founding(said)), faults)
    people = People({(card.purpose, card.name): card for card in cards})
    genesis = make_document(plan, people, 1 << 60, faults).genesis
    calls = [
        call("members.define_role", DIRECTORY, "board", "", 0, 0, 5, False),
        call("directory.set_retention", 0),
    ]
    for holder in holders:
        calls += [call("auth.open", holder), call("members.grant_role", holder, DIRECTORY, 0)]
    return replace(genesis, programs=(*genesis.programs, ((), tuple(calls), ())))


class Coop:
    """The cluster, as the people who sign in at its gateways use it."""

    def __init__(self, net):
        self.net, self.genesis = net, found(net)
        self.hrp = choose_hrp(self.genesis.is_dev)
        for node in net.state.nodes:
            (Path(node.home) / "genesis.bin").write_bytes(self.genesis.encode())

    def at(self, name):
        return format_address(person(name).address, self.hrp)

    def connect(self, node, who):
        def sign_in(host):
            return sign_proof(key_of(who), self.genesis.compute_hash(), host, person(who).address)

        return closing(RpcClient(self.net.node(node).url, sign_in=sign_in))

    def ask(self, node, who, method, **params):
        with self.connect(node, who) as client:
            return client.call(method, **params)

    def sign(self, node, who, *calls):
        tx = build_transaction(self.genesis, person(who).address, calls, 100_000)
        with self.connect(node, who) as client:
            receipt = send(client, sign_transaction(self.genesis, tx, key_of(who)))
        assert receipt["ok"], receipt

    def onboard(self, node, who):
        name, phone = PEOPLE[who]
        record = {"details": {"name": name, "idNumber": phone[2:]}, "contacts": {"phones": [phone]}}
        upload = self.ask(node, "reg", "directory_putRecord", account=self.at(who), **record)
        apply = c("members.apply", 1, person(who), from_hex(upload["commitment"]), None)
        self.sign(node, "reg", apply, *read_calls(upload["calls"], self.hrp))
        return upload

    def find(self, node, text):
        return [one["name"] for one in self.ask(node, "till", "directory_search", text=text)["items"]]

    def wait(self, what, condition):
        def look():
            with suppress(Failure):
                return condition()
            return False

        wait_until(look, what, 0.25)

    def wait_copies(self, node, copies):
        def has_them():
            status = self.ask(node, "d0", "directory_getStatus")
            return (status["isServing"], status["copies"], status["missing"]) == (True, copies, 0)

        self.wait(f"{node} counts {copies} copies", has_them)

    def folder(self, node, who=None):
        top = Path(self.net.node(node).home) / "directory"
        return top if who is None else top / "files" / person(who).address.hex()

    def stop(self, name):
        node = self.net.node(name)
        stop_all([node.daemon, node.gateway])

    def wait_blocks(self, node):
        """Wait until the nodes that run have a leader again."""
        wait_until(lambda: (status := self.net.node(node).status()) and status.ready, "a leader", 0.25)


@pytest.fixture
def coop(tmp_path):
    net = LocalNet.create(tmp_path / "ln", 3, own_port())
    try:
        founded = Coop(net)
        for node in net.state.nodes:
            net.restart(node)
        for node in net.state.nodes:
            wait_served(node)
        founded.wait_blocks("n1")
        yield founded
    finally:
        net.stop()


def fill_at_both_nodes(coop):
    coop.wait_copies("n1", 2)
    coop.wait_copies("n2", 2)
    first = coop.onboard("n1", "tumaini")
    assert first["copies"] == 2
    coop.wait(
        "a teller at the other node finds them", lambda: coop.find("n2", "wambiro") == ["Tumaini Wambiro"]
    )
    assert coop.ask("n2", "reg", "directory_computeTags", numbers=["00000010"]) == [first["tag"]]
    coop.onboard("n2", "zawadi")
    note = coop.ask("n2", "till", "directory_putNote", account=coop.at("zawadi"), text=NOTE)
    coop.sign("n2", "till", *read_calls(note["calls"], coop.hrp))
    coop.wait("the third node serves by number", lambda: coop.find("n3", "2") == [None])
    assert coop.find("n3", "wambiro") == [] and not coop.folder("n3").exists()
    return first, note


def wipe_one_node_which_recovers_from_the_other(coop, note):
    coop.stop("n2")
    coop.wait_copies("n1", 1)
    shutil.rmtree(coop.folder("n2"))
    coop.net.restart(coop.net.node("n2"))
    coop.wait_copies("n2", 2)
    assert coop.find("n2", "0733000444") == ["Zawadi Njeri"]
    assert coop.ask("n2", "till", "directory_getDocument", commitment=note["commitment"])["text"] == NOTE


def damage_a_record_which_is_hidden_and_fetched_again(coop, first):
    (coop.folder("n2", "tumaini") / f"{first['commitment'][2:]}.box").write_bytes(bytes(200))

    def read_state():
        return coop.ask("n2", "till", "directory_getRecord", member=1)["state"]

    assert read_state() == "missing"
    coop.wait("the record is fetched again", lambda: read_state() == "found")


def work_and_erase_while_one_node_is_down(coop):
    coop.sign("n1", "zawadi", c("members.decline", 2))
    left = time.time()
    coop.stop("n2")
    coop.wait_copies("n1", 1)
    coop.wait_blocks("n1")
    alone = coop.ask("n1", "till", "directory_putNote", account=coop.at("tumaini"), text="Called")
    assert alone["copies"] == 1
    wait_until(lambda: time.time() > left + 2, "the second of leaving has passed")
    coop.sign("n1", "reg", *read_calls(alone["calls"], coop.hrp), c("directory.erase", person("zawadi")))
    wait_until(lambda: not coop.folder("n1", "zawadi").exists(), "the running node has wiped the file")
    assert coop.folder("n2", "zawadi").exists()
    coop.net.restart(coop.net.node("n2"))
    coop.wait("n2 serves", lambda: coop.find("n2", "zawadi") == [] and coop.find("n2", "tum") != [])
    assert not coop.folder("n2", "zawadi").exists()
    coop.wait_copies("n2", 2)
    assert coop.ask("n2", "till", "directory_getDocument", commitment=alone["commitment"])["text"] == "Called"


def check_that_no_block_log_or_other_file_shows_personal_data(coop):
    secrets = [NOTE, *[word for name, phone in PEOPLE.values() for word in (*name.split(), phone[1:])]]
    for path in coop.net.home.rglob("*"):
        content = path.read_bytes().lower() if path.is_file() else b""
        assert [secret for secret in secrets if secret.lower().encode() in content] == [], path


def dismiss_a_node_which_gets_nothing_more_and_wipes_its_vault(coop):
    leaver = address_of_key(bytes.fromhex(coop.net.node("n2").node_key))
    program = codec.encode(
        (((MEMBERS_ID, dict(NEWEST)[MEMBERS_ID]),), (c("members.revoke_role", leaver, DIRECTORY),))
    )
    coop.sign("n1", "d0", c("controls.request", program, True))
    coop.sign("n1", "d1", c("controls.approve", 1, crypto.sha256(program)))
    assert coop.ask("n1", "till", "directory_putNote", text="Minutes")["copies"] == 1
    wait_until(lambda: not coop.folder("n2").exists(), "the node that has left has wiped its vault")
    assert (coop.find("n2", "tum"), coop.find("n1", "tum")) == ([], ["Tumaini Wambiro"])


def test_two_nodes_keep_the_directory_through_loss_damage_erasure_and_the_end_of_an_office(coop):
    first, note = fill_at_both_nodes(coop)
    wipe_one_node_which_recovers_from_the_other(coop, note)
    damage_a_record_which_is_hidden_and_fetched_again(coop, first)
    work_and_erase_while_one_node_is_down(coop)
    check_that_no_block_log_or_other_file_shows_personal_data(coop)
    dismiss_a_node_which_gets_nothing_more_and_wipes_its_vault(coop)
    assert coop.find("n1", "zawadi") == []
