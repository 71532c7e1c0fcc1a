"""The demo's links to the back office leave its officers on duty."""

import json

import pytest

from node.devtools.localnet.scenarios import SCENARIOS
from tests.cluster.real_cluster import coopd

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


@pytest.mark.parametrize("scenario", SCENARIOS)
def test_the_key_of_each_link_is_confirmed(scenario, start_cluster):
    cluster = start_cluster(nodes=1, scenario=scenario)
    links = json.loads(coopd("localnet", "staff", "--json", home=cluster.home).stdout)
    assert links
    for link in links:
        address, key, _ = link["url"].split("/")[-3:]
        keys = cluster.client(operator=True).query("controls_keys", officer=address)
        assert keys["isConfirmed"] and key in str(keys["confirmed"]["policy"])
