"""`coop` beside a node of the same user takes its token, and no other one."""

import asyncio
import time
from pathlib import Path

import pytest

from node.cli.member.connection import connect
from node.cli.member.member_session import Session
from node.client.local_token import find_own_token
from node.client.profile import Connection, Profile
from node.common.errors import OperationError
from node.common.failure import Failure
from node.devtools.localnet.demo_genesis import demo_address
from protocol.addresses import HRP_TEST, format_address
from tests.node.gateway.conftest import open_gateway
from tests.node.gateway.test_live import live
from tests.node.small_chain import SmallChain

URL = "http://127.0.0.1:9700"


@pytest.fixture
def own(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The folder of this user's node; its chain is pinned in the file `pinned` beside it."""
    home = tmp_path / "node"
    home.mkdir()
    (home / "coopd.toml").write_text("gateway_port = 9700")
    (home / "genesis.bin").write_text("one")
    (home / "gateway.token").write_text("token\n")
    (tmp_path / "pinned").write_text("one")
    monkeypatch.setenv("COOPD_HOME", str(home))
    return home


@pytest.mark.parametrize(
    ("url", "found"),
    [
        (URL, "token"),
        ("localhost:9700", "token"),
        ("http://127.0.0.1:9701", None),
        ("https://coop.example:9700", None),
        ("http://127.0.0.1:99999", None),
        ("http://[", None),
    ],
)
def test_the_token_is_for_the_gateway_of_this_node_alone(own: Path, url: str, found: str | None) -> None:
    assert find_own_token(url, own.parent / "pinned") == found


@pytest.mark.parametrize(
    ("file", "text"),
    [
        ("genesis.bin", "two"),
        ("genesis.bin", None),
        ("gateway.token", None),
        ("coopd.toml", "gateway_port = 1 2"),
    ],
)
def test_there_is_none_of_another_chain_or_without_a_file(own: Path, file: str, text: str | None) -> None:
    (own / file).write_text(text) if text else (own / file).unlink()
    assert find_own_token(URL, own.parent / "pinned") is None


def test_the_node_around_the_folder_of_coop_is_found_without_being_named(
    own: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("COOPD_HOME", str(own.parent / "other"))
    assert find_own_token(URL, own.parent / "pinned") is None
    (own / "coop").mkdir()
    (own / "coop" / "genesis.bin").write_text("one")
    assert find_own_token(URL, own / "coop" / "genesis.bin") == "token"


def test_an_operator_reads_on_his_machine_what_members_may_not(own: Path, tmp_path: Path) -> None:
    chain = SmallChain(tmp_path / "store", int(time.time() * 1_000) - 60_000)
    chain.commit(chain.pay("ada", "bo", 2_500))
    opened = open_gateway(chain, trusts_machine=False)

    async def use(host: str, port: int) -> None:
        (own / "coopd.toml").write_text(f"gateway_port = {port}")
        (own / "genesis.bin").write_bytes(chain.genesis.encode())
        session = Session()
        session.home = Profile(tmp_path / "coop")
        session.home.pin(Connection(f"http://{host}"), chain.genesis)
        bo = format_address(demo_address("bo"), HRP_TEST)
        answer = await asyncio.to_thread(session.client().call, "assets_balance", address=bo, asset=1)
        assert answer["height"] == 1

    live(next(opened), use)
    next(opened, None)


def test_a_token_file_that_cannot_be_used_is_said(own: Path, tmp_path: Path) -> None:
    (tmp_path / "empty").write_bytes(b"\xef\xbb\xbf\r\n")
    with pytest.raises(Failure, match="no token in that file"):
        connect("http://127.0.0.1:1", token_file=tmp_path / "empty")
    with pytest.raises(OperationError, match="read the token"):
        connect("http://127.0.0.1:1", token_file=tmp_path / "missing")
