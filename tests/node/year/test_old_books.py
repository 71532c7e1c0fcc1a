"""The first plan of a co-op that `coopd found` has made, and whose members came in with old books."""

from pathlib import Path

import pytest

from node.localnet.demo_genesis import Operator
from protocol.contracts.surplus import plans
from protocol.contracts.surplus.records import PLANS, Line, Measure, PlanState, Sample, Source, Terms
from protocol.contracts.treasury.closing import close_year
from protocol.crypto import SecretKey
from protocol.vm.view import View
from tests.node.moving.moved_in import moved_chain, read_expected
from tests.node.year.year_chain import ASSET, confirm


@pytest.mark.slow
def test_balances_count_from_the_day_on_which_they_came_in(tmp_path: Path) -> None:
    line = Line("Dividend", Measure(Source.SHARES, 1, Sample.DAILY), rate_ppm=10_000)
    with moved_chain(tmp_path) as chain:
        chain.operators = [Operator("lakeside", SecretKey(b"n" * 32), SecretKey(b"c" * 32))]
        chain.pass_days(33)
        for call in (
            close_year.instruction(ASSET, 2026),
            plans.plan.instruction(Terms(ASSET, 2026, (line,))),
        ):
            assert chain.do(call, key=chain.sitting.board).is_ok
        confirm(chain, tmp_path / "lists", 1)
        with chain.store.view() as state:
            plan = PLANS.get(View(state), PLANS.key(1))
    assert (plan.state, plan.summary.sums[0].points) == (
        PlanState.CONFIRMED,
        31 * read_expected()["totals"]["shares"],
    )
