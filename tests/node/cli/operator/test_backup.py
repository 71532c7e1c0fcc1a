"""`coopd backup` by its commands: from the backup of a node to another node that is made of it."""

import json
import os
import time
from pathlib import Path
from typing import Any

import pytest

from node.cli.operator import backup
from node.cli.operator.check_machine import check_gateway
from node.cli.operator.finding import Level
from node.cli.operator.target_node import find_place
from node.cli.session import session
from node.cli.terminal import Terminal
from node.client.board import read_council
from node.common.config import CONSENSUS_KEY, NODE_KEY, Config
from node.common.errors import OperationError
from node.common.failure import Failure
from node.devtools.localnet.demo_genesis import demo_phrase
from node.store.backup.last_backup import load_last_backup
from node.store.previous_database import former_path
from node.store.store import Store
from node.wallet.keyring import Keyring
from tests.node.cli.member.member_shell import type_command
from tests.node.small_chain import SmallChain


class Operator:
    """Types commands for the node of a folder."""

    def __init__(self, capsys: pytest.CaptureFixture[str]) -> None:
        self._capsys = capsys

    def ask(self, home: Path, command: Any, *arguments: Any, **options: Any) -> Any:
        session.home = home
        command(*arguments, **options)
        return json.loads(self._capsys.readouterr().out)


@pytest.fixture
def operator(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Operator:
    monkeypatch.setattr(session, "home", None)
    monkeypatch.setattr(session, "terminal", Terminal(json=True, yes=True))
    monkeypatch.setattr(os, "nice", lambda more: more)
    return Operator(capsys)


@pytest.fixture
def home(tmp_path: Path) -> Path:
    return make_node(tmp_path / "node", 5)


def list_missing(made: dict[str, Any]) -> list[str]:
    return [omission["kind"] for omission in made["missing"]]


def make_node(home: Path, blocks: int) -> Path:
    chain = SmallChain(home / "store", int(time.time() * 1_000) - 60_000)
    for number in range(blocks):
        chain.commit(chain.pay("ada", "bo", 1, f"{number}"))
    chain.store.close()
    (home / "genesis.bin").write_bytes(chain.genesis.encode())
    (home / "coopd.toml").write_text('operator = "ann"\n')
    for name in (NODE_KEY, CONSENSUS_KEY):
        Keyring(home / "keys").create(name, None)
    return home


def test_a_node_is_made_of_the_backup_of_another(operator: Operator, home: Path, tmp_path: Path) -> None:
    folder, new, secret = tmp_path / "backup", tmp_path / "new", tmp_path / "secret"
    secret.write_text("correct horse\n")
    assert load_last_backup(Config(home)) is None
    made = operator.ask(home, backup.run, folder)
    assert list_missing(made) == ["recovery_key", "keys"]
    assert made == {"first": 1, "last": 5, "added": 5, "folder": str(folder), "missing": made["missing"]}
    last = load_last_backup(Config(home))
    assert last is not None and (last.height, last.place) == (5, str(folder))
    assert {path.name for path in folder.iterdir()} == {
        "genesis.bin",
        "coopd.toml",
        "blocks-000000000001-000000000005.gz",
    }
    for books in (False, True):
        checked = operator.ask(home, backup.verify, folder, books=books)
        assert (checked["first"], checked["last"], checked["books"]) == (1, 5, books)

    with pytest.raises(Failure) as caught:
        operator.ask(new, backup.restore, folder)
    assert caught.value.label == "backup.keys" and not (new / "store").exists()
    assert operator.ask(home, backup.run, folder, keys_passphrase=secret)["added"] == 0
    assert operator.ask(new, backup.restore, folder, keys_passphrase=secret)["height"] == 5
    assert (new / "coopd.toml").read_text() == 'operator = "ann"\n'
    assert not (new / "sign_state").exists() and (new / "gateway.token").exists()
    assert [finding.level for finding in check_gateway(Config(new))] == [Level.FINE]
    (new / "gateway.token").unlink()
    assert [finding.do for finding in check_gateway(Config(new))] == ["create one: coopd keys token"]
    for name in (NODE_KEY, CONSENSUS_KEY):
        assert Keyring(new / "keys").entry(name) == Keyring(home / "keys").entry(name)


def test_a_node_alone_gets_its_damaged_books_back(operator: Operator, home: Path, tmp_path: Path) -> None:
    operator.ask(home, backup.run, tmp_path / "backup")
    (home / "store" / "data.mdb").write_bytes(b"nothing of the sort" * 1_000)
    assert operator.ask(home, backup.restore, tmp_path / "backup")["height"] == 5
    store = Store.open(home / "store")
    assert store.head().height == 5
    store.close()
    assert (former_path(home / "store") / "data.mdb").read_bytes().startswith(b"nothing")


def test_a_recovered_board_key_is_found_without_internal_control(
    operator: Operator, home: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Such a chain does not list its directors, so the wallet must say which key is the board's."""
    monkeypatch.setenv("COOP_HOME", str(tmp_path / "wallet"))
    phrase = demo_phrase("ada").reveal().encode()
    for words in (["ada"], ["board", "--board"]):
        assert type_command(["key", "recover", *words, "--plain"], phrase).code == 0
    session.home = home
    board = read_council(find_place().board)
    assert board.is_complete and board.names == ("board",)


def test_a_backup_with_a_gap_or_of_others_is_refused(operator: Operator, home: Path, tmp_path: Path) -> None:
    folder = tmp_path / "backup"
    with pytest.raises(OperationError) as missing:
        operator.ask(home, backup.verify, folder)
    assert missing.value.slug == "backup.missing"
    operator.ask(home, backup.run, folder)
    (folder / "blocks-000000000001-000000000005.gz").rename(folder / "blocks-000000000002-000000000006.gz")
    with pytest.raises(Failure) as gap:
        operator.ask(home, backup.verify, folder)
    assert gap.value.label == "backup.damaged"
    other = make_node(tmp_path / "other", 1)
    with pytest.raises(Failure) as others:
        operator.ask(other, backup.restore, folder)
    assert others.value.label == "backup.other"
