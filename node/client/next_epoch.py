"""The validators of a proposed epoch, and the rules of the registry that would refuse it.

From what `chain_getMigration` and `chain_getEvidence` answered alone: nothing is asked or sent here, so a
refusal names operators and numbers before anything is signed. The chain checks all of it again.
"""

from typing import Any, Final

from node.common.failure import Exit, Failure
from node.common.i18n.message import Bilingual, Template, join_messages
from node.common.i18n.shared_messages import NOBODY
from protocol.params import BFT_VALIDATORS_MIN

KEY_DIGITS_MIN: Final = 8
"""So many hexadecimal digits of a consensus key name it."""
LEFT: Final = {
    "blocksLeft": Template("{count:,} blocks", "{count:,} 个区块"),
    "secondsLeft": Template("{count:,} seconds", "{count:,} 秒"),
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
                Bilingual("is a current validator", "本届在任"),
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
                Bilingual(
                    "Nothing was decided: {engine} needs more validators.",
                    "未作决定：{engine} 需要更多验证者。",
                    engine=engine.upper(),
                ),
                Bilingual(
                    "rule: at least {low} are required; this change has {count}: {names}.",
                    "规则：至少 {low}；这项变更有 {count}：{names}。",
                    low=low,
                    count=len(chosen),
                    names=names,
                ),
                Bilingual(
                    "add operators that are ready: --add NAME. To list them: coopd consensus migrate status",
                    "请加入已就绪者：--add NAME。查看：coopd consensus migrate status",
                ),
                "registry.too_few",
            )
        )
    ready = {one["consensusKey"]: one for one in answer["ready"]}
    for one in chosen:
        said = ready.get(one["consensusKey"])
        if said is None or said["blocksLeft"] <= 0:
            when = Bilingual("has never done so", "从未声明")
            if said is not None:
                when = Bilingual(
                    "last did so at block {height:,}", "在区块 {height:,} 声明过", height=said["height"]
                )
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
                    Bilingual(
                        "Nothing was decided: {operator} is suspended.",
                        "未作决定：{operator} 已被停权。",
                        operator=one["operator"],
                    ),
                    Bilingual(
                        "rule: an operator with evidence of misbehaviour against it cannot be a validator; "
                        "{operator} was convicted of a {kind} at block {height:,}.",
                        "规则：有违规记录的不能参加；{operator} 在区块 {height:,} 被认定 {kind}。",
                        operator=deed["operator"],
                        kind=deed["kind"].replace("_", " "),
                        height=deed["height"],
                    ),
                    Bilingual(
                        "see: coopd validator evidence; to reinstate the operator: coopd validator lift "
                        "{operator}",
                        "请看：coopd validator evidence；解除：coopd validator lift {operator}",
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
            Bilingual(
                "Nothing was decided: this is for the members to decide.", "未作决定：这件事由社员决定。"
            ),
            Bilingual(
                "rule: the board can no longer make decisions that the members have taken over.",
                "规则：社员已收回的事项，理事会不再决定。",
            ),
            Bilingual(
                'propose it to the members: coop propose TYPE TITLE "$(coopd consensus migrate program ...)"',
                '请向社员提案：coop propose TYPE TITLE "$(coopd consensus migrate program ...)"',
            ),
            "registry.for_members",
        )
    ]


def describe_remaining(pending: dict[str, Any]) -> Bilingual:
    """Say how far the seal of a decided change is."""
    parts = [unit(count=pending[name]) for name, unit in LEFT.items() if pending[name]]
    return Bilingual(
        "in {parts}",
        "还有 {parts}",
        parts=join_messages(parts or [LEFT["blocksLeft"](count=0)], " and ", "和 "),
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
            Bilingual("Which operator named {name} do you mean?", "指的是哪个 {name}？", name=name),
            Bilingual(
                "{count} operators with that name are ready, with the keys {keys}...",
                "有 {count} 个以这个名字就绪，密钥为 {keys}...",
                count=len(found),
                keys=keys,
            ),
            Bilingual(
                "specify the key: --add {consensus_key}",
                "请指定密钥：--add {consensus_key}",
                consensus_key=found[0]["consensusKey"][2:18],
            ),
            "registry.which",
            Exit.USAGE,
        )
    if not found:
        raise _no_such(
            name, Bilingual("is ready", "已就绪"), sorted(one["operator"] for one in answer["ready"])
        )
    return dict(found[0])


