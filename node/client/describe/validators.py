"""A change of validators or of the consensus engine in sentences, by operators' names.

Anybody can declare a node ready under any name. So only a node that validates today is shown by its name
alone; any other is shown with the address of its account, which its operator can confirm.
"""

import re
from typing import Any, Final

from node.client.next_epoch import find_node_account
from node.common.i18n.dates import say_time
from node.common.i18n.message import Message, _, join_messages, verbatim
from protocol.addresses import format_address
from protocol.chain.validators import EngineKind

ENGINE_NAMES: Final = {"raft": "Raft", "bft": "BFT"}
_PLAIN_NAME: Final = re.compile(r"[A-Za-z0-9_.-]+", re.ASCII)
SHOWN_TIME_MAX: Final = 1 << 37
"""Seconds; within what a calendar can show."""


def explain_change(
    values: dict[str, Any], answer: dict[str, Any], hrp: str, utc_offset_seconds: int
) -> list[Message]:
    """Say what a change of epoch does; nothing if one of its keys or values cannot be put into words.

    Args:
        values: the arguments of `registry.propose` or `registry.return_to_raft`, as JSON-RPC writes them.
        answer: of `chain_getMigration`.
    """
    number, keys = values.get("engine", EngineKind.RAFT), values["consensusKeys"]
    seal, time = values["sealHeight"], values["notBefore"]
    if not isinstance(keys, list) or not all(isinstance(one, int) for one in (number, seal, time)):
        return []
    if number not in tuple(EngineKind) or not 0 <= time <= SHOWN_TIME_MAX:
        return []
    engine = EngineKind(number).name.lower()
    current = answer.get("epoch", {}).get("validators", [])
    known = {one["consensusKey"]: one for one in (*answer.get("ready", ()), *current)}
    if not keys or not all(isinstance(key, str) and key in known for key in keys):
        return []
    chosen = sorted([known[key] for key in keys], key=lambda one: one["operator"])
    names, was = join_messages(map(_name_operator, chosen)), answer["epoch"]["protocol"]
    if engine == was:
        text = _("The validators under {engine} will be {names}.")
    else:
        text = _("The co-op moves from {was} to {engine}, with the validators {names}.")
    sentences = [text(was=ENGINE_NAMES[was], engine=ENGINE_NAMES[engine], names=names)]
    sentences += _list_changes(chosen, current, hrp)
    if seal:
        sentences.append(_("It waits for block {seal:,}.", seal=seal))
    if time:
        text = _("It waits until {time}.")
        sentences.append(text(time=say_time(time, utc_offset_seconds)))
    return sentences


def _list_changes(chosen: list[dict[str, Any]], current: list[dict[str, Any]], hrp: str) -> list[Message]:
    """Say who joins, who gets a new consensus key and who leaves."""
    today = {(one["operator"], one["nodeKey"]): one for one in current}
    sentences = []
    for one in chosen:
        before, name = today.pop((one["operator"], one["nodeKey"]), None), _name_operator(one)
        if before is None:
            text = _("Joining: {name}, whose node has the account {account}.")
            sentences.append(text(name=name, account=format_address(find_node_account(one), hrp)))
        elif before["consensusKey"] != one["consensusKey"]:
            text = _("The node of {name} gets a new consensus key.")
            sentences.append(text(name=name))
    if today:
        names = join_messages(sorted(map(_name_operator, today.values())))
        sentences.append(_("Leaving: {names}.", names=names))
    return sentences


def _name_operator(validator: dict[str, Any]) -> Message:
    """Return an operator's name, in quotation marks if it could pass for several names or a sentence."""
    name = validator["operator"]
    return verbatim(name if _PLAIN_NAME.fullmatch(name) else ascii(name))
