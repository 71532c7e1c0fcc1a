"""The M-Pesa connector, against a mock that loses, repeats, delays and invents callbacks."""

import json
import random
import time
from decimal import Decimal

import httpx
import pytest

from node.backoffice.connectors import database, posting
from node.backoffice.connectors.chain import Chain
from node.backoffice.connectors.database import ConnectorBook
from node.backoffice.connectors.interface import Announcement
from node.backoffice.connectors.listener import BODY_BYTES_MAX
from node.backoffice.connectors.mpesa.daraja import Daraja
from node.backoffice.connectors.payouts import RESULT_SECONDS
from node.common.failure import Failure
from node.gateway.methods import connectors as methods
from protocol.contracts.bank.connector_payouts import report_payout
from protocol.contracts.bank.connector_records import PayoutReport
from protocol.contracts.bank.references import format_reference
from tests.node.backoffice.connectors.daraja import B2C, PULL, STATUS, Plan, call_back, paid_result
from tests.node.backoffice.connectors.machine import make_mpesa_machine
from tests.node.backoffice.connectors.mobile_money_day import (
    BOOKKEEPER,
    PAYBILL,
    TREASURER,
    free,
    member,
    phone_of,
    settle,
    state_of,
    total,
    withdraw,
)
from tests.protocol.founded import DAY, c
from tests.protocol.ledger_world import person

PAYER, START = format_reference("M", 34), 50_000_00


def is_held(coop, number, amount):
    balance = coop.ask("assets", "balance", member(number).address, 1)
    return balance.posted - balance.available == amount


# --- money in


def test_a_backlog_is_read_page_by_page_and_a_late_listing_is_found(machine, monkeypatch):
    coop, daraja = machine.town.coop, machine.daraja
    monkeypatch.setattr(posting, "ENTRIES_A_ROUND", 4)
    for n in range(10):
        daraja.list_payment(f"XCC000000{n}", "10", PAYER)
    machine.round(60)
    assert free(coop, 34) == 100_00
    daraja.list_payment("XCD0000001", "7.5", PAYER, seconds_ago=3_600)
    machine.round(60)
    assert free(coop, 34) == 100_00
    machine.round(3_600)
    assert free(coop, 34) == 107_50


def test_an_announcement_is_never_believed_over_the_list(machine):
    coop, daraja = machine.town.coop, machine.daraja
    daraja.pay_in("XCC0000001", "9000.00", PAYER, is_real=False)
    settle(machine)
    assert (free(coop, 34), machine.status()["unconfirmed"]) == (
        0,
        [{"receipt": "XCC0000001", "amount": "9000.00"}],
    )
    daraja.list_payment("XCC0000001", "90.00", format_reference("M", 35))
    machine.round(60)
    assert (free(coop, 34), free(coop, 35)) == (0, 1_290_00)
    assert machine.coopd("bank status").code == 0


def test_validation_rejects_only_a_mistyped_reference(machine):
    typed = {"RF18M0000034": False, "RF17M000034": False, "rf17 m000 0034": True, "20000034": True, "": True}
    accepted = {text: machine.daraja.pay_in(f"XCC000000{n}", "5", text) for n, text in enumerate(typed)}
    assert accepted == typed
    settle(machine)
    coop = machine.town.coop
    assert (free(coop, 34), total(coop, 2180)) == (5_00, 10_00)


def test_no_name_or_number_of_a_payer_is_kept(machine, logged):
    coop, daraja = machine.town.coop, machine.daraja
    daraja.pay_in("XCC0000001", "5", "734567")
    daraja.plans.append(Plan(None, answer=(400, "400.002.02"), callback=None))
    withdraw(coop, 33, "100")
    settle(machine)
    assert [item.target.number for item in coop.ask("bank", "open_items", 1, None)] == [0]
    kept = b"".join(path.read_bytes() for path in (machine.home / "connector-state").iterdir())
    said = repr(logged) + machine.coopd("bank status").text
    assert "XCC0000001" in said
    for secret in ("WANJIKU", "722000126", phone_of(33), "254700000000", "734567"):
        assert secret not in said and secret.encode() not in kept


