"""Every module that ships: its stories hold and leave nothing out, and it has words in both languages."""

import pytest

from node.plugins.storytelling import list_missing_words, list_untold, load_stories, tell
from protocol.modules import MODULES
from tests.protocol.contracts.coop_world import check_books

NEWEST = {module.name: module for module in MODULES}


@pytest.mark.parametrize("name", NEWEST)
def test_the_stories_hold_and_show_every_method_and_error(name):
    module = NEWEST[name]
    coops = tell(module, load_stories(module))
    assert list_untold(module, coops) == []
    for coop in coops:
        check_books(coop)


@pytest.mark.parametrize("name", NEWEST)
def test_a_module_has_all_its_words(name):
    assert list_missing_words(NEWEST[name]) == []
