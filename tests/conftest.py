"""What every test shares: how Hypothesis searches, which tests run first, and a node's garbage collector."""

import gc
import os

from hypothesis import HealthCheck, settings

from node.common.process.garbage_collection import THRESHOLDS, calm_collector

gc.set_threshold(*THRESHOLDS)

# A timing never decides a test, so there is no deadline. In CI the same commit always sees the same examples.
settings.register_profile(
    "local", deadline=None, print_blob=True, suppress_health_check=[HealthCheck.too_slow]
)
settings.register_profile("ci", settings.get_profile("local"), derandomize=True)
settings.load_profile("ci" if os.environ.get("CI") else "local")

LONGEST = ("tests/cluster/", "tests/web/", "tests/packaging/", "tests/nemesis/")


def pytest_collection_modifyitems(items):
    """Begin with the tests on real processes, so that no worker runs one of them alone at the end."""
    items.sort(key=lambda item: not item.nodeid.startswith(LONGEST))


def pytest_collection_finish():
    calm_collector()
