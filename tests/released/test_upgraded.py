"""The backup and the receipts of a co-op that 84b5006b founded and 5fc1b821 upgraded still verify."""

import pytest

from tests.released.stored_books import UPGRADED
from tests.released.stored_coop import StoredCoop, assert_answers_kept


@pytest.mark.cluster
def test_the_trial_balance_the_backup_and_receipts_of_both_releases_are_unchanged(tmp_path):
    coop = StoredCoop(UPGRADED, tmp_path / "sacco")
    coop.repeat_reports()
    assert_answers_kept(coop, 3)
    receipts = sorted((coop.home / "member" / "receipts").iterdir())
    verified = [coop.read(f"coop --home member --json verify receipt {path}") for path in receipts[::10]]
    assert all(one["valid"] for one in verified)
    assert max(one["height"] for one in verified) > 100
