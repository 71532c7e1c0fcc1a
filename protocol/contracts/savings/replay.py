"""How an account's interest changes when a movement of today counts from an earlier day. It writes nothing.

The recent movements are played twice, and only the difference is used. What the record of movements lacks,
such as those before version 4, therefore has little or no effect.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from itertools import groupby
from operator import sub
from typing import Final, NamedTuple

from protocol.contracts.savings.history import DayMovement, read_movements
from protocol.contracts.savings.interest import find_renewal
from protocol.contracts.savings.rates import compute_earned, list_bands
from protocol.contracts.savings.records import Account, Basis, Product, ProductKind
from protocol.vm.view import View

DAY_GAS: Final = 60
"""For each replayed day on which the account has moved or a period has begun."""


class Span(NamedTuple):
    """Days on which each band earns on so much more."""

    first_day: int
    end_day: int
    bands: list[int]


class Difference(NamedTuple):
    """The change of what has earned, and the account's `base` and `put_in` of today."""

    spans: list[Span]
    base: int
    put_in: int


@dataclass(frozen=True, slots=True)
class Replay:
    """An account that is settled up to today, with its balance."""

    view: View
    number: int
    account: Account
    product: Product
    balance: int

    def shift(self, moved: DayMovement, day: int) -> Difference:
        """Work out what changes if a movement, which the balance includes, happened on an earlier day."""
        account, product, today = self.account, self.product, self.account.as_of
        old = self._read(day)
        without = old | {today: old[today].add(DayMovement(-moved.amount, -moved.put_in))}
        new = without | {day: without[day].add(moved)}
        days = sorted(old)
        (before, old_put_in), (after, new_put_in) = self._play(old), self._play(new)
        base, put_in = account.base, account.put_in
        if product.kind == ProductKind.REGULAR:
            put_in = max(put_in + new_put_in - old_put_in, 0)
            base = self.balance if put_in >= product.monthly else 0
        elif product.basis == Basis.MINIMUM:
            # The account knows the running period better, since a low within one day counts too.
            rise = after[-1] - self._play(without, moved.amount)[0][-1]
            base, begin = min(after[-1], base + max(rise, 0)), find_renewal(product, today)
            for at in [at for at, one in enumerate(days) if one >= begin]:
                before[at], after[at] = account.base, base
        spans: list[Span] = []
        for first, end, was, is_now in zip(days, days[1:], before, after, strict=False):
            bands = list(map(sub, list_bands(product.floors, is_now), list_bands(product.floors, was)))
            spans.append(
                Span(spans.pop().first_day if spans and spans[-1].bands == bands else first, end, bands)
            )
        return Difference([span for span in spans if any(span.bands)], base, put_in)

    def sum_earned(self, spans: list[Span], end_day: int) -> int:
        """Compute exactly what some spans earn before a day, at the rates of each day."""
        return sum(
            [
                compute_earned(self.view, self.account.product, self.product, bands, first, min(end, end_day))
                for first, end, bands in spans
                if first < end_day
            ]
        )

    def _read(self, day: int) -> dict[int, DayMovement]:
        """Read the movements since a day's period began, with an empty one wherever the base can change."""
        today, begin = self.account.as_of, max(find_renewal(self.product, day), self.account.opened)
        movements, days = read_movements(self.view, self.number, begin), [day, today]
        while begin <= today:
            days.append(begin)
            begin = find_renewal(self.product, begin, 1)
        self.view.charge(DAY_GAS * (len(movements) + len(days)))
        return dict.fromkeys(days, DayMovement()) | movements

    def _play(self, movements: Mapping[int, DayMovement], less: int = 0) -> tuple[list[int], int]:
        """Return the base from each day on, and the contributions of the last period."""
        product, bases, put_in = self.product, list[int](), 0
        balance = self.balance - less - sum([one.amount for one in movements.values()])
        for _, days in groupby(sorted(movements), lambda day: find_renewal(product, day)):
            period, put_in = [], 0
            for day in days:
                balance, put_in = balance + movements[day].amount, max(put_in + movements[day].put_in, 0)
                is_waiting = product.kind == ProductKind.REGULAR and put_in < product.monthly
                period.append(0 if is_waiting else max(balance, 0))
            bases += [min(period)] * len(period) if product.basis == Basis.MINIMUM else period
        return bases, put_in
