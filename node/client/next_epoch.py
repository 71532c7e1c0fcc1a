"""The validators of a proposed epoch, and the rules of the registry that would refuse it.

From what `chain_getMigration` and `chain_getEvidence` answered alone: nothing is sent here, so a
refusal names operators and numbers before anything is signed. The chain checks all of it again.
"""

import shlex
import time
from collections.abc import Collection
from typing import Any, Final

from node.client.instructions import list_calls
from node.client.json_values import from_hex, to_hex
from node.client.rpc import RpcClient
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _, join_messages
from node.common.i18n.shared_messages import NOBODY
from node.common.journal.memo_text import format_line
from protocol.addresses import format_address
from protocol.chain.validators import EngineKind
from protocol.codec import Value
from protocol.contracts.policies import address_of_key
from protocol.contracts.registry import epochs
from protocol.params import BFT_VALIDATORS_MIN
from protocol.types import Address, PublicKey

KEY_DIGITS_MIN: Final = 8
"""So many hexadecimal digits of a consensus key name it."""
DELAY_UNITS: Final = {"s": 1, "m": 60, "h": 3_600, "d": 86_400}
LEFT: Final = {
    "blocksLeft": _("{count:,} blocks"),
    "secondsLeft": _("{count:,} seconds"),
}


def choose_validators(
    answer: dict[str, Any], engine: str, add: tuple[str, ...], remove: tuple[str, ...]
) -> list[dict[str, Any]]:
    """Return the validators of the next epoch, from what `chain_getMigration` answered.

    Raises:
        Failure: a rule of the registry would refuse it; names rule, limit and actual value.
    """
    chosen = list_chosen(answer, add, remove)
    _raise_first(list_obstacles(answer, engine, chosen))
    return chosen


def check_change(
    answer: dict[str, Any],
    evidence: dict[str, Any],
    engine: str,
    chosen: list[dict[str, Any]],
    *,
    is_today: bool,
) -> None:
    """Check that the registry would accept a change.

    Args:
        is_today: otherwise, leave out what passes by itself while the members vote.

    Raises:
        Failure: it would not.
    """
    passing = () if is_today else ("registry.not_ready", "registry.change_pending")
    found = [*list_obstacles(answer, engine, chosen), *list_suspended(evidence, chosen)]
    _raise_first([one for one in found if one.label not in passing])


def _raise_first(obstacles: list[Failure]) -> None:
    for obstacle in obstacles:
        raise obstacle


def is_return(answer: dict[str, Any], engine: str) -> bool:
    """Return whether a change leads from BFT back to Raft, which has a method of its own."""
    return bool(answer["epoch"]["protocol"] == "bft") and engine == "raft"


def make_change(
    answer: dict[str, Any], engine: str, chosen: list[dict[str, Any]], at_height: int, not_before: int
) -> tuple[Value, ...]:
    """Return the call that schedules the next epoch."""
    keys = tuple(sorted(PublicKey(from_hex(one["consensusKey"])) for one in chosen))
    if is_return(answer, engine):
        return epochs.return_to_raft.instruction(keys, at_height, not_before)
    return epochs.propose.instruction(EngineKind[engine.upper()].value, keys, at_height, not_before)


def make_cancellation(answer: dict[str, Any]) -> tuple[Value, ...]:
    """Return the call that cancels the scheduled change."""
    return (
        epochs.cancel_return if is_return(answer, answer["pending"]["protocol"]) else epochs.cancel
    ).instruction()


def check_scheduled(answer: dict[str, Any]) -> None:
    """Check that there is a change to cancel."""
    if answer["pending"] is None:
        raise Failure(
            _("Nothing was cancelled: no change is scheduled."),
            _("rule: only a change that has been decided can be cancelled, and only before its seal."),
            _("see: coopd consensus status"),
            "registry.no_change",
        )


def check_suspended(evidence: dict[str, Any], operator: str) -> None:
    """Check that an operator can be reinstated."""
    if operator not in evidence["suspended"]:
        raise Failure(
            _("No operator was reinstated: {operator} is not suspended.", operator=operator[:70]),
            _("the suspended operators are: {names}.", names=", ".join(evidence["suspended"]) or NOBODY),
            _("see: coopd validator evidence"),
            "registry.not_suspended",
        )


def find_node_account(node: dict[str, Any]) -> Address:
    """Return the account of a validator's or a ready operator's node."""
    return address_of_key(PublicKey(from_hex(node["nodeKey"])))


