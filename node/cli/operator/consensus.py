"""`coopd consensus`: see which engine and validators certify, and change them.

A change is a transaction like any other: operators say that they are ready (`validator.py`), the council
decides, and three blocks later, or when the council said, the old epoch seals. Every rule is checked before
(`next_epoch.py`), and the chain checks all of it again.
"""

import time
from pathlib import Path
from typing import Annotated, Any, Literal

from cyclopts import App, Parameter

from node.cli.operator.board_signing import BoardKeys, format_options, load_board_or_refer, send_as_council
from node.cli.operator.target_node import TargetNode, find_place
from node.cli.session import session, tr
from node.client.next_epoch import (
    check_scheduled,
    choose_validators,
    describe_remaining,
    format_change,
    is_return,
    list_chosen,
    list_obstacles,
    list_suspended,
    list_taken_over,
    make_cancellation,
    make_change,
    read_delay,
    warn_of_disconnected,
)
from node.client.rpc import RpcClient
from node.common.failure import Exit
from node.common.i18n.shared_messages import SIGN_AS_COUNCIL
from protocol.addresses import choose_hrp
from protocol.chain.validators import EngineKind

migrate_app = App(
    name="migrate", help="Change the consensus engine or the validators while the chain is running."
)


def consensus_status() -> None:
    """Show the current epoch, any scheduled change, which nodes are ready and all earlier epochs."""
    answer = find_place().client().call("chain_getMigration")
    session.terminal.show(answer, lambda: "\n".join([*_epoch_lines(answer), *_change_lines(answer)]))


@migrate_app.command(name="status")
def migrate_status() -> None:
    """Show the scheduled change, and which nodes are ready for a change."""
    answer = find_place().client().call("chain_getMigration")
    shown = {name: answer[name] for name in ("height", "pending", "ready")}
    shown["restarts"] = [item for item in answer["epochs"] if item["isRestart"]]
    session.terminal.show(shown, lambda: "\n".join([*_restart_lines(answer), *_change_lines(answer)]))


@migrate_app.command(name="propose")
def migrate_propose(
    *,
    engine: Literal["raft", "bft"],
    add: Annotated[tuple[str, ...], Parameter(negative=())] = (),
    remove: Annotated[tuple[str, ...], Parameter(negative=())] = (),
    delay: str = "",
    at_height: int = 0,
    board: Path | None = None,
) -> None:
    """Schedule the next epoch, with its engine and validators, using the board's keys.

    Args:
        engine: raft or bft.
        add: Ready operator to add, or the first digits of its consensus key; may be repeated.
        remove: Operator to remove from the current validators; may be repeated.
        delay: Minimum time during which the change can be cancelled, such as 90s, 10m, 2h or 7d.
        at_height: Last block of the current epoch. Default: the earliest possible.
        board: Directory of the board's keys.
    """
    place = find_place()
    client = place.client()
    answer = client.call("chain_getMigration")
    not_before = read_delay(answer, delay)
    chosen = choose_validators(answer, engine, add, remove)
    line = format_change(answer, engine, chosen, choose_hrp(place.genesis.is_dev))
    line += format_options(delay=delay, at_height=at_height)
    council = load_board_or_refer(place, board, line)
    shown = decide(place, client, answer, engine, chosen, council, at_height, not_before)
    waits, was, names = (
        shown["notBefore"],
        answer["epoch"]["protocol"].upper(),
        ", ".join(shown["validators"]),
    )
    when = tr(", or the first block from {time} onwards,", time=format_time(waits)) if waits else ""
    session.terminal.show(
        shown,
        tr(
            "Decided in block {height:,}: block {seal:,}{when} will be the last under {was}, and the next "
            "will be the first under {engine}, certified by {names}.\nTo check progress: coopd consensus "
            "status. To cancel before the seal: coopd consensus migrate cancel",
            height=shown["height"],
            seal=shown["sealHeight"],
            when=when,
            was=was,
            engine=engine.upper(),
            names=names,
        ),
    )