def _check_once(chosen: list[dict[str, Any]]) -> None:
    names = [one["operator"] for one in chosen]
    twice = next((name for name in names if names.count(name) > 1), None)
    if twice is not None:
        raise Failure(
            Bilingual(
                "Nothing was decided: an operator would have two validators.",
                "未作决定：一家运营方将签名确认两次。",
            ),
            Bilingual(
                "rule: each operator has one vote; {twice} is already a validator.",
                "规则：一家运营方一票；{twice} 已经在任。",
                twice=twice,
            ),
            Bilingual(
                "omit --add {twice}, or remove its old key: --remove {twice}",
                "请去掉 --add {twice}，或移除其旧密钥：--remove {twice}",
                twice=twice,
            ),
            "registry.twice",
        )


def _no_such(name: str, what: Bilingual, names: list[str]) -> Failure:
    return Failure(
        Bilingual(
            "Nothing was decided: no operator named {name} {what}.",
            "未作决定：没有{what}的运营方 {name}。",
            name=name[:70],
            what=what,
        ),
        Bilingual(
            "the operator must be one that {what} (at present: {names}).",
            "{what}者：{names}。",
            what=what,
            names=", ".join(names) or NOBODY,
        ),
        Bilingual(
            "choose one of them, or first run this on the operator's node: coopd validator ready",
            "请从中指定一个，或先在其节点执行：coopd validator ready",
        ),
        "registry.no_operator",
    )


def _change_pending(pending: dict[str, Any]) -> Failure:
    return Failure(
        Bilingual("Nothing was decided: another change is already scheduled.", "未作决定：已有另一变更。"),
        Bilingual(
            "rule: only one change can be scheduled at a time; the change to {protocol} has its seal at "
            "block {seal_height:,}, {pending}.",
            "规则：一次一个变更；改为 {protocol} 者在区块 {seal_height:,} 交接，{pending}。",
            protocol=pending["protocol"].upper(),
            seal_height=pending["sealHeight"],
            pending=describe_remaining(pending),
        ),
        Bilingual(
            "wait for it, or cancel it: coopd consensus migrate cancel",
            "请等待，或取消：coopd consensus migrate cancel",
        ),
        "registry.change_pending",
    )


def _not_ready(one: dict[str, Any], when: str, answer: dict[str, Any]) -> Failure:
    return Failure(
        Bilingual(
            "Nothing was decided: {operator} is not ready.",
            "未作决定：{operator} 未就绪。",
            operator=one["operator"],
        ),
        Bilingual(
            "rule: every validator must have declared itself ready within the last {ready_blocks:,} blocks; "
            "{operator} {when}, and the chain is at block {height:,}.",
            "规则：每个验证者须在 {ready_blocks:,} 个区块内声明；{operator} {when}，账本在 {height:,}。",
            ready_blocks=answer["readyBlocks"],
            operator=one["operator"],
            when=when,
            height=answer["height"],
        ),
        Bilingual(
            "on the node of {operator}, run: coopd validator ready",
            "请在 {operator} 的节点执行：coopd validator ready",
            operator=one["operator"],
        ),
        "registry.not_ready",
    )


def _lacks_engine(one: dict[str, Any], said: dict[str, Any], engine: str) -> Failure:
    return Failure(
        Bilingual(
            "Nothing was decided: the software of {operator} does not support this engine.",
            "未作决定：{operator} 的软件没有这个引擎。",
            operator=one["operator"],
        ),
        Bilingual(
            "rule: every validator must support {engine}; {software} supports {names}.",
            "规则：每个验证者须支持 {engine}；{software} 支持 {names}。",
            engine=engine.upper(),
            software=said["software"],
            names=", ".join(said["engines"]),
        ),
        Bilingual(
            "upgrade the node of {operator}, then run this on it: coopd validator ready",
            "请升级 {operator} 的节点，然后在其上：coopd validator ready",
            operator=one["operator"],
        ),
        "registry.engine_unsupported",
    )
