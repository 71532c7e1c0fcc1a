"""Read the instructions of a program by name. To write one, use `instruction` of the contract's method."""

from typing import TYPE_CHECKING, NamedTuple

from node.client.known_contracts import INSTALLED, KnownContracts
from protocol import codec
from protocol.codec import Value

if TYPE_CHECKING:
    from protocol.vm.contract import Contract, Method


class NamedCall(NamedTuple):
    """A call of a known method, with its arguments as the program writes them."""

    contract: "Contract"
    method: "Method"
    arguments: dict[str, Value]

    @property
    def name(self) -> str:
        """Return contract and method, such as `assets.transfer`."""
        return f"{self.contract.name}.{self.method.name}"


def name_call(instruction: Value, contracts: KnownContracts = INSTALLED) -> NamedCall | None:
    """Return the call that an instruction makes; None for an assertion, or if it fits no known method."""
    match instruction:
        case (int(contract_id), int(method_id), _, tuple(values)):
            if found := contracts.get_method(contract_id, method_id):
                contract, method = found
                names = [field.name for field in method.arguments]
                if len(names) == len(values):
                    return NamedCall(contract, method, dict(zip(names, values, strict=True)))
    return None


def list_calls(program: Value) -> tuple[Value, ...]:
    """Return the instructions of a transaction's program, or of the bytes of a stored one."""
    match codec.decode(program, len(program)) if isinstance(program, bytes) else program:
        case (_, tuple(calls)):
            return calls
    return ()


def unwrap(argument: Value) -> Value:
    """Return a literal list without its tag; references stay as they are."""
    from protocol.vm.program import TAG_LIST

    if isinstance(argument, tuple) and argument[:1] == (TAG_LIST,):
        return tuple([unwrap(item) for item in argument[1:]])
    return argument
