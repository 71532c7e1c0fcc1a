"""Named rules agree with the contracts that they describe."""

import pytest

from protocol.builtins import LATER_VERSIONS, LATEST, NEWEST, REGISTRY, RULE_SETS
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.opening_rules import OpeningRules

UPGRADES = [later for later in LATER_VERSIONS if later.version > 1]


def find_callable(contract, name):
    return next((one for one in (*contract.methods, *contract.queries) if one.name == name), None)


def test_each_contract_with_several_versions_has_its_rule_set():
    assert {number: rules.__name__ for number, rules in RULE_SETS.items()} == {
        later.id: f"{later.name.title()}Rules" for later in UPGRADES
    }


@pytest.mark.parametrize("rules", RULE_SETS.values())
def test_every_rule_is_false_in_the_first_version_and_true_in_the_newest(rules):
    for name in rules.DECLARED:
        assert getattr(rules.at(1), name) is False
        assert getattr(rules.of(LATEST), name) is True


@pytest.mark.parametrize("later", UPGRADES, ids=lambda later: f"{later.name}-{later.version}")
def test_members_are_told_what_each_version_changes(later):
    assert RULE_SETS[later.id].describe(later.version, for_members=True)


@pytest.mark.parametrize("rules", RULE_SETS.values())
def test_a_rule_that_names_a_method_has_the_version_that_brought_it(rules):
    for name, rule in rules.DECLARED.items():
        if rule.method:
            before, after = (
                find_callable(REGISTRY.find(rules.CONTRACT, version), rule.method)
                for version in (rule.version - 1, rule.version)
            )
            assert after is not None and after is not before, name


def test_only_the_reference_lists_a_technical_rule():
    (technical,), (plain,) = LendingRules.rounds_when_due.sentences, LendingRules.strict_cap.sentences
    for_members = LendingRules.describe(2, for_members=True)
    assert plain in for_members and technical not in for_members
    assert for_members[-1].startswith("Existing loans keep their schedules")
    assert {*for_members, technical} <= set(LendingRules.describe(2, for_members=False))


def test_a_contract_that_the_chain_does_not_list_has_none_of_the_rules():
    assert OpeningRules.among(NEWEST).enforces_limits
    assert not OpeningRules.among({LendingRules.CONTRACT: 3}).enforces_limits


def test_a_rule_without_a_version_is_not_mistaken_for_true():
    with pytest.raises(TypeError, match="only in a version"):
        bool(LendingRules.liens)


def test_leaving_a_rule_out_does_not_change_the_version_itself():
    fewer = LendingRules.at(3).without(LendingRules.outages)
    assert (fewer.outages, fewer.liens, LendingRules.at(3).outages) == (False, True, True)
