"""The validators of a proposed epoch, and the rules of the registry that would refuse it.

From what `chain_getMigration` and `chain_getEvidence` answered alone: nothing is asked or sent here, so a
refusal names operators and numbers before anything is signed. The chain checks all of it again.
"""

from typing import Any, Final

from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _, join_messages
from node.common.i18n.shared_messages import NOBODY
from protocol.params import BFT_VALIDATORS_MIN

KEY_DIGITS_MIN: Final = 8
"""So many hexadecimal digits of a consensus key name it."""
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
    for obstacle in list_obstacles(answer, engine, chosen):
        raise obstacle
    return chosen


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
    for one in chosen:
        said = ready.get(one["consensusKey"])
        if said is None or said["blocksLeft"] <= 0:
            when = _("has never done so")
            if said is not None:
                when = _("last did so at block {height:,}", height=said["height"])
            found.append(_not_ready(one, when, answer))
        elif engine not in said["engines"]:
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


def list_taken_over(taken: list[int], *, is_return: bool) -> list[Failure]:
    """List whether members alone decide such a change, from what `registry_takenOver` answered.

    Args:
        taken: methods of the registry in which the council has no part.
        is_return: from BFT back to Raft, which has a method of its own.
    """
    from protocol.contracts.registry import epochs

    if (epochs.return_to_raft if is_return else epochs.propose).id not in taken:
        return []
    return [
        Failure(
            _("Nothing was decided: this is for the members to decide."),
            _("rule: the board can no longer make decisions that the members have taken over."),
            _('propose it to the members: coop propose TYPE TITLE "$(coopd consensus migrate program ...)"'),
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


def _not_ready(one: dict[str, Any], when: str, answer: dict[str, Any]) -> Failure:
    return Failure(
        _("Nothing was decided: {operator} is not ready.", operator=one["operator"]),
        _(
            "rule: every validator must have declared itself ready within the last {ready_blocks:,} blocks; "
            "{operator} {when}, and the chain is at block {height:,}.",
            ready_blocks=answer["readyBlocks"],
            operator=one["operator"],
            when=when,
            height=answer["height"],
        ),
        _("on the node of {operator}, run: coopd validator ready", operator=one["operator"]),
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
