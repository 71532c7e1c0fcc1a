"""Random months at a bank, whose overlapping statements are imported with interruptions."""

from collections import Counter
from random import Random

import pytest

from protocol.contracts.bank.records import Target, TargetKind
from protocol.contracts.ledger.books import list_balances, sum_leading
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.savings.records import find_balance, get_product, get_savings
from protocol.vm.view import View
from tests.protocol.contracts.bank.banked import (
    approve_statement,
    assign,
    banked,
    books,
    import_rows,
    items_of,
    open_items,
    post_call,
    row,
    to_member,
    total,
)
from tests.protocol.contracts.bank.test_accounts import try_cash_in
from tests.protocol.contracts.teller.counter import current, open_savings, owed
from tests.protocol.founded import DAY, c


class Month:
    """A bank's own record of an account, and what each payer should own, kept without the contract."""

    def __init__(self, seed):
        self.random, self.coop = Random(seed), banked()
        self.coop.wait(5 * DAY)  # past the day on which savings are credited with interest
        self.payers = self.coop.members[20:24]
        self.savings = {one: open_savings(self.coop, one, 1_000_00) for one in self.payers}
        self.opening, self.rows, self.counts = books(self.coop), [], Counter()
        self.expected = {one: self.count_wealth(one) for one in self.payers}
        self.reversible = []
        self.imported = 0

    def count_wealth(self, one):
        (holding,) = self.coop.ask("shares", "holdings", self.coop.number[one])
        shares = holding.count * self.coop.share + holding.instalment
        view = View(self.coop.state)
        product = get_product(view, get_savings(view, self.savings[one]).product)
        saved = find_balance(view, self.savings[one], product)  # without the interest that has accrued
        return current(self.coop, one) + saved + shares - owed(self.coop, one)

    def report(self, amount, *target):
        self.counts[self.coop.today, amount] += 1
        self.rows.append(row(self.coop, amount, *target, n=self.counts[self.coop.today, amount]))
        return self.rows[-1]

    def pay_in(self):
        one, amount = self.random.choice(self.payers), self.random.choice((50_00, 75_00, 600_00))
        targets = (
            to_member(self.coop, one),
            Target(TargetKind.SAVINGS, self.savings[one]),
            Target(TargetKind.SHARES, self.coop.number[one]),
        )
        self.reversible.append((self.report(amount, self.random.choice(targets)), one))
        self.expected[one] += amount

    def pay_in_without_reference(self):
        one, entry = self.random.choice(self.payers), self.report(75_00)
        self.import_statement()
        assign(self.coop, *items_of(self.coop, entry), to_member(self.coop, one), 75_00)
        self.reversible.append((entry, one))
        self.expected[one] += 75_00

    def reverse(self):
        """Reverse some or all of a payment. A second reversal of it must cost its payer nothing."""
        if self.reversible:
            entry, one = self.reversible.pop(self.random.randrange(len(self.reversible)))
            amount = self.random.choice((entry.amount, entry.amount // 3))
            for _ in range(self.random.choice((1, 2))):
                self.report(-amount, Target(TargetKind.REVERSAL, original=entry.key))
            self.expected[one] -= amount

    def spend(self):
        one = self.random.choice(self.payers)
        if (amount := current(self.coop, one)) and not owed(self.coop, one):
            self.coop.do(one, c("assets.transfer", one, self.coop.members[29], 1, amount, None))
            self.expected[one] -= amount

    def bank_cash(self):
        coop = self.coop
        coop.do(coop.till, c("assets.cash_in", coop.till, coop.members[28], 1, 200_00, coop.ref()))
        coop.do(coop.bank, c("assets.settle", coop.bank, coop.till, 1, 200_00, coop.ref()))
        if self.random.random() < 0.7:
            self.report(200_00, Target(TargetKind.TRANSIT, max(open_items(coop))))

    def wait(self):
        self.coop.wait(DAY)

    def import_statement(self):
        """Import all new entries and some known ones, perhaps after an attempt that broke off."""
        coop, rows = self.coop, self.rows[self.random.randint(0, self.imported) :]
        statement = {"last_day": coop.today, "closing": self.opening + sum(one.amount for one in self.rows)}
        if rows and self.random.random() < 0.5:
            batch, parts = approve_statement(coop, rows, **statement)
            gas = self.random.randint(30_000, 80_000)
            coop.run(coop.tx(post_call(batch, parts[0]), actors=(coop.bookkeeper,), gas=gas))
        import_rows(coop, rows, **statement)
        self.imported = len(self.rows)
        self.check(statement["closing"])

    def check(self, closing):
        coop, balances, waiting = self.coop, list_balances(View(self.coop.state), 1), Counter()
        assert sum(sum_leading(balances, n) for n in (1, 5)) == sum(
            sum_leading(balances, n) for n in (2, 3, 4)
        )
        assert total(coop, Chart.BANK) == closing == coop.ask("bank", "reconciliation", 1).books
        assert {one: self.count_wealth(one) for one in self.payers} == self.expected
        for account_class, amount in open_items(coop).values():
            waiting[account_class] += abs(amount)
        assert all(total(coop, one) == waiting[one] for one in (1030, 1620, 2180))


@pytest.mark.parametrize("seed", range(6))
def test_the_books_follow_the_bank_and_no_member_loses_more_than_a_reversed_entry_brought(seed):
    month = Month(seed)
    steps = {month.pay_in: 6, month.reverse: 3, month.spend: 2, month.wait: 1, month.import_statement: 2}
    steps |= {month.bank_cash: 1, month.pay_in_without_reference: 1}
    for step in month.random.choices(list(steps), list(steps.values()), k=60):
        step()
    month.import_statement()
    assert len(month.rows) > 20 and try_cash_in(month.coop) == 0
