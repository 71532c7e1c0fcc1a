"""The council decides with its keys in different places: who has one proposes, the others approve."""

import json
from pathlib import Path

import pytest

from node.common.failure import Exit
from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.demo_coop import BOARD, BOARD_THRESHOLD
from tests.cluster.real_cluster import coop, coopd

pytestmark = pytest.mark.cluster


def test_one_key_proposes_and_the_others_approve_elsewhere(net: LocalNet) -> None:
    for name in BOARD[1:]:
        (Path(net.board_home) / "keys" / f"{name}.json").unlink()
    proposed = coopd("params", "set", "ready_blocks", "4000", "--yes", "--json", home=net.home, check=False)
    assert proposed.returncode == Exit.MORE_SIGNATURES, proposed.stderr
    answer = json.loads(proposed.stdout.splitlines()[-1])
    assert answer["approvalsMissing"] == BOARD_THRESHOLD - 1

    def read_value() -> int:
        rows = json.loads(coopd("params", "ls", "--json", home=net.home).stdout)
        row = next(row for row in rows if row["name"] == "ready_blocks")
        return row["value"] if row["next"] is None else row["next"]["value"]

    before = read_value()
    for name in BOARD[1:BOARD_THRESHOLD]:
        assert read_value() == before != 4_000
        coop("--as", name, "--yes", "approvals", "approve", str(answer["request"]), home=net.member_home)
    assert read_value() == 4_000
