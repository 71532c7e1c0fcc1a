"""The back office of the demo, on its three nodes."""

import json

import pytest

from tests.web.staff.inspection import inspect

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


def test_a_visitor_tries_each_role_and_is_told_when_the_quorum_is_lost(village, laptop):
    links = json.loads(village.coopd("localnet", "staff", "--json").stdout)
    assert links[0]["url"] in village.coopd("localnet", "staff").stdout
    urls, device = {link["office"]: link["url"] for link in links}, laptop()
    for office, title in (("cashier", "Teller"), ("credit", "Credit committee"), ("board", "Board")):
        device.open(urls[office])
        device.wait(f"document.querySelector('.user')?.innerText.includes({title!r})")
    device.see("Online")
    for node in ("n2", "n3"):
        village.coopd("localnet", "kill", node)
    device.see("View only", "Transactions are unavailable at the moment")
    inspect(device, "no-quorum", ["en"])