def test_an_unreadable_payment_and_a_gap_are_reported(machine):
    daraja = machine.daraja
    daraja.list_payment("XCC0000001", "1,000.00", PAYER)
    daraja.list_payment("XCC0000002", "5", PAYER)
    machine.round(60)
    assert free(machine.town.coop, 34) == 5_00
    assert "cannot be read: 1." in machine.coopd("bank status").text
    machine.town.coop.wait(3 * DAY)
    assert "has not been polled lately" in machine.coopd("bank status").text
    machine.round()
    code, text = machine.coopd("bank status")
    assert code == 1 and "no longer lists the payments before 2027-03-11" in text


def test_the_listener_takes_only_its_secret_paths_and_small_bodies(machine, monkeypatch):
    url = machine.daraja.urls["ConfirmationURL"]

    def post(to, content):
        return httpx.post(to, content=content, trust_env=False, verify=False).status_code

    assert post(url.replace(url.split("/")[-2], 32 * "0"), b"{}") == 404
    assert [post(url, junk) for junk in (b"", b"[]", b"\xff", b'{"TransID": 1.5}', 9_000 * b"[")] == 5 * [200]
    assert post(url, BODY_BYTES_MAX * b" ") == 200
    assert post(url, (BODY_BYTES_MAX + 1) * b" ") == 413
    monkeypatch.setattr(database, "ANNOUNCEMENTS_MAX", 2)
    book = machine.runners["paybill"]._book
    for n in range(3):
        book.announce(Announcement(f"XCC000000{n}", Decimal(1)), int(time.time()))
    assert [one["receipt"] for one in machine.status()["unconfirmed"]] == ["XCC0000001", "XCC0000002"]


# --- money out


@pytest.mark.parametrize(
    ("plan", "state", "paid"),
    [
        (Plan(callback=None), "paid", 1),
        (Plan(answer=(500, "500.003.1001"), callback=None), "paid", 1),
        (Plan(callback="timeout"), "paid", 1),
        (Plan(None, answer=(400, "400.002.02"), callback=None), "failed", 0),
        (Plan(17), "failed", 0),
        (Plan(17, answers_status=False), "unknown", 0),
        (Plan(None, answer=(500, "500.002.1001"), callback=None), "unknown", 0),
        (Plan(None, answer=(403, "a proxy"), callback=None), "unknown", 0),
    ],
)
def test_only_a_definite_answer_ends_a_hold(machine, plan, state, paid):
    coop, daraja = machine.town.coop, machine.daraja
    daraja.plans.append(plan)
    payout = withdraw(coop, 33, "100")
    for seconds in (0, RESULT_SECONDS, 10 * DAY):
        coop.wait(seconds)
        settle(machine)
    assert (state_of(coop, payout), len(daraja.paid), daraja.requests[B2C]) == (state, paid, 1)
    assert free(coop, 33) == 5_000_00 - paid * 100_00 and is_held(coop, 33, (state == "unknown") * 100_00)


def test_a_result_counts_only_at_its_own_path_and_for_its_own_amount(machine):
    coop, daraja = machine.town.coop, machine.daraja
    daraja.plans.append(Plan(answers_status=False))
    payout = withdraw(coop, 33, "100")
    machine.round()
    ((url, result),), daraja.outbox = daraja.outbox, []
    standing = daraja.urls["ConfirmationURL"].replace("confirmation", "result")
    call_back(standing, result)
    call_back(standing, {"Result": {"ResultCode": 2040}})
    call_back(url, paid_result("XCB0000001", 101))
    settle(machine)
    assert (state_of(coop, payout), machine.status()["unknown"]) == ("unknown", [payout])
    machine.round(30)
    assert daraja.requests[STATUS] == 1
    machine.start()
    daraja.outbox = [(url, result), (url, {"Result": {"ResultCode": 2040}}), (url, result)]
    daraja.deliver()
    settle(machine)
    assert (state_of(coop, payout), free(coop, 33), total(coop, 1010)) == ("paid", 4_900_00, START - 100_00)


