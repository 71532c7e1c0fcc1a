"""Build a call from the name of a contract's method and from arguments as a Python program has them."""

from collections.abc import Mapping, Sequence
from typing import Any, Final

from node.client.arguments import find_method, pin_program
from node.client.context import Context
from node.client.json_values import choice_json, from_hex, parse_network_address
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NOTHING_SIGNED, SENTENCE_ABOUT
from node.common.i18n.translation import as_message, detail_of
from protocol.codec import Value
from protocol.errors import Rejected
from protocol.types import Address
from protocol.vm.kinds import Data, Field, Fields, Kind, Many, Maybe, Named
from protocol.vm.program import NO_ACTOR, acted_by, literal

_TEXT_KINDS: Final = ("memo", "ref", "cash ref")
"""Bytes that people write. Text for any other bytes is 0x-hex."""
_DECISION: Final = "program or nothing"
"""The program of a proposal, which the co-op runs as itself."""


def build_call(context: Context, owner: Address, name: str, arguments: Mapping[str, Any]) -> Value:
    """Return a call, as `Account.build_call` describes."""
    contract, method = find_method(name, context.contracts)
    own = {} if method.owner_at < 0 else {method.arguments[method.owner_at].name: owner}
    values = _convert_fields(context, method.arguments, own | _strip_names(arguments), name)
    return (contract.id, method.id, 0, tuple(map(literal, values)))


def convert_argument(context: Context, kind: Kind, given: Any, path: str) -> Value:
    """Return the value of an argument as a program writes it.

    Raises:
        Failure: call.bad_argument.
    """
    try:
        value: Value = _convert(context, kind, given, path)
    except Rejected as rejected:
        raise bad_argument(path, as_message(detail_of(rejected))) from None
    if not kind.holds(value):
        raise bad_argument(path, _("{value} is not {kind}", value=ascii(given)[:80], kind=_describe(kind)))
    return value


def bad_argument(path: str, why: Message) -> Failure:
    """Return the failure for an argument that cannot be used."""
    return Failure(
        NOTHING_SIGNED,
        SENTENCE_ABOUT(subject=path, text=why),
        _("correct the argument"),
        "call.bad_argument",
        Exit.USAGE,
    )


def _convert(context: Context, kind: Kind, given: Any, path: str) -> Any:
    match kind, given:
        case _, None:
            return None
        case Maybe(), _:
            return _convert(context, kind.kind, given, path)
        case Many(), list() | tuple():
            items = enumerate(given)
            return tuple(convert_argument(context, kind.kind, item, f"{path}[{at}]") for at, item in items)
        case Fields(), Mapping():
            return _convert_fields(context, kind.fields, _strip_names(given), path)
        case Named(), str():
            return {choice_json(kind.choice, number): number for number in kind.words}.get(given, given)
        case Data(), str() if kind.name.startswith("address"):
            return parse_network_address(given, context.profile.chain().hrp)
        case Data(), str() if kind.name in _TEXT_KINDS:
            return _encode(given)
        case Data(), str():
            return from_hex(given)
        case Data(), list() if kind.name.startswith("program"):
            calls = [acted_by(NO_ACTOR, call) for call in given] if kind.name == _DECISION else given
            return pin_program(tuple(calls), context.contracts) if calls else b""
    return given


def _convert_fields(
    context: Context, fields: Sequence[Field], given: Mapping[str, Any], path: str
) -> tuple[Value, ...]:
    names = [field.name for field in fields]
    if unknown := [name for name in given if name not in names]:
        why = _("it has no {name}, but only: {names}", name=unknown[0], names=", ".join(names))
        raise bad_argument(path, why)
    if missing := [one.name for one in fields if one.name not in given and not isinstance(one.kind, Maybe)]:
        raise bad_argument(path, _("it also needs: {names}", names=", ".join(missing)))
    return tuple(
        convert_argument(context, field.kind, given.get(field.name), f"{path}.{field.name}")
        for field in fields
    )


def _strip_names(arguments: Mapping[str, Any]) -> dict[str, Any]:
    """Accept `from_` for `from`, and likewise for the other names that Python reserves."""
    return {name.rstrip("_"): value for name, value in arguments.items()}


def _encode(text: str) -> bytes | str:
    """Encode text. What UTF-8 cannot hold stays text, which no kind of bytes accepts."""
    try:
        return text.encode()
    except UnicodeEncodeError:
        return text


def _describe(kind: Kind) -> Message:
    match kind:
        case Maybe():
            return _describe(kind.kind)
        case Data():
            return _("{kind}, of {low} to {high} bytes", kind=kind.name, low=kind.low, high=kind.high)
    return _("of the kind {kind}", kind=kind.name[:60])
