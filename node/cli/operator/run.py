"""`coopd run` and `coopd gateway`: the commands that become a node's two processes.

Each process imports its own code only after the fork, inside the function that runs it.
"""

from functools import partial
from typing import Annotated

from cyclopts import Parameter

from node.cli.session import session
from node.common.config import Config, load
from node.common.log import set_up
from node.common.progress import reporting
from node.daemon.gateway_supervisor import GatewayChild, end_with_node, fork_gateway, start_gateway


def run(
    *,
    gateway: bool | None = None,
    listen_host: str | None = None,
    listen_port: int | None = None,
    gateway_port: int | None = None,
    log_level: str | None = None,
) -> None:
    """Run the node and its gateway in the foreground.

    Args:
        gateway: Whether to start the gateway too.
        listen_host: Address at which other nodes reach this one.
        listen_port: Port on which other nodes reach this one.
        gateway_port: JSON-RPC port.
        log_level: debug, info, warning or error.
    """
    flags = {
        "listen_host": listen_host,
        "listen_port": listen_port,
        "gateway_port": gateway_port,
        "log_level": log_level,
        "gateway_with_node": gateway,
    }
    config = load(session.home, flags)
    set_up(config.log_level, config.log_format)
    # Forked before this process loads libp2p or has threads.
    child = None
    if config.gateway_with_node:
        serve = partial(_serve, config)
        child = GatewayChild(partial(fork_gateway, serve), partial(start_gateway, config.home, flags))
    try:
        import trio

        from node.common.process.settings_reload import Settings
        from node.daemon.app import run_node

        renew, beside = (None, None) if child is None else (child.renew, child.keep)
        settings = Settings(config, partial(load, session.home, flags), renew)
        with reporting(None):  # Standard error is the log.
            trio.run(partial(run_node, config, beside=beside, settings=settings))
    finally:
        if child is not None:
            child.end()


def gateway(*, lifeline: Annotated[int | None, Parameter(show=False)] = None) -> None:
    """Run only the gateway (JSON-RPC, WebSocket, /metrics), alongside a running node.

    Args:
        lifeline: Pipe of the node that started it, and with which it ends.
    """
    if lifeline is not None:
        end_with_node(lifeline)
    _serve(load(session.home))


def _serve(config: Config) -> None:
    """Load the gateway in its own process: the node neither waits for it nor keeps it in memory."""
    from node.gateway.app import run_gateway

    with reporting(None):
        run_gateway(config)
