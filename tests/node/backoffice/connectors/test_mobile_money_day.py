"""The worked example mobile-money-day, and the commands by which officers look after a connector."""

from protocol.contracts.bank import connectors
from protocol.contracts.bank.records import TargetKind
from protocol.contracts.bank.references import format_reference
from protocol.vm.view import View
from tests.node.backoffice.connectors.daraja import B2C, serve_daraja
from tests.node.backoffice.connectors.machine import make_mpesa_machine
from tests.node.backoffice.connectors.mobile_money_day import (
    BOOKKEEPER,
    CASE,
    FOLDER,
    START,
    TREASURER,
    cents,
    check_end,
    free,
    phone_of,
    run_connector_steps,
    settle,
    state_of,
    total,
)
from tests.protocol.contracts.bank.banked import import_rows
from tests.protocol.founded import DAY, c
from tests.protocol.ledger_world import person


def saved(coop):
    return coop.ask("savings", "account", 1).balance


def test_the_day_ends_with_every_figure_of_the_example(machine):
    town, coop, daraja = machine.town, machine.town.coop, machine.daraja
    expected = {
        "08:05:10": lambda: (total(coop, 1010), free(coop, 31)) == (52_240_00, 0),
        "09:10:44": lambda: saved(coop) == 11_000_00,
        "09:30:00": lambda: free(coop, 34) == 0 and "Unconfirmed" in machine.coopd("bank status").text,
        "10:00:02": lambda: coop.ask("bank", "open_items", 1, None)[0].target.kind == TargetKind.SUSPENSE,
        "10:30:19": lambda: free(coop, 34) == 3_000_00,
        "11:00:00": lambda: (state_of(coop, 1), free(coop, 34)) == ("paid", 500_00),
        "12:00:00": lambda: state_of(coop, 2) == "paid",
        "13:00:00": lambda: state_of(coop, 3) == "failed",
        "14:00:00": lambda: state_of(coop, 4) == "unknown",
        "15:00:00": lambda: saved(coop) == 11_000_00 and machine.status()["held"] == 1,
    }
    for step in run_connector_steps(machine):
        assert expected.pop(step["time"])(), step["expect"]
    assert not expected
    assert (daraja.paid, daraja.requests[B2C]) == ([(phone_of(34), 2_500), (phone_of(33), 4_000)], 4)
    (item,) = town.sign_in(BOOKKEEPER).call("bank_listOpenItems", asset=1)["items"]
    assert [one["member"] for one in item["suggestions"]] == [32]

    morning, file = CASE["steps"][-1]["expect"], FOLDER / "statement.csv"
    preview = town.json(BOOKKEEPER, f"bank import paybill {file} --dry-run")
    assert (preview["new"], preview["known"]) == (morning["new"], morning["known"])
    town.run(BOOKKEEPER, f"--yes bank import paybill {file}")
    request = town.json(TREASURER, "bank accounts")[0]["pending"]["request"]
    town.ok(TREASURER, f"--yes bank approve {request} {file}")
    settle(machine)
    check_end(coop)
    assert machine.status()["held"] == 0


def test_the_statement_knows_a_payment_by_its_receipt_and_warns_if_it_went_to_somebody_else(machine):
    machine.daraja.list_payment("XCA0000001", "2240.00", format_reference("M", 33))
    machine.round(60)
    assert free(machine.town.coop, 33) == cents(START["members"]["33"]["free"]) + 2_240_00
    machine.town.coop.wait(DAY)
    line = f"bank import paybill {FOLDER / 'statement.csv'} --dry-run"
    code, said = machine.town.run(BOOKKEEPER, line)
    assert code == 1 and "1 known" in said and "the bank lists another payer" in said
    assert "to member 33, but its reference names somebody else" in said


def test_officers_appoint_release_and_revoke_by_commands(paybill_town, tmp_path):
    town = paybill_town
    with serve_daraja() as daraja, make_mpesa_machine(town, tmp_path / "connector", daraja) as machine:
        machine.daraja = daraja
        assert "connector.not_appointed" in machine.coopd("bank run --once").text
        command = machine.coopd("bank status").text.partition("A director runs: coop ")[2].strip()
        town.run("d1", f"--yes approvals approve {town.file('d0', command)}")
        assert not machine.status()["isAppointed"]
        town.coop.wait(2 * DAY + 60)
        assert "400.001" in machine.coopd("bank test").text
        assert machine.coopd("bank register").code == machine.coopd("bank test").code == 0
        daraja.list_payment("XCA0000007", "80000.00", "RF42S0000001")
        assert machine.coopd("bank run --once").code == 0
        assert "2027-03-10  80,000.00 KES  RF42S0000001" in town.ok(TREASURER, "bank connector")
        assert "bank.not_held" in town.run(TREASURER, "bank connector release paybill XCA0000008").text
        request = town.file(TREASURER, "bank connector release paybill xca0000007")
        town.ok(BOOKKEEPER, f"--yes approvals approve {request}")
        assert saved(town.coop) == 90_000_00

        machine.round()
        assert "whole shillings" in town.run("m30", "bank pay-in --phone 5.50").text
        assert "ends in 032" in town.ok("m28", "bank pay-in --phone 1,500 --reference RF42S0000001")
        machine.round()
        assert [(one["Amount"], one["AccountReference"]) for one in daraja.prompts] == [
            ("1500", "RF42S0000001")
        ]

        town.ok(TREASURER, "--yes bank connector revoke paybill")
        assert "has no connector" in town.ok("d0", "bank connector")
        assert not machine.status()["isAppointed"]


def test_payments_beyond_the_review_limit_are_kept_until_officers_reconcile(machine, monkeypatch):
    town, coop = machine.town, machine.town.coop
    coop.bookkeeper, coop.treasurers = person(BOOKKEEPER), [person(TREASURER)]
    monkeypatch.setattr(connectors, "HELD_ENTRIES_MAX", 1)
    coop.checked(
        coop.directors[0], c("controls.set_amounts", 1, 1_000_00, 25_000_00, 5_000_00, 250_000_00, 10_000_00)
    )
    for n in range(3):
        machine.daraja.list_payment(f"XCB000000{n}", "9000", format_reference("M", 34))
    machine.round(60)
    assert (free(coop, 34), machine.status()["held"]) == (9_000_00, 1)
    assert "It can credit 1,000.00 KES more" in town.ok(BOOKKEEPER, "bank connector")
    machine.stop()
    import_rows(coop, [])
    coop.review()
    import_rows(coop, [one.row for one in connectors.list_held(View(coop.state), 1)])
    machine.round(120)
    assert (free(coop, 34), machine.status()["held"]) == (27_000_00, 0)
