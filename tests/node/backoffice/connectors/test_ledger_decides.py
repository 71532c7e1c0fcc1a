"""The ledger alone says what a connector has done: after a statement, a correction, a restore, an upgrade."""

import sqlite3
from contextlib import closing, contextmanager

import pytest

from node.backoffice.connectors import database
from node.backoffice.connectors.payouts import RESULT_SECONDS
from node.backoffice.connectors.work import ASKED_ENTRIES_MAX
from node.common.failure import Failure
from protocol.contracts.bank.connector_payouts import report_payout
from protocol.contracts.bank.connector_records import PayoutReport
from protocol.contracts.bank.keys import key_by_receipt
from protocol.contracts.bank.references import format_reference
from tests.node.backoffice.connectors.daraja import B2C, Plan, call_back, paid_result
from tests.node.backoffice.connectors.mobile_money_day import (
    BOOKKEEPER,
    PAYBILL,
    TREASURER,
    enter_members,
    free,
    member,
    phone_of,
    settle,
    state_of,
    total,
    withdraw,
)
from tests.node.backoffice.connectors.statements import Line, import_statement, record_payouts
from tests.node.cli.member.founded_shell import open_town
from tests.protocol.founded import DAY, c
from tests.protocol.ledger_world import person

PAYER = format_reference("M", 34)


def leave_paid_but_unknown(machine):
    """Let Daraja pay 900.00 without a word, and return the lines of a statement that ends a day later."""
    coop, daraja = machine.town.coop, machine.daraja
    lines = record_payouts(daraja, coop)
    daraja.plans.append(Plan(callback="timeout", answers_status=False))
    withdraw(coop, 33, "900")
    settle(machine)
    coop.wait(DAY)
    lines.append(Line("XCC0000001", coop.time, 10, PAYER))
    coop.wait(DAY)
    assert state_of(coop, 1) == "unknown"
    return lines


def test_a_paid_pay_out_cannot_be_failed_and_the_late_status_settles_it(machine):
    town, coop, daraja = machine.town, machine.town.coop, machine.daraja
    import_statement(town, leave_paid_but_unknown(machine))
    assert "bank.debit_open" in town.run(BOOKKEEPER, "--yes bank payout fail 1").text
    assert "perhaps RF87P0000001" in town.ok(BOOKKEEPER, "bank open")
    assert "may be its debit" in town.ok(BOOKKEEPER, "bank payout")
    daraja.conversations = {name: (Plan(), *rest) for name, (_, *rest) in daraja.conversations.items()}
    settle(machine)
    assert (state_of(coop, 1), free(coop, 33), total(coop, 1620)) == ("paid", 4_100_00, 0)
    assert (machine.status()["unknown"], machine.status()["differences"]) == ([], [])


def test_an_announced_payment_that_the_statement_has_credited_is_no_longer_listed(machine):
    coop = machine.town.coop
    machine.daraja.pay_in("XCC0000001", "700", PAYER, is_real=False)
    settle(machine)
    line = Line("XCC0000001", coop.time, 700, PAYER)
    machine.round(DAY)
    assert len(machine.status()["unconfirmed"]) == 1
    import_statement(machine.town, [line])
    assert (free(coop, 34), machine.status()["unconfirmed"]) == (700_00, [])
    assert machine.coopd("bank status").code == 0


def test_what_the_books_have_otherwise_than_the_provider_is_shown_and_never_posted_again(machine):
    town, coop = machine.town, machine.town.coop
    paid = coop.time
    coop.wait(DAY)
    import_statement(town, [Line(f"XCC000000{n}", paid, 100, PAYER) for n in range(1, 6)])
    (withdrawn, *_) = [one.item for one in coop.ask("bank", "member_items", 34, None)]
    receipts = {key_by_receipt(f"XCC000000{n}", 1): f"XCC000000{n}" for n in range(1, 6)}
    gone = receipts.pop(coop.ask("bank", "item", withdrawn).key)
    coop.file(person(BOOKKEEPER), [person(TREASURER)], c("bank.withdraw_entry", withdrawn))
    same, amount, target, day = receipts.values()
    for receipt, shillings, typed, ago in [
        (gone, "100", PAYER, DAY),
        (same, "100", PAYER, DAY),
        (amount, "150", PAYER, DAY),
        (target, "100", format_reference("M", 35), DAY),
        (day, "100", PAYER, 0),
    ]:
        machine.daraja.list_payment(receipt, shillings, typed, seconds_ago=ago)
    machine.round(60)
    found = {one["receipt"]: one["kind"] for one in machine.status()["differences"]}
    assert found == {gone: "withdrawn", amount: "amount", target: "target", day: "day"}
    code, text = machine.coopd("bank status")
    assert code == 1 and f"The provider has 150.00 for {amount}, but the books have 100.00." in text
    assert (free(coop, 34), free(coop, 35)) == (400_00, 1_200_00)


