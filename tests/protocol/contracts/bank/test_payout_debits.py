"""A pay-out whose debit waits among the open items: it cannot be declared failed, and it can be settled."""

import pytest

from protocol.contracts.bank.connector_records import ConnectorError
from protocol.contracts.bank.errors import BankControlError
from protocol.contracts.bank.records import Target, TargetKind
from protocol.contracts.ledger.chart import Chart
from tests.protocol.contracts.bank import test_connectors as connector
from tests.protocol.contracts.bank.banked import SUSPENSE, assign, by_two, import_rows, open_items, row
from tests.protocol.contracts.bank.paying_out import (
    money,
    paying,
    request,
    send_batch,
    states,
    to_payout,
)
from tests.protocol.contracts.bank.test_connectors import KEY, PAYBILL, SENT, entry, post
from tests.protocol.founded import DAY, c

DEBIT_OPEN, BALANCE = BankControlError.DEBIT_OPEN, 15_000_00


def fail(coop, payout):
    return by_two(coop, c("bank.fail_payout", payout))


def send_two(coop, first, second):
    send_batch(coop, request(coop, coop.payees[0], first), request(coop, coop.payees[1], second))
    coop.wait(DAY)


@pytest.mark.parametrize(("debit", "code"), [(900_00, DEBIT_OPEN), (1_000_00, DEBIT_OPEN), (100_00, 0)])
def test_a_debit_of_the_pay_out_or_of_its_batch_stops_the_failure(debit, code):
    coop = paying()
    send_two(coop, 900_00, 100_00)
    import_rows(coop, [row(coop, -debit)])
    assert fail(coop, 1) == code
    assert money(coop, coop.payees[0]) == (BALANCE, 900_00 if code else 0)


def test_a_debit_that_arrives_before_the_second_signature_stops_it_too():
    coop = paying()
    send_two(coop, 900_00, 100_00)
    import_rows(coop, [])
    filed = coop.request(coop.bookkeeper, c("bank.fail_payout", 1)).results[0]
    import_rows(coop, [row(coop, -900_00)])
    coop.approve(coop.treasurers[0], filed)
    assert states(coop, 1) == ["sent"]


@pytest.mark.parametrize("target", [to_payout(2), Target(TargetKind.GENERAL, Chart.EXPENSES)])
def test_officers_go_on_once_they_have_said_what_the_debit_is(target):
    coop = paying()
    send_two(coop, 900_00, 900_00)
    import_rows(coop, [row(coop, -900_00)])
    assert fail(coop, 1) == DEBIT_OPEN
    (item,) = open_items(coop)
    assign(coop, item, target, 900_00)
    assert (fail(coop, 1), money(coop, coop.payees[0])) == (0, (BALANCE, 0))


def test_an_older_debit_and_a_credit_stop_nothing():
    coop = paying()
    import_rows(coop, [row(coop, -900_00)])
    coop.wait(3 * DAY)
    send_two(coop, 900_00, 100_00)
    import_rows(coop, [row(coop, 900_00)])
    assert fail(coop, 1) == 0


@pytest.fixture
def sent():
    """Return a co-op whose connector has credited 500.00 and sent pay-out 1 of 90.00, on the day before."""
    coop = connector._appoint().fork()
    post(coop, entry(coop, "IN", 500_00))
    coop.do(KEY, c("bank.report_payout", PAYBILL, connector.request(coop, 90_00), SENT, b"claim"))
    coop.before = money(coop, coop.payee)[0]
    coop.wait(DAY)
    return coop


