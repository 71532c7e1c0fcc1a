"""Clusters of real nodes, from the public fixtures."""

import pytest

from node.devtools.localnet.cluster import LocalNet
from node.testing import cluster, start_cluster  # noqa: F401
from tests.cluster.real_cluster import coopd


@pytest.fixture
def start_net(start_cluster):  # noqa: F811
    """Start what `coopd localnet up` does, with accounts for `Payers`, for a test that looks inside nodes."""
    usual = {"nodes": 3, "scenario": "village", "credentials": False, "load_members": 200}
    return lambda **options: LocalNet.open(start_cluster(**usual | options).home)


@pytest.fixture
def net(start_net) -> LocalNet:
    return start_net()


@pytest.fixture
def spare_net(start_net, request: pytest.FixtureRequest) -> LocalNet:
    """Three validators on Raft and a spare node, all of which have said that they are ready.

    Args:
        request: its parameter is the scenario; without one, the village.
    """
    net = start_net(spare=1, scenario=getattr(request, "param", "village"))
    coopd("validator", "ready", home=net.home)
    return net
