"""Requests that wait in a gateway's memory for its notifier, and the answers that wait for members."""

from dataclasses import dataclass, field
from typing import Final

from node.common.rpc_errors import RpcFailure
from node.wallet.subscription import Request
from protocol.types import Address

REQUESTS_MAX: Final = 200
"""Requests that wait for the notifier; each account has one at a time."""
CLICKS_MAX: Final = 1_000
"""Clicks on links in mails that wait for the notifier."""
REQUEST_SECONDS: Final = 300
"""For so long a request holds and an answer is kept, and so long a notifier may be silent."""


@dataclass(slots=True)
class Relay:
    """The notifier that was here last, and what waits; times are Unix seconds."""

    key: bytes = b""
    channels: list[str] = field(default_factory=list)
    seen_at: float = 0
    requests: dict[Address, Request] = field(default_factory=dict)
    answers: dict[Address, tuple[Request, bytes]] = field(default_factory=dict)
    link_key: bytes = b""
    clicks: list[str] = field(default_factory=list)
    click_answers: dict[str, bool] = field(default_factory=dict)

    def check_notifier(self, now: float) -> None:
        """Check that a notifier runs.

        Raises:
            RpcFailure: notify.no_notifier.
        """
        if now - self.seen_at > REQUEST_SECONDS:
            raise RpcFailure("notify.no_notifier")

    def add(self, request: Request) -> None:
        """Take a request in the place of an earlier one of its signer.

        Raises:
            RpcFailure: notify.busy.
        """
        earlier = self.requests.get(request.signer)
        if earlier is None and len(self.requests) >= REQUESTS_MAX:
            raise RpcFailure("notify.busy", limit=REQUESTS_MAX)
        if earlier is None or earlier.time_ms <= request.time_ms:
            self.requests[request.signer] = request

    def settle(self, answers: dict[bytes, bytes], now: float) -> None:
        """Take answers by the digests of their requests, and forget what is too old."""
        oldest_ms = (now - REQUEST_SECONDS) * 1_000
        for signer, request in list(self.requests.items()):
            answer = answers.get(request.compute_digest())
            if answer is not None:
                self.answers[signer] = request, answer
            if answer is not None or request.time_ms < oldest_ms or request.notifier != self.key:
                del self.requests[signer]
        self.answers = {signer: one for signer, one in self.answers.items() if one[0].time_ms >= oldest_ms}

    def add_click(self, token: str) -> None:
        """Take a click on a link in a mail.

        Raises:
            RpcFailure: notify.busy.
        """
        if token not in self.clicks:
            if len(self.clicks) >= CLICKS_MAX:
                raise RpcFailure("notify.busy", limit=CLICKS_MAX)
            self.clicks.append(token)

    def settle_clicks(self, answers: dict[str, bool]) -> None:
        """Take whether each link was still valid, and keep the latest answers."""
        self.clicks = [token for token in self.clicks if token not in answers]
        self.click_answers = dict(list((self.click_answers | answers).items())[-CLICKS_MAX:])

    def find_answer(self, signer: Address, digest: bytes) -> bytes | None:
        """Return the answer to a request, once it is here."""
        request, answer = self.answers.get(signer, (None, None))
        return answer if request is not None and request.compute_digest() == digest else None
