"""An honest month of a SACCO and of a savings group takes few signatures, and nothing waits or fails."""

from collections import Counter
from contextlib import contextmanager

import pytest

from node.wallet.activation import letter_policy
from protocol.contracts.bank.records import Target, TargetKind
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.treasury.records import PaymentState
from tests.protocol.contracts.bank import banked
from tests.protocol.contracts.controls.office import (
    TILL2,
    current_account,
    enter,
    found_group,
    found_sacco,
    list_requests,
    read_shillings,
)
from tests.protocol.founded import DAY, DOC, Founded, c
from tests.protocol.ledger_world import Person, person

BILLS = (800, 600, 3_400, 35_000, 180_000)


class Counted(Founded):
    """Counts the officers who sign successful transactions, and always asks staff before directors."""

    signers = None

    def send(self, who, *calls, beside=()):
        receipt = super().send(who, *calls, beside=beside)
        if self.signers is not None and not receipt.code:
            self.signers += [one for one in (who, *beside) if one in self.officers]
        return receipt

    @contextmanager
    def job(self, name):
        self.signers = self.jobs.setdefault(name, [])
        yield
        self.signers = None

    def complete_requests(self):
        for number in list_requests(self):
            while row := self.ask("controls", "request", number):
                assert row.code == ControlsError.SIGNATURES, "nothing waits, and nothing fails"
                need = next(one for one in self.ask("controls", "needs", number) if not one.is_signed)
                approver = next(one for one in self.officers if one.address in need.eligible)
                assert not self.approve(approver, number).code

    def act(self, maker, *calls):
        if self.send(maker, *calls).code:
            self.file(maker, (), *calls)
            self.complete_requests()

    def pay(self, credit, shillings):
        maker = next(one for one in self.officers if one.address != credit[2])
        number = enter(self, maker, credit, shillings)
        self.complete_requests()
        assert self.ask("treasury", "booking", number).state == PaymentState.PAID

    def leave_only_a_letter(self, one):
        key = person(one.address.hex()).key
        self.do(one, c("auth.set_policy", one, letter_policy(key)))
        return Person(key, one.address)

    def serve(self, member, call):
        """Make a member's call at the counter, with a witness only if the ledger asks for one."""
        if member in self.officers:
            return self.do(member, call)
        receipt = self.send(member, call, beside=[self.till])
        return self.do(member, call, beside=[self.till, self.witness]) if receipt.code else receipt.results[0]

    def lend(self, member, shillings, committee):
        loan = self.serve(member, c("lending.apply", member, 1, shillings * 100, 3, 10**9, ""))
        for one in [one for one in committee if one != member][:2]:
            self.act(one, c("lending.give_reason", loan, DOC), c("lending.approve", loan))
        offer = self.ask("lending", "offer", loan, self.today)
        self.serve(member, c("lending.accept", member, loan, offer.terms_hash, offer.annual_ppm))

    def deposit(self, teller, member, shillings):
        if hold := self.do(teller, c("assets.cash_in", teller, member, 1, shillings * 100, self.ref())):
            self.do(self.witness, c("assets.confirm_cash", hold))
        self.cash[teller] += shillings * 100

    def withdraw(self, member, shillings):
        hold = self.serve(member, c("assets.cash_out", member, self.till, 1, shillings * 100, self.ref()))
        # The back office sends both calls in one transaction, so the second is no further signature.
        assert not Founded.send(self, self.till, c("assets.confirm_cash", hold)).code
        self.cash[self.till] -= shillings * 100

    def count(self, teller):
        self.act(teller, c("assets.count_cash", teller, 1, self.cash[teller], self.cash[teller]))

    def close(self):
        """Hold the review; returns the number of signatures for each job."""
        with self.job("review"):
            self.act(self.officers[0], c("controls.review", self.height, DOC))
        assert not any(any(one.used) for one in self.ask("controls", "sums", 1))
        return {name: len(signers) for name, signers in self.jobs.items()}


