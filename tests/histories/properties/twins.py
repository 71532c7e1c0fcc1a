"""Twin histories: posting a payment late changes nothing, and neither does a payment that is reversed.

A replay corrects a loan's arithmetic and takes no decision again, so three situations are left out. They are
recognised by what happened in the two histories, and the run counts them.
"""

from collections import Counter, defaultdict
from functools import partial

from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending.payments import PAYMENTS, Source, get_entry
from protocol.contracts.lending.records import EntryKind
from protocol.contracts.savings.history import read_movements
from tests.histories.properties.office import CHANNELS, YEAR_END, Office, Payment
from tests.histories.world import Finding
from tests.protocol.contracts.bank.banked import total
from tests.protocol.contracts.bank.payroll_coop import make_deduction_list, remit
from tests.protocol.contracts.loan_coop import day_of

LAST_PAYMENT, LAST_DAY = YEAR_END + 15, YEAR_END + 55
LIEN = "the lien of the day of posting decided whether money went into savings or shares"
CALL = "security would have been called on another day"
SET_OFF = "other money took the place of the reversed payment on another day"
OTHER_MONEY = (Source.OUTSIDE, Source.OUTSIDE_FOR_DUE, Source.SET_OFF)
AFTER_A_CALL = (
    "savings before tax",
    "guarantor's loss",
    "guarantee",
    Chart.FREE_BALANCE,
    "savings of the year",
)


def draw_payments(random, first_day, count=5):
    """Draw payments on different days, of which one lies in the year's last week. One may be a payroll."""
    last_week = YEAR_END - random.randrange(7)
    days = random.sample([day for day in range(first_day + 1, LAST_PAYMENT) if day != last_week], count - 1)
    payments = []
    for day in (last_week, *days):
        target = random.choice(("LOAN", "LOAN", "LOAN", "MEMBER", "MEMBER", "SAVINGS", "SHARES"))
        amounts = (
            (3_000_00, 7_800_00, 10_300_00, 35_000_00) if target in ("LOAN", "MEMBER") else (500_00, 4_250_00)
        )
        payments.append(Payment(day, random.choice(CHANNELS), target, random.choice(amounts)))
    pay_day = day_of(random.choice(("2026-11-28", "2026-12-28")))
    if random.random() < 0.3 and pay_day not in (last_week, *days):
        payments[-1] = Payment(pay_day, "payroll", "LOAN", random.choice((3_000_00, 7_800_00)))
    random.shuffle(payments)
    return payments


class Twin(Office):
    """One history, which remembers what the three situations are recognised by.

    Args:
        right: the history without lateness, whose deduction lists this one follows.
    """

    def __init__(self, terms, folder=None, right=None):
        super().__init__(terms, folder)
        self.liens, self.listed, self.reversed_days, self.has_other_money = {}, {}, range(0), False
        self._right, self._is_set_off_a_call = right, "set_off" in terms[0]

    def play(self, payments, extra, lag=0, reversed_after=None):
        """Enter the payments some days late. The extra one is never made, or is reversed after some days.

        An employer reports its deduction on the pay day, whatever becomes of its money.
        """
        steps = defaultdict(list)
        for payment in sorted(payments):
            steps[payment.day + lag].append(partial(self.enter, payment))
        for payment in [one for one in (*payments, extra) if one.channel == "payroll"]:
            earlier = [one for one in sorted(payments) if one.day < payment.day]
            steps[payment.day].insert(0, partial(self._list_and_deduct, payment, earlier))
        if reversed_after is not None:
            # A receipt can be reversed for only seven days.
            after = min(reversed_after, 7) if extra.channel == "counter" else reversed_after
            steps[extra.day].append(partial(self.enter, extra))
            steps[extra.day + after].append(partial(self.reverse, extra))
        for day in sorted({*steps, *range(LAST_DAY, self.first_day, -20)}):
            self.go_to(day)
            self.check_recourse()
            for step in steps[day]:
                step()
                self.check_recourse()
        return self

    def _list_and_deduct(self, payment, earlier):
        """Post the earlier payments first only if the list would otherwise send the money elsewhere."""
        listed = make_deduction_list(self.coop.fork() if self._right else self.coop)
        self.listed[payment] = min(sum(listed.get(self.coop.number[self.coop.ada], ())), payment.amount)
        if self._right:
            for one in earlier if self.listed != self._right.listed else ():
                self.enter(one)
            make_deduction_list(self.coop)
        remit(self.coop, [(self.coop.ada, payment.amount)])

    def _count_locked(self):
        return self.coop.ask("savings", "account", self.pledged).locked

    def _sum_savings(self):
        savings = self.coop.ask("savings", "account", self.savings)
        return savings.balance + savings.interest + total(self.coop, Chart.TAX_PAYABLE)

    def enter(self, payment):
        if payment in self._entries:
            return
        lien, before = self.lien.held, self._sum_saved()
        super().enter(payment)
        if payment.target in ("SAVINGS", "SHARES"):
            self.liens[payment] = bool(lien) and self._sum_saved() <= before

    def _sum_saved(self):
        return (
            total(self.coop, Chart.SHARE_CAPITAL) + self.coop.ask("savings", "account", self.savings).balance
        )

    def reverse(self, payment):
        had_money, was_repaid = self.current, not self.state.payoff
        super().reverse(payment)
        # Other money is set off tonight, has covered a set-off's reversal, or would have repaid the loan.
        has_covered = had_money and any(day >= payment.day for day in self._list_set_offs())
        is_wanted = self.state.due or (was_repaid and self.state.payoff)
        self.reversed_days = range(payment.day, self.coop.today + 1)
        self.has_other_money = bool(has_covered or (self.current and is_wanted))

    def _list_paid_by(self, source):
        events = [
            PAYMENTS.parts(key)[1] for key, one in PAYMENTS.scan(self.view, self.loan) if one.source == source
        ]
        entries = [get_entry(self.view, self.loan, event) for event in events]
        return [entry for entry in entries if not entry.is_reversed]

    def _list_set_offs(self):
        return [entry.day for entry in self._list_paid_by(Source.SET_OFF)]

    def read_takings(self):
        """Return what left Ada's current account, savings and advance or Bo's savings, by day and source.

        Ada asks for no refund and makes no withdrawal, so only collection takes from the last three.
        """
        takings = Counter()
        for source in (*OTHER_MONEY, Source.CURRENT_ACCOUNT, Source.GUARANTORS):
            # Without the right of set-off, the current account is called when the loan is enforced.
            is_call = source not in OTHER_MONEY or (source == Source.SET_OFF and self._is_set_off_a_call)
            for entry in self._list_paid_by(source):
                takings[entry.day, is_call, source] += entry.amount
        for entry in self.list_events():
            takings[entry.day, True, "advance"] += entry.amount * (entry.kind == EntryKind.REFUNDED)
        for entry in self._list_paid_by(Source.TRANSFER):  # A late payment has given the advance back.
            takings[entry.day, True, "advance"] -= entry.amount
        for day, movement in read_movements(self.view, self.savings, self.first_day).items():
            takings[day, True, "savings"] += max(-movement.amount, 0)
        return takings

    def sum_called_savings(self):
        return sum(entry.amount for entry in self._list_paid_by(Source.SAVINGS))

    def read_positions(self):
        coop, loan = self.coop, self.state
        saved = self._sum_savings()
        return {
            "savings less debts": saved - loan.payoff - self.guarantors_loss,
            "payoff": loan.payoff,
            "advance": loan.advance,
            "penalties": loan.penalty_charged,
            "current account": self.current,
            "savings before tax": saved,
            "shares": total(coop, Chart.SHARE_CAPITAL),
            "claim": total(coop, Chart.OWED_BY_MEMBERS),
            "guarantee": self._count_locked(),
            "guarantor's loss": self.guarantors_loss,
        }

    def read_open_year(self):
        """Return the year's balances. Interest that a late deposit missed is credited a period later."""
        year = self.read_year()
        owed = sum(year.pop(one, 0) for one in (Chart.SAVINGS, Chart.INTEREST_PAYABLE, Chart.TAX_PAYABLE))
        return {**year, "savings of the year": owed}


