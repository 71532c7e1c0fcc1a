"""The demo's links to the back office leave its officers on duty."""

import json
from contextlib import closing

import pytest

from node.client.rpc import RpcClient
from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.scenarios import SCENARIOS
from tests.cluster.real_cluster import coopd, own_port

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


@pytest.mark.parametrize("scenario", SCENARIOS)
def test_the_key_of_each_link_is_confirmed(scenario, tmp_path):
    home = tmp_path / "ln"
    LocalNet.create(home, 1, own_port(), 0, {}, scenario=scenario, has_directory=scenario == "village")
    try:
        coopd("localnet", "up", "--detach", home=home)
        links = json.loads(coopd("localnet", "staff", "--json", home=home).stdout)
        assert links
        with closing(RpcClient(LocalNet.open(home).state.nodes[0].url)) as client:
            for link in links:
                address, key, _ = link["url"].split("/")[-3:]
                keys = client.call("controls_keys", officer=address)["value"]
                assert keys["isConfirmed"] and key in str(keys["confirmed"]["policy"])
    finally:
        LocalNet.open(home).stop()
