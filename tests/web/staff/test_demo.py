"""The back office of the demo, on its three nodes."""

import json

import pytest

from tests.web.staff.inspection import inspect

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


def test_a_visitor_tries_each_role_and_step_28_a_stopped_node_and_a_lost_quorum_are_told(village, laptop):
    links = json.loads(village.coopd("localnet", "staff", "--json").stdout)
    assert links[0]["url"] in village.coopd("localnet", "staff").stdout
    urls, device = {link["office"]: link["url"] for link in links}, laptop()
    for office, title in (("cashier", "Teller"), ("credit", "Credit committee"), ("board", "Board")):
        device.open(urls[office])
        device.wait(f"document.querySelector('.user')?.innerText.includes({title!r})")
    device.see("Online")
    device.go("system")
    device.see("Servers running 3 of 3")
    village.coopd("localnet", "kill", "n3")
    device.see("The server n3 is not responding. Work goes on", "Servers running 2 of 3")
    inspect(device, "system-stopped")
    village.coopd("localnet", "kill", "n2")
    device.see("Nothing can be posted until 2 servers are running.")
    device.see("View only", "Transactions are unavailable at the moment")
    inspect(device, "no-quorum", ["en"])
