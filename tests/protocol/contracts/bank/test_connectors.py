"""A connector's key: who appoints it, and all that it can do alone."""

from functools import cache

import pytest

from protocol.contracts.bank import connectors
from protocol.contracts.bank.connector_records import HELD_ENTRIES_MAX, ConnectorError, PayoutReport
from protocol.contracts.bank.keys import key_by_receipt
from protocol.contracts.bank.payout_errors import PayoutError
from protocol.contracts.bank.payout_records import PayoutState
from protocol.contracts.bank.records import AccountKind, Row, Target, TargetKind
from protocol.contracts.controls.errors import ControlsError
from protocol.errors import Code
from protocol.vm.program import literal
from protocol.vm.records import replace, to_value
from protocol.vm.view import View
from tests.bench.gas_cases import by, by_both, gov, keep_gas_case
from tests.protocol.calls import bank
from tests.protocol.contracts.bank.banked import (
    SUSPENSE,
    assign_call,
    banked,
    books,
    import_call,
    import_rows,
    link,
    make_statement,
    to_member,
)
from tests.protocol.founded import DAY, DOC, c
from tests.protocol.ledger_world import person

KEY, PAYBILL, ENTRY, DAILY, AUTOMATIC = person("connector"), 2, 700_00, 1_500_00, 100_00
SENT, UNKNOWN, FAILED = PayoutReport.SENT, PayoutReport.UNKNOWN, PayoutReport.FAILED
LIMIT = ConnectorError.CONNECTOR_LIMIT


@cache
def _appoint():
    coop = banked()
    coop.payee = coop.members[20]
    coop.do(coop.payee, c("bank.add_destination", coop.payee, AccountKind.MPESA, DOC))
    limits = {"entry_maximum": ENTRY, "daily_maximum": DAILY, "automatic_up_to": AUTOMATIC}
    link(coop, name="paybill", kind=AccountKind.MPESA, **limits)
    coop.checked(coop.directors[-1], c("bank.appoint_connector", PAYBILL, KEY))
    coop.wait(3 * DAY)
    return coop


@pytest.fixture
def coop():
    return _appoint().fork()


def entry(coop, receipt, amount, target=None):
    return Row(key_by_receipt(receipt, amount), coop.today, amount, target or to_member(coop, coop.payee))


def post(coop, row, who=KEY, account=PAYBILL):
    """Return whether the entry was posted, or else the code of its refusal."""
    receipt = coop.send(who, c("bank.post_confirmed", account, to_value(row)))
    return receipt.code or receipt.results[0]


def held(coop):
    return [one.row for one in connectors.list_held(View(coop.state), PAYBILL)]


def release(row):
    return c("bank.release_entry", PAYBILL, to_value(row))


def request(coop, amount):
    return coop.do(coop.payee, c("bank.request_payout", coop.payee, 1, amount, DOC, 0))


def report(coop, payout, what):
    return coop.send(KEY, c("bank.report_payout", PAYBILL, payout, what, b"claim")).code


def approve(coop, payout, amount):
    batch = coop.do(coop.bookkeeper, c("bank.make_payout_batch", PAYBILL, (payout,)))
    assert (
        coop.file(coop.bookkeeper, coop.treasurers[:1], c("bank.approve_payout_batch", batch, 1, amount))[1]
        == 0
    )
    return batch


def test_the_board_appoints_a_key_that_is_nobodys_and_one_officer_revokes_it(coop):
    other = person("another connector")
    assert (
        coop.send(coop.directors[0], c("bank.appoint_connector", PAYBILL, other)).code
        == ControlsError.SIGNATURES
    )
    for one in (coop.till, coop.treasurers[0], coop.payee, coop.board):
        refusal = coop.request(coop.directors[-1], c("bank.appoint_connector", PAYBILL, one))
        assert refusal.code == ConnectorError.CONNECTOR_KEY
    assert (
        coop.request(coop.directors[-1], c("bank.appoint_connector", 1, other)).reason.rule
        == "bank.connector_kind"
    )
    assert post(coop, entry(coop, "A", 1), coop.treasurers[0]) == ConnectorError.NOT_CONNECTOR
    assert post(coop, entry(coop, "A", 1), account=1) == ConnectorError.NOT_CONNECTOR
    assert coop.send(coop.bookkeeper, c("bank.revoke_connector", PAYBILL)).code == Code.ROLE
    for officer in (coop.treasurers[0], coop.directors[0]):
        fork = coop.fork()
        assert post(fork, entry(fork, "A", ENTRY + 1)) is False
        fork.do(officer, c("bank.revoke_connector", PAYBILL))
        assert (post(fork, entry(fork, "B", 1)), held(fork)) == (ConnectorError.NOT_CONNECTOR, [])


