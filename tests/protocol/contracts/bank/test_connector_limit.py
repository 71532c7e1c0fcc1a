"""What one connector key can create before officers look at its account."""

from functools import cache

import pytest

from protocol.contracts.bank.connector_records import ConnectorError, PayoutReport
from protocol.contracts.bank.errors import BankControlError
from protocol.contracts.bank.records import AccountKind, Target, TargetKind, get_linked
from protocol.contracts.controls.errors import ControlsError
from protocol.vm.records import replace, to_value
from protocol.vm.view import View
from tests.protocol.contracts.bank.banked import (
    SUSPENSE,
    assign_call,
    books,
    by_two,
    import_call,
    import_rows,
    link,
    make_statement,
    open_items,
)
from tests.protocol.contracts.bank.payroll_coop import current
from tests.protocol.contracts.bank.test_connectors import (
    KEY,
    PAYBILL,
    entry,
    held,
    post,
    release,
    report,
    request,
)
from tests.protocol.contracts.controls.office import open_office
from tests.protocol.founded import DAY, DOC, FORM, c

REVIEW = 500_000_00
TERMS = {
    "kind": AccountKind.MPESA,
    "entry_maximum": REVIEW,
    "daily_maximum": REVIEW,
    "automatic_up_to": REVIEW,
}


@cache
def appoint(form):
    coop = open_office(form)
    coop.payee = coop.members[20]
    coop.do(coop.payee, c("bank.add_destination", coop.payee, AccountKind.MPESA, DOC))
    for name in ("paybill", "till number"):
        coop.checked(coop.directors[0], c("bank.appoint_connector", link(coop, name=name, **TERMS), KEY))
    return coop


@pytest.fixture
def coop():
    return appoint(FORM).fork()


@pytest.mark.parametrize(("form", "gain"), [(2, 6 * REVIEW), (3, REVIEW)])
def test_neither_time_nor_a_review_nor_a_second_account_gives_a_key_more(form, gain):
    coop = appoint(form).fork()
    before = current(coop, coop.payee)
    for day in range(3):
        for account in (PAYBILL, PAYBILL + 1):
            post(coop, entry(coop, f"R{day}", REVIEW), account=account)
        coop.wait(DAY)
        coop.review()
    assert current(coop, coop.payee) - before == gain


def test_a_statement_frees_the_days_that_it_covers_and_counts_their_credits(coop):
    assert post(coop, entry(coop, "A", 300_000_00)) is True
    coop.wait(DAY)
    late = entry(coop, "C", 1_00)
    assert [post(coop, one) for one in (entry(coop, "B", 200_000_00), late)] == [True, False]
    import_rows(coop, [], PAYBILL, last_day=coop.today - 1)
    coop.wait(DAY)
    assert [post(coop, entry(coop, f"D{n}", n)) for n in (300_000_01, 300_000_00)] == [False, True]
    assert coop.file(coop.manager, coop.treasurers[:1], release(late))[1] == 0
    assert by_two(coop, release(*held(coop))) == ControlsError.SIGNATURES
    assert (
        by_two(coop, import_call(make_statement(coop, [], PAYBILL)[0], PAYBILL)) == ControlsError.SIGNATURES
    )
    assert books(coop, PAYBILL) == 800_001_00


def test_a_reported_failure_counts_as_a_credit(coop):
    post(coop, entry(coop, "A", 200_000_00))
    for code in (0, ConnectorError.CONNECTOR_LIMIT):
        payout = request(coop, 200_000_00)
        assert [report(coop, payout, what) for what in (PayoutReport.SENT, PayoutReport.FAILED)] == [0, code]
    import_rows(coop, [], PAYBILL)
    assert report(coop, payout, PayoutReport.FAILED) == 0


def test_its_entry_clears_an_item_in_transit_only_once_a_statement_has_covered_it(coop):
    coop.bring_cash(coop.till, coop.payee, 9_000_00)
    coop.do(coop.bank, c("assets.settle", coop.bank, coop.till, 1, 9_000_00, coop.ref()))
    post(coop, entry(coop, "A", 9_000_00, SUSPENSE))
    cash, receipt = sorted(open_items(coop))[-2:]
    clearing = assign_call(receipt, Target(TargetKind.TRANSIT, cash), 9_000_00)
    assert by_two(coop, clearing) == BankControlError.NO_STATEMENT_LINE
    import_rows(coop, [], PAYBILL)
    assert by_two(coop, clearing) == 0


@pytest.mark.parametrize(("form", "days"), [(2, 0), (3, 2)])
def test_an_appointment_and_new_limits_wait_for_the_supervisors(form, days):
    coop = appoint(form).fork()
    terms = get_linked(View(coop.state), PAYBILL).terms
    changes = (replace(terms, name="renamed"), replace(terms, daily_maximum=2 * REVIEW))
    calls = [
        *[c("bank.change_account", PAYBILL, *to_value(one)) for one in changes],
        c("bank.appoint_connector", PAYBILL, KEY),
    ]
    assert [coop.checked(coop.directors[0], call) for call in calls] == [(2, 0), (2, days), (2, days)]
