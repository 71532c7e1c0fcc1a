"""What members read ahead of a vote on a module: its name, what it does, and what votes may call."""

from collections.abc import Callable

from node.client.describe.module_formatter import ModuleTexts
from node.client.describe.schema import find_module, list_commands
from node.common.i18n.rule_changes import Saying
from node.common.i18n.vocabulary import reword
from protocol.builtins import REGISTRY
from protocol.codec import Value
from protocol.contracts.registry.adoption import adopt
from protocol.plugin.v2 import VOTE, Module
from protocol.vm.contract import RETIRED, Method


def explain_adoption(call: Value, name_type: Callable[[int], str]) -> tuple[Saying, ...]:
    """Return a heading and what a call decides; nothing unless it names the very version that is here.

    Args:
        name_type: says the name of a type of proposals.
    """
    match call:
        case (adopt.contract, adopt.id, _, (int(number), int(version), fingerprint, int(calling))):
            module = find_module(number) if version == RETIRED else REGISTRY.find(number, version)
            if isinstance(module, Module) and version == RETIRED:
                return _explain_end(module)
            if isinstance(module, Module) and fingerprint == module.compute_fingerprint():
                return _explain_version(module, name_type(calling) if calling else "")
    return ()


def _explain_end(module: Module) -> tuple[Saying, ...]:
    en, zh = module.words.title
    return (
        Saying(f"{en}: switch the module off", reword(f"停用模块“{zh}”")),
        Saying(
            "This is refused while the module holds money or has unsettled items. Its records remain "
            "readable.",
            "模块里还有钱或有事没了结时，不能停用。已有的记录仍可查看。",
        ),
    )


def _explain_version(module: Module, calling: str) -> tuple[Saying, ...]:
    (en, zh), version = module.words.title, module.version
    said = [
        Saying(f"{en}: run version {version} of the module", reword(f"启用模块“{zh}”的第 {version} 版")),
        Saying(module.words.purpose[0], reword(module.words.purpose[1])),
        Saying(
            "The module can move only money that is paid into it, or that the owner authorises it to "
            "collect.",
            "模块只能动用交给它的钱，和本人授权它扣的钱。",
        ),
    ]
    commands = list_commands(module)
    if earlier := REGISTRY.find(module.id, version - 1) if version > 1 else None:
        new = [one for one in commands if one.id not in [old.id for old in earlier.methods]]
        said += [_quote(module, one, "New in this version: ", "这一版新增：") for one in new]
    for one in commands if calling else ():
        if VOTE in one.capabilities:
            said.append(
                _quote(module, one, f'A vote of the type "{calling}" may: ', f"“{calling}”类表决可以：")
            )
    return tuple(said)


def _quote(module: Module, method: Method, english: str, chinese: str) -> Saying:
    return Saying(
        english + ModuleTexts(module, "en").purpose(method),
        chinese + ModuleTexts(module, "zh").purpose(method),
    )
