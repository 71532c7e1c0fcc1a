"""A co-op without members that brings in old books: the world of the tests of `opening`."""

from collections import Counter
from collections.abc import Sequence
from typing import Any

from protocol import codec
from protocol.codec import Value
from protocol.contracts import opening
from protocol.contracts.assets.take_over import take_over_cash
from protocol.contracts.ledger.books import list_balances
from protocol.contracts.lending import take_over as old_loans
from protocol.contracts.lending.old_schedule import OldRow
from protocol.contracts.lending.records import LOAN_OFFICER
from protocol.contracts.members import take_over as old_members
from protocol.contracts.members.records import MemberKind, MemberStatus
from protocol.contracts.open_book import Reserved, Span
from protocol.contracts.opening_limits import NamedOffice
from protocol.contracts.savings import take_over as old_savings
from protocol.contracts.treasury.take_over import take_over_account
from protocol.merkle.proof import list_root, prove_item
from protocol.money import days_from_date
from protocol.vm.program import NO_ACTOR, acted_by
from protocol.vm.view import View
from tests.protocol.calls import auth, shares
from tests.protocol.contracts import lending_world, savings_world
from tests.protocol.contracts.coop_world import BOARD1, BOARD2, DAY, HASH, Coop
from tests.protocol.contracts.lending_world import COMMITTEE1, OFFICER, Lender
from tests.protocol.ledger_world import COOP, CURRENT, TILL, Person

COUNCIL, SENDER = BOARD1, BOARD2
PAR = 500
IN_2012 = days_from_date(2012, 2, 14)
RESERVED = Reserved(members=Span(1, 100), accounts=Span(1, 100), loans=Span(1, 100))


class OldBook:
    """Parts, and the trial balance that they make, debits above 0.

    Args:
        contra: the part of a class's total that stands on its other side.
    """

    def __init__(
        self,
        *parts: Sequence[Value],
        totals: dict[int, int],
        reserved: Reserved = RESERVED,
        contra: dict[int, int] | None = None,
    ) -> None:
        self.parts = [codec.encode(((), tuple(acted_by(NO_ACTOR, call) for call in part))) for part in parts]
        self.totals, self.reserved = totals, reserved
        self.contra = contra or {}
        given = (old_members.take_office.contract, old_members.take_office.id)
        self.offices = tuple(NamedOffice(*call[3]) for part in parts for call in part if call[:2] == given)

    def begin(self, day: int, until: int, *offices: NamedOffice) -> Value:
        lines = [(class_, net - self.contra.get(class_, 0)) for class_, net in self.totals.items()]
        totals = tuple(opening.ClassTotal(*pair) for pair in sorted([*lines, *self.contra.items()]))
        terms = (list_root(self.parts), len(self.parts), COOP, day, totals, self.reserved, until)
        offices = offices or self.offices
        if offices:
            return opening.begin_with_offices.instruction(*terms, offices)
        return opening.begin.instruction(*terms)

    def put(self, part: int, book: int = 1) -> Value:
        return opening.put.instruction(book, part, self.parts[part], prove_item(self.parts, part).path)


def balance_with_cash(*calls: Value, totals: dict[int, int], cash: int = 10**7) -> OldBook:
    """Return a book of one part, with so much cash, and a surplus that takes the rest."""
    rest = -cash - sum(totals.values())
    last = (
        take_over_cash.instruction(TILL.address, False, cash),
        take_over_account.instruction(3050, 0, rest),
    )
    return OldBook((*calls, *last), totals=totals | {1020: cash, 3050: rest})


def member(number: int, who: Person, **changes: Any) -> Value:
    usual = {"kind": MemberKind.PERSON, "joined": IN_2012, "status": MemberStatus.ACTIVE, "tag": None}
    return old_members.take_over.instruction(number, account=who.address, kyc_commit=HASH, **usual | changes)


def deposit(account: int, owner: int, balance: int, **changes: Any) -> Value:
    usual = {"product": 1, "interest": 0, "opened": IN_2012, "matures": 0, "rate_ppm": None}
    return old_savings.take_over.instruction(account, owner, balance=balance, **usual | changes)


def loan(number: int, owner: int, rows: Sequence[tuple[int, int, int]], **changes: Any) -> Value:
    usual = {
        "product": 1,
        "granted": 120_000,
        "start": rows[0][0] - 200,
        "rate_ppm": None,
        "receivable": 0,
        "penalties": 0,
        "advance": 0,
        "is_charged_off": False,
        "guarantees": (),
        "collateral": (),
    }
    schedule = tuple(OldRow(*row) for row in rows)
    return old_loans.take_over.instruction(number, owner, rows=schedule, **usual | changes)


class Newcomer(Lender):
    """A co-op on the newest contracts with a council, a class of shares and two products, and no member."""

    def __init__(
        self,
        saving: dict[str, Any] | None = None,
        day: int = 0,
        versions: dict[str, int] = CURRENT,
        **changes: Any,
    ) -> None:
        Coop.__init__(self, versions=versions)
        if day:
            self.go_to(day)
        self.gov(
            *[auth.open(who) for who in (OFFICER, COMMITTEE1)],
            auth.grant_role(OFFICER, LOAN_OFFICER),
            auth.grant_role(COMMITTEE1, "credit"),
            auth.grant_role(COUNCIL, "council"),
            shares.create_class("Member share", COOP, PAR, True, 5, 100, 0, 10_000, 0, 0),
            savings_world.product(**saving or {}),
            lending_world.product(**changes),
        )

    def go_to(self, day: int) -> None:
        """Jump to the morning of a day, and let its jobs run."""
        go_to(self, day)

    def begin(self, book: OldBook, days_back: int = 0, open_days: int = 7) -> None:
        self.do(COUNCIL, book.begin(self.day - days_back, self.time + open_days * DAY))

    def put(self, book: OldBook, *parts: int, number: int = 1) -> None:
        """Send parts in one block."""
        self.ok(*[self.tx(book.put(n, number), actors=(SENDER,), gas=2_000_000) for n in parts])

    def finish(self, number: int = 1) -> None:
        self.do(SENDER, opening.finish.instruction(number))

    def load(self, book: OldBook, days_back: int = 0) -> None:
        self.begin(book, days_back)
        for part in range(len(book.parts)):
            self.put(book, part)
        self.finish()

    def trial_balance(self) -> Counter[int]:
        """Return debits less credits of each class that has a balance."""
        found = list_balances(View(self.state), COOP)
        return Counter({c: total if c // 1_000 in (1, 5, 9) else -total for c, total in found if total})


def go_to(world: Coop, day: int) -> None:
    world.run(seconds=max(day * DAY + 3_600 - world.time, 1))
    world.run(seconds=2)
