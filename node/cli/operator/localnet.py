"""`coopd localnet`: a co-operative on this machine, to try and to disturb."""

import contextlib
import datetime
import shutil
import signal
import sys
import threading
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Annotated, Any, Literal

from cyclopts import App, Parameter

from node.backoffice.founding.sections import VERSIONS_BY_FORM
from node.cli.operator.node_roles import name_role
from node.cli.operator.target_node import default_localnet_home, localnet_home
from node.cli.session import session, tr
from node.client.describe.labels import say_role
from node.common.config import Config
from node.common.failure import Exit, Failure
from node.common.i18n.columns import pad
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NO_CLUSTER_MADE
from node.common.ipc.messages import Status
from node.common.parsing import BadInput, normalise, parse_moment
from node.devtools.localnet import faults
from node.devtools.localnet.cluster import STATE_FILE, LocalNet, is_free
from node.devtools.localnet.demo_genesis import UTC_OFFSET_SECONDS
from node.devtools.localnet.misbehaviour import Misbehaviour, check_misbehaviour
from node.devtools.localnet.processes import is_alive, is_paused, reap, stop_all
from node.devtools.localnet.scenarios import PLAIN, SCENARIOS
from node.devtools.localnet.staff_links import make_staff_links
from node.devtools.localnet.startup import await_first_block
from node.devtools.localnet.time_travel import advance_to, compute_now_ms, send_clock_offset
from protocol.chain.validators import EngineKind
from protocol.params import BFT_VALIDATORS_MIN

localnet_app = App(name="localnet", help="Run a demo co-operative with several nodes on this machine.")

RAFT_NODES = 3
STATES = {
    "down": _("down", "state of a node"),
    "paused": _("paused", "state of a node"),
    "starting": _("starting", "state of a node"),
    "up": _("up", "state of a node"),
}
NOT_MOVED = _("The clocks were not advanced.")


@localnet_app.command
def up(
    *,
    nodes: int = 0,
    spare: int = 0,
    port: int = 9_400,
    load_members: int = 0,
    detach: Annotated[bool, Parameter(name=["--detach", "-d"])] = False,
    raft: Annotated[bool, Parameter(negative=())] = False,
    bft: Annotated[bool, Parameter(negative=())] = False,
    scenario: Literal["village", "plain"] = "village",
    directory: Annotated[bool, Parameter(negative="--no-directory")] = True,
    founded: str = "",
    form: Literal[1, 2, 3] = 3,
    credentials: Annotated[bool, Parameter(negative=())] = False,
) -> None:
    """Start the cluster, creating it on first use. Ctrl-C stops it.

    Args:
        nodes: Number of validators. Default: 3 with Raft, 4 with BFT.
        spare: Number of additional follower nodes, which can become validators later.
        port: First port to try; the port range moves up by 100 until its ports are free.
        load_members: Number of additional members for load tests.
        detach: Run the cluster in the background.
        raft: Create the cluster with Raft consensus (the default).
        bft: Create the cluster with BFT consensus.
        scenario: Scenario to start with: village (fifty members) or plain (three members and a teller).
        directory: Give the village a member directory with everybody's name.
        founded: Found the co-op at a future date, such as 2046-01-31T09:00, and run its clocks from there.
        form: Founding form whose rules the co-op begins with. Form 1 has no internal control.
        credentials: Make the gateways ask for credentials, as those of a real co-op do.
    """
    engine = _choose_engine(raft=raft, bft=bft)
    home = localnet_home()
    is_new = not (home / STATE_FILE).exists()
    began = time.monotonic()
    if is_new:
        count = nodes or (BFT_VALIDATORS_MIN if bft else RAFT_NODES)
        begin = _parse_founding_ms(founded)
        net = LocalNet.create(
            home,
            count,
            port,
            load_members,
            {"gateway_require_credentials": credentials},
            spare=spare,
            engine=engine,
            scenario=scenario,
            founded_ms=begin,
            versions=VERSIONS_BY_FORM[form],
            has_directory=directory and scenario != PLAIN and form > 1,
        )
    else:
        net = LocalNet.open(home)
    if net.processes and not is_new:
        raise _runs_already(net)
    try:
        net.start()
        await_first_block(net)
        took = time.monotonic() - began
        # Before the screen says how to stop, stopping must work.
        interrupted = None if detach else _catch_interrupts()
        wanted_port = port if is_new else net.state.base_port
        session.terminal.show(_screen_json(net), lambda: _screen(net, wanted_port, took, detach=detach))
        if interrupted is not None:
            _stay(net, interrupted)
    except BaseException:
        net.stop()
        raise


