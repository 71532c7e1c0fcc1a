"""Years of savings and loans, typed on a cluster of real nodes; beancount then finds the books in balance."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from node.devtools.localnet.cluster import LocalNet
from tests.cluster.real_cluster import assert_same_chain, assert_sound
from tests.cluster.transcript import FOUNDED, TRANSCRIPTS, make_programs, run_village, walk

pytestmark = pytest.mark.cluster

PAGES = (TRANSCRIPTS / "savings.txt", TRANSCRIPTS / "loans.txt")
"""In this order, on one cluster."""


@pytest.fixture
def village(tmp_path: Path) -> Iterator[LocalNet]:
    yield from run_village(tmp_path / "ln", *FOUNDED, "--form", "1")


def test_the_bank_does_what_its_transcripts_show(village: LocalNet, tmp_path: Path) -> None:
    folder, programs = tmp_path / "here", make_programs(tmp_path / "bin")
    folder.mkdir()
    for page in PAGES:
        walk(page, village.home, folder, programs)
    assert_same_chain(village, {})
    village.stop()
    assert_sound(village)
    loader = pytest.importorskip("beancount.loader")
    entries, errors, _ = loader.load_file(str(folder / "books.beancount"))
    assert [error.message for error in errors] == []
    assert sum(type(entry).__name__ == "Transaction" for entry in entries) > 500
