"""The HTTP server that receives a provider's callbacks. It answers only once what they say is on disk."""

import hmac
import re
import socket
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer
from typing import Any, Final

import msgspec

from node.backoffice.connectors.database import ConnectorBook
from node.backoffice.connectors.interface import Callback, PayingConnector, Purpose
from node.backoffice.connectors.payouts import record_outcome
from node.common.errors import OperationError
from node.common.i18n.message import _
from node.common.i18n.shared_messages import SENTENCE_ABOUT
from node.common.log import get_logger

BODY_BYTES_MAX: Final = 64 * 1024
_READ_SECONDS: Final = 10
_PATH: Final = re.compile(r".*/([0-9a-f]{32})/([a-z]{1,20})")


class Inbox:
    """Takes the callbacks of one connector.

    Args:
        standing_path: the secret under which the provider announces payments.
        on_announcement: asks for a poll.
        on_result: says that the next pay-out need not wait any longer.
    """

    def __init__(
        self,
        connector: PayingConnector,
        book: ConnectorBook,
        standing_path: str,
        on_announcement: Callable[[], None],
        on_result: Callable[[], None],
    ) -> None:
        self._connector, self._book, self._standing_path = connector, book, standing_path
        self._on_announcement, self._on_result = on_announcement, on_result

    def receive(self, url_path: str, body: bytes) -> dict[str, str] | None:
        """Keep what a callback says, and return its answer; None if it has come to no secret path."""
        found = _PATH.fullmatch(url_path)
        if found is None:
            return None
        if hmac.compare_digest(found[1], self._standing_path):
            request = Callback(Purpose.STANDING, None, found[2], body)
        elif made := self._book.find_path(found[1]):
            request = Callback(*made, found[2], body)
        else:
            return None
        reply, now = self._connector.on_callback(request), int(time.time())
        if reply.outcome is not None and request.payout is not None:
            record_outcome(self._book, request.payout, reply.outcome, now)
            if request.purpose is Purpose.ASK:
                self._book.await_answer(0)
            self._on_result()
        if reply.announcement is not None:
            self._book.announce(reply.announcement, now)
        if reply.wants_poll:
            self._on_announcement()
        return reply.answer


class _Server(ThreadingTCPServer):
    allow_reuse_address = True
    request_queue_size = 128

    def __init__(self, address: tuple[str, int], inbox: Inbox) -> None:
        self.address_family = socket.AF_INET6 if ":" in address[0] else socket.AF_INET
        self.inbox = inbox
        super().__init__(address, _Handler)

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Log without the request, whose path is a secret and whose body names a payer."""
        get_logger("bank").warning("callback_failed")


class _Handler(BaseHTTPRequestHandler):
    timeout = _READ_SECONDS
    server: _Server

    def do_POST(self) -> None:
        length = self.headers.get("Content-Length", "")
        if not re.fullmatch("[0-9]{1,9}", length):
            self._answer(HTTPStatus.LENGTH_REQUIRED, {})
        elif int(length) > BODY_BYTES_MAX:
            self._answer(HTTPStatus.REQUEST_ENTITY_TOO_LARGE, {})
        else:
            answer = self.server.inbox.receive(self.path, self.rfile.read(int(length)))
            self._answer(HTTPStatus.NOT_FOUND if answer is None else HTTPStatus.OK, answer or {})

    def _answer(self, status: HTTPStatus, answer: dict[str, str]) -> None:
        body = msgspec.json.encode(answer)
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: Any) -> None:
        """Log nothing, since the paths are secrets."""


@contextmanager
def listen(address: tuple[str, int], inbox: Inbox) -> Iterator[None]:
    """Receive callbacks in other threads.

    Raises:
        OperationError: connector.listen.
    """
    try:
        server = _Server(address, inbox)
    except OSError as failure:
        raise OperationError(
            "connector.listen",
            _("The connector cannot listen for callbacks."),
            SENTENCE_ABOUT(subject=f"{address[0]}:{address[1]}", text=str(failure.strerror)),
            _("choose another address for `listen` in bank.toml"),
        ) from None
    with server:
        thread = threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True)
        thread.start()
        try:
            yield
        finally:
            server.shutdown()
            thread.join()
