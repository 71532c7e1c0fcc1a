"""Rows and heights from a peer are taken only when the state, or a certificate, vouches for them."""

from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, closing, suppress
from pathlib import Path

import pytest
import trio

from node.backoffice.surplus import fetched_rows
from node.backoffice.surplus.allocation import Fetched, RowsMissing, compute_list, list_needed
from node.backoffice.surplus.fetched_rows import (
    PAGE_BYTES_MAX,
    PAGE_ROWS_MAX,
    decode_page,
    encode_page,
    frame_page,
    rows_path,
)
from node.daemon.jobs import peer_journal
from node.daemon.jobs.peer_journal import (
    FRAME_BYTES_MAX,
    QUESTION_BYTES_MAX,
    QUESTIONS_WAITING_MAX,
    Kind,
    NotFetched,
    PeerJournal,
)
from node.store.executor import Executor
from node.store.snapshot_files import SnapshotFolder
from node.store.snapshots import create_snapshot, open_snapshot, restore_store
from node.store.store import Store
from protocol import codec
from protocol.chain.block import decode_block
from protocol.chain.transaction import decode_signed
from protocol.contracts.surplus.records import Line, Measure, Sample, Source, Terms
from protocol.errors import Code, Rejected
from protocol.params import JOURNAL_ROW_BYTES_MAX
from tests.node.backoffice.surplus.year_chain import ASSET, YearChain, address_of, year_from

YEAR, PEER = year_from("2040-01-01"), bytes(33)
TERMS = Terms(ASSET, 2040, (Line("savings", Measure(Source.SAVINGS, 0, Sample.DAILY), 10_000, stay=True),))


class Wire:
    """Hands each frame to the other end at once."""

    def __init__(self) -> None:
        self.to: PeerJournal | None = None
        self.up, self.bytes_a_second = (PEER,), 0

    def peers(self) -> tuple[bytes, ...]:
        return self.up

    def count_streamed_bytes(self, peer: bytes) -> int:
        return int(trio.current_time() * self.bytes_a_second)

    def send(self, peer: bytes, channel: int, data: bytes) -> None:
        if self.to is not None:
            self.to.on_frame(peer, data[1:])


def restore(chain: YearChain, path: Path) -> Store:
    folder = SnapshotFolder(path.with_suffix(".snapshots"))
    restore_store(
        open_snapshot(folder, create_snapshot(chain.store, folder).height, chain.genesis), folder, path
    )
    return Store.open(path)


@pytest.fixture(scope="module")
def stores(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[Store, Store]]:
    """A store with all blocks, and one that began with a snapshot after the year."""
    folder = tmp_path_factory.mktemp("stores")
    chain = YearChain(folder / "whole", "2039-12-01")
    accounts = [chain.own(member, "savings.open", 1, 100_000 * member) for member in (1, 2, 3)]
    chain.go_to("2040-02-01")
    chain.pay_list(4, {1: 30, 2: 40})
    for day in ("2040-03-01", "2040-12-31", "2041-01-02"):
        chain.go_to(day)
        chain.own(2, "savings.deposit", accounts[1], 50_000)
    with closing(chain.store), closing(restore(chain, folder / "late")) as late:
        yield chain.store, late


def find_prefixes(store: Store, terms: Terms) -> list[bytes]:
    with store.view() as state:
        return list_needed(terms, state)


@asynccontextmanager
async def connect(serving: Store, asking: Store) -> AsyncIterator[PeerJournal]:
    there, back = Wire(), Wire()
    there.to, back.to = PeerJournal(serving, back, lambda _: 2), PeerJournal(asking, there, lambda _: 2)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(there.to.serve)
        yield back.to
        nursery.cancel_scope.cancel()


@pytest.mark.parametrize("page_rows", [2, 6, 7])
async def test_fetched_rows_give_the_same_list_and_no_other_rows_are_taken(
    stores, tmp_path, monkeypatch, page_rows
) -> None:
    monkeypatch.setattr(peer_journal, "PAGE_ROWS_MAX", page_rows)
    whole, late = stores
    paths = {prefix: rows_path(tmp_path, prefix, late.base()) for prefix in find_prefixes(late, TERMS)}
    async with connect(whole, late) as asking:
        for prefix, path in paths.items():
            await asking.fetch_rows(PEER, prefix, late.base(), path)
        fetched = Fetched(tmp_path, late.base(), await asking.fetch_height_before(PEER, YEAR.times.stop))
    assert compute_list(late, TERMS, YEAR, fetched) == compute_list(whole, TERMS, YEAR)
    assert (
        whole.header(fetched.last_height).time_ms
        < YEAR.times.stop * 1_000
        <= whole.header(fetched.last_height + 1).time_ms
    )
    path = min(paths.values())
    rows = list(fetched_rows._walk_file(path))
    changed = (rows[1][0], rows[1][1][:-1] + b"\1")
    for wrong in (rows[1:], rows[:-1], [rows[0], changed, *rows[2:]], [*rows, rows[-1]]):
        path.write_bytes(frame_page(encode_page(wrong)))
        with pytest.raises(RowsMissing):
            compute_list(late, TERMS, YEAR, fetched)