def _choose_engine(*, raft: bool, bft: bool) -> EngineKind:
    if raft and bft:
        raise Failure(
            NO_CLUSTER_MADE,
            _("a chain starts with one consensus engine, but both --raft and --bft were given."),
            _("omit one of them"),
            "cli.usage",
            Exit.USAGE,
        )
    return EngineKind.BFT if bft else EngineKind.RAFT


@localnet_app.command
def status() -> None:
    """Show the status of each node, one per line."""
    rows = [_row(node) for node in _open().state.nodes]
    session.terminal.show(rows, "\n".join(map(_describe_row, rows)))


@localnet_app.command
def staff() -> None:
    """Print a link for each role that signs a browser in to the back office as one of the demo's officers."""
    links = make_staff_links(_open())
    lines = [f"{tr(say_role(one.office))} ({one.name})\n  {one.url}" for one in links]
    session.terminal.show([one._asdict() for one in links], "\n".join(lines))


@localnet_app.command
def kill(node: str, /) -> None:
    """Kill a node immediately, as a power cut would.

    Args:
        node: Name of the node, such as n2.
    """
    faults.kill(_open().node(node))
    session.terminal.show({"node": node, "killed": True}, tr("{node} has been killed", node=node))


@localnet_app.command
def pause(node: str, /) -> None:
    """Pause a node; `resume` lets it continue.

    Args:
        node: Name of the node, such as n2.
    """
    faults.pause(_open().node(node))
    session.terminal.show({"node": node, "paused": True}, tr("{node} is paused", node=node))


@localnet_app.command
def resume(node: str, /) -> None:
    """Resume a paused node.

    Args:
        node: Name of the node, such as n2.
    """
    faults.resume(_open().node(node))
    session.terminal.show({"node": node, "paused": False}, tr("{node} has resumed", node=node))


@localnet_app.command
def misbehave(node: str, kind: Misbehaviour, /) -> None:
    """Make a node break the rules of consensus, until `restart` makes it honest again.

    Args:
        node: Name of the node, such as n4.
        kind: equivocate (signs two versions of each vote), lie (sends wrong blocks and forged certificates),
            silent (sends nothing), snapshot (offers wrong snapshots) or junk (floods its peers).
    """
    if Config(home := localnet_home()).genesis_path.exists():  # The directory of one node was given.
        check_misbehaviour(home, kind)
    faults.misbehave(_open(), node, kind)
    shown = tr("{node} now misbehaves: {kind}", node=node, kind=kind)
    session.terminal.show({"node": node, "misbehaviour": kind}, shown)


@localnet_app.command
def restart(node: str, /, *, gateway: bool = True) -> None:
    """Restart a node, first shutting it down cleanly if it is still running.

    Args:
        node: Name of the node, such as n2.
        gateway: Also restart the node's gateway, which reads the same settings.
    """
    net = _open()
    found = net.node(node)
    stop_all([p for p in (found.daemon, found.gateway if gateway else None) if p is not None])
    net.restart(found)
    if gateway:
        net.wait(lambda _: not is_free(found.gateway_port))
    if net.state.ahead_ms:
        net.wait(lambda _: found.status(0.5) is not None)
        send_clock_offset(net, found)
    session.terminal.show({"node": node, "restarted": True}, tr("{node} is restarting", node=node))


