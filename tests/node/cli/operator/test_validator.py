"""A validator says that it is ready only when it has caught up."""

from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from node.cli.operator import validator
from node.cli.operator.validator import validator_ready
from node.cli.terminal import render_failure
from node.common.config import Config
from node.common.errors import OperationError
from node.common.failure import Failure
from node.daemon.admin.readiness import LAG_BLOCKS_MAX, LocalNode, report_ready


@pytest.mark.parametrize("behind", [LAG_BLOCKS_MAX, LAG_BLOCKS_MAX + 1])
def test_who_lags_by_more_blocks_is_not_ready(behind: int, tmp_path: Path) -> None:
    client: Any = SimpleNamespace(call=lambda _: {"height": 100, "targetHeight": 100 + behind})
    with pytest.raises((Failure, OperationError)) as refused:
        report_ready(LocalNode(Config(tmp_path), client, lambda: None))
    lags = isinstance(refused.value, Failure) and refused.value.label == "registry.not_synced"
    assert lags is (behind > LAG_BLOCKS_MAX), "else it goes on, and has no key here"


def test_one_node_that_is_down_keeps_no_other_from_saying_it(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    def say(config: Any) -> dict[str, Any]:
        if config.operator == "n2":
            raise Failure("The node is not ready.", "no connection.", "wait", "E-32001 node.not_ready")
        return {"operator": config.operator, "height": 7}

    nodes = [SimpleNamespace(operator=name) for name in ("n1", "n2", "n3")]
    monkeypatch.setattr(validator, "find_place", lambda: SimpleNamespace(configs=nodes))
    monkeypatch.setattr(validator, "open_node", lambda config: config)
    monkeypatch.setattr(validator, "report_ready", say)
    with pytest.raises(Failure) as refused:
        validator_ready()
    assert capsys.readouterr().out == "n1 is ready as of block 7\nn3 is ready as of block 7\n"
    told = render_failure(refused.value, "en")
    assert told.startswith("Not ready: n2.\n") and "nothing was changed" not in told

    with pytest.raises(Failure) as refused:
        validator_ready(node=("n2",))
    assert "nothing was changed" in render_failure(refused.value, "en")
