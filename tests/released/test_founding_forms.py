"""A released founding form is frozen: the same `founding.toml` and key cards give the same genesis."""

import pytest

from node.backoffice.founding.genesis import make_founding
from protocol.chain.genesis import decode_genesis
from tests.cluster.real_cluster import own_port
from tests.released.stored_books import DAILY_WORK, MOVED_IN, UPGRADED, name_of, unpack

FORMS = {MOVED_IN: 1, UPGRADED: 1, DAILY_WORK: 2}


@pytest.mark.parametrize("archive", FORMS, ids=name_of)
def test_a_stored_founding_file_gives_the_same_genesis(archive, tmp_path):
    unpack(archive, tmp_path / "stored", own_port())
    node = tmp_path / "stored" / "node"
    stored = (node / "genesis.bin").read_bytes()
    founding = make_founding(node / "founding", decode_genesis(stored).time_ms)
    assert founding.plan.form == FORMS[archive]
    assert founding.genesis.encode() == stored