def decide(
    place: TargetNode,
    client: RpcClient,
    answer: dict[str, Any],
    engine: str,
    chosen: list[dict[str, Any]],
    council: BoardKeys,
    at_height: int = 0,
    not_before: int = 0,
) -> dict[str, Any]:
    """Decide the next epoch with the keys of the council, after a look at what is signed.

    Raises:
        Failure: refused, or the outcome is unknown.
    """
    was, names = answer["epoch"]["protocol"].upper(), ", ".join(one["operator"] for one in chosen)
    session.terminal.note(
        tr(
            "Start a new epoch: change from {was} to {engine}, certified by {names}",
            was=was,
            engine=engine.upper(),
            names=names,
        )
    )
    for one in chosen:
        session.terminal.note(
            tr("  {operator:<10} consensus key {key}", operator=one["operator"], key=one["consensusKey"][2:])
        )
    for warning in warn_of_disconnected(answer, [one["consensusKey"] for one in chosen]):
        session.terminal.note(tr(warning))
    if is_return(answer, engine):
        session.terminal.note(
            tr(
                "Raft does not tolerate a dishonest validator. Members' clients will reject blocks certified "
                "under Raft until each member accepts the change."
            )
        )
    session.terminal.confirm(SIGN_AS_COUNCIL)
    call = make_change(answer, engine, chosen, at_height, not_before)
    receipt = send_as_council(client, place.genesis, council, call)
    seal = int(receipt["results"][0])
    decided = client.call("chain_getMigration")["pending"]
    return {
        "id": receipt["id"],
        "height": receipt["height"],
        "engine": engine,
        "sealHeight": seal,
        "firstHeight": seal + 1,
        "notBefore": 0 if decided is None else decided["notBefore"],
        "validators": [one["operator"] for one in chosen],
    }


@migrate_app.command(name="program")
def migrate_program(
    *,
    engine: Literal["raft", "bft"],
    add: Annotated[tuple[str, ...], Parameter(negative=())] = (),
    remove: Annotated[tuple[str, ...], Parameter(negative=())] = (),
) -> None:
    """Write a change as a program that members can vote on: coop propose TYPE TITLE "$(...)".

    Args:
        engine: raft or bft.
        add: Same as for propose.
        remove: Same as for propose.
    """
    answer = find_place().client().call("chain_getMigration")
    chosen = choose_validators(answer, engine, add, remove)
    keys = ",".join(f'"{key}"' for key in sorted(one["consensusKey"] for one in chosen))
    begin = f"registry.propose {EngineKind[engine.upper()].value}"
    if is_return(answer, engine):
        begin = "registry.return_to_raft"
    program = f"{begin} '[{keys}]' 0 0"
    session.terminal.show({"program": program}, program)


@migrate_app.command(name="cancel")
def migrate_cancel(*, board: Path | None = None) -> None:
    """Cancel a scheduled change before the epoch is sealed, using the board's keys.

    Args:
        board: Directory of the board's keys.
    """
    place = find_place()
    client = place.client()
    answer = client.call("chain_getMigration")
    check_scheduled(answer)
    pending, council = answer["pending"], load_board_or_refer(place, board, "coop network cancel")
    session.terminal.note(
        tr(
            "Cancel the change to {engine} that is scheduled for the seal at block {seal:,}, {left}",
            engine=pending["protocol"].upper(),
            seal=pending["sealHeight"],
            left=describe_remaining(pending),
        )
    )
    session.terminal.confirm(SIGN_AS_COUNCIL)
    receipt = send_as_council(client, place.genesis, council, make_cancellation(answer))
    session.terminal.show(
        {"id": receipt["id"], "height": receipt["height"], "cancelled": True},
        tr("Cancelled in block {height:,}: the current epoch continues.", height=receipt["height"]),
    )


@migrate_app.command(name="dry-run")
def migrate_dry_run(
    *,
    engine: Literal["raft", "bft"],
    add: Annotated[tuple[str, ...], Parameter(negative=())] = (),
    remove: Annotated[tuple[str, ...], Parameter(negative=())] = (),
) -> None:
    """Check whether a change would be accepted now and when the epoch would be sealed; nothing is sent.

    Args:
        engine: raft or bft.
        add: Same as for propose.
        remove: Same as for propose.
    """
    client = find_place().client()
    answer = client.call("chain_getMigration")
    chosen = list_chosen(answer, add, remove)
    obstacles = list_obstacles(answer, engine, chosen)
    obstacles += list_suspended(client.call("chain_getEvidence"), chosen)
    taken = client.call("registry_takenOver")["value"]
    obstacles += list_taken_over(taken, is_return=is_return(answer, engine))
    ready = {one["consensusKey"]: one for one in answer["ready"]}
    rows = [{**one, **ready.get(one["consensusKey"], {})} for one in chosen]
    seal = answer["height"] + 1 + answer["delayBlocks"]
    waits = answer["returnSeconds"] if is_return(answer, engine) else 0
    lines = _trial_lines(rows, answer, seal, waits)
    lines += map(tr, warn_of_disconnected(answer, [one["consensusKey"] for one in chosen]))
    lines += [tr("refused     {why}\n            {do}", why=one.why, do=one.do) for one in obstacles]
    lines.append(
        tr("The change would be refused now.")
        if obstacles
        else tr("The change would be accepted now. Nothing was sent.")
    )
    shown = {
        "passes": not obstacles,
        "engine": engine,
        "sealHeight": seal,
        "waitSeconds": waits,
        "validators": rows,
        "reasons": [{"code": one.label, "why": one.why} for one in obstacles],
    }
    session.terminal.show(shown, "\n".join(lines))
    if obstacles:
        raise SystemExit(Exit.REFUSED)


