"""A chain of plugins of version 1 of the interface, recorded by commit 798e143, replays to the byte for ever.

The archive has the chain, the script that recorded it, and the sources of its four plugins: the sample in two
versions, prototypes of campaigns and cover with the numbers that modules have now, and one that uses the
rest of the interface. It is never recorded again.
"""

import json
import sys
import tarfile
from pathlib import Path

import pytest

from node.common.plugins.loading import find_project, load
from protocol import codec
from protocol.builtins import REGISTRY
from protocol.chain.genesis import decode_genesis
from protocol.chain.transaction import decode_signed
from protocol.merkle.tree import StateTree
from protocol.transition import (
    BlockContext,
    answer_query,
    apply_genesis,
    execute_block,
    list_missing_versions,
    rules_of,
)
from protocol.vm.view import MemoryState


@pytest.fixture
def recorded(tmp_path, monkeypatch):
    with tarfile.open(Path(__file__).with_name("v1_chain.tar.xz")) as archive:
        archive.extraction_filter = getattr(tarfile, "data_filter", None)  # Python 3.11.2 has no filters.
        archive.extractall(tmp_path)
    for name, value in (("newer", REGISTRY.newer), ("_at", {}), ("_fingerprints", {})):
        monkeypatch.setattr(REGISTRY, name, value)
    for folder in sorted((tmp_path / "plugins").iterdir()):
        monkeypatch.syspath_prepend(folder)
        REGISTRY.install(load(find_project(folder)))
    yield json.loads((tmp_path / "chain.json").read_text())
    for name in [name for name in sys.modules if name.startswith("coop_")]:
        del sys.modules[name]


def test_every_receipt_root_and_answer_is_as_it_was(recorded):
    genesis, state = decode_genesis(bytes.fromhex(recorded["genesis"])), MemoryState()
    rules, tree, proposer = rules_of(genesis), StateTree(genesis.tree_bits), genesis.epoch.validators[0]

    def keep(done):
        state.apply(done.writes)
        tree.commit(tree.preview(dict(done.writes)))

    keep(apply_genesis(genesis))
    for height, block in enumerate(recorded["blocks"], 1):
        parent, time_ms = bytes.fromhex(block["parent"]), block["time_ms"]
        context = BlockContext(height, time_ms, parent, genesis.epoch, proposer.consensus_key)
        signed = [decode_signed(bytes.fromhex(raw), rules.genesis_hash) for raw in block["transactions"]]
        done = execute_block(state, rules, context, tuple(signed), ())
        keep(done)
        assert [raw.hex() for raw in (*done.job_receipt_bytes, *done.receipt_bytes)] == block["receipts"], (
            height
        )
        assert [(row.account + row.raw).hex() for row in done.journal] == block["journal"], height
        assert tree.root.hex() == block["root"], height
        assert list_missing_versions(state) == (), "fingerprints are those that were decided"
        for contract, query, arguments, answer in block["queries"]:
            given = codec.decode_own(bytes.fromhex(arguments))
            found = answer_query(state, time_ms // 1_000, contract, query, given, None)
            assert codec.encode(found).hex() == answer, (height, query)
    assert height == 578
