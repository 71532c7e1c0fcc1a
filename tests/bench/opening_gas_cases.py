"""A gas case for each method of opening books and of bookings by hand, in a world of their own."""

from dataclasses import replace

from protocol.builtins import REGISTRY, WITHOUT_CONTROLS
from protocol.contracts import opening
from protocol.contracts.assets.take_over import take_over_balance, take_over_cash
from protocol.contracts.lending.take_over import take_over_lien
from protocol.contracts.members.take_over import take_office
from protocol.contracts.open_book import OPENING, Reserved, Span
from protocol.contracts.opening_limits import NamedOffice
from protocol.contracts.shares.take_over import take_over as take_over_shares
from protocol.contracts.treasury.bookings import Entry, Side, book
from protocol.contracts.treasury.take_over import take_over_account, take_over_fund, take_over_line
from tests.bench.gas_cases import Case, by, gov, index_by_method
from tests.protocol.calls import as_vote, auth, members, treasury
from tests.protocol.contracts.coop_world import DAY, HASH
from tests.protocol.contracts.opening_world import (
    IN_2012,
    SENDER,
    Newcomer,
    OldBook,
    balance_with_cash,
    deposit,
    loan,
    member,
)
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP, TILL

BOOK = OldBook((member(1, ALICE),), (member(2, BOB),), totals={})


def make_opening_world() -> Newcomer:
    """Return a co-op with a book of which one part is in, and two bookings: one waits, one is approved."""
    world = Newcomer()
    world.gov(
        treasury.create_fund("Education", "", COOP, restricted=False),
        treasury.set_tiers(COOP, first=10, second=10, delay_seconds=DAY),
        members.define_role("auditor", "", "", 0, 0, holders_max=3, members_only=True),
        *[auth.grant_role(who, "treasurer") for who in (BOB, CAROL)],
    )
    world.do(BOB, _ask_booking(10), _ask_booking(11))
    world.gov(treasury.approve_booking(2))
    world.begin(BOOK)
    world.put(BOOK, 0)
    return world


def _ask_booking(amount: int) -> tuple:
    return book.instruction(Entry(COOP, Side(5020), Side(2110), amount, HASH, year=0))


def make_opening_cases(world: Newcomer) -> dict[tuple[int, int], Case]:
    day, until, stop = world.day, world.time + DAY, opening.stop.instruction(1)
    rest = balance_with_cash(totals={})
    rest.reserved = Reserved(Span(101, 200), Span(), Span())
    rows = (
        member(2, BOB, tag=HASH),
        take_office.instruction(ALICE.address, "auditor", 0),
        take_over_shares.instruction(1, 1, shares=9, instalment=0, since=IN_2012),
        deposit(1, 1, 50_000),
        loan(1, 1, [(day + 30 * n, 5_000, 500) for n in range(18)]),
        take_over_cash.instruction(TILL.address, False, 9),
        take_over_balance.instruction(ALICE.address, 9),
        take_over_account.instruction(1510, 0, 9),
        take_over_fund.instruction(1, 9),
        take_over_line.instruction(1, "Courses", 9, spent=1, year=2026, carry=False, owner=""),
    )
    cases = (
        gov(stop, rest.begin(day, until)),
        gov(stop, rest.begin(day, until, NamedOffice(ALICE.address, "auditor", 0))),
        by(SENDER, BOOK.put(1)),
        by(SENDER, BOOK.put(1), opening.finish.instruction(1)),
        gov(stop),
        gov(stop, opening.resume.instruction(1, until)),
        *[Case(as_vote(row), (), OPENING.name) for row in rows],
        Case(as_vote(rows[4], take_over_lien.instruction(1)), (), OPENING.name),
        by(BOB, _ask_booking(10)),
        by(CAROL, treasury.approve_booking(1)),
        by(BOB, treasury.reject_booking(1)),
        by(BOB, treasury.post_booking(2), after=DAY),
    )
    return index_by_method(*[replace(case, contracts=REGISTRY.at(WITHOUT_CONTROLS)) for case in cases])
