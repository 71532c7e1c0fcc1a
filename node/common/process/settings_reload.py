"""Reload the settings of a running node, on SIGHUP or at the request of a command.

Peers and log are taken at once. The gateway is started anew when something that it reads has changed, its
token and certificate too. All else waits for the next start of the node, and the log says so.
"""

import ssl
from collections.abc import Callable
from contextlib import suppress
from dataclasses import fields, replace
from typing import Final

from node.common.config import Config
from node.common.errors import OperationError
from node.common.i18n.message import _
from node.common.i18n.translation import as_message
from node.common.log import get_logger, set_up

LOG: Final = frozenset({"log_format", "log_level"})
TAKEN: Final = LOG | {"peers"}
"""What a node takes while it runs."""


class Settings:
    """Hold the settings in force.

    Args:
        read: the settings as a start would find them now.
        renew_gateway: starts the gateway anew; None when this process has none.
    """

    __slots__ = ("_read", "_renew_gateway", "_secrets", "config")

    def __init__(
        self, config: Config, read: Callable[[], Config], renew_gateway: Callable[[], None] | None = None
    ) -> None:
        self.config = config
        self._read = read
        self._renew_gateway = renew_gateway
        self._secrets = _read_secrets(config)

    def reload(self) -> None:
        """Read the settings again and take what can be taken.

        Raises:
            OperationError: they are invalid; this is logged, and nothing has changed.
        """
        log = get_logger("settings")
        try:
            found = self._read()
            check_certificate(found)
        except OperationError as failure:
            log.error("settings.refused", what=failure.what, why=failure.why, do=failure.do)
            raise
        changed = {f.name for f in fields(Config) if getattr(self.config, f.name) != getattr(found, f.name)}
        secrets = _read_secrets(found)
        of_gateway = {name for name in changed if is_of_gateway(name)} if self._renew_gateway else set()
        if self._renew_gateway and (of_gateway or changed & LOG or secrets != self._secrets):
            self._renew_gateway()
        taken = changed & TAKEN | of_gateway
        self.config = replace(self.config, **{name: getattr(found, name) for name in taken})
        self._secrets = secrets
        if changed & LOG:
            set_up(found.log_level, found.log_format)
        waiting = sorted(changed - taken)
        (log.warning if waiting else log.info)("settings.read", taken=sorted(taken), need_restart=waiting)


def check_certificate(config: Config) -> None:
    """Check that the gateway could serve https, if it shall.

    Raises:
        OperationError: gateway.certificate.
    """
    if not config.tls_paths:
        return
    certificate, key = config.tls_paths
    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(certificate, key, password="")
    except OSError as failure:
        raise OperationError(
            "gateway.certificate",
            _("The gateway's certificate cannot be used."),
            _(
                "{certificate} with the key {key}: {cause}.",
                certificate=certificate,
                key=key,
                cause=as_message(failure.strerror),
            ),
            _("set gateway_tls_certificate and gateway_tls_key to PEM files that have no passphrase"),
        ) from None


def is_of_gateway(name: str) -> bool:
    """Return whether the gateway reads a setting."""
    prefixes = ("gateway_", "metrics_", "page_", "chinese_", "staff_")
    return name.startswith(prefixes) and name != "gateway_with_node"


def _read_secrets(config: Config) -> list[bytes]:
    contents = []
    for path in (config.token_path, *config.tls_paths):
        with suppress(OSError):
            contents.append(path.read_bytes())
    return contents
