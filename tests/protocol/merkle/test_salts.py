"""Salted rows: proofs of all three forms hold, confirm no guess about other rows, and cannot be forged."""

from hashlib import sha256

import pytest

from protocol import codec
from protocol.builtins import LATEST
from protocol.contracts import privacy
from protocol.contracts.ledger.accounts import ACCOUNT, TOTAL
from protocol.contracts.treasury.records import ADDRESS_OF
from protocol.contracts.voting.records import BALLOTS
from protocol.errors import Rejected
from protocol.merkle.proof import KEY_PREFIX, VALUE_PREFIX, StateProof, verify_state
from protocol.merkle.salted_tree import SaltedTree
from protocol.merkle.salts import (
    AFTER_ALL_KEYS,
    LISTED_TABLES,
    PLAIN_PLUGINS_MAX,
    PLAIN_TABLES,
    SALTING_KEY,
    TREASURY_ACCOUNTS,
    VALUE_MARK,
    Salting,
    attach_salt,
    decode_salting,
    verify_row,
)
from protocol.merkle.tree import StateTree
from protocol.modules.bridge.first import PACKETS, RECEIVED
from protocol.sync.snapshot import check_chunk, cut_rows, make_row

SALTING = Salting(bytes(range(32)), AFTER_ALL_KEYS)
PRIVATE, LISTED, PLAIN = BALLOTS.key(1, 7), TOTAL.key(1, 1_000), PACKETS.table.key(1)
ROWS = {BALLOTS.key(1, member): bytes([member % 3]) for member in range(200)} | {
    LISTED: b"total",
    PLAIN: b"packet",
    SALTING_KEY: codec.encode(SALTING.to_value()),
}
TREE = SaltedTree(4, ROWS.items(), SALTING)


@pytest.mark.parametrize("key", [PRIVATE, LISTED, PLAIN])
def test_a_proof_holds_for_its_own_row_alone(key):
    proof = StateProof.from_value(TREE.prove(key, ROWS[key]).to_value())
    assert verify_row(TREE.root, key, ROWS[key], proof)
    assert not verify_row(TREE.root, key, ROWS[key] + b"!", proof)
    assert not verify_row(TREE.root, key + b"!", ROWS[key], proof)
    assert not verify_row(TREE.root, key, None, proof)
    assert verify_state(TREE.root, key, ROWS[key], proof) == (key == PLAIN), "the checker of a bridge peer"


def test_no_page_confirms_a_guess_even_with_the_salt_of_another_row():
    pages = b"".join(TREE.prove(key, value).page for key, value in ROWS.items())
    known = SALTING.compute_salt(PRIVATE)
    for key, value in ROWS.items():
        assert (sha256(KEY_PREFIX + key).digest() in pages) == (key in (LISTED, PLAIN, SALTING_KEY))
        assert (sha256(VALUE_PREFIX + value).digest() in pages) == (key in (PLAIN, SALTING_KEY))
        assert (sha256(KEY_PREFIX + b"\xff" + known + key).digest() in pages) == (key == PRIVATE)


def test_a_listed_row_cannot_be_denied_or_passed_off_as_plain():
    bare, salt = TREE.prove(LISTED, None), SALTING.compute_salt(LISTED)
    assert not verify_row(TREE.root, LISTED, None, bare)
    assert not verify_row(TREE.root, LISTED, None, attach_salt(bare, bytes(32)))
    assert not verify_row(TREE.root, LISTED, VALUE_MARK + salt + ROWS[LISTED], bare)
    absent = TOTAL.key(1, 1_001)
    assert verify_row(TREE.root, absent, None, TREE.prove(absent, None))


def test_a_state_without_a_secret_has_the_root_and_proofs_of_the_bare_tree():
    rows = [row for row in ROWS.items() if row[0] != SALTING_KEY]
    bare, tree = StateTree.build(4, rows), SaltedTree(4, rows)
    assert (tree.root, tree.prove(PRIVATE, ROWS[PRIVATE])) == (bare.root, bare.prove(PRIVATE))


def test_the_root_of_a_salted_state_never_changes():
    assert TREE.root.hex() == "d85fb82958b1e47725ed51ea1a1ac2bdb9a4999d60a2bf4236644757d3ad5839"


def test_the_numbers_name_the_tables_that_they_mean():
    assert {RECEIVED.table.prefix, PACKETS.table.prefix, privacy.SALTING.prefix} == PLAIN_TABLES
    assert ACCOUNT.prefix + ADDRESS_OF == TREASURY_ACCOUNTS
    tables = {table.prefix: table for contract in LATEST.contracts for table in contract.tables}
    fields = {field.name for prefix in LISTED_TABLES for field in tables[prefix].key_fields}
    serial_numbers = {"asset", "class", "finding", "fund", "line", "plan", "proposal", "name"}
    times = {"year", "day", "month", "month_from_last", "height_from_end"}
    assert fields - serial_numbers - times == set(), "the key of a listed table names no member"


def test_a_chunk_passes_only_with_the_true_secret_and_with_rows():
    [(entry, data)] = cut_rows(sorted(make_row(*row, SALTING) for row in ROWS.items()), 4)
    assert entry.digest == TREE.root
    assert dict(check_chunk(data, b"", TREE.root, 4, SALTING)) == ROWS
    with pytest.raises(Rejected, match="chunk"):
        check_chunk(data, b"", TREE.root, 4, Salting(bytes(32), AFTER_ALL_KEYS))
    [(entry, entries)] = cut_rows(sorted(make_row(*SALTING.to_entry(*row)) for row in ROWS.items()), 4)
    assert entry.digest == TREE.root
    with pytest.raises(Rejected, match="in place of rows"):
        check_chunk(entries, b"", TREE.root, 4)


def test_a_salting_has_limits_and_does_not_print_its_secret():
    most = Salting(SALTING.secret, b"", tuple(range(PLAIN_PLUGINS_MAX)))
    assert decode_salting(codec.encode(most.to_value())) == most
    for wrong in (Salting(b"short"), Salting(SALTING.secret, b"", tuple(range(PLAIN_PLUGINS_MAX + 1)))):
        with pytest.raises(Rejected):
            decode_salting(codec.encode(wrong.to_value()))
    assert repr(SALTING.secret) not in repr(SALTING)
