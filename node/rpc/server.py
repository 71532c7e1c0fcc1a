"""HTTP: routes, limits and access in front of the dispatcher. An ASGI application on Starlette.

It knows bodies and sockets, not methods. Every request is judged by its head first (`access.py`); a body is
read only as far as its limit.
"""

import asyncio
import gzip
import re
import time
from collections.abc import AsyncIterator
from contextlib import suppress
from typing import Any, Final

import msgspec
from starlette.applications import Starlette
from starlette.middleware import Middleware
from starlette.middleware.cors import CORSMiddleware
from starlette.requests import ClientDisconnect, HTTPConnection, Request
from starlette.responses import Response, StreamingResponse
from starlette.routing import Route, WebSocketRoute
from starlette.websockets import WebSocket, WebSocketDisconnect, WebSocketState

from node.catalog import by_number, by_slug, choose_language
from node.config import VERSION
from node.ipc.messages import AskStatus, Status
from node.log import get_logger
from node.rpc.access import METRICS_CLOSED, OTHER_NAME, Caller, Denied, Door, Trust, judge, name_of
from node.rpc.dispatch import ANONYMOUS_LIMITS, TRUSTED_LIMITS, Dispatcher, Limits, Method
from node.rpc.events import EventFilter, parse_cursor, parse_topic
from node.rpc.exposition import Exposition
from node.rpc.failure import RpcFailure, error_object, failure_of
from node.rpc.page_files import load_page
from node.rpc.pages import PATHS, Pages, takes
from node.rpc.readers import check_topic
from node.rpc.service import Call, Service
from node.rpc.sign_in import SCHEME, check_now, check_place, read_proof
from node.rpc.subscriptions import QUIET_SECONDS, Session, encode_text, follow
from protocol.errors import Rejected
from protocol.vm.view import View

ANSWERS_RUNNING_MAX: Final = 1_024
"""Bodies that are answered at once, most of them waiting for a commit; more get 429."""
BODY_TIMEOUT_SECONDS: Final = 30
WEBSOCKETS_MAX: Final = 256
KEEP_ALIVE_SECONDS: Final = 15
PACKED_BYTES_MIN: Final = 1_024
PACKED_BYTES_MAX: Final = 1024 * 1024
"""Answers that are packed: smaller ones gain nothing, larger ones would keep other callers waiting."""
RETRY_MS: Final = 1_000
COOKIE: Final = "coop_member"
"""Holds a member's proof for `/events` alone: a page cannot give headers to its EventSource."""
NOT_YOURS: Final = by_slug("rpc.not_yours")
CHALLENGE: Final = 'Bearer realm="coopd", Member realm="coopd"'


