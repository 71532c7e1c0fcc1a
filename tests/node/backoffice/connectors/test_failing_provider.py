"""A failure of Daraja as a whole costs one pay-out at most, keeps the queue, and is reported."""

import threading
import time

import pytest

from node.backoffice.connectors.payouts import RESULT_SECONDS
from node.backoffice.connectors.runner import _POLL_PAUSES_MAX
from node.backoffice.connectors.work import FAILED_PAYOUTS_MAX
from node.common.outages import compute_retry_delay
from node.common.service_health import CONNECTOR_FAILING_SECONDS, list_connector_warnings
from node.gateway.methods import connectors
from protocol.contracts.bank.payout_records import REQUEST_SECONDS
from protocol.contracts.bank.records import get_linked
from protocol.contracts.bank.references import format_reference
from protocol.vm.view import View
from tests.node.backoffice.connectors.daraja import B2C, PULL, STATUS, Plan
from tests.node.backoffice.connectors.mobile_money_day import (
    BOOKKEEPER,
    PAYBILL,
    TREASURER,
    free,
    phone_of,
    settle,
    state_of,
    withdraw,
)
from tests.node.backoffice.connectors.statements import Line, import_statement, record_payouts
from tests.protocol.founded import DAY, c
from tests.protocol.ledger_world import person

PAYER = format_reference("M", 34)


def withdraw_three(coop):
    return [withdraw(coop, 33, amount) for amount in ("100", "200", "300")]


def list_states(coop):
    return [state_of(coop, payout) for payout in (1, 2, 3)]


def wait(machine, seconds):
    machine.town.coop.wait(seconds)
    settle(machine)


@pytest.mark.parametrize("status", [200, 500])
def test_the_error_that_means_an_empty_list_ends_a_poll(machine, status):
    text = "The short code does not have any available transactions"
    machine.daraja.empty_list = status, {"ResponseCode": "500", "ResponseMessage": text}
    machine.daraja.list_payment("XCC0000001", "3000", PAYER)
    machine.round(60)
    assert free(machine.town.coop, 34) == 3_000_00
    machine.round(3 * 3_600)
    assert machine.coopd("bank status").code == 0


def test_the_pages_before_a_failure_are_posted_and_the_rest_is_asked_for_again(machine):
    coop, daraja = machine.town.coop, machine.daraja
    for n in range(5):
        daraja.list_payment(f"XCC000000{n}", "10", PAYER)
    daraja.refuse = lambda path, body: path == PULL and body["OffSetValue"] != "0" and (500, "500.003.1001")
    machine.round(60)
    assert free(coop, 34) == 30_00 and "500.003.1001" in machine.status()["warnings"]["poll"]
    polls = daraja.requests[PULL]
    for _ in range(20):
        machine.round(60)
    assert daraja.requests[PULL] - polls == 2 * 4, "after 1, 6, 11 and 16 minutes"
    assert compute_retry_delay(_POLL_PAUSES_MAX) == 5 * 60
    (alert,) = machine.list_alerts()
    assert "paybill has failed for 20 min" in alert
    daraja.refuse = lambda path, body: None
    machine.round(300)
    assert (free(coop, 34), machine.list_alerts()) == (50_00, [])


@pytest.mark.parametrize(
    ("code", "said"),
    [(2001, "password"), (8006, "password"), *[(one, "does not allow") for one in (11, 21, 2006, 2028)]],
)
def test_a_refusal_of_the_co_op_stops_pay_outs_until_the_operator_retries(machine, code, said):
    town, coop, daraja = machine.town, machine.town.coop, machine.daraja
    daraja.plans.append(Plan(code))
    withdraw_three(coop)
    settle(machine)
    machine.start()
    wait(machine, DAY)
    assert list_states(coop) == ["failed", "requested", "requested"]
    status = machine.coopd("bank status")
    assert status.code == 1 and said in status.text and f"({code})" in status.text
    assert said in town.ok(TREASURER, "bank connector") and said in town.ok(TREASURER, "due")
    assert len(machine.list_alerts()) == 1
    assert machine.coopd("bank retry").code == 0
    wait(machine, 10)
    assert (list_states(coop), free(coop, 33)) == (["failed", "paid", "paid"], 4_500_00)
    assert machine.list_alerts() == [] and "paused" not in town.ok(TREASURER, "due")


def test_a_wrong_password_is_not_repeated_in_status_queries(machine):
    coop, daraja = machine.town.coop, machine.daraja
    daraja.plans.append(Plan(callback=None))
    withdraw(coop, 33, "100")
    machine.round()
    daraja.credential = "renewed in the portal"
    for seconds in (RESULT_SECONDS, 3_600, 3_600):
        wait(machine, seconds)
    assert (daraja.wrong_logins, state_of(coop, 1)) == (1, "unknown")


