"""Serve old journal rows to peers, and fetch them: a node that began with a snapshot lacks them.

Two questions travel in frames of the kind `JOURNAL`: a page of the rows under a prefix, and the last block
before a time. Pages are checked when a file is whole (`fetched_rows.py`), a block by its certificate here.
"""

import os
from collections.abc import Callable
from enum import IntEnum
from itertools import islice
from pathlib import Path
from typing import Final

import trio

from node.backoffice.surplus.fetched_rows import (
    PAGE_BYTES_MAX,
    PAGE_ROWS_MAX,
    decode_page,
    encode_page,
    frame_page,
)
from node.backoffice.surplus.stored_journal import find_height_before
from node.daemon.net.transfers import wait_for_answer
from node.daemon.net.transport import Channel, PeerId, Transport
from node.daemon.net.wire import FrameKind, frame
from node.store.account_rows import height_of, load_row, walk_entries
from node.store.history import JOURNAL_ACCOUNT_BYTES, JOURNAL_KEY_BYTES
from node.store.store import Store
from protocol import codec
from protocol.chain.block import HEADER_BYTES_MAX, decode_header
from protocol.chain.certificate import CERTIFICATE_BYTES_MAX, decode_certificate
from protocol.codec import Reader, Value
from protocol.contracts.ledger.accounts import ACCOUNT
from protocol.errors import Code, Rejected
from protocol.light import Trust, verify_header
from protocol.params import INT64_MAX
from protocol.vm.view import View

JOURNAL_VERSION: Final = 2
"""Of the messages between nodes, from which on they know these frames."""
QUESTIONS_WAITING_MAX: Final = 16
QUESTION_BYTES_MAX: Final = 128
FRAME_BYTES_MAX: Final = PAGE_BYTES_MAX + 2 * QUESTION_BYTES_MAX


class Kind(IntEnum):
    """What a frame says."""

    GET_ROWS = 1
    GET_HEIGHT = 2
    ANSWER = 3


class NotFetched(Exception):
    """A peer does not have what was asked for, is silent, or sent what is wrong."""


