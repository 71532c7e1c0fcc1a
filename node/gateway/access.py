"""Access control: decide from a request's head, without its body, whether it may call the gateway.

Rules:
    1. The Host must be a name of this gateway: a page that was made to resolve to this address is refused.
    2. An Origin, when there is one, must be this gateway's own, or be listed by the operator or on the
       ledger.
    3. The token alone makes a caller trusted. Where a connection comes from never does: behind a proxy that
       adds no header, strangers look like programs of this machine. Only a chain of development, whose keys
       are public, trusts its machine.
    4. Who shows no token is anonymous, with smaller limits, or a member with a proof (`sign_in.py`; whether
       it holds is not judged here). What either may read is in `permissions/`. Who is seen to come
       from elsewhere needs the token, unless the operator has opened the gateway. 5. What changes anything is
       a POST of JSON; nothing has an effect by GET.

*Source*: docs/internals/network-and-storage.md#gateway.
"""

import hmac
from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import Enum
from functools import lru_cache
from ipaddress import IPv4Network, IPv6Address, IPv6Network, ip_address
from typing import Final, TypeAlias

from node.common.config import is_loopback
from node.common.i18n.message import Message, _
from node.common.proof_forms import ASSUMED_FORMS
from node.gateway.sign_in import SCHEME, Proof

LOCAL_NAMES: Final = frozenset({"localhost", "127.0.0.1", "[::1]"})
_PROXY_HEADERS: Final = ("forwarded", "x-forwarded-for", "x-real-ip")
_is_loopback: Final = lru_cache(1_024)(is_loopback)
JSON_TYPES: Final = ("application/json", "application/json-rpc", "application/jsonrequest")
"""A browser sends none of them to another origin without asking it first."""

Networks: TypeAlias = tuple[IPv4Network | IPv6Network, ...]


class Trust(Enum):
    """How far a caller is trusted."""

    TRUSTED = "trusted"
    MEMBER = "member"
    ANONYMOUS = "anonymous"


@dataclass(frozen=True, slots=True)
class Caller:
    """Who calls.

    Args:
        proof: of a member, made for this gateway; its time and its key are looked at in each call.
        is_by_office: the caller's office has opened this call, so its answer is not cut down to his own part.
    """

    trust: Trust
    proof: Proof | None = None
    is_by_office: bool = False
    members_shown: set[int] | None = field(default=None, compare=False)
    """While an auditor reads by an engagement: whose rows the method has shown, for the access log."""
    proof_forms: frozenset[str] = ASSUMED_FORMS
    """The forms of state proofs that the caller can verify."""


@dataclass(frozen=True, slots=True)
class Denied:
    """Refuse a request: HTTP status, why, and what the caller or the operator can do."""

    status: int
    why: Message
    do: Message


OTHER_NAME: Final = Denied(
    403,
    _("this gateway does not accept that host name"),
    _("its operator can add it to gateway_names in coopd.toml"),
)
_OTHER_ORIGIN: Final = Denied(
    403,
    _("this origin may not call the gateway"),
    _("its operator can add it to gateway_origins in coopd.toml"),
)
_NO_JSON: Final = Denied(
    415,
    _("the content type must be application/json"),
    _("send the header Content-Type: application/json"),
)
_NOT_OPEN: Final = Denied(
    401,
    _("this gateway is not open to remote callers"),
    _(
        "send the node's token (gateway.token in its data directory) as Authorization: Bearer TOKEN, or ask "
        "its operator to set gateway_open = true"
    ),
)
_WRONG_TOKEN: Final = Denied(
    401,
    _("the token is wrong"),
    _(
        "send the contents of gateway.token in the node's data directory; a new token takes effect once the "
        "node has reloaded"
    ),
)
METRICS_CLOSED: Final = Denied(
    401,
    _("the node's metrics are not public"),
    _(
        "configure Prometheus to send the node's token, or set metrics_port in coopd.toml and scrape "
        "127.0.0.1 on that port"
    ),
)


