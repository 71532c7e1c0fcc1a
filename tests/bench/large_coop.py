"""A co-op of any size in a real store, with the newest contracts, internal control and salted rows."""

from dataclasses import replace

from node.backoffice.founding.genesis import choose_tree_bits
from node.backoffice.founding.programs import call
from node.backoffice.founding.sections import FORM
from node.store.history import list_journal_rows
from node.store.store import Store
from protocol import codec
from protocol.builtins import NEWEST
from protocol.chain.receipt import decode_receipt
from protocol.contracts.lending.queries import query_offer
from protocol.merkle.salted_tree import SaltedTree
from protocol.merkle.salts import AFTER_ALL_KEYS, SALTING_KEY, Salting
from protocol.money import compute_day
from protocol.transition import apply_genesis
from tests.node.backoffice.surplus.year_chain import ASSET, LIMIT, TILL, YearChain, address_of
from tests.protocol.calls import make_call

FOUNDED = "2040-01-01"
CASH, SAVED = 10**7, 100_000
"""What each member brings, and how much of it goes into savings."""
BLOCK_TRANSACTIONS = 500
WITH_INTEREST = 3
"""The savings product that credits interest every month."""


class LargeCoop(YearChain):
    """Members are their numbers, and each has the savings account of that number.

    No founding document holds so many members, so the programs that admit them only make the first state.
    """

    versions = NEWEST

    def __init__(self, path, members):
        self.members = range(1, members + 1)
        quota = call("registry.set_parameter", "quota_gas_per_day", 20_000_000, 0)
        super().__init__(path, FOUNDED, members=0, more=(quota,))

    def found(self, path):
        self.genesis = replace(self.genesis, tree_bits=choose_tree_bits(len(self.members), FORM))
        self.genesis_hash = self.genesis.compute_hash()
        programs = (*self.genesis.programs, *map(_admit, self.members), *self.list_further_programs())
        founding = apply_genesis(replace(self.genesis, programs=programs))
        rows = dict(founding.writes)
        salting = Salting(bytes(range(32)), AFTER_ALL_KEYS)
        rows[SALTING_KEY] = codec.encode(salting.to_value())
        root = SaltedTree(self.genesis.tree_bits, rows.items(), salting).root
        Store.create(path, self.genesis, rows, root, list_journal_rows(founding))

    def list_further_programs(self):
        """List what else makes the first state."""
        return []

    def run_all(self, transactions):
        """Commit transactions that must all succeed, and return the last result of each."""
        for first in range(0, len(transactions), BLOCK_TRANSACTIONS):
            self.commit(*transactions[first : first + BLOCK_TRANSACTIONS])
        receipts = [decode_receipt(self.store.receipt(one.id)[2]) for one in transactions]
        assert all(one.is_ok for one in receipts), next(one for one in receipts if not one.is_ok)
        return [one.results[-1] for one in receipts]

    def call_for_each(self, method, list_arguments):
        """Let every member call a method for their own account; returns the results."""
        calls = {n: make_call(method, address_of(n), *list_arguments(n)) for n in self.members}
        return self.run_all([self.sign(n, one) for n, one in calls.items()])

    def lend_to_all(self):
        """Pay out a loan of twelve monthly instalments to every member; returns the loan of each."""
        applied = self.call_for_each("lending.apply", lambda _: (1, 120_000, 12, LIMIT, "seed"))
        loans = dict(zip(self.members, applied, strict=True))
        self.run_all([self.sign(n, make_call("lending.decide", loan)) for n, loan in loans.items()])
        with self.executor.queries() as head:
            today = compute_day(self.now, self.genesis.utc_offset_seconds)
            offers = {n: head.query(query_offer.question(loan, today)) for n, loan in loans.items()}
        self.call_for_each("lending.accept", lambda n: (loans[n], offers[n].terms_hash, offers[n].annual_ppm))
        return loans

    def finish_jobs(self):
        """Commit blocks until no job is due."""
        while (due := self.executor.next_due_time()) is not None and due <= self.now:
            self.commit()


def _admit(number):
    account = address_of(number)
    calls = (
        call("members.apply", kind=1, account=account, kyc_commit=bytes(32), referrer=None),
        call("assets.cash_in", address_of(TILL), account, ASSET, CASH, b"%d" % number),
        call("members.admit", number),
        make_call("savings.open", account, WITH_INTEREST, SAVED),
    )
    return (), calls, (account,)
