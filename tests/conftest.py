"""What every test shares: how Hypothesis searches, a node's garbage collector, and no hidden faults."""

import gc
import os

import pytest
from hypothesis import HealthCheck, settings

from node.common.process.garbage_collection import THRESHOLDS, calm_collector
from tests.planted_faults import fail_on_faults, list_unplanted_reports

gc.set_threshold(*THRESHOLDS)
fail_on_faults()

# A timing never decides a test, so there is no deadline. In CI the same commit always sees the same examples.
settings.register_profile(
    "local", deadline=None, print_blob=True, suppress_health_check=[HealthCheck.too_slow]
)
settings.register_profile("ci", settings.get_profile("local"), derandomize=True)
settings.load_profile("ci" if os.environ.get("CI") else "local")
settings.register_profile("fast", settings.default, max_examples=20)  # scripts/test uses it for the fast tier


def pytest_collection_finish():
    calm_collector()


def check_no_faults(folders):
    reports = [report for folder in folders for report in list_unplanted_reports(folder)]
    assert not reports, reports[0].read_text()


@pytest.fixture(autouse=True, scope="session")
def no_unplanted_faults(tmp_path_factory):
    """Fail the session if a node or a gateway, in whichever process, has reported a fault."""
    yield
    check_no_faults([tmp_path_factory.getbasetemp()])


@pytest.fixture(autouse=True, scope="module")
def no_unplanted_faults_in_module(tmp_path_factory):
    """Also fail the file and the test that caused it, or a continued run would keep them as passed."""
    before = set(tmp_path_factory.getbasetemp().iterdir())
    yield
    check_no_faults(set(tmp_path_factory.getbasetemp().iterdir()) - before)


@pytest.fixture(autouse=True)
def no_unplanted_faults_in_test(request):
    folders = [request.getfixturevalue("tmp_path")] if "tmp_path" in request.fixturenames else []
    yield
    check_no_faults(folders)
