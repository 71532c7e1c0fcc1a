"""Three machines found a chain with cards and a number; it begins when a quorum of them is there."""

import json
import shutil
from contextlib import ExitStack
from pathlib import Path

import pytest

from tests.cluster.real_cluster import coop, coopd, own_port, wait_until
from tests.cluster.test_found_alone import read_status, running

pytestmark = pytest.mark.cluster

OPERATORS = ("north", "market", "school")
CO_OP = ("--kind", "mutual", "--name", "Lakeside", "--currency", "KES", "--zone", "Africa/Nairobi", "--yes")


def has_blocks(home: Path) -> bool:
    status = read_status(home)
    return status is not None and status.height >= 1


def test_three_machines_found_a_chain_and_begin_with_a_quorum(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delenv("COOPD_HOME", raising=False)
    secretary, base = tmp_path / "secretary", own_port()
    named = [word for name in OPERATORS for word in ("--operators", name)]
    coopd(
        "found", "new", str(secretary), *CO_OP, *named, "--board", "wema", "--board", "omari", home=tmp_path
    )
    cards = ("--out", str(secretary / "cards"))
    for at, name in enumerate(OPERATORS, 1):
        monkeypatch.setenv("COOPD_GATEWAY_PORT", str(base + 50 + at))
        coopd("init", "--name", name, home=tmp_path / name)
        coopd("found", "card", "--host", "127.0.0.1", "--port", str(base + at), *cards, home=tmp_path / name)
    monkeypatch.delenv("COOPD_GATEWAY_PORT")
    for name in ("wema", "omari"):
        coop("key", "new", name, "--plain", home=tmp_path / name)
        coop("found", "card", *cards, home=tmp_path / name)
    number = json.loads(coopd("found", "make", str(secretary), "--json", home=tmp_path).stdout)["number"]

    for name in OPERATORS:
        copy = str(shutil.copytree(secretary, tmp_path / f"sent to {name}"))
        refused = coopd("found", "accept", copy, "--number", number[::-1], home=tmp_path / name, check=False)
        assert refused.returncode == 1 and not (tmp_path / name / "genesis.bin").exists()
        coopd("found", "accept", copy, "--number", number, home=tmp_path / name)
    copy = str(shutil.copytree(secretary, tmp_path / "sent to wema"))
    assert "You are board member wema" in coop("found", "check", copy, home=tmp_path / "wema").stdout
    coop("found", "accept", copy, "--number", number, home=tmp_path / "wema")

    with ExitStack() as nodes:
        nodes.enter_context(running(tmp_path / "north", is_alone=False))
        shown = coopd("status", home=tmp_path / "north").stdout
        assert "waiting for market (not seen yet)" in shown and "waiting for school (not seen yet)" in shown
        nodes.enter_context(running(tmp_path / "market"))
        wait_until(lambda: has_blocks(tmp_path / "north"), "block 1 with a quorum")
        url = f"http://127.0.0.1:{base + 51}"
        assert "lakeside-1" in coop("connect", url, home=tmp_path / "wema").stdout
