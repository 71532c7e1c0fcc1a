"""Faults: exceptions in contract code, which the kernel contains instead of stopping the node.

Only the fact that something faulted may reach the state or a receipt. The type, text and line of an exception
differ between releases and versions of Python, so they go to the shell as a `Fault` beside the result.

*Source*: docs/internals/fault-containment.md.
"""

from dataclasses import dataclass
from typing import Final

from protocol.errors import MACHINE_ERRORS, Code, Rejected
from protocol.vm.view import View

FAULT_RULE: Final = "vm.fault"
"""The rule in the receipt of a job that faulted."""


@dataclass(frozen=True, slots=True)
class Fault:
    """An exception that was contained.

    Args:
        error: with its traceback. Its notes name the methods that were running, innermost first. Its text may
            hold the data of members.
        id: of the transaction, of the job's run, or of the parked item.
        place: what was running, such as `job 7`.
    """

    error: Exception
    id: bytes
    place: str


class Faulted(Rejected):
    """A transaction met a fault. Nothing of it was applied, and it cannot stand in the block.

    Args:
        gas: used until the fault. Nobody pays for it, so a node limits how much of it a sender may cause.
    """

    def __init__(self, fault: Fault, gas: int = 0) -> None:
        super().__init__(Code.FAULT)
        self.fault = fault
        self.gas = gas


def is_fault(view: View, error: Exception) -> bool:
    """Return whether every node that runs the same code on the same state meets this exception."""
    return not view.has_failed_to_read and not isinstance(error, MACHINE_ERRORS)