def test_the_connector_settles_its_pay_out_against_the_open_debit_with_its_receipt_once(sent):
    import_rows(sent, [entry(sent, "OUT", -90_00, SUSPENSE)], PAYBILL)
    assert fail(sent, 1) == DEBIT_OPEN
    paid = entry(sent, "OUT", -90_00, to_payout(1))
    assert post(sent, paid) is True
    assert (states(sent, 1), open_items(sent)) == (["paid"], {})
    assert money(sent, sent.payee) == (sent.before - 90_00, 0)
    assert post(sent, paid) == ConnectorError.ENTRY_KNOWN
    (item,) = sent.ask("bank", "entry_items", PAYBILL, paid.key, None)
    assert by_two(sent, c("bank.reopen", item.item)) == 0
    assert post(sent, paid) == ConnectorError.ENTRY_KNOWN, "it does not undo the officers' correction"


def test_the_connector_settles_nothing_else(sent):
    other, credit = entry(sent, "OTHER", -95_00, SUSPENSE), entry(sent, "CREDIT", 90_00, SUSPENSE)
    debit = entry(sent, "OUT", -90_00, SUSPENSE)
    import_rows(sent, [other, credit, debit], PAYBILL)
    unsent, waiting = connector.request(sent, 90_00), open_items(sent)
    for key, amount, target in [
        (other.key, -90_00, to_payout(1)),
        (other.key, -95_00, to_payout(1)),
        (credit.key, -90_00, to_payout(1)),
        (credit.key, 90_00, connector.to_member(sent, sent.payee)),
        (debit.key, -90_00, to_payout(unsent)),
        (debit.key, -90_00, Target(TargetKind.GENERAL, Chart.EXPENSES)),
    ]:
        assert post(sent, connector.Row(key, sent.today, amount, target)) == ConnectorError.ENTRY_KNOWN
    assert open_items(sent) == waiting


def test_the_connectors_key_cannot_charge_a_member_with_a_debit_from_before_the_pay_out(sent):
    stolen = entry(sent, "STOLEN", -70_00, SUSPENSE)
    import_rows(sent, [stolen], PAYBILL)
    sent.wait(3 * DAY)
    payout = connector.request(sent, 70_00)
    sent.do(KEY, c("bank.report_payout", PAYBILL, payout, SENT, b"never sent"))
    claimed = connector.Row(stolen.key, sent.today, -70_00, to_payout(payout))
    assert post(sent, claimed) == ConnectorError.ENTRY_KNOWN
    assert (money(sent, sent.payee)[0], len(open_items(sent))) == (sent.before, 1)


def test_the_connectors_key_cannot_charge_a_member_whose_pay_out_has_failed(sent):
    import_rows(sent, [], PAYBILL)
    assert fail(sent, 1) == 0
    sent.wait(20 * DAY)
    import_rows(sent, [entry(sent, "STOLEN", -90_00, SUSPENSE)], PAYBILL)
    assert post(sent, entry(sent, "STOLEN", -90_00, to_payout(1))) == ConnectorError.ENTRY_KNOWN
    assert (money(sent, sent.payee), len(open_items(sent))) == ((sent.before, 0), 1)


def test_a_debit_between_the_request_and_the_sending_that_a_restore_repeats_is_the_pay_outs(sent):
    payout, debit = connector.request(sent, 70_00), entry(sent, "OUT2", -70_00, SUSPENSE)
    sent.wait(3 * DAY)
    sent.do(KEY, c("bank.report_payout", PAYBILL, payout, SENT, b"again"))
    import_rows(sent, [debit], PAYBILL)
    sent.wait(DAY)
    import_rows(sent, [], PAYBILL)
    assert fail(sent, payout) == DEBIT_OPEN
    assert post(sent, connector.replace(debit, target=to_payout(payout))) is True
    assert money(sent, sent.payee)[0] == sent.before - 70_00


def test_a_debit_that_the_connector_has_reported_and_that_is_held_stops_the_failure(sent):
    paid = connector.replace(entry(sent, "OUT", -90_00, to_payout(1)), day=sent.today - 1)
    import_rows(sent, [], PAYBILL)
    assert (post(sent, paid), fail(sent, 1)) == (False, DEBIT_OPEN)
    sent.do(sent.treasurers[0], c("bank.revoke_connector", PAYBILL))
    assert fail(sent, 1) == 0
