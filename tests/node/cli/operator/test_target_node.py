"""What an operator is told before the council's keys sign, and when his node does not run."""

from pathlib import Path

import pytest

from node.cli.operator.board_signing import load_council
from node.cli.operator.target_node import default_localnet_home, find_place
from node.cli.operator.year_report import report
from node.cli.session import session
from node.common.config import find_home, load
from node.common.errors import OperationError
from node.common.failure import Exit, Failure
from node.devtools.localnet.cluster import LocalNet
from node.store.bootstrap import open_store


@pytest.fixture
def net(tmp_path: Path) -> LocalNet:
    return LocalNet.create(tmp_path / "ln", nodes=1, base_port=29_500)


def test_whoever_signs_as_the_council_sees_whose_keys_and_where(
    net: LocalNet, capsys: pytest.CaptureFixture[str]
) -> None:
    council = load_council(net.board_home)
    said = capsys.readouterr().err
    assert str(net.board_home / "keys") in said and all(name in said for name in council.names)


def test_an_operator_whose_node_is_silent_is_told_to_start_it(
    net: LocalNet, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(session, "home", Path(net.state.nodes[0].home))
    with pytest.raises(Failure) as refused:
        find_place().client()
    assert refused.value.exit_code is Exit.UNREACHABLE and refused.value.do.startswith(
        "start the node: coopd run"
    )


def test_the_demo_and_a_later_node_both_follow_xdg_data_home(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name in ("COOPD_HOME", "COOPD_LOCALNET"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setenv("HOME", str(tmp_path / "home"))
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path / "data"))
    default_localnet_home().mkdir(parents=True)
    assert default_localnet_home().parent == find_home("coopd") == tmp_path / "data/coopd"


def test_the_annual_report_is_read_from_the_local_cluster(
    net: LocalNet, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    open_store(load(Path(net.state.nodes[0].home), environ={})).close()
    monkeypatch.setattr(session, "home", None)
    monkeypatch.setenv("COOPD_HOME", str(tmp_path / "no-node"))
    monkeypatch.setenv("COOPD_LOCALNET", str(net.home))
    with pytest.raises(OperationError) as refused:
        report("2046", out=tmp_path / "report.html")
    assert refused.value.slug == "report.no_year"
