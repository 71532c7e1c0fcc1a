"""The back office of a founded co-op, for which nobody has the token. A test begins with

    teller = office.laptop("teller", "members/6")

`tests/node/staffed_office.py` lists the people. `inspection.inspect` checks a screen and takes its picture.
TEST_PATIENCE_SECONDS=20 lets a failing test end soon.
"""

import pytest

from node.gateway.page_files import Site
from tests.node.cli.member.founded_shell import open_town
from tests.node.staffed_office import NAME, enter_people, found_office
from tests.web.staff.office import open_office


@pytest.fixture(scope="session")
def office_coop(tmp_path_factory):
    return found_office(tmp_path_factory.mktemp("office") / "store")


@pytest.fixture
def office(office_without_names):
    """The co-op with everybody in its member directory."""
    office_without_names.keeper = enter_people(office_without_names.town)
    return office_without_names


@pytest.fixture
def office_without_names(office_coop, browser, tmp_path, monkeypatch):
    """A copy of the co-op that the test may change, at a node that serves no directory. No laptop may have
    logged an error.
    """
    for town in open_town(office_coop, tmp_path, monkeypatch):
        town.gateway.service.site = Site(name=NAME)
        with open_office(town, browser) as office:
            yield office
