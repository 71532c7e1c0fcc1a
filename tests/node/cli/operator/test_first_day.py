"""What the operator of a new node reads: its status, and why it does not start yet."""

import asyncio
from pathlib import Path
from types import SimpleNamespace

import pytest

from node.backoffice.risk.limits import YOUNG_DAYS
from node.cli.operator import status
from node.cli.session import session
from node.cli.terminal import Terminal
from node.client.rpc import RpcClient
from node.common.errors import OperationError
from node.gateway.metrics_page import _collect_indicators
from node.store.bootstrap import load_genesis
from tests.node.cli.member.founded_shell import Town
from tests.protocol.founded import DAY


@pytest.fixture(autouse=True)
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(session, "home", tmp_path)
    monkeypatch.setattr(session, "terminal", Terminal())


def test_a_node_without_a_chain_advises_founding_a_co_op(tmp_path: Path) -> None:
    with pytest.raises(OperationError) as refused:
        load_genesis(tmp_path / "genesis.bin")
    assert "coopd found" in refused.value.do and "localnet" not in refused.value.do


def test_each_warning_has_a_line_of_its_own() -> None:
    numbers = (
        "height",
        "target_height",
        "view",
        "epoch",
        "peers",
        "peers_known",
        "mempool_txs",
        "last_commit_ms",
    )
    node = SimpleNamespace(
        **dict.fromkeys(numbers, 0),
        operator="north",
        role="leader",
        leader="north",
        protocol="raft",
        warnings=("no backup", "no quorum"),
    )
    assert status.status_text(node).splitlines()[2:] == ["warnings: no backup", "          no quorum"]


def test_operators_hear_of_breached_limits_only_once_the_co_op_has_had_time(new_town: Town) -> None:
    def count_reports() -> tuple[int, int, int]:
        """Return the number of breaches, of lines about them in `coopd status`, and of alerting samples."""
        watch = RpcClient("http://localhost:1", "token").call("watch_get")
        _, crossed = _collect_indicators(asyncio.run(new_town.gateway.service.report_worker.look()))
        return len(watch["alarms"]), len(status._format_alarms(watch)), len(crossed.samples)

    new_town.coop.wait((YOUNG_DAYS - 2) * DAY)
    breaches, *reported = count_reports()
    assert breaches > 0 and reported == [0, 0]
    new_town.coop.wait(2 * DAY)
    assert count_reports() == (breaches,) * 3
