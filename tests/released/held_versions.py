"""A pytest plugin for the recorder, which holds a contract at one version: -p held_versions --hold lending=2

A test of a new rule then records what the version before it does in the same situation. The test itself is
expected to fail, which does not matter to the recording.
"""

import pytest

from protocol.builtins import REGISTRY
from protocol.contracts.registry.upgrades import put_in_force
from protocol.vm.view import MemoryState, View


def pytest_addoption(parser):
    parser.addoption("--hold", metavar="CONTRACT=VERSION")


@pytest.fixture(autouse=True, scope="session")
def hold_version(request):
    """Put the version in force after every write. The recorder stores that as rows that the test wrote."""
    known = {f"{one.name}={one.version}": one for one in (*REGISTRY.contracts, *REGISTRY.newer)}
    held, apply = known[request.config.getoption("hold")], MemoryState.apply
    fingerprint = held.compute_fingerprint()

    def apply_and_hold(state, writes):
        apply(state, writes)
        view = View(state)
        put_in_force(view, held.id, held.version, fingerprint)
        apply(state, view.collect_writes())

    MemoryState.apply = apply_and_hold
