"""Joining, cash, the treasury, a plugin and private memos, typed on a cluster of real nodes."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from node.devtools.localnet.cluster import LocalNet
from tests.cluster.real_cluster import assert_same_chain, assert_sound
from tests.cluster.transcript import FOUNDED, HOME, ROOT, TRANSCRIPTS, make_programs, run_village, walk

pytestmark = pytest.mark.cluster

PAGES: tuple[tuple[Path, dict[str, str]], ...] = (
    (TRANSCRIPTS / "village.txt", {}),
    (
        TRANSCRIPTS / "plugin.txt",
        {"COOP_PLUGINS": "coop-rosca==2.0.0", "PYTHONPATH": f"{HOME}/plugins"},
    ),
)
"""In this order, on one cluster; each with what it puts into the environment."""


@pytest.fixture
def village(tmp_path: Path) -> Iterator[LocalNet]:
    yield from run_village(tmp_path / "ln", *FOUNDED)


def test_the_transcript_shows_what_happens(village: LocalNet, tmp_path: Path) -> None:
    folder, programs = tmp_path / "here", make_programs(tmp_path / "bin")
    folder.mkdir()
    (folder / "tests").symlink_to(ROOT / "tests")
    for page, settings in PAGES:
        settings = {name: value.replace(HOME, str(village.home)) for name, value in settings.items()}
        walk(page, village.home, folder, programs, settings)
    assert_same_chain(village, {})
    village.stop()
    assert_sound(village)
