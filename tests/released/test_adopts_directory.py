"""The co-op that 84b5006b founded adopts the member directory, and moves its sealed register into it.

The chain goes on in its own store, behind a gateway in this process, so that months can pass.
"""

import re
from pathlib import Path

import pytest

from node.common.i18n.rule_changes import make_upgrade
from node.wallet.activation import derive_letter_key, letter_policy, parse_code
from node.wallet.keyring import Keyring
from protocol.contracts.policies import address_of_key, compute_address
from protocol.contracts.voting.records import Vote
from protocol.vm.program import acted_by
from tests.cluster.real_cluster import own_port
from tests.node.backoffice.importer.test_activation_letters import open_file
from tests.node.cli.member.founded_shell import MirroredChain, StoredCoop, Town
from tests.node.gateway.conftest import open_gateway
from tests.node.gateway.filled_directory import LoneKeeper
from tests.protocol.founded import DAY, DOC, c
from tests.protocol.ledger_world import Person, person
from tests.released.stored_books import MOVED_IN, unpack
from tests.released.test_moved_in import PASSPHRASE, PRINT_KEY
from tests.released.test_running_loans import Continued, install, resolve

pytestmark = pytest.mark.slow

FOUNDER = "node/coop"
WITNESSES = (person("witness"), person("witness2"))


class ContinuedInStore(StoredCoop, Continued):
    """A stored co-op of one node, whose new blocks are signed by that node's consensus key."""

    def __init__(self, node: Path) -> None:
        Continued.__init__(self, node)
        self.on_block, self.chain = lambda height: None, MirroredChain(node / "store", self)
        ring = Keyring(node / "keys")
        self.node_key, consensus = (ring.load(name, PASSPHRASE.strip()) for name in ("node", "consensus"))
        self.chain._by_key = {consensus.public_key: consensus}


@pytest.fixture
def town(tmp_path, monkeypatch):
    unpack(MOVED_IN, home := tmp_path / "stored", own_port())
    (home / "node" / "gateway.token").write_text("token")
    monkeypatch.chdir(home)
    for gateway in open_gateway(ContinuedInStore(home / "node").chain, trusts_machine=False):
        yield Town(gateway, home, monkeypatch)


def get_founder(town):
    key = town.open_home(FOUNDER).keyring.entry("wema").public_key
    return Person(key, address_of_key(key))


def appoint_witnesses(town):
    """A ballot desk without an elected scrutineer needs three officers."""
    for one in WITNESSES:
        town.coop.do(get_founder(town), c("members.apply", 1, one, DOC, None))
    resolve(town.coop, town.folder / "node", [c("members.grant_role", one, "desk", 0) for one in WITNESSES])


def vote_at_the_counter(town, proposal):
    """Nobody but the founder and one member has a phone yet, so the others sign with their letters."""
    coop, letters = town.coop, open_file(town.folder / "letters" / "letters-001.html", PRINT_KEY)
    teller, chain, deadline = get_founder(town), coop.genesis.name, coop.time + 90 * DAY
    while coop.ask("voting", "proposal", proposal) is None:
        assert coop.time < deadline, "the first reading has not passed"
        coop.wait(DAY)
    coop.wait(max(0, coop.ask("voting", "proposal", proposal).starts - coop.time) + 5)
    town.ok(FOUNDER, f"--as wema --yes vote {proposal} yes")
    for code in sorted(set(re.findall(r"(?:[0-9A-Z]{4}-){5}[0-9A-Z]{4}", letters))):
        key = derive_letter_key(chain, parse_code(chain, code)).public_key
        member = Person(key, compute_address(policy := letter_policy(key)))
        actors = sorted((member, teller, *WITNESSES), key=lambda one: one.address)
        at = actors.index(member)
        ballot = acted_by(at, c("voting.vote", member, proposal, Vote.YES))
        body = coop.tx(ballot, actors=actors, payer=at).tx
        signers = [(place, one.key) for place, one in enumerate(actors)]
        is_hidden = coop.ask("auth", "account", member.address).policy is None
        coop.run(coop.sign(body, *signers, reveals=((at, policy),) if is_hidden else ()))
    coop.wait(coop.ask("voting", "proposal", proposal).ends - coop.time + 5)


def test_the_members_adopt_the_directory_and_the_founder_uploads_the_released_register(town):
    coop, newer = town.coop, town.coop.list_newer()

    def type_(line):
        return town.json(FOUNDER, f"--as wema --yes {line}")

    assert "coop upgrades propose" in town.ok(FOUNDER, "--as wema directory")
    appoint_witnesses(town)
    resolve(coop, town.folder / "node", [make_upgrade(one) for one in newer])
    install(coop, newer)
    coop.wait(35 * DAY)
    assert coop.list_newer() == []

    proposal = int(type_("directory adopt")["results"][0])
    for reading in (proposal, proposal + 1):
        vote_at_the_counter(town, reading)
    coop.wait(35 * DAY)
    assert coop.ask("members", "role", "directory") is not None
    town.file(FOUNDER, "--as board directory appoint wema")
    coop.wait(2 * DAY + 60)
    town.daemon.directory = LoneKeeper(town.chain.store, town.gateway.service.home, coop.node_key)

    members = [coop.ask("members", "member", number) for number in range(1, 39)]
    uploaded = type_("directory upload")
    assert (uploaded["uploaded"], uploaded["left"]) == (37, [])
    assert [coop.ask("members", "member", number) for number in range(1, 39)] == members
    assert [one["member"] for one in type_("directory search 'cherupai reh'")["items"]] == [2]
    assert type_("directory upload --erase-local")["erased"] == 37
    town.ok(FOUNDER, "--as wema papers show 2 entry.txt")
    assert Path("entry.txt").read_text() == "Rehema Cherupai\n"
