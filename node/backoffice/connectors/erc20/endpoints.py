"""Two JSON-RPC endpoints of an Ethereum network, of which only the common answers count.

A URL often contains its provider's key, so messages call an endpoint by its number.
"""

import logging
import ssl
from collections.abc import Callable, Sequence
from typing import Annotated, Any, Final, Generic, TypeAlias, TypeVar, cast

import httpx
import msgspec

from node.backoffice.connectors.interface import ProviderError
from node.common.i18n.message import Message, _

ANSWER_SECONDS: Final = 30
RPC_ANSWER_BYTES_MAX: Final = 16 << 20

T = TypeVar("T")
Quantity: TypeAlias = Annotated[str, msgspec.Meta(pattern=r"^0x[0-9a-fA-F]{1,16}\Z")]
Word: TypeAlias = Annotated[str, msgspec.Meta(pattern=r"^0x[0-9a-fA-F]{64}\Z")]


class Unanswered(ProviderError):
    """An endpoint has given no result, which casts no doubt on what was read before."""


class Refused(Unanswered):
    """An endpoint has refused a request or answered too much, so a smaller request may succeed."""


class _Error(msgspec.Struct):
    code: int = 0


class _Answer(msgspec.Struct, Generic[T]):
    result: T | None = None
    error: _Error | None = None


class Endpoint:
    """One provider's view of the network."""

    def __init__(self, number: int, url: str, tls: ssl.SSLContext | None = None) -> None:
        logging.getLogger("httpx").setLevel(logging.WARNING)  # It would log the URL.
        self.number, self._url = number, url
        self._client = httpx.Client(timeout=ANSWER_SECONDS, verify=tls or True, trust_env=False)

    def call(self, shape: type[T], method: str, *params: Any) -> T:
        """Return the result of a method.

        Raises:
            ProviderError: there is no result of that shape.
        """
        status, body = self._post(method, params)
        try:
            answer: _Answer[T] = msgspec.json.decode(body, type=cast(Any, _Answer)[shape])
        except (msgspec.DecodeError, UnicodeError, RecursionError):
            answer = _Answer()
        gaps = {"n": self.number, "method": method}
        if answer.error is not None and status != httpx.codes.TOO_MANY_REQUESTS:
            code = answer.error.code
            raise Refused(_("Endpoint {n} has refused {method} with error {code}.", code=code, **gaps))
        if answer.result is None or status != httpx.codes.OK:
            why = _("Endpoint {n} gave no valid answer to {method} (HTTP {status}).", status=status, **gaps)
            raise Unanswered(why)
        return answer.result

    def _post(self, method: str, params: Sequence[Any]) -> tuple[int, bytes]:
        request, body = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}, bytearray()
        try:
            with self._client.stream("POST", self._url, json=request) as response:
                for chunk in response.iter_bytes():
                    body += chunk
                    if len(body) > RPC_ANSWER_BYTES_MAX:
                        raise Refused(_("The answer of endpoint {n} is too large.", n=self.number))
                return response.status_code, bytes(body)
        except httpx.HTTPError as failure:
            why = _("Endpoint {n} cannot be reached ({why}).", n=self.number, why=type(failure).__name__)
            raise Unanswered(why) from None

    def close(self) -> None:
        """Close the connection."""
        self._client.close()


def agree(endpoints: Sequence[Endpoint], subject: Message, read: Callable[[Endpoint], T]) -> T:
    """Return what is read from every endpoint alike.

    Raises:
        ProviderError: one does not answer, or they differ.
    """
    first, *others = map(read, endpoints)
    if any(other != first for other in others):
        raise ProviderError(_("The endpoints disagree about {subject}.", subject=subject))
    return first
