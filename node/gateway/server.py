"""HTTP: routes, limits and access in front of the dispatcher. An ASGI application on Starlette.

It knows bodies and sockets, not methods. Every request is judged by its head first (`access.py`); a body is
read only as far as its limit. What a caller may hold meanwhile is in `request_resources.py`.
"""

import asyncio
import gzip
import re
import time
from collections.abc import Awaitable, Callable
from contextlib import aclosing, suppress
from dataclasses import replace
from functools import cached_property, partial
from sys import getsizeof
from typing import Any, Final

import msgspec
from starlette.applications import Starlette
from starlette.middleware import Middleware
from starlette.middleware.cors import CORSMiddleware
from starlette.requests import ClientDisconnect, HTTPConnection, Request
from starlette.responses import Response
from starlette.routing import Route, WebSocketRoute
from starlette.types import ASGIApp, Receive, Scope, Send
from starlette.websockets import WebSocket, WebSocketDisconnect

from node.common.config import VERSION
from node.common.error_catalog import by_number, by_slug
from node.common.errors import OperationError
from node.common.i18n.catalogue import choose_language, list_languages
from node.common.ipc.messages import AskStatus, Status
from node.common.log import get_logger
from node.common.proof_forms import PROOF_FORMS_HEADER, parse_proof_forms
from node.common.rpc_errors import RpcFailure, error_object, failure_of
from node.gateway.access import (
    METRICS_CLOSED,
    OTHER_NAME,
    AccessPolicy,
    Caller,
    Denied,
    Trust,
    find_address,
    judge,
    name_of,
)
from node.gateway.dispatch import ANONYMOUS_LIMITS, TRUSTED_LIMITS, Dispatcher, Limits, Method, check_size
from node.gateway.events import Cursor, EventFilter, Topic, parse_cursor, parse_topic
from node.gateway.fair_queue import TURN_SECONDS, Turns
from node.gateway.http_protocol import line_of
from node.gateway.metrics_page import Exposition
from node.gateway.notice_link_page import ROUTE, answer_link
from node.gateway.openrpc import describe_for_generators
from node.gateway.page_files import load_page
from node.gateway.pages import PATHS, RELATED_ORIGINS, Pages, takes
from node.gateway.permissions.callers import check_topic
from node.gateway.quotas import Places
from node.gateway.request_resources import ActiveRequest, Work
from node.gateway.service import Call, Service
from node.gateway.sign_in import SCHEME, check_now, check_place, parse_proof
from node.gateway.subscriptions import QUIET_SECONDS, Session, encode_text, follow
from protocol.addresses import format_tx_id
from protocol.contracts.auth import is_open
from protocol.errors import Rejected
from protocol.vm.view import View

ANSWERS_RUNNING_MAX: Final = 1_024
"""Bodies that are answered at once, most of them waiting for a commit; one that gives way gets 429."""
BODY_TIMEOUT_SECONDS: Final = 30
WEBSOCKETS_MAX: Final = 768
STREAMS_MAX: Final = 640
LIGHT_BODY_BYTES: Final = 4_096
"""A longer body queues as heavy work from the start: hundreds may arrive at once."""
CHUNK_BYTES: Final = 64 * 1024
"""An answer is sent in such parts, so that it is counted until its caller has read it."""
KEEP_ALIVE_SECONDS: Final = 15
PACKED_BYTES_MIN: Final = 1_024
PACKED_BYTES_MAX: Final = 1024 * 1024
"""Answers that are packed: smaller ones gain nothing, larger ones would keep other callers waiting."""
RETRY_MS: Final = 1_000
COOKIE: Final = "coop_member"
"""Holds a member's proof for `/events` alone: a page cannot give headers to its EventSource."""
NOT_YOURS: Final = by_slug("rpc.not_yours")
CHALLENGE: Final = 'Bearer realm="coopd", Member realm="coopd"'
_STREAM_HEADERS: Final = (
    (b"content-type", b"text/event-stream; charset=utf-8"),
    (b"cache-control", b"no-store"),
    (b"x-accel-buffering", b"no"),
)


class _Served(Response):
    """A response that is made while it is sent."""

    def __init__(self, serve: Callable[[Send], Awaitable[None]]) -> None:
        self._serve = serve

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        await self._serve(send)


