"""shares: buying, instalments, pledges, the queue with its limits, par less losses, and joining whole."""

from importlib import import_module

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from protocol.codec import Value
from protocol.contracts.ledger import accounts as ledger
from protocol.contracts.ledger.books import find_balance, list_balances
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.errors import MembersError
from protocol.contracts.members.records import MemberStatus
from protocol.contracts.members.status import bind, unbind
from protocol.contracts.shares import records as s
from protocol.contracts.shares.errors import SharesError
from protocol.errors import Code, Rejected
from protocol.params import AMOUNT_MAX, QUERY_ITEMS_MAX
from protocol.vm.records import replace
from protocol.vm.view import View
from tests.protocol import calls
from tests.protocol.calls import assets, members, shares
from tests.protocol.contracts.coop_world import (
    BOARD1,
    DAY,
    HASH,
    REGISTRAR,
    Coop,
    attest,
    check_books,
    tag_of,
)
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP, TILL2, Person

PAR = 50


def create(
    minimum: int = 2,
    maximum: int = 20,
    after: int = 0,
    cap: int = 10_000,
    solvency: int = 0,
    par: int = PAR,
) -> Value:
    return shares.create_class(
        "Member share",
        COOP,
        par,
        membership=True,
        minimum=minimum,
        maximum=maximum,
        redeem_after_days=after,
        yearly_cap_bp=cap,
        solvency_bp=solvency,
        dividend_cap_ppm=60_000,
    )


def set_terms(minimum: int = 2, maximum: int = 20, after: int = 0, cap: int = 10_000, sol: int = 0) -> Value:
    return shares.set_terms(
        class_=1,
        minimum=minimum,
        maximum=maximum,
        redeem_after_days=after,
        yearly_cap_bp=cap,
        solvency_bp=sol,
        dividend_cap_ppm=60_000,
    )


def redeem(items: int = 10) -> Value:
    return shares.redeem(class_=1, items=items)


@pytest.fixture
def coop() -> Coop:
    coop = Coop()
    coop.gov(create())
    coop.join(ALICE)
    coop.join(BOB)
    return coop


def holding(coop: Coop, member: int) -> Value:
    held = coop.ask("shares", "holdings", member)
    assert isinstance(held, tuple)
    return held[0] if held else None


def total(coop: Coop, account_class: int) -> int:
    return find_balance(list_balances(View(coop.state), COOP), account_class)


def lose(coop: Coop, amount: int) -> None:
    """Book a cost: Dr 5020, Cr 2010 of Carol."""
    cost = (0, BOARD1.address, 5020, COOP, 0)
    free = (0, CAROL.address, 2010, COOP, 0)
    coop.gov(calls.ledger.open(cost, flags=None), calls.ledger.open(free, flags=None))
    coop.gov(calls.ledger.leg(cost, free, amount, at_most=0, code=1, ref=b""))


# --- joining


