"""A made-up third language, added to the members' page as tables alone."""

import shutil

import pytest

from node.gateway.page_files import FOLDER
from tests.web.test_troubles import other_gateway
from tests.web.village import Village, at

pytestmark = pytest.mark.cluster

TABLE = """export const TEXTS = {
  'language.name': 'Quendi',
  'language.noscript': 'Maura <JavaScript>.',
  'date.hour': '{year}/{month}/{day} {clock}',
  'number.group': '.',
  'number.decimal': ',',
  'currency.CNY': 'miri',
  free: 'Sina telpe',
  'effect.assets.transfer': '{to} camuva {amount}.',
};
"""
MODULES_TABLE = "export const TEXTS = { 'module.isOff': 'La ea.' };\n"


@pytest.fixture(scope="module")
def village(browser, tmp_path_factory):
    copy = shutil.copytree(FOLDER, tmp_path_factory.mktemp("page") / "web")
    (copy / "locales" / "qya.js").write_text(TABLE)
    (copy / "modules" / "locales" / "qya.js").write_text(MODULES_TABLE)
    running = Village(tmp_path_factory.mktemp("web") / "ln", nodes=1)
    try:
        with other_gateway(running, copy):
            yield running
    finally:
        running.net.stop()


def test_a_new_table_is_offered_and_what_it_lacks_is_english(village, phone):
    mei = village.let_in(phone(), "mei")
    mei.click("Settings")
    mei.see("English Quendi 中文")
    mei.click("Quendi", "Home")
    mei.see("Hello, Mei", "Sina telpe 2.000,00 miri")
    assert mei.run("document.documentElement.lang") == "qya"
    mei.go("coop")
    mei.see("As of 2060/Jan/8")
    requests = [event["request"] for event in mei.heard("Network.requestWillBeSent")]
    assert [one["headers"]["accept-language"] for one in requests if one["method"] == "POST"][-1] == "qya"
    mei.go("module/nothing")
    mei.see("La ea.")


def test_amounts_are_typed_in_its_format_and_links_keep_theirs(village, phone):
    lin, before = village.let_in(phone(), "lin"), village.balance("bo")
    lin.click("Settings", "Quendi")
    lin.go(f"pay/{at('bo')}")
    lin.fill("Amount", "1.200,50")
    lin.click("Continue")
    lin.sign("Member 2 camuva 1.200,50 miri.", button="Confirm payment")
    assert village.balance("bo") == before + 120_050
    lin.go("receive")
    lin.fill("Amount", "1.200,50")
    assert lin.run("document.querySelector('.qr').ariaLabel").endswith("/1200.50/CNY")


@pytest.mark.parametrize(("wanted", "shown"), [("qya-KE", "qya"), ("zh-CN", "zh"), ("fr", "en")])
def test_the_first_visit_is_in_the_language_of_the_browser(village, phone, wanted, shown):
    device = phone()
    device.send("Emulation.setUserAgentOverride", userAgent="A phone", acceptLanguage=wanted)
    assert device.open(village.page).run("document.documentElement.lang") == shown
    assert "Maura &lt;JavaScript&gt;." in device.run("document.querySelector('noscript').textContent")
