"""The two-operator rule in a browser, with one gateway under the names of two operators of one domain."""

from dataclasses import replace

import pytest

from protocol.contracts.bank.references import format_reference
from tests.node.cli.member.bank_town import member
from tests.node.cli.member.december import (  # noqa: F401
    BOOKKEEPER,
    MANAGER,
    TREASURER,
    count_gain,
    december,
    december_coop,
    write_credit,
)
from tests.protocol.contracts.controls.two_operators import assign_sites
from tests.protocol.founded import c
from tests.protocol.ledger_world import person
from tests.web.staff import bank_steps as steps
from tests.web.staff.books import select
from tests.web.staff.inspection import inspect
from tests.web.staff.office import open_office
from tests.web.staff.test_keys import APPROVE
from tests.web.test_troubles import meddle

# ruff: noqa: F811

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

DOMAIN = "coop.localhost"
A, B, C = [person(f"d{n}") for n in range(3)]


def serve_two_sites(office):
    """Return the origins of North and South."""
    web, service = office.town.gateway.web, office.town.gateway.service
    names = [f"{name}.{DOMAIN}" for name in ("north", "south")]
    web._policy = replace(web._policy, names=web._policy.names | set(names))
    service.site = service.site._replace(domain=DOMAIN)
    return [office.page.replace("localhost", name).rstrip("/") for name in names]


def open_laptops(office, origin, *names):
    office.page = f"{origin}/"
    return [office.laptop(name) for name in names]


def resolve(coop, director, said):
    """File what the director's page offers, and have B approve it; returns the request."""
    director.sign(said, button="Send to the board")
    (request,) = coop.ask("controls", "requests", None)
    assert coop.approve(B, request.request).code == 0
    director.reload()
    return request.request


def begin_rule(coop, director, north, south):
    southerners = [c("controls.assign_site", one, south) for one in (C, person(TREASURER))]
    coop.checked(A, c("controls.set_site", south, "South"), *southerners)
    director.go("products/sites")
    director.click("Add a site")
    director.fill("Site", north)
    director.fill("Operator", "North")
    director.click("Review")
    resolve(coop, director, north)
    director.click("Give to all without a site", selector="tbody tr:last-child button")
    resolve(coop, director, north)
    director.click("Begin the rule")
    resolve(coop, director, "only the members can end")
    director.see("The two-operator rule is in force.")
    inspect(director, "sites")


def approve_at_the_makers_site(coop, manager):
    """The screens ask for an officer of South. A false page may sign anyway, and the statement then waits."""
    (statement,) = coop.ask("controls", "requests", None)
    manager.go("bank/statements/1")
    manager.see("A statement is waiting for approval")
    assert "Choose files" not in manager.text()
    manager.click(f"Request {statement.request}")
    manager.see("Member 6 Not signed Member 3 Not signed You cannot approve this item.")  # Both use South.
    assert manager.call("act codec", APPROVE, statement.request, statement.hash.hex()) is None
    manager.sign()
    assert coop.ask("controls", "request", statement.request).approvals == (person(MANAGER).address,)


def test_officers_sign_at_their_own_sites_and_need_both(december, browser):
    coop, path = december.coop, write_credit(december.folder, 40_000, format_reference("M", 11))
    with open_office(december, browser) as office:
        north, south = serve_two_sites(office)
        first, clerk, manager = open_laptops(office, north, "d0", BOOKKEEPER, MANAGER)
        third, treasurer = open_laptops(office, south, "d2", TREASURER)
        begin_rule(coop, first, north, south)

        steps.import_statement(clerk, path)
        approve_at_the_makers_site(coop, manager)
        assert count_gain(coop, member(11)) == 0
        steps.approve_statement(treasurer, path)
        assert count_gain(coop, member(11)) == 40_000_00

        number, _ = coop.file(A, (B,), c("controls.set_site", "https://east.example", "East"))
        third.open(f"{north}/staff")
        third.sign_in()
        third.go(f"approvals/{number}")
        third.click("Approve and sign", selector=".decide button")
        third.click("Confirm")
        third.see("only at their own site", south)
        assert coop.ask("controls", "request", number).approvals == (B.address,)
        third.open(f"{south}/staff")
        third.sign_in()
        steps.approve_next(third, "east.example")
        assert coop.ask("controls", "request", number) is None

        first.click("Operator is lost", selector="tbody tr:first-child button")
        select(first, "form.site", "North")
        first.click("Review")
        number = resolve(coop, first, "South")
        third.go(f"approvals/{number}")
        third.click("Decline", selector=".decide button")
        third.sign()
        assert coop.ask("controls", "request", number) is None


def test_under_the_rule_the_back_office_stays_with_its_operator(december, browser):
    def find_gateway_without_north(path):
        device = office.make_laptop().open(north + path)
        device.send("Network.setExtraHTTPHeaders", headers={})
        meddle(device, "page_getSetup", "if (url.includes('north')) throw 0; return send()")
        return device.call("me gateways", "(m) => m.getSetup().catch(() => {}).then(() => m.visit.gateway)")

    with open_office(december, browser) as office:
        north, south = serve_two_sites(office)
        assign_sites(december.coop, (C,), north, south)
        assert find_gateway_without_north("/staff") == south
        december.coop.checked(A, c("controls.begin_operator_rule"))
        assert [find_gateway_without_north(path) for path in ("/staff", "/")] == [north, south]
