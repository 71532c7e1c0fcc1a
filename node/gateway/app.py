"""The gateway process: opens the store read-only, connects to the daemon, serves HTTP until it is stopped.

The composition root of `rpc/`. It may die and start again at any time without harm to the node.
"""

import asyncio
import os
import resource
import stat
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from ipaddress import ip_network
from pathlib import Path
from typing import Any, Final

import uvicorn
import uvloop

from node.common.config import Config, is_loopback, read_token
from node.common.errors import OperationError
from node.common.host_names import parse_origin
from node.common.i18n.message import _
from node.common.i18n.shared_messages import SENTENCE_ABOUT
from node.common.i18n.translation import as_message
from node.common.i18n.vocabulary import choose_vocabulary
from node.common.log import get_logger, set_up
from node.common.plugins.loading import install_plugins
from node.common.process.garbage_collection import calm_collector
from node.common.process.settings_reload import check_certificate
from node.common.web_addresses import parse_settings
from node.gateway.access import LOCAL_NAMES, AccessPolicy, name_of
from node.gateway.daemon_client import DaemonClient
from node.gateway.dispatch import TRUSTED_LIMITS
from node.gateway.http_protocol import CONNECTIONS_MAX, BoundedHttp, BoundedSocket
from node.gateway.methods.table import build_methods
from node.gateway.metrics_page import Exposition
from node.gateway.page_files import Site
from node.gateway.server import KEEP_ALIVE_SECONDS, Web
from node.gateway.service import BlockNotifier, Service, facts_of
from node.gateway.subscriptions import QUIET_SECONDS
from node.store.store import Store
from protocol.builtins import REGISTRY

STORE_WAIT_SECONDS: Final = 120
SOCKET_BYTES_MAX: Final = TRUSTED_LIMITS.body_bytes_max
"""Of one text on a WebSocket. Callers without the token may send less, which the dispatcher looks after."""


def run_gateway(config: Config, restart_file: Path | None = None) -> None:
    """Serve until SIGTERM or SIGINT.

    Args:
        restart_file: a restart for directors to sign in their browsers.

    Raises:
        OperationError: gateway.no_token, store.*.
    """
    set_up(config.log_level, config.log_format)
    policy = load_access_policy(config)
    allow_open_files()
    install_plugins(config.plugins)
    store = wait_for_store(config)
    try:
        with asyncio.Runner(loop_factory=uvloop.new_event_loop) as runner:
            trusts = store.genesis().is_dev and not config.gateway_require_credentials
            runner.run(_serve(config, replace(policy, trusts_machine=trusts), store, restart_file))
    finally:
        store.close()


