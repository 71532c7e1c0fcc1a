"""The histories' rule that no charge is applied twice holds, and finds a charge that is."""

import pytest

from protocol.contracts.assets import cash
from protocol.contracts.charges import daily_job
from protocol.contracts.charging.records import Occasion
from tests.histories.moves.charges import check_no_action_is_charged_twice, check_no_period_is_charged_twice
from tests.histories.world import Call, Send, Setup, Wait, World
from tests.protocol.contracts.charges.charging import decide
from tests.protocol.contracts.controls.jobs import deposit
from tests.protocol.founded import DAY


def run_charges():
    """Let a monthly charge fall due and a withdrawal be charged, and check both rules."""
    world = World(Setup("sacco", 2), ())
    coop, member = world.coop, world.coop.members[20]
    decide(coop, name="Monthly")
    decide(coop, Occasion.CASH_OUT)
    coop.do(coop.till, deposit(coop, member, 1))
    withdrawal = Call("assets.cash_out_with_charges", (member.address, coop.till.address, 1, 1, b"x", 50_00))
    assert world.take(
        Send(coop.till, Call("assets.confirm_cash", world.take(Send(member, withdrawal)).results))
    ).is_ok
    world.take(Wait(32 * DAY))
    check_no_action_is_charged_twice(world)
    check_no_period_is_charged_twice(world)


@pytest.mark.parametrize(
    ("module", "name"), [(daily_job, "_note_due"), (daily_job, "add_owed"), (cash, "take_charges")]
)
def test_a_step_that_runs_twice_is_found(monkeypatch, module, name):
    run_charges()
    honest = getattr(module, name)
    monkeypatch.setattr(module, name, lambda *arguments: [honest(*arguments) for _ in range(2)])
    with pytest.raises(AssertionError) as found:
        run_charges()
    assert found.traceback[-1].name.startswith("check_no_")
