"""The daemon's side of the socket (trio): answers requests and notifies every client of each commit.

A client that sends nonsense, or too much at once, loses its connection; no client can delay another, nor the
daemon.
"""

import os
from collections import deque
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, Final, Protocol, assert_never

import trio

from node.common.errors import OperationError
from node.common.i18n.message import _
from node.common.i18n.shared_messages import SENTENCE
from node.common.i18n.translation import as_message, detail_of
from node.common.ipc.answers import encode_answer
from node.common.ipc.directory_messages import AskDirectory, DirectoryState
from node.common.ipc.framing import FrameReader
from node.common.ipc.messages import (
    NOTICE_ID,
    SUBMIT_TXS_MAX,
    Accuse,
    Admin,
    Answer,
    AskCommits,
    AskNetwork,
    AskPeers,
    AskStatus,
    Commits,
    Committed,
    Done,
    Dropped,
    KeepBallot,
    Network,
    Notice,
    Peers,
    Prove,
    Proved,
    Refused,
    Request,
    Status,
    Submit,
    Submitted,
    Unknown,
    Verdict,
    decode_request,
)
from protocol.errors import Code, Rejected
from protocol.types import Height, TxId

CLIENTS_MAX: Final = 32
REQUESTS_RUNNING_MAX: Final = 64
"""Requests of one client that run at once; further ones wait in the socket."""
_READ_BYTES: Final = 256 * 1024


class Handlers(Protocol):
    """What the daemon answers. `Rejected` becomes a refusal with its code."""

    async def submit(self, transactions: tuple[bytes, ...]) -> tuple[Verdict, ...]: ...

    async def prove(self, key: bytes) -> Proved: ...

    async def accuse(self, evidence: bytes) -> None: ...

    async def save_ballot(self, ballot: bytes) -> None: ...

    async def admin(self, command: str, arguments: tuple[str, ...]) -> None: ...

    async def directory(self, request: AskDirectory) -> DirectoryState: ...

    def status(self) -> Status: ...

    def peers(self) -> Peers: ...

    def network(self) -> Network: ...

    def commits(self) -> Commits: ...


class IpcServer:
    """Serve a UNIX socket of mode 0600 at a path.

    Args:
        path: made at the start, removed at the end; one left behind by a dead process is replaced.
    """

    __slots__ = ("_clients", "_handlers", "_height", "_path")

    def __init__(self, path: Path, handlers: Handlers) -> None:
        self._path = path
        self._handlers = handlers
        self._clients: set[_Client] = set()
        self._height = Height(0)

    def publish_committed(self, height: Height) -> None:
        """Tell every client that a block is on disk; never waits."""
        self._height = height
        for client in self._clients:
            client.news.set()

    def publish_faulted(self, ids: Sequence[TxId]) -> None:
        """Tell every client of transactions that were dropped for a fault; never waits."""
        for client in self._clients:
            client.dropped.extend(ids)
            client.news.set()

    async def run(self, task_status: Any = trio.TASK_STATUS_IGNORED) -> None:
        """Serve until cancelled.

        Raises:
            OperationError: ipc.socket: the socket cannot be made.
        """
        listener = trio.SocketListener(await self._bind())
        try:
            async with trio.open_nursery() as nursery:
                task_status.started()
                await trio.serve_listeners(self._serve, [listener], handler_nursery=nursery)
        finally:
            with suppress(OSError):
                os.unlink(self._path)

    async def _bind(self) -> trio.socket.SocketType:
        sock = trio.socket.socket(trio.socket.AF_UNIX, trio.socket.SOCK_STREAM)
        try:
            with suppress(FileNotFoundError):
                os.unlink(self._path)
            await sock.bind(os.fspath(self._path))
            os.chmod(self._path, 0o600)  # Nobody can connect before `listen`.
            sock.listen(CLIENTS_MAX)
        except OSError as failure:
            sock.close()
            raise OperationError(
                "ipc.socket",
                _("The socket {path} could not be created.", path=self._path),
                SENTENCE(text=as_message(failure.strerror or failure)),
                _(
                    "check that the data directory is writable and that its path is shorter than 100 "
                    "characters"
                ),
            ) from failure
        return sock

    async def _serve(self, stream: trio.SocketStream) -> None:
        if len(self._clients) >= CLIENTS_MAX:
            await stream.aclose()
            return
        client = _Client(stream)
        self._clients.add(client)
        try:
            async with trio.open_nursery() as nursery:
                nursery.start_soon(self._send_news, client)
                await self._read(client, nursery)
                nursery.cancel_scope.cancel()
        except* (trio.BrokenResourceError, trio.ClosedResourceError, Rejected):
            pass
        finally:
            self._clients.discard(client)
            with trio.CancelScope(shield=True), trio.move_on_after(1):
                await stream.aclose()

    async def _read(self, client: "_Client", nursery: trio.Nursery) -> None:
        frames = FrameReader()
        while data := await client.stream.receive_some(_READ_BYTES):
            for data_of_frame in frames.feed(data):
                request_id, request = decode_request(data_of_frame)
                await client.running.acquire()
                nursery.start_soon(self._answer, client, request_id, request)

    async def _answer(self, client: "_Client", request_id: int, request: Request) -> None:
        try:
            answer = await self._handle(request)
        except Rejected as refusal:
            answer = Refused(refusal.code, detail_of(refusal))
        finally:
            client.running.release()
        await client.send(request_id, answer)

    async def _handle(self, request: Request) -> Answer:
        match request:
            case Unknown(kind):
                raise Rejected(Code.MALFORMED, f"the node is of an older release: it knows no request {kind}")
            case AskNetwork():
                return self._handlers.network()
            case AskCommits():
                return self._handlers.commits()
            case Submit(transactions):
                return Submitted(await self._handlers.submit(transactions))
            case AskStatus():
                return self._handlers.status()
            case AskPeers():
                return self._handlers.peers()
            case Prove(key):
                return await self._handlers.prove(key)
            case Accuse(evidence):
                await self._handlers.accuse(evidence)
                return Done()
            case KeepBallot(ballot):
                await self._handlers.save_ballot(ballot)
                return Done()
            case AskDirectory():
                return await self._handlers.directory(request)
            case Admin(command, arguments):
                await self._handlers.admin(command, arguments)
                return Done()
            case _:
                assert_never(request)

    async def _send_news(self, client: "_Client") -> None:
        """Send the newest height; heights that pass while a notice is on its way are left out."""
        sent = Height(0)
        while True:
            if self._height > sent:
                sent = self._height
                await client.send(NOTICE_ID, Committed(sent))
            elif client.dropped:
                ids = tuple(client.dropped)
                client.dropped.clear()
                await client.send(NOTICE_ID, Dropped(ids))
            else:
                client.news = trio.Event()
                await client.news.wait()


class _Client:
    """One connection: its stream, the news it waits for, and who may write now."""

    __slots__ = ("_writing", "dropped", "news", "running", "stream")

    def __init__(self, stream: trio.SocketStream) -> None:
        self.stream = stream
        self.news = trio.Event()
        self.dropped: deque[TxId] = deque(maxlen=SUBMIT_TXS_MAX)
        self.running = trio.Semaphore(REQUESTS_RUNNING_MAX)
        self._writing = trio.Lock()

    async def send(self, request_id: int, answer: Answer | Notice) -> None:
        data = encode_answer(request_id, answer)
        async with self._writing:
            await self.stream.send_all(data)
