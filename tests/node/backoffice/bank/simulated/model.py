"""A bank that knows who paid what and who was paid. It uses nothing of the product but its references.

Days count from 1970, and amounts are in minor units. Few amounts occur, so equal entries are the rule.
"""

from collections import Counter
from dataclasses import dataclass
from itertools import count
from typing import NamedTuple

from protocol.contracts.bank.references import format_reference

AMOUNTS = (100_00, 200_00, 500_00)
CHARGE = 5_00
FEE_TEXT, SWEEP_TEXT = "LEDGER FEE", "SWEEP TO MAIN ACCOUNT"
_NAMES = ("Achieng", "Baraka", "Chebet", "Daudi", "Eshe", "Faraji", "Gathoni", "Hamisi")


def name_of(member):
    return _NAMES[member % len(_NAMES)].upper()


class Payment(NamedTuple):
    """What a member has paid, or below 0 was paid, with the reference that they have quoted, if any."""

    member: int
    amount: int
    reference: str = ""

    @property
    def text(self):
        return self.reference or "savings"


@dataclass(eq=False)
class Booking:
    """An entry of the account. The amount of a batch may be less than its payments, by the bank's charge.

    Args:
        kind: payment, batch, payout, return, fee or sweep.
        is_anonymous: a return that has only the bank's reference of its original.
    """

    number: int
    day: int
    amount: int
    kind: str
    payments: tuple[Payment, ...] = ()
    original: "Booking | None" = None
    is_anonymous: bool = False

    @property
    def receipt(self):
        return f"XB{self.number:08}"

    @property
    def party(self):
        return name_of(self.payments[0].member) if len(self.payments) == 1 and not self.is_anonymous else ""

    @property
    def text(self):
        if self.kind == "return":
            return "RETURNED" if self.is_anonymous else f"RETURNED {self.payments[0].text}"
        return {"batch": "COLLECTION", "fee": FEE_TEXT, "sweep": SWEEP_TEXT}.get(self.kind) or (
            self.payments[0].text
        )


class SimulatedBank:
    """One account, which is empty at the end of its start day. `play_day` lets the next day happen.

    Args:
        members: the numbers of up to eight members whose remainders by eight differ.
        payouts: `Payment`s below 0 that the co-op has ordered, and that the bank makes on some day.
        is_mobile: a mobile-money account, which has no batches and whose returns name their receipt.
    """

    def __init__(self, draw, members, start_day, payouts=(), *, is_swept=False, is_mobile=False):
        self.draw, self.members, self.payouts = draw, members, list(payouts)
        self.start_day = self.today = start_day
        self.is_swept, self.is_mobile = is_swept, is_mobile
        self.bookings, self.pending, self._numbers = [], [], count(1)

    def book(self, kind, amount, *payments, **more):
        """Add an entry of today."""
        booking = Booking(next(self._numbers), self.today, amount, kind, payments, **more)
        self.bookings.append(booking)
        return booking

    def draw_payment(self, member=None):
        member = member or self.draw.choice(self.members)
        reference = format_reference("M", member) if self.draw.random() < 0.75 else ""
        return Payment(member, self.draw.choice(AMOUNTS), reference)

    def end_day(self):
        """Sweep the account, and begin a day on which nothing has happened yet."""
        moved = sum(one.amount for one in self.list_bookings(self.today, self.today))
        if self.is_swept and moved:
            self.book("sweep", -moved)
        self.today += 1

    def play_day(self):
        """End today, and book the entries of the next day."""
        self.end_day()
        self._settle_pending()
        for _ in range(self.draw.choice((0, 0, 1, 1, 2, 3))):
            payment = self.draw_payment()
            self.book("payment", payment.amount, payment)
        chances = {self._batch: 0.08, self._fee: 0.06, self._pay_out: 0.15, self._return: 0.12}
        chances |= {self._change_date: 0.1, self._drop: 0.03, self._list_pending: 0.15}
        for event, chance in chances.items():
            if self.draw.random() < chance:
                event()

    def _settle_pending(self):
        for one in self.pending:
            if self.draw.random() < 0.5:
                self.book("payment", one.amount, *one.payments)
        self.pending = []

    def _list_pending(self):
        payment = self.draw_payment()
        self.pending.append(Booking(next(self._numbers), self.today, payment.amount, "payment", (payment,)))

    def _batch(self):
        if not self.is_mobile:
            payments = list(map(self.draw_payment, self.draw.sample(self.members, self.draw.randint(2, 3))))
            self.book("batch", sum(one.amount for one in payments) - self.draw.choice((0, CHARGE)), *payments)

    def _fee(self):
        self.book("fee", -CHARGE)

    def _pay_out(self):
        if self.payouts:
            payment = self.payouts.pop()
            self.book("payout", payment.amount, payment)

    def _choose_recent(self, days, *kinds):
        """Return an entry of the last days that has not been returned, or None."""
        returned = [one.original for one in self.bookings]
        recent = self.list_bookings(self.today - days, self.today - 1)
        fitting = [one for one in recent if one.kind in kinds and one not in returned]
        return self.draw.choice(fitting) if fitting else None

    def _return(self):
        if original := self._choose_recent(8, "payment", "payout"):
            (payment,) = original.payments
            is_anonymous = original.kind == "payment" and self.draw.random() < 0.5
            back = payment._replace(amount=-payment.amount)
            self.book("return", back.amount, back, original=original, is_anonymous=is_anonymous)

    def _change_date(self):
        """Give a payment another day. Often somebody else's equal payment then takes its place."""
        if booking := self._choose_recent(3, "payment"):
            before = booking.day
            booking.day = self.draw.choice(range(before + 1, self.today + 1)[:2])
            if self.draw.random() < 0.5:
                other = self.draw_payment()._replace(amount=booking.amount)
                self.book("payment", other.amount, other).day = before

    def _drop(self):
        if booking := self._choose_recent(3, "payment"):
            self.bookings.remove(booking)

    # --- what the bank knows

    def list_bookings(self, first, last):
        return sorted((one for one in self.bookings if first <= one.day <= last), key=lambda one: one.day)

    def compute_balance(self, day):
        """Return the balance at the end of a day."""
        return sum(one.amount for one in self.bookings if one.day <= day)

    def sum_by_member(self, last):
        """Return what each member has paid up to a day, less what they were paid or got back."""
        totals = Counter()
        for booking in self.list_bookings(self.start_day, last):
            for payment in booking.payments:
                totals[payment.member] += payment.amount
        return totals
