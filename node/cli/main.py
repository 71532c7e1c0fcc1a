"""`coopd`, the operators' command line. Each command imports what it needs inside its function."""

import os
import sys
from functools import partial
from pathlib import Path
from typing import Annotated, Any

from cyclopts import App, Parameter

from node.cli.chinese.help_page import choose_help
from node.cli.operator.audit_commands import audit_app
from node.cli.operator.backup import backup_app
from node.cli.operator.check import check
from node.cli.operator.consensus import consensus_app
from node.cli.operator.contract import contract_app
from node.cli.operator.export_command import export
from node.cli.operator.found import found_app
from node.cli.operator.import_commands import books_app
from node.cli.operator.indicators import watch
from node.cli.operator.init import init, make_token
from node.cli.operator.keys import keys_seal, keys_show, keys_unseal
from node.cli.operator.load import load_app
from node.cli.operator.localnet import localnet_app
from node.cli.operator.notify_commands import notify_app
from node.cli.operator.params import params_app
from node.cli.operator.prometheus import prometheus_app
from node.cli.operator.proxy import proxy
from node.cli.operator.rejoin import rejoin
from node.cli.operator.relay import relay
from node.cli.operator.restart import restart_app
from node.cli.operator.rotation import validator_ls, validator_rotate
from node.cli.operator.snapshot import snapshot_app
from node.cli.operator.status import health, status
from node.cli.operator.systemd_unit import service
from node.cli.operator.top import top
from node.cli.operator.validator import validator_app
from node.cli.operator.year_commands import year_app
from node.cli.session import say, session
from node.cli.terminal import QUIET, Terminal, check_utf8, default_language, peek_options, run_command
from node.common.config import CONSENSUS_KEY, VERSION, Config, load, render
from node.common.failure import Exit
from node.common.i18n.message import Bilingual
from node.daemon.gateway_supervisor import GatewayChild, end_with_node, fork_gateway, start_gateway

app = App(name="coopd", help="Run and manage a node of a financial co-operative's ledger.", version=VERSION)
keys_app = App(name="keys", help="Manage this node's keys.")
db_app = App(name="db", help="Check the node's database.")
config_app = App(name="config", help="Show this node's settings.")
consensus_app.command(restart_app)
validator_app.command(validator_rotate, name="rotate")
validator_app.command(validator_ls, name="ls")
app.command(status)
app.command(health)
app.command(top)
app.command(watch)
app.command(export)
app.command(relay)
app.command(proxy)
app.command(check)
app.command(service)
keys_app.command(keys_show, name="show")
keys_app.command(keys_seal, name="seal")
keys_app.command(keys_unseal, name="unseal")
for group in (
    keys_app,
    db_app,
    config_app,
    consensus_app,
    validator_app,
    params_app,
    contract_app,
    snapshot_app,
    backup_app,
    books_app,
    audit_app,
    notify_app,
    year_app,
    localnet_app,
    load_app,
    prometheus_app,
):
    app.command(group)
app.command(rejoin)
app.command(init)
app.command(found_app)


@app.command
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
    from node.common.log import set_up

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
        trio.run(partial(run_node, config, beside=beside, settings=settings))
    finally:
        if child is not None:
            child.end()


@app.command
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

    run_gateway(config)


@keys_app.command(name="token")
def keys_token() -> None:
    """Generate a new gateway token; the old one stops working when the gateway restarts."""
    path = make_token(load(session.home))
    session.terminal.show({"file": str(path)}, say("The token is in {path}", "令牌在 {path}", path=path))


@keys_app.command(name="adopt")
def keys_adopt(*, after: int) -> None:
    """Initialise the signing state for this consensus key; no other copy of the key may be in use.

    Args:
        after: Latest block height of the network; nothing at or below it will be signed.
    """
    from node.daemon.consensus.signer import Signer
    from node.wallet.keyring import Keyring

    config = load(session.home)
    session.terminal.confirm(
        Bilingual(
            "Are you sure that no other copy of this key is running anywhere?",
            "请确认：这把密钥没有在别的机器上使用。确认并继续吗？",
        )
    )
    Signer.create(config.guard_path, Keyring(config.keys_path).entry(CONSENSUS_KEY).public_key, after)
    session.terminal.show(
        {"after": after},
        say(
            "This node will only sign above height {after:,}",
            "本节点只在高度 {after:,} 之上签名",
            after=after,
        ),
    )