def test_a_pay_out_stays_requested_while_daraja_refuses_the_keys_and_is_sent_afterwards(machine, monkeypatch):
    coop, daraja = machine.town.coop, machine.daraja
    payout = withdraw(coop, 33, "100")
    with monkeypatch.context() as patch:
        patch.setattr(
            "tests.node.backoffice.connectors.daraja.SECRETS", {"consumer_key": "", "consumer_secret": ""}
        )
        machine.round(3_600)
        assert state_of(coop, payout) == "requested"
        assert "Check the consumer key" in machine.status()["warnings"]["payouts"]
        assert machine.coopd("bank test").code == 1
    machine.round(60)
    daraja.token = "that of another program"
    settle(machine)
    assert (state_of(coop, payout), machine.status()["warnings"]) == ("paid", {})


def test_a_request_that_a_voided_token_has_stopped_is_repeated(machine):
    coop, daraja = machine.town.coop, machine.daraja
    payout = withdraw(coop, 33, "100")
    daraja.before = lambda path: setattr(daraja, "token", "that of another program") if path == B2C else None
    settle(machine)
    assert (state_of(coop, payout), daraja.paid) == ("sent", [])
    daraja.before = lambda path: None
    coop.wait(60)
    settle(machine)
    assert (state_of(coop, payout), daraja.paid) == ("paid", [(phone_of(33), 100)])


def test_a_large_pay_out_waits_for_its_approval(machine, monkeypatch):
    coop, daraja = machine.town.coop, machine.daraja
    daraja.pay_in("XCC0000001", "20000", PAYER)
    settle(machine)
    payout = withdraw(coop, 34, "10001")
    settle(machine)
    assert (state_of(coop, payout), daraja.paid) == ("requested", [])
    batch = coop.do(person(BOOKKEEPER), c("bank.make_payout_batch", PAYBILL, (payout,)))
    coop.file(person(BOOKKEEPER), [person(TREASURER)], c("bank.approve_payout_batch", batch, 1, 10_001_00))
    withdraw(coop, 34, "50")
    monkeypatch.setattr(methods, "PAYOUTS_MAX", 1)
    machine.round()
    assert daraja.paid == [(phone_of(34), 10_001)]
    settle(machine)
    assert (state_of(coop, payout), free(coop, 34)) == ("paid", 9_949_00)


# --- kills, and a second connector


class Killed(BaseException):
    pass


class Killer:
    """Kills the connector at its n-th step: before or after a write, a transaction or a request to Daraja."""

    def __init__(self, monkeypatch):
        self.left = None
        writes = ("save_poll", "note_refusal", "open_payout", "move_payout", "make_path", "note_question")
        for owner, name in [(Chain, "run"), (Daraja, "post"), *[(ConnectorBook, one) for one in writes]]:
            monkeypatch.setattr(owner, name, self._wrap(getattr(owner, name)))

    def _wrap(self, function):
        def wrapped(*arguments):
            self._step()
            result = function(*arguments)
            self._step()
            return result

        return wrapped

    def _step(self):
        if self.left is not None:
            self.left -= 1
            if self.left < 0:
                self.left = None
                raise Killed

    def run(self, machine, steps, work):
        """Return whether the work was killed. Callbacks that arrive while the connector is down are lost."""
        self.left = steps
        try:
            work()
        except Killed:
            machine.stop()
            machine.daraja.deliver()
            return True
        finally:
            self.left = None
        return False


def check_each_paid_once(coop, daraja, payouts):
    """Check the books against Daraja. The amount of each pay-out is its own, in whole shillings."""
    paid = [amount for _, amount in daraja.paid]
    assert len(paid) == len(set(paid))
    assert {amount for amount, one in payouts.items() if state_of(coop, one) == "paid"} == set(paid)
    received = sum(int(row["amount"]) for _, row in daraja.payments)
    assert (free(coop, 34), free(coop, 33)) == (100 * received, 5_000_00 - 100 * sum(paid))
    assert total(coop, 1010) == START + 100 * (received - sum(paid))
    unknown = [amount for amount, one in payouts.items() if state_of(coop, one) == "unknown"]
    assert is_held(coop, 33, 100 * sum(unknown))
    return unknown


