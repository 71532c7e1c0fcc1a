"""The guide to the surplus, typed as it stands on three nodes: from the founding to the paid refund."""

import os
import re
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from node.cli.operator.target_node import client_of
from node.common.config import load
from node.devtools.localnet.cluster import LocalNet
from protocol.contracts.surplus.records import PlanState
from tests.cluster.real_cluster import wait_until
from tests.cluster.transcript import (
    ROOT,
    check_page,
    copy_blocks,
    make_programs,
    read_blocks,
    read_steps,
    run_step,
    run_village,
)

GUIDE = ROOT / "docs" / "year" / "surplus.md"


@pytest.fixture
def village(tmp_path: Path) -> Iterator[LocalNet]:
    (options,) = re.findall(r"`coopd localnet up ([^`]*)`", GUIDE.read_text(encoding="utf-8"))
    yield from run_village(tmp_path / "ln", *options.split(), "--form", "1")


def read_plan(text: str) -> str:
    (plan,) = re.findall(r"^```toml\n(.*?)^```", text, re.DOTALL | re.MULTILINE)
    return plan


def is_settled(village: LocalNet) -> bool:
    """Return whether each node knows that all have confirmed, and that no part waits."""
    for node in village.state.nodes:
        with closing(client_of(load(Path(node.home), environ={}))) as client:
            plan, said = (
                client.call(f"surplus_{name}", plan=1)["value"] for name in ("plan", "confirmations")
            )
        if len(said) < len(village.state.nodes) or plan["state"] == PlanState.DECLARED:
            return False
    return True


@pytest.mark.cluster
def test_the_guide_shows_what_its_commands_show(village: LocalNet, tmp_path: Path) -> None:
    text, programs, shown = GUIDE.read_text(encoding="utf-8"), make_programs(tmp_path / "bin"), {}
    (tmp_path / "plan.toml").write_text(read_plan(text))
    for step in read_steps(text):
        if step.command.startswith("coop --as ada surplus"):
            wait_until(lambda: is_settled(village), "the nodes, which a reader gives some seconds")
        shown[step.line] = run_step(step, village.home, tmp_path, programs)
    assert "Paid on" in shown[max(shown)]
    check_page(GUIDE, shown)


def test_the_translation_has_the_same_plan_and_commands() -> None:
    english, translation = GUIDE.read_text(encoding="utf-8"), GUIDE.with_suffix(".zh.md")
    if os.environ.get("WRITE_TRANSCRIPTS"):
        translation.write_text(
            copy_blocks(english, translation.read_text(encoding="utf-8")), encoding="utf-8"
        )
    chinese = translation.read_text(encoding="utf-8")
    assert (read_plan(english), read_blocks(english)) == (read_plan(chinese), read_blocks(chinese))
