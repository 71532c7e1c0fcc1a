"""Where each microsecond of a committed transfer goes on one node, stage by stage, without network.

CPU time of this process, medians over blocks of 1,000 transfers from 200 payers to anybody.
"""

import tempfile
import time
from collections import defaultdict
from contextlib import closing
from dataclasses import replace
from functools import partial
from pathlib import Path
from statistics import median

from node.backoffice.founding.genesis import choose_tree_bits
from node.client.transactions import build_transaction
from node.common.process.garbage_collection import calm_collector
from node.daemon.mempool.mempool import Mempool
from node.daemon.net.wire import decode_batch, encode_batch, split
from node.store.executor import Executor
from node.store.store import Store
from protocol import crypto
from protocol.builtins import REGISTRY
from protocol.chain.block import decode_block
from protocol.chain.certificate import Vote, VoteKind, certify
from protocol.chain.genesis import Genesis
from protocol.chain.transaction import assemble, compute_tx_id, decode_signed, make_signature
from protocol.chain.validators import EngineKind, EpochRecord, Validator
from protocol.contracts import auth
from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.policies import address_of_key
from protocol.merkle.tree import StateTree
from protocol.transition import apply_genesis, check_admissions
from protocol.vm.program import NO_ACTOR
from protocol.vm.view import MemoryState, View
from tests.protocol import calls
from tests.protocol.calls import assets, make_call

BLOCKS = 9
TRANSFERS = 1_000
KEYS = [crypto.SecretKey(number.to_bytes(32)) for number in range(1, 201)]
PAYERS = [address_of_key(key.public_key) for key in KEYS]
FOLLOWER = ("decode", "signature", "admission", "mempool", "check: execution and roots", "write")
REPLAY = "replay: decode, type, check"


class Node:
    """The parts of one node, on books with many accounts."""

    def __init__(self, folder: Path, accounts: int):
        self.payees = [crypto.sha256(number.to_bytes(4))[:20] for number in range(accounts - len(PAYERS))]
        self.me = KEYS[0].public_key
        record = EpochRecord(0, EngineKind.RAFT, 1, (Validator("n1", self.me, self.me),))
        founding = (
            *[calls.auth.open(payer, actor=NO_ACTOR) for payer in PAYERS],
            assets.create("CNY", "renminbi", decimals=2, kind=2, cap=10**17),
            assets.set_cashier(
                PAYERS[0], asset=1, float_limit=10**16, daily_limit=10**16, four_eyes_limit=10**16
            ),
        )
        self.genesis = Genesis(
            "bench-1",
            1_750_000_000_000,
            record,
            choose_tree_bits(accounts, form=1),
            0,
            True,
            (((), founding),),
        )
        self.hash, rows = self.genesis.compute_hash(), dict(apply_genesis(self.genesis).writes)
        view = View(MemoryState(rows))  # no founding document holds a million accounts
        for payee in self.payees:
            auth.open_account(view, payee)
            open_account(view, account_key(payee, Chart.FREE_BALANCE, 1))
        rows |= view.collect_writes()
        Store.create(folder, self.genesis, rows, StateTree.build(self.genesis.tree_bits, rows.items()).root)
        self.store = Store.open(folder)
        self.executor, self.paid = Executor(self.store), 0
        cash = [make_call("assets.cash_in", PAYERS[0], one, 1, 10**9, one[:8]) for one in PAYERS]
        self.commit(self.build([self.sign(0, call) for call in cash]))

    def close(self):
        self.store.close()

    def sign(self, payer, call):
        tx = build_transaction(
            self.genesis, PAYERS[payer], (call,), 20_000, self.executor.head.time_ms // 1_000
        )
        return assemble(
            tx, self.hash, (make_signature(KEYS[payer], compute_tx_id(tx.encode(), self.hash), 0),)
        )

    def pay(self):
        self.paid += 1
        payer, payee = self.paid % len(PAYERS), self.payees[self.paid * 7_919 % len(self.payees)]
        return self.sign(payer, make_call("assets.transfer", PAYERS[payer], payee, 1, 5, None))

    def build(self, transactions, later_ms=100):
        head = self.executor.head
        certificate = self.store.certificate(head.height) if head.height else None
        block, dropped = self.executor.build(
            1, self.me, head.time_ms + later_ms, certificate, transactions, (), 5_000
        )
        assert not dropped, dropped[0]
        return block

    def commit(self, block):
        prepared, vote = (
            self.executor.prepared(block.id),
            Vote(0, VoteKind.ACK, block.height, 1, block.id, None, 0),
        )
        assert not any(receipt.code for receipt in prepared.execution.receipts)
        vote = replace(vote, signature=crypto.sign(KEYS[0], vote.compute_digest(self.hash)))
        self.executor.write([(prepared, certify((vote,)))])
        self.executor.advance(prepared)

    def measure(self):
        """Return the microseconds of a transfer by stage."""
        calm_collector()
        spent = defaultdict(list)

        def stage(name, work):
            began = time.process_time()
            result = work()
            spent[name].append((time.process_time() - began) / TRANSFERS * 1e6)
            return result

        for _ in range(BLOCKS):
            self._pass_block(stage)
        return {name: median(times) for name, times in spent.items()}

    def _pass_block(self, stage):
        executor, mempool, decode = self.executor, Mempool(), partial(decode_signed, genesis_hash=self.hash)
        _, batch = split(encode_batch(self.pay().raw for _ in range(TRANSFERS)))
        signed = stage("decode", lambda: list(map(decode, decode_batch(batch))))
        checks = [check for one in signed for check in one.signature_checks()]
        assert all(stage("signature", lambda: crypto.verify_many(checks)))
        with self.store.view() as state:
            now = executor.head.time_ms // 1_000
            admitted = stage("admission", lambda: check_admissions(state, executor.rules, now, signed))

        def pool():
            for one, admission in zip(signed, admitted, strict=True):
                mempool.add(one, admission.payer, admission.gas)
            mempool.remove_committed([one.id for one in mempool.take(5_000, 1 << 22, 10**9)])

        stage("mempool", pool)
        block = stage("build, at the leader", lambda: self.build(signed))
        executor.forget_proposals()
        stage("check: execution and roots", lambda: executor.check(block))
        executor.forget_proposals()
        REGISTRY.typed.clear()
        stage(REPLAY, lambda: executor.check(decode_block(block.encode(), decode)))
        stage("write", lambda: self.commit(block))


def main():
    with tempfile.TemporaryDirectory() as folder, closing(Node(Path(folder, "store"), 20_000)) as node:
        found = node.measure()
    print("20,000 accounts; CPU us a transfer")
    for name, us in {**found, "a follower in all": sum(found[name] for name in FOLLOWER)}.items():
        print(f"  {name:<30}{us:7.1f} = {us / found['signature']:.2f} signatures")
    print(f"replay without signatures: {1e6 / found[REPLAY]:,.0f} transfers a second and core")


if __name__ == "__main__":
    main()
