"""The Python client of a co-op: connect, query, simulate, sign, submit and verify.

The names in `__all__` are the public API; the modules of this package are not.
docs/developers/python-client.md introduces it. Each name is imported when it is first used, so that a program
loads only what it needs.
"""

from importlib import import_module
from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from node.client.account import Account, Prepared
    from node.client.client import Client
    from node.client.errors import Duplicate, OutcomeUnknown, Refused
    from node.client.lists.lines import BadRows
    from node.client.lists.prepared_list import PreparedList
    from node.client.nominees import Nominee, NomineeList
    from node.client.receipt import Receipt
    from node.client.signers import Signer
    from node.client.statement_row import StatementRow
    from node.client.verify.fork import Fork
    from node.client.verify.statements import ProvenStatement
    from node.common.failure import Failure

__all__ = [
    "Account",
    "BadRows",
    "Client",
    "Duplicate",
    "Failure",
    "Fork",
    "Nominee",
    "NomineeList",
    "OutcomeUnknown",
    "Prepared",
    "PreparedList",
    "ProvenStatement",
    "Receipt",
    "Refused",
    "Signer",
    "StatementRow",
]

_MODULES: Final = {
    "Account": "node.client.account",
    "BadRows": "node.client.lists.lines",
    "Client": "node.client.client",
    "Duplicate": "node.client.errors",
    "Failure": "node.common.failure",
    "Fork": "node.client.verify.fork",
    "Nominee": "node.client.nominees",
    "NomineeList": "node.client.nominees",
    "OutcomeUnknown": "node.client.errors",
    "Prepared": "node.client.account",
    "PreparedList": "node.client.lists.prepared_list",
    "ProvenStatement": "node.client.verify.statements",
    "Receipt": "node.client.receipt",
    "Refused": "node.client.errors",
    "Signer": "node.client.signers",
    "StatementRow": "node.client.statement_row",
}

if not TYPE_CHECKING:  # A type checker that saw this function would accept any name.

    def __getattr__(name: str) -> object:
        if name not in _MODULES:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        return getattr(import_module(_MODULES[name]), name)