def leave_unknown(machine, amounts):
    """Let Daraja pay some amounts, and answer neither the requests nor the questions about them."""
    for amount in amounts:
        machine.daraja.plans.append(Plan(callback="timeout", answers_status=False))
        withdraw(machine.town.coop, 33, amount)
        wait(machine, 3_600)
    assert {state_of(machine.town.coop, n + 1) for n in range(len(amounts))} == {"unknown"}


def test_several_unknown_pay_outs_try_a_wrong_password_once_and_are_all_settled_later(machine):
    coop, daraja = machine.town.coop, machine.daraja
    leave_unknown(machine, ("100", "200", "300"))
    right, daraja.credential = daraja.credential, "renewed in the portal"
    for _ in range(2):
        wait(machine, 3_600)
    assert daraja.wrong_logins == 1
    machine.coopd("bank retry")  # The operator has forgotten to renew the credential.
    wait(machine, 3_600)
    assert daraja.wrong_logins == 2
    daraja.credential = right
    daraja.conversations = {name: (Plan(), *rest) for name, (_, *rest) in daraja.conversations.items()}
    machine.coopd("bank retry")
    wait(machine, 3_600)
    assert (list_states(coop), free(coop, 33), len(daraja.paid)) == (3 * ["paid"], 4_400_00, 3)


def test_questions_that_get_no_answer_do_not_keep_another_from_being_asked(machine):
    coop, daraja = machine.town.coop, machine.daraja
    leave_unknown(machine, ("100", "200", "300"))
    last = list(daraja.conversations)[-1]
    daraja.conversations[last] = (Plan(), *daraja.conversations[last][1:])
    for _ in range(3):
        wait(machine, 3_600)
    assert list_states(coop) == ["unknown", "unknown", "paid"]


def test_a_wrong_password_stops_status_queries_during_another_pause_too(machine):
    leave_unknown(machine, ["100"])
    machine.daraja.plans.append(Plan(21))
    withdraw(machine.town.coop, 33, "200")
    wait(machine, 3_600)
    machine.daraja.credential = "renewed in the portal"
    for _ in range(3):
        wait(machine, 3_600)
    assert machine.daraja.wrong_logins == 1 and "password" in machine.status()["warnings"]["payouts"]


def test_the_refusal_of_a_repeated_request_does_not_release_what_the_first_has_paid(machine):
    coop, daraja = machine.town.coop, machine.daraja
    daraja.plans.append(Plan(answer=(500, "500.003.03"), callback=None))
    withdraw(coop, 33, "900")
    settle(machine)
    daraja.refuse = lambda path, body: path == B2C and (403, "403.001.01")
    wait(machine, 60)
    assert (daraja.paid, state_of(coop, 1), free(coop, 33)) == ([(phone_of(33), 900)], "paid", 4_100_00)


def test_an_empty_float_fails_one_pay_out_and_the_others_follow_by_themselves(machine):
    town, coop = machine.town, machine.town.coop
    machine.daraja.plans.append(Plan(1))
    withdraw_three(coop)
    settle(machine)
    wait(machine, 3_000)
    assert list_states(coop) == ["failed", "requested", "requested"]
    assert "too little money" in town.ok(TREASURER, "due")
    wait(machine, 600)
    assert (list_states(coop), machine.coopd("bank status").code) == (["failed", "paid", "paid"], 0)


def test_a_refusal_that_concerns_the_member_pauses_nothing(machine):
    machine.daraja.plans.append(Plan(2040))
    withdraw_three(machine.town.coop)
    settle(machine)
    assert list_states(machine.town.coop) == ["failed", "paid", "paid"]


def test_a_member_whose_pay_outs_keep_failing_leaves_the_limits_to_the_others(machine):
    coop, daraja = machine.town.coop, machine.daraja
    lines = record_payouts(daraja, coop)
    daraja.pay_in("XCC0000001", "50", PAYER)
    lines.append(Line("XCC0000001", coop.time, 50, PAYER))
    for _ in range(FAILED_PAYOUTS_MAX):
        daraja.plans.append(Plan(2040))
        payout = withdraw(coop, 33, "100")
        settle(machine)
        assert state_of(coop, payout) == "failed"
    payouts = [withdraw(coop, 33, "100"), withdraw(coop, 33, "200"), withdraw(coop, 34, "50")]
    settle(machine)
    assert [state_of(coop, one) for one in payouts] == ["requested", "requested", "paid"]
    batch = coop.do(person(BOOKKEEPER), c("bank.make_payout_batch", PAYBILL, (payouts[0],)))
    coop.file(person(BOOKKEEPER), [person(TREASURER)], c("bank.approve_payout_batch", batch, 1, 100_00))
    wait(machine, 60)
    wait(machine, DAY)
    assert [state_of(coop, one) for one in payouts[:2]] == ["paid", "requested"]
    import_statement(machine.town, lines)
    settle(machine)
    assert state_of(coop, payouts[1]) == "paid"


