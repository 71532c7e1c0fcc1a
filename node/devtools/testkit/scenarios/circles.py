"""Stories of saving circles."""

from typing import Final

from node.devtools.testkit.kit import CNY, Coop, Scenario, expect, story
from protocol.errors import Code
from protocol.modules.circles import first as circles
from protocol.modules.circles.first import CIRCLES, DEBTS, SEATS, Order, State, Terms
from protocol.modules.circles.words import Error
from protocol.plugin.v2.values import compute_seal
from protocol.types import Address
from protocol.vm.records import replace

MONDAYS: Final = 1
TERMS: Final = Terms("Mondays", CNY, 2_000, seats=3, days=7, order=Order.SEAT, deposits=0, members=())


def check(coop: Coop) -> None:
    """Check that each round had one pot, each seat at most one, and that all money held is somebody's."""
    for (number,), circle in coop.records(CIRCLES).items():
        seats, is_running = coop.records(SEATS, number), circle.state == State.RUNNING
        pots = sorted(seat.pot_round for seat in seats.values() if seat.pot_round)
        expect(pots, list(range(1, circle.round + (not is_running))) if circle.round else [])
        paid = sum(is_running and seat.paid == circle.round for seat in seats.values())
        kept = sum(seat.deposit + seat.due for seat in seats.values())
        expect((circle.held, circle.taken), (kept + paid * circle.terms.payment, len(seats)))
        for key, seat in seats.items():
            expect(seat.owes, sum(debt.amount for debt in coop.records(DEBTS, *key).values()))


def gather(coop: Coop, terms: Terms, *, mandate: bool = False) -> list[Address]:
    """Let Ana open a circle, and take a seat in it with Bo and Cy."""
    people = coop.members("ana", "bo", "cy")
    circle = coop.call(people[0], circles.open_, people[0], terms)
    for who in people:
        seal = compute_seal(who, "plum") if terms.order == Order.LOT else None
        coop.call(who, circles.join, who, circle, mandate, seal)
    return people


def play_round(coop: Coop, *payers: Address) -> None:
    """Let some members pay, and the week pass."""
    for who in payers:
        coop.call(who, circles.pay, who, MONDAYS)
    coop.wait(days=7)


@story
def on_mandates(coop: Coop) -> None:
    """Three members save on mandates: nobody does anything, and each gets the pot once."""
    people = gather(coop, TERMS, mandate=True)
    for gained in ([4_000, -2_000, -2_000], [2_000, 2_000, -4_000], [0, 0, 0]):
        coop.wait(days=7)
        expect([coop.gained(who) for who in people], gained)
    with coop.refuses(Error.NOT_NOW):
        play_round(coop, people[0])


@story
def stops_paying(coop: Coop) -> None:
    """Ana takes the first pot and stops paying. She joins no other circle until it is paid or forgiven."""
    ana, bo, cy = gather(coop, replace(TERMS, deposits=1))
    coop.call(ana, circles.pay, ana, MONDAYS)
    with coop.refuses(Error.PAID):
        coop.call(ana, circles.pay, ana, MONDAYS)
    for _ in range(3):
        play_round(coop, bo, cy)
    expect([coop.gained(who) for who in (ana, bo, cy)], [2_000, 0, -2_000])
    other = coop.call(bo, circles.open_, bo, TERMS)
    with coop.refuses(Error.OWES):
        coop.call(ana, circles.join, ana, other, False, None)
    with coop.refuses(Error.NOT_OWED):
        coop.call(ana, circles.make_good, ana, MONDAYS, 2_001)
    expect(coop.call(ana, circles.make_good, ana, MONDAYS, 500), 1_500)
    with coop.refuses(Error.NO_DEBT):
        coop.call(bo, circles.forgive, bo, MONDAYS, ana)
    expect(coop.call(cy, circles.forgive, cy, MONDAYS, ana), 1_500)
    expect([coop.gained(who) for who in (ana, bo, cy)], [1_500, 0, -1_500])
    coop.call(ana, circles.join, ana, other, False, None)


@story
def bids(coop: Coop) -> None:
    """Cy gives up 18.00 to get the first pot, and the others share that."""
    ana, bo, cy = gather(coop, replace(TERMS, order=Order.BID), mandate=True)
    with coop.refuses(Error.BID):
        coop.call(cy, circles.bid, cy, MONDAYS, 1_801)
    coop.call(bo, circles.bid, bo, MONDAYS, 1_000)
    expect(coop.call(cy, circles.bid, cy, MONDAYS, 1_800), 4_200)
    coop.wait(days=7)
    expect([coop.gained(who) for who in (ana, bo, cy)], [-1_100, -1_100, 2_200])
    with coop.refuses(Error.NO_BIDDING):
        coop.call(cy, circles.bid, cy, MONDAYS, 1)


