"""The offices by which somebody reads, as the chain records them at the moment of a call."""

from typing import Final

from node.gateway.permissions.engagements import list_engagements
from node.gateway.service import Call
from protocol.contracts.assets.records import AUDITOR as AUDITOR
from protocol.contracts.auth import REGISTRAR as REGISTRAR
from protocol.contracts.bank.records import BOOKKEEPER as BOOKKEEPER
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.roles import CASHIER as CASHIER
from protocol.contracts.controls.roles import CUSTODIAN as CUSTODIAN
from protocol.contracts.controls.roles import LOAN_OFFICER as LOAN_OFFICER
from protocol.contracts.controls.roles import MANAGER as MANAGER
from protocol.contracts.controls.roles import SUPERVISORS as SUPERVISORS
from protocol.contracts.lending.product_records import PRODUCTS
from protocol.contracts.members.records import BOARD as BOARD
from protocol.contracts.treasury.records import TREASURER as TREASURER
from protocol.types import Address
from protocol.vm.view import View

DESK: Final = "desk"
COMPLIANCE: Final = "compliance"
COMMITTEE: Final = "credit"
"""Also stands for any other role that a loan product names as its committee."""
ENGAGED: Final = "engaged"
"""No role: an auditor whose engagement is running."""

READ_ALL: Final = (BOARD, MANAGER, SUPERVISORS)
COUNTER: Final = (CASHIER, DESK, REGISTRAR, *READ_ALL)
TILLS: Final = (CASHIER, CUSTODIAN, TREASURER, *READ_ALL)
LENDING: Final = (LOAN_OFFICER, COMMITTEE, *READ_ALL)
ACCOUNTING: Final = (BOOKKEEPER, TREASURER, *READ_ALL)
BANKING: Final = ACCOUNTING
STAFF: Final = (CASHIER, DESK, REGISTRAR, LOAN_OFFICER, COMMITTEE, TREASURER, COMPLIANCE, *READ_ALL)
"""Who opens the file of one member at a time."""
SEARCHING: Final = (BOOKKEEPER, *STAFF)
"""Who searches the member directory, and may therefore know any member's name."""


def list_offices(call: Call, view: View, account: Address) -> list[str]:
    """List the offices of an account. The founders count as the board until they hand over."""
    officers = Officers(view)
    held = list(officers.roles.get(account, ()))
    if account in officers.list_founders() or officers.is_founding(account):
        held.insert(0, BOARD)
    if held and any(product.terms.committee in held for _, product in PRODUCTS.scan(view)):
        held.append(COMMITTEE)
    if list_engagements(call, view, account):
        held.append(ENGAGED)
    return list(dict.fromkeys(held))


def caller_holds(call: Call, *offices: str) -> bool:
    """Return whether the caller of a method for officers holds one of some offices.

    A caller with the token holds all.
    """
    if call.caller.proof is None:
        return True
    with call.view() as view:
        return any(office in offices for office in list_offices(call, view, call.caller.proof.address))
