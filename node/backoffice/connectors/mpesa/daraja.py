"""HTTP requests to Daraja. A request that never left is told apart from one that may have arrived."""

import re
import time
from typing import Any, Final, NamedTuple

import httpx

from node.backoffice.connectors.interface import ProviderError
from node.backoffice.connectors.mpesa.messages import read_json
from node.backoffice.connectors.mpesa.settings import MpesaSettings
from node.common.i18n.message import Message, _

_TIMEOUT: Final = httpx.Timeout(30, connect=10)
_TOKEN_SECONDS: Final = 50 * 60
"""A token lasts an hour."""
_BAD_TOKEN: Final = ("401.001", "400.003.01", "404.001.03")
"""The codes of an invalid token, which differ between the APIs."""


class NoAnswer(ProviderError):
    """A request has left, and no answer has come. Whoever moves money must catch it."""


class Answer(NamedTuple):
    """An answer of Daraja. The `body` is empty if it is no JSON object."""

    status: int
    body: dict[str, Any]

    @property
    def code(self) -> str:
        """Return its code. Its texts are never shown or logged, since they can repeat a phone number."""
        names = ("errorCode", "ResponseCode", "ResponseStatus")
        code = next((str(self.body[name]) for name in names if name in self.body), "")
        return code if re.fullmatch(r"[\w.]{1,16}", code, re.ASCII) else ""

    def describe(self, request: str) -> Message:
        """Say that it is not the expected answer to a request."""
        return _(
            "Daraja answered the request {request} with HTTP {status} and the code {code}.",
            request=request,
            status=self.status,
            code=self.code or "-",
        )


class Daraja:
    """One connection to Daraja. It follows no redirect and uses no proxy of the environment."""

    def __init__(self, settings: MpesaSettings) -> None:
        self._settings = settings
        self._http = httpx.Client(
            base_url=settings.base_url,
            verify=settings.tls or False,  # Without TLS, the address is on this machine.
            timeout=_TIMEOUT,
            trust_env=False,
            limits=httpx.Limits(max_keepalive_connections=0),  # A stale one would leave a pay-out unknown.
        )
        self._token, self._token_time = "", 0.0

    def close(self) -> None:
        """Close the connection."""
        self._http.close()

    def sign_in(self) -> None:
        """Fetch a token, unless there is a valid one.

        Raises:
            ProviderError: there is none to be had.
        """
        if self._token and 0 <= time.time() - self._token_time < _TOKEN_SECONDS:
            return
        path, keys = "/oauth/v1/generate", (self._settings.consumer_key, self._settings.consumer_secret)
        try:
            answer = self._request("GET", path, params={"grant_type": "client_credentials"}, auth=keys)
        except NoAnswer as silence:
            raise ProviderError(silence.why) from None
        token = answer.body.get("access_token")
        if answer.status != httpx.codes.OK or not isinstance(token, str) or not re.fullmatch("[!-~]+", token):
            raise ProviderError(answer.describe(path) + " " + _("Check the consumer key and secret."))
        self._token, self._token_time = token, time.time()

    def post(self, path: str, body: dict[str, str]) -> Answer:
        """Make a request, and repeat it once with a new token if another program has voided the old one.

        Raises:
            NoAnswer: it may have been processed.
            ProviderError: it has not.
        """
        for __ in range(2):
            self.sign_in()
            answer = self._request(
                "POST", path, json=body, headers={"Authorization": f"Bearer {self._token}"}
            )
            if answer.status != httpx.codes.UNAUTHORIZED and answer.code not in _BAD_TOKEN:
                return answer
            self._token = ""
        raise ProviderError(answer.describe(path))

    def _request(self, method: str, path: str, **options: Any) -> Answer:
        try:
            response = self._http.request(method, path, **options)
        except (httpx.ConnectError, httpx.ConnectTimeout) as failure:
            why = str(failure) or type(failure).__name__
            raise ProviderError(_("Daraja cannot be reached: {why}.", why=why)) from None
        except httpx.HTTPError as failure:
            silence = _("Daraja did not answer the request {request}: {why}.")
            raise NoAnswer(silence(request=path, why=type(failure).__name__)) from None
        return Answer(response.status_code, read_json(response.content))
