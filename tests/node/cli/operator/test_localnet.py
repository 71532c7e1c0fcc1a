"""How a person says when a local cluster is founded and how far its clocks go, and who may misbehave."""

from pathlib import Path

import pytest
import trio

from node.cli.operator.localnet import format_time, misbehave, parse_time_ms, up
from node.common.clock import SystemClock
from node.common.config import Config
from node.common.errors import OperationError
from node.common.failure import Exit, Failure
from node.devtools.localnet.byzantine import run_byzantine
from node.devtools.localnet.cluster import LocalNet
from tests.protocol.founded import Founded

NOW_MS = 1_767_225_600_000  # 2026-01-01 08:00 in a co-op eight hours east
EAST = 8 * 3_600


@pytest.mark.parametrize(
    ("text", "later_seconds"),
    [
        ("90s", 90),
        ("5m", 300),
        ("12h", 43_200),
        ("30d", 2_592_000),
        ("2w", 1_209_600),
        ("0d", 0),
        ("３０d", 2_592_000),
    ],
)
def test_a_span_of_time_counts_from_now(text: str, later_seconds: int) -> None:
    assert parse_time_ms(text, NOW_MS, EAST) == NOW_MS + later_seconds * 1_000


def test_a_date_is_one_of_the_calendar_of_the_co_op() -> None:
    assert format_time(NOW_MS // 1_000, EAST) == "2026-01-01 08:00"
    for text in ("2026-01-01T08:00", "1.1.2026 8:00", "2026年1月1日8点", "2026-01-01T00:00Z"):
        assert parse_time_ms(text, 0, EAST) == NOW_MS
    assert parse_time_ms("2026-01-01", 0, EAST) == NOW_MS - 8 * 3_600_000


@pytest.mark.parametrize("text", ["", "d", "30", "3x", "-5m", "1.5h", "٣d", "2026-02-30", "1" * 10 + "s"])
def test_what_is_no_time_is_refused(text: str) -> None:
    with pytest.raises(Failure) as refused:
        parse_time_ms(text, NOW_MS, EAST)
    assert refused.value.exit_code is Exit.USAGE


@pytest.mark.parametrize(
    ("text", "why"), [("2001-02-03", "the cluster's time is already"), ("soon", "neither a duration")]
)
def test_a_cluster_is_not_founded_in_the_past(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, text: str, why: str
) -> None:
    monkeypatch.setenv("COOPD_LOCALNET", str(tmp_path / "ln"))
    with pytest.raises(Failure) as refused:
        up(founded=text)
    assert (refused.value.what, refused.value.exit_code) == ("No cluster was created.", Exit.USAGE)
    assert why in refused.value.why and not (tmp_path / "ln").exists()


def test_the_node_of_a_founded_coop_refuses_to_misbehave(tmp_path, monkeypatch):
    """It does so when it is named directly, when a cluster lists it, and in the process that would lie."""
    net = LocalNet.create(tmp_path / "ln", 1, 31_000)
    config = Config(Path(net.node("n1").home))
    config.genesis_path.write_bytes(Founded().genesis.encode())
    for home in (config.home, net.home):
        monkeypatch.setenv("COOPD_LOCALNET", str(home))
        with pytest.raises(OperationError) as refused:
            misbehave("n1", "equivocate")
        assert refused.value.slug == "localnet.not_development"
    with pytest.raises(OperationError) as refused:
        trio.run(run_byzantine, "equivocate", config, SystemClock())
    assert refused.value.slug == "localnet.not_development" and not config.store_path.exists()
