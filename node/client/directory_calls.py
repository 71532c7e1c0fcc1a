"""Turn the calls that an upload to the member directory returns into instructions to sign."""

from collections.abc import Iterable, Mapping
from typing import Any

from node.client.json_values import camel, kind_value
from protocol.codec import Value
from protocol.contracts.directory.contract import CONTRACT
from protocol.errors import Code, Rejected
from protocol.vm.program import literal


def read_calls(calls: Iterable[Mapping[str, Any]], hrp: str) -> list[Value]:
    """Return the instructions of a program's first actor for `calls` or `request` of an upload.

    Raises:
        Rejected: a call is not one of the contract `directory`, or an argument is not of its kind.
    """
    methods = {f"{CONTRACT.name}.{method.name}": method for method in CONTRACT.methods}
    instructions: list[Value] = []
    for call in calls:
        if (method := methods.get(call["method"])) is None:
            raise Rejected(Code.UNKNOWN_METHOD, "an upload names a call of another contract")
        arguments = [
            kind_value(field.kind, call["arguments"].get(camel(field.name)), hrp, field.name)
            for field in method.arguments
        ]
        instructions.append((CONTRACT.id, method.id, 0, tuple(map(literal, arguments))))
    return instructions