def find_newcomer(answer: dict[str, Any], who: str | Address) -> dict[str, Any]:
    """Return the latest declaration of a node that does not validate, by its name or its account.

    Raises:
        Failure: there is none, or several nodes claim the name.
    """
    validating = {one["nodeKey"] for one in answer["epoch"]["validators"]}
    others = [one for one in answer["ready"] if one["nodeKey"] not in validating]
    found = [one for one in others if who in (one["operator"], find_node_account(one))]
    if not found and isinstance(who, str):
        what = _("is ready to join")
        raise _no_such(who, what, sorted({one["operator"] for one in others}))
    if not found:
        raise Failure(
            _("Nothing was decided: that node is not waiting to join."),
            _("it is a validator already, or has not declared itself ready."),
            _("choose one of them, or first run this on the operator's node: coopd validator ready"),
            "registry.no_operator",
        )
    if (count := len({one["nodeKey"] for one in found})) > 1:
        raise Failure(
            _("Which operator named {name} do you mean?", name=who),
            _("{count} different nodes claim that name.", count=count),
            _("give the operator's key card in place of the name"),
            "registry.which",
            Exit.USAGE,
        )
    return dict(max(found, key=lambda one: one["height"]))


def find_new_key(answer: dict[str, Any], name: str) -> dict[str, Any]:
    """Return the latest declaration of another consensus key by a validator's own node.

    One from before the current epoch does not count, since it may be of a key that was replaced.

    Raises:
        Failure: there is none.
    """
    epoch = answer["epoch"]
    nodes = {(one["operator"], one["nodeKey"]) for one in epoch["validators"]}
    declared = [
        one
        for one in answer["ready"]
        if (one["operator"], one["nodeKey"]) in nodes
        and not one["isValidator"]
        and one["height"] >= epoch["sinceHeight"] - 1
    ]
    found = [one for one in declared if one["operator"] == name]
    if not found:
        raise Failure(
            _("Nothing was decided: {name} has no new consensus key.", name=name[:70]),
            _(
                "these validators have declared one: {names}.",
                names=", ".join(sorted({one["operator"] for one in declared})) or NOBODY,
            ),
            _("first run this on the operator's node: coopd validator rotate"),
            "registry.no_operator",
        )
    return dict(max(found, key=lambda one: one["height"]))


def format_change(answer: dict[str, Any], engine: str, chosen: list[dict[str, Any]], hrp: str) -> str:
    """Write the `coop` command that proposes a change. A name that two nodes claim is given as an account."""
    leaving = {one["nodeKey"]: one for one in answer["epoch"]["validators"]}
    words = [] if engine == answer["epoch"]["protocol"] else ["--engine", engine]
    for one in chosen:
        before, name = leaving.pop(one["nodeKey"], None), one["operator"]
        if before is None:
            claims = {row["nodeKey"] for row in answer["ready"] if row["operator"] == name}
            words += ["--add", name if len(claims) == 1 else format_address(find_node_account(one), hrp)]
        elif before["consensusKey"] != one["consensusKey"]:
            words += ["--new-key", name]
    words += [word for one in leaving.values() for word in ("--remove", one["operator"])]
    return shlex.join(["coop", "network", "change", *words])


