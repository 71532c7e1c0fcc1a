"""Charges in a founding file: what is usual for a kind, what the founders write, and the older form."""

from datetime import datetime

import pytest

from node.backoffice.founding.plan import read_plan
from node.backoffice.founding.plan_writer import format_founding
from node.backoffice.terms.context import KINDS
from node.common.toml_file import TomlFile
from protocol.contracts.charging.records import Destination, Occasion
from tests.protocol.contracts.charges.charging import balance, wait_until_due
from tests.protocol.founded import Founded


def found(kind="sacco", **said):
    return Founded(kind, members=5, **said)


def list_names(coop):
    return [one.name for one in coop.ask("charges", "in_force")]


def test_a_mutual_begins_with_yearly_dues_unless_its_founders_want_none():
    assert {kind: names for kind in KINDS if (names := list_names(found(kind)))} == {
        "mutual": ["Membership Dues"]
    }
    assert list_names(found("mutual", charges=[])) == []
    coop = found("mutual")
    before = balance(coop, coop.members[0])
    wait_until_due(coop, 1)
    assert balance(coop, coop.members[0]) == before - coop.share // 4


def test_founders_write_charges_that_name_their_products_and_funds():
    coop = found(
        charges=[{"like": "insurance", "products": ["Normal Loan"]}, {"like": "exit", "to": "education"}]
    )
    assert [(one.on, one.to, one.products) for one in coop.ask("charges", "in_force")] == [
        (Occasion.EXIT, Destination.FUND, ()),
        (Occasion.DISBURSEMENT, Destination.PAYABLES, ("Normal Loan",)),
    ]


@pytest.mark.parametrize(("form", "is_refused"), [(1, True), (2, False)])
def test_only_form_2_has_charges(form, is_refused):
    said = {
        "form": form,
        "kind": "mutual",
        "name": "Test",
        "chain": "test-1",
        "begins": datetime.fromisoformat("2026-01-05T06:00:00+03:00"),
        "currency": {"symbol": "KES", "decimals": 2},
    }
    text, faults = format_founding(said), []
    assert ("[[charges]]" in text) != is_refused
    read_plan(TomlFile("founding.toml", f'{text}\n[[charges]]\nname = "Fee"\n'), faults)
    assert any("charges" in str(fault) for fault in faults) == is_refused
