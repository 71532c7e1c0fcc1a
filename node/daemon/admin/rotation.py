"""Rotate the consensus key of a validator.

A rotation is an ordinary change of epoch: the new key is generated beside the old one, declared ready, and
approved by the board. From the seal onwards the running node signs with it (`consensus/consensus_keys.py`). A
rotation can be repeated after any failure, because a key that was generated and has signed nothing is reused.
"""

import time
from collections.abc import Sequence
from typing import Any, Final, NamedTuple

from node.client.next_epoch import list_chosen, list_obstacles, list_suspended
from node.client.rpc import RpcClient
from node.common.config import NODE_KEY
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _
from node.daemon.admin.readiness import LocalNode, report_ready
from node.daemon.consensus.consensus_keys import OwnKey
from node.wallet.keyring import Keyring

SHOWN_DIGITS: Final = 16
ASK_SECONDS: Final = 0.1
LAG_TIMEOUT_SECONDS: Final = 15.0
"""How long a node of this machine is waited for that has not heard of the newest blocks."""
READY_LEFT_MIN: Final = 100
"""Whoever is ready for fewer blocks says so again, if its node is here."""


class Rotation(NamedTuple):
    """New keys that are ready, and the change of epoch that the board must approve for them.

    Args:
        migration: the result of `chain_getMigration` after the keys were declared ready.
        validators: those of the new epoch.
        obstacles: why the chain would refuse the change now.
    """

    keys: list[dict[str, Any]]
    migration: dict[str, Any]
    engine: str
    validators: list[dict[str, Any]]
    obstacles: list[Failure]


def rotate_keys(nodes: Sequence[LocalNode], client: RpcClient, operators: tuple[str, ...]) -> Rotation:
    """Give new keys to the named operators, or to all validators among the nodes, and declare them ready.

    Raises:
        Failure: an operator is not a validator, a change is already scheduled, or the chain refuses.
    """
    answer = client.call("chain_getMigration")
    engine, names = (
        answer["epoch"]["protocol"],
        {one["nodeKey"]: one for one in answer["epoch"]["validators"]},
    )
    rotating = _choose_rotating(nodes, operators, names)
    if answer["pending"] is not None:
        raise list_obstacles(answer, engine, [])[0]
    made = [(node, _take_fresh(node, answer)) for node in rotating]
    said = [report_ready(node, key) for node, key in made]
    others = _renew_others(nodes, answer, rotating)
    answer = _migration_at(client, max(one["height"] for one in (*said, *others)))
    removed = tuple(names[_node_key(node)]["operator"] for node in rotating)
    added = tuple(key.public_key.hex()[:SHOWN_DIGITS] for _, key in made)
    future = list_chosen(answer, added, removed)
    obstacles = list_obstacles(answer, engine, future)
    obstacles += list_suspended(client.call("chain_getEvidence"), future)
    return Rotation(said, answer, engine, future, obstacles)


def list_own_keys(nodes: Sequence[LocalNode], answer: dict[str, Any]) -> list[dict[str, Any]]:
    """List the consensus keys of nodes with their states, given the result of `chain_getMigration`."""
    pending = answer["pending"]
    running = {one["consensusKey"] for one in answer["epoch"]["validators"]}
    coming = {one["consensusKey"] for one in (pending["validators"] if pending else ())}
    own = []
    for node in nodes:
        for key in node.open_keys().list():
            name = "0x" + key.public_key.hex()
            state = _describe_state(key, is_running=name in running, is_coming=name in coming)
            own.append({"operator": node.config.operator, "consensusKey": name, "state": state})
    return own


def _choose_rotating(
    nodes: Sequence[LocalNode], operators: tuple[str, ...], names: dict[str, Any]
) -> list[LocalNode]:
    """Return the validators here that get a fresh key.

    Raises:
        Failure: one that was named does not certify, or none does.
    """
    chosen = [node for node in nodes if not operators or node.config.operator in operators]
    outside = [node.config.operator for node in chosen if _node_key(node) not in names]
    unknown = sorted(set(operators) - {node.config.operator for node in chosen}) or (
        outside if operators else []
    )
    rotating = [node for node in chosen if _node_key(node) in names]
    if unknown or not rotating:
        raise Failure(
            _("No key was created: {unknown} is not a current validator.", unknown=(unknown or outside)[0]),
            _("rule: only a validator of the current epoch can be given a new key."),
            _("to take part in a future epoch, run: coopd validator ready"),
            "registry.no_operator",
            Exit.USAGE,
        )
    return rotating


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


def _take_fresh(node: LocalNode, answer: dict[str, Any]) -> OwnKey:
    """Return a key that was made before and has signed nothing, or make one."""
    keys = node.open_keys()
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
    nodes: Sequence[LocalNode], answer: dict[str, Any], rotating: list[LocalNode]
) -> list[dict[str, Any]]:
    """Let the other validators whose nodes are here say that they are ready, unless they did not long ago."""
    running = {one["nodeKey"]: one["consensusKey"] for one in answer["epoch"]["validators"]}
    left = {one["consensusKey"]: one["blocksLeft"] for one in answer["ready"]}
    found = []
    for node in nodes:
        key = running.get(_node_key(node))
        if key is not None and node not in rotating and left.get(key, 0) < READY_LEFT_MIN:
            found.append(report_ready(node))
    return found


def _node_key(node: LocalNode) -> str:
    return "0x" + Keyring(node.config.keys_path).entry(NODE_KEY).public_key.hex()
