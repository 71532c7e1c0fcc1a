"""Calibration cases of lending. They run in the hall of `coop_gas_cases.py`.

Alice has applied twice, Bob is approved, Carol pays a loan with an instalment a day and has paid ahead once.
"""

from protocol.codec import Value
from protocol.contracts.lending import records as l
from protocol.contracts.lending.collection import charge_off
from protocol.contracts.security import api
from protocol.contracts.security.records import get_case, put_case
from protocol.vm.records import replace
from protocol.vm.view import View
from tests.bench.gas_cases import Case, by, gov
from tests.protocol.calls import auth, ledger, lending, security
from tests.protocol.contracts.coop_world import BOARD2, DAY, HASH
from tests.protocol.contracts.lending_world import COMMITTEE1, OFFICER, product
from tests.protocol.contracts.test_elections import Assembly
from tests.protocol.contracts.test_security import worth
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP, NONE, TILL, Person

FIRST = 101
"""Number of the first loan; lower ones belong to the cases of security."""


def ask_for(who: Person) -> Value:
    return lending.apply(who, product=1, principal=2_000, rows=12, income=1_000_000, purpose="Roof")


def found_lending(hall: Assembly) -> None:
    for who, role in ((COMMITTEE1, "credit"), (OFFICER, l.LOAN_OFFICER)):
        hall.gov(auth.open(who), auth.grant_role(who, role))
    reserve: Value = (0, TILL.address, 3020, COOP, 0)
    cash: Value = (0, TILL.address, 1020, COOP, 0)
    hall.gov(
        ledger.open(reserve, flags=None),
        ledger.leg(cash, reserve, amount=1_000_000, at_most=0, code=1, ref=b""),
    )
    # Income beside it, so that losses leave the co-op the surplus that the cases of treasury need.
    income: Value = (0, TILL.address, 4020, COOP, 0)
    hall.gov(
        ledger.open(income, flags=None), ledger.leg(cash, income, amount=10_000, at_most=0, code=1, ref=b"")
    )
    hall.gov(product(period_unit=1, penalty_flat=50, approvals=1))
    view = View(hall.state)
    l.COUNTER.put(view, l.COUNTER.key(), l.Counter(products=1, loans=FIRST - 1))
    hall.write(view.collect_writes())
    for who in (ALICE, ALICE, BOB, CAROL):
        hall.do(who, ask_for(who))
    for who, loan in ((BOB, FIRST + 2), (CAROL, FIRST + 3)):
        hall.do(who, lending.decide(loan))
    hall.do(CAROL, accept(hall, CAROL, FIRST + 3))
    _found_losses(hall)
    _found_short(hall)
    hall.do(CAROL, lending.repay(CAROL, FIRST + 3, amount=20), lending.ask_plan(CAROL, FIRST + 3, rows=24))


def _found_losses(hall: Assembly) -> None:
    """Carol's second loan is charged off, and what stood for it is sold."""
    loss = FIRST + 4
    hall.do(CAROL, ask_for(CAROL))
    hall.do(CAROL, security.pledge_document(CAROL, loss, HASH), lending.decide(loss))
    hall.do(BOARD2, worth(loss, 1, 100))
    hall.do(CAROL, accept(hall, CAROL, loss))
    with hall.open_context() as below:
        ctx = below.enter(l.ID)
        api.auction(ctx, loss, 100)
        charge_off(ctx, loss)
        api.mark_late(ctx, loss, False)  # she stands for others in the cases of security
    hall.do(BOB, security.bid(BOB, loss, piece=1, price_most=500))


def _found_short(hall: Assembly) -> None:
    """Carol's third loan has too little behind it, and nobody has added to it."""
    short = FIRST + 5
    hall.do(CAROL, ask_for(CAROL))
    hall.do(CAROL, security.pledge_document(CAROL, short, HASH), lending.decide(short))
    hall.do(BOARD2, worth(short, 1, 100))
    hall.do(CAROL, accept(hall, CAROL, short))
    view = View(hall.state)
    put_case(view, short, replace(get_case(view, short), margin_day=1))
    hall.write(view.collect_writes())


def accept(hall: Assembly, who: Person, loan: int) -> Value:
    offer = hall.ask("lending", "offer", loan, int(hall.time) // DAY)
    return lending.accept(who, loan, offer.terms_hash, offer.annual_ppm)


def lending_cases(hall: Assembly) -> list[Case]:
    paid = FIRST + 3
    return [
        gov(product()),
        gov(lending.close_product(product=1)),
        by(BOB, ask_for(BOB)),
        by(ALICE, lending.decide(FIRST)),
        by(COMMITTEE1, lending.approve(FIRST + 1)),
        by(COMMITTEE1, lending.reject(FIRST)),
        by(ALICE, lending.withdraw(ALICE, FIRST)),
        by(BOB, accept(hall, BOB, FIRST + 2)),
        by(CAROL, lending.repay(CAROL, paid, amount=100)),
        by(CAROL, lending.pay_due(CAROL, paid, at_most=100), after=DAY),
        by(CAROL, lending.refund(CAROL, paid)),
        by(OFFICER, lending.waive(paid, of_interest=False, amount=10), after=3 * DAY),
        by(OFFICER, lending.reverse(paid, event=1)),
        by(CAROL, lending.recover(CAROL, FIRST + 4, amount=10)),
        by(CAROL, lending.collect(FIRST + 4)),
        by(CAROL, lending.ask_plan(CAROL, paid, rows=20)),
        by(COMMITTEE1, lending.reschedule(paid)),
        by(OFFICER, lending.call_in(FIRST + 5)),
        Case((lending.run_day(product=1, actor=NONE),), (), "sched:lending", 2 * DAY),
    ]
