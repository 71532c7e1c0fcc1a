"""shares, since version 2: rounding takes neither a member's money nor the way out."""

import pytest

from protocol.contracts.ledger.chart import Chart
from protocol.contracts.shares.errors import SharesError
from tests.protocol.calls import shares
from tests.protocol.contracts.coop_world import DAY, Coop, check_books
from tests.protocol.contracts.test_shares import PAR, create, lose, redeem, total
from tests.protocol.ledger_world import ALICE, BOB, CAROL, CURRENT

ENTRY_FEES = 20


def make_holders(leaving: int, staying: int, par: int = PAR, cap: int = 10_000, versions=CURRENT) -> Coop:
    """Alice has asked for all her shares; Bob stays."""
    coop = Coop(versions=versions)
    coop.gov(create(0, 1_000, cap=cap, par=par))
    for who, count in ((ALICE, leaving), (BOB, staying)):
        coop.join(who, count * par)
        coop.do(who, shares.buy(who, class_=1, shares=count))
    coop.do(ALICE, shares.request(ALICE, class_=1, shares=leaving))
    return coop


@pytest.mark.parametrize(("cap", "a_year"), [(1_000, 1), (1, 1), (0, 0)])
def test_a_queue_that_stood_still_pays_a_share_a_year(cap: int, a_year: int) -> None:
    coop = make_holders(3, 6, cap=cap, versions={"shares": 1})
    assert coop.code(BOB, redeem()) == SharesError.YEARLY_CAP
    coop.upgrade("shares")
    for year in (1, 2, 3):
        coop.run(seconds=DAY)
        coop.run(seconds=DAY)
        assert coop.free(ALICE) == year * a_year * PAR
        coop.run(seconds=365 * DAY)
    check_books(coop)


@pytest.mark.parametrize(("version", "paid"), [(1, 1), (CURRENT["shares"], 5)])
def test_the_second_of_three_members_who_leaves_is_paid(version: int, paid: int) -> None:
    coop = make_holders(5, 5, cap=1_000, versions={"shares": version})
    coop.join(CAROL, 5 * PAR)
    coop.do(CAROL, shares.buy(CAROL, class_=1, shares=5), shares.request(CAROL, class_=1, shares=5))
    for _ in range(12):
        coop.run(seconds=366 * DAY)
        coop.code(BOB, redeem())
    assert (coop.free(ALICE), coop.free(CAROL)) == (5 * PAR, paid * PAR)


@pytest.mark.parametrize("is_queued", [True, False])
@pytest.mark.parametrize(("par", "count", "paid"), [(50, 298, 14_512), (1, 298, 290), (1, 1, 0)])
def test_a_payment_after_a_loss_is_rounded_once(par: int, count: int, paid: int, is_queued: bool) -> None:
    coop = make_holders(count, 1_000 - count, par)
    lose(coop, ENTRY_FEES + 26 * par)
    done = coop.do(BOB, redeem()) if is_queued else coop.gov(shares.redeem_all(member=1))
    assert (done, coop.free(ALICE)) == ((count,), paid)
    assert total(coop, Chart.SHARE_CAPITAL) == (1_000 - count) * par
    check_books(coop)


def test_version_1_rounds_each_share() -> None:
    coop = make_holders(298, 702, versions={"shares": 1})
    lose(coop, ENTRY_FEES + 26 * PAR)
    coop.do(BOB, redeem())
    assert coop.free(ALICE) == 14_304


def test_shares_that_are_worth_nothing_wait() -> None:
    coop = make_holders(3, 6)
    lose(coop, ENTRY_FEES + 9 * PAR)
    assert coop.code(BOB, redeem()) == SharesError.SOLVENCY


def test_the_price_is_told_after_a_loss_without_any_share() -> None:
    coop = Coop()
    coop.gov(create())
    lose(coop, 1)
    assert coop.ask("shares", "price", 1) == 0
