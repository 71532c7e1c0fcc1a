"""Metrics: names follow the conventions."""

import re

import pytest

from node.common.metrics import DAEMON_METRICS, Metric


@pytest.mark.parametrize("metric", DAEMON_METRICS, ids=lambda metric: metric.name)
def test_names_follow_the_conventions(metric: Metric) -> None:
    assert re.fullmatch(r"[a-z][a-z_]*", metric.name) and metric.doc.endswith(".")
    assert (metric.kind == "counter") == metric.name.endswith("_total")
    assert not any(word in metric.name for word in ("_ms", "_percent", "_per_"))