class _Cors(CORSMiddleware):
    """Ask for the allowed origins with each request, because a resolution can change them."""

    def __init__(self, app: ASGIApp, list_origins: Callable[[], frozenset[str]]) -> None:
        headers = ("Authorization", "Last-Event-ID", PROOF_FORMS_HEADER)
        super().__init__(
            app, allow_methods=("GET", "POST"), allow_headers=headers, allow_private_network=True
        )
        self._list_origins = list_origins

    def is_allowed_origin(self, origin: str) -> bool:
        return origin in self._list_origins()


class Web:
    """The routes of one gateway."""

    def __init__(
        self,
        service: Service,
        methods: tuple[Method[Any], ...],
        policy: AccessPolicy,
        exposition: Exposition,
        on_bug: Any,
    ) -> None:
        self._service = service
        self._methods = methods
        self._policy = policy
        self._pages = Pages(service.site, service.facts.genesis.name)
        self._numbers = exposition
        self._dispatcher: Dispatcher[Call] = Dispatcher(methods, self._count_call, on_bug)
        self._on_bug = on_bug
        self._turns = Turns()
        self.memory, self.requests, self.sockets, self.streams = Places(), Places(), Places(), Places()
        exposition.ws_clients.set_function(lambda: self.sockets.used)
        self._has_told_of_token = False

    def app(self) -> ASGIApp:
        """Return the ASGI application."""
        routed = self._route()

        async def app(scope: Scope, receive: Receive, send: Send) -> None:
            # A call that needs no CORS goes past router and middleware: it is most of all work.
            is_call = scope.get("method") == "POST" and scope["path"] == "/rpc"
            if is_call and b"origin" not in dict(scope["headers"]):
                await (await self._rpc(Request(scope, receive)))(scope, receive, send)
            else:
                await routed(scope, receive, send)

        return app

    def _route(self) -> Starlette:
        return Starlette(
            routes=[
                Route("/rpc", self._rpc, methods=["POST"]),
                Route("/", self._rpc, methods=["POST"]),
                Route("/events", self._events, methods=["GET"]),
                Route("/livez", self._livez, methods=["GET"]),
                Route("/readyz", self._readyz, methods=["GET"]),
                Route("/metrics", self._metrics, methods=["GET"]),
                Route("/openrpc.json", self._openrpc, methods=["GET"]),
                Route("/version", self._version, methods=["GET"]),
                Route("/e/{number}", self._explain, methods=["GET"]),
                Route(ROUTE, self._notice_link, methods=["GET", "POST"]),
                *[Route(path, self._page, methods=["GET"]) for path in PATHS],
                WebSocketRoute("/ws", self._ws),
            ],
            middleware=[Middleware(_Cors, self._list_origins)],
        )

    def _list_origins(self) -> frozenset[str]:
        """List the other origins that may call.

        The host names of other gateways stay refused, or a sign-in that was made for one would hold here.
        """
        return self._policy.origins.union(self._service.read_addresses().origins)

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
        caller = self._admit(request, request.headers.get("authorization"), needs_json=True)
        return caller if isinstance(caller, Response) else _Served(partial(self._serve_body, request, caller))

    async def _serve_body(self, request: Request, caller: Caller, send: Send) -> None:
        visit, line = self._open_visit(request, caller), line_of(request.scope)
        began, is_sending = time.perf_counter(), False

        async def serve() -> None:
            nonlocal is_sending
            with Work(visit) as work:
                response = await self._answer(request, caller, work)
                self._numbers.observe_body(time.perf_counter() - began)
                work.hold(len(response.body))
                if len(response.body) > CHUNK_BYTES:
                    await work.turn()  # if it has to give way, then while it can still say so
                is_sending, visit.is_spared = True, False
                await _send(response, send)

        if await visit.stay(self.requests, ANSWERS_RUNNING_MAX, line.gone, serve()):
            return
        if is_sending or line.gone.done():
            return line.give_way()
        failure = _full(ANSWERS_RUNNING_MAX)
        if visit.submitted is not None:  # it must not look as if nothing was done
            waited_ms = round((time.perf_counter() - began) * 1_000)
            failure = RpcFailure("node.timeout", waited=waited_ms, id=format_tx_id(visit.submitted))
        self._count_call("?", failure.entry.number)
        # Who asks again at once would push out the next one, and so on, faster than anybody is served.
        line.is_spared = False
        await asyncio.wait([line.gone], timeout=RETRY_MS / 1_000)
        await _send(_refused(failure, _language_of(request), 429), send)

    async def _answer(self, request: Request, caller: Caller, work: Work) -> Response:
        limits, language = _limits_of(caller), _language_of(request)
        try:
            async with asyncio.timeout(BODY_TIMEOUT_SECONDS):
                body = await _read_body(request, limits, work)
        except (ClientDisconnect, TimeoutError):
            return Response(status_code=408)
        except RpcFailure as failure:
            return _refused(failure, language, 200)
        if len(body) > LIGHT_BODY_BYTES:
            work.visit.share.step_back(TURN_SECONDS)
        await work.turn()
        call = self._service.open_call(caller, language, work)
        answer = await self._dispatcher.answer(body, call, limits, language, work)
        if answer is None:
            # jsonrpclib, which sends this type, takes every other status than 200 for a failure.
            return Response(status_code=200 if "json-rpc" in request.headers["content-type"] else 204)
        if PACKED_BYTES_MIN <= len(answer) <= PACKED_BYTES_MAX and takes(request, "gzip"):
            return Response(gzip.compress(answer, 1), 200, {"Content-Encoding": "gzip"}, "application/json")
        return Response(answer, media_type="application/json")

    async def _page(self, request: Request) -> Response:
        """Serve the page also where calls are refused: it then says which setting opens the gateway."""
        host, addresses = name_of(request.headers.get("host", "")), self._service.read_addresses()
        is_for_passkeys = bool(host) and (host, request.scope["path"]) == (addresses.domain, RELATED_ORIGINS)
        if host not in self._policy.names and not is_for_passkeys:
            return _denied(OTHER_NAME, _language_of(request))
        return await asyncio.to_thread(self._pages.answer, request, addresses)

    async def _notice_link(self, request: Request) -> Response:
        service, language = self._service, _language_of(request)
        if name_of(request.headers.get("host", "")) not in self._policy.names:
            return _denied(OTHER_NAME, language)
        return await answer_link(
            request, service.relay, service.site.name or service.facts.genesis.name, language
        )

    async def _ws(self, socket: WebSocket) -> None:
        language = _language_of(socket)
        caller = self._admit(socket, socket.headers.get("authorization"))
        if isinstance(caller, Response):
            return await socket.send_denial_response(caller)
        visit, line = self._open_visit(socket, caller), line_of(socket.scope)
        if not self.sockets.is_owed_one(visit.caller, WEBSOCKETS_MAX):
            return await socket.send_denial_response(_refused(_full(WEBSOCKETS_MAX), language, 503))

        async def send(text: str) -> None:
            try:
                await socket.send_text(text)
            except (WebSocketDisconnect, RuntimeError):
                visit.give_way()  # the other end went away

        def sign_in(proof: str) -> Caller:
            """A browser can sign in only now. From here on, colleagues at one address count separately."""
            member = self._sign_in(proof, socket)
            visit.pass_to(self._name_caller(socket, member), self.sockets, WEBSOCKETS_MAX)
            return member

        session = Session(
            self._service,
            self._methods,
            send,
            self._count_call,
            self._numbers.count_event,
            caller,
            sign_in,
            visit,
            self._on_bug,
        )

        async def serve() -> None:
            with suppress(WebSocketDisconnect, RuntimeError):
                await socket.accept()
                while True:
                    await session.receive(await _read_text(socket), _limits_of(session.caller), language)

        try:
            if not await visit.stay(self.sockets, WEBSOCKETS_MAX, line.gone, serve()):
                line.give_way()
        finally:
            line.count_buffers(0)  # what is unsent outlives the visit
            await session.close()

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
            has_ids = query.get("ids", "false").lower() not in ("false", "0")
            wanted = EventFilter(query.get("address", ""), query.get("contract", ""), has_ids)
            topic = parse_topic(query.get("topic", ""), wanted, self._service.facts)
            check_topic(self._service.open_call(caller), topic)
            cursor = request.headers.get("last-event-id") or query.get("from")
            store = self._service.store
            after = parse_cursor(cursor, store.head().height, store.base())
        except RpcFailure as failure:
            return _refused(failure, language, 400)
        except Rejected as rejected:
            return _refused(failure_of(rejected), language, 400)

        visit, line = self._open_visit(request, caller), line_of(request.scope)
        if not self.streams.is_owed_one(visit.caller, STREAMS_MAX):
            return _refused(_full(STREAMS_MAX), language, 503)

        async def stream(send: Send) -> None:
            with Work(visit) as work:
                telling = self._stream_events(topic, after, caller, work, send)
                if not await visit.stay(self.streams, STREAMS_MAX, line.gone, telling):
                    line.give_way()

        return _Served(stream)

    async def _stream_events(
        self, topic: Topic, after: Cursor, caller: Caller, work: Work, send: Send
    ) -> None:
        async def tell(text: str) -> None:
            await send({"type": "http.response.body", "body": text.encode(), "more_body": True})

        await send({"type": "http.response.start", "status": 200, "headers": list(_STREAM_HEADERS)})
        # The id at once: who is cut off before the first event resumes from here, too.
        await tell(f"retry: {RETRY_MS}\nid: {after}\n\n")
        async with aclosing(follow(self._service, topic, after, lambda: caller, QUIET_SECONDS, work)) as told:
            async for at, event in told:
                if event is None:
                    await tell(f": nothing new\nid: {at}\n\n")
                else:
                    self._numbers.count_event()
                    await tell(f"id: {at}\ndata: {encode_text(event)}\n\n")
        await send({"type": "http.response.body"})

    async def _livez(self, request: Request) -> Response:
        return _json({"live": True}, 200)

    async def _readyz(self, request: Request) -> Response:
        reasons = []
        status = await self._status()
        if status is None:
            reasons.append("the daemon does not answer")
        elif not status.ready:
            reasons += list(map(str, status.warnings)) or ["the node does not follow the chain yet"]
        return _json({"ready": not reasons, "reasons": reasons}, 503 if reasons else 200)

    async def _metrics(self, request: Request) -> Response:
        caller = self._admit(request, request.headers.get("authorization"))
        if isinstance(caller, Response):
            return caller
        if caller.trust is not Trust.TRUSTED:
            self._log_token_refusal("/metrics", METRICS_CLOSED.do)
            return _denied(METRICS_CLOSED, _language_of(request))
        return await self._write_metrics(request)

    async def _write_metrics(self, request: Request) -> Response:
        try:
            look = await self._service.report_worker.latest()
        except OperationError:  # a damaged store: then the other numbers are needed most
            look = None
        text = self._numbers.write(await self._status(), look)
        return Response(text, media_type="text/plain; version=0.0.4")

    async def _version(self, request: Request) -> Response:
        return _json(
            {"version": VERSION, "chainId": self._service.facts.chain_id, "page": load_page().digest}, 200
        )

    async def _openrpc(self, request: Request) -> Response:
        caller = self._admit(request, request.headers.get("authorization"))
        return (
            caller
            if isinstance(caller, Response)
            else Response(self._document, 200, None, "application/json")
        )

    @cached_property
    def _document(self) -> bytes:
        return msgspec.json.encode(describe_for_generators(self._methods, self._service.facts.registry))

    async def _explain(self, request: Request) -> Response:
        text = request.path_params["number"]
        entry = by_number(int(text)) if re.fullmatch(r"-?[0-9]{1,6}", text, re.ASCII) else None
        if entry is None:
            return _json({"error": "no such number"}, 404)
        messages = {"what": entry.what, "why": entry.why, "fix": entry.fix}
        lines = {
            language: {name: message.render(language) for name, message in messages.items()}
            for language in list_languages()
        }
        return _json({"number": entry.number, "slug": entry.slug, "retry": entry.retry.value, **lines}, 200)

    def _count_call(self, method: str, code: int) -> None:
        self._numbers.count_call(method, code)
        if code == NOT_YOURS.number and not self._policy.is_open:
            self._log_token_refusal(method, str(NOT_YOURS.fix))

    def _log_token_refusal(self, asked: str, do: str) -> None:
        """Log once that a program was refused: nobody may read what such a program says itself."""
        if not self._has_told_of_token:
            self._has_told_of_token = True
            get_logger("gateway").warning("token.needed", asked=asked, do=do)

    async def _status(self) -> Status | None:
        try:
            answer = await self._service.query(AskStatus())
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
        headers = dict(reversed(connection.headers.items()))  # of two the first
        if len(connection.headers.getlist("host")) != 1:
            headers["host"] = ""  # two names are none (RFC 9112, 3.2)
        client = connection.client
        policy = replace(self._policy, origins=self._list_origins()) if "origin" in headers else self._policy
        trust = judge(policy, headers, shown, "" if client is None else client.host, needs_json=needs_json)
        if isinstance(trust, Denied):
            return _denied(trust, _language_of(connection))
        if shown is None or trust is not Trust.MEMBER:
            return Caller(trust, proof_forms=self._read_proof_forms(connection))
        try:
            return self._sign_in(shown.partition(" ")[2], connection)
        except RpcFailure as failure:
            return _refused(failure, _language_of(connection), 401)

    def _open_visit(self, connection: HTTPConnection, caller: Caller) -> ActiveRequest:
        return ActiveRequest(self._name_caller(connection, caller), self._turns, self.memory)

    def _name_caller(self, connection: HTTPConnection, caller: Caller) -> str:
        """Name a caller by an account, else by an address: anybody can make keys to sign in."""
        if caller.proof is not None:
            with self._service.store.view() as state:
                if is_open(View(state), caller.proof.address):
                    return caller.proof.address.hex()
        # Of a header that stands twice the last counts, which is the proxy's.
        headers, client = dict(connection.headers.items()), connection.client
        address = find_address(headers, "" if client is None else client.host, self._policy.proxies)
        return f"token at {address}" if caller.trust is Trust.TRUSTED else address

    def _sign_in(self, text: str, connection: HTTPConnection) -> Caller:
        """Return the member whose proof this is.

        Raises:
            RpcFailure: signin.*: it does not hold here and now.
        """
        proof = parse_proof(text)
        check_place(proof, self._service.facts.genesis_hash, name_of(connection.headers["host"]))
        with self._service.store.view() as state:
            check_now(proof, View(state), int(time.time()))
        return Caller(Trust.MEMBER, proof, proof_forms=self._read_proof_forms(connection))

    def _read_proof_forms(self, connection: HTTPConnection) -> frozenset[str]:
        named = ",".join(connection.headers.getlist(PROOF_FORMS_HEADER))
        return parse_proof_forms(named, is_required=self._policy.requires_proof_forms)