@pytest.mark.slow
@pytest.mark.parametrize("plan", [Plan(), Plan(answer="breaks", callback=None)], ids=["answered", "broken"])
def test_a_connector_that_is_killed_at_every_step_pays_and_credits_once(machine, monkeypatch, plan):
    coop, daraja, killer, payouts = machine.town.coop, machine.daraja, Killer(monkeypatch), {}
    daraja.refuses_duplicates = False  # So that only the connector prevents a second payment.
    never_sent = []
    for step in range(1_000):
        daraja.plans = [plan]
        daraja.pay_in(f"XCC{step:07}", "10", PAYER)
        payouts[step + 1] = withdraw(coop, 33, str(step + 1))
        was_killed = killer.run(machine, step, lambda: settle(machine))
        coop.wait(RESULT_SECONDS)
        settle(machine)
        for amount in check_each_paid_once(coop, daraja, payouts):
            never_sent.append(amount)  # End it, so that questions about it add no steps to the next turn.
            failed = report_payout.instruction(PAYBILL, payouts[amount], PayoutReport.FAILED, b"")
            machine.runners["paybill"]._chain.run(failed)
        if not was_killed:
            break
    # Only a kill between the last write and the request leaves a pay-out that Daraja has never seen.
    assert step > 20 and len(never_sent) == 2
    assert len(daraja.paid) == len(payouts) - 2


@pytest.mark.parametrize("seed", [1, 2])
def test_two_connectors_with_kills_and_unruly_callbacks_never_pay_or_credit_twice(machine, monkeypatch, seed):
    town, daraja, chance, killer = machine.town, machine.daraja, random.Random(seed), Killer(monkeypatch)
    coop, payouts = town.coop, {}
    daraja.refuses_duplicates = False
    # One member makes all eight requests, and none is to wait for officers because others have failed.
    monkeypatch.setattr("node.gateway.methods.connectors.FAILED_PAYOUTS_MAX", 8)
    with make_mpesa_machine(town, town.folder / "second", daraja) as second:
        second.daraja = daraja
        (second.home / "connector-keys").symlink_to(machine.home / "connector-keys")
        for n in range(1, 9):
            daraja.pay_in(
                f"XCC{n:07}", str(n), PAYER, callbacks=chance.randrange(3), is_real=chance.random() < 0.8
            )
            daraja.plans.append(
                chance.choice([Plan(), Plan(answer="breaks"), Plan(2040), Plan(callback="timeout")])
            )
            payouts[n] = withdraw(coop, 33, str(n))
            for _ in range(4):
                one = chance.choice([machine, second])
                killer.run(one, chance.randrange(40), one.round)
                fates = [
                    (callback, chance.randrange(4)) for callback in daraja.outbox
                ]  # lost, late, once, twice
                daraja.outbox = [callback for callback, fate in fates for _ in range(fate - 1)]
                daraja.deliver()
                daraja.outbox = [callback for callback, fate in fates if fate == 1]
                coop.wait(chance.choice([0, 70]))
        for one in (machine, second, machine):
            coop.wait(3_600)
            settle(one)
    check_each_paid_once(coop, daraja, payouts)
    assert len(daraja.paid) >= 2


def test_of_two_connectors_that_see_one_request_only_one_sends_it(machine, monkeypatch):
    town, daraja, run = machine.town, machine.daraja, Chain.run
    daraja.refuses_duplicates = False
    with make_mpesa_machine(town, town.folder / "second", daraja) as second:
        (second.home / "connector-keys").symlink_to(machine.home / "connector-keys")
        payout = withdraw(town.coop, 33, "100")

        def let_the_second_go_first(*arguments):
            monkeypatch.setattr(Chain, "run", run)
            second.round()
            run(*arguments)

        monkeypatch.setattr(Chain, "run", let_the_second_go_first)
        machine.round()
    # The second has gone, and its result is lost. The first asks once it has waited for long enough.
    town.coop.wait(RESULT_SECONDS)
    settle(machine)
    assert (state_of(town.coop, payout), daraja.requests[B2C]) == ("paid", 1)


