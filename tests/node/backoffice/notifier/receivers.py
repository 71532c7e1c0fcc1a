"""A real mail server and a real receiver of webhooks, on loopback at ports that the system chooses."""

import asyncio
import ssl
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from email import message_from_bytes, policy
from email.message import EmailMessage
from http.server import BaseHTTPRequestHandler, HTTPServer
from typing import Any

from aiosmtpd.smtp import SMTP


class Mailbox:
    """What a mail server took. It gives `replies` by command or recipient, and calls `on_mail` at the end."""

    def __init__(self) -> None:
        self.port = self.refused = 0
        self.replies: dict[str, str] = {}
        self.mails: list[EmailMessage] = []
        self.on_mail: Callable[[], None] = lambda: None

    def _refuse(self, command: str) -> str | None:
        self.refused += command in self.replies
        return self.replies.get(command)

    async def handle_MAIL(self, server: Any, session: Any, envelope: Any, sender: str, _: Any) -> str:
        envelope.mail_from = sender
        return self._refuse("MAIL") or "250 OK"

    async def handle_RCPT(self, server: Any, session: Any, envelope: Any, to: str, _: Any) -> str:
        envelope.rcpt_tos.append(to)
        return self._refuse("RCPT") or self._refuse(to) or "250 OK"

    async def handle_DATA(self, server: Any, session: Any, envelope: Any) -> str:
        if reply := self._refuse("DATA"):
            return reply
        self.mails.append(message_from_bytes(envelope.content, policy=policy.default))
        self.on_mail()
        return "250 OK"

    def take(self) -> list[tuple[str, str]]:
        """Return who got what since the last time: the part before the @, and the text."""
        mails, self.mails = self.mails, []
        return [(mail["To"].partition("@")[0], mail.get_content()) for mail in mails]


@contextmanager
def serve_mail(**options: Any) -> Iterator[Mailbox]:
    box, loop = Mailbox(), asyncio.new_event_loop()
    server = loop.run_until_complete(
        loop.create_server(lambda: SMTP(box, hostname="mail.test", loop=loop, **options), "127.0.0.1", 0)
    )
    box.port = server.sockets[0].getsockname()[1]
    thread = threading.Thread(target=loop.run_forever)
    thread.start()
    try:
        yield box
    finally:
        loop.call_soon_threadsafe(loop.stop)
        thread.join()
        server.close()
        for task in asyncio.all_tasks(loop):
            task.cancel()
        loop.run_until_complete(asyncio.sleep(0))
        loop.close()


class Hook(HTTPServer):
    """Keeps headers and body of each post, and answers with `status`, `answer_headers` and `answer`."""

    status = 204
    answer = b""
    answer_headers: dict[str, str]
    posts: list[tuple[Any, bytes]]


class _Handler(BaseHTTPRequestHandler):
    server: Hook

    def do_POST(self) -> None:
        self._take(self.rfile.read(int(self.headers["Content-Length"])))

    def do_GET(self) -> None:
        self._take(self.path.encode())

    def _take(self, body: bytes) -> None:
        self.server.posts.append((self.headers, body))
        self.send_response(self.server.status)
        for name, value in self.server.answer_headers.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(self.server.answer)

    def log_message(self, *_: Any) -> None:
        pass


@contextmanager
def serve_hook(tls: ssl.SSLContext | None = None) -> Iterator[Hook]:
    with Hook(("127.0.0.1", 0), _Handler) as hook:
        hook.posts, hook.answer_headers = [], {}
        if tls:
            hook.socket = tls.wrap_socket(hook.socket, server_side=True)
        thread = threading.Thread(target=hook.serve_forever, args=(0.01,))
        thread.start()
        try:
            yield hook
        finally:
            hook.shutdown()
            thread.join()
