"""Connection limits that uvicorn lacks: their number, their buffers, time and bytes of a request head.

A client that opens connections and says nothing, or says it a byte at a time, holds a place for a few seconds
only, and no longer than others need it. What comes after the head is bounded by `server.py`.
"""

import asyncio
from collections import deque
from collections.abc import Callable
from typing import Any, Final
from weakref import WeakKeyDictionary

from starlette.types import Scope
from uvicorn.protocols.http.httptools_impl import HttpToolsProtocol, RequestResponseCycle
from uvicorn.protocols.websockets.websockets_sansio_impl import WebSocketsSansIOProtocol

from node.gateway.access import find_address
from node.gateway.quotas import Places

HEAD_TIMEOUT_SECONDS: Final = 5.0
HEAD_BYTES_MAX: Final = 16 * 1024
CONNECTIONS_MAX: Final = 2_560
"""More than requests, WebSockets and streams together, so that an idle one can give way."""
BUFFERED_BYTES_MAX: Final = 8 * 1024 * 1024
"""What all connections have received and not handed on, or could not send yet."""
PIPELINED_MAX: Final = 32
"""Requests of one connection that are not answered yet."""
PIECE_BYTES: Final = 4_096
PIECE_FRAMES_MAX: Final = 256
"""Frames of a WebSocket in so many bytes: no call is that short, and each frame costs time."""
_LINE: Final = "line"
_places: Final[WeakKeyDictionary[asyncio.AbstractEventLoop, tuple[Places, Places]]] = WeakKeyDictionary()
"""Connections and buffered bytes; all ports of a gateway share them."""


class Line:
    """One connection, from its first request to the end of its WebSocket; a `places.Holder`.

    Attributes:
        gone: done when it has ended.
        is_spared: it is in use.
        drop: frees its buffers. The loop may read a thousand others before it tells of the end.
    """

    def __init__(self, transport: asyncio.Transport | None = None, host: str = "") -> None:
        loop = asyncio.get_running_loop()
        if loop not in _places:
            _places[loop] = Places(), Places()
        self._connections, self._buffers = _places[loop]
        self._transport = transport
        self._counted_bytes = 0
        self.caller = find_address({}, host)
        self.is_spared = False
        self.drop: Callable[[], None] | None = None
        self.gone: asyncio.Future[None] = loop.create_future()

    def renew(self, *, is_used: bool) -> None:
        """Take a place, as the newest connection."""
        self.is_spared = is_used
        self._connections.release(self)
        if not self.gone.done():
            self._connections.hold(self, 1, CONNECTIONS_MAX)

    def count_buffers(self, received_bytes: int) -> None:
        """Say what waits to be handed on."""
        if self._transport is not None and not self.gone.done():
            size = received_bytes + self._transport.get_write_buffer_size()
            size = size if size > PIECE_BYTES else 0  # what an ordinary request holds is not worth counting
            if size != self._counted_bytes:
                self._counted_bytes = size
                self._buffers.hold(self, size, BUFFERED_BYTES_MAX)

    def give_way(self) -> None:
        """End at once, whatever is unsent."""
        if self._transport is not None:
            self._transport.abort()
        self.forget()

    def forget(self) -> None:
        """Free its places, and end what is done for it."""
        self._connections.release(self)
        self._buffers.release(self)
        if self.drop is not None:
            self.drop()
        self._transport = self.drop = None
        if not self.gone.done():
            self.gone.set_result(None)


def line_of(scope: Scope) -> Line:
    """Return the connection of a request; one that never ends where the application is called directly."""
    return scope.get("state", {}).get(_LINE) or Line()


