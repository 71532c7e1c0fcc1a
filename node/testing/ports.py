"""Ports that belong to one test process, so that parallel runs do not take each other's."""

import socket
from contextlib import suppress
from functools import cache
from typing import Final

from node.common.errors import OperationError
from node.common.i18n.message import _

FIRST_PORTS: Final = range(10_000, 32_000, 1_000)
"""All are below 32,768: from there on the kernel gives ports to outgoing connections, at any moment."""


@cache
def claim_ports() -> tuple[int, socket.socket]:
    """Claim a thousand ports against all other test processes, for as long as the returned socket is open.

    Raises:
        OperationError: localnet.ports.
    """
    claim = socket.socket(socket.AF_UNIX)
    for first in FIRST_PORTS:
        with suppress(OSError):
            claim.bind(f"\0coopd-test-ports-{first}")
            return first, claim
    claim.close()
    raise OperationError(
        "localnet.ports",
        _("No cluster was created: there are no free ports."),
        _("{count} other test processes on this machine use clusters.", count=len(FIRST_PORTS)),
        _("run fewer tests in parallel"),
    )
