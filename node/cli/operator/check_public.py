"""The checks of `coopd check --public URL`, made without a token, a proof or a proxy's header.

It follows no redirect. Besides the address that it is given, it asks only the domain of that gateway's
passkeys, as a member's browser would.
"""

import base64
import http.client
import json
import secrets
import ssl
import time
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any, Final, NamedTuple
from urllib.parse import urlsplit

from node.cli.operator.finding import Finding, fine, refuse, warn
from node.client.rpc import RpcClient
from node.common.config import is_loopback, load
from node.common.failure import Exit, Failure
from node.common.host_names import encode_host, is_within
from node.common.i18n.message import _
from node.common.i18n.shared_messages import SENTENCE
from node.gateway.pages import RELATED_ORIGINS

TIMEOUT_SECONDS: Final = 10.0
CERTIFICATE_DAYS_MIN: Final = 14
"""Certificates of Let's Encrypt are renewed 30 days before they end."""
_ORIGINS_BYTES: Final = 1 << 16


class Address(NamedTuple):
    """What is looked at."""

    is_secure: bool
    host: str
    port: int | None

    @property
    def url(self) -> str:
        """Return it as it is typed, without a path."""
        host = f"[{self.host}]" if ":" in self.host else self.host
        return f"http{'s' * self.is_secure}://{host}" + ("" if self.port is None else f":{self.port}")

    def open(self) -> http.client.HTTPConnection:
        """Return a connection that is not made yet."""
        kind = http.client.HTTPSConnection if self.is_secure else http.client.HTTPConnection
        return kind(self.host, self.port, timeout=TIMEOUT_SECONDS)


def check_public(url: str, home: Path | None) -> list[Finding]:
    """Look at a public address.

    Raises:
        Failure: it is none.
    """
    address = _parse_address(url)
    try:
        found = [*_check_encryption(address), *_check_books(address, home)]
        return [*found, *_check_metrics(address), *_check_events(address), *_check_passkeys(address)]
    except ssl.SSLCertVerificationError as failure:
        return [
            refuse(
                "tls",
                _("The certificate is not valid."),
                SENTENCE(text=failure.verify_message),
                _("renew it, or configure the proxy to send the full certificate chain"),
            )
        ]
    except (OSError, http.client.HTTPException) as failure:
        return [
            refuse(
                "address",
                _("{url} does not answer.", url=address.url),
                SENTENCE(text=getattr(failure, "strerror", None) or str(failure) or type(failure).__name__),
                _("check the host name, the proxy and the firewall"),
            )
        ]


def _parse_address(url: str) -> Address:
    try:
        parts = urlsplit(url if "://" in url else f"https://{url}")
        if parts.scheme in ("http", "https") and parts.hostname and parts.path in ("", "/"):
            return Address(parts.scheme == "https", encode_host(parts.hostname), parts.port)
    except ValueError:
        pass  # a port or a name that is none
    raise Failure(
        _("Nothing was checked: this is not a public address."),
        _("{url!r} is not of the form https://NAME.", url=url[:80]),
        _("for example: coopd check --public https://books.example.coop"),
        "cli.usage",
        Exit.USAGE,
    )


