"""JSON-RPC over HTTP for the client: one connection, the standard library, nothing else to load.

Answers are believed in form only: what they say about money is proved elsewhere (`verify/`).
"""

import http.client
import itertools
import re
import select
import socket
from collections.abc import Callable
from typing import Any, Final, NamedTuple
from urllib.parse import urlsplit

import msgspec

from node.common.failure import Exit, Failure, failure_of_rpc, mark_unknown, slug_of
from node.common.host_names import encode_host
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import SENTENCE_ABOUT
from node.common.proof_forms import KNOWN_FORMS, PROOF_FORMS_HEADER

ANSWER_BYTES_MAX: Final = 64 * 1024 * 1024
INTERNAL: Final = "rpc.internal"
NOT_YOURS: Final = "rpc.not_yours"
WRONG_KEY: Final = "signin.wrong_key"
EXPIRED: Final = "signin.expired"
FIND_KEY: Final = "member_findKey"
"""Its refusal is of the key that it was asked about, not of the caller's."""

ASK_ANOTHER: Final = frozenset(
    {
        *("rpc.unreachable", "rpc.unusable", "rpc.rate"),
        *("node.not_ready", "node.unreachable", "node.timeout", "tx.history_missing"),
    }
)
"""Failures after which another gateway may do what this one did not."""
_AFTER_RELAYING: Final = (INTERNAL, "tx.fault")
"""Earlier releases answer these with `not_applied`, even if the node has passed the transaction on."""

CONNECT_SECONDS: Final = 10.0
"""From the first packet to a connection."""


class _Address(NamedTuple):
    """Where a gateway is.

    Args:
        host: as it stands in the header Host: a name in another script is written in ASCII.
    """

    is_secure: bool
    host: str
    port: int | None
    path: str


