"""Pytest fixtures for clusters of real nodes. Enable them with `pytest_plugins = ["node.testing"]`.

The names in `__all__` are the public API, which docs/developers/testing.md introduces; the modules of this
package are not. No entry point registers the plugin, so a run that does not name it never loads it.
"""

from collections.abc import Callable, Iterator
from contextlib import ExitStack
from typing import Any

import pytest

from node.testing.clusters import Cluster

__all__ = ["Cluster", "cluster", "start_cluster"]


@pytest.fixture
def start_cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Callable[..., Cluster]]:
    """Return a function that starts a new cluster with the options of `Cluster`. It ends with the test."""
    with ExitStack() as started:
        # The path of `tmp_path` can be too long for a node's socket.
        def start(**options: Any) -> Cluster:
            return started.enter_context(Cluster(tmp_path_factory.mktemp("coopd"), **options))

        yield start


@pytest.fixture
def cluster(start_cluster: Callable[..., Cluster]) -> Cluster:
    """Return a new co-op of four nodes on Raft, in which ada, bo and cy have 50,000.00 each."""
    return start_cluster()
