"""Subscriptions on one WebSocket: `coop_subscribe`, `coop_unsubscribe`, and every other method beside them.

A page cannot give headers to its socket, so a member signs in there by `coop_signIn`, and again before the
proof is over; it counts for all that is sent after it.

Each subscription is one task that reads behind its own cursor and sends; the socket's back pressure is its
pace. So a slow reader delays only itself, and nothing is dropped. The subscriptions of a socket read one
after the other, a page each, and in turns with everybody else.
"""

import asyncio
import itertools
from collections.abc import AsyncGenerator, Awaitable, Callable
from contextlib import aclosing, nullcontext, suppress
from dataclasses import replace
from typing import Any, Final

import msgspec

from node.common.rpc_errors import RpcFailure
from node.gateway.access import Caller
from node.gateway.dispatch import Dispatcher, Limits, Method
from node.gateway.events import SUBSCRIPTIONS_MAX, Cursor, Reading, Topic, parse_cursor, parse_topic
from node.gateway.methods.subscribe import SOCKET_METHODS, SignInParams, SubscribeParams, UnsubscribeParams
from node.gateway.permissions.callers import check_topic
from node.gateway.permissions.guard import guard
from node.gateway.request_resources import ActiveRequest, Work
from node.gateway.service import Call, Service

CALLS_RUNNING_MAX: Final = 64
"""Calls of one socket that are answered at once; further ones wait in the socket."""
QUIET_SECONDS: Final = 15
"""A stream or socket on which nothing happened for so long says that it is there: proxies cut silent ones."""


async def follow(
    service: Service,
    topic: Topic,
    after: Cursor,
    caller: Callable[[], Caller],
    quiet_seconds: float | None = None,
    work: Work | None = None,
    queue: asyncio.Lock | None = None,
) -> AsyncGenerator[tuple[Cursor, Any], None]:
    """Yield the events behind a cursor, in order, without a gap, as long as the caller may see them.

    Args:
        caller: says who follows; a member may sign in anew meanwhile.
        quiet_seconds: after so long without an event, how far the reading came is yielded with None.
        queue: held while a page is read.
    """
    work = work or Work()
    clock = asyncio.get_running_loop().time
    spoke = clock()
    while True:
        async with queue or nullcontext():
            await work.turn()
            # Take the bell before looking: a block that comes in between rings it.
            bell = service.block_notifier.bell()
            call = service.open_call(caller(), work=work)
            try:
                viewer = check_topic(call, topic)
            except RpcFailure:
                return  # the sign-in is over, or the books are public no longer
            page = Reading(call, topic, after, viewer)
            async for cursor, event in page:
                yield cursor, event
                work.hold(0)
                spoke = clock()
        after = page.reached
        if page.is_end:
            with suppress(TimeoutError):
                async with asyncio.timeout_at(None if quiet_seconds is None else spoke + quiet_seconds):
                    await bell.wait()
        if quiet_seconds is not None and clock() >= spoke + quiet_seconds:
            yield after, None
            spoke = clock()


class Session:
    """One WebSocket: its subscriptions, and a dispatcher that knows them.

    Args:
        send: sends one text; waits while the other end does not read.
        caller: who opened the socket.
        sign_in: returns the member whose proof it is told; raises `RpcFailure` when it does not hold.
    """

    def __init__(
        self,
        service: Service,
        methods: tuple[Method[Any], ...],
        send: Callable[[str], Awaitable[None]],
        on_call: Callable[[str, int], None],
        on_event: Callable[[], None],
        caller: Caller,
        sign_in: Callable[[str], Caller],
        visit: ActiveRequest | None = None,
        on_bug: Callable[[str, BaseException], None] = lambda name, bug: None,
    ) -> None:
        self._visit = visit
        self._reading = asyncio.Lock()
        self._service = service
        self.caller = caller
        self._sign_in = sign_in
        self._send = send
        self._on_event = on_event
        self._tasks: dict[str, asyncio.Task[None]] = {}
        self._answers: set[asyncio.Task[None]] = set()
        self._room = asyncio.Semaphore(CALLS_RUNNING_MAX)
        self._ids = itertools.count(1)
        runs: tuple[Any, ...] = (self._subscribe, self._unsubscribe, self._take_proof)
        own = [guard(replace(method, run=run)) for method, run in zip(SOCKET_METHODS, runs, strict=True)]
        by_name = {method.name: method for method in (*methods, *own)}
        self._dispatcher: Dispatcher[Call] = Dispatcher(list(by_name.values()), on_call, on_bug)

    async def receive(self, data: bytes, limits: Limits, language: str) -> None:
        """Begin to answer one text of the client; waits while too many others are being answered.

        A call that waits for a commit does not hold up those behind it, so answers may change places.
        """
        with Work(self._visit) as waiting:
            waiting.hold(len(data))
            await self._room.acquire()
        task = asyncio.create_task(self._answer(data, limits, language))
        self._answers.add(task)
        task.add_done_callback(self._answers.discard)

    async def close(self) -> None:
        """End all subscriptions and answers."""
        tasks = [*self._tasks.values(), *self._answers]
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)

    async def _answer(self, data: bytes, limits: Limits, language: str) -> None:
        try:
            with Work(self._visit) as work:
                work.hold(len(data))
                await work.turn()
                call = self._service.open_call(self.caller, language, work)
                answer = await self._dispatcher.answer(data, call, limits, language, work)
                if answer is not None:
                    work.hold(len(data) + 2 * len(answer))
                    await self._send(answer.decode())
        finally:
            self._room.release()

    async def _subscribe(self, call: Call, params: SubscribeParams) -> str:
        if len(self._tasks) >= SUBSCRIPTIONS_MAX:
            raise RpcFailure("chain.too_many_subscriptions", limit=SUBSCRIPTIONS_MAX)
        topic = parse_topic(params.topic, params.filter, call.facts)
        after = parse_cursor(params.from_, call.height, call.store.base())
        sub = f"s{next(self._ids)}"
        answering = asyncio.current_task()
        assert answering is not None
        self._tasks[sub] = asyncio.create_task(self._push(sub, topic, after, answering))
        return sub

    async def _unsubscribe(self, call: Call, params: UnsubscribeParams) -> bool:
        task = self._tasks.pop(params.sub, None)
        if task is None:
            return False
        task.cancel()
        return True

    async def _take_proof(self, call: Call, params: SignInParams) -> bool:
        self.caller = self._sign_in(params.proof)
        return True

    async def _push(self, sub: str, topic: Topic, after: Cursor, answering: asyncio.Task[Any]) -> None:
        await asyncio.wait([answering])  # the client learns the id before its first event
        with Work(self._visit) as work:
            events = follow(self._service, topic, after, lambda: self.caller, None, work, self._reading)
            async with aclosing(events):
                async for after, event in events:
                    await self._notify("coop_event", sub, after, height=after.height, event=event)
                    self._on_event()
        del self._tasks[sub]
        await self._notify("coop_ended", sub, after)

    async def _notify(self, method: str, sub: str, cursor: Cursor, **more: Any) -> None:
        params = {"sub": sub, "cursor": str(cursor), **more}
        await self._send(encode_text({"jsonrpc": "2.0", "method": method, "params": params}))


def encode_text(value: Any) -> str:
    """Write a value as JSON text."""
    return msgspec.json.encode(value).decode()