def test_a_key_stops_working_when_it_is_given_an_office(coop):
    coop.checked(coop.directors[-1], c("members.grant_role", KEY, "bookkeeper", 0))
    assert post(coop, entry(coop, "A", 1)) == ConnectorError.CONNECTOR_KEY


def test_entries_beyond_a_limit_wait_outside_the_books_and_none_is_posted_twice(coop):
    amounts = [ENTRY + 1, ENTRY, ENTRY, DAILY - 2 * ENTRY + 1, DAILY - 2 * ENTRY, 1]
    rows = [entry(coop, f"R{n}", amount) for n, amount in enumerate(amounts)]
    assert [post(coop, row) for row in rows] == [False, True, True, False, True, False]
    assert (books(coop, PAYBILL), held(coop)) == (DAILY, [rows[0], rows[3], rows[5]])
    coop.wait(DAY)
    assert {post(coop, row) for row in rows} == {ConnectorError.ENTRY_KNOWN}
    assert post(coop, entry(coop, "next day", ENTRY)) is True
    import_rows(coop, rows, PAYBILL, last_day=coop.today)
    assert (books(coop, PAYBILL), held(coop)) == (sum(amounts) + ENTRY, [])
    assert post(coop, replace(entry(coop, "before the reconciled day", 1), day=coop.today - 1)) is False


def test_a_treasurer_and_a_second_officer_release_exactly_what_was_reported(coop):
    row, (treasurer, second, _) = entry(coop, "A", ENTRY + 1), coop.treasurers
    assert coop.request(treasurer, release(row)).code == ConnectorError.NOT_HELD
    post(coop, row)
    assert coop.send(KEY, release(row)).code == Code.ROLE
    assert coop.send(treasurer, release(row)).code == ControlsError.SIGNATURES
    assert coop.send(treasurer, release(row), beside=[KEY]).code == ControlsError.SIGNATURES
    assert coop.request(treasurer, release(replace(row, amount=ENTRY + 2))).code == ConnectorError.NOT_HELD
    assert coop.file(treasurer, [coop.bookkeeper], release(row))[1] == 0
    assert (books(coop, PAYBILL), held(coop)) == (ENTRY + 1, [])
    own = entry(coop, "B", ENTRY + 1, to_member(coop, treasurer))
    post(coop, own)
    assert coop.file(treasurer, [second], release(own))[1] == ControlsError.SIGNATURES


def test_only_so_many_entries_wait(coop):
    rows = [entry(coop, f"R{n}", ENTRY + 1) for n in range(HELD_ENTRIES_MAX + 1)]
    assert [post(coop, row) for row in rows] == HELD_ENTRIES_MAX * [False] + [LIMIT]
    import_rows(coop, rows[:1], PAYBILL)
    assert post(coop, rows[-1]) is False