def test_an_entry_is_forgotten_only_when_it_is_old_and_the_ledger_has_it(machine):
    machine.daraja.list_payment("XCC0000001", "10", PAYER)
    machine.daraja.list_payment("XCC0000002", "80000", PAYER)
    machine.round(60)
    machine.round(database.KEPT_SECONDS + 60)
    assert [one.entry.receipt for one in machine.runners["paybill"]._book.list_entries()] == ["XCC0000002"]


def test_only_the_connector_asks_about_entries_and_only_about_so_many(machine):
    town, chain = machine.town, machine.runners["paybill"]._chain

    def ask(client, address, n):
        entries = n * [{"key": "0x" + 32 * "0"}]
        return client.call("bank_findConnectorEntries", address=address, name="paybill", entries=entries)

    assert len(ask(chain.account, chain.address, ASKED_ENTRIES_MAX)) == ASKED_ENTRIES_MAX
    for asked, slug in [
        ((chain.account, chain.address, ASKED_ENTRIES_MAX + 1), "rpc.bad_params"),
        ((town.sign_in("m30"), chain.address, 1), "rpc.not_yours"),
        ((town.sign_in("m30"), town.address("m30"), 1), "connector.not_appointed"),
    ]:
        with pytest.raises(Failure) as refused:
            ask(*asked)
        assert refused.value.label.endswith(slug)


# --- a restore


@contextmanager
def restore(machine, paybill_coop, monkeypatch, in_backup=lambda coop: None):
    """Serve the ledger as it was before the connector's work, an hour later, to the same connector."""
    folder, now = machine.town.folder / "restored", machine.town.coop.time
    folder.mkdir()
    machine.stop()
    for town in map(enter_members, open_town(paybill_coop, folder, monkeypatch)):
        machine.town = town
        machine.appoint(PAYBILL)
        in_backup(town.coop)
        town.coop.wait(now + 3_600 - town.coop.time)
        yield town


@pytest.mark.parametrize("keeps_state", [False, True])
def test_after_a_restore_nobody_is_debited_for_another_members_pay_out(
    machine, paybill_coop, monkeypatch, keeps_state
):
    daraja = machine.daraja
    daraja.pay_in("XCC0000001", "70", PAYER)
    assert withdraw(machine.town.coop, 33, "1000") == 1
    settle(machine)
    if not keeps_state:
        machine.lose_state()
    with restore(machine, paybill_coop, monkeypatch) as town:
        coop = town.coop
        assert withdraw(coop, 35, "1000") == 1
        for seconds in (0, RESULT_SECONDS):
            coop.wait(seconds)
            settle(machine)
        assert daraja.paid == [(phone_of(33), 1_000), (phone_of(35), 1_000)]
        assert (state_of(coop, 1), free(coop, 35), free(coop, 34)) == ("paid", 200_00, 70_00)
        assert abs(total(coop, 1620)) == keeps_state * 1_000_00, "the lost pay-out waits for officers"


@pytest.mark.parametrize("is_cancelled", [False, True])
def test_a_paid_pay_out_that_a_restore_has_made_a_request_again(
    machine, paybill_coop, monkeypatch, is_cancelled
):
    daraja, requested = machine.daraja, machine.town.coop.time + 600
    daraja.refuses_duplicates = False  # So that only the connector prevents a second payment.

    def request(coop):
        coop.wait(requested - coop.time)
        return coop.ask("bank", "payout", withdraw(coop, 33, "1000")).requested

    first = request(machine.town.coop)
    settle(machine)
    with restore(machine, paybill_coop, monkeypatch, in_backup=request) as town:
        coop = town.coop
        assert coop.ask("bank", "payout", 1).requested == first
        if is_cancelled:
            coop.do(member(33), c("bank.cancel_payout", member(33), 1))
        settle(machine)
        assert daraja.paid == [(phone_of(33), 1_000)]
        assert (free(coop, 33), abs(total(coop, 1620))) == (
            (5_000_00, 1_000_00) if is_cancelled else (4_000_00, 0)
        )
        assert (machine.status()["refused"], machine.status()["differences"]) == ([], [])


