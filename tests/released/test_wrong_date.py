"""The only node of a real co-op starts with a date that is a year ahead."""

import json
from datetime import UTC, datetime

import pytest

from tests.cluster.real_cluster import wait_until
from tests.released.stored_books import DAILY_WORK, read_end
from tests.released.stored_coop import StoredCoop

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

YEAR_MS = 365 * 86_400_000


def find_doubts(coop):
    findings = json.loads(coop.attempt("coopd --home node --json check").stdout)["findings"]
    return " ".join(one["why"] for one in findings if one["what"] == "The time is in doubt.")


def test_no_block_is_made_until_the_operator_confirms_the_date(tmp_path):
    coop = StoredCoop(DAILY_WORK, tmp_path / "coop")
    true_now = datetime.fromtimestamp(datetime.now(UTC).timestamp() + coop._shift_ms / 1_000, UTC)
    coop._shift_ms += YEAR_MS
    years = [f"{true_now.year}-", f"{true_now.year + 1}-"]
    assert all(year in find_doubts(coop) for year in years)
    with coop.running(with_reports=False, is_live=False):
        health = coop.attempt("coopd --home node health")
        assert health.returncode == 1 and all(year in health.stdout for year in years)
        assert "makes no blocks" in find_doubts(coop)
        refused = coop.attempt(f"coopd --home node clock confirm {true_now:%Y-%m-%dT%H:%M}Z")
        assert "clock.differs" in refused.stderr and all(year in refused.stderr for year in years)
        assert coop.read("coopd --home node --json status")["height"] == coop.height

        now = datetime.fromtimestamp(datetime.now(UTC).timestamp() + coop._shift_ms / 1_000, UTC)
        coop.run(f"coopd --home node clock confirm {now:%Y-%m-%dT%H:%M}Z")
        wait_until(lambda: read_end(coop.home)[0] > coop.height, "a block", 0.25)

    coop._shift_ms -= YEAR_MS
    assert "the ledger has a wrong date" in find_doubts(coop)