def test_it_cannot_assign_approve_or_take_money_from_a_member(coop):
    paid = entry(coop, "A", 5)
    assert post(coop, paid) is True and post(coop, entry(coop, "B", 5, SUSPENSE)) is True
    for amount, target in (
        (-5, to_member(coop, coop.payee)),
        (-5, Target(TargetKind.REVERSAL)),
        (-5, Target(TargetKind.BUDGET_LINE, 1)),
        (-5, Target(TargetKind.PAYOUT, request(coop, 5_00))),
        (5, Target(TargetKind.PAYOUT, 1)),
        (5, Target(TargetKind.GENERAL, 4090)),
        (5, Target(TargetKind.TRANSIT)),
    ):
        assert post(coop, entry(coop, "C", amount, target)) == LIMIT
    assert post(coop, entry(coop, "C", -5, Target(TargetKind.REVERSAL, original=paid.key))) is not True
    item = coop.ask("bank", "open_items", 1, None)[-1].item
    assignment = assign_call(item, to_member(coop, coop.payee), 5)
    for call in (assignment, import_call(make_statement(coop, [], PAYBILL)[0], PAYBILL)):
        assert coop.send(KEY, call).code == coop.request(KEY, call).code == Code.ROLE
        assert coop.send(coop.bookkeeper, call, beside=[KEY]).code == ControlsError.SIGNATURES
    assert coop.approve(KEY, coop.file(coop.bookkeeper, (), assignment)[0]).code == Code.ROLE


def test_it_sends_each_pay_out_once_and_within_its_limits(coop):
    small, large, too_large = (request(coop, amount) for amount in (AUTOMATIC, ENTRY, ENTRY + 1_00))
    just_above = request(coop, AUTOMATIC + 1_00)
    assert [report(coop, one, SENT) for one in (small, just_above, large)] == [0, LIMIT, LIMIT]
    assert report(coop, small, SENT) == PayoutError.PAYOUT_STATE
    batch = approve(coop, large, ENTRY)
    approve(coop, too_large, ENTRY + 1_00)
    assert [report(coop, one, SENT) for one in (large, too_large)] == [0, LIMIT]
    assert coop.do(coop.bookkeeper, c("bank.send_payout_batch", batch)) == 0
    last = request(coop, ENTRY)
    approve(coop, last, ENTRY)
    assert [report(coop, one, SENT) for one in (last, request(coop, 1_00))] == [0, LIMIT]
    assert post(coop, entry(coop, "A", ENTRY)) is post(coop, entry(coop, "B", ENTRY)) is True
    assert post(coop, entry(coop, "C", -ENTRY, Target(TargetKind.PAYOUT, large))) is True
    assert coop.ask("bank", "payout", large).state == PayoutState.PAID
    assert post(coop, entry(coop, "D", -ENTRY, Target(TargetKind.PAYOUT, large))) is False
    assert report(coop, large, FAILED) == PayoutError.PAYOUT_STATE


def test_it_cannot_fail_a_pay_out_that_officers_have_sent(coop):
    payout = request(coop, AUTOMATIC)
    coop.do(coop.bookkeeper, c("bank.send_payout_batch", approve(coop, payout, AUTOMATIC)))
    assert [report(coop, payout, what) for what in (SENT, UNKNOWN, FAILED)] == [
        PayoutError.PAYOUT_STATE,
        LIMIT,
        LIMIT,
    ]


def test_its_work_costs_no_free_gas_up_to_a_number_of_calls_a_day(coop, monkeypatch):
    def post_and_count_gas(receipt):
        post(coop, entry(coop, receipt, 1))
        return coop.ask("auth", "account", KEY.address).free_gas

    monkeypatch.setattr(connectors, "REFUNDED_CALLS_MAX", 30)
    left = [post_and_count_gas(f"R{n}") for n in range(32)]
    # The first call is cheaper, because it finds no unreconciled day to read.
    assert left[29] >= left[1] and left[31] < left[30] < left[29] - 1_000


def test_each_method_has_a_gas_case(coop):
    waiting, payout = entry(coop, "A", ENTRY + 1), request(coop, AUTOMATIC)
    post(coop, waiting)
    keep_gas_case(coop, gov(bank.appoint_connector(PAYBILL, person("another connector").address)))
    keep_gas_case(coop, by(coop.treasurers[0], bank.revoke_connector(PAYBILL)))
    keep_gas_case(coop, by(KEY, bank.post_confirmed(PAYBILL, literal(to_value(entry(coop, "B", 5))))))
    keep_gas_case(coop, by(KEY, bank.report_payout(PAYBILL, payout, SENT, b"claim")))
    keep_gas_case(
        coop, by_both(*coop.treasurers[:2], bank.release_entry(PAYBILL, literal(to_value(waiting))))
    )
