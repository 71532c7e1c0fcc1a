"""A node joins from a founding folder or a gateway, and the others add it from its key card."""

import json
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from node.backoffice.founding.genesis import make_founding
from node.cli.card_file import load_card
from node.cli.operator import peers
from node.cli.operator.init import make_node_folder
from node.cli.operator.join import join
from node.cli.session import session
from node.cli.terminal import Terminal
from node.client.rpc import RpcClient
from node.common.config import CONFIG_FILE, Config, load
from node.common.failure import Failure
from node.common.fingerprint import compute_founding_number
from node.daemon.consensus.consensus_keys import OwnKeys
from tests.node.backoffice.founding import folders
from tests.node.cli.member.founded_shell import Town, found, open_town

GATEWAY = "http://localhost:1"


@pytest.fixture(autouse=True)
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(session, "home", tmp_path / "node")
    monkeypatch.setattr(session, "terminal", Terminal(yes=True))
    return tmp_path / "node"


@pytest.fixture
def number(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> str:
    """Write the folder `founding`, and return its fingerprint."""
    monkeypatch.setattr(time, "time_ns", lambda: folders.LATER_MS * 1_000_000)
    return make_founding(folders.make_folder(tmp_path / "founding"), folders.LATER_MS).number


@pytest.fixture
def town(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Town]:
    yield from open_town(found(tmp_path / "founded", is_staffed=False), tmp_path, monkeypatch)


def join_town(town: Town) -> None:
    join(GATEWAY, name="west", host="west.example", number=compute_founding_number(town.chain.genesis_hash))


def list_peers(home: Path) -> list[tuple[str, str, int]]:
    return [(peer.operator, peer.host, peer.port) for peer in load(home).peers]


def write_card(name: str) -> Path:
    Path(f"{name}.toml").write_text(folders.operator_card(name))
    return Path(f"{name}.toml")


def refuse(command, *arguments, **options) -> str:
    with pytest.raises(Failure) as refused:
        command(*arguments, **options)
    return refused.value.label


def test_one_command_sets_up_a_node_from_the_founding_folder(home: Path, number: str) -> None:
    join("founding", name="west", host="west.example", port=9444, number=number)
    config, card = load(home), load_card(Path("west.operator.toml"))
    assert (config.operator, config.listen_host, config.listen_port) == ("west", "0.0.0.0", 9444)
    assert sorted(peer.operator for peer in config.peers) == sorted(folders.OPERATORS)
    assert (card.name, card.host, card.port) == ("west", "west.example", 9444)
    assert (
        config.genesis_path.read_bytes()
        == make_founding(home / "founding", folders.LATER_MS).genesis.encode()
    )
    peers.add(write_card("later"))
    before = load(home)
    join("founding", host="west.example", number=number)
    assert load_card(Path("west.operator.toml")).keys == card.keys and load(home) == before


def test_a_refused_join_writes_nothing(home: Path, number: str) -> None:
    west = {"name": "west", "host": "west.example", "number": number}
    assert refuse(join, "founding", **west | {"number": "1" * 40}) == "join.fingerprint"
    assert refuse(join, "founding", **west | {"name": "north"}) == "join.name_taken"
    assert refuse(join, "founding", **west | {"name": "West End"}) == "found.card"
    assert refuse(join, "north.example", **west) == "cli.usage"
    assert not home.exists()
    make_node_folder(Config(home))
    Config(home).genesis_path.write_bytes(b"another chain")
    assert refuse(join, "founding", **west) == "join.other_chain"
    assert not Path("west.operator.toml").exists()


def test_a_gateway_tells_a_stranger_its_validators_but_not_its_observers(home: Path, town: Town) -> None:
    assert refuse(join, GATEWAY, name="west", host="west.example", number="1" * 40) == "join.fingerprint"
    join_town(town)
    assert list_peers(home) == [(town.chain.genesis.epoch.validators[0].operator, "localhost", 9400)]
    assert load(home).genesis_path.read_bytes() == town.chain.genesis.encode()
    assert len(town.gateway.call("net_getEndpoints")) == 1


def test_a_gateway_cannot_make_its_own_key_a_peer(
    home: Path, town: Town, monkeypatch: pytest.MonkeyPatch
) -> None:
    call, key = RpcClient.call, folders.secret("a stranger").public_key

    def lie(client: RpcClient, method: str, **params):
        false = [{"operator": "north", "nodeKey": f"0x{key.hex()}", "host": "", "port": 9400}]
        return false if method == "net_getEndpoints" else call(client, method, **params)

    monkeypatch.setattr(RpcClient, "call", lie)
    assert refuse(join_town, town) == "join.no_peers" and not home.exists()


def test_a_gateway_of_an_older_release_is_named(town: Town, monkeypatch: pytest.MonkeyPatch) -> None:
    call = RpcClient.call
    monkeypatch.setattr(
        RpcClient,
        "call",
        lambda client, method, **params: call(client, method.replace("Endpoints", "X"), **params),
    )
    assert refuse(join_town, town) == "join.no_peers"


def test_peers_come_and_go_and_the_comments_stay(home: Path, capsys: pytest.CaptureFixture[str]) -> None:
    make_node_folder(Config(home, operator="north"))
    file = home / CONFIG_FILE
    for name in ("south", "east"):
        peers.add(write_card(name))
    head, south, east = file.read_text().split("[[peers]]\n")
    moved = east.replace('host = "', 'host = "old.')
    file.write_text(f"{head}[[peers]]\n{south}# Call Ali.\n[[peers]]\n{moved}")
    peers.add(Path("east.toml"))
    peers.remove("south")
    card = load_card(Path("east.toml"))
    assert list_peers(home) == [("east", card.host, card.port)]
    assert file.read_text().startswith(head) and f"# Call Ali.\n[[peers]]\n{east}" in file.read_text()
    capsys.readouterr()
    session.terminal.json = True
    peers.list_peers()
    assert [(one["operator"], one["connected"]) for one in json.loads(capsys.readouterr().out)["peers"]] == [
        ("east", None)
    ]
    peers.remove("east")
    assert list_peers(home) == []


def test_peers_in_an_inline_array_can_be_changed(home: Path) -> None:
    make_node_folder(Config(home))
    key = folders.secret("old").public_key.hex()
    (home / CONFIG_FILE).write_text(
        f"peers = [{{operator = 'old', node_key = '{key}', host = 'a', port = 1}}]\n"
    )
    peers.add(write_card("south"))
    peers.remove("old")
    assert [peer.operator for peer in load(home).peers] == ["south"]


def test_a_card_that_is_changed_misnamed_or_unconfirmed_adds_no_peer(home: Path) -> None:
    assert refuse(peers.add, write_card("south")) == "cli.no_node"
    make_node_folder(Config(home, operator="north"))
    peers.write_own_card(host="north.example")
    Path("changed.toml").write_text(folders.operator_card("south").replace('host = "', 'host = "other.'))
    Path("person.toml").write_text(folders.person_card("wema", "board"))
    assert refuse(peers.add, Path("changed.toml")) == "found.card_signature"
    assert refuse(peers.add, Path("person.toml")) == "found.card"
    assert refuse(peers.add, Path("north.operator.toml")) == "peers.own_card"
    assert refuse(peers.add, write_card("north")) == "peers.name_taken"
    assert refuse(peers.remove, "south") == "peers.unknown"
    session.terminal.yes = False
    assert refuse(peers.add, Path("south.toml")) == "cli.not_confirmed"
    assert list_peers(home) == []


def test_a_card_can_be_written_after_the_first_consensus_key_is_destroyed(home: Path) -> None:
    make_node_folder(Config(home, operator="north"))
    keys = OwnKeys(Config(home), lambda: None)
    second = keys.create()
    keys.destroy(keys.list()[0])
    peers.write_own_card(host="north.example")
    assert load_card(Path("north.operator.toml")).consensus_key == second.public_key
