"""The checks of `coopd check --public URL`, made without a token, a proof or a proxy's header.

It asks the address that it is given and no other: no redirect is followed.
"""

import base64
import http.client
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
from node.common.i18n.message import Bilingual
from node.common.i18n.shared_messages import SENTENCE

TIMEOUT_SECONDS: Final = 10.0
CERTIFICATE_DAYS_MIN: Final = 14
"""Certificates of Let's Encrypt are renewed 30 days before they end."""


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
        return [*found, *_check_metrics(address), *_check_events(address)]
    except ssl.SSLCertVerificationError as failure:
        return [
            refuse(
                "tls",
                Bilingual("The certificate is not valid.", "证书无效。"),
                SENTENCE(text=failure.verify_message),
                Bilingual(
                    "renew it, or configure the proxy to send the full certificate chain",
                    "请更新证书，或让代理发送完整的证书链",
                ),
            )
        ]
    except (OSError, http.client.HTTPException) as failure:
        return [
            refuse(
                "address",
                Bilingual("{url} does not answer.", "{url} 没有应答。", url=address.url),
                SENTENCE(text=getattr(failure, "strerror", None) or str(failure) or type(failure).__name__),
                Bilingual("check the host name, the proxy and the firewall", "请检查域名、代理和防火墙"),
            )
        ]


def _parse_address(url: str) -> Address:
    try:
        parts = urlsplit(url if "://" in url else f"https://{url}")
        if parts.scheme in ("http", "https") and parts.hostname and parts.path in ("", "/"):
            return Address(parts.scheme == "https", parts.hostname, parts.port)
    except ValueError:
        pass  # a port that is none
    raise Failure(
        Bilingual("Nothing was checked: this is not a public address.", "没有检查：这不是公开网址。"),
        Bilingual(
            "{url!r} is not of the form https://NAME.", "{url!r} 不是 https://NAME 的形式。", url=url[:80]
        ),
        Bilingual(
            "for example: coopd check --public https://books.example.coop",
            "例如：coopd check --public https://books.example.coop",
        ),
        "cli.usage",
        Exit.USAGE,
    )


def _check_encryption(address: Address) -> Iterator[Finding]:
    if not address.is_secure:
        if is_loopback(address.host):
            yield fine(
                "tls",
                Bilingual(
                    "Not encrypted, but a local connection does not need to be.", "没有加密；在本机上不需要。"
                ),
            )
            return
        yield refuse(
            "tls",
            Bilingual("The connection is not encrypted.", "连接没有加密。"),
            Bilingual(
                "anyone on the network path can read the traffic, and phones cannot sign over it.",
                "途中的人可以读到内容，手机也不能在这里签名。",
            ),
            Bilingual(
                "put a proxy with a certificate in front of the gateway: coopd proxy",
                "请在前面放一个有证书的代理：coopd proxy",
            ),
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
            Bilingual(
                "The certificate is valid for {days} more days.", "证书还有 {days} 天有效。", days=days
            ),
        )
    return warn(
        "tls",
        Bilingual("The certificate expires soon.", "证书快到期了。"),
        Bilingual("it is valid for {days} more days.", "还有 {days} 天有效。", days=days),
        Bilingual(
            "renew it, and find out why it was not renewed automatically", "请更新，并查明为什么没有自动更新"
        ),
    )


def _check_books(address: Address, home: Path | None) -> Iterator[Finding]:
    """Look whether it is this co-op's gateway, and whether a stranger reads rows of members."""
    info = _call(address, "node_getInfo")
    if isinstance(info, Failure):
        yield refuse(
            "books",
            Bilingual("This gateway is not open to the public.", "外人不能使用这个网关。"),
            info.why,
            Bilingual(
                "set gateway_open = true and gateway_names in coopd.toml",
                "请在 coopd.toml 中设置 gateway_open = true 和 gateway_names",
            ),
        )
        return
    genesis = load(home).genesis_path
    if genesis.exists():
        from node.store.bootstrap import load_genesis

        if load_genesis(genesis).compute_hash().hex() != str(info["genesisHash"]).removeprefix("0x"):
            yield refuse(
                "books",
                Bilingual("This address serves a different chain.", "这个网址后面是另一本账。"),
                Bilingual(
                    "it serves {network_name}, which is not this node's chain.",
                    "它是 {network_name}，不是本节点的账本。",
                    network_name=info["networkName"],
                ),
                Bilingual("point the proxy at this node's gateway", "请让代理指向本节点的网关"),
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
            Bilingual(
                "{network_name}: anonymous visitors can see totals, but no members' records.",
                "{network_name}：外人只看到总数，看不到社员的明细。",
                network_name=info["networkName"],
            ),
        )
    elif decided:
        yield fine(
            "books",
            Bilingual(
                "All records are public, as the members decided (books_public).",
                "按社员的决定（books_public），人人可以读全部账目。",
            ),
        )
    else:
        yield refuse(
            "books",
            Bilingual("Anonymous visitors can read every member's records.", "外人可以读到全体社员的明细。"),
            Bilingual("the gateway treats this connection as trusted.", "网关把这个连接当作可信连接。"),
            Bilingual(
                "make sure that no proxy adds the node's token; a development chain trusts every connection "
                "from its own machine",
                "代理不要附加节点令牌；开发用的账本信任整台机器",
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
            Bilingual("Anonymous visitors can read this node's metrics.", "外人可以读到本节点的运行数据。"),
            Bilingual("/metrics responds without a token.", "/metrics 不要令牌也应答。"),
            Bilingual(
                "block it in the proxy, as `coopd proxy` does", "请在代理中关闭它，像 `coopd proxy` 那样"
            ),
        )
    else:
        yield fine("metrics", Bilingual("The node's metrics are not public.", "节点的运行数据不公开。"))


def _check_events(address: Address) -> Iterator[Finding]:
    """Look whether a WebSocket gets through: members' pages follow their payments by it."""
    key = base64.b64encode(secrets.token_bytes(16)).decode()
    headers = {"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13"}
    with closing(address.open()) as connection:
        connection.request("GET", "/ws", headers={**headers, "Sec-WebSocket-Key": key})
        status = connection.getresponse().status
    if status == http.client.SWITCHING_PROTOCOLS:
        yield fine("events", Bilingual("WebSocket connections work.", "WebSocket 可以通过。"))
    else:
        yield refuse(
            "events",
            Bilingual("WebSocket connections do not work.", "WebSocket 不能通过。"),
            Bilingual("/ws responds with status {status}.", "/ws 的应答状态为 {status}。", status=status),
            Bilingual(
                "configure the proxy to forward the Upgrade and Connection headers, as `coopd proxy` does",
                "请让代理转发 Upgrade 和 Connection，像 `coopd proxy` 那样",
            ),
        )


def _call(address: Address, method: str, **params: Any) -> Any:
    """Return the result of a call, or why there is none."""
    try:
        return RpcClient(address.url, timeout=TIMEOUT_SECONDS).call(method, **params)
    except Failure as failure:
        return failure
