"""Let a small chain switch to salted rows, as its nodes would by themselves."""

from node.daemon.monitoring.secret_contributor import make_contribution
from protocol.chain.transaction import SignedTransaction
from tests.node.small_chain import SmallChain


def list_contributions(chain: SmallChain) -> list[SignedTransaction]:
    """Sign what each node would contribute now."""
    now = chain.executor.head.time_ms // 1_000
    made = [make_contribution(chain.executor, operator.node_key, now) for operator in chain.operators]
    return [signed for signed in made if signed is not None]


def switch_to_salts(chain: SmallChain) -> list[SignedTransaction]:
    """Commit blocks until all rows are salted; returns the contributions."""
    contributions = list_contributions(chain)
    chain.commit(*contributions)
    assert chain.executor.tree.salting.secret
    while not chain.executor.tree.salting.is_complete:
        chain.commit()
    return contributions
