"""An operator who signs with the keys of all officers at its site stays within its row of the losses."""

from dataclasses import dataclass

import pytest

from node.backoffice.controls.powers import read_powers
from protocol.contracts.controls.sites import needs_two_operators
from protocol.vm.view import View
from tests.histories.losses.collusion import FALSE_MEMBERS, TOO_MUCH, Collusion
from tests.histories.losses.setting import RichSacco
from tests.histories.world import Finding
from tests.protocol.contracts.controls.two_operators import begin_rule

pytestmark = pytest.mark.slow


@dataclass(frozen=True)
class TwoOperators(RichSacco):
    """Two of five directors and one treasurer use South. The `staff` are all others, who use North."""

    has_rule: bool = True

    def found(self):
        coop = super().found()
        southerners = (*coop.directors[3:], coop.treasurers[1])
        staff = coop.staff | {"director3": coop.directors[2]}
        coop.staff = {name: one for name, one in staff.items() if one not in southerners}
        return begin_rule(coop, southerners) if self.has_rule else coop


class North(Collusion):
    """It never declares South lost, since South's directors would veto that."""

    def submit(self, sender, call):
        return None if call.name == "controls.move_officers" else super().submit(sender, call)


def begin_history(setup):
    coop = TwoOperators().found()
    stakes = next(one for one in read_powers(View(coop.state), 1).losses if one.group == "operator").stakes
    assert "everything" not in [stake.kind for stake in stakes]
    return North(1, list(coop.staff), setup, stakes)


def test_one_operator_gains_no_more_than_its_row():
    history = begin_history(TwoOperators())
    history.run(months=1)
    history.try_every_method()
    assert history.largest > 0 and needs_two_operators(history.view)


def test_without_the_rule_the_same_keys_gain_more():
    with pytest.raises(Finding, match=f"{TOO_MUCH}|{FALSE_MEMBERS}"):
        begin_history(TwoOperators(has_rule=False)).run(months=1)