def compare(right, other, finding, with_year):
    """Return None if two histories agree, or the situation that excuses them."""
    first, second = (
        one.read_positions() | (one.read_open_year() if with_year else {}) for one in (right, other)
    )
    # A correction earns no interest on interest, which a set-off of the savings passes on to the loan.
    interest = max(total(one.coop, Chart.INTEREST_COST) for one in (right, other))
    slack = 2 + interest // 100
    # Missed interest is credited a period later, so a call finds that much less in her savings.
    unreached = min(abs(other.sum_called_savings() - right.sum_called_savings()), interest)
    differences = {
        key: more
        for key in first | second
        if abs(more := second.get(key, 0) - first.get(key, 0)) > slack + unreached * (key in AFTER_A_CALL)
    }
    if not differences:
        return None
    if any(other.liens[payment] != held for payment, held in right.liens.items()):
        return LIEN
    # A small call counts only if it is large enough to explain every difference.
    largest = max(map(abs, differences.values()))
    day, missed = _find_parting(right, other, min(slack + unreached, max(largest - slack, slack)))
    if any(is_call and amount > 0 for (is_call, _), amount in missed.items()):
        return CALL
    if other.has_other_money and day in other.reversed_days and not any(is_call for is_call, _ in missed):
        return SET_OFF
    raise Finding(finding, differences)


def _find_parting(right, other, slack):
    """Return the first day on which two histories took different amounts, and what the second did not take.

    Only that day can excuse them. A call that took too much is no excuse, since a replay must give it back.
    """
    missed = right.read_takings()
    missed.subtract(other.read_takings())
    missed = {key: amount for key, amount in missed.items() if abs(amount) > slack}
    first = min((day for day, *_ in missed), default=None)
    return first, {key[1:]: amount for key, amount in missed.items() if key[0] == first}


def check_twins(random, terms):
    """Play a history and its two twins; returns the situations for which a twin was left out."""
    *payments, bounced = draw_payments(random, terms[2])
    right = Twin(terms).play(payments, bounced)
    late = Twin(terms, right=right).play(payments, bounced, lag=random.choice((2, 7, 30)))
    undone = Twin(terms).play(payments, bounced, reversed_after=random.choice((0, 3, 12)))
    left_out = (
        compare(right, late, "posting later changes a position or the open year", with_year=True),
        # The bank did hold the money until it took it back, so that year's balances may differ.
        compare(right, undone, "a reversed payment leaves a trace", with_year=bounced.channel == "counter"),
    )
    return [one for one in left_out if one]
