"""Turn the calls that a gateway has prepared, as for an upload, into instructions to sign."""

from collections.abc import Iterable, Mapping
from typing import Any

from node.client.json_values import camel, kind_value
from protocol.codec import Value
from protocol.contracts.directory.contract import CONTRACT
from protocol.errors import Code, Rejected
from protocol.vm.contract import Contract
from protocol.vm.program import literal


def read_calls(
    calls: Iterable[Mapping[str, Any]], hrp: str, contracts: Iterable[Contract] = (CONTRACT,)
) -> list[Value]:
    """Return the instructions of a program's first actor for `calls` or `request` of an upload.

    Raises:
        Rejected: a call is not one of these contracts, or an argument is not of its kind.
    """
    methods = {f"{one.name}.{method.name}": (one.id, method) for one in contracts for method in one.methods}
    instructions: list[Value] = []
    for call in calls:
        if call["method"] not in methods:
            raise Rejected(Code.UNKNOWN_METHOD, "an upload names a call of another contract")
        contract, method = methods[call["method"]]
        arguments = [
            kind_value(field.kind, call["arguments"].get(camel(field.name)), hrp, field.name)
            for field in method.arguments
        ]
        instructions.append((contract, method.id, 0, tuple(map(literal, arguments))))
    return instructions