def test_a_snapshot_from_before_the_year_needs_no_peer(tmp_path: Path) -> None:
    chain = YearChain(tmp_path / "whole", "2039-12-01")
    accounts = [chain.own(member, "savings.open", 1, 100_000 * member) for member in (1, 2, 3)]
    with closing(chain.store), closing(restore(chain, tmp_path / "early")) as early:
        chain.go_to("2040-03-01")
        chain.own(2, "savings.withdraw", accounts[1], 50_000)
        chain.go_to("2041-01-02")
        chain.own(3, "savings.close", accounts[2])
        follow(early, chain)
        assert compute_list(early, TERMS, YEAR) == compute_list(chain.store, TERMS, YEAR)
        assert len(compute_list(early, TERMS, YEAR).rows) == 3


def follow(store: Store, chain: YearChain) -> None:
    executor = Executor(store)
    for height in range(store.base() + 1, chain.store.head().height + 1):
        block = decode_block(
            chain.store.block_bytes(height), lambda raw: decode_signed(raw, chain.genesis_hash)
        )
        prepared = executor.check(block)
        executor.write([(prepared, chain.store.certificate(height))])
        executor.advance(prepared)


async def test_the_payees_of_lists_below_the_snapshot_are_fetched_too(stores, tmp_path) -> None:
    whole, late = stores
    terms = Terms(ASSET, 2040, (Line("milk", Measure(Source.PAID_BY, account=address_of(4)), 1_000_000),))
    async with connect(whole, late) as asking:
        for prefix in find_prefixes(late, terms):
            await asking.fetch_rows(PEER, prefix, late.base(), rows_path(tmp_path, prefix, late.base()))
    rows = compute_list(late, terms, YEAR, Fetched(tmp_path, late.base())).rows
    assert {row.member: row.points for row in rows} == {1: 30, 2: 40}


async def test_a_peer_that_lacks_rows_or_names_other_blocks_is_left(stores, tmp_path, monkeypatch) -> None:
    whole, late = stores
    prefix, turn = find_prefixes(late, TERMS)[0], peer_journal.find_turn(whole, YEAR.times.stop)
    async with connect(late, late) as asking:
        with pytest.raises(NotFetched, match="does not have"):
            await asking.fetch_rows(PEER, prefix, late.base(), tmp_path / "a.rows")
    async with connect(whole, late) as asking:
        monkeypatch.setattr(
            peer_journal, "find_page", lambda *_: (encode_page([(bytes(36), b"x")] * 7), prefix)
        )
        with pytest.raises(NotFetched, match="no end"):
            await asking.fetch_rows(PEER, prefix, late.base(), tmp_path / "a.rows")
        monkeypatch.setattr(peer_journal, "find_turn", lambda *_: turn)
        with pytest.raises(NotFetched, match="not those around"):
            await asking.fetch_height_before(PEER, YEAR.times.start)
        monkeypatch.setattr(peer_journal, "find_turn", lambda *_: (*turn[:2], whole.certificate_bytes(1)))
        with pytest.raises(Rejected):
            await asking.fetch_height_before(PEER, YEAR.times.stop)
    assert not (tmp_path / "a.rows").exists()


async def test_a_silent_peer_is_left(stores, autojump_clock) -> None:
    with pytest.raises(NotFetched, match="does not answer"):
        await PeerJournal(stores[1], Wire(), lambda _: 2).fetch_height_before(PEER, YEAR.times.stop)
    assert trio.current_time() < 60


@pytest.mark.parametrize(
    ("bytes_a_second", "others", "is_left"), [(10_000, 1, False), (10, 0, False), (10, 1, True)]
)
async def test_a_peer_that_keeps_sending_is_left_only_if_it_trickles_beside_another(
    stores, autojump_clock, bytes_a_second, others, is_left
) -> None:
    wire = Wire()
    wire.up, wire.bytes_a_second = (PEER, *[b"\2" * 33] * others), bytes_a_second
    with trio.move_on_after(300) as waiting, suppress(NotFetched):
        await PeerJournal(stores[1], wire, lambda _: 2).fetch_height_before(PEER, YEAR.times.stop)
    assert waiting.cancelled_caught is not is_left


def test_frames_and_pages_at_their_limits_and_one_above(stores) -> None:
    row = (bytes(36), bytes(JOURNAL_ROW_BYTES_MAX))
    page = encode_page([row] * PAGE_ROWS_MAX)
    assert len(decode_page(page)) == PAGE_ROWS_MAX and len(page) <= PAGE_BYTES_MAX
    question = (int(Kind.GET_ROWS), bytes(30), bytes(36), (1 << 48) - 1)
    assert len(codec.encode(question)) <= QUESTION_BYTES_MAX
    assert len(codec.encode((int(Kind.ANSWER), question, (page, bytes(36))))) <= FRAME_BYTES_MAX
    with pytest.raises(Rejected):
        decode_page(encode_page([row] * (PAGE_ROWS_MAX + 1)))
    journal = PeerJournal(stores[0], Wire(), lambda _: 2)
    for size, code in ((QUESTION_BYTES_MAX, Code.MALFORMED), (QUESTION_BYTES_MAX + 1, Code.TOO_LARGE)):
        with pytest.raises(Rejected) as raised:
            journal.on_frame(PEER, codec.encode(bytes(size - 2)))
        assert raised.value.code == code
    for _ in range(QUESTIONS_WAITING_MAX + 1):
        journal.on_frame(PEER, codec.encode(question))
    assert journal._asked.statistics().current_buffer_used == QUESTIONS_WAITING_MAX
