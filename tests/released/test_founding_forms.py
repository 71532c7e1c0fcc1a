"""A released founding form is frozen: the same `founding.toml` and key cards give the same genesis."""

import pytest

from node.backoffice.founding.genesis import make_founding
from protocol.chain.genesis import decode_genesis
from tests.cluster.real_cluster import own_port
from tests.protocol.founded import Founded
from tests.released.stored_books import DAILY_WORK, MOVED_IN, UPGRADED, name_of, unpack

FORMS = {MOVED_IN: 1, UPGRADED: 1, DAILY_WORK: 2}
GENESIS_HASHES = {
    (1, "village"): "94ef9c636c30678d7893eb3b23e12cd5",
    (1, "sacco"): "8cb3b31a8536d98cbfc46b59b898736b",
    (1, "credit-union"): "046fdb8923293e5a74f6e1ccd45dd3fd",
    (1, "mutual"): "2a6a2dd00a21e7be72d1b545e9f910e1",
    (1, "producers"): "dcb13ddab82c8c9dbfe94529005140a2",
    (2, "village"): "0bcd079ca514f692e05d66709647644f",
    (2, "sacco"): "1bf117d0481ef210b2eba687d25ee55f",
    (2, "credit-union"): "e0081140cc31aa982afa944b7e83849a",
    (2, "mutual"): "a3353f1f14f08febdc43df3742c67e48",
    (2, "producers"): "d93f60827438cc3f7de029802d4446f1",
}
"""The beginning of the hash that 5fc1b821 gives the co-op of `Founded`, by form and kind."""


@pytest.mark.parametrize("archive", FORMS, ids=name_of)
def test_a_stored_founding_file_gives_the_same_genesis(archive, tmp_path):
    unpack(archive, tmp_path / "stored", own_port())
    node = tmp_path / "stored" / "node"
    stored = (node / "genesis.bin").read_bytes()
    founding = make_founding(node / "founding", decode_genesis(stored).time_ms)
    assert founding.plan.form == FORMS[archive]
    assert founding.genesis.encode() == stored


@pytest.mark.parametrize(("form", "kind"), GENESIS_HASHES)
def test_the_templates_of_each_kind_give_the_same_genesis(form, kind):
    genesis = Founded(kind, members=5, form=form).genesis
    assert genesis.compute_hash().hex().startswith(GENESIS_HASHES[form, kind])
