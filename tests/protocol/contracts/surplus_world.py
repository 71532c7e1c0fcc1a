"""A co-op on the newest contracts that closes years and shares them: the world of the tests of surplus."""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Any

from protocol import codec
from protocol.chain.receipt import Receipt
from protocol.chain.validators import Validator
from protocol.codec import Value
from protocol.contracts.ledger.accounts import AccountName, get_account
from protocol.contracts.ledger.accounts import Side as LegSide
from protocol.contracts.surplus import notes, paying, plans
from protocol.contracts.surplus.records import (
    CLAIMS,
    PAID_PARTS,
    RECORDER,
    Line,
    Measure,
    Plan,
    Source,
    Summary,
    Terms,
    get_plan,
    payable_key,
)
from protocol.contracts.surplus.rows import Payout, compute_payout
from protocol.contracts.treasury.bookings import Entry, Side, book
from protocol.money import days_from_date
from protocol.transition import BlockContext
from protocol.vm.view import View
from tests.protocol.calls import auth, ledger, registry, shares, treasury
from tests.protocol.contracts.coop_world import BOARD1, BOARD2, DAY, HASH, Coop, check_books
from tests.protocol.contracts.opening_world import Newcomer, go_to
from tests.protocol.ledger_world import COOP, CURRENT, Person, person

NODES = NORTH, SOUTH, EAST = tuple(person(name) for name in ("node", "south node", "east node"))
CLERK = person("recorder")
HOURS = Measure(Source.NOTED, name="hours")


class Sharing(Coop):
    """Three validators, a recorder and so many members, on the first day of 2026."""

    trial_balance = Newcomer.trial_balance

    def __init__(self, members: int = 3, versions: dict[str, int] = CURRENT) -> None:
        super().__init__(versions=versions)
        self.gov(registry.set_parameter("quota_gas_per_day", 20_000_000, from_height=0))
        self.gov(*map(auth.open, (*NODES, CLERK)), auth.grant_role(CLERK, RECORDER))
        self.gov(treasury.set_tiers(COOP, 1 << 60, 1 << 60, delay_seconds=0))
        for _ in range(3):
            self.run()
        self.people = {self.join(who, 0): who for who in [person(f"member {n}") for n in range(members)]}
        self.book(4020, 2190, -self.trial_balance()[4020])  # so that entry fees make no result

    def next_context(self, seconds: int = 1) -> BlockContext:
        context = super().next_context(seconds)
        others = tuple(Validator(f"operator {n}", NODES[n].key, NODES[n].key) for n in (1, 2))
        validators = sorted((*context.record.validators, *others), key=lambda one: one.consensus_key)
        return replace(context, record=replace(context.record, validators=tuple(validators)))

    @property
    def day(self) -> int:
        return int(self.time) // DAY

    def go_to(self, year: int, month: int = 1, day: int = 1) -> None:
        go_to(self, days_from_date(year, month, day))

    def give(self, member: int, amount: int) -> Person:
        who = self.people[member]
        self.gov(ledger.open((0, CLERK.address, 1020, COOP, 0), flags=None))
        self.gov(ledger.leg((0, CLERK.address, 1020, COOP, 0), free_balance(who), amount, 0, 1, b""))
        return who

    def book(self, debit: int, credit: int, amount: int, year: int = 0) -> None:
        """Book between general classes, the other way below 0."""
        if amount:
            sides = (Side(debit), Side(credit)) if amount > 0 else (Side(credit), Side(debit))
            (number,) = self.do(BOARD1, book.instruction(Entry(COOP, *sides, abs(amount), HASH, year)))
            self.gov(treasury.approve_booking(number))

    def create_class(self, par: int = 1, maximum: int = 10**9, cap_ppm: int = 0) -> Value:
        return self.gov(shares.create_class("Share", COOP, par, False, 0, maximum, 0, 10_000, 0, cap_ppm))[0]

    def close(self, year: int = 2026, result: int = 0) -> Value:
        """Earn so much, and close the year in the February after it."""
        self.book(2190, 4090, result)
        self.go_to(year + 1, 2)
        return self.do(BOARD1, treasury.close_year(COOP, year))[0]

    def note(self, points: Mapping[int, int | None], measure: str = "hours", year: int = 2026) -> Value:
        return self.do(CLERK, note(points, measure, year))[0]

    def confirm(self, plan: int, summary: Summary, nodes: Iterable[Person] = (NORTH, SOUTH)) -> None:
        for node in nodes:
            self.do(node, confirm(node, plan, summary))

    def prepare(self, terms: Terms, payout: Payout) -> int:
        """Plan, and let two validators confirm."""
        (plan,) = self.do(BOARD1, plans.plan.instruction(terms))
        assert type(plan) is int
        self.confirm(plan, payout.summary)
        return plan

    def prepare_by_hours(self, hours: dict[int, int], year: int = 2026, **line: Any) -> tuple[int, Payout]:
        """Prepare a plan in which an hour brings one unit."""
        self.note(hours, year=year)
        terms = Terms(COOP, year, (Line("By hours", HOURS, rate_ppm=1_000_000, **line),))
        payout = compute_payout(terms.lines, 365, [hours], {}, ())
        return self.prepare(terms, payout), payout

    def pay_part(self, plan: int, payout: Payout, part: int = 0) -> Receipt:
        return self.ok(self.tx(pay(plan, payout, part), actors=(BOARD2,), gas=paying.PART_GAS))[0]

    def get_plan(self, number: int) -> Plan:
        return get_plan(View(self.state), number)

    def list_legs(self, *codes: int) -> list[tuple[AccountName, AccountName, int, bytes]]:
        """List debit, credit, amount and ref of the legs with some codes."""
        rows = [(row.account, codec.decode_own(row.raw)) for rows in self.journal.values() for row in rows]
        return [
            (AccountName.from_key(account), AccountName.from_key(contra), amount, ref)
            for account, (_, _, _, contra, side, amount, code, ref, _) in rows
            if side == LegSide.DEBIT and code in codes
        ]

    def check_owed(self, plan: int, payout: Payout) -> None:
        """Check that class 2050 of a plan is the rows that are not paid, and the claims."""
        view = View(self.state)
        paid = {PAID_PARTS.parts(key)[1] for key, _ in PAID_PARTS.scan(view, plan)}
        unpaid = [row for part in payout.parts if part.number not in paid for row in part.rows]
        claims = [row.amount for key, row in CLAIMS.scan(view) if CLAIMS.parts(key)[2] == plan]
        account = get_account(view, payable_key(plan, COOP))
        assert account.credit_balance == sum(row.gross for row in unpaid) + sum(claims)
        check_books(self)


def free_balance(who: Person) -> Value:
    return (0, who.address, 2010, COOP, 0)


def note(points: Mapping[int, int | None], measure: str = "hours", year: int = 2026) -> Value:
    return notes.note.instruction(measure, year, tuple(notes.MemberPoints(*pair) for pair in points.items()))


def confirm(node: Person, plan: int, summary: Summary) -> Value:
    return plans.confirm.instruction(node.address, node.key, plan, summary)


def pay(plan: int, payout: Payout, part: int = 0) -> Value:
    return paying.pay.instruction(plan, *payout.parts[part])
