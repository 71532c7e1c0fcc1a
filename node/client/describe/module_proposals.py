"""What members read ahead of a vote on a module: its name, what it does, and what votes may call."""

from collections.abc import Callable

from node.client.describe.module_formatter import ModuleTexts
from node.client.describe.schema import find_module, list_commands
from node.common.i18n.message import Message, _, computed, declared
from protocol.builtins import REGISTRY
from protocol.codec import Value
from protocol.contracts.registry.adoption import adopt
from protocol.plugin.v2 import VOTE, Module
from protocol.vm.contract import RETIRED, Method


def explain_adoption(call: Value, name_type: Callable[[int], str]) -> tuple[Message, ...]:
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


def _explain_end(module: Module) -> tuple[Message, ...]:
    return (
        _("{title}: switch the module off", title=declared(*module.words.title)),
        _(
            "This is refused while the module holds money or has unsettled items. Its records remain "
            "readable."
        ),
    )


def _explain_version(module: Module, calling: str) -> tuple[Message, ...]:
    title, version = declared(*module.words.title), module.version
    said = [
        _("{title}: run version {version} of the module", title=title, version=version),
        declared(*module.words.purpose),
        _("The module can move only money that is paid into it, or that the owner authorises it to collect."),
    ]
    commands = list_commands(module)
    if earlier := REGISTRY.find(module.id, version - 1) if version > 1 else None:
        new = [one for one in commands if one.id not in [old.id for old in earlier.methods]]
        said += [_("New in this version: {purpose}", purpose=_describe_purpose(module, one)) for one in new]
    for one in commands if calling else ():
        if VOTE in one.capabilities:
            purpose = _describe_purpose(module, one)
            said.append(_('A vote of the type "{name}" may: {purpose}', name=calling, purpose=purpose))
    return tuple(said)


def _describe_purpose(module: Module, method: Method) -> Message:
    return computed(lambda language: ModuleTexts(module, language).purpose(method))
