"""The co-op of the example mobile-money-day, with a connector at a mock of Daraja."""

import pytest

from tests.node.backoffice.connectors.mobile_money_day import (
    enter_members,
    found_mobile_money_day,
    open_paybill,
)
from tests.node.cli.member.founded_shell import open_town


@pytest.fixture(scope="session")
def paybill_coop(tmp_path_factory):
    return found_mobile_money_day(tmp_path_factory.mktemp("paybill") / "store")


@pytest.fixture
def paybill_town(paybill_coop, tmp_path, monkeypatch):
    yield from map(enter_members, open_town(paybill_coop, tmp_path, monkeypatch))


@pytest.fixture
def machine(paybill_town):
    with open_paybill(paybill_town) as running:
        yield running