@localnet_app.command
def advance(what: str, /, *, steps: int = 0) -> None:
    """Advance the clocks of all nodes; anything that falls due in that time runs in order.

    Args:
        what: Duration, such as 5m, 12h, 30d or 2w; or a time in the co-op's zone, such as 2030-01-31 or
            2030-01-31T09:00.
        steps: Maximum number of steps; fewer are faster. Anything that falls due within a step runs at its
            end.
    """
    net = _open()
    offset = net.genesis.utc_offset_seconds
    now_ms = compute_now_ms(net)
    target_ms = parse_time_ms(what, now_ms, offset)
    if target_ms < now_ms:
        raise Failure(
            NOT_MOVED,
            _(
                "the cluster's time is already {now_ms}, and it cannot go backwards.",
                now_ms=format_time(now_ms // 1000, offset),
            ),
            _("specify a later time, or start again: coopd localnet clean"),
            "cli.usage",
            Exit.USAGE,
        )
    taken, header = advance_to(net, target_ms, steps)
    shown = format_time(int(header["time"]) // 1_000, offset)
    session.terminal.show(
        {"time": header["time"], "height": header["height"], "steps": taken},
        tr("The time is now {shown}, at height {height:,}.", shown=shown, height=header["height"]),
    )


def parse_time_ms(text: str, now_ms: int, utc_offset_seconds: int, refusal: Message = NOT_MOVED) -> int:
    """Read a span of time from now on, or a date of the co-op's calendar; returns Unix milliseconds.

    Args:
        refusal: what is said first when it is neither.

    Raises:
        Failure: it is neither.
    """
    text = normalise(text)
    number, unit = text[:-1], {"s": 1, "m": 60, "h": 3_600, "d": 86_400, "w": 7 * 86_400}.get(text[-1:])
    if unit is not None and number.isascii() and number.isdecimal() and len(number) <= 9:
        return now_ms + int(number) * unit * 1_000
    try:
        return parse_moment(text, utc_offset_seconds, now_ms // 1_000) * 1_000
    except BadInput:
        raise Failure(
            refusal,
            _("{text!r} is neither a duration nor a date.", text=text[:40]),
            _("for example: 30d, or 2046-01-31T09:00"),
            "cli.usage",
            Exit.USAGE,
        ) from None


def _parse_founding_ms(text: str) -> int:
    """Read when a cluster is to be founded; returns Unix milliseconds, or 0, which is now, for nothing.

    A node starts with the time of this machine, and block times never go back: no chain begins in the past.

    Raises:
        Failure: it is no time, or has passed.
    """
    if not text:
        return 0
    now_ms = time.time_ns() // 1_000_000
    founded_ms = parse_time_ms(text, now_ms, UTC_OFFSET_SECONDS, NO_CLUSTER_MADE)
    if founded_ms < now_ms:
        raise Failure(
            NO_CLUSTER_MADE,
            _(
                "the cluster's time is already {now_ms}.",
                now_ms=format_time(now_ms // 1000, UTC_OFFSET_SECONDS),
            ),
            _("specify a later time, or omit --founded"),
            "cli.usage",
            Exit.USAGE,
        )
    return founded_ms


def format_time(seconds: int, utc_offset_seconds: int) -> str:
    """Write a Unix time as the co-op's calendar and clocks show it."""
    zone = datetime.timezone(datetime.timedelta(seconds=utc_offset_seconds))
    return f"{datetime.datetime.fromtimestamp(seconds, zone):%Y-%m-%d %H:%M}"


@localnet_app.command(name="partition")
def cut(*nodes: str) -> None:
    """Partition some nodes from all the others; `heal` reconnects them.

    Args:
        nodes: Names of the nodes to cut off.
    """
    net = _open()
    faults.cut(net, [net.node(name) for name in nodes])
    session.terminal.show(
        {"cut": list(nodes)},
        tr("partitioned from the rest: {nodes}", nodes=", ".join(nodes)),
    )


@localnet_app.command
def heal() -> None:
    """Heal a network partition, so that all nodes can communicate again."""
    faults.heal(_open())
    session.terminal.show({"healed": True}, tr("all nodes can reach each other"))


@localnet_app.command
def down() -> None:
    """Stop all processes, but keep the chain."""
    net = _open()
    count = len(net.processes)
    net.stop()
    session.terminal.show(
        {"ended": count},
        tr("{count} processes stopped; to continue, run: coopd localnet up", count=count),
    )


@localnet_app.command
def clean() -> None:
    """Stop all processes and delete the chain."""
    net = _open()
    net.clean()
    session.terminal.show({"removed": str(net.home)}, tr("{home} has been removed", home=net.home))


@localnet_app.command
def logs(node: str, /, *, lines: int = 20) -> None:
    """Show the last log lines of a node.

    Args:
        node: Its name.
        lines: Number of lines.
    """
    path = Path(_open().node(node).home) / "node.log"
    text = path.read_text(encoding="utf-8", errors="replace").splitlines()[-lines:]
    session.terminal.show({"log": text}, "\n".join(text))


def _open() -> LocalNet:
    return LocalNet.open(localnet_home())


def _row(node: Any) -> dict[str, Any]:
    status = None if is_paused(node.daemon) else node.status()
    state = "down"
    if is_alive(node.daemon):
        state = "paused" if is_paused(node.daemon) else "up" if status is not None else "starting"
    return {
        "name": node.name,
        "state": state,
        "height": 0 if status is None else status.height,
        "protocol": "" if status is None else status.protocol,
        "epoch": 0 if status is None else status.epoch,
        "role": "-" if status is None else status.role,
        "leader": "" if status is None else status.leader,
        "peers": 0 if status is None else status.peers,
        "mempool": 0 if status is None else status.mempool_txs,
        "url": node.url,
        "misbehaviour": "" if state == "down" else node.misbehaviour,
    }


def _describe_row(row: dict[str, Any]) -> str:
    first = "proposer" if row["protocol"] == "bft" else "leader"
    return tr(
        "{name:<4} {state} height {height:>8,}   {engine:<4} epoch {epoch}   {role} {first} {leader:<4} "
        "peers {peers}   mempool {mempool:,}   {url}",
        **row
        | {
            "state": pad(tr(STATES[row["state"]]), 8),
            "role": pad(tr(name_role(row["role"])), 9),
            "engine": row["protocol"].upper() or "-",
            "first": name_role(first),
            "leader": row["leader"] or "-",
        },
    ) + (f"   {row['misbehaviour']}" if row["misbehaviour"] else "")


def _screen_json(net: LocalNet) -> dict[str, Any]:
    return {
        "home": str(net.home),
        "page": net.state.nodes[0].page,
        "staffPage": f"{net.state.nodes[0].page}staff",
        "memberHome": str(net.member_home),
        "nodes": [{"name": node.name, "url": node.url, "home": node.home} for node in net.state.nodes],
        "basePort": net.state.base_port,
    }


def _screen(net: LocalNet, wanted_port: int, took: float, *, detach: bool) -> str:
    first, spare = net.state.nodes[0], _find_spare(net)
    coopd = _program("coopd") + ("" if net.home == default_localnet_home() else f" --home {net.home}")
    status = first.status()
    lines = [
        tr("The members' page: {page}", page=first.page),
        tr(
            "The back office:   {page}staff   (try each role: {coopd} localnet staff)",
            page=first.page,
            coopd=coopd,
        ),
        tr(
            "{name}: {crew}, height {height}, after {took:.1f} s",
            name=net.genesis.name,
            crew=_crew(net, status, spare),
            height=status.height if status else 1,
            took=took,
        ),
        *_list_surprises(net, wanted_port),
        "",
        *(f"  {n.name:<9} {n.url}/rpc   {tr('log')} {n.home}/node.log" for n in net.state.nodes),
        tr(
            "  metrics   {url}/metrics   ready {url}/readyz\n  data      {home}\n  members   {people}: "
            "public demo keys in {wallet}/keys\n  stop      {stop}; delete: {coopd} localnet clean\n\nTry "
            "these in another terminal:",
            url=first.url,
            home=net.home,
            people=SCENARIOS[net.state.scenario].people,
            wallet=net.member_home,
            stop=f"{coopd} localnet down" if detach else "Ctrl-C",
            coopd=coopd,
        ),
        *_list_examples(f"{_program('coop')} --home {net.member_home}", coopd),
    ]
    if status is not None and status.protocol == "raft" and len(net.state.nodes) >= 4 and spare:
        added = " ".join(f"--add {name}" for name in spare)
        lines.append(
            f"  {coopd} validator ready && {coopd} consensus migrate propose --engine bft {added} --yes"
        )
    return "\n".join(lines)


def _list_surprises(net: LocalNet, wanted_port: int) -> Iterator[str]:
    """Say where ports and clocks are not what the user expects."""
    if net.state.base_port != wanted_port:
        yield tr(
            "  The ports from {wanted} upwards were in use, so the cluster uses {port} upwards.",
            wanted=wanted_port,
            port=net.state.base_port,
        )
    if net.state.ahead_ms:
        yield tr(
            "  The cluster's time is {time}: its clocks are ahead of this machine's.",
            time=format_time(compute_now_ms(net) // 1_000, net.genesis.utc_offset_seconds),
        )


def _list_examples(coop: str, coopd: str) -> list[str]:
    link = tr("prints a link that signs a browser in as ada")
    return [
        f"  {coop} --as ada device link   # {link}",
        f"  {coop} --as ada me",
        f"  {coop} --as ada pay bo 25 --memo seeds",
        f"  {coop} verify receipt",
        f"  {coopd} localnet advance 30d",
        f"  {coopd} localnet kill n2 && sleep 2 && {coopd} localnet status",
    ]


def _find_spare(net: LocalNet) -> list[str]:
    """Return the nodes that are no validators of the present epoch."""
    client = net.state.nodes[0].connect()
    validators = {one["operator"] for one in client.call("node_getInfo")["operators"]}
    client.close()
    return [node.name for node in net.state.nodes if node.name not in validators]


def _crew(net: LocalNet, status: Status | None, spare: list[str]) -> str:
    """Say how many nodes certify, by which engine, and how many only follow."""
    if status is None:
        return tr("{count} nodes", count=len(net.state.nodes))
    engine = {"raft": "Raft", "bft": "BFT"}.get(status.protocol, status.protocol)
    count = len(net.state.nodes) - len(spare)
    crew = tr("{count} nodes on {engine}", count=count, engine=engine)
    return crew + tr(" and {count} spare", count=len(spare)) * bool(spare)


def _program(name: str) -> str:
    """Return how a program of ours is called from here: by its name when it is on the path."""
    if shutil.which(name) is not None:
        return name
    path = Path(sys.argv[0]).absolute().with_name(name)
    with contextlib.suppress(ValueError):
        return str(path.relative_to(Path.cwd()))
    return str(path)


def _catch_interrupts() -> threading.Event:
    """Return what Ctrl-C and a request to end set from now on."""
    interrupted = threading.Event()
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: interrupted.set())
    return interrupted


def _stay(net: LocalNet, interrupted: threading.Event) -> None:
    """Stay in the foreground until interrupted, then end everything that runs, also what was restarted."""
    while not interrupted.wait(0.2):
        reap()
        if not net.home.exists():
            return  # cleaned from another terminal
    session.terminal.note(tr("stopping"))
    LocalNet.open(net.home).stop()


def _runs_already(net: LocalNet) -> Failure:
    return Failure(
        _("The cluster is already running."),
        _("{count} of its processes are running.", count=len(net.processes)),
        _("check it: coopd localnet status, or stop it: coopd localnet down"),
        "localnet.running",
    )