class Web:
    """The routes of one gateway."""

    def __init__(
        self,
        service: Service,
        methods: tuple[Method[Any], ...],
        door: Door,
        exposition: Exposition,
        on_bug: Any,
    ) -> None:
        self._service = service
        self._methods = methods
        self._door = door
        self._pages = Pages(service.site)
        self._numbers = exposition
        self._dispatcher: Dispatcher[Call] = Dispatcher(methods, self._count_call, on_bug)
        self._running = 0
        self._sockets = 0
        self._has_told_of_token = False

    def app(self) -> Starlette:
        """Return the ASGI application."""
        return Starlette(
            routes=[
                Route("/rpc", self._rpc, methods=["POST"]),
                Route("/", self._rpc, methods=["POST"]),
                Route("/events", self._events, methods=["GET"]),
                Route("/livez", self._livez, methods=["GET"]),
                Route("/readyz", self._readyz, methods=["GET"]),
                Route("/metrics", self._metrics, methods=["GET"]),
                Route("/version", self._version, methods=["GET"]),
                Route("/e/{number}", self._explain, methods=["GET"]),
                *[Route(path, self._page, methods=["GET"]) for path in PATHS],
                WebSocketRoute("/ws", self._ws),
            ],
            middleware=[
                Middleware(
                    CORSMiddleware,
                    allow_origins=sorted(self._door.origins),
                    allow_methods=("GET", "POST"),
                    allow_headers=("Authorization", "Last-Event-ID"),
                    allow_private_network=True,
                )
            ],
        )

    def metrics_app(self) -> Starlette:
        """Return the application of the port for Prometheus, which asks for no token and shows no books."""
        return Starlette(
            routes=[
                Route("/metrics", self._write_metrics, methods=["GET"]),
                Route("/livez", self._livez, methods=["GET"]),
                Route("/readyz", self._readyz, methods=["GET"]),
            ]
        )

    async def _rpc(self, request: Request) -> Response:
        language = _language_of(request)
        caller = self._admit(request, request.headers.get("authorization"), needs_json=True)
        if isinstance(caller, Response):
            return caller
        limits = _limits_of(caller)
        if self._running >= ANSWERS_RUNNING_MAX:
            failure = RpcFailure("rpc.rate", limit=ANSWERS_RUNNING_MAX, wait=RETRY_MS)
            return _refused(failure, language, 429)
        self._running += 1
        began = time.perf_counter()
        try:
            async with asyncio.timeout(BODY_TIMEOUT_SECONDS):
                body = await _read_body(request, limits.body_bytes_max)
            answer = await self._dispatcher.answer(
                body, self._service.open_call(caller, language), limits, language
            )
        except (ClientDisconnect, TimeoutError):
            return Response(status_code=408)
        finally:
            self._running -= 1
            self._numbers.observe_body(time.perf_counter() - began)
        if answer is None:
            return Response(status_code=204)
        if PACKED_BYTES_MIN <= len(answer) <= PACKED_BYTES_MAX and takes(request, "gzip"):
            return Response(gzip.compress(answer, 1), 200, {"Content-Encoding": "gzip"}, "application/json")
        return Response(answer, media_type="application/json")

    async def _page(self, request: Request) -> Response:
        """Serve the page also where calls are refused: it then says which setting opens the gateway."""
        if name_of(request.headers.get("host", "")) not in self._door.names:
            return _denied(OTHER_NAME, _language_of(request))
        return await asyncio.to_thread(self._pages.answer, request)

    async def _ws(self, socket: WebSocket) -> None:
        language = _language_of(socket)
        caller = self._admit(socket, socket.headers.get("authorization"))
        if not isinstance(caller, Response) and self._sockets >= WEBSOCKETS_MAX:
            failure = RpcFailure("rpc.rate", limit=WEBSOCKETS_MAX, wait=RETRY_MS)
            caller = _refused(failure, language, 503)
        if isinstance(caller, Response):
            await socket.send_denial_response(caller)
            return
        await socket.accept()
        session = Session(
            self._service,
            self._methods,
            socket.send_text,
            self._count_call,
            self._numbers.count_event,
            caller,
            lambda proof: self._sign_in(proof, socket),
        )
        self._sockets += 1
        self._numbers.ws_clients.set(self._sockets)
        try:
            while True:
                message = await socket.receive()
                if message["type"] == "websocket.disconnect":
                    break
                data = message.get("bytes") or (message.get("text") or "").encode("utf-8", "surrogatepass")
                await session.receive(data, _limits_of(session.caller), language)
        except (WebSocketDisconnect, RuntimeError):
            pass  # the other end went away while something was sent to it
        finally:
            self._sockets -= 1
            self._numbers.ws_clients.set(self._sockets)
            await session.close()
            with suppress(RuntimeError, WebSocketDisconnect):
                if socket.application_state is WebSocketState.CONNECTED:
                    await socket.close()

    async def _events(self, request: Request) -> Response:
        language = _language_of(request)
        shown = request.headers.get("authorization")
        if shown is None and COOKIE in request.cookies:
            shown = f"{SCHEME} {request.cookies[COOKIE]}"
        caller = self._admit(request, shown)
        if isinstance(caller, Response):
            return caller
        query = request.query_params
        try:
            wanted = EventFilter(query.get("address", ""), query.get("contract", ""), "ids" in query)
            topic = parse_topic(query.get("topic", ""), wanted, self._service.facts)
            check_topic(self._service.open_call(caller), topic)
            cursor = request.headers.get("last-event-id") or query.get("from")
            store = self._service.store
            after = parse_cursor(cursor, store.head().height, store.base())
        except RpcFailure as failure:
            return _refused(failure, language, 400)
        except Rejected as rejected:
            return _refused(failure_of(rejected), language, 400)

        async def stream() -> AsyncIterator[str]:
            # The id at once: who is cut off before the first event resumes from here, too.
            yield f"retry: {RETRY_MS}\nid: {after}\n\n"
            async for at, event in follow(self._service, topic, after, lambda: caller, QUIET_SECONDS):
                if event is None:
                    yield f": nothing new\nid: {at}\n\n"
                else:
                    self._numbers.count_event()
                    yield f"id: {at}\ndata: {encode_text(event)}\n\n"

        headers = {"Cache-Control": "no-store", "X-Accel-Buffering": "no"}
        return StreamingResponse(stream(), media_type="text/event-stream", headers=headers)

    async def _livez(self, request: Request) -> Response:
        return _json({"live": True}, 200)

    async def _readyz(self, request: Request) -> Response:
        reasons = []
        status = await self._status()
        if status is None:
            reasons.append("the daemon does not answer")
        elif not status.ready:
            reasons += list(status.warnings) or ["the node does not follow the chain yet"]
        return _json({"ready": not reasons, "reasons": reasons}, 503 if reasons else 200)

    async def _metrics(self, request: Request) -> Response:
        caller = self._admit(request, request.headers.get("authorization"))
        if isinstance(caller, Response):
            return caller
        if caller.trust is not Trust.TRUSTED:
            self._tell_of_token("/metrics", METRICS_CLOSED.do)
            return _denied(METRICS_CLOSED, _language_of(request))
        return await self._write_metrics(request)

    async def _write_metrics(self, request: Request) -> Response:
        return Response(self._numbers.write(await self._status()), media_type="text/plain; version=0.0.4")

    async def _version(self, request: Request) -> Response:
        return _json(
            {"version": VERSION, "chainId": self._service.facts.chain_id, "page": load_page().digest}, 200
        )

    async def _explain(self, request: Request) -> Response:
        text = request.path_params["number"]
        entry = by_number(int(text)) if re.fullmatch(r"-?[0-9]{1,6}", text, re.ASCII) else None
        if entry is None:
            return _json({"error": "no such number"}, 404)
        lines = {
            language: {"what": text.what, "why": text.why, "fix": text.fix}
            for language, text in (("en", entry.en), ("zh", entry.zh))
        }
        return _json({"number": entry.number, "slug": entry.slug, "retry": entry.retry.value, **lines}, 200)

    def _count_call(self, method: str, code: int) -> None:
        self._numbers.count_call(method, code)
        if code == NOT_YOURS.number and not self._door.is_open:
            self._tell_of_token(method, NOT_YOURS.en.fix)

    def _tell_of_token(self, asked: str, do: str) -> None:
        """Log once that a program was refused: nobody may read what such a program says itself."""
        if not self._has_told_of_token:
            self._has_told_of_token = True
            get_logger("gateway").warning("token.needed", asked=asked, do=do)

    async def _status(self) -> Status | None:
        try:
            answer = await self._service.ask(AskStatus())
        except (RpcFailure, Rejected):
            return None
        assert isinstance(answer, Status)
        return answer

    def _admit(
        self, connection: HTTPConnection, shown: str | None, *, needs_json: bool = False
    ) -> Caller | Response:
        """Return who calls, by the head of a request, or the refusal.

        Args:
            shown: what the caller shows of himself, in the form of the header Authorization.
        """
        headers = dict(connection.headers)
        if len(connection.headers.getlist("host")) != 1:
            headers["host"] = ""  # two names are none (RFC 9112, 3.2)
        client = connection.client
        trust = judge(
            self._door, headers, shown, "" if client is None else client.host, needs_json=needs_json
        )
        if isinstance(trust, Denied):
            return _denied(trust, _language_of(connection))
        if shown is None or trust is not Trust.MEMBER:
            return Caller(trust)
        try:
            return self._sign_in(shown.partition(" ")[2], connection)
        except RpcFailure as failure:
            return _refused(failure, _language_of(connection), 401)

    def _sign_in(self, text: str, connection: HTTPConnection) -> Caller:
        """Return the member whose proof this is.

        Raises:
            RpcFailure: signin.*: it does not hold here and now.
        """
        proof = read_proof(text)
        check_place(proof, self._service.facts.genesis_hash, name_of(connection.headers["host"]))
        with self._service.store.view() as state:
            check_now(proof, View(state), int(time.time()))
        return Caller(Trust.MEMBER, proof)