class BoundedHttp(HttpToolsProtocol):
    """One connection whose heads are short and come in time."""

    head_timeout_seconds = HEAD_TIMEOUT_SECONDS

    def __init__(self, *arguments: Any, **options: Any) -> None:
        super().__init__(*arguments, **options)
        self._head_timer: asyncio.TimerHandle | None = None
        self._head_bytes = 0
        self._unanswered: deque[RequestResponseCycle] = deque()

    def connection_made(self, transport: asyncio.Transport) -> None:  # type: ignore[override]
        """Take a connection; when there are too many, another one gives way."""
        super().connection_made(transport)
        self._line = Line(transport, self.client[0] if self.client else "")
        self._line.drop = self._drop_requests
        self.app_state = {_LINE: self._line}
        self._expect_head()
        self._line.renew(is_used=False)

    def connection_lost(self, exc: Exception | None) -> None:
        """Forget the connection."""
        self._head_came()
        self._line.forget()
        super().connection_lost(exc)

    def data_received(self, data: bytes) -> None:
        """Read; a head that is still incomplete after so many bytes ends the connection."""
        self._head_bytes += len(data)
        super().data_received(data)
        if self._head_timer is not None and self._head_bytes > HEAD_BYTES_MAX:
            self.transport.abort()
        self._count_buffers()

    def on_message_begin(self) -> None:
        """Start the clock of a further request on the same connection."""
        super().on_message_begin()
        if self._head_timer is None:
            self._expect_head()

    def on_headers_complete(self) -> None:
        """Stop the clock, and count the request."""
        self._head_came()
        if len(self._unanswered) >= PIPELINED_MAX:
            raise ValueError("too many requests in a row")  # stops the parser: uvicorn says 400 and closes
        before = self.cycle
        super().on_headers_complete()
        if self.cycle is not before:  # else it becomes a WebSocket
            self._unanswered.append(self.cycle)
        self._line.is_spared = True

    def on_response_complete(self) -> None:
        """Drop what was not read of the request."""
        self._unanswered.popleft().body.clear()
        self._line.renew(is_used=bool(self._unanswered))
        self._count_buffers()
        super().on_response_complete()

    def pause_writing(self) -> None:
        """Count what the client does not read."""
        super().pause_writing()
        self.loop.call_soon(self._count_buffers)

    def shutdown(self) -> None:
        """End with the server: at once while events are streamed, which has no end, else after the answer."""
        cycle: RequestResponseCycle | None = self.cycle
        if cycle is not None and cycle.response_started and not cycle.response_complete:
            self.transport.close()
        else:
            super().shutdown()

    def _drop_requests(self) -> None:
        """End all requests of the connection: uvicorn tells the last one alone, and later."""
        for cycle in self._unanswered:
            cycle.disconnected = True
            cycle.body.clear()
            cycle.message_event.set()
        self._unanswered.clear()
        self.pipeline.clear()

    def _count_buffers(self) -> None:
        bodies = sum([len(cycle.body) for cycle in self._unanswered])
        self._line.count_buffers(bodies + len(self.pipeline) * HEAD_BYTES_MAX)

    def _expect_head(self) -> None:
        self._head_bytes = 0
        self._head_timer = self.loop.call_later(self.head_timeout_seconds, self.transport.abort)

    def _head_came(self) -> None:
        if self._head_timer is not None:
            self._head_timer.cancel()
            self._head_timer = None


class BoundedSocket(WebSocketsSansIOProtocol):
    """A WebSocket whose unfinished and unsent messages are counted."""

    def __init__(self, *arguments: Any, **options: Any) -> None:
        super().__init__(*arguments, **options)
        self._line: Line = self.app_state[_LINE]
        self._line.drop = self._drop_message
        self._received_bytes = 0
        self._sending = asyncio.Lock()

    def connection_lost(self, exc: Exception | None) -> None:
        """Forget the connection."""
        self._line.forget()
        super().connection_lost(exc)

    def data_received(self, data: bytes) -> None:
        """Read piece by piece, so that a flood of tiny frames is seen at its beginning."""
        for start in range(0, len(data), PIECE_BYTES):
            if not self.transport.is_closing():
                super().data_received(data[start : start + PIECE_BYTES])
        self._received_bytes += len(data)
        self._line.count_buffers(self._received_bytes)

    def handle_events(self) -> None:
        """Hand on the frames of one piece."""
        if len(self.conn.events) > PIECE_FRAMES_MAX:
            self._line.give_way()
        else:
            super().handle_events()

    async def receive(self) -> Any:
        """Return the next message, which the application counts from now on."""
        message = await super().receive()
        if self.queue.empty():
            self._received_bytes = len(self.conn.reader.buffer) + sum(map(len, self.frames))
            self._line.count_buffers(self._received_bytes)
        return message

    async def send(self, message: Any) -> None:
        """Return when a message has left the buffer: until then the application counts it."""
        async with self._sending:
            await super().send(message)
            self.handshake_complete |= self.close_sent  # else uvicorn logs each refusal as an error
            await self.writable.wait()

    def _drop_message(self) -> None:
        self.conn.reader.discard()
        self.frames.clear()