class RpcClient:
    """Call the methods of one gateway.

    Args:
        url: such as http://127.0.0.1:9500; `/rpc` is added when no path is given.
        sign_in: gives a proof for the host that it is told; asked when the gateway shows records only
            to their member, and again when the proof has expired.

    Attributes:
        timeout: seconds that an answer may take; read when the connection is made.
        find_spare: returns a client of another gateway when this one fails, None when there is none left. It
            gets the same call, and all later ones.
        sign_in_again: gives the proof of another key when the account has the first no longer, or None.
        when_silent: what people are told to do when it does not answer.
    """

    when_silent = _("check that it is running (coopd status), or connect to another one: coop connect URL")

    def __init__(
        self,
        url: str,
        token: str | None = None,
        language: str = "en",
        timeout: float = 35.0,
        sign_in: Callable[[str], str] | None = None,
    ) -> None:
        address = _parse_address(url)
        kind = http.client.HTTPSConnection if address.is_secure else http.client.HTTPConnection
        self.url = url
        self.find_spare: Callable[[], RpcClient | None] = lambda: None
        self.sign_in_again: Callable[[str], str | None] = lambda host: None
        self._spare: RpcClient | None = None
        self.timeout = timeout
        self._connection = kind(address.host, address.port, timeout=min(timeout, CONNECT_SECONDS))
        self._path = address.path if address.path not in ("", "/") else "/rpc"
        self.language = language
        # As the gateway reads it from the header Host: an IPv6 address stands in brackets.
        self._host = f"[{address.host}]" if ":" in address.host else address.host
        self._sign_in = sign_in
        self._is_signed_in = False
        self._ids = itertools.count(1)
        self._headers = {
            "Content-Type": "application/json",
            "Accept-Language": language,
            PROOF_FORMS_HEADER: ", ".join(KNOWN_FORMS),
        }
        if token:
            self._headers["Authorization"] = f"Bearer {token}"

    def call(self, method: str, **params: Any) -> Any:
        """Call a method and return its result.

        Raises:
            Failure: the node refused, did not answer, or answered with something else than JSON-RPC.
        """
        if self._spare is not None:
            return self._call_spare(self._spare, method, params)
        try:
            return self._call(method, params)
        except Failure as failure:
            self._spare = self.find_spare() if slug_of(failure) in ASK_ANOTHER else None
            if self._spare is None:
                raise
            may_have_taken = (failure.if_first or failure).is_applied_unknown
        try:
            return self._call_spare(self._spare, method, params)
        except Failure as failure:
            if may_have_taken and not failure.is_final:
                mark_unknown(failure)
            raise

    def _call_spare(self, spare: "RpcClient", method: str, params: dict[str, Any]) -> Any:
        try:
            return spare.call(method, **params)
        except Failure as failure:
            if slug_of(failure) in ASK_ANOTHER:  # All have failed, so the next call starts with this one.
                spare.close()
                self._spare = None
            raise

    def switch_gateway(self) -> bool:
        """Send later calls to the next gateway; returns False if they start again with the first one."""
        if self._spare is None:
            self._spare = self.find_spare()
        elif not self._spare.switch_gateway():
            self._spare.close()
            self._spare = None
        return self._spare is not None

    @property
    def is_signed_in(self) -> bool:
        """Return whether the gateway in use is shown a member's proof."""
        return self._is_signed_in if self._spare is None else self._spare.is_signed_in

    @property
    def url_in_use(self) -> str:
        """Return the address of the gateway that has answered the last call."""
        return self.url if self._spare is None else self._spare.url_in_use

    def sign_in(self) -> None:
        """Show a proof from now on, if there is one to be had, without waiting for a refusal."""
        if self._sign_in is not None and not self._is_signed_in:
            self._is_signed_in = True
            self._headers["Authorization"] = f"Member {self._sign_in(self._host)}"

    def _call(self, method: str, params: dict[str, Any]) -> Any:
        body = msgspec.json.encode(
            {"jsonrpc": "2.0", "method": method, "params": params, "id": next(self._ids)}
        )
        sends = "submit" in method
        answer = self._post(body, sends=sends)
        if self._sign_in is not None and _slug_of(answer) == (EXPIRED if self._is_signed_in else NOT_YOURS):
            self._is_signed_in = False
            self.sign_in()
            answer = self._post(body, sends=sends)
        while (
            _slug_of(answer) == WRONG_KEY and method != FIND_KEY and (proof := self.sign_in_again(self._host))
        ):
            self._headers["Authorization"] = f"Member {proof}"
            answer = self._post(body, sends=sends)
        if isinstance(answer, dict) and isinstance(answer.get("error"), dict):
            failure = failure_of_rpc(answer["error"], self.language)
            if sends and slug_of(failure) in _AFTER_RELAYING and not failure.is_applied_unknown:
                mark_unknown(failure)
            raise failure
        if not isinstance(answer, dict) or "result" not in answer:
            raise self._unusable(_("its answer is not JSON-RPC"), sends)
        return answer["result"]

    def get(self, path: str) -> bytes:
        """Return what this gateway serves at a path, whatever the status.

        Raises:
            Failure: it does not answer.
        """
        return self._request("GET", path, None, sends=False)[1]

    def close(self) -> None:
        """Close the connection."""
        self._connection.close()
        if self._spare is not None:
            self._spare.close()

    def _connect(self) -> None:
        """Connect, which must be quick; the answer may take longer."""
        self._connection.close()
        self._connection.connect()
        self._connection.sock.settimeout(self.timeout)

    def _request(self, method: str, path: str, body: bytes | None, *, sends: bool) -> tuple[int, bytes]:
        try:
            if self._connection.sock is None or _has_ended(self._connection.sock):
                self._connect()
            self._connection.request(method, path, body, self._headers)
            response = self._connection.getresponse()
            data = response.read(ANSWER_BYTES_MAX + 1)
        except (OSError, http.client.HTTPException) as failure:
            self._connection.close()
            refused = isinstance(failure, ConnectionRefusedError | socket.gaierror)
            raise Failure(
                _("The node does not answer."),
                SENTENCE_ABOUT(subject=self.url, text=str(failure) or type(failure).__name__),
                self.when_silent,
                "rpc.unreachable",
                Exit.UNKNOWN if sends and not refused else Exit.UNREACHABLE,
                is_applied_unknown=sends and not refused,
            ) from None
        if len(data) > ANSWER_BYTES_MAX:
            self._connection.close()  # what is left of the answer would stand before the next one
            raise self._unusable(
                _("its answer exceeds the limit of {most:,} bytes", most=ANSWER_BYTES_MAX),
                sends,
            )
        return response.status, data

    def _post(self, body: bytes, *, sends: bool) -> Any:
        status, data = self._request("POST", self._path, body, sends=sends)
        try:
            return msgspec.json.decode(data)
        except (msgspec.DecodeError, UnicodeDecodeError):
            raise self._unusable(_("HTTP {status}, and no JSON", status=status), sends) from None

    def _unusable(self, why: Message, sends: bool) -> Failure:
        """A proxy that answers with a page of its own may have passed the transaction on."""
        return Failure(
            _("The node's response cannot be used."),
            SENTENCE_ABOUT(subject=self.url, text=why),
            _("check that the address is that of a coopd gateway"),
            "rpc.unusable",
            Exit.UNKNOWN if sends else Exit.UNREACHABLE,
            is_applied_unknown=sends,
        )


def _has_ended(idle: socket.socket) -> bool:
    """Return whether the other side has closed a connection, as gateways do while a member thinks."""
    poll = select.poll()
    poll.register(idle, select.POLLIN)
    return bool(poll.poll(0))


def _slug_of(answer: Any) -> str | None:
    """Return the slug of a refusal, None for every other answer."""
    match answer:
        case {"error": {"data": {"slug": str(slug)}}}:
            return slug
    return None


def _parse_address(url: str) -> _Address:
    """Read what somebody typed as the address of a gateway.

    Raises:
        Failure: it is none.
    """
    try:
        parts = urlsplit(url if "://" in url else f"http://{url}")
        host = encode_host(parts.hostname or "")
        is_plain = re.fullmatch("[!-~]*", host + parts.path)  # Nothing else may stand in a request.
        if host and is_plain and parts.scheme in ("http", "https"):
            return _Address(parts.scheme == "https", host, parts.port, parts.path)
    except ValueError:
        pass  # a port or a name that cannot be
    raise Failure(
        _("The address of the node is not usable."),
        _("{url!r} is not http://host:port.", url=url[:80]),
        _("for example: coop connect http://127.0.0.1:9500"),
        "cli.bad_url",
        Exit.USAGE,
    )