@story
def lots(coop: Coop) -> None:
    """The order is drawn from everybody's secret. Ana does not open hers, and comes last."""
    ana, bo, cy = gather(coop, replace(TERMS, order=Order.LOT))
    with coop.refuses(Error.SECRET):
        coop.call(ana, circles.reveal, ana, MONDAYS, "pear")
    for who in (bo, cy):
        expect(coop.call(who, circles.reveal, who, MONDAYS, "plum"), False)
    coop.wait(days=3)
    expect((coop.record(CIRCLES, MONDAYS).state, coop.record(SEATS, MONDAYS, 1).turn), (State.RUNNING, 3))


@story
def handed_over(coop: Coop) -> None:
    """Cy moves away after one round. Di pays her what she has put in, and gets her pot."""
    ana, _, cy = gather(coop, replace(TERMS, deposits=1), mandate=True)
    di = coop.member("di")
    coop.wait(days=7)
    with coop.refuses(Error.BOUND):
        coop.call(ana, circles.hand_over, ana, MONDAYS, di, 0)
    for taker in (di, cy):
        coop.call(cy, circles.hand_over, cy, MONDAYS, taker, 4_000)
    expect(coop.record(SEATS, MONDAYS, 3).taker, None)
    coop.call(cy, circles.hand_over, cy, MONDAYS, di, 4_000)
    with coop.refuses(Error.NOT_OFFERED):
        coop.call(di, circles.take_over, di, MONDAYS, cy, 3_999, True)
    coop.call(di, circles.take_over, di, MONDAYS, cy, 4_000, True)
    coop.wait(days=7)
    expect((coop.gained(cy), coop.gained(di)), (0, -6_000))
    coop.wait(days=7)
    expect((coop.gained(cy), coop.gained(di)), (0, 0))


@story
def frozen(coop: Coop) -> None:
    """Ana's account takes no money on her day. The circle goes on, and her pot waits for her."""
    ana, bo, _ = gather(coop, TERMS, mandate=True)
    coop.call(ana, circles.pay, ana, MONDAYS)
    coop.freeze(ana)
    coop.wait(days=7)
    coop.freeze(ana, on=False)
    expect(coop.call(bo, circles.claim, MONDAYS, ana), 6_000)
    with coop.refuses(Error.NOTHING_DUE):
        coop.call(bo, circles.claim, MONDAYS, ana)


@story
def never_full(coop: Coop) -> None:
    """A circle does not begin while a seat is free. Bo leaves; after 90 days all deposits go back."""
    ana, bo, cy = gather(coop, replace(TERMS, seats=4, deposits=2))
    with coop.refuses(Error.NOT_NOW):
        play_round(coop, ana)
    expect(coop.call(bo, circles.leave, bo, MONDAYS), 4_000)
    with coop.refuses(Error.NO_SEAT):
        coop.call(bo, circles.leave, bo, MONDAYS)
    coop.wait(days=90)
    expect(([coop.gained(who) for who in (ana, bo, cy)], coop.purses(circles.MODULE)), ([0, 0, 0], {}))


@story
def who_may_join(coop: Coop) -> None:
    """A circle takes each member whom it names, once."""
    ana, bo, cy, di = coop.members("ana", "bo", "cy", "di")
    with coop.refuses(Error.NO_CIRCLE):
        coop.call(ana, circles.join, ana, MONDAYS, False, None)
    for wrong in (replace(TERMS, members=(ana, bo, bo)), replace(TERMS, deposits=4)):
        with coop.refuses(Error.TERMS):
            coop.call(ana, circles.open_, ana, wrong)
    coop.call(ana, circles.open_, ana, replace(TERMS, members=(ana, bo, cy)))
    coop.call(ana, circles.join, ana, MONDAYS, False, None)
    for error, who, seal in (
        (Error.SEATED, ana, None),
        (Error.NOT_ASKED, di, None),
        (Error.SEAL, bo, bytes(32)),
        (Code.ROLE, coop.stranger("zed"), None),
    ):
        with coop.refuses(error):
            coop.call(who, circles.join, who, MONDAYS, False, seal)


STORIES: Final[tuple[Scenario, ...]] = (
    on_mandates,
    stops_paying,
    bids,
    lots,
    handed_over,
    frozen,
    never_full,
    who_may_join,
)
