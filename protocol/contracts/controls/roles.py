"""The roles that internal control knows by name, and the pairs of them that one person may not hold."""

from collections.abc import Sequence
from itertools import combinations
from typing import Final

from protocol.contracts.assets.deposits import CASHIER as CASHIER
from protocol.contracts.assets.records import AUDITOR
from protocol.contracts.audit.records import SUPERVISORS as SUPERVISORS
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.lending.records import LOAN_OFFICER as LOAN_OFFICER
from protocol.contracts.members.records import BOARD
from protocol.contracts.treasury.records import TREASURER

CUSTODIAN: Final = "custodian"
"""Tellers and custodians are recorded by `assets`, not as roles. Internal control treats them as roles."""

MANAGER: Final = "manager"
BOOKKEEPER: Final = "bookkeeper"

SECOND_OFFICERS: Final = (MANAGER, TREASURER)
"""Like directors, they may countersign in every duty of two or three officers."""
PREPARERS: Final = (BOOKKEEPER, *SECOND_OFFICERS, BOARD)
"""They may prepare anything in the accounts and at the bank."""
ELECTED: Final = (BOARD, SUPERVISORS)
"""Only the members give these roles, and only they take them from a living holder."""

_EXCLUSIVE: Final = (SUPERVISORS, AUDITOR)
_INCOMPATIBLE: Final = ((CASHIER, CUSTODIAN), (CASHIER, LOAN_OFFICER), (BOOKKEEPER, TREASURER))
_LATER_INCOMPATIBLE: Final = (
    (BOOKKEEPER, MANAGER),
    (CASHIER, MANAGER),
    (CUSTODIAN, MANAGER),
    ("desk", "registrar"),
)


def list_unsigning(rules: ControlsRules) -> tuple[str, ...]:
    """List the roles of machines, and read-only ones. Their holders never countersign, and end no waiver."""
    return ("directory",) if rules.imprest_limits else ("directory", MANAGER)


def list_incompatible(roles: Sequence[str], rules: ControlsRules) -> list[tuple[str, str]]:
    """List the pairs among one person's roles that two people should hold, in alphabetical order."""
    pairs = (*_INCOMPATIBLE, *(_LATER_INCOMPATIBLE if rules.imprest_limits else ()))
    return [
        (first, second)
        for first, second in combinations(sorted(set(roles)), 2)
        if first in _EXCLUSIVE or second in _EXCLUSIVE or (first, second) in pairs
    ]
