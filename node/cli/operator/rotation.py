"""`coopd validator rotate|ls`: give a validator a fresh consensus key, and show which keys certify.

A fresh key is an ordinary change of epoch: it is made beside the old one, said to be ready, and decided by
the council. From the seal on the running node signs with it by itself
(`node/daemon/consensus/consensus_keys.py`). It can be typed again after any failure: a key that was made and
has signed nothing is taken up, not made a second time.
"""

import time
from pathlib import Path
from typing import Annotated, Any, Final

from cyclopts import Parameter

from node.cli.operator.consensus import decide
from node.cli.operator.target_node import TargetNode, find_place, own_keys
from node.cli.operator.validator import report_ready
from node.cli.session import session, tr
from node.client.next_epoch import list_chosen, list_obstacles, list_suspended
from node.client.rpc import RpcClient
from node.common.config import NODE_KEY, Config
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _
from node.daemon.consensus.consensus_keys import OwnKey
from node.wallet.keyring import Keyring

SHOWN_DIGITS: Final = 16
ASK_SECONDS: Final = 0.1
LAG_TIMEOUT_SECONDS: Final = 15.0
"""How long a node of this machine is waited for that has not heard of the newest blocks."""

READY_LEFT_MIN: Final = 100
"""Whoever is ready for fewer blocks says so again, if its node is here."""


def validator_rotate(
    *, node: Annotated[tuple[str, ...], Parameter(negative=())] = (), board: Path | None = None
) -> None:
    """Generate a new consensus key for this validator, declare it ready and request an epoch that uses it.

    The node signs with the new key once the epoch is sealed, without a restart; the old key is destroyed
    after a week of chain time. If the board's keys are not available, this prints the command that the board
    must run.

    Args:
        node: In a local cluster, apply to this node only; may be repeated.
        board: Directory of the board's keys.
    """
    place = find_place()
    client = place.client()
    answer = client.call("chain_getMigration")
    engine, names = (
        answer["epoch"]["protocol"],
        {one["nodeKey"]: one for one in answer["epoch"]["validators"]},
    )
    rotating = _choose_rotating(place, node, names)
    if answer["pending"] is not None:
        raise list_obstacles(answer, engine, [])[0]
    made = [(config, _take_fresh(config, answer)) for config in rotating]
    said = [report_ready(config, key) for config, key in made]
    others = _renew_others(place, answer, rotating)
    answer = _migration_at(client, max(one["height"] for one in (*said, *others)))
    removed = tuple(names[_node_key(config)]["operator"] for config in rotating)
    added = tuple(key.public_key.hex()[:SHOWN_DIGITS] for _, key in made)
    future = list_chosen(answer, added, removed)
    obstacles = list_obstacles(answer, engine, future)
    obstacles += list_suspended(client.call("chain_getEvidence"), future)
    words = " ".join([f"--remove {name} --add {digits}" for name, digits in zip(removed, added, strict=True)])
    shown: dict[str, Any] = {"keys": said, "decided": None, "reasons": [one.why for one in obstacles]}
    lines = [
        tr("{operator} is ready with the key {key}", operator=one["operator"], key=one["consensusKey"][2:])
        for one in said
    ]
    if obstacles or not ((board or place.board) / "account.json").exists():
        lines += [session.terminal.translate(one.why + "\n  " + one.do) for one in obstacles]
        lines.append(
            tr(
                "The board must then approve the change: coopd consensus migrate propose --engine {engine} "
                "{words}",
                engine=engine,
                words=words,
            )
        )
    else:
        shown["decided"] = decided = decide(place, client, answer, engine, future, board)
        lines.append(
            tr(
                "Decided in block {height:,}: the new key will sign from block {first:,} onwards. See: coopd "
                "validator ls",
                height=decided["height"],
                first=decided["firstHeight"],
            )
        )
    session.terminal.show(shown, "\n".join(lines))


