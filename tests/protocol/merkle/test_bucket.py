"""Buckets split and join while a chain runs, with the roots of the hash rule."""

import hashlib
import random

from protocol.merkle import proof
from protocol.merkle.proof import PAGE_BYTES_MAX, PAGE_ENTRIES_MAX, verify_state
from protocol.merkle.tree import StateTree
from tests.protocol.merkle.test_tree import apply, keys_below, reference_root, update


def test_a_bucket_splits_twice_and_joins_again():
    crowd = list(dict.fromkeys(keys_below("7a", PAGE_ENTRIES_MAX + 30) + keys_below("7", 60)))
    draw, tree, state, depths = random.Random(1), StateTree(4), {}, []
    for value in (b"new", b"changed", None):
        draw.shuffle(crowd)
        for at in range(0, len(crowd), 9):
            batch = dict.fromkeys(crowd[at : at + 9], value)
            tree.preview(dict.fromkeys(crowd[:99], b"dropped"))
            delta = tree.preview(batch, tree.preview({crowd[at]: b"between"}))
            assert verify_state(delta.root, crowd[at], value, tree.prove(crowd[at], delta))
            tree.commit(delta)
            apply(state, batch)
            assert (tree.root, tree.size) == (reference_root(4, state), len(state))
            assert tree.holds(crowd[at], b"changed") == (value == b"changed")
            depths.append(len(tree.prove(crowd[at]).siblings))
    assert (depths[0], max(depths), depths[-1]) == (1, 3, 1)


def test_a_bucket_joins_as_soon_as_it_fits_a_page():
    first, *rest = keys_below("7", PAGE_ENTRIES_MAX + 1)
    tree = StateTree.build(4, [(key, b"v") for key in (first, *rest)])
    update(tree, {first: None})
    assert tree.root == reference_root(4, dict.fromkeys(rest, b"v"))


def test_a_change_hashes_one_page_in_a_tree_that_has_outgrown_its_buckets(monkeypatch):
    tree, hashed = StateTree(4), []
    update(tree, {b"%d" % number: b"v" for number in range(20_000)})
    monkeypatch.setattr(proof, "sha256", lambda data: hashed.append(data) or hashlib.sha256(data))
    update(tree, {b"7": b"changed"})
    assert len(hashed) == 1 and len(hashed[0]) < PAGE_BYTES_MAX