def read_delay(answer: dict[str, Any], delay: str) -> int:
    """Return the Unix time, s, that lies so long ahead of now and of the last block; 0 without a delay."""
    if not delay:
        return 0
    number, unit = delay[:-1], DELAY_UNITS.get(delay[-1:])
    if unit is None or not number.isdecimal():
        raise Failure(
            _("Nothing was decided: the delay is not valid."),
            _(
                "a delay is a number followed by one of {names}; you entered {delay}.",
                names=", ".join(DELAY_UNITS),
                delay=delay[:20],
            ),
            _("enter a delay such as 90s, 10m, 2h or 7d"),
            "cli.usage",
            Exit.USAGE,
        )
    return max(int(answer["time"]) // 1_000, int(time.time())) + int(number) * unit


def list_chosen(
    answer: dict[str, Any], add: tuple[str, ...], remove: tuple[str, ...]
) -> list[dict[str, Any]]:
    """Return who is meant: who certifies now and is not removed, and who is added.

    Who stays keeps its consensus key. A name that somebody says of himself proves nothing: when two are
    ready under one name, the key must be named.

    Raises:
        Failure: a name is that of nobody, or of several.
    """
    now = {one["operator"]: one for one in answer["epoch"]["validators"]}
    for name in remove:
        if now.pop(name, None) is None:
            raise _no_such(
                name,
                _("is a current validator"),
                sorted(one["operator"] for one in answer["epoch"]["validators"]),
            )
    chosen = list(now.values()) + [_find_ready(answer, name) for name in add]
    _check_once(chosen)
    return chosen


def list_obstacles(answer: dict[str, Any], engine: str, chosen: list[dict[str, Any]]) -> list[Failure]:
    """List every rule of the registry that would refuse this change now, in the order of the registry."""
    found, pending = [], answer["pending"]
    if pending is not None:
        found.append(_change_pending(pending))
    low = BFT_VALIDATORS_MIN if engine == "bft" else 1
    names = ", ".join(one["operator"] for one in chosen) or NOBODY
    if len(chosen) < low:
        found.append(
            Failure(
                _("Nothing was decided: {engine} needs more validators.", engine=engine.upper()),
                _(
                    "rule: at least {low} are required; this change has {count}: {names}.",
                    low=low,
                    count=len(chosen),
                    names=names,
                ),
                _("add operators that are ready: --add NAME. To list them: coopd consensus migrate status"),
                "registry.too_few",
            )
        )
    ready = {one["consensusKey"]: one for one in answer["ready"]}
    late = [one for one in chosen if ready.get(one["consensusKey"], {}).get("blocksLeft", 0) <= 0]
    if late:
        found.append(_not_ready(late, answer))
    for one in chosen:
        if one not in late and engine not in (said := ready[one["consensusKey"]])["engines"]:
            found.append(_lacks_engine(one, said, engine))
    return found


def list_suspended(evidence: dict[str, Any], chosen: list[dict[str, Any]]) -> list[Failure]:
    """List who of the chosen can be in no next epoch for what it is convicted of: by name, key or node."""
    names = ("operator", "consensusKey", "nodeKey")
    found = []
    for one in chosen:
        deeds = [item for item in evidence["items"] if item["lifted"] is None]
        deed = next((item for item in deeds if any(item[name] == one[name] for name in names)), None)
        if deed is not None:
            found.append(
                Failure(
                    _("Nothing was decided: {operator} is suspended.", operator=one["operator"]),
                    _(
                        "rule: an operator with evidence of misbehaviour against it cannot be a validator; "
                        "{operator} was convicted of a {kind} at block {height:,}.",
                        operator=deed["operator"],
                        kind=deed["kind"].replace("_", " "),
                        height=deed["height"],
                    ),
                    _(
                        "see: coopd validator evidence; to reinstate the operator: coopd validator reinstate "
                        "{operator}",
                        operator=deed["operator"],
                    ),
                    "registry.suspended",
                )
            )
    return found


def warn_of_disconnected(answer: dict[str, Any], consensus_keys: Collection[str]) -> list[Message]:
    """Warn if validators of a proposed epoch have no link to the node that answered.

    A declaration of readiness outlasts its node by days, and the chain cannot know who is running.
    """
    chosen = [one for one in answer["ready"] if one["consensusKey"] in consensus_keys]
    names = sorted(format_line(one["operator"]) for one in chosen if one.get("isConnected") is False)
    text = _(
        "Warning: this gateway's node is not connected to {names}. If too few validators of the next epoch "
        "are running, the ledger will stop."
    )
    return [text(names=join_messages(names))] if names else []


def warn_of_disconnected_in(client: RpcClient, program: bytes) -> list[Message]:
    """Do the same for the changes of epoch in a stored program."""
    changes = [(one.contract, one.id) for one in (epochs.propose, epochs.return_to_raft)]
    keys = [
        to_hex(key)
        for call in list_calls(program or None)
        if isinstance(call, tuple) and call[:2] in changes
        for key in _list_bytes(call)
    ]
    return warn_of_disconnected(client.call("chain_getMigration"), keys) if keys else []


def _list_bytes(value: Value) -> list[bytes]:
    if isinstance(value, tuple):
        return [found for item in value for found in _list_bytes(item)]
    return [value] if isinstance(value, bytes) else []


def list_taken_over(taken: list[int], *, is_return: bool) -> list[Failure]:
    """List whether members alone decide such a change, from what `registry_takenOver` answered.

    Args:
        taken: methods of the registry in which the council has no part.
        is_return: from BFT back to Raft, which has a method of its own.
    """
    if (epochs.return_to_raft if is_return else epochs.propose).id not in taken:
        return []
    return [
        Failure(
            _("Nothing was decided: this is for the members to decide."),
            _("rule: the board can no longer make decisions that the members have taken over."),
            _("propose it to the members: coop network change --vote"),
            "registry.for_members",
        )
    ]


def describe_remaining(pending: dict[str, Any]) -> Message:
    """Say how far the seal of a decided change is."""
    parts = [unit(count=pending[name]) for name, unit in LEFT.items() if pending[name]]
    return _(
        "in {parts}", parts=join_messages(parts or [LEFT["blocksLeft"](count=0)], _(" and ", "separator"))
    )


def _find_ready(answer: dict[str, Any], name: str) -> dict[str, Any]:
    digits = name.lower().removeprefix("0x")
    is_key = len(digits) >= KEY_DIGITS_MIN and all(char in "0123456789abcdef" for char in digits)
    found = [
        one
        for one in answer["ready"]
        if one["operator"] == name or (is_key and one["consensusKey"][2:].startswith(digits))
    ]
    if len(found) > 1:
        keys = ", ".join(one["consensusKey"][2:18] for one in found)
        raise Failure(
            _("Which operator named {name} do you mean?", name=name),
            _(
                "{count} operators with that name are ready, with the keys {keys}...",
                count=len(found),
                keys=keys,
            ),
            _("specify the key: --add {consensus_key}", consensus_key=found[0]["consensusKey"][2:18]),
            "registry.which",
            Exit.USAGE,
        )
    if not found:
        raise _no_such(name, _("is ready"), sorted(one["operator"] for one in answer["ready"]))
    return dict(found[0])


def _check_once(chosen: list[dict[str, Any]]) -> None:
    names = [one["operator"] for one in chosen]
    twice = next((name for name in names if names.count(name) > 1), None)
    if twice is not None:
        raise Failure(
            _("Nothing was decided: an operator would have two validators."),
            _("rule: each operator has one vote; {twice} is already a validator.", twice=twice),
            _("omit --add {twice}, or remove its old key: --remove {twice}", twice=twice),
            "registry.twice",
        )


def _no_such(name: str, what: Message, names: list[str]) -> Failure:
    return Failure(
        _("Nothing was decided: no operator named {name} {what}.", name=name[:70], what=what),
        _(
            "the operator must be one that {what} (at present: {names}).",
            what=what,
            names=", ".join(names) or NOBODY,
        ),
        _("choose one of them, or first run this on the operator's node: coopd validator ready"),
        "registry.no_operator",
    )


def _change_pending(pending: dict[str, Any]) -> Failure:
    return Failure(
        _("Nothing was decided: another change is already scheduled."),
        _(
            "rule: only one change can be scheduled at a time; the change to {protocol} has its seal at "
            "block {seal_height:,}, {pending}.",
            protocol=pending["protocol"].upper(),
            seal_height=pending["sealHeight"],
            pending=describe_remaining(pending),
        ),
        _("wait for it, or cancel it: coopd consensus migrate cancel"),
        "registry.change_pending",
    )


def _not_ready(late: list[dict[str, Any]], answer: dict[str, Any]) -> Failure:
    """Return one refusal that lists all who are not ready."""
    heights = {one["consensusKey"]: one["height"] for one in answer["ready"]}
    names, clauses = join_messages(sorted(one["operator"] for one in late)), []
    for one in sorted(late, key=lambda one: one["operator"]):
        height = heights.get(one["consensusKey"])
        when = (
            _("has never done so") if height is None else _("last did so at block {height:,}", height=height)
        )
        clauses.append(_("{operator} {when}", "not ready", operator=one["operator"], when=when))
    return Failure(
        _("Nothing was decided: {operator} is not ready.", operator=names)
        if len(late) == 1
        else _("Nothing was decided: {names} are not ready.", names=names),
        _(
            "rule: every validator must have declared itself ready within the last {ready_blocks:,} blocks; "
            "{clauses}, and the chain is at block {height:,}.",
            ready_blocks=answer["readyBlocks"],
            clauses=join_messages(clauses),
            height=answer["height"],
        ),
        _("on the node of {operator}, run: coopd validator ready", operator=names),
        "registry.not_ready",
    )


def _lacks_engine(one: dict[str, Any], said: dict[str, Any], engine: str) -> Failure:
    return Failure(
        _(
            "Nothing was decided: the software of {operator} does not support this engine.",
            operator=one["operator"],
        ),
        _(
            "rule: every validator must support {engine}; {software} supports {names}.",
            engine=engine.upper(),
            software=said["software"],
            names=", ".join(said["engines"]),
        ),
        _(
            "upgrade the node of {operator}, then run this on it: coopd validator ready",
            operator=one["operator"],
        ),
        "registry.engine_unsupported",
    )
