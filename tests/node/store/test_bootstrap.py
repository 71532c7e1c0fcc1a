"""How a node comes by its store."""

from pathlib import Path
from typing import Any

import pytest

from node.common.config import Config
from node.store import bootstrap
from node.store.bootstrap import open_store
from tests.node.store.chain_maker import GENESIS


@pytest.mark.parametrize(("kind", "is_told"), [("ext4", False), ("nfs4", True), ("", False)])
def test_a_disk_of_another_machine_is_told_of(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, logged: list[Any], kind: str, is_told: bool
) -> None:
    (tmp_path / "genesis.bin").write_bytes(GENESIS.encode())
    monkeypatch.setattr(bootstrap, "find_file_system", lambda path: kind)
    open_store(Config(tmp_path)).close()
    assert [one["file_system"] for one in logged if one["event"] == "store.remote"] == [kind] * is_told
