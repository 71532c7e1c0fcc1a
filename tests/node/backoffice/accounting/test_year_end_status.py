"""`coopd year` says what is missing and what comes next, from the year's end to the last part."""

from contextlib import nullcontext

import pytest

from node.backoffice.accounting.year_end import load_standing
from node.common.config import Config
from node.common.error_catalog import by_code, fill
from node.common.failure import Failure
from node.common.i18n.message import Translator
from node.common.rpc_errors import format_bound
from node.store.store import Store
from protocol.contracts.treasury.errors import TreasuryError
from tests.node.backoffice.surplus.sample_histories import write_address
from tests.node.backoffice.surplus.year_chain import ASSET, CLERK, SHOP, TILL, address_of

ENGLISH, CHINESE = Translator("en"), Translator("zh")


@pytest.fixture
def load(unclosed, monkeypatch):
    """Read the store that the test has open: a process can open it only once."""
    monkeypatch.setattr(Store, "open", lambda *_, **__: unclosed.store)
    monkeypatch.setattr("node.backoffice.accounting.year_end.closing", nullcontext)
    return lambda *year: load_standing(Config(unclosed.folder), "", *year)


def test_the_list_gets_shorter_and_the_steps_follow_each_other(unclosed, load):
    unclosed.book(5020, 2110, 5, year=2026, is_approved=False)
    unclosed.book(2190, 2110, 7, year=2026)
    standing = load()
    assert [one.kind for one in standing.missing] == ["statements", "bookings", "depreciation", "suspense"]
    assert "Equipment of 600.00 was not depreciated during" in standing.describe(ENGLISH)
    assert standing.describe_next_step(ENGLISH) == "Next: coopd year close 2026"
    unclosed.do(SHOP, "assets.attest", address_of(SHOP), ASSET, 0, bytes(32), unclosed.now)
    unclosed.do(CLERK, "treasury.reject_booking", 5)
    unclosed.book(2110, 2190, 7, year=2026)
    unclosed.book(5020, 1510, 6_000, year=2026)
    assert load(2026).missing == []
    expected = load().result - 4_000
    unclosed.end_the_year()
    assert load().to_json(CHINESE) | {"result": ""} == {
        "year": 2026,
        "firstDay": "2026-01-01",
        "lastDay": "2026-12-31",
        "state": "closed",
        "result": "",
        "missing": [],
        "plan": {"plan": 1, "state": "paid"},
    }
    assert (load().result, load().describe_next_step(CHINESE)) == (expected, "1 号方案已发放完毕。")


def test_a_pending_entry_without_a_year_is_listed(unclosed, load):
    unclosed.book(5020, 2110, 5, is_approved=False)
    assert "will count in the new year: no. 5. Reject any that belong to 2026" in load().describe(ENGLISH)
    unclosed.do(CLERK, "treasury.reject_booking", 5)
    assert "undated_bookings" not in [one.kind for one in load().missing]


def test_a_late_entry_is_told_the_closed_year_and_what_to_do():
    assert format_bound("treasury.year_closed", 2026, str) == "2026"
    assert "in the current year" in fill(by_code(TreasuryError.YEAR_CLOSED), "en", {}).fix


def test_only_the_next_year_is_closed(unclosed, load):
    unclosed.go_to("2028-02-01")
    for year, why in (
        (2025, "up to 2025 are already closed"),
        (2027, "2026 is next"),
        (2028, "has not ended"),
    ):
        with pytest.raises(Failure) as raised:
            load(year)
        assert why in raised.value.why


def test_a_statement_is_compared_with_the_books_of_its_time(unclosed, load):
    def attest(amount):
        """The till brings 10.00 between the time of the statement and its attestation."""
        as_of = unclosed.now
        unclosed.own(SHOP, "assets.settle", address_of(TILL), ASSET, 1_000, b"%d" % as_of)
        unclosed.own(SHOP, "assets.attest", ASSET, amount, bytes(32), as_of)
        return [one.kind for one in load().missing if one.kind != "depreciation"]

    unclosed.own(SHOP, "assets.settle", address_of(TILL), ASSET, 5_000, b"first")
    assert attest(6_000) == ["differs"]
    assert (
        f"{write_address(SHOP)} had a statement balance of 60.00 on 2027-02-10, but a book balance of 50.00"
        in load().describe(ENGLISH)
    )
    assert attest(6_000) == ["short"]
    assert attest(6_999) == ["short", "differs"]
    assert "对账单余额为 69.99，账面为 70.00" in load().describe(CHINESE)