def _check_encryption(address: Address) -> Iterator[Finding]:
    if not address.is_secure:
        if is_loopback(address.host):
            yield fine(
                "tls",
                _("Not encrypted, but a local connection does not need to be."),
            )
            return
        yield refuse(
            "tls",
            _("The connection is not encrypted."),
            _("anyone on the network path can read the traffic, and phones cannot sign over it."),
            _("put a proxy with a certificate in front of the gateway: coopd proxy"),
        )
        return
    with closing(address.open()) as connection:
        connection.connect()
        assert isinstance(connection.sock, ssl.SSLSocket)
        ends = ssl.cert_time_to_seconds(str((connection.sock.getpeercert() or {})["notAfter"]))
    yield judge_certificate(int((ends - time.time()) // 86_400))


def judge_certificate(days: int) -> Finding:
    """Say what it means that a certificate is valid for so many more days."""
    if days >= CERTIFICATE_DAYS_MIN:
        return fine(
            "tls",
            _("The certificate is valid for {days} more days.", days=days),
        )
    return warn(
        "tls",
        _("The certificate expires soon."),
        _("it is valid for {days} more days.", days=days),
        _("renew it, and find out why it was not renewed automatically"),
    )


def _check_books(address: Address, home: Path | None) -> Iterator[Finding]:
    """Look whether it is this co-op's gateway, and whether a stranger reads rows of members."""
    info = _call(address, "node_getInfo")
    if isinstance(info, Failure):
        yield refuse(
            "books",
            _("This gateway is not open to the public."),
            info.why,
            _("run: coopd config set gateway_open=true gateway_names=HOST"),
        )
        return
    genesis = load(home).genesis_path
    if genesis.exists():
        from node.store.bootstrap import load_genesis

        if load_genesis(genesis).compute_hash().hex() != str(info["genesisHash"]).removeprefix("0x"):
            yield refuse(
                "books",
                _("This address serves a different chain."),
                _(
                    "it serves {network_name}, which is not this node's chain.",
                    network_name=info["networkName"],
                ),
                _("point the proxy at this node's gateway"),
            )
            return
    yield from _check_privacy(address, info)


def _check_privacy(address: Address, info: dict[str, Any]) -> Iterator[Finding]:
    rows = _call(address, "members_members", after=0)
    public = _call(address, "registry_parameters")
    decided = not isinstance(public, Failure) and any(
        row["name"] == "books_public" and int(row["value"]) for row in public["value"]
    )
    if isinstance(rows, Failure):
        yield fine(
            "books",
            _(
                "{network_name}: anonymous visitors can see totals, but no members' records.",
                network_name=info["networkName"],
            ),
        )
    elif decided:
        yield fine(
            "books",
            _("All records are public, as the members decided (books_public)."),
        )
    else:
        yield refuse(
            "books",
            _("Anonymous visitors can read every member's records."),
            _("the gateway treats this connection as trusted."),
            _(
                "make sure that no proxy adds the node's token; a development chain trusts every connection "
                "from its own machine"
            ),
        )


def _check_metrics(address: Address) -> Iterator[Finding]:
    with closing(address.open()) as connection:
        connection.request("GET", "/metrics")
        answer = connection.getresponse()
        is_open = answer.status == 200 and b"coopd_" in answer.read(1 << 20)
    if is_open:
        yield refuse(
            "metrics",
            _("Anonymous visitors can read this node's metrics."),
            _("/metrics responds without a token."),
            _("block it in the proxy, as `coopd proxy` does"),
        )
    else:
        yield fine("metrics", _("The node's metrics are not public."))


def _check_events(address: Address) -> Iterator[Finding]:
    """Look whether a WebSocket gets through: members' pages follow their payments by it."""
    key = base64.b64encode(secrets.token_bytes(16)).decode()
    headers = {"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13"}
    with closing(address.open()) as connection:
        connection.request("GET", "/ws", headers={**headers, "Sec-WebSocket-Key": key})
        status = connection.getresponse().status
    if status == http.client.SWITCHING_PROTOCOLS:
        yield fine("events", _("WebSocket connections work."))
    else:
        yield refuse(
            "events",
            _("WebSocket connections do not work."),
            _("/ws responds with status {status}.", status=status),
            _("configure the proxy to forward the Upgrade and Connection headers, as `coopd proxy` does"),
        )


def _check_passkeys(address: Address) -> Iterator[Finding]:
    """Look whether the passkeys' domain lists an address that lies outside it as a related origin."""
    setup = _call(address, "page_getSetup")
    domain = None if isinstance(setup, Failure) else setup["domain"]
    if not domain or is_within(address.host, domain) or is_loopback(address.host):
        return
    origin, url = address.url.removesuffix(":443"), f"https://{domain}{RELATED_ORIGINS}"
    failed = _("Members' passkeys do not work at this address.")
    origins = _fetch_related_origins(domain)
    if origins is None:
        yield refuse(
            "passkeys",
            failed,
            _("it is outside the co-op's domain, and {url} does not answer with a list of origins.", url=url),
            _("have one operator serve that domain: coopd proxy --serve-page-domain"),
        )
    elif origin not in origins:
        yield refuse(
            "passkeys",
            failed,
            _("it is outside the co-op's domain, and {url} does not list it.", url=url),
            _(
                "ask the board to list {origin}; if the ledger records no domain, ask the operator who "
                "serves it to add this address to page_origins",
                origin=origin,
            ),
        )
    else:
        yield fine("passkeys", _("{url} allows passkeys at this address.", url=url))


def _fetch_related_origins(domain: str) -> list[Any] | None:
    """Return the origins that a domain lists, or None if a browser would get no list from it."""
    try:
        with closing(Address(True, domain, None).open()) as connection:
            connection.request("GET", RELATED_ORIGINS)
            answer = connection.getresponse()
            is_json = answer.status == 200 and answer.headers.get_content_type() == "application/json"
            found = json.loads(answer.read(_ORIGINS_BYTES)) if is_json else None
    except (OSError, ValueError, RecursionError, http.client.HTTPException):
        return None
    origins = found.get("origins") if isinstance(found, dict) else None
    return origins if isinstance(origins, list) else None


def _call(address: Address, method: str, **params: Any) -> Any:
    """Return the result of a call, or why there is none."""
    try:
        return RpcClient(address.url, timeout=TIMEOUT_SECONDS).call(method, **params)
    except Failure as failure:
        return failure
