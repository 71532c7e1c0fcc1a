"""The roles that internal control knows by name, and the pairs of them that one person may not hold."""

from collections.abc import Sequence
from itertools import combinations
from typing import Final

from protocol.contracts.assets.deposits import CASHIER as CASHIER
from protocol.contracts.assets.records import AUDITOR
from protocol.contracts.audit.records import SUPERVISORS as SUPERVISORS
from protocol.contracts.lending.records import LOAN_OFFICER as LOAN_OFFICER
from protocol.contracts.members.records import BOARD
from protocol.contracts.treasury.records import TREASURER

CUSTODIAN: Final = "custodian"
"""Tellers and custodians are recorded by `assets`, not as roles. Internal control treats them as roles."""

ELECTED: Final = (BOARD, SUPERVISORS)
"""Only the members give these roles, and only they take them from a living holder."""
NOT_PERSONS: Final = ("directory", "manager")
"""Roles of machines, and read-only ones. Their holders never countersign, and they end no waiver."""

_EXCLUSIVE: Final = (SUPERVISORS, AUDITOR)
_INCOMPATIBLE: Final = ((CASHIER, CUSTODIAN), (CASHIER, LOAN_OFFICER), ("bookkeeper", TREASURER))


def list_incompatible(roles: Sequence[str]) -> list[tuple[str, str]]:
    """List the pairs among one person's roles that two people should hold, in alphabetical order."""
    return [
        (first, second)
        for first, second in combinations(sorted(set(roles)), 2)
        if first in _EXCLUSIVE or second in _EXCLUSIVE or (first, second) in _INCOMPATIBLE
    ]