def test_a_members_old_pay_outs_are_not_read_again_for_each_request(machine, monkeypatch):
    coop, read, real = machine.town.coop, [], connectors.get_payout
    old = []
    for _ in range(FAILED_PAYOUTS_MAX + 3):
        old.append(withdraw(coop, 33, "10"))
        settle(machine)
    coop.wait(REQUEST_SECONDS + 2 * DAY)
    monkeypatch.setattr(connectors, "find_reconciled_day", lambda view, account: coop.today - 1)
    waiting = [withdraw(coop, 33, "10"), withdraw(coop, 33, "20")]
    monkeypatch.setattr(
        connectors, "get_payout", lambda view, number: read.append(number) or real(view, number)
    )
    call, view = machine.town.gateway.service.open_call(None), View(coop.state)
    listed = connectors._list_payouts(call, view, PAYBILL, get_linked(view, PAYBILL).terms, 0)
    assert [one.payout for _, one in listed] == waiting
    assert not {*old[:4]} & {*read} and len(read) <= len(waiting) + (len(old) + len(waiting)).bit_length()


@pytest.mark.parametrize(
    ("plan", "state"),
    [
        (Plan(None, answer=(400, "400.002.02"), callback=None), "failed"),
        (Plan(None, answer=(503, "a proxy"), callback=None), "unknown"),
        (Plan(9999, answers_status=False), "unknown"),
    ],
)
def test_an_answer_that_is_not_understood_counts_against_the_service(machine, plan, state):
    coop = machine.town.coop
    machine.daraja.plans.append(plan)
    withdraw_three(coop)
    settle(machine)
    assert list_states(coop) == [state, "requested", "requested"]
    wait(machine, 60)
    assert list_states(coop) == [state, "paid", "paid"]


@pytest.mark.parametrize("code", ["500.003.02", "500.003.03"])
@pytest.mark.parametrize("result", [None, 0], ids=["not taken", "taken after all"])
def test_a_throttled_pay_out_is_sent_again_and_paid_once(machine, code, result):
    coop, daraja = machine.town.coop, machine.daraja
    if result is None:
        daraja.refuse = lambda path, body: path == B2C and (500, code)
    else:
        daraja.plans.append(Plan(answer=(500, code), callback=None))
    withdraw_three(coop)
    settle(machine)
    assert (daraja.requests[B2C], list_states(coop)) == (1, ["sent", "requested", "requested"])
    daraja.refuse = lambda path, body: None
    wait(machine, RESULT_SECONDS + 60)
    assert (list_states(coop), [amount for _, amount in daraja.paid]) == (3 * ["paid"], [100, 200, 300])
    assert free(coop, 33) == 4_400_00


def test_failing_status_queries_hold_up_no_pay_out(machine):
    coop, daraja = machine.town.coop, machine.daraja
    daraja.refuse = lambda path, body: path == STATUS and (500, "500.003.1001")
    daraja.plans.append(Plan(callback=None))
    withdraw_three(coop)
    for seconds in (0, RESULT_SECONDS, 60):
        wait(machine, seconds)
    assert list_states(coop) == ["unknown", "paid", "paid"] and "status" in machine.status()["warnings"]


def test_a_single_run_sends_every_pay_out_whose_result_arrives(machine):
    daraja, couriers = machine.daraja, []

    def deliver():
        with daraja.lock:
            daraja.deliver()

    daraja.on_paid = lambda *_: couriers.append(threading.Thread(target=deliver)) or couriers[-1].start()
    withdraw_three(machine.town.coop)
    machine.stop()
    assert machine.coopd("bank run --once").code == 0
    for one in couriers:
        one.join()
    assert len(daraja.paid) == 3


def test_the_node_warns_of_a_connector_that_has_stopped(machine):
    assert machine.list_alerts() == []
    last = int(time.time()) + CONNECTOR_FAILING_SECONDS
    assert list_connector_warnings(machine.home, last) == []
    assert "have not worked for 10 min" in list_connector_warnings(machine.home, last + 1)[0]
    (machine.home / "bank.toml").unlink()
    assert list_connector_warnings(machine.home, last + 1) == []
