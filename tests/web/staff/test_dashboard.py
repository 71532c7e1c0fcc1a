"""The screen Dashboard."""

import pytest

from tests.node.busy_books import save
from tests.protocol.contracts.controls.jobs import without_money
from tests.protocol.founded import DAY, DOC, c
from tests.web.staff.books import approve_request, lend
from tests.web.staff.inspection import inspect

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


def test_step_15_the_dashboard_shows_a_till_that_closes_short_and_the_trial_balance_agrees(office):
    coop, teller = office.coop, office.who("teller")
    save(coop, "tumaini", "subira", "rehema", "faraji")
    coop.wait(31 * DAY)
    lend(coop, "tumaini", 300_000, DOC)
    with without_money(coop, office.who("tumaini")):
        coop.wait(31 * DAY)
    save(coop, "xiuying", "faraji2")
    coop.bring_cash(teller, office.who("subira"), 500_000)
    coop.request(teller, c("assets.count_cash", teller, 1, 480_000, 500_000))
    treasurer = office.laptop("treasurer", "dashboard")
    treasurer.see("Active members 19", "Loans outstanding 3,000 1 loan", "1 is waiting for you")
    treasurer.see("The till of Gatoni Tolobe was counted 200.00 short, and awaits a second count")
    approve_request(coop, "treasurer")
    treasurer.see("The till of Gatoni Tolobe closed 200.00 short", "Total cash 4,800.00")
    assert "Trial balance agrees" in treasurer.text(".checks .passed")

    director = office.laptop("director", "dashboard")
    director.see("Minimum 15 %", "Servers running 1 of 1")
    inspect(director, "dashboard")
    director.click("Show as table")
    director.see("Month ending")
    director.click("Print board report")
    printed = director.printed()
    assert "closed 200.00 short" in printed and "Liquid assets to deposits" in printed
    director.click("Cash report")
    director.see("Gatoni Tolobe 200.00 short", "Total 4,800.00 0.00 200.00")
    inspect(director, "dashboard-tills")
    director.click("Indicators")
    director.see("Loans by days overdue", "Within the limit")
    inspect(director, "dashboard-indicators")
    director.go("system")
    director.see("The member directory has one copy only.")
    inspect(director, "system")