@db_app.command(name="check")
def db_check(*, books: bool = False) -> None:
    """Check the database of a stopped or running node: hashes, links, certificates, state root, totals.

    Args:
        books: Also recompute the whole journal: each account's entries, and the trial balance derived from
            them.
    """
    from node.backoffice.accounting.invariants import find_money_faults
    from node.store.integrity import check_store
    from node.store.store import Store

    store = Store.open(load(session.home).store_path, readonly=True)
    try:
        report = check_store(store, find_money_faults, books=books)
    finally:
        store.close()
    findings = [{"height": finding.height, "what": finding.what} for finding in report.findings]
    session.terminal.show(
        {
            "height": report.height,
            "base": report.base,
            "transactions": report.transactions,
            "stateKeys": report.state_keys,
            "sound": report.is_sound,
            "findings": findings,
        },
        lambda: "\n".join(
            [
                say(
                    "height {height:,}   {transactions:,} transactions   {keys:,} state keys   epochs "
                    "{epochs}",
                    "高度 {height:,}   {transactions:,} 笔交易   状态中有 {keys:,} 个键   共 {epochs} 届",
                    height=report.height,
                    transactions=report.transactions,
                    keys=report.state_keys,
                    epochs=report.epochs,
                ),
                *(
                    [
                        say(
                            "begins with a snapshot of height {height:,}",
                            "从高度 {height:,} 的快照开始",
                            height=report.base,
                        )
                    ]
                    if report.base
                    else []
                ),
                *(f"height {f['height']:,}: {f['what']}" for f in findings),
                say(
                    "Everything is as it was committed, and no money was created or lost.",
                    "一切与写入时相同，钱没有多出，也没有少。",
                )
                + (say(" The journal agrees with the books.", "明细相加与账簿相符。") if books else "")
                if report.is_sound
                else say(
                    "Something is wrong. Check the disk, then: coopd rejoin, or coopd backup restore",
                    "数据库有问题。请检查磁盘，然后运行 coopd rejoin 或 coopd backup restore",
                ),
            ]
        ),
    )
    if not report.is_sound:
        raise SystemExit(Exit.REFUSED)


@config_app.command(name="show")
def config_show() -> None:
    """Show the effective settings, and which of them come from environment variables."""
    sys.stdout.write(render(load(session.home), os.environ))


@config_app.command(name="default")
def config_default() -> None:
    """Show all settings with their defaults and descriptions."""
    sys.stdout.write(render(Config(Path())))


app.register_install_completion_command(help="Complete commands and options in this shell.")


@app.meta.default
def launch(
    *tokens: Annotated[str, Parameter(show=False, allow_leading_hyphen=True)],
    home: Path | None = None,
    json: bool = False,
    lang: str | None = None,
    quiet: bool = False,
    yes: Annotated[bool, Parameter(name=["--yes", "-y"])] = False,
) -> Any:
    """Run and manage a node of a financial co-operative's ledger.

    Args:
        home: Data directory. Default: COOPD_HOME, or COOPD_LOCALNET for a local cluster.
        json: Print each result as one line of JSON; a list is one array.
        lang: en or zh.
        quiet: Print results only.
        yes: Do not ask for confirmation.
    """
    session.terminal = Terminal(json=json, quiet=quiet, yes=yes, language=lang or default_language())
    session.home = home
    check_utf8((*tokens, str(home)))
    return app(tokens, **QUIET)


def choose_language(words: list[str]) -> None:
    """Take the language from a command line before it is read: help and its refusals need it, too."""
    session.terminal = Terminal(language=peek_options(words).get("--lang") or default_language())
    app.help_formatter = app.meta.help_formatter = choose_help(session.terminal.language)


def main() -> None:
    """Run `coopd`."""
    # What it starts by `python -m node` shall not take a folder `node` of the place where it was typed.
    os.environ.setdefault("PYTHONSAFEPATH", "1")
    choose_language(sys.argv[1:])
    run_command(lambda: session.terminal, lambda: app.meta(**QUIET))
