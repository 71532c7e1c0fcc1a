"""The main journeys in Firefox, with browser keys."""

from contextlib import closing

import pytest

from tests.web.firefox import Firefox, FirefoxLaptop
from tests.web.staff.counter_steps import ACTIVE, post

PASSPHRASE = "wind over water"

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


@pytest.fixture(scope="module")
def browser(tmp_path_factory):
    with closing(Firefox(tmp_path_factory.mktemp("firefox"))) as running:
        yield running


def test_a_member_pays_and_a_teller_finds_a_member_and_takes_a_deposit(office, browser):
    coop, service = office.coop, office.town.gateway.service
    service.site = service.site._replace(staff_browser_keys=True)
    tumaini, before = office.who("tumaini"), office.coop.free(office.who("tumaini"))

    member = FirefoxLaptop(browser).open(f"{office.page}#link/{office.address('rehema')}")
    member.fill("Your name (stored only on this device)", "Rehema")
    member.click("Use this device")
    office.add_key("rehema", member)
    member.see("Hello, Rehema")
    member.go(f"pay/{office.address('tumaini')}")
    member.fill("Amount", "500")
    member.click("Continue")
    member.sign("500.00 KES", button="Confirm payment")
    assert coop.free(tumaini) == before + 1

    teller = FirefoxLaptop(browser).open(f"{office.page}staff#link/{office.address('teller')}")
    teller.choose_browser_key(PASSPHRASE)
    teller.click("Create the key")
    office.add_key("teller", teller)
    teller.sign_in(PASSPHRASE)
    teller.see("Gatoni Tolobe")
    teller.find_member("wambiro tum", 6)
    teller.wait(f"{ACTIVE} === 'field-cash'")
    teller.type("1500")
    teller.keys("Enter")
    post(teller, "Tumaini Wambiro", "1,500.00", button="Post deposit")
    receipt = teller.printed()
    assert "Tumaini Wambiro" in receipt and "1,500.00" in receipt
    assert coop.free(tumaini) == before + 4 and "Tumaini" not in teller.stored()
    assert member.complaints() + teller.complaints() == []