def post_statement(coop):
    """Post the bills, the banking, members' payments, a bounced cheque and the bank's items."""
    in_transit = {-amount: item for item, (_, amount) in banked.open_items(coop).items()}
    assert sorted(in_transit) == sorted([*[-bill * 100 for bill in BILLS], 40_000_00])
    rows = [banked.row(coop, amount, Target(TargetKind.TRANSIT, item)) for amount, item in in_transit.items()]
    for member, shillings in zip(coop.members[201:205], (12_000, 3_000, 2_500, 7_000), strict=True):
        rows.append(banked.row(coop, shillings * 100, banked.to_member(coop, member)))
    rows.append(banked.row(coop, -7_000_00, Target(TargetKind.REVERSAL, original=rows[-1].key)))
    for account, shillings in ((5020, -350), (5020, -70), (1410, -1_000_000), (4090, 6_120)):
        rows.append(banked.row(coop, shillings * 100, Target(TargetKind.GENERAL, account)))
    statement, parts = banked.make_statement(coop, rows)
    coop.act(coop.bookkeeper, banked.import_call(statement))
    banked.post_parts(coop, 1, parts, coop.members[-1])


@pytest.mark.essential
def test_a_month_of_a_sacco_of_300():
    coop = found_sacco(300, world=Counted)
    coop.jobs, coop.cash, coop.witness, tellers = {}, Counter(), coop.manager, (coop.till, TILL2)
    letters = [coop.leave_only_a_letter(one) for one in coop.members[100:180]]
    for day in range(20):
        with coop.job("counter"):
            for n in range(15):
                coop.deposit(
                    tellers[n % 2], coop.members[day * 15 + n], 30_000 if (day % 10, n) == (1, 0) else 1_000
                )
            for member in letters[day * 3 : day * 3 + 3]:
                coop.withdraw(member, 2_000)
            if day == 10:
                coop.do(coop.bank, c("assets.settle", coop.bank, coop.till, 1, 40_000_00, coop.ref()))
                coop.cash[coop.till] -= 40_000_00
            for teller in tellers:
                coop.count(teller)
        coop.wait(DAY)
    with coop.job("loans and phones"):
        for member in letters[:8]:
            coop.lend(member, 5_000, coop.committee)
        for member in letters[70:75]:
            coop.serve(member, c("auth.rotate", member, person(member.key.hex()).key))
    with coop.job("payments"):
        for bill in BILLS:
            coop.pay((1010, 0, coop.bank.address), bill)
        coop.pay((2110, 0, None), 2_000)
        for director in coop.directors:
            coop.pay(current_account(director), 1_500)
    with coop.job("statement"):
        post_statement(coop)
    assert coop.close() == {
        "counter": 443,
        "loans and phones": 50,
        "payments": 22,
        "statement": 2,
        "review": 3,
    }
    assert sum(one in coop.directors for signers in coop.jobs.values() for one in signers) == 1
    assert not banked.open_items(coop)
    # Everybody began with 10,000 and deposited 1,000. A director had given 9,000 to the office's fund.
    people = (coop.directors[0], letters[59], *coop.members[201:205])
    assert [read_shillings(coop, one) for one in people] == [3_500, 9_000, 23_000, 14_000, 13_500, 11_000]


def test_a_month_of_a_savings_group_of_20():
    coop = found_group(world=Counted)
    coop.jobs, coop.cash, coop.witness = {}, Counter(), coop.directors[1]
    letters = [coop.leave_only_a_letter(one) for one in coop.members[3:]]
    for week in range(4):
        with coop.job("meetings"):
            for member in coop.members:
                coop.deposit(coop.till, member, 200)
            coop.withdraw(letters[week], 500)
            coop.lend(letters[week] if week else coop.directors[2], 2_000, coop.directors)
            coop.count(coop.till)
        coop.wait(7 * DAY)
    with coop.job("payments"):
        coop.pay((1020, 0, coop.till.address), 300)
        coop.pay(current_account(letters[9]), 2_000)
    assert sum(coop.close().values()) <= 125
    assert [read_shillings(coop, one) for one in (letters[0], letters[9])] == [
        2_000 + 800 - 500,
        2_000 + 800 + 2_000,
    ]