def _choose_rotating(place: TargetNode, node: tuple[str, ...], names: dict[str, Any]) -> list["Config"]:
    """Return the validators here that get a fresh key.

    Raises:
        Failure: one that was named does not certify, or none does.
    """
    chosen = [config for config in place.configs if not node or config.operator in node]
    outside = [config.operator for config in chosen if _node_key(config) not in names]
    unknown = sorted(set(node) - {config.operator for config in chosen}) or (outside if node else [])
    rotating = [config for config in chosen if _node_key(config) in names]
    if unknown or not rotating:
        raise Failure(
            _("No key was created: {unknown} is not a current validator.", unknown=(unknown or outside)[0]),
            _("rule: only a validator of the current epoch can be given a new key."),
            _("to take part in a future epoch, run: coopd validator ready"),
            "registry.no_operator",
            Exit.USAGE,
        )
    return rotating


def validator_ls() -> None:
    """Show the validators and their keys, and the consensus keys of the nodes on this machine."""
    place = find_place()
    answer = place.client().call("chain_getMigration")
    pending = answer["pending"]
    running = {one["consensusKey"]: one["operator"] for one in answer["epoch"]["validators"]}
    coming = {one["consensusKey"] for one in (pending["validators"] if pending else ())}
    own = []
    for config in place.configs:
        for key in own_keys(config).list():
            name = "0x" + key.public_key.hex()
            state = _describe_state(key, is_running=name in running, is_coming=name in coming)
            own.append({"operator": config.operator, "consensusKey": name, "state": state})
    shown = {"epoch": answer["epoch"], "pending": pending, "own": own}
    lines = [
        tr(
            "epoch {number}, {engine}",
            number=answer["epoch"]["number"],
            engine=answer["epoch"]["protocol"].upper(),
        )
    ]
    lines += [f"  {operator:<10} {key[2:]}" for key, operator in sorted(running.items(), key=lambda x: x[1])]
    lines += [
        f"{one['operator']:<10} {one['consensusKey'][2:]}   {session.terminal.translate(one['state'])}"
        for one in own
    ]
    session.terminal.show(shown, "\n".join(lines))


def _describe_state(key: OwnKey, *, is_running: bool, is_coming: bool) -> Message:
    if is_running:
        state = _("signs")
    elif is_coming:
        state = _("signs after the seal")
    else:
        state = _("waits for an epoch") if key.is_fresh else _("old")
    if key.may_sign:
        return state
    return state + _(", but has no signing state, so it cannot sign")


def _take_fresh(config: Config, answer: dict[str, Any]) -> OwnKey:
    """Return a key that was made before and has signed nothing, or make one."""
    keys = own_keys(config)
    running = {one["consensusKey"][2:] for one in answer["epoch"]["validators"]}
    waiting = [key for key in keys.list() if key.is_fresh and key.public_key.hex() not in running]
    return waiting[-1] if waiting else keys.create()


def _migration_at(client: RpcClient, height: int) -> dict[str, Any]:
    """Ask a node that may lag behind those that took the transactions, when it has their blocks."""
    until = time.monotonic() + LAG_TIMEOUT_SECONDS
    while True:
        answer: dict[str, Any] = client.call("chain_getMigration")
        if answer["height"] >= height or time.monotonic() > until:
            return answer
        time.sleep(ASK_SECONDS)


def _renew_others(
    place: TargetNode, answer: dict[str, Any], rotating: list["Config"]
) -> list[dict[str, Any]]:
    """Let the other validators whose nodes are here say that they are ready, unless they did not long ago."""
    running = {one["nodeKey"]: one["consensusKey"] for one in answer["epoch"]["validators"]}
    left = {one["consensusKey"]: one["blocksLeft"] for one in answer["ready"]}
    found = []
    for config in place.configs:
        key = running.get(_node_key(config))
        if key is not None and config not in rotating and left.get(key, 0) < READY_LEFT_MIN:
            found.append(report_ready(config))
    return found


def _node_key(config: Config) -> str:
    return "0x" + Keyring(config.keys_path).entry(NODE_KEY).public_key.hex()
