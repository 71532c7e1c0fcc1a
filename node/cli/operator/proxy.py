"""`coopd proxy`: the configuration of a web server in front of the gateway, for members elsewhere.

The gateway itself knows who may see what (`rpc/access.py`). A proxy must not cut quiet streams, hold events
back, or hide the name by which it was called.
"""

import re
from pathlib import Path
from typing import Final, Literal

from node.cli.operator.settings import load_recorded
from node.cli.session import session, tr
from node.common.config import CONFIG_FILE, Config, load
from node.common.failure import Exit, Failure
from node.common.host_names import encode_host, parse_host
from node.common.i18n.message import _
from node.common.web_addresses import parse_settings
from node.gateway.dispatch import TRUSTED_LIMITS
from node.gateway.pages import RELATED_ORIGINS
from node.gateway.sign_in import HOST_BYTES_MAX

_LABEL: Final = r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?"
_HOST: Final = re.compile(rf"{_LABEL}(\.{_LABEL})+", re.ASCII)

TIMEOUT_SECONDS: Final = 120
"""After so long without a byte a proxy gives up; the gateway waits for no commit and on no stream as long."""
RESTART_SECONDS: Final = 20
"""How long Caddy keeps a caller waiting for a gateway that does not answer; nginx has nothing like it."""

NGINX: Final = """\
# The books of {name}, by nginx: made by `coopd proxy nginx --name {name}`.
map $http_upgrade $coopd_connection {{
    default upgrade;
    '' '';
}}

server {{
    server_name {name};
{listen}
    # As much as the gateway takes.
    client_max_body_size {body_mib}m;

    # The numbers of the node are for its operators: see metrics_port in coopd.toml.
    location = /metrics {{
        return 404;
    }}

    location / {{
        proxy_pass http://{gateway};
        proxy_http_version 1.1;
        # Members sign in to the name that they typed.
        proxy_set_header Host $http_host;
        proxy_set_header X-Forwarded-For $remote_addr;
        proxy_set_header X-Forwarded-Proto $scheme;
        # WebSocket
        proxy_set_header Upgrade $http_upgrade;
        proxy_set_header Connection $coopd_connection;
        # Events go out as they happen; the gateway lets no stream be silent for so long.
        proxy_buffering off;
        proxy_read_timeout {timeout}s;
        proxy_send_timeout {timeout}s;
    }}
}}
"""
NGINX_PLAIN: Final = """\
    # Not encrypted until `certbot --nginx -d {name}` adds a certificate and port 443 here.
    listen 80;
    listen [::]:80;
"""
NGINX_TLS: Final = """\
    listen 443 ssl;
    listen [::]:443 ssl;
    ssl_certificate {certificate};
    ssl_certificate_key {key};
"""
NGINX_REDIRECT: Final = """
server {{
    server_name {name};
    listen 80;
    listen [::]:80;
    return 301 https://$host$request_uri;
}}
"""
NGINX_PASSKEYS: Final = """
# Browsers ask the passkeys' domain at which other origins they may sign.
server {{
    server_name {name};
{listen}
    location = {path} {{
        proxy_pass http://{gateway};
        proxy_set_header Host $host;
        proxy_set_header X-Forwarded-For $remote_addr;
    }}

    location / {{
        return 404;
    }}
}}
"""

CADDY: Final = """\
# The books of {name}, by Caddy: made by `coopd proxy caddy --name {name}`.
{name} {{
{tls}	# As much as the gateway takes.
	request_body {{
		max_size {body_mib}MiB
	}}

	# The numbers of the node are for its operators: see metrics_port in coopd.toml.
	respond /metrics 404

	# Caddy passes on the name, the client's address, WebSocket, and events as they happen.
	reverse_proxy {gateway} {{
		# While the gateway starts anew, callers wait.
		lb_try_duration {restart}s
	}}
}}
"""
CADDY_PASSKEYS: Final = """
# Browsers ask the passkeys' domain at which other origins they may sign.
{name} {{
{tls}	handle {path} {{
		reverse_proxy {gateway}
	}}
	handle {{
		respond 404
	}}
}}
"""
CADDY_TLS: Final = """\
	tls {certificate} {key}

"""


