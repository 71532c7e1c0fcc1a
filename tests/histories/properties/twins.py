"""Twin histories: posting a payment late changes nothing, and neither does a payment that is reversed.

A replay corrects a loan's arithmetic and takes no decision again, so three situations are left out. They are
recognised by what happened in the two histories, and the run counts them.
"""

from collections import defaultdict
from functools import partial

from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending.payments import PAYMENTS, Source, get_entry
from protocol.contracts.lending.records import EntryKind
from tests.histories.properties.office import CHANNELS, YEAR_END, Office, Payment
from tests.histories.world import Finding
from tests.protocol.contracts.bank.banked import total
from tests.protocol.contracts.loan_coop import day_of

LAST_PAYMENT, LAST_DAY = YEAR_END + 15, YEAR_END + 55
LIEN = "the lien of the day of posting decided whether money went into savings or shares"
CALL = "security would have been called on another day"
SET_OFF = "other money took the place of the reversed payment on another day"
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
    """One history, which remembers what the three situations are recognised by."""

    def __init__(self, terms, folder=None):
        super().__init__(terms, folder)
        self.liens, self.has_other_money, self.calls_for_guarantor = {}, False, 0
        self.is_guarantee_used_up = False
        self._is_set_off_a_call = "set_off" in terms[0]

    def play(self, payments, extra, lag=0, reversed_after=None):
        """Enter the payments some days late. The extra one is never made, or is reversed after some days.

        An employer reports its deduction on the pay day, whatever becomes of its money. The bookkeeper posts
        the earlier payments before she makes its list.
        """
        steps = defaultdict(list)
        deducted = [one for one in (*payments, extra) if one.channel == "payroll"]
        self.has_payroll = bool(deducted)
        for payment in sorted(payments):
            day = min([payment.day + lag, *[one.day for one in deducted if one.day > payment.day]])
            steps[day].append(partial(self.enter, payment))
        for payment in deducted:
            earlier = [one for one in steps[payment.day] if one.args != (payment,)]
            steps[payment.day].insert(len(earlier), partial(self.deduct, payment))
        if reversed_after is not None:
            # A receipt can be reversed for only seven days.
            after = min(reversed_after, 7) if extra.channel == "counter" else reversed_after
            steps[extra.day].append(partial(self.enter, extra))
            steps[extra.day + after].append(partial(self.reverse, extra))
        # Looking every 20 days tells a call from the review that follows it after 30.
        for day in sorted({*steps, *range(LAST_DAY, self.first_day, -20)}):
            self.go_to(day)
            self.check_recourse()
            for step in steps[day]:
                step()
                self.check_recourse()
        return self

    def go_to(self, day):
        """Let the days pass, and notice if Ada's savings are taken for Bo, which is no event of the loan."""
        saved, events = self._sum_savings(), len(self._list_called())
        super().go_to(day)
        self.calls_for_guarantor += self._sum_savings() < saved and len(self._list_called()) == events
        self.is_guarantee_used_up |= bool(
            self.guarantors_loss and self.state.due and not self._count_locked()
        )

    def _count_locked(self):
        return self.coop.ask("savings", "account", self.pledged).locked

    def _sum_savings(self):
        savings = self.coop.ask("savings", "account", self.savings)
        return savings.balance + savings.interest + total(self.coop, Chart.TAX_PAYABLE)

    def enter(self, payment):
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
        self.has_other_money = bool(has_covered or (self.current and is_wanted))

    def _list_paid_by(self, source):
        events = [
            PAYMENTS.parts(key)[1] for key, one in PAYMENTS.scan(self.view, self.loan) if one.source == source
        ]
        entries = [get_entry(self.view, self.loan, event) for event in events]
        return [entry for entry in entries if not entry.is_reversed]

    def _list_set_offs(self):
        return [entry.day for entry in self._list_paid_by(Source.SET_OFF)]

    def _list_called(self):
        """List the days on which collection took security, or an advance. Ada never asks for a refund."""
        kinds = (EntryKind.TAKEN_FROM_SECURITY, EntryKind.REFUNDED)
        return [one.day for one in self.list_events() if one.kind in kinds]

    def list_calls(self):
        """Without the right of set-off, the current account too is called only when the loan is enforced."""
        return {*self._list_called(), *(self._list_set_offs() if self._is_set_off_a_call else ())}

    def sum_called(self):
        return sum(one.amount for one in self.list_events() if one.kind == EntryKind.TAKEN_FROM_SECURITY)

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
    if (right.list_calls(), right.calls_for_guarantor) != (other.list_calls(), other.calls_for_guarantor):
        return CALL
    if right.is_guarantee_used_up and right.sum_called() < other.sum_called():
        return CALL  # The late payment had not yet freed a part of the guarantee, so the call took more.
    if right.has_payroll and right.sum_called() > other.sum_called():
        return CALL  # It left out all that the employer owed, and a replay lets no call grow.
    if other.has_other_money:
        return SET_OFF
    raise Finding(finding, differences)


def check_twins(random, terms):
    """Play a history and its two twins; returns the situations for which a twin was left out."""
    *payments, bounced = draw_payments(random, terms[2])
    right = Twin(terms).play(payments, bounced)
    late = Twin(terms).play(payments, bounced, lag=random.choice((2, 7, 30)))
    undone = Twin(terms).play(payments, bounced, reversed_after=random.choice((0, 3, 12)))
    left_out = (
        compare(right, late, "posting later changes a position or the open year", with_year=True),
        # The bank did hold the money until it took it back, so that year's balances may differ.
        compare(right, undone, "a reversed payment leaves a trace", with_year=bounced.channel == "counter"),
    )
    return [one for one in left_out if one]
