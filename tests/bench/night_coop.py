"""A co-op of any size in which the same number of accounts is due for a charge and a dormancy notice."""

import time
from dataclasses import replace
from typing import NamedTuple

from node.backoffice.founding.genesis import choose_tree_bits
from node.backoffice.founding.programs import call
from node.backoffice.founding.sections import FORM
from node.store.store import Store
from protocol.contracts.activity import ACTIVITY
from protocol.contracts.charging.actions import Charged
from protocol.contracts.charging.records import Price
from protocol.contracts.members.dormancy import DormancyNotice
from protocol.merkle.tree import StateTree
from protocol.money import SECONDS_PER_DAY
from protocol.transition import apply_genesis
from protocol.vm import records
from protocol.vm.view import MemoryState, View
from tests.node.backoffice.surplus.year_chain import ASSET, CLERK, TILL, YearChain, address_of
from tests.protocol.calls import make_call
from tests.protocol.contracts.charges.charging import make

CASH, CHARGED_PRODUCT = 100_000, 2
ACTIVE_DAYS_LATER = 20
PRICE = Price(amount=50_00, tax_bp=1_500)


class Night(NamedTuple):
    """What the jobs of one night did and cost."""

    charged: int
    noticed: int
    blocks: int
    gas: int
    cpu_seconds: float


class NightCoop(YearChain):
    """The first `due` members have a savings account with a monthly charge, and have never acted.

    Every fifth of them cannot pay. The charge and their notices are both due on 2040-03-02, the day after the
    one on which the co-op stands. The later activity of all others is written into the first state. A charge
    for everybody is due two days later.
    """

    def __init__(self, path, members, due):
        self.members, self.due = range(1, members + 1), due
        rules = (
            call("auth.grant_role", address_of(CLERK), "council"),
            call("members.set_dormancy", 3, False),
        )
        super().__init__(path, "2040-01-01", members=0, more=rules)
        self._pass_days_until("2040-02-01")
        self._decide_charge("Account Fee", products=("second book",))
        self._pass_days_until("2040-02-03")
        self._decide_charge("Dues")
        self._pass_days_until("2040-03-01")

    def found(self, path):
        self.genesis = replace(self.genesis, tree_bits=choose_tree_bits(len(self.members), FORM))
        self.genesis_hash = self.genesis.compute_hash()
        programs, state = (*self.genesis.programs, *map(self._admit, self.members)), MemoryState()
        state.apply(apply_genesis(replace(self.genesis, programs=programs)).writes)
        view, active_at = View(state), self.genesis.time_ms // 1_000 + ACTIVE_DAYS_LATER * SECONDS_PER_DAY
        for key, row in list(ACTIVITY.scan(view)):
            if row.member > self.due:
                review_day = row.review_day + ACTIVE_DAYS_LATER
                ACTIVITY.put(view, key, records.replace(row, active_at=active_at, review_day=review_day))
        state.apply(view.collect_writes())
        rows = state.items()
        Store.create(path, self.genesis, rows, StateTree.build(self.genesis.tree_bits, rows.items()).root)

    def _admit(self, number):
        account = address_of(number)
        calls = [
            call("members.apply", kind=1, account=account, kyc_commit=bytes(32), referrer=None),
            call("assets.cash_in", address_of(TILL), account, ASSET, CASH, b"%d" % number),
            call("members.admit", number),
        ]
        if number <= self.due:
            calls.append(
                make_call("savings.open", account, CHARGED_PRODUCT, CASH // 2 if number % 5 else CASH)
            )
        return (), tuple(calls), (account,)

    def _decide_charge(self, name, products=()):
        self.run(self.sign(CLERK, make(price=PRICE, name=name, products=products)))

    def _pass_days_until(self, day):
        """Go to noon of a day, and finish the jobs that are due."""
        self.go_to(day)
        while self.executor.next_due_time() <= self.now:
            self.commit()

    def pass_night(self):
        """Run the jobs of the next 24 hours, each in the first block that can."""
        end, receipts, blocks, began = self.now + SECONDS_PER_DAY, [], 0, time.process_time()
        while (due := self.executor.next_due_time()) < end:
            block = self.build(time_ms=max(due * 1_000, self.executor.head.time_ms + 1))
            receipts += self.executor.prepared(block.id).execution.job_receipts
            self._write(block)
            blocks += 1
        cpu_seconds = time.process_time() - began
        self.commit_later(end - self.now)
        assert all(one.is_ok for one in receipts)
        events = [event for one in receipts for event in one.events]
        charged, noticed = (len(kind.find_all(events)) for kind in (Charged, DormancyNotice))
        return Night(charged, noticed, blocks, sum(one.gas for one in receipts), cpu_seconds)
