"""The annual report in a browser: a sheet of paper in each language, and the screen of running nodes."""

import base64
import re

import pytest

from node.backoffice.annual_report.publish import write_annual_report
from tests.cluster.real_cluster import coopd, wait_until
from tests.node.backoffice.risk.village_report import BUDGET, make_reported_village
from tests.web.looking import look_at, need_axe, prefer

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

A4_INCHES = {"paperWidth": 8.27, "paperHeight": 11.69}


def test_it_prints_on_one_sheet_and_begins_with_what_members_got(phone, tmp_path):
    village, tab = make_reported_village(tmp_path / "store"), phone()
    config = village.copy_home(tmp_path / "node")
    village.store.close()
    (config.home / "budget-2026.toml").write_bytes(BUDGET)
    for language, got in (("en", "Members got"), ("zh", "分给社员")):
        write_annual_report(config, 2026, tmp_path / f"{language}.html", "", language=language)
        tab.send("Page.navigate", url=(tmp_path / f"{language}.html").as_uri())
        is_shown = f"document.documentElement?.lang === {language!r} && document.readyState === 'complete'"
        wait_until(lambda is_shown=is_shown: tab.run(is_shown), "the report")
        assert f"{got} 1,999.99" in tab.text(".short")
        assert tab.run("document.documentElement.scrollWidth <= innerWidth")
        printed = base64.b64decode(tab.send("Page.printToPDF", **A4_INCHES)["data"])
        assert len(re.findall(rb"/Type\s*/Page\b", printed)) == 1


def test_running_nodes_warn_and_a_year_later_report_to_anybody(village, phone, tmp_path):
    need_axe()
    device = phone().open(village.page)
    device.go("report")
    device.see("The first report will be available after the year ends.")
    village.do("ada", "savings.open", ..., 1, 900_000)
    village.advance("370d")
    home = village.net.node("n1").home
    wait_until(lambda: village.ask("report_get")["years"], "the end of a year")
    wait_until(lambda: "limit breached, CNY: E8" in coopd("status", home=home).stdout, "the warning")
    assert "too low since" in coopd("indicators", home=home).stdout
    year, out = village.ask("report_get")["years"][0], tmp_path / "report.html"
    coopd("year", "report", str(year), "--private", "--lang", "zh", "--out", str(out), home=home)
    assert village.coop("ada", "verify", "report", out)["year"] == year
    for language, words in (("en", "What do we owe, and what is ours?"), ("zh", "本社欠多少，剩多少？")):
        device.go("settings")
        prefer(device, lang=language)
        device.go(f"report/{year}")
        device.see(words, "50,000.00")
        look_at(device, "report", [language])
