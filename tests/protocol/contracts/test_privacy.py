"""privacy: a quorum of validators makes the secret once, and the rows are salted step by step."""

from dataclasses import replace

import pytest

from node.common.plugins.loading import uses_proofs
from protocol import codec
from protocol.contracts import privacy as contract
from protocol.contracts.privacy import ROWS_PER_BLOCK, PrivacyError, is_switching, salt_next_rows
from protocol.merkle.proof import verify_state
from protocol.merkle.salted_tree import SaltedTree
from protocol.merkle.salts import AFTER_ALL_KEYS, SALTING_KEY, Salting, decode_salting
from protocol.vm.contract import Contract, Registry
from protocol.vm.view import MemoryState
from tests.bench.gas_cases import by, keep_gas_case
from tests.protocol.calls import privacy
from tests.protocol.founded import Founded
from tests.protocol.ledger_world import person

KNOWN = bytes(32)


def test_the_only_validator_of_a_new_coop_makes_the_secret_and_nobody_replaces_it():
    coop, node = Founded(members=5), person("node")
    assert (
        coop.send(coop.directors[0], privacy.contribute(coop.directors[0], KNOWN)).code
        == PrivacyError.NO_VALIDATOR
    )
    keep_gas_case(coop, by(node, privacy.contribute(node, KNOWN)))
    assert coop.do(node, privacy.contribute(node, KNOWN))
    made = coop.state.get(SALTING_KEY)
    assert coop.ask("privacy", "status").is_salted
    assert coop.send(node, privacy.contribute(node, b"\1" * 32)).code == PrivacyError.SECRET_FIXED
    assert coop.state.get(SALTING_KEY) == made


@pytest.mark.parametrize(("count", "blocks"), [(ROWS_PER_BLOCK, 1), (ROWS_PER_BLOCK + 1, 2)])
def test_a_block_salts_a_limited_number_of_rows(count, blocks):
    rows = {b"\0\1\2" + number.to_bytes(4, "big"): b"\x90" for number in range(count - 1)}
    state = MemoryState(rows | {SALTING_KEY: codec.encode(Salting(KNOWN).to_value())})
    for _ in range(blocks):
        assert is_switching(state)
        state.apply(salt_next_rows(state, running(), {}))
    assert not is_switching(state) and salt_next_rows(state, running(), {}) == {}


def running(*plugins):
    return Registry((contract.CONTRACT, *plugins), lambda *_: False)


def test_the_rows_of_a_plugin_become_plain_when_it_begins_to_prove_them():
    salting, key = Salting(KNOWN, AFTER_ALL_KEYS), (2_000).to_bytes(2, "big") + b"\1key"
    state = MemoryState({key: b"\x90", SALTING_KEY: codec.encode(salting.to_value())})
    tree, plugin = SaltedTree(4, state.scan(b""), salting), Contract(2_000, "swap", 9, 1, "A plugin.")
    for version in (plugin, replace(plugin, version=2, proves_records=True)):
        writes = salt_next_rows(state, running(version), {})
        tree.commit(tree.preview(writes))
        state.apply(writes)
        assert verify_state(tree.root, key, b"\x90", tree.prove(key, b"\x90")) == version.proves_records
        assert tree.root == SaltedTree(4, state.scan(b""), decode_salting(state.get(SALTING_KEY))).root


def test_the_source_of_a_plugin_says_whether_it_proves_records():
    assert uses_proofs({"first": "x = 1", "second": "def f(ctx): return ctx.proves(1)"})
    assert not uses_proofs({"first": '"""It proves nothing with ctx.proves."""'})
