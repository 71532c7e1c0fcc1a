"""`coopd config`: the settings of a node."""

import os
from collections.abc import Mapping
from contextlib import closing
from dataclasses import asdict
from pathlib import Path
from typing import TYPE_CHECKING, Any

from cyclopts import App

from node.cli.session import session, tr
from node.common.config import (
    CONFIG_FILE,
    ENVIRONMENT_PREFIX,
    Config,
    find_home,
    load,
    merge,
    parse_value,
    render,
)
from node.common.config_editor import edit_settings
from node.common.errors import OperationError
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.translation import detail_of
from node.common.ipc.messages import Admin
from node.common.ipc.request import send_request
from node.common.process.settings_reload import TAKEN, is_of_gateway
from protocol.errors import Rejected

if TYPE_CHECKING:
    from node.common.web_addresses import WebAddresses

config_app = App(name="config", help="Show or change this node's settings.")


@config_app.command(name="show")
def config_show() -> None:
    """Show the effective settings, and which of them come from environment variables."""
    config = load(session.home)
    session.terminal.show(_to_json(config), render(config, os.environ))


@config_app.command(name="default")
def config_default() -> None:
    """Show all settings with their defaults and descriptions."""
    session.terminal.show(_to_json(Config(Path())), render(Config(Path())))


@config_app.command(name="set")
def config_set(setting: str, /, *others: str) -> None:
    """Change settings in coopd.toml, keeping its comments, and reload the node if it is running.

    Args:
        setting: KEY=VALUE, such as gateway_open=true. Separate the items of a list with commas.
        others: More settings, which change together with the first.
    """
    home, changes = find_node_home(), {}
    for text in (setting, *others):
        name, equals, value = text.partition("=")
        if not equals or name in changes or value.startswith("["):
            raise Failure(
                _("No setting was changed."),
                _(
                    "{text!r} is not a single KEY=VALUE; each key is given once, and a list has no brackets.",
                    text=text,
                ),
                _("for example: coopd config set gateway_open=true gateway_names=a.example,b.example"),
                "cli.usage",
                Exit.USAGE,
            )
        changes[_check_not_peers(name)] = parse_value(name, value)
    merge(Config(home), changes, _("the command line"))
    _change(home, changes)


@config_app.command(name="unset")
def config_unset(key: str, /, *others: str) -> None:
    """Return settings to their defaults, and reload the node if it is running.

    Args:
        key: Name of the setting.
        others: More settings, which change together with the first.
    """
    home, defaults = find_node_home(), _to_json(Config(Path()))
    names = [_check_not_peers(name) for name in (key, *others)]
    merge(Config(home), {name: defaults.get(name) for name in names}, _("the command line"))
    _change(home, dict.fromkeys(names))


def find_node_home() -> Path:
    """Return the data directory, without reading settings that may be invalid.

    Raises:
        Failure: it is not set up.
    """
    home = (session.home or find_home("coopd")).expanduser().absolute()
    if not (home / CONFIG_FILE).exists():
        raise Failure(
            _("There is no node here."),
            _("{home} is not set up.", home=home),
            _("specify its directory with --home, or create a node: coopd found, or coopd join"),
            "cli.no_node",
            Exit.USAGE,
        )
    return home


def load_recorded(config: Config) -> "WebAddresses":
    """Return the domain and gateways in this node's ledger. Before its first start there are none."""
    from node.common.web_addresses import WebAddresses, read_recorded  # These load all contracts.
    from node.store.store import Store
    from protocol.vm.view import View

    try:
        store = Store.open(config.store_path, readonly=True, limit_bytes=config.database_limit_bytes)
    except OperationError as failure:
        if failure.slug not in ("store.missing", "store.older"):
            raise
        return WebAddresses()
    with closing(store), store.view() as state:
        return read_recorded(View(state))


def _warn_of_domain(config: Config, *, is_changed: bool) -> None:
    from node.common.web_addresses import find_disagreement

    recorded = load_recorded(config)
    if disagreement := find_disagreement(config, recorded):
        session.terminal.warn(tr(disagreement))
    elif is_changed and not recorded.domain:
        text = _(
            "Passkeys that were made for another domain do not work at this node. The board can record "
            "one domain for all nodes: coop controls sites domain"
        )
        session.terminal.warn(tr(text))


def reload_node(config: Config) -> bool:
    """Have the node read its settings again; returns False if it does not answer.

    Raises:
        Failure: it refuses, as a node of an older release does.
    """
    try:
        send_request(config.socket_path, Admin("reload"))
    except OperationError:
        return False
    except Rejected as refusal:
        raise Failure(
            _("The change is saved, but the running node did not apply it."),
            _("it answered: {detail}", detail=detail_of(refusal)),
            _("run coopd check, then restart the node"),
            "config.not_reloaded",
        ) from None
    return True


def describe_reload(*, is_reloaded: bool) -> str:
    """Say whether a change is in force."""
    if is_reloaded:
        return tr("The node has reloaded its settings.")
    return tr("The node is not answering; the change applies when it next starts.")


def _change(home: Path, changes: Mapping[str, Any]) -> None:
    edit_settings(home, changes)
    config = load(home)
    is_reloaded = reload_node(config)
    applied = TAKEN | {name for name in changes if config.gateway_with_node and is_of_gateway(name)}
    waiting = [name for name in changes if is_reloaded and name not in applied]
    overriding = [ENVIRONMENT_PREFIX + name.upper() for name in changes]
    lines = [
        tr("Saved in {path}: {names}", path=home / CONFIG_FILE, names=", ".join(changes)),
        tr("Restart the node to apply: {names}", names=", ".join(waiting))
        if waiting
        else describe_reload(is_reloaded=is_reloaded),
        *(
            tr("{variable} in the environment overrides the file.", variable=one)
            for one in overriding
            if one in os.environ
        ),
    ]
    value = {"changed": changes, "reloaded": is_reloaded, "needRestart": waiting}
    session.terminal.show(value, "\n".join(lines))
    if changes.keys() & {"page_domain", "page_origins"}:
        _warn_of_domain(config, is_changed="page_domain" in changes)


def _check_not_peers(name: str) -> str:
    if name == "peers":
        raise Failure(
            _("No setting was changed."),
            _("peers have their own commands."),
            _("use coopd peers add or coopd peers remove"),
            "cli.usage",
            Exit.USAGE,
        )
    return name


def _to_json(config: Config) -> dict[str, Any]:
    peers = [{**asdict(peer), "node_key": peer.node_key.hex()} for peer in config.peers]
    return {**{name: value for name, value in asdict(config).items() if name != "home"}, "peers": peers}