class PeerJournal:
    """Answer the questions of peers, and ask one question at a time.

    Args:
        version_of: tells the newest version of the messages that a peer speaks.
    """

    def __init__(self, store: Store, network: Transport, version_of: Callable[[PeerId], int]) -> None:
        self._store, self._network, self._version_of = store, network, version_of
        self._asked, self._questions = trio.open_memory_channel[tuple[PeerId, Value, Callable[[], Value]]](
            QUESTIONS_WAITING_MAX
        )
        self._answered, self._answers = trio.open_memory_channel[Value](1)
        self._waits_for: tuple[PeerId, Value] | None = None

    def list_peers(self) -> list[PeerId]:
        """List the peers that can be asked."""
        return [peer for peer in self._network.peers() if self._version_of(peer) >= JOURNAL_VERSION]

    def on_frame(self, peer: PeerId, payload: bytes) -> None:
        """Queue a question, or take the answer that is waited for.

        Raises:
            Rejected: it does not decode, or is large and nobody asked; the peer is at fault.
        """
        if len(payload) > QUESTION_BYTES_MAX and (self._waits_for is None or self._waits_for[0] != peer):
            raise Rejected(Code.TOO_LARGE, "journal rows that nobody asked for", retry=True)
        message = codec.decode(payload, FRAME_BYTES_MAX)
        match message:
            case (Kind.ANSWER, question, answer):
                if self._waits_for == (peer, question):
                    self._waits_for = None
                    self._answered.send_nowait(answer)
            case (Kind.GET_ROWS, bytes(prefix), bytes(start), int(height)):
                self._queue(peer, message, lambda: find_page(self._store, prefix, start, height))
            case (Kind.GET_HEIGHT, int(time)):
                self._queue(peer, message, lambda: find_turn(self._store, time))
            case _:
                raise Rejected(Code.MALFORMED, "journal frame: neither question nor answer")

    def _queue(self, peer: PeerId, question: Value, answer: Callable[[], Value]) -> None:
        if self._asked.statistics().current_buffer_used < QUESTIONS_WAITING_MAX:
            self._asked.send_nowait((peer, question, answer))

    async def serve(self) -> None:
        """Answer one question after the other, in a worker thread; for ever."""
        async for peer, question, answer in self._questions:
            self._send(peer, (int(Kind.ANSWER), question, await trio.to_thread.run_sync(answer)))

    def _send(self, peer: PeerId, message: Value) -> None:
        self._network.send(peer, Channel.BULK, frame(FrameKind.JOURNAL, codec.encode(message)))

    async def _query(self, peer: PeerId, question: Value) -> Reader:
        self._answered, self._answers = trio.open_memory_channel[Value](1)
        self._waits_for = (peer, question)
        self._send(peer, question)
        try:
            answer = await wait_for_answer(
                self._network, peer, self._answers, lambda: len(self.list_peers()) > 1
            )
        except trio.EndOfChannel:
            raise NotFetched("it does not answer") from None
        finally:
            self._waits_for = None
        if answer is None:
            raise NotFetched("it does not have them")
        return Reader(answer, "journal answer")

    async def fetch_rows(self, peer: PeerId, prefix: bytes, height: int, path: Path) -> None:
        """Fetch the rows under a prefix up to a height into a file, which is there whole or not at all.

        Raises:
            NotFetched, Rejected: ask another peer.
            OSError: the disk refuses.
        """
        allowed = await trio.to_thread.run_sync(_count_rows, self._store, prefix)
        draft, start = path.with_suffix(".part"), prefix or b"\0"  # An empty start says that the rows end.
        async with await trio.open_file(draft, "wb", opener=_open_private) as file:
            while start:
                fields = await self._query(peer, (int(Kind.GET_ROWS), prefix, start, height))
                page, start = fields.data_up_to(PAGE_BYTES_MAX), fields.data_up_to(JOURNAL_KEY_BYTES)
                count = len(decode_page(page))
                allowed -= count
                if allowed < 0 or (start and count < PAGE_ROWS_MAX):
                    raise NotFetched("its rows have no end")
                await file.write(frame_page(page))
        draft.replace(path)

    async def fetch_height_before(self, peer: PeerId, time: int) -> int:
        """Fetch the height of the last block before a time, with the certified header that follows it.

        Raises:
            NotFetched, Rejected: ask another peer.
        """
        fields = await self._query(peer, (int(Kind.GET_HEIGHT), time))
        last, first = (decode_header(fields.data_up_to(HEADER_BYTES_MAX)) for _ in range(2))
        certificate = decode_certificate(fields.data_up_to(CERTIFICATE_BYTES_MAX))
        if first.parent_id != last.compute_id() or not last.time_ms < time * 1_000 <= first.time_ms:
            raise NotFetched("its blocks are not those around that time")
        trust = Trust(self._store.genesis().compute_hash(), self._store.epoch_at(first.height))
        verify_header(trust, first, certificate)
        return last.height


def find_page(store: Store, prefix: bytes, start: bytes, height: int) -> Value:
    """Return a page of rows up to a height, and the key to go on with; nil when this store lacks them."""
    if store.base() or store.head().height < height or len(prefix) > JOURNAL_ACCOUNT_BYTES:
        return None
    with store.peek() as peek:
        wanted = (entry for entry in walk_entries(peek, prefix, start) if height_of(entry) <= height)
        entries = list(islice(wanted, PAGE_ROWS_MAX + 1))
        rows = [(entry[:JOURNAL_KEY_BYTES], load_row(peek, entry)) for entry in entries[:PAGE_ROWS_MAX]]
    return encode_page(rows), b"".join(entries[PAGE_ROWS_MAX:])[:JOURNAL_KEY_BYTES]


def find_turn(store: Store, time: int) -> Value:
    """Return the headers on both sides of a time, and the later one's certificate; nil if one is lacking."""
    height = find_height_before(store, time) if 0 <= time <= INT64_MAX else None
    if height is None or height < 1:
        return None
    found = (store.header_bytes(height), store.header_bytes(height + 1), store.certificate_bytes(height + 1))
    return found if all(found) else None


def _count_rows(store: Store, prefix: bytes) -> int:
    with store.view() as state:
        return sum(ACCOUNT.read(row).sequence for _, row in View(state).scan(ACCOUNT.prefix + prefix))


def _open_private(path: str, flags: int) -> int:
    return os.open(path, flags, 0o600)