def test_a_connector_that_has_lost_its_state_repeats_nothing(machine):
    coop, daraja = machine.town.coop, machine.daraja
    daraja.pay_in("XCC0000001", "10", PAYER)
    payouts = {1: withdraw(coop, 33, "1")}
    machine.round(60)
    assert "already running" in machine.coopd("bank run --once").text
    machine.lose_state()
    daraja.deliver()
    coop.wait(RESULT_SECONDS)
    settle(machine)
    assert not check_each_paid_once(coop, daraja, payouts) and len(daraja.paid) == 1
    assert machine.coopd("bank status").code == 0


# --- prompts and reading


def test_only_the_members_own_phone_is_prompted_and_only_the_poll_credits(machine):
    town, daraja = machine.town, machine.daraja

    def ask(name, **params):
        try:
            return town.sign_in(name).call("bank_requestPrompt", **{"address": town.address(name), **params})
        except Failure as failure:
            return failure.label.split()[-1]

    assert ask("m30", shillings=5, address=town.address("m29")) == "rpc.not_yours"
    assert ask("m30", shillings=5, reference="RF50L0000001") == "prompt.reference"
    assert ask("m30", shillings=methods.PROMPT_AMOUNT_MAX + 1) == "rpc.bad_params"
    assert ask("m20", shillings=5) == "prompt.no_phone"
    assert ask("m30", shillings=methods.PROMPT_AMOUNT_MAX) == {"phoneEnding": "034", "reference": PAYER}
    assert ask("m30", shillings=5) == "prompt.too_soon"
    settle(machine)
    (prompt,) = daraja.prompts
    assert [prompt[key] for key in ("PhoneNumber", "Amount", "AccountReference")] == [
        phone_of(34),
        "250000",
        PAYER,
    ]
    polls = daraja.requests[PULL]
    call_back(prompt["CallBackURL"], {"Body": {"stkCallback": {"ResultCode": 0}}})
    machine.round()
    assert daraja.requests[PULL] > polls and free(town.coop, 34) == 0
    town.coop.wait(120)
    assert ask("m30", shillings=5) == "prompt.no_connector"
    machine.round()
    assert ask("m30", shillings=5)["reference"] == PAYER


def test_the_connectors_key_reads_its_work_and_no_members_file(machine):
    town, account = machine.town, machine.runners["paybill"]._chain.account
    key = json.loads(machine.coopd("--json bank status").text)["key"]
    for client, method, params in (
        (account, "directory_getRecord", {"account": town.address("m30")}),
        (account, "assets_balances", {"address": town.address("m30")}),
        (account, "bank_listConnectors", {}),
        (town.sign_in(TREASURER), "bank_getConnectorWork", {"address": key, "name": "paybill"}),
    ):
        with pytest.raises(Failure) as refused:
            client.call(method, **params)
        assert refused.value.label.endswith("rpc.not_yours")


# --- settings


@pytest.mark.parametrize(
    ("old", "new", "said"),
    [
        ("base_url", "# base_url", "'accounts.paybill.base_url': it is missing"),
        ('base_url = "http://127.0.0.1', 'base_url = "http://daraja.test', "https is required"),
        ("/hooks", "/M-Pesa", "contains 'M-Pesa'"),
        ('"mpesa"', '"airtel"', "it must be one of"),
        ("initiator", "initiatr", "it must be one of kind, base_url"),
        ('"600000"', '"60"', "5 to 9 digits"),
        ('listen = "127.0.0.1:', 'listen = "127.0.0.1:9', "a host and a port"),
    ],
)
def test_a_wrong_setting_is_refused_with_its_line(tmp_path, old, new, said):
    machine = make_mpesa_machine(None, tmp_path, type("Unused", (), {"url": "http://127.0.0.1:1"}))
    assert f'--home "{tmp_path}" bank run\n' in machine.coopd("bank service").text
    path = tmp_path / "bank.toml"
    path.write_text(path.read_text().replace(old, new))
    code, text = machine.coopd("bank service")
    assert code == 1 and "bank.toml, line " in text and said in text and "connector.settings" in text
