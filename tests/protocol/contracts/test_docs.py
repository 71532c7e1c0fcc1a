"""The reference pages are what the schemas say, and the schemas are complete enough to make pages from."""

import importlib.util
from importlib.machinery import SourceFileLoader
from pathlib import Path

import pytest

from protocol.builtins import BUILTINS, LATER_VERSIONS
from protocol.vm.contract import Contract
from protocol.vm.kinds import Field

ROOT = Path(__file__).parents[3]


def test_pages_are_current() -> None:
    loader = SourceFileLoader("reference", str(ROOT / "scripts" / "reference"))
    spec = importlib.util.spec_from_loader("reference", loader)
    assert spec is not None
    script = importlib.util.module_from_spec(spec)
    loader.exec_module(script)
    for path, text in script.render_pages().items():
        assert path.read_text() == text, f"{path.name} is out of date: run scripts/reference"


@pytest.mark.parametrize("contract", (*BUILTINS, *LATER_VERSIONS), ids=lambda c: f"{c.name} {c.version}")
def test_schema_is_complete(contract: Contract) -> None:
    assert contract.doc.endswith(".")
    docs = [m.doc for m in contract.methods] + [q.doc for q in contract.queries]
    docs += [e.doc for e in contract.events] + [e.doc for e in contract.errors]
    docs += [t.doc for t in contract.tables]
    assert all(doc.endswith(".") for doc in docs)
    for ids in ([m.id for m in contract.methods], [e.id for e in contract.events]):
        assert len(ids) == len(set(ids)) and (ids == sorted(ids) or contract.version > 1)
    assert all(error.code // 100 == contract.id for error in contract.errors)
    numbers = [t.number for t in contract.tables] + [i.number for t in contract.tables for i in t.indexes]
    assert len(numbers) == len(set(numbers))


def every_field(contract: Contract) -> list[Field]:
    fields: list[Field] = []
    for method in contract.methods:
        fields += method.arguments
    for query in contract.queries:
        fields += query.arguments
    return fields


@pytest.mark.parametrize("contract", (*BUILTINS, *LATER_VERSIONS), ids=lambda c: f"{c.name} {c.version}")
def test_names_are_plain(contract: Contract) -> None:
    for field in every_field(contract):
        assert field.name.isidentifier(), field.name


def test_no_two_tables_of_a_contract_share_their_keys() -> None:
    for contract in (*BUILTINS, *LATER_VERSIONS):
        prefixes = [table.prefix for table in contract.tables]
        assert len(set(prefixes)) == len(prefixes), contract.name
