"""Five properties of money that need no model of interest. `scripts/histories` checks many more seeds."""

from random import Random

import pytest

from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.savings.rules import SavingsRules
from tests.histories import findings
from tests.histories.properties.office import draw_terms
from tests.histories.properties.twins import check_twins
from tests.histories.world import Finding


@pytest.mark.essential
def test_late_and_reversed_payments_leave_everybody_with_the_right_money():
    for seed in (1, 4, 3305):
        report = findings.report_properties(seed)
        assert (report.findings, report.left_out) == ({}, {})


@pytest.mark.slow
@pytest.mark.parametrize("seed", [6052, 7143, 7161, 8125, 8156, 8225])
def test_the_seeds_that_once_failed_pass(seed):
    assert findings.report_properties(seed).findings == {}


@pytest.mark.slow
def test_more_seeds_pass_and_few_twins_are_left_out():
    report = findings.Report()
    for seed in range(5, 25):
        report.add(findings.report_properties(seed))
    assert report.findings == {} and report.left_out.total() <= 8


@pytest.mark.slow
@pytest.mark.parametrize("rules", [LendingRules, SavingsRules])
def test_a_ledger_without_value_dates_is_found(rules, monkeypatch):
    findings.report_properties(0)  # The shared co-ops are founded under the true rules.
    monkeypatch.setattr(rules.at(4), "value_dates", False)
    with pytest.raises(Finding):
        for random in map(Random, range(20)):
            check_twins(random, draw_terms(random))