def _trial_lines(rows: list[dict[str, Any]], answer: dict[str, Any], seal: int, waits: int) -> list[str]:
    lines = [
        tr(
            "{operator:<10} {software:<14} engines {engines:<8}   synced to {synced:,} of {height:,}",
            operator=one["operator"],
            software=one.get("software", "-"),
            engines=" ".join(one.get("engines", ["-"])),
            synced=one.get("height", 0),
            height=answer["height"],
        )
        for one in rows
    ]
    days = tr(", {days} days from now", days=waits // 86400) if waits else ""
    lines.append(tr("seal        block {seal:,} at the earliest{days}", seal=seal, days=days))
    if len({one.get("software") for one in rows}) > 1:
        lines.append(
            tr("note        the validators run different software versions; this does not prevent the change")
        )
    return lines


def format_time(time_ms: int) -> str:
    """Write a time as UTC, to the second."""
    return time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(time_ms // 1_000))


def _epoch_lines(answer: dict[str, Any]) -> list[str]:
    epoch = answer["epoch"]
    names = " ".join(sorted(one["operator"] for one in epoch["validators"]))
    lines = [
        tr(
            "{engine} since block {since:,}, epoch {epoch}   height {height:,}",
            engine=epoch["protocol"].upper(),
            since=epoch["sinceHeight"],
            epoch=epoch["number"],
            height=answer["height"],
        ),
        tr(
            "validators  {names}   {quorum} of {count} must certify",
            names=names,
            quorum=epoch["quorum"],
            count=len(epoch["validators"]),
        ),
    ]
    for item in answer["epochs"]:
        end = "" if item["seal"] is None else tr(" to {height:,}", height=item["seal"]["height"])
        seal = "" if item["seal"] is None else tr("   seal {block}", block=item["seal"]["id"][2:18])
        lines.append(
            tr(
                "epoch {number:<5} {engine:<5} from {since:,}{end}   {names}{seal}",
                number=item["number"],
                engine=item["protocol"].upper(),
                since=item["sinceHeight"],
                end=end,
                names=" ".join(sorted(item["operators"])),
                seal=seal,
            )
        )
    return [*lines, *_restart_lines(answer)]


def _restart_lines(answer: dict[str, Any]) -> list[str]:
    return [
        tr(
            "restart     the chain was restarted manually after block {height:,}, epoch {epoch}, without a "
            "handover signed by a quorum",
            height=item["sinceHeight"] - 1,
            epoch=item["number"],
        )
        for item in answer["epochs"]
        if item["isRestart"]
    ]


def _change_lines(answer: dict[str, Any]) -> list[str]:
    pending = answer["pending"]
    if pending is None:
        lines = [tr("change      none scheduled")]
    else:
        names = " ".join(sorted(one["operator"] for one in pending["validators"]))
        lines = [
            tr(
                "change      to {engine} after block {seal:,}, {left}: {names}",
                engine=pending["protocol"].upper(),
                seal=pending["sealHeight"],
                left=describe_remaining(pending),
                names=names,
            ),
            tr("            decided by {who}", who=pending["decidedBy"]),
        ]
    for one in sorted(answer["ready"], key=lambda one: (one["operator"], one["height"])):
        place = tr("validator") if one["isValidator"] else tr("observer")
        lines.append(
            tr(
                "ready       {operator:<10} {place:<10} declared at {height:,}, valid for {left:,} more "
                "blocks   {software}",
                operator=one["operator"],
                place=place,
                height=one["height"],
                left=one["blocksLeft"],
                software=one["software"],
            )
        )
    return (
        lines
        if answer["ready"]
        else [
            *lines,
            tr("ready       none; on each node, run: coopd validator ready"),
        ]
    )
