"""The state at the end of a day is the same from undo records and from executing the blocks again."""

from datetime import date

import pytest

from node.backoffice.importer.reconcile.day_end import open_day_end
from node.common.errors import OperationError
from node.store.executor import Executor
from node.store.store import Store
from tests.node.small_chain import SmallChain

FOUNDED_MS = 2_208_988_800_000
"""2040-01-01 08:00 in the village."""


@pytest.mark.parametrize("past_blocks", [100, 1])
def test_a_day_ends_with_its_last_block_by_the_calendar_of_the_co_op(tmp_path, monkeypatch, past_blocks):
    chain, states = SmallChain(tmp_path / "store", FOUNDED_MS, is_village=True), {}
    chain.store.close()
    chain.store = Store.open(tmp_path / "store", past_blocks=past_blocks)
    chain.executor = Executor(chain.store)
    monkeypatch.setattr("time.time", lambda: chain.executor.head.time_ms / 1_000)
    for day, seconds in ((1, 16 * 3_600 - 2), (2, 1), (4, 2 * 86_400)):  # 23:59:59, then midnight
        chain.commit_later(seconds)
        chain.commit(chain.pay("ada", "bo", day))
        with chain.store.view() as view:
            states[day] = dict(view.items())
    for day, expected in ((1, 1), (2, 2), (3, 2), (4, 4)):
        with open_day_end(chain.store, date(2040, 1, day), tmp_path) as state:
            assert dict(state.scan(b"")) == states[expected]
            assert bool(list(tmp_path.glob("compare-*"))) == (past_blocks == 1 and day < 4)
    assert not list(tmp_path.glob("compare-*"))
    with (
        pytest.raises(OperationError, match="before 2040-01-05"),
        open_day_end(chain.store, date(2040, 1, 5), tmp_path),
    ):
        pass
    chain.store.close()
