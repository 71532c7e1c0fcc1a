"""The baseline fails if a named rule begins one version too early or too late.

A rule that begins too early is true in the version before its own, and one that begins too late is false in
its own. The baseline is replayed once. Whenever a step asks for a rule in such a version, the step is also
run with the opposite answer, until some step gives another result.
"""

from contextlib import suppress
from functools import partial
from unittest.mock import patch

import pytest

from protocol.builtins import LATEST, REGISTRY, RULE_SETS
from protocol.contracts.rule_sets import Rule
from protocol.errors import Rejected
from protocol.vm.contract import Registry
from tests.planted_faults import UnplantedFault
from tests.released import baseline

CANNOT_BE_NOTICED = {
    "lending.courses too early": "Version 1 cannot require a course, and looking for one costs no gas.",
    "bank.pay_days too early": "It also needs version 4 of lending, which no release has.",
    "teller.claims_are_debts too early": "It also needs version 4 of lending, which no release has.",
    "shares.value_dates too early": "It also needs version 4 of treasury, which no release has.",
    "teller.whole_reversals too early": "It concerns receipts that version 1 cannot issue.",
}


class Answer:
    """Stands for a rule's boolean in one version, and tells the trial when the code looks at it."""

    def __init__(self, trial, rule, version):
        self.trial, self.key, self.is_true = trial, (rule, version), version >= rule.version

    def __bool__(self):
        self.trial.asked.add(self.key)
        return self.is_true != (self.key == self.trial.moved)


class Trial:
    def __init__(self, moves):
        self.unnoticed, self.asked, self.moved = dict(moves), set(), None
        self.registries, self._build = {}, REGISTRY.at

    def get_registry(self, versions):
        """Keep a registry for each move that changes it, since the guard asks its rules when one is built."""
        registry, asked = self._build_registry(versions, None)
        self.asked |= asked
        return self._build_registry(versions, self.moved)[0] if self.moved in asked else registry

    def _build_registry(self, versions, move):
        if (versions, move) not in self.registries:
            with patch.multiple(self, asked=set(), moved=move), patch.object(REGISTRY, "_at", {}):
                self.registries[versions, move] = self._build(versions), self.asked
        return self.registries[versions, move]

    def run_step(self, runner, state, *inputs):
        """Run a step as the baseline does, and again for each move that could change it."""
        self.asked = set()
        expected = self._observe(runner, state, inputs)
        for key in self.asked & self.unnoticed.keys():
            self.moved, is_same = key, False
            with suppress(Exception, UnplantedFault):  # a step that raises fails the baseline too
                is_same = self._observe(runner, state, inputs) == expected
            if not is_same:
                del self.unnoticed[key]
        self.moved = None
        return expected

    def _observe(self, runner, state, inputs):
        try:
            return runner(state, *inputs)
        except Rejected as rejected:
            return {}, baseline.Result(int(rejected.code))


def list_moves(recordings):
    """List the moves that would change a released version, with their names.

    A rule that takes effect through a method is left out. The released schemas pin the versions that have
    the method, and `test_rule_sets.py` compares the rule with them.
    """
    released = {name.split(".")[0] for one in recordings for step in one.steps for name in step.reached}
    for number, rules in RULE_SETS.items():
        contract = LATEST.by_id[number].name
        for name, rule in rules.DECLARED.items():
            for version, direction in ((rule.version - 1, "early"), (rule.version, "late")):
                if not rule.method and f"{contract}@{version}" in released:
                    yield (rule, version), f"{contract}.{name} too {direction}"


@pytest.mark.slow
def test_the_baseline_notices_a_rule_that_is_moved_by_one_version(monkeypatch):
    recordings = [one for release in baseline.RELEASES for one in baseline.load_recordings(release)]
    trial = Trial(list_moves(recordings))
    assert {name.split(".")[0] for name in trial.unnoticed.values()} == {
        LATEST.by_id[number].name for number in RULE_SETS
    }
    monkeypatch.setattr(Rule, "applies_to", lambda rule, version: Answer(trial, rule, version))
    for rules in RULE_SETS.values():
        monkeypatch.setattr(rules, "_by_version", {})
    monkeypatch.setattr(Registry, "at", trial.get_registry)
    for kind, runner in baseline.RUNNERS.items():
        monkeypatch.setitem(baseline.RUNNERS, kind, partial(trial.run_step, runner))

    assert [str(one) for one in baseline.find_differences(recordings)] == []
    unnoticed = set(trial.unnoticed.values())
    advice = "Record a scenario in which each of these matters (see README.md), or say why there is none:"
    assert unnoticed <= CANNOT_BE_NOTICED.keys(), "\n".join(
        [advice, *sorted(unnoticed - set(CANNOT_BE_NOTICED))]
    )
    assert unnoticed == CANNOT_BE_NOTICED.keys(), "A move that is listed as unnoticeable has been noticed."
