"""The gateway's side of the socket (asyncio): sends requests, receives commits, reconnects by itself.

Submissions of one round of the loop travel as one request, because the daemon checks signatures in batches;
so do single ones of rounds that follow each other.
"""

import asyncio
import itertools
from collections.abc import Callable, Coroutine
from contextlib import nullcontext, suppress
from pathlib import Path
from typing import Final

from node.common.i18n.message import _
from node.common.ipc.answers import AnswerReader
from node.common.ipc.directory_messages import COPY_SECONDS_MAX, AskDirectory
from node.common.ipc.messages import (
    SUBMIT_TXS_MAX,
    Answer,
    Committed,
    Dropped,
    Refused,
    Request,
    Submit,
    Submitted,
    Verdict,
    encode_message,
)
from protocol.errors import Rejected
from protocol.types import Height, TxId

ANSWER_TIMEOUT_SECONDS: Final = 10
RECONNECT_SECONDS: Final = 0.1
QUESTIONS_MAX: Final = 8
"""Requests at the daemon that are no submissions; further ones wait here, and not in front of a payment."""
SINGLES_MAX: Final = 32
"""Single submissions that are gathered into one request."""
_READ_BYTES: Final = 256 * 1024


class DaemonUnreachable(Exception):
    """The daemon does not run, or did not answer; whether a submission arrived is unknown when `sent`."""

    def __init__(self, detail: str, *, sent: bool) -> None:
        super().__init__(detail)
        self.sent = sent


class DaemonClient:
    """Keep one connection to the daemon.

    Args:
        on_committed: called with each announced height.
        on_faulted: called with the ids of transactions that the daemon has dropped for a fault.
    """

    def __init__(
        self,
        path: Path,
        on_committed: Callable[[Height], None],
        on_faulted: Callable[[tuple[TxId, ...]], None] = lambda _: None,
    ) -> None:
        self._path = path
        self._on_committed = on_committed
        self._on_faulted = on_faulted
        self._writer: asyncio.StreamWriter | None = None
        self._waiting: dict[int, asyncio.Future[Answer]] = {}
        self._ids = itertools.cycle(range(1, 1 << 32))
        self._batch: list[tuple[bytes, asyncio.Future[Verdict]]] = []
        self._flushes: set[asyncio.Task[None]] = set()
        self._questions = asyncio.Semaphore(QUESTIONS_MAX)

    @property
    def is_connected(self) -> bool:
        """Return whether the daemon can be asked now."""
        return self._writer is not None

    async def run(self) -> None:
        """Stay connected until cancelled."""
        while True:
            with suppress(OSError, Rejected):
                reader, writer = await asyncio.open_unix_connection(self._path)
                self._writer = writer
                try:
                    await self._read(reader)
                finally:
                    self._writer = None
                    writer.close()
                    self._fail_all()
            await asyncio.sleep(RECONNECT_SECONDS)

    async def query(self, request: Request) -> Answer:
        """Ask and wait for the answer.

        Raises:
            DaemonUnreachable: there is no connection, it broke, or no answer came in time.
            Rejected: the daemon refused.
        """
        request_id = next(self._ids)
        place = nullcontext() if isinstance(request, Submit) else self._questions
        copying = COPY_SECONDS_MAX if isinstance(request, AskDirectory) and request.copy else 0
        try:
            async with asyncio.timeout(ANSWER_TIMEOUT_SECONDS + copying), place:
                if self._writer is None:
                    raise DaemonUnreachable(_("no connection"), sent=False)
                waiting = self._waiting[request_id] = asyncio.get_running_loop().create_future()
                self._writer.write(encode_message(request_id, request))
                await self._writer.drain()
                answer: Answer = await waiting
        except (TimeoutError, OSError) as failure:
            raise DaemonUnreachable(str(failure) or "no answer in time", sent=True) from failure
        finally:
            self._waiting.pop(request_id, None)
        if isinstance(answer, Refused):
            raise Rejected(answer.code, answer.detail)
        return answer

    def submit(self, raw: bytes) -> asyncio.Future[Verdict]:
        """Submit one transaction, together with those that others submit at this moment.

        The verdict may fail with `DaemonUnreachable`.
        """
        verdict: asyncio.Future[Verdict] = asyncio.get_running_loop().create_future()
        self._batch.append((raw, verdict))
        if len(self._batch) == 1:
            self._start(self._flush())
        return verdict

    async def submit_many(self, raws: tuple[bytes, ...]) -> tuple[Verdict, ...]:
        """Submit transactions in this order.

        Raises:
            DaemonUnreachable: see `sent`.
        """
        answer = await self.query(Submit(raws))
        assert isinstance(answer, Submitted)
        return answer.verdicts

    def _start(self, sending: Coroutine[None, None, None]) -> None:
        task = asyncio.create_task(sending)
        self._flushes.add(task)
        task.add_done_callback(self._flushes.discard)

    async def _flush(self) -> None:
        singles = 0
        while len(self._batch) == singles + 1 <= SINGLES_MAX:
            singles += 1
            await asyncio.sleep(0)
        batch, self._batch = self._batch, []
        if 0 < singles < len(batch):
            # Apart, since a busy daemon holds a large request back for longer.
            self._start(self._send(batch[singles:]))
            del batch[singles:]
        await self._send(batch)

    async def _send(self, batch: list[tuple[bytes, asyncio.Future[Verdict]]]) -> None:
        for start in range(0, len(batch), SUBMIT_TXS_MAX):
            part = batch[start : start + SUBMIT_TXS_MAX]
            try:
                verdicts = await self.submit_many(tuple(raw for raw, _ in part))
            except (DaemonUnreachable, Rejected) as failure:
                for __, future in part:
                    if not future.done():
                        future.set_exception(failure)
                continue
            for (__, future), verdict in zip(part, verdicts, strict=True):
                if not future.done():
                    future.set_result(verdict)

    async def _read(self, reader: asyncio.StreamReader) -> None:
        answers = AnswerReader()
        while data := await reader.read(_READ_BYTES):
            for request_id, message in answers.feed(data):
                if isinstance(message, Committed):
                    self._on_committed(message.height)
                elif isinstance(message, Dropped):
                    self._on_faulted(message.ids)
                else:
                    waiting = self._waiting.get(request_id)
                    if waiting is not None and not waiting.done():
                        waiting.set_result(message)

    def _fail_all(self) -> None:
        for waiting in self._waiting.values():
            if not waiting.done():
                waiting.set_exception(ConnectionResetError("the connection broke"))
