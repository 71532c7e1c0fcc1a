"""The staff's steps of the worked example mobile-money-day, done in the browser."""

import pytest

from tests.node.backoffice.connectors.conftest import machine, paybill_coop, paybill_town  # noqa: F401
from tests.node.backoffice.connectors.mobile_money_day import (
    BOOKKEEPER,
    FOLDER,
    TREASURER,
    check_end,
    run_connector_steps,
)
from tests.web.staff import bank_steps as steps
from tests.web.staff.office import open_office


@pytest.mark.slow
def test_a_bookkeeper_and_a_treasurer_finish_the_day_of_a_connector(machine, browser):  # noqa: F811
    list(run_connector_steps(machine))
    with open_office(machine.town, browser) as office:
        bookkeeper, statement = office.laptop(BOOKKEEPER), FOLDER / "statement.csv"
        steps.open_item(bookkeeper, "500.00")
        bookkeeper.see("Suggestions", "Member 32")
        steps.choose_statement(bookkeeper, statement)
        bookkeeper.see("With these entries, the books agree with the statement.", "27,220.00")
        assert len(steps.read_rows(bookkeeper)) == 5
        bookkeeper.click("Send for approval")
        bookkeeper.sign("closing balance of 27,220.00", button="File for approval")
        bookkeeper.see("A statement is waiting for approval")
        steps.approve_statement(office.laptop(TREASURER), statement)
        bookkeeper.go("bank/reconciliation")
        bookkeeper.see("The books agreed with the statement on 10 Mar 2027.", "100,000.00", "2,500.00")
    check_end(machine.town.coop)