def allow_open_files() -> None:
    """Make room for all connections, and those about to push them out: a shell allows 1,024 files."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    wanted = min(hard, 3 * CONNECTIONS_MAX)
    if soft < wanted:
        resource.setrlimit(resource.RLIMIT_NOFILE, (wanted, hard))


def load_access_policy(config: Config) -> AccessPolicy:
    """Return who may call, from the settings and the token file.

    Raises:
        OperationError: gateway.no_token: it would be open to the network without one; gateway.certificate.
    """
    check_certificate(config)
    token = _read_token(config.token_path)
    if not is_loopback(config.gateway_host) and token is None:
        raise OperationError(
            "gateway.no_token",
            _("The gateway did not start: it would be open to the network without a token."),
            _(
                "gateway_host is {gateway_host}, and {token_path} is missing.",
                gateway_host=config.gateway_host,
                token_path=config.token_path,
            ),
            _("create one with: coopd keys token, or set gateway_host to 127.0.0.1"),
        )
    origins = [parse_origin(text) for text in config.gateway_origins]
    names = {parse_origin(text).partition("://")[2] for text in config.gateway_names}
    names = {name_of(name) for name in names} | LOCAL_NAMES | {config.gateway_host.lower()}
    proxies = tuple(map(ip_network, config.gateway_proxies))
    return AccessPolicy(
        frozenset(names),
        frozenset(origins),
        token,
        config.gateway_open,
        proxies=proxies,
        requires_proof_forms=config.gateway_require_proof_forms,
    )


def wait_for_store(config: Config) -> Store:
    """Open the store read-only; a node that starts beside this process founds or converts it first.

    Raises:
        OperationError: as `Store.open`, `store.missing` and `store.older` after `STORE_WAIT_SECONDS`.
    """
    deadline = time.monotonic() + STORE_WAIT_SECONDS
    while True:
        try:
            return Store.open(config.store_path, readonly=True, limit_bytes=config.database_limit_bytes)
        except OperationError as failure:
            if failure.slug not in ("store.missing", "store.older") or time.monotonic() > deadline:
                raise
        time.sleep(0.05)


async def _serve(config: Config, policy: AccessPolicy, store: Store, restart_file: Path | None) -> None:
    log = get_logger("gateway")
    choose_vocabulary(config.chinese_words)
    block_notifier = BlockNotifier()
    daemon = DaemonClient(
        config.socket_path, lambda height: service.on_committed(height), lambda ids: service.on_faulted(ids)
    )
    service = Service(
        store,
        facts_of(store.genesis(), REGISTRY),
        daemon,
        block_notifier,
        _read_site(config),
        config.lists_path,
        home=config.home,
        listen_port=config.listen_port,
    )
    service.restart_file = restart_file

    def on_bug(method: str, bug: BaseException) -> None:
        log.error("method_failed", method=method, exc_info=bug)

    web = Web(service, build_methods(REGISTRY), policy, Exposition(), on_bug)
    server = uvicorn.Server(configure_server(web.app(), config.gateway_host, config.gateway_port))
    beside = [asyncio.create_task(daemon.run())]
    beside.append(asyncio.create_task(service.directory.run(lambda: block_notifier.bell().wait())))
    if config.metrics_port:
        metrics = configure_server(web.metrics_app(), "127.0.0.1", config.metrics_port)
        beside.append(asyncio.create_task(_SecondServer(metrics).serve()))
    if config.tls_paths:
        secure = configure_server(web.app(), config.gateway_tls_host, config.gateway_tls_port)
        secure.ssl_certfile, secure.ssl_keyfile = config.tls_paths
        beside.append(asyncio.create_task(_SecondServer(secure).serve()))
    log.info(
        "gateway_started",
        host=config.gateway_host,
        port=config.gateway_port,
        metrics_port=config.metrics_port,
        page=f"http://localhost:{config.gateway_port}/" if config.gateway_page else None,
        # What programs of this machine need, unless the chain is one of development.
        token_file=None if policy.trusts_machine else str(config.token_path),
        pid=os.getpid(),
    )
    calm_collector()
    try:
        await server.serve()
    finally:
        for task in beside:
            task.cancel()
        service.report_worker.close()
    log.info("gateway_stopped")


def _read_site(config: Config) -> Site:
    domain, origins = parse_settings(config)
    return Site(
        config.gateway_page,
        config.page_name,
        config.operator,
        domain,
        origins,
        config.chinese_words,
        config.staff_browser_keys,
    )


class _SecondServer(uvicorn.Server):
    """Serve on a second port, and leave the signals to the first server."""

    @contextmanager
    def capture_signals(self) -> Iterator[None]:
        yield


def configure_server(app: Any, host: str, port: int, http: type[BoundedHttp] = BoundedHttp) -> uvicorn.Config:
    """Return how an application is served: with bounded heads, bodies of sockets and waits."""
    return uvicorn.Config(
        app,
        host=host,
        port=port,
        http=http,
        ws=BoundedSocket,
        ws_per_message_deflate=False,  # a few KiB would unpack to megabytes before anybody counts them
        ws_max_size=SOCKET_BYTES_MAX,
        ws_ping_interval=QUIET_SECONDS,
        lifespan="off",
        log_config=None,
        access_log=False,
        server_header=False,
        proxy_headers=False,
        timeout_keep_alive=KEEP_ALIVE_SECONDS,
        timeout_graceful_shutdown=2,
        backlog=CONNECTIONS_MAX,
    )


def _read_token(path: Path) -> str | None:
    try:
        mode, token = stat.S_IMODE(path.stat().st_mode), read_token(path)
    except FileNotFoundError:
        return None
    except OSError as failure:
        raise OperationError(
            "gateway.no_token",
            _("The gateway did not start: its token cannot be read."),
            SENTENCE_ABOUT(subject=path, text=as_message(failure.strerror)),
            _("check the owner and mode of {path}", path=path),
        ) from failure
    if mode & 0o077:
        raise OperationError(
            "gateway.token_mode",
            _("The gateway did not start: other users of this machine can read its token."),
            _("{path} has mode {mode:o}.", path=path, mode=mode),
            _("chmod 600 {path}, or create a new token: coopd keys token", path=path),
        )
    return token
