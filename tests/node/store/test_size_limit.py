"""The setting `database_limit_gib` reaches the node and its gateway."""

from contextlib import closing

import pytest

from node.common.config import DATABASE_LIMIT_GIB_MAX, load
from node.common.errors import OperationError
from node.gateway.app import wait_for_store
from node.store.bootstrap import open_store
from tests.protocol.ledger_world import genesis


def test_node_and_gateway_reserve_the_limit_of_the_settings(tmp_path):
    (tmp_path / "coopd.toml").write_text("database_limit_gib = 200\n")
    config = load(tmp_path, environ={})
    config.genesis_path.write_bytes(genesis().encode())
    for open_ in (open_store, wait_for_store):
        with closing(open_(config)) as store:
            assert store.environment.map_bytes() == 200 << 30


def test_the_limit_has_bounds(tmp_path):
    for allowed, refused in ((1, 0), (DATABASE_LIMIT_GIB_MAX, DATABASE_LIMIT_GIB_MAX + 1)):
        assert load(tmp_path, {"database_limit_gib": allowed}, {}).database_limit_bytes == allowed << 30
        with pytest.raises(OperationError) as caught:
            load(tmp_path, {"database_limit_gib": refused}, {})
        assert caught.value.slug == "config.bad_value"
