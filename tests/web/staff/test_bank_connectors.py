"""A bookkeeper and a treasurer look after a connector on the screen Bank."""

import pytest

from protocol.contracts.bank.references import format_reference
from tests.node.backoffice.connectors.conftest import machine, paybill_coop, paybill_town  # noqa: F401
from tests.node.backoffice.connectors.daraja import Plan
from tests.node.backoffice.connectors.mobile_money_day import (
    BOOKKEEPER,
    TREASURER,
    free,
    member,
    settle,
    state_of,
    total,
    withdraw,
)
from tests.node.backoffice.connectors.statements import Line, record_payouts, write_until_yesterday
from tests.protocol.founded import DAY
from tests.web.staff import bank_steps as steps
from tests.web.staff.office import open_office


@pytest.mark.slow
def test_a_bookkeeper_and_a_treasurer_resolve_unknown_pay_outs_and_a_held_payment(machine, browser):  # noqa: F811
    """Daraja has paid 900.00 to member 33 and has lost 400.00 for member 35, and says nothing of either."""
    town, coop, daraja = machine.town, machine.town.coop, machine.daraja
    lines = record_payouts(daraja, coop)
    daraja.plans += [
        Plan(callback="timeout", answers_status=False),
        Plan(None, callback="timeout"),
        Plan(2001),
    ]
    for number, amount in ((33, "900"), (35, "400"), (33, "50")):
        coop.wait(3_600)
        withdraw(coop, number, amount)
        settle(machine)
    coop.wait(DAY)
    lines.append(Line("XCC0000002", coop.time, 10, format_reference("M", 32)))
    coop.wait(DAY)
    daraja.list_payment("XCC0000001", "80000", format_reference("M", 34))
    machine.round()
    statement = write_until_yesterday(town, lines)
    with open_office(town, browser) as office:
        bookkeeper, treasurer = office.laptop(BOOKKEEPER), office.laptop(TREASURER)
        bookkeeper.go("bank/statements")
        bookkeeper.click("See what it is", selector="a")
        bookkeeper.see("Pay-outs are paused.", "password", "80,000.00", "RF87P0000001", "RF60P0000002")
        assert "Declare failed" not in bookkeeper.text() and "Release" not in bookkeeper.text()
        steps.import_statement(bookkeeper, statement)
        steps.approve_statement(treasurer, statement)

        bookkeeper.go("bank/connectors")
        paid, lost = [row for row in steps.read_rows(bookkeeper) if "P000000" in row]
        assert "Declare failed" not in paid and "Declare failed" in lost
        bookkeeper.click("Check the open debit", selector="a")
        bookkeeper.see("Member 33", "A pay-out or batch under way has this amount")
        bookkeeper.click("Use")
        bookkeeper.sign("900.00", button="File for approval")
        steps.approve_next(treasurer, "900.00")

        for laptop, button, signs in (
            (bookkeeper, "Declare failed", "File for approval"),
            (treasurer, "Confirm the failure", "Confirm"),
        ):
            laptop.go("bank/connectors")
            laptop.click(button)
            laptop.sign("The bank has not paid RF60P0000002", button=signs)

        treasurer.click("Release")
        treasurer.sign("80,000.00", button="Send for approval")
        steps.approve_next(bookkeeper, "80,000.00")
        bookkeeper.go("bank/connectors")
        bookkeeper.see("No payment is waiting.")
        assert "outcome is unknown" not in bookkeeper.text()
    available = [coop.ask("assets", "balance", member(n).address, 1).available for n in (33, 34, 35)]
    assert available == [free(coop, n) for n in (33, 34, 35)] == [4_100_00, 80_000_00, 1_200_00]
    assert ([state_of(coop, n) for n in (1, 2, 3)], total(coop, 1620)) == (["paid", "failed", "failed"], 0)
