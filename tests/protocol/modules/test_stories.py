"""Every module that ships: its stories hold and leave nothing out, and it has words in both languages."""

import pytest

from node.devtools.testkit.conformance import check
from node.devtools.testkit.coverage import list_missing_words, list_untold
from tests.protocol.contracts.coop_world import check_books
from tests.protocol.modules.all_modules import NEWEST, run_history, tell_stories


@pytest.mark.parametrize("name", NEWEST)
def test_the_stories_hold_and_show_every_method_and_error(name):
    coops = tell_stories(name)
    assert list_untold(NEWEST[name], coops) == []
    for coop in coops:
        check_books(coop)


@pytest.mark.parametrize("name", NEWEST)
def test_a_module_has_all_its_words(name):
    assert list_missing_words(NEWEST[name]) == []


def test_drawn_programs_over_all_modules_keep_every_invariant():
    history = run_history(seed=1, calls=1_000)
    assert 2 * history.done.total() > history.tried.total(), "most calls get past the first checks"
    assert {contract for contract, _ in +history.done} == {module.id for module in NEWEST.values()}


@pytest.mark.slow
@pytest.mark.parametrize("name", NEWEST)
def test_the_stories_give_the_same_chain_under_every_hash_seed_and_without_assertions(name):
    assert check(name, programs=200).problems == ()