async def _read_body(request: Request, size_bytes_max: int) -> bytes:
    """Read a body up to one byte above the limit: what is longer is refused by the dispatcher."""
    declared = request.headers.get("content-length", "")
    if declared.isascii() and declared.isdigit() and int(declared) > size_bytes_max:
        return b"\0" * (size_bytes_max + 1)
    parts, size = [], 0
    async for part in request.stream():
        parts.append(part)
        size += len(part)
        if size > size_bytes_max:
            break
    return b"".join(parts)


def _limits_of(caller: Caller) -> Limits:
    return TRUSTED_LIMITS if caller.trust is Trust.TRUSTED else ANONYMOUS_LIMITS


def _language_of(connection: HTTPConnection) -> str:
    return choose_language(connection.headers.get("accept-language"))


def _denied(denied: Denied, language: str) -> Response:
    return _refused(RpcFailure("rpc.not_allowed", detail=denied.why, do=denied.do), language, denied.status)


def _refused(failure: RpcFailure, language: str, status: int) -> Response:
    error = error_object(failure.entry, failure.params, language)
    response = _json({"jsonrpc": "2.0", "error": error, "id": None}, status)
    if status == 401:
        response.headers["WWW-Authenticate"] = CHALLENGE  # RFC 9110, 15.5.2
    return response


def _json(value: Any, status: int) -> Response:
    return Response(msgspec.json.encode(value), status_code=status, media_type="application/json")
