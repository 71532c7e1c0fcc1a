"""The gas budget of a block: which candidates run when not all of them can in the time that a block has.

A block runs its transactions in an order that is chance (`protocol/chain/order.py`), so a plain limit would
leave out whoever happens to come last. The budget keeps the priorities of the mempool instead. It is the
proposer's policy, and no rule of consensus.

Rules:
    1. A favoured transaction always runs (`node/daemon/mempool/starvation.py`).
    2. A transaction runs while the gas used is below the budget. A light one also runs above it, so that
       ordinary payments do not queue behind large lists.
    3. A payer's second transaction runs only if the first ones of all other payers still fit. Those then run.
    4. Apart from favoured transactions, a block uses at most the budget plus the limit of one transaction.

*Source*: docs/internals/consensus.md#fairness.
"""

from collections.abc import Container, Sequence
from typing import Final

from node.daemon.mempool.starvation import payer_of
from protocol.chain.transaction import SignedTransaction
from protocol.params import TX_GAS_MAX
from protocol.types import TxId

LIGHT_GAS: Final = 50_000
"""A transaction with at most this gas limit is light."""


class GasBudget:
    """Decide for the candidates of one block whether they run.

    Args:
        candidates: in the fair order of the mempool.
    """

    def __init__(self, gas: int, candidates: Sequence[SignedTransaction], favoured: Container[TxId]) -> None:
        self._gas, self._favoured = gas, favoured
        firsts = {payer_of(signed): signed for signed in reversed(candidates)}
        self._firsts = {signed.id for signed in firsts.values()}
        self._reserved: int = sum([signed.tx.gas_limit for signed in firsts.values()])
        self._are_firsts_assured = False

    def admits(self, signed: SignedTransaction, used: int) -> bool:
        """Return whether a candidate runs after so much gas. Ask once for each, in the order of the block."""
        limit, is_first = signed.tx.gas_limit, signed.id in self._firsts
        if is_first:
            self._reserved -= limit
        if signed.id in self._favoured or (is_first and self._are_firsts_assured):
            return True
        before = used if is_first else used + self._reserved
        fits = before < self._gas or (limit <= LIGHT_GAS and before + limit <= self._gas + TX_GAS_MAX)
        if not is_first:
            self._are_firsts_assured |= fits
            return fits
        if not fits:
            self._reserved += limit  # Nobody is served twice in a block that has left this payer out.
        return fits