@pytest.mark.parametrize("other", ["phone", "time"])
def test_the_status_of_another_payment_of_the_same_amount_decides_nothing(machine, other):
    coop, daraja = machine.town.coop, machine.daraja
    daraja.plans.append(Plan(None, callback=None))
    payout = withdraw(coop, 35, "1000")
    machine.round()
    ((name, (*_, time, phone)),) = daraja.conversations.items()
    rest = (time, phone_of(33)) if other == "phone" else ("20270309120000", phone)
    daraja.conversations[name] = (Plan(), "XCB0000009", 1_000, *rest)
    coop.wait(RESULT_SECONDS)
    settle(machine)
    assert (state_of(coop, payout), free(coop, 35)) == ("unknown", 1_200_00)


# --- an upgrade


def send_as_last_release(machine, number, amount, stage):
    """Mark a pay-out as sent as release 0.2.0 did; returns its row and its ID at Daraja."""
    chain, claim = machine.runners["paybill"]._chain, bytes([amount]) * 16
    payout = withdraw(machine.town.coop, number, str(amount))
    chain.run(report_payout.instruction(PAYBILL, payout, PayoutReport.SENT, claim))
    return ("paybill", payout, claim, stage), f"{chain.hash[:5].hex()}-P{payout}"


@pytest.mark.parametrize("keeps_state", [True, False])
def test_what_was_under_way_during_the_upgrade_is_paid_and_credited_once(machine, keeps_state):
    coop, daraja = machine.town.coop, machine.daraja
    daraja.refuses_duplicates = False
    stages = {11: "accepted", 12: "sending", 13: "paid", 14: "accepted", 15: "claimed"}
    sent = {amount: send_as_last_release(machine, 33, amount, stage) for amount, stage in stages.items()}
    for amount in (11, 12, 13, 14):
        paid = (f"XCE00000{amount}", amount, "20270310120000", phone_of(33))
        daraja.conversations[sent[amount][1]] = (Plan(), *paid)
    (path,) = (machine.home / "connector-state").glob("*.sqlite")
    machine.lose_state()
    if keeps_state:
        write_last_release(path, [row for row, _ in sent.values()], coop.time)
        machine.start()
        late = daraja.urls["ConfirmationURL"].rsplit("/", 2)[0] + f"/{32 * 'a'}/result"
        daraja.conversations.pop(sent[14][1])  # Only its result can settle it.
        assert call_back(late, paid_result("XCE0000014", 14)).status_code == 200
    coop.wait(RESULT_SECONDS)
    settle(machine)
    last = "paid" if keeps_state else "unknown"
    assert [state_of(coop, n) for n in range(1, 6)] == [*4 * ["paid"], last]
    assert daraja.requests[B2C] == keeps_state and (sent[15][1] in daraja.conversations) == keeps_state
    assert (free(coop, 33), free(coop, 34)) == (4_950_00 - keeps_state * 15_00, keeps_state * 30_00)


def write_last_release(path, payouts, now):
    """Write the records of release 0.2.0. They call an entry done that the ledger has since discarded."""
    entries = [
        ("XCC0000001", "10.00", PAYER, 1),
        ("XCC0000002", "20.00", PAYER, 0),
        ("XCE0000013", "-13.00", format_reference("P", 3), 0),
    ]
    with closing(sqlite3.connect(path)) as db, db:
        db.executescript(database._SCHEMA)
        db.executemany("INSERT INTO payouts (account, number, claim, stage) VALUES (?, ?, ?, ?)", payouts)
        db.executemany(
            f"INSERT INTO entries VALUES ('paybill', ?, '2027-03-10', ?, ?, 0, {now}, ?, '', 0)", entries
        )
        row = (32 * "a", format_reference("P", 4), now)
        db.execute("INSERT INTO paths VALUES (?, 'paybill', 'send', 4, ?, '14.00', ?)", row)
