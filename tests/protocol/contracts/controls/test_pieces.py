"""For every duty and any limits, n calls of an amount need at least what one call of their sum needs."""

from functools import cache

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from protocol.contracts.acts import ANY, Act, DutyKind, Limits, Step
from protocol.contracts.controls.contract import CONTRACT
from protocol.contracts.controls.duties import DUTIES, IMPREST_DUTIES
from protocol.contracts.controls.gate import Attempt, judge
from protocol.contracts.controls.officers import Officers
from protocol.vm.context import Context, Environment
from protocol.vm.view import View
from tests.protocol.founded import staffed

MEMBERS_DECIDE = Step.BOARD + 1
LIMIT = st.integers(0, 30) | st.just(ANY)

get_coop = cache(staffed)


def list_steps(duty, limits, amounts, form=2):
    """List the steps at which calls for one member pass, when every officer is willing to sign.

    Daily work, which passes without a look at the officers, is not listed.
    """
    coop = get_coop(form=form)
    view, member, maker = View(coop.state), coop.members[20].address, coop.directors[0].address
    environment = Environment(coop.time, coop.today, coop.height + 1, 0, bytes(32), (maker,))
    environment.attempt = attempt = Attempt(tuple(Officers(view).list_persons()), 0, is_for_board=False)
    ctx = Context(view, coop.running, environment, CONTRACT, maker)
    for amount in amounts:
        if judge(ctx, maker, Act(duty, (member,), amount, 1, member, defaults=limits)) is not None:
            return [MEMBERS_DECIDE]
    return [need.step for need in attempt.needs]


def find_highest_step(duty, limits, amounts):
    return max([Step.ONE, *list_steps(duty, limits, amounts)])


@pytest.mark.parametrize("duty", DUTIES, ids=[duty.name for duty in DUTIES.values()])
@given(steps=st.tuples(LIMIT, LIMIT, LIMIT, LIMIT), count=st.integers(2, 6), amount=st.integers(1, 10))
@example(steps=(1, 0, 0, 1), count=2, amount=1)
def test_pieces_need_at_least_what_their_sum_needs(duty, steps, count, amount):
    limits = Limits(*steps, 0)
    passed = list_steps(duty, limits, [amount] * count)
    highest = max([Step.ONE, *passed])
    if DUTIES[duty].waits_alone and highest > Step.ONE:
        # The step of one officer comes last here, and the higher steps have not used up its own limit.
        alone = passed.count(Step.ONE)
        assert alone * amount <= limits.one
        count -= alone
    assert highest >= find_highest_step(duty, limits, [count * amount])


@pytest.mark.parametrize("duty", [number for number, duty in IMPREST_DUTIES.items() if duty.is_imprest])
@given(
    steps=st.tuples(LIMIT, LIMIT, LIMIT, LIMIT), amounts=st.lists(st.integers(1, 10), min_size=2, max_size=6)
)
def test_unequal_pieces_of_an_imprest_need_at_least_what_their_sum_needs(duty, steps, amounts):
    pieces, whole = [list_steps(duty, Limits(*steps, 0), one, form=3) for one in (amounts, [sum(amounts)])]
    assert max([Step.ONE, *pieces]) >= max([Step.ONE, *whole])


def test_one_officer_keeps_their_own_limit_after_the_board_has_used_up_its_limit():
    duty, limits = DutyKind.CONTACT_CHANGE, Limits(1, 0, 0, 1, 0)
    assert list_steps(duty, limits, [1, 1]) == [Step.BOARD, Step.ONE]
    assert list_steps(duty, limits, [1, 1, 1]) == [MEMBERS_DECIDE]


@pytest.mark.parametrize("duty", DUTIES, ids=[duty.name for duty in DUTIES.values()])
def test_the_second_piece_needs_a_second_officer(duty):
    limits = Limits(1, 2, 0, 0, 0)
    first = Step.TWO if DUTIES[duty].waits_alone else Step.ONE  # a willing officer ends the wait
    assert [find_highest_step(duty, limits, [1] * count) for count in (1, 2)] == [first, Step.TWO]
