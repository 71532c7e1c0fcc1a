"""HTTP on loopback for one browser: the page's files, and calls that need the secret of the printed link.

Other users of this machine reach the port, and any site that the browser shows can send to it. So Host and
Origin must be our own, and whatever tells or changes something needs the secret.
"""

import secrets
import socket
from collections.abc import Awaitable, Callable
from pathlib import PurePosixPath
from typing import Any, Final, TypeVar

import msgspec
import uvicorn
from starlette.concurrency import run_in_threadpool
from starlette.requests import ClientDisconnect, Request
from starlette.responses import Response
from starlette.types import Receive, Scope, Send

from node.backoffice.importer.parsing.input_files import FILE_BYTES_MAX
from node.backoffice.importer.workbench import Workbench
from node.cli.operator.import_page.page_state import Starts, describe_failure, describe_state, encode_json
from node.common.errors import OperationError
from node.common.failure import Failure, failure_of_error
from node.common.i18n.catalogue import choose_language
from node.common.i18n.message import _
from node.common.i18n.translation import as_message
from node.gateway.page_files import MEDIA_TYPES, load_books_page
from node.gateway.pages import HEADERS

LOOPBACK: Final = "127.0.0.1"
ORDER_BYTES_MAX: Final = 1024 * 1024
"""Of a body that is no file."""

_HEADERS: Final = {**HEADERS, "Cache-Control": "no-store"}
_WRONG_LINK: Final = Failure(
    _("This link does not give access to the import page."),
    _("it is not the link that the running command printed."),
    _("copy the whole link from the terminal that is running: coopd import ui"),
    "books.link",
)

T = TypeVar("T")


class _Read(msgspec.Struct, rename="camel"):
    cut_over: str


class _Answer(msgspec.Struct):
    answers: dict[str, str | dict[str, str]]


class _Make(msgspec.Struct):
    again: bool = False


class _Load(msgspec.Struct, rename="camel"):
    root: str
    as_board: bool = False


class BooksServer:
    """The ASGI application, and the free port on which it listens."""

    def __init__(self, bench: Workbench) -> None:
        self._bench = bench
        self._secret = secrets.token_urlsafe()
        self._files = load_books_page()
        self._socket = socket.create_server((LOOPBACK, 0))
        self._host = f"{LOOPBACK}:{self._socket.getsockname()[1]}"
        self._calls: dict[str, Callable[[Request], Awaitable[Any]]] = {
            "GET /api/state": self._report_state,
            "PUT /api/file": self._put_file,
            "DELETE /api/file": self._remove_file,
            "POST /api/read": self._read,
            "POST /api/answer": self._save_answers,
            "POST /api/make": self._make,
            "POST /api/load": self._load,
        }

    @property
    def link(self) -> str:
        """Return the address to open; what follows `#` stands in no request line and no Referer."""
        return f"http://{self._host}/#{self._secret}"

    def serve(self) -> None:
        """Answer until the process is told to end."""
        config = uvicorn.Config(
            self,
            ws="none",
            lifespan="off",
            log_config=None,
            access_log=False,
            server_header=False,
            proxy_headers=False,
            timeout_graceful_shutdown=2,
        )
        uvicorn.Server(config).run([self._socket])

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        try:
            response = await self._respond(Request(scope, receive))
        except ClientDisconnect:
            return
        await response(scope, receive, send)

    async def _respond(self, request: Request) -> Response:
        headers, path, origin = request.headers, request.scope["path"], f"http://{self._host}"
        if headers.get("host") != self._host or headers.get("origin", origin) != origin:
            return _refuse(request, _WRONG_LINK, 403)
        if request.method == "GET" and path in self._files:
            return Response(
                self._files[path], 200, _HEADERS, MEDIA_TYPES[PurePosixPath(path).suffix or ".html"]
            )
        if not secrets.compare_digest(
            headers.get("authorization", "").encode(), f"Bearer {self._secret}".encode()
        ):
            return _refuse(request, _WRONG_LINK, 403)
        if (call := self._calls.get(f"{request.method} {path}")) is None:
            return Response(None, 404, _HEADERS)
        try:
            return _answer(request, await call(request) or {})
        except OperationError as error:
            return _refuse(request, failure_of_error(error), 400)

    async def _report_state(self, request: Request) -> dict[str, Any]:
        starts = _convert(lambda: msgspec.convert(dict(request.query_params), Starts, strict=False))
        return await run_in_threadpool(describe_state, self._bench, starts)

    async def _put_file(self, request: Request) -> None:
        content = await _read_body(request, FILE_BYTES_MAX)
        await run_in_threadpool(self._bench.put_file, request.query_params.get("name", ""), content)

    async def _remove_file(self, request: Request) -> None:
        await run_in_threadpool(self._bench.remove_file, request.query_params.get("name", ""))

    async def _read(self, request: Request) -> None:
        await run_in_threadpool(self._bench.read, (await _read_order(request, _Read)).cut_over)

    async def _save_answers(self, request: Request) -> None:
        await run_in_threadpool(self._bench.answer, (await _read_order(request, _Answer)).answers)

    async def _make(self, request: Request) -> None:
        await run_in_threadpool(self._bench.make, again=(await _read_order(request, _Make)).again)

    async def _load(self, request: Request) -> None:
        order = await _read_order(request, _Load)
        await run_in_threadpool(self._bench.load, order.root, as_board=order.as_board)


async def _read_body(request: Request, bytes_max: int) -> bytes:
    """Read to its end also what is too long: a browser hears no answer while it sends."""
    chunks, size = [], 0
    async for chunk in request.stream():
        size += len(chunk)
        if size <= bytes_max:
            chunks.append(chunk)
    if size > bytes_max:
        raise OperationError(
            "books.too_large",
            _("The upload is too large."),
            _("it is {size:,} bytes; the limit is {most:,}.", size=size, most=bytes_max),
            _("split it into smaller parts"),
        )
    return b"".join(chunks)


async def _read_order(request: Request, form: type[T]) -> T:
    body = await _read_body(request, ORDER_BYTES_MAX)
    return _convert(lambda: msgspec.json.decode(body, type=form))


def _convert(decode: Callable[[], T]) -> T:
    try:
        return decode()
    except (msgspec.DecodeError, UnicodeDecodeError, RecursionError) as failure:
        raise OperationError(
            "books.request",
            _("The request cannot be read."),
            as_message(failure),
            _("reload the page"),
        ) from None


def _refuse(request: Request, failure: Failure, status: int) -> Response:
    return _answer(request, {"refusal": describe_failure(failure)}, status)


def _answer(request: Request, value: object, status: int = 200) -> Response:
    language = choose_language(request.headers.get("accept-language"))
    return Response(encode_json(value, language), status, _HEADERS, "application/json")