def proxy(
    server: Literal["nginx", "caddy"],
    /,
    *,
    name: str,
    certificate: Path | None = None,
    certificate_key: Path | None = None,
    serve_page_domain: bool = False,
) -> None:
    """Print a reverse proxy configuration that makes this node available to remote members.

    Args:
        server: nginx or caddy.
        name: Host name that members use to reach the node, such as books.example.coop
        certificate: File with the certificate and its chain (PEM). If omitted, certbot or Caddy obtains one.
        certificate_key: File with the certificate's private key (PEM).
        serve_page_domain: At the co-op's domain itself, also serve the list of gateways outside it. One
            operator must do so if there are any.
    """
    if (certificate is None) != (certificate_key is None):
        raise Failure(
            _("No configuration was generated."),
            _("a certificate and its key must be given together."),
            _("give both: --certificate FILE --certificate-key FILE"),
            "cli.usage",
            Exit.USAGE,
        )
    config, host = load(session.home), parse_host_name(name)
    text = render_proxy(server, config, host, certificate, certificate_key)
    if serve_page_domain:
        text += render_page_domain(server, config, host, certificate, certificate_key)
    session.terminal.note(_missing_settings(config, host))
    recorded = load_recorded(config)
    if not (recorded.domain or config.page_domain):
        advice = _(
            "The co-op has no domain, so passkeys would work at this address only. Before members activate "
            "their accounts, have the board record one: coop controls sites domain"
        )
        session.terminal.note(tr(advice))
    if host not in map(parse_host, recorded.origins):
        advice = _(
            "The web apps move to this gateway once the board lists it: coop controls sites add {host}"
        )
        session.terminal.note(tr(advice, host=host))
    session.terminal.show({"config": text}, text)


def parse_host_name(text: str) -> str:
    """Return a typed host name as browsers send it: in lower case, and names in other scripts in ASCII.

    Raises:
        Failure: it is no host name.
    """
    try:
        host = encode_host(text.strip())
    except UnicodeError:
        host = ""
    if len(host) > HOST_BYTES_MAX or not _HOST.fullmatch(host):
        raise Failure(
            _("No configuration was generated."),
            _("{text!r} is not a host name.", text=text[:80]),
            _("give only the host name, for example: --name books.example.coop"),
            "cli.usage",
            Exit.USAGE,
        )
    return host


def render_proxy(server: str, config: Config, host: str, certificate: Path | None, key: Path | None) -> str:
    """Return the configuration of nginx or Caddy in front of a gateway."""
    values = _list_values(config, host, certificate, key)
    if server == "caddy":
        return CADDY.format(**values)
    return NGINX.format(**values) + ("" if certificate is None else NGINX_REDIRECT.format(**values))


def render_page_domain(
    server: str, config: Config, host: str, certificate: Path | None, key: Path | None
) -> str:
    """Return the block that serves the related origins at the passkeys' domain, unless `host` is that domain.

    Raises:
        Failure: there is no such domain, or there are no such origins.
    """
    addresses = load_recorded(config).fall_back(*parse_settings(config))
    if not (addresses.domain and addresses.related_origins):
        raise Failure(
            _("No configuration was generated."),
            _("--serve-page-domain needs a domain, and a gateway outside it."),
            _("see what the co-op has recorded: coop controls sites"),
            "cli.usage",
            Exit.USAGE,
        )
    domain = parse_host_name(addresses.domain)
    block = CADDY_PASSKEYS if server == "caddy" else NGINX_PASSKEYS
    values = _list_values(config, domain, certificate, key)
    return "" if domain == host else block.format(path=RELATED_ORIGINS, **values)


def _list_values(config: Config, host: str, certificate: Path | None, key: Path | None) -> dict[str, object]:
    """Return what the templates fill in for one host name."""
    local = {"0.0.0.0": "127.0.0.1", "::": "[::1]"}.get(config.gateway_host, config.gateway_host)
    values = {
        "name": host,
        "gateway": f"{local}:{config.gateway_port}",
        "body_mib": TRUSTED_LIMITS.body_bytes_max >> 20,
        "timeout": TIMEOUT_SECONDS,
        "restart": RESTART_SECONDS,
        "certificate": certificate and certificate.absolute(),
        "key": key and key.absolute(),
    }
    tls, listen = ("", NGINX_PLAIN) if certificate is None else (CADDY_TLS, NGINX_TLS)
    return {**values, "tls": tls.format(**values), "listen": listen.format(**values)}


def _missing_settings(config: Config, host: str) -> str:
    """Say what the node still needs so that its gateway answers under this name."""
    missing = []
    if host not in config.gateway_names:
        names = ", ".join(f'"{name}"' for name in (*config.gateway_names, host))
        missing.append(f"  gateway_names = [{names}]")
    if not config.gateway_open:
        missing.append("  gateway_open = true")
    if not missing:
        return tr(
            "{path} allows members to connect through {host}.", path=config.home / CONFIG_FILE, host=host
        )
    return "\n".join(
        [
            tr(
                "Set the following in {path}, then restart or reload the node:",
                path=config.home / CONFIG_FILE,
            ),
            *missing,
        ]
    )
