"""The annual report in a browser: one sheet of paper in each language, and no wider than a phone."""

import base64
import re

import pytest

from node.cli.operator.year_report import write_annual_report
from node.cli.session import session
from node.cli.terminal import Terminal
from tests.cluster.real_cluster import wait_until
from tests.node.oversight.village_report import make_reported_village

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

A4_INCHES = {"paperWidth": 8.27, "paperHeight": 11.69}


def test_it_prints_on_one_sheet_and_begins_with_what_members_got(phone, tmp_path, monkeypatch):
    village, tab = make_reported_village(tmp_path / "store"), phone()
    config = village.copy_home(tmp_path / "node")
    village.store.close()
    for language, got in (("en", "Members got"), ("zh", "分给社员")):
        monkeypatch.setattr(session, "terminal", Terminal(language=language))
        write_annual_report(config, 2026, tmp_path / f"{language}.html", "")
        tab.send("Page.navigate", url=(tmp_path / f"{language}.html").as_uri())
        is_shown = f"document.documentElement.lang === {language!r} && document.readyState === 'complete'"
        wait_until(lambda is_shown=is_shown: tab.run(is_shown), "the report")
        assert f"{got}\n1,999.99" in tab.text(".short")
        assert tab.run("document.documentElement.scrollWidth <= innerWidth")
        printed = base64.b64decode(tab.send("Page.printToPDF", **A4_INCHES)["data"])
        assert len(re.findall(rb"/Type\s*/Page\b", printed)) == 1
