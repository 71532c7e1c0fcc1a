"""Instructions by name, made from the schemas of the contracts: `treasury.approve(payment=1)`.

Names and the number of arguments are checked here. Values are not, so that a test can see them refused.
"""

from inspect import Parameter, Signature
from keyword import iskeyword
from typing import Any

from protocol.builtins import BUILTINS, LATER_VERSIONS
from protocol.codec import Value
from protocol.modules import MODULES
from protocol.vm.contract import GOV, Contract, Method
from protocol.vm.program import NO_ACTOR, TAG_RESULT, acted_by, literal

Instruction = tuple[int, int, Value, tuple[Value, ...]]
"""Contract, method, actor, arguments."""


class Call:
    """Makes instructions of one method. `key` names the method in a grant, a pause or a type of votes."""

    def __init__(self, contract: Contract, method: Method) -> None:
        self.__name__ = f"{contract.name}.{method.name}"
        self.id = method.id
        self.key = (int(contract.id), method.id)
        self._actor = NO_ACTOR if method.capabilities == (GOV,) else 0
        names = [f"{f.name}_" if iskeyword(f.name) else f.name for f in method.arguments]
        self._signature = Signature([Parameter(name, Parameter.POSITIONAL_OR_KEYWORD) for name in names])

    def __call__(self, *values: Any, actor: Value = None, **named: Any) -> Instruction:
        """Return an instruction. A person stands for their address; `class` is written `class_`.

        Args:
            actor: by default the first of the transaction, or none for a method that only a vote may call.
        """
        bound = self._signature.bind(*values, **named).args
        arguments = tuple(getattr(value, "address", value) for value in bound)
        return (*self.key, self._actor if actor is None else actor, arguments)


class Calls:
    """The methods of a contract as attributes."""

    def __init__(self, contract: Contract) -> None:
        self.id = int(contract.id)
        vars(self).update({method.name: Call(contract, method) for method in contract.methods})


def make_call(name: str, *values: Value) -> Instruction:
    """Return the first actor's call of `contract.method`, from plain values."""
    contract, method = name.split(".")
    return getattr(_NEWEST[contract], method)(*map(literal, values), actor=0)


def as_vote(*calls: Any) -> tuple[Value, ...]:
    """Return instructions as a passed proposal runs them: without the first actor of a transaction."""
    return tuple(acted_by(NO_ACTOR, call) if len(call) == 4 and call[2] == 0 else call for call in calls)


def result_of(instruction: int) -> Value:
    """Return the argument that stands for the result of an earlier instruction."""
    return (TAG_RESULT, instruction)


_NEWEST = {contract.name: Calls(contract) for contract in (*BUILTINS, *LATER_VERSIONS, *MODULES)}

assets = _NEWEST["assets"]
audit = _NEWEST["audit"]
auth = _NEWEST["auth"]
bank = _NEWEST["bank"]
charges = _NEWEST["charges"]
controls = _NEWEST["controls"]
credit = _NEWEST["credit"]
directory = _NEWEST["directory"]
docs = _NEWEST["docs"]
grants = _NEWEST["grants"]
ledger = _NEWEST["ledger"]
lending = _NEWEST["lending"]
members = _NEWEST["members"]
multisig = _NEWEST["multisig"]
opening = _NEWEST["opening"]
privacy = _NEWEST["privacy"]
recovery = _NEWEST["recovery"]
registry = _NEWEST["registry"]
savings = _NEWEST["savings"]
sched = _NEWEST["sched"]
security = _NEWEST["security"]
settlement = _NEWEST["settlement"]
shares = _NEWEST["shares"]
surplus = _NEWEST["surplus"]
teller = _NEWEST["teller"]
treasury = _NEWEST["treasury"]
voting = _NEWEST["voting"]
