"""An adapter between the notifier's webhook and a provider of text messages; it needs only Python.

    python3 sms_adapter.py PORT SECRET_FILE PROVIDER_URL PROVIDER_KEY_FILE

It listens on loopback. Change `send_text` to the request that your provider documents.
"""

import base64
import hmac
import json
import sys
import time
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from urllib.error import HTTPError
from urllib.parse import urlencode
from urllib.request import Request, urlopen

TOLERANCE_SECONDS = 300


class Adapter(HTTPServer):
    """The server, with its secrets and the ids of the notifications that it has passed on."""

    def __init__(self, port: int, secret: str, provider_url: str, provider_key: str) -> None:
        super().__init__(("127.0.0.1", port), Handler)
        is_standard = secret.startswith("whsec_")
        self.key = base64.b64decode(secret.removeprefix("whsec_")) if is_standard else secret.encode()
        self.provider_url, self.provider_key = provider_url, provider_key
        self.sent: set[str] = set()

    def send_text(self, to: str, text: str) -> int:
        """Hand one message to the provider, and return the status for the notifier."""
        form = urlencode({"to": to, "message": text}).encode()
        request = Request(self.provider_url, form, {"Authorization": f"Bearer {self.provider_key}"})
        try:
            with urlopen(request, timeout=20):
                return 204
        except HTTPError as refusal:
            with refusal:  # Return 422 here for the provider's "no such number", which suspends that number.
                return 429 if refusal.code == 429 else 502
        except OSError:
            return 502


class Handler(BaseHTTPRequestHandler):
    """Check the signature of a post, and pass it on once."""

    server: Adapter

    def do_POST(self) -> None:
        """Answer the notifier."""
        self.send_response(self._pass_on(self.rfile.read(int(self.headers.get("Content-Length", "0")))))
        self.end_headers()

    def _pass_on(self, body: bytes) -> int:
        name, at = self.headers.get("webhook-id", ""), self.headers.get("webhook-timestamp", "")
        signature = base64.b64encode(hmac.digest(self.server.key, f"{name}.{at}.".encode() + body, "sha256"))
        if not hmac.compare_digest(b"v1," + signature, self.headers.get("webhook-signature", "").encode()):
            return 401
        if abs(time.time() - int(at)) > TOLERANCE_SECONDS:
            return 401
        if name in self.server.sent:
            return 204
        notification = json.loads(body)
        status = self.server.send_text(notification["to"], notification["text"])
        if status == 204:
            self.server.sent.add(name)
        return status


if __name__ == "__main__":
    port, secret_file, url, key_file = sys.argv[1:]
    secret, key = Path(secret_file).read_text().strip(), Path(key_file).read_text().strip()
    Adapter(int(port), secret, url, key).serve_forever()