@dataclass(frozen=True, slots=True)
class AccessPolicy:
    """Who may call the gateway, as the operator has set it.

    Args:
        names: host names of the gateway, in lower case, without port.
        origins: further web origins that may call.
        token: None when there is none; then nobody can show it.
        is_open: whether callers without a token may come from elsewhere.
        trusts_machine: whether programs of this machine need no token: on chains of development alone.
        proxies: where proxies are that may say where a caller is, besides this machine. They gain no trust.
        requires_proof_forms: whether a caller that names no proof forms gets plain proofs only.
    """

    names: frozenset[str]
    origins: frozenset[str]
    token: str | None
    is_open: bool = False
    trusts_machine: bool = False
    proxies: Networks = ()
    requires_proof_forms: bool = False


def judge(
    policy: AccessPolicy,
    headers: Mapping[str, str],
    shown: str | None,
    client_host: str,
    *,
    needs_json: bool = False,
) -> Trust | Denied:
    """Judge a request by its head.

    Args:
        headers: names in lower case.
        shown: token or proof, in the form of the header Authorization.
        client_host: address of the other end of the connection.
        needs_json: whether it must be a body of application/json.
    """
    host = headers.get("host", "")
    if name_of(host) not in policy.names:
        return OTHER_NAME
    origin = headers.get("origin")
    if origin is not None and not _is_own_origin(origin, host, policy):
        return _OTHER_ORIGIN
    if needs_json and headers.get("content-type", "").partition(";")[0].strip().lower() not in JSON_TYPES:
        return _NO_JSON
    is_near = _is_loopback(client_host) and not any(name in headers for name in _PROXY_HEADERS)
    if shown is None:
        if is_near and policy.trusts_machine:
            return Trust.TRUSTED
        return Trust.ANONYMOUS if is_near or policy.is_open else _NOT_OPEN
    scheme, _, token = shown.partition(" ")
    if scheme.lower() == SCHEME:
        # Also on the node's own machine: who signs in asks to be seen as that member.
        return Trust.MEMBER if is_near or policy.is_open else _NOT_OPEN
    wanted = policy.token
    if wanted and scheme.lower() == "bearer" and hmac.compare_digest(token.encode(), wanted.encode()):
        return Trust.TRUSTED
    return _WRONG_TOKEN


def find_address(headers: Mapping[str, str], client_host: str, proxies: Networks = ()) -> str:
    """Return where a caller is, for sharing the gateway fairly and never for trust.

    A proxy on this machine or in `proxies` is believed in the last address that it names: the caller wrote
    those before.
    """
    told = headers.get("x-forwarded-for") or headers.get("x-real-ip")
    if told and (_is_loopback(client_host) or _is_among(client_host, proxies)):
        return _parse_network(told.rpartition(",")[2].strip()[:64]) or client_host
    return _parse_network(client_host) or client_host


@lru_cache(1_024)
def _is_among(host: str, networks: Networks) -> bool:
    try:
        address = ip_address(host)
    except ValueError:
        return False
    if isinstance(address, IPv6Address):
        address = address.ipv4_mapped or address
    return any(address in network for network in networks)


@lru_cache(1_024)
def _parse_network(text: str) -> str | None:
    """Return an address; of IPv6 the first 64 bits, since one household has all the rest."""
    try:
        address = ip_address(text)
    except ValueError:
        return None
    if isinstance(address, IPv6Address):
        return str(address.ipv4_mapped or IPv6Address(int(address) >> 64 << 64))
    return text


def name_of(host: str) -> str:
    """Return a Host header without its port, in lower case; a name with a final dot is another name."""
    host = host.lower()
    if host.startswith("["):
        name, bracket, port = host.partition("]")
        return name + bracket if port == "" or (port[:1] == ":" and port[1:].isdigit()) else ""
    name, _, port = host.partition(":")
    return name if port == "" or port.isdigit() else ""


def _is_own_origin(origin: str, host: str, policy: AccessPolicy) -> bool:
    if origin in policy.origins:
        return True
    scheme, separator, rest = origin.partition("://")
    return bool(separator) and scheme in ("http", "https") and rest.lower() == host.lower()
