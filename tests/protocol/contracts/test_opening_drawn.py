"""Parts with drawn rows, extreme values among them: none stops a node or breaks a rule."""

from random import Random

from protocol.builtins import LATEST
from protocol.codec import Value
from protocol.contracts import opening
from protocol.contracts.open_book import OPENING
from protocol.contracts.savings.records import ProductKind
from protocol.errors import Code
from protocol.vm.kinds import Data, Fields, Flag, Integer, Kind, Many, Maybe
from protocol.vm.program import literal
from tests.protocol.calls import lending, treasury
from tests.protocol.contracts import savings_world
from tests.protocol.contracts.coop_world import DAY
from tests.protocol.contracts.lending_world import check_sums
from tests.protocol.contracts.opening_world import COUNCIL, SENDER, Newcomer, OldBook, deposit, member
from tests.protocol.drawn_products import draw_product
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP, TILL

METHODS = [(key, one) for key, (_, one) in LATEST.methods.items() if OPENING in one.capabilities]
TODAY = 20_500
SEEDS = 250
DAYS = ("joined", "since", "opened", "start")
USUAL = {
    "member": (1, 1, 1, 3),
    "guarantor": (2,),
    "product": (1, 1, 2),
    "receivable": (0, 0, 1),
    "status": (3, 7),
    "account": (1, 2),
    "class": (1, 1510, 2090, 5020),
    "matures": (0, TODAY + 9),
}


def draw(random: Random, name: str, kind: Kind) -> Value:
    match kind:
        case Maybe():
            return random.choice((None, draw(random, name, kind.kind)))
        case Many():
            return tuple(
                sorted(
                    {
                        draw(random, name, kind.kind)
                        for _ in range(random.randint(kind.low, 3 if kind.low else 1))
                    },
                    key=repr,
                )
            )
        case Fields():
            return tuple(draw(random, field.name, field.kind) for field in kind.fields)
        case Integer() if random.random() < 0.04:
            return random.choice((kind.low, kind.high, kind.high // 3))
        case Integer() if name in DAYS:
            return TODAY - random.choice((500, TODAY))
        case Integer() if name == "due_day":
            return TODAY + random.randint(-450, 450)
        case Integer() if name == "granted":
            return kind.high
        case Integer():
            usual = USUAL.get(name, (1, 2) if kind.high < 1 << 32 else (0, 1, 300, 10**6, 10**15))
            return min(max(random.choice(usual), kind.low), kind.high)
        case Data(name="address"):
            return random.choice((ALICE, CAROL, TILL)).address
        case Data():
            return bytes(kind.low)
        case Flag():
            return random.random() < 0.3
    return "board"


def run_drawn(random: Random) -> tuple[tuple[int, int], int]:
    """Run one drawn row, and the jobs of the year after it; returns its method and its code."""
    # Later versions would refuse every drawn amount, since no total shows it.
    world = Newcomer(None, TODAY, {"opening": 1}, **draw_product(random), enforce_days=30)
    world.gov(
        savings_world.product(kind=ProductKind.FOR_A_TERM, term_days=90),
        treasury.create_fund("Fund", "", COOP, restricted=False),
    )
    key, method = random.choice([*METHODS, *[one for one in METHODS if one[0] == lending.take_over.key] * 8])
    call = (*key, 0, tuple(literal(draw(random, field.name, field.kind)) for field in method.arguments))
    book = OldBook((member(1, ALICE), member(2, BOB), deposit(2, 2, 10**6), call), totals={})
    book.offices = ()
    world.begin(book, days_back=random.choice((0, 31)))
    (receipt,) = world.run(world.tx(book.put(0), actors=(SENDER,), gas=2_000_000)).receipts
    world.do(COUNCIL, opening.stop.instruction(1))
    for days in (1, 40, 400):
        runs = world.run(seconds=days * DAY).job_receipts
        assert Code.INVARIANT not in [receipt.code, *[run.code for run in runs]]
    check_sums(world)
    return key, receipt.code


def test_a_drawn_row_is_taken_or_refused_and_the_books_hold() -> None:
    found = [run_drawn(Random(seed)) for seed in range(SEEDS)]
    taken = {key for key, code in found if not code}
    # A lien needs a loan from an earlier row.
    never = [one.name for key, one in METHODS if key not in taken and one.name != "take_over_lien"]
    assert len(never) <= 2, never
    assert len({code for _, code in found}) > 6
