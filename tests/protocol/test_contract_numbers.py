"""No two tables, events or errors of a contract share a number, and neither do two posting codes."""

import pytest

from protocol.builtins import BUILTINS, LATER_VERSIONS
from protocol.contracts.ledger.chart import Chart, PostingCode


def list_repeated(numbers):
    return sorted({number for number in numbers if numbers.count(number) > 1})


@pytest.mark.parametrize(
    "contract", [*BUILTINS, *LATER_VERSIONS], ids=lambda one: f"{one.name} {one.version}"
)
def test_numbers_of_a_contract_are_unique(contract):
    tables = [(table.contract, one.number) for table in contract.tables for one in (table, *table.indexes)]
    assert list_repeated(tables) == [], "an index takes a number of a table too"
    assert list_repeated([(event.contract, event.id) for event in contract.events]) == []
    assert list_repeated([error.code for error in contract.errors]) == []


@pytest.mark.parametrize("choice", [Chart, PostingCode])
def test_classes_and_posting_codes_are_unique(choice):
    assert list_repeated([number for name, number in vars(choice).items() if name.isupper()]) == []
