"""The nodes of a quorum make the secret by themselves; one of them alone cannot choose it."""

import time

import pytest

from node.daemon.mempool.own_transactions import sign_as_node
from node.daemon.monitoring.secret_contributor import CALL_GAS
from node.devtools.localnet import demo_genesis
from protocol.chain.receipt import decode_receipt
from protocol.contracts import privacy
from protocol.contracts.policies import address_of_key
from protocol.contracts.privacy import PrivacyError
from tests.node.salted_chain import list_contributions
from tests.node.small_chain import SmallChain


@pytest.fixture
def make_chain(tmp_path):
    made = []

    def make():
        made.append(SmallChain(tmp_path / str(len(made)), int(time.time() * 1_000) - 60_000, spare=1))
        return made[-1]

    yield make
    for chain in made:
        chain.store.close()


def contribute_zeros(chain):
    """Contribute bytes that everybody knows, as the first operator; returns the code of the receipt."""
    key, now = chain.operators[0].node_key, chain.executor.head.time_ms // 1_000
    call = privacy.contribute.instruction(address_of_key(key.public_key), bytes(32))
    block = chain.commit(sign_as_node(chain.executor.rules, key, (call,), CALL_GAS, now))
    return decode_receipt(chain.store.receipts(block.height)[0]).code


def test_one_validator_cannot_choose_the_secret(make_chain):
    secrets = set()
    for chain in (make_chain(), make_chain()):
        assert len(list_contributions(chain)) == 3, "the spare operator is no validator"
        assert [contribute_zeros(chain), contribute_zeros(chain)] == [0, PrivacyError.CONTRIBUTED]
        assert not chain.executor.tree.salting.secret
        honest, _ = list_contributions(chain)
        chain.commit(honest)
        assert chain.executor.tree.salting.is_complete and list_contributions(chain) == []
        secrets.add(chain.executor.tree.salting.secret)
    assert len(secrets) == 2


def test_nodes_contribute_nothing_to_a_chain_that_has_not_decided_to_switch(make_chain, monkeypatch):
    monkeypatch.setattr(
        demo_genesis, "NEWEST", tuple(pin for pin in demo_genesis.NEWEST if pin[0] != privacy.ID)
    )
    assert list_contributions(make_chain()) == []
