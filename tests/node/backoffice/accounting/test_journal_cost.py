"""The journal of some days reads the rows of those days, however long the history is."""

from collections import Counter

import pytest

from node.backoffice.accounting.source import Options
from node.cli.operator.export import write_books
from node.common.journal.postings import format_day
from node.store import journal, runs
from tests.node.small_chain import SmallChain

DAY = 86_400
FOUNDED = 20_000


@pytest.fixture
def busy(tmp_path, monkeypatch):
    monkeypatch.setattr(runs, "RUN_BYTES_DONE", 512)  # so that a short history has many finished runs
    chain = SmallChain(tmp_path / "store", FOUNDED * DAY * 1_000)
    yield chain
    chain.store.close()


def live(chain, days):
    for _ in range(days):
        until = chain.commit_later(DAY).header.time_ms // 1_000 + 60
        chain.commit(chain.pay_until("ada", "bo", until), chain.pay_until("bo", "cy", until))


def test_a_week_takes_the_same_work_after_ten_times_the_history(busy, monkeypatch):
    work = Counter()

    def count(name):
        counted = getattr(journal, name)
        monkeypatch.setattr(journal, name, lambda *given: work.update([name]) or counted(*given))

    def export(first):
        work.clear()
        days = format_day(FOUNDED + first), format_day(FOUNDED + first + 6)
        written = write_books(busy.store, "csv", *days, "journal", Options())
        assert written.rows == 14 and work["decode_posting"] == 28
        return written.content, work["height_of"]

    count("decode_posting")
    count("height_of")
    live(busy, 16)
    content, entries = export(5)
    live(busy, 144)
    assert export(5) == (content, entries)
    assert export(149)[1] <= 2 * entries


def test_any_heights_have_exactly_their_postings(busy):
    live(busy, 20)
    with busy.store.journal_walk() as (peek, state):
        every, ends = list(journal.walk_postings(peek)), range(state.height + 3)
        for heights in (range(first, end) for first in ends for end in ends):
            expected = [pair for pair in every if pair[0].height in heights]
            assert list(journal.walk_postings(peek, heights)) == expected