def test_join() -> None:
    """Apply, attest, cash in with four eyes, ten shares, active."""
    coop = Coop()
    coop.gov(
        create(minimum=10),
        members.set_rules(COOP, entry_fee=10, shares=10 * PAR, kyc_level=1, probation_days=0, by_itself=True),
    )
    (number,) = coop.do(ALICE, members.apply(kind=1, account=ALICE, kyc_commit=HASH, referrer=None))
    coop.do(REGISTRAR, attest(number, tag_of(ALICE)))
    (receipt,) = coop.ok(coop.cash_in(ALICE, 2_000_000))
    coop.do(TILL2, assets.confirm_cash(*receipt.results))
    results = coop.do(ALICE, members.pay_fee(ALICE), shares.buy(ALICE, class_=1, shares=10))
    assert results == (10, 10)
    assert coop.member(1).status == MemberStatus.ACTIVE and coop.member(1).shares_paid == 10 * PAR
    assert coop.free(ALICE) == 2_000_000 - 10 - 10 * PAR
    assert coop.ask("members", "eligible_at", coop.height) == 1
    assert holding(coop, 1) == (1, 10, 0, 0, 0, coop.time // DAY)
    check_books(coop)


def test_the_ninth_share_does_not_admit() -> None:
    coop = Coop()
    coop.gov(
        create(),
        members.set_rules(COOP, entry_fee=10, shares=10 * PAR, kyc_level=1, probation_days=0, by_itself=True),
    )
    coop.join(ALICE)
    coop.do(ALICE, shares.buy(ALICE, class_=1, shares=9))
    assert coop.member(1).status == MemberStatus.APPLICANT
    assert coop.code(ALICE, shares.request(ALICE, class_=1, shares=1)) == SharesError.STANDING
    coop.do(ALICE, shares.buy(ALICE, class_=1, shares=1))
    assert coop.member(1).status == MemberStatus.ACTIVE
    assert coop.code(ALICE, shares.refund(ALICE, class_=1)) == SharesError.STANDING


def test_an_applicant_takes_the_capital_back() -> None:
    coop = Coop()
    coop.gov(
        create(),
        members.set_rules(COOP, entry_fee=10, shares=10 * PAR, kyc_level=1, probation_days=0, by_itself=True),
    )
    coop.join(ALICE)
    coop.do(ALICE, shares.buy(ALICE, class_=1, shares=9))
    assert coop.code(ALICE, members.decline(member=1)) == MembersError.OBLIGED
    assert coop.do(ALICE, shares.refund(ALICE, class_=1)) == (9 * PAR,)
    assert coop.code(ALICE, shares.refund(ALICE, class_=1)) == SharesError.NOTHING
    assert coop.member(1).shares_paid == 0
    coop.do(ALICE, members.decline(member=1))
    assert coop.free(ALICE) == 1_010
    check_books(coop)


# --- classes and buying


def test_terms(coop: Coop) -> None:
    assert coop.gov_outcome(create(minimum=21)).code == SharesError.TERMS
    assert coop.gov_outcome(set_terms(minimum=21)).code == SharesError.TERMS
    coop.gov(set_terms(minimum=20))
    row = coop.ask("shares", "class", 1)
    assert row == (1, "Member share", COOP, PAR, True, 20, 20, 0, 10_000, 0, 60_000, 0, 0)
    assert coop.ask("shares", "classes") == (row,)
    assert coop.ask("shares", "class", 2) is None and coop.ask("shares", "price", 2) is None
    assert (
        coop.code(
            ALICE,
            shares.set_terms(
                class_=1,
                minimum=1,
                maximum=1,
                redeem_after_days=0,
                yearly_cap_bp=0,
                solvency_bp=0,
                dividend_cap_ppm=0,
                actor=0,
            ),
        )
        == Code.ROLE
    )


@pytest.mark.parametrize(
    "place, limit",
    [(4, s.COUNT_MAX), (5, s.COUNT_MAX), (6, s.REDEEM_AFTER_DAYS_MAX), (7, 10_000), (8, s.SOLVENCY_BP_MAX)],
)
def test_terms_at_the_limit_and_one_beyond(coop: Coop, place: int, limit: int) -> None:
    terms = [0, s.COUNT_MAX, 0, 0, 0, 0]
    terms[place - 4] = limit
    coop.gov(shares.set_terms(1, *terms))
    terms[place - 4] = limit + 1
    with pytest.raises(Rejected):
        coop.gov(shares.set_terms(1, *terms))


def test_holding_at_the_limit_and_one_beyond(coop: Coop) -> None:
    receipt = coop.failed(coop.tx(shares.buy(ALICE, class_=1, shares=21)))
    assert receipt.code == SharesError.MAX_HOLDING and receipt.reason is not None
    assert (receipt.reason.limit, receipt.reason.actual) == (20, 21)
    assert coop.do(ALICE, shares.buy(ALICE, class_=1, shares=20)) == (20,)
    assert coop.code(ALICE, shares.pay_instalment(ALICE, class_=1, amount=1)) == SharesError.MAX_HOLDING
    assert coop.free(ALICE) == 0 and total(coop, Chart.SHARE_CAPITAL) == 1_000


def test_who_buys(coop: Coop) -> None:
    assert coop.code(CAROL, shares.buy(CAROL, class_=1, shares=1)) == MembersError.UNKNOWN_MEMBER
    assert coop.code(ALICE, shares.buy(ALICE, class_=2, shares=1)) == SharesError.UNKNOWN_CLASS
    assert coop.code(BOB, shares.buy(ALICE, class_=1, shares=1)) == Code.POLICY_UNMET
    coop.do(BOARD1, members.suspend(member=1, document=HASH))
    assert coop.code(ALICE, shares.buy(ALICE, class_=1, shares=1)) == SharesError.STANDING


def test_price_beyond_an_amount(coop: Coop) -> None:
    coop.gov(create(par=AMOUNT_MAX))
    assert coop.code(ALICE, shares.buy(ALICE, class_=2, shares=2)) == Code.OVERFLOW


# --- instalments


def test_instalments_become_shares_when_they_are_whole(coop: Coop) -> None:
    assert coop.do(ALICE, shares.pay_instalment(ALICE, class_=1, amount=PAR - 1)) == (0,)
    assert (total(coop, Chart.ESCROW), total(coop, Chart.SHARE_CAPITAL)) == (PAR - 1, 0)
    assert coop.do(ALICE, shares.pay_instalment(ALICE, class_=1, amount=PAR + 2)) == (2,)
    assert (total(coop, Chart.ESCROW), total(coop, Chart.SHARE_CAPITAL)) == (1, 2 * PAR)
    assert coop.member(1).shares_paid == 2 * PAR
    assert coop.do(ALICE, shares.return_instalment(ALICE, class_=1)) == (1,)
    assert coop.code(ALICE, shares.return_instalment(ALICE, class_=1)) == SharesError.NOTHING
    check_books(coop)


def test_what_was_paid_in_keeps_a_member(coop: Coop) -> None:
    coop.do(ALICE, shares.pay_instalment(ALICE, class_=1, amount=1), members.exit(ALICE))
    assert coop.code(REGISTRAR, members.leave(member=1)) == MembersError.OBLIGED
    coop.do(ALICE, shares.return_instalment(ALICE, class_=1), members.leave(member=1))
    assert coop.member(1).status == MemberStatus.EXITED


# --- pledges


def test_pledged_shares_stay(coop: Coop) -> None:
    coop.do(ALICE, shares.buy(ALICE, class_=1, shares=10))
    assert coop.do(
        ALICE,
        shares.pledge(ALICE, class_=1, shares=3, keeper=BOB),
        shares.pledge(ALICE, class_=1, shares=4, keeper=BOB),
    ) == (3, 7)
    assert coop.code(ALICE, shares.pledge(ALICE, class_=1, shares=4, keeper=BOB)) == SharesError.TOO_FEW
    assert coop.code(ALICE, shares.request(ALICE, class_=1, shares=4)) == SharesError.TOO_FEW
    assert coop.ask("shares", "pledges", 1) == ((1, BOB.address, 7),)
    release = shares.release_pledge(BOB, member=1, class_=1, shares=6)
    assert coop.code(ALICE, release) == Code.POLICY_UNMET
    assert coop.do(BOB, release) == (1,)
    assert coop.code(BOB, shares.release_pledge(BOB, member=1, class_=1, shares=2)) == SharesError.NO_PLEDGE
    coop.do(BOB, shares.release_pledge(BOB, member=1, class_=1, shares=1))
    assert coop.ask("shares", "pledges", 1) == ()
    assert coop.code(ALICE, shares.pledge(ALICE, class_=1, shares=1, keeper=bytes(20))) == Code.NO_ACCOUNT


# --- the queue


def test_first_come_first_served(coop: Coop) -> None:
    coop.do(ALICE, shares.buy(ALICE, class_=1, shares=10))
    coop.do(BOB, shares.buy(BOB, class_=1, shares=10))
    assert coop.do(BOB, shares.request(BOB, class_=1, shares=4)) == (1,)
    assert coop.do(
        ALICE, shares.request(ALICE, class_=1, shares=3), shares.request(ALICE, class_=1, shares=2)
    ) == (2, 3)
    assert coop.ask("shares", "position", 1, 1) == (0, 0)
    assert coop.ask("shares", "position", 1, 3) == (2, 7)
    assert coop.ask("shares", "position", 1, 9) is None
    day = coop.time // DAY
    assert coop.ask("shares", "requests", 1) == ((1, 2, 1, 3, day), (1, 3, 1, 2, day))
    assert coop.do(CAROL, redeem(1)) == (4,)
    assert coop.free(BOB) == 1_000 - 6 * PAR
    assert holding(coop, 2) == (1, 6, 0, 0, 0, day)
    assert coop.do(ALICE, shares.cancel_request(ALICE, class_=1, request=3)) == (2,)
    assert coop.code(ALICE, shares.cancel_request(ALICE, class_=1, request=3)) == SharesError.NO_REQUEST
    assert coop.code(BOB, shares.cancel_request(BOB, class_=1, request=2)) == SharesError.NO_REQUEST
    assert coop.do(CAROL, redeem()) == (3,)
    assert coop.code(CAROL, redeem()) == SharesError.NO_REQUEST
    assert coop.code(CAROL, shares.redeem(class_=9, items=1)) == SharesError.UNKNOWN_CLASS
    assert total(coop, Chart.SHARE_CAPITAL) == 13 * PAR
    check_books(coop)


def test_position_is_bounded(coop: Coop) -> None:
    view = View(coop.state)
    for n in range(QUERY_ITEMS_MAX + 2):
        s.REQUESTS.put(view, s.REQUESTS.key(1, n + 1), s.Request(member=1, shares=1, day=0))
    coop.state.apply(view.collect_writes())
    assert coop.ask("shares", "position", 1, QUERY_ITEMS_MAX) == (QUERY_ITEMS_MAX - 1, QUERY_ITEMS_MAX - 1)
    assert coop.ask("shares", "position", 1, QUERY_ITEMS_MAX + 2) == (QUERY_ITEMS_MAX, QUERY_ITEMS_MAX)
    with pytest.raises(Rejected):
        coop.run(coop.tx(redeem(s.REDEEM_ITEMS_MAX + 1)))


def test_minimum_as_long_as_one_is_a_member(coop: Coop) -> None:
    coop.do(ALICE, shares.buy(ALICE, class_=1, shares=5))
    assert coop.code(ALICE, shares.request(ALICE, class_=1, shares=4)) == SharesError.BELOW_MINIMUM
    coop.do(ALICE, shares.request(ALICE, class_=1, shares=3))
    assert coop.code(ALICE, shares.request(ALICE, class_=1, shares=1)) == SharesError.BELOW_MINIMUM
    coop.do(ALICE, members.exit(ALICE), shares.request(ALICE, class_=1, shares=2))
    coop.do(REGISTRAR, redeem(), members.leave(member=1))
    assert coop.member(1).status == MemberStatus.EXITED and coop.free(ALICE) == 1_000


def test_the_waiting_time_after_a_purchase(coop: Coop) -> None:
    coop.gov(set_terms(after=30))
    coop.do(ALICE, shares.buy(ALICE, class_=1, shares=5))
    coop.run(seconds=30 * DAY - DAY)
    assert coop.code(ALICE, shares.request(ALICE, class_=1, shares=1)) == SharesError.TOO_SOON
    coop.run(seconds=DAY)
    coop.do(ALICE, shares.request(ALICE, class_=1, shares=1))


def test_yearly_cap_at_the_limit_and_one_beyond(coop: Coop) -> None:
    coop.gov(set_terms(minimum=0, cap=1_000))
    coop.do(ALICE, shares.buy(ALICE, class_=1, shares=20))
    coop.do(BOB, shares.buy(BOB, class_=1, shares=20))
    coop.do(ALICE, shares.request(ALICE, class_=1, shares=3))
    coop.do(BOB, shares.request(BOB, class_=1, shares=5))
    assert coop.do(CAROL, redeem()) == (4,)  # ten per cent of forty
    assert coop.ask("shares", "year", 1, 2026) == (40 * PAR, 4 * PAR)
    receipt = coop.failed(coop.tx(redeem()))
    assert receipt.code == SharesError.YEARLY_CAP
    assert coop.ask("shares", "year", 1, 2027) is None
    coop.run(seconds=366 * DAY)  # the chain pays by itself: ten per cent of what is left, floor
    assert coop.ask("shares", "year", 1, 2027) == (36 * PAR, 3 * PAR)
    assert coop.code(CAROL, redeem()) == SharesError.YEARLY_CAP
    check_books(coop)


def test_the_chain_pays_the_queue_once_a_day_while_anybody_waits(coop: Coop) -> None:
    coop.gov(set_terms(minimum=0))
    coop.do(ALICE, shares.buy(ALICE, class_=1, shares=4))
    coop.do(BOB, shares.buy(BOB, class_=1, shares=4))
    coop.do(ALICE, shares.request(ALICE, class_=1, shares=2))
    coop.do(BOB, shares.request(BOB, class_=1, shares=1))
    assert coop.ask("sched", "due") != ()
    coop.run(seconds=DAY)
    assert coop.ask("shares", "requests", 1) == () == coop.ask("shares", "requests", 2)
    assert coop.ask("sched", "due") == ()
    assert coop.code(CAROL, shares.redeem_daily(class_=1)) == Code.ROLE


def test_solvency_at_the_limit_and_one_beyond(coop: Coop) -> None:
    coop.do(ALICE, shares.buy(ALICE, class_=1, shares=10), shares.request(ALICE, class_=1, shares=4))
    # Net assets 2,020 (two entry fees) for 2,000 of deposits and capital: 101 per cent.
    coop.gov(set_terms(sol=10_101))
    assert coop.code(CAROL, redeem()) == SharesError.SOLVENCY
    coop.gov(set_terms(sol=10_100))
    assert coop.do(CAROL, redeem()) == (4,)


def test_par_less_losses_reserves_first(coop: Coop) -> None:
    coop.do(ALICE, shares.buy(ALICE, class_=1, shares=10))
    coop.do(BOB, shares.buy(BOB, class_=1, shares=10), shares.request(BOB, class_=1, shares=3))
    lose(coop, 20)  # eaten by the two entry fees
    assert coop.ask("shares", "price", 1) == PAR
    lose(coop, 1)
    assert coop.ask("shares", "price", 1) == PAR - 1
    lose(coop, 332)  # 667 for 20 shares: 33.35 a share
    assert coop.ask("shares", "price", 1) == 33
    coop.do(CAROL, redeem())
    assert coop.free(BOB) == 500 + 100  # 3 * 33.35, rounded once
    assert total(coop, Chart.SURPLUS) == 3 * PAR - 100
    assert total(coop, Chart.SHARE_CAPITAL) == 17 * PAR
    assert coop.ask("shares", "price", 1) == 33  # who stays is not worse off
    check_books(coop)


def test_nothing_is_left(coop: Coop) -> None:
    coop.do(ALICE, shares.buy(ALICE, class_=1, shares=10), shares.request(ALICE, class_=1, shares=3))
    lose(coop, 10_000)
    assert coop.ask("shares", "price", 1) == 0
    assert coop.code(CAROL, redeem()) == SharesError.SOLVENCY


def test_nobody_holds_up_the_queue(coop: Coop) -> None:
    coop.do(ALICE, shares.buy(ALICE, class_=1, shares=10), shares.request(ALICE, class_=1, shares=3))
    name = (0, ALICE.address, 2010, COOP, 0)
    coop.gov(calls.ledger.freeze(name, ledger.FROZEN_IN))
    coop.do(CAROL, redeem())
    assert coop.code(ALICE, shares.claim(ALICE, COOP)) == Code.FROZEN
    coop.do(ALICE, members.exit(ALICE), shares.request(ALICE, class_=1, shares=7), redeem())
    assert coop.ask("shares", "holdings", 1) == ()
    assert coop.code(ALICE, members.leave(member=1)) == MembersError.OBLIGED
    coop.gov(calls.ledger.unfreeze(name, ledger.FROZEN_IN))
    assert coop.do(ALICE, shares.claim(ALICE, COOP)) == (10 * PAR,)
    assert coop.code(ALICE, shares.claim(ALICE, COOP)) == SharesError.NOTHING
    coop.do(ALICE, members.leave(member=1))
    check_books(coop)


def test_the_estate_redeems_only_when_it_is_open(coop: Coop) -> None:
    coop.do(ALICE, shares.buy(ALICE, class_=1, shares=10))
    coop.do(REGISTRAR, members.report_death(member=1, document=HASH))
    assert coop.code(ALICE, shares.request(ALICE, class_=1, shares=1)) == SharesError.STANDING
    coop.write_member(1, replace(coop.member(1), until=0))
    coop.do(ALICE, shares.request(ALICE, class_=1, shares=10))


# --- whatever is called

PEOPLE = (ALICE, BOB, CAROL)


@st.composite
def drawn_calls(draw: st.DrawFn) -> tuple[Person, Value]:
    who, other = draw(st.sampled_from(PEOPLE)), draw(st.sampled_from(PEOPLE))
    count, number = draw(st.sampled_from([1, 2, 5, 21])), draw(st.integers(1, 3))
    choices = [
        *[shares.buy(who, class_=1, shares=count)] * 2,
        *[shares.pay_instalment(who, class_=1, amount=draw(st.integers(1, 120)))] * 2,
        shares.return_instalment(who, class_=1),
        shares.pledge(who, class_=1, shares=count, keeper=other),
        shares.release_pledge(who, number, class_=1, shares=count),
        *[shares.request(who, class_=1, shares=count)] * 2,
        shares.cancel_request(who, class_=1, request=draw(st.integers(1, 5))),
        *[shares.redeem(class_=1, items=number)] * 2,
        shares.refund(who, class_=1),
        shares.claim(who, COOP),
        members.exit(who),
        members.leave(number),
    ]
    return who, draw(st.sampled_from(choices))


@settings(max_examples=60, deadline=None)
@given(
    st.lists(drawn_calls(), min_size=20, max_size=50),
    st.sampled_from([1, 40 * DAY]),
    st.sampled_from([1_000, 10_000]),
    st.sampled_from([0, 0, 300, 10_000]),
)
def test_invariants(drafts: list[tuple[Person, Value]], pause: int, cap: int, loss: int) -> None:
    coop = Coop()
    coop.gov(create(cap=cap))
    for who in PEOPLE:
        coop.join(who)
    for who in PEOPLE:
        coop.do(who, shares.buy(who, class_=1, shares=9))
    if loss:
        lose(coop, loss)
    for who, instruction in drafts:
        coop.run(seconds=pause)
        coop.run(coop.tx(instruction, actors=(who,)))
        check_shares(coop)
    check_books(coop)


def check_shares(coop: Coop) -> None:
    """Check holdings against capital, escrow, the class's sums, requests, pledges and ties."""
    view = View(coop.state)
    held = {s.HOLDINGS.parts(key): row for key, row in s.HOLDINGS.scan(view)}
    assert sum(row.count for row in held.values()) * PAR == total(coop, Chart.SHARE_CAPITAL)
    assert sum(row.instalment for row in held.values()) == total(coop, Chart.ESCROW)
    share = s.get_class(view, 1)
    assert share.count == sum(row.count for row in held.values())
    requests = [row for _, row in s.REQUESTS.scan(view)]
    pledges = {s.PLEDGES.parts(key): row.shares for key, row in s.PLEDGES.scan(view)}
    assert share.queued == sum(row.shares for row in requests)
    for (member, _), holding in held.items():
        count, instalment, pledged, queued = (
            holding.count,
            holding.instalment,
            holding.pledged,
            holding.queued,
        )
        assert 0 <= instalment < PAR and pledged + queued <= count <= 20
        assert queued == sum(row.shares for row in requests if row.member == member)
        assert pledged == sum(n for parts, n in pledges.items() if parts[0] == member)
        record = coop.member(member)
        assert record.shares_paid == count * PAR and record.status != MemberStatus.EXITED
        if record.status == MemberStatus.ACTIVE and count:
            assert count - queued >= 2 or not queued


# --- the plan of leaving


def test_the_exit_plan_names_what_keeps_a_member_in_the_order_of_settling(
    coop: Coop, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert coop.ask("shares", "exit_plan", 1, None) == ()
    coop.do(ALICE, shares.buy(ALICE, class_=1, shares=5), shares.pay_instalment(ALICE, class_=1, amount=7))
    coop.do(
        ALICE, shares.pledge(ALICE, class_=1, shares=1, keeper=BOB), shares.request(ALICE, class_=1, shares=2)
    )
    view = View(coop.state)
    bind(view, 1, 31)
    coop.state.apply(view.collect_writes())
    plan = ((1, 31, 1, 0), (2, 1, 1, 0), (3, 1, 0, 7), (4, 1, 2, 0), (5, 1, 2, 0))
    assert coop.ask("shares", "exit_plan", 1, None) == plan
    for at, (step, of, *_) in enumerate(plan, 1):
        assert coop.ask("shares", "exit_plan", 1, (step, of)) == plan[at:]
    assert coop.ask("shares", "exit_plan", 1, (1, 0)) == plan
    for limit in (4, 5, 6):
        monkeypatch.setattr(import_module("protocol.contracts.shares.queries"), "QUERY_ITEMS_MAX", limit)
        assert coop.ask("shares", "exit_plan", 1, None) == plan[:limit]
    assert coop.ask("shares", "exit_plan", 1, (4, 1)) == plan[4:]
    coop.do(ALICE, members.exit(ALICE))
    assert coop.code(REGISTRAR, members.leave(member=1)) == MembersError.OBLIGED
    view = View(coop.state)
    unbind(view, 1, 31)
    coop.state.apply(view.collect_writes())
    free: Value = (0, ALICE.address, 2010, COOP, 0)
    coop.do(BOB, shares.release_pledge(BOB, member=1, class_=1, shares=1))
    coop.do(ALICE, shares.return_instalment(ALICE, class_=1), shares.request(ALICE, class_=1, shares=3))
    coop.gov(calls.ledger.freeze(free, ledger.FROZEN_IN))
    coop.do(BOB, redeem())
    assert coop.ask("shares", "exit_plan", 1, None) == ((6, COOP, 0, 5 * PAR),)
    coop.gov(calls.ledger.unfreeze(free, ledger.FROZEN_IN))
    coop.do(ALICE, shares.claim(ALICE, COOP))
    assert coop.ask("shares", "exit_plan", 1, None) == ()
    assert coop.do(REGISTRAR, members.leave(member=1)) == (MemberStatus.EXITED,)