async def _read_body(request: Request, limits: Limits, work: Work) -> bytes:
    declared = request.headers.get("content-length", "")
    if declared.isascii() and declared.isdigit():
        check_size(int(declared[-20:]), limits)
    parts, size_bytes, line = [], 0, line_of(request.scope)
    has_more = True
    while has_more:
        message = await request.receive()
        if message["type"] == "http.disconnect":
            raise ClientDisconnect
        part, has_more = message.get("body", b""), message.get("more_body", False)
        size_bytes += len(part)
        check_size(size_bytes, limits)
        parts.append(part)
        line.count_buffers(0)  # the work counts it from now on
        work.hold(work.held_bytes + getsizeof(part))
    return b"".join(parts)


async def _read_text(socket: WebSocket) -> bytes:
    message = await socket.receive()
    if message["type"] == "websocket.disconnect":
        raise WebSocketDisconnect
    return message.get("bytes") or (message.get("text") or "").encode("utf-8", "surrogatepass")


async def _send(response: Response, send: Send) -> None:
    body, status = response.body, response.status_code
    await send({"type": "http.response.start", "status": status, "headers": response.raw_headers})
    for start in range(0, max(1, len(body)), CHUNK_BYTES):
        end = start + CHUNK_BYTES
        await send({"type": "http.response.body", "body": body[start:end], "more_body": end < len(body)})


def _full(limit: int) -> RpcFailure:
    return RpcFailure("rpc.rate", limit=limit, wait=RETRY_MS)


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
    elif status in (429, 503):
        response.headers["Retry-After"] = str(RETRY_MS // 1_000)
    return response


def _json(value: Any, status: int) -> Response:
    return Response(msgspec.json.encode(value), status_code=status, media_type="application/json")
