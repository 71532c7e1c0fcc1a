"""Calls that a method has prepared, as JSON from which a page or a command builds the transaction to sign."""

from typing import Any

from node.client.instructions import unwrap
from node.client.json_values import camel, kind_json
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.builtins import LATEST
from protocol.codec import Value


class CallToSign(Form):
    """A call to sign, such as `directory.add_record`, with its arguments by name."""

    method: str
    arguments: dict[str, Any]


def write_call(call: Call, instruction: Value) -> CallToSign:
    """Write the instruction of a built-in method."""
    match instruction:
        case (int(contract_id), int(method_id), _, tuple(values)):
            contract = LATEST.by_id[contract_id]
            method = next(one for one in contract.methods if one.id == method_id)
            pairs = zip(method.arguments, map(unwrap, values), strict=True)
            arguments = {camel(one.name): kind_json(one.kind, value, call.facts.hrp) for one, value in pairs}
            return CallToSign(f"{contract.name}.{method.name}", arguments)
    raise AssertionError("an instruction has four parts")
