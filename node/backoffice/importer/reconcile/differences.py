"""Pair the members and loans of two systems, and list where their balances differ."""

import re
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping
from datetime import date
from enum import StrEnum
from typing import Final, NamedTuple

import msgspec

from node.backoffice.importer.reconcile.balances import Amounts, Balances, Item

_DIGITS: Final = re.compile(r"\D*?0*(\d{1,10})\D*")


class Holder(StrEnum):
    """Whose balance it is."""

    MEMBER = "member"
    LOAN = "loan"
    COOP = "coop"


class Difference(msgspec.Struct, frozen=True):
    """A balance that is not the same; None on the side that lacks the member or the loan.

    Args:
        number: that of the old system; `#53` for what only the chain has; empty for the co-op's own.
    """

    holder: Holder
    number: str
    item: Item
    product: str
    old: int | None
    chain: int | None

    @property
    def key(self) -> tuple[str, ...]:
        """Return what stays the same from day to day."""
        return self.holder, self.number, self.item, self.product

    @property
    def amount(self) -> int:
        """Return what the chain lacks; below zero, what it has too much."""
        return (self.old or 0) - (self.chain or 0)


class Total(msgspec.Struct, frozen=True):
    """The sum of one item in both systems."""

    old: int
    chain: int


class Numbers(NamedTuple):
    """The chain's numbers of members and loans, by those of the old system."""

    members: Mapping[str, int]
    loans: Mapping[str, int]


def list_differences(old: Balances[str], chain: Balances[int], known: Numbers) -> list[Difference]:
    """List the differences: of members in the order of the export, then of loans, then of cash."""
    members = _pair_members(old, chain, known.members)
    loans = _pair_loans(old, chain, known.loans, members)
    old_loans = {number: loan.amounts for number, loan in old.loans.items()}
    chain_loans = {number: loan.amounts for number, loan in chain.loans.items()}
    return [
        *_compare_all(Holder.MEMBER, old.members, chain.members, members),
        *_compare_all(Holder.LOAN, old_loans, chain_loans, loans),
        *(_compare(Holder.COOP, "", old.cash, chain.cash) if old.cash else ()),
    ]


def sum_totals(old: Balances[str], chain: Balances[int]) -> dict[Item, Total]:
    """Sum each item that either system has; cash only where the export tells it."""
    old_sums, chain_sums = Counter[Item](), Counter[Item]()
    for sums, side in ((old_sums, old), (chain_sums, chain)):
        loans = [loan.amounts for loan in side.loans.values()]
        for amounts in (*side.members.values(), *loans, *([side.cash] if old.cash else ())):
            for (item, _), amount in amounts.items():
                sums[item] += amount
    return {
        item: Total(old_sums[item], chain_sums[item]) for item in Item if old_sums[item] or chain_sums[item]
    }


def _pair_members(old: Balances[str], chain: Balances[int], known: Mapping[str, int]) -> dict[str, int]:
    """Pair those who joined since the cut-over by their digits: M-0051 is 51."""
    pairs, taken = dict(known), set(known.values())
    candidates = defaultdict(list)
    for number in old.members:
        if number not in pairs and (digits := _DIGITS.fullmatch(number)):
            candidates[int(digits[1])].append(number)
    for on_chain, (number, *others) in candidates.items():
        if not others and on_chain in chain.members and on_chain not in taken:
            pairs[number] = on_chain
    return pairs


def _pair_loans(
    old: Balances[str], chain: Balances[int], known: Mapping[str, int], members: Mapping[str, int]
) -> dict[str, int]:
    """Pair a member's new loans: those of one day and amount, then the only one that is left."""
    pairs, taken = dict(known), set(known.values())
    unpaired: dict[int | None, dict[int, tuple[date, int]]] = defaultdict(dict)
    for on_chain, there in chain.loans.items():
        if on_chain not in taken:
            unpaired[there.member][on_chain] = there.start, there.granted
    left = defaultdict(list)
    for number, loan in old.loans.items():
        if number not in pairs:
            member, terms = members.get(loan.member), (loan.start, loan.granted)
            if equal := [one for one, other in unpaired[member].items() if other == terms]:
                pairs[number] = equal[0]
                del unpaired[member][equal[0]]
            else:
                left[member].append(number)
    for member, numbers in left.items():
        if len(numbers) == len(unpaired[member]) == 1:
            (pairs[numbers[0]],) = unpaired[member]
    return pairs


def _compare_all(
    holder: Holder, old: Mapping[str, Amounts], chain: Mapping[int, Amounts], pairs: Mapping[str, int]
) -> Iterator[Difference]:
    """Compare members or loans. A known one may be left out where nothing is left of it."""
    for number, amounts in old.items():
        there = chain.get(pairs[number], Counter()) if number in pairs else None
        yield from _compare(holder, number, amounts, there)
    old_numbers = {on_chain: number for number, on_chain in pairs.items()}
    for on_chain, amounts in chain.items():
        if on_chain not in old_numbers:
            yield from _compare(holder, f"#{on_chain}", None, amounts)
        elif old_numbers[on_chain] not in old and any(amounts.values()):
            yield from _compare(holder, old_numbers[on_chain], None, amounts)


def _compare(holder: Holder, number: str, old: Amounts | None, chain: Amounts | None) -> list[Difference]:
    there, here = old or Counter(), chain or Counter()
    keys = [key for key in {**there, **here} if there[key] != here[key]]
    if not keys and (old is None or chain is None):
        keys = [(Item.SHARES, "")]  # of a new member who owns nothing yet
    return [
        Difference(
            holder, number, *key, None if old is None else old[key], None if chain is None else chain[key]
        )
        for key in keys
    ]
