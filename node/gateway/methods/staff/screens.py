"""The methods of all screens of the back office."""

from typing import Any, Final

from node.gateway.dispatch import Method
from node.gateway.methods.staff import (
    accounting,
    approvals,
    audit,
    bank_items,
    bank_statements,
    counter_previews,
    dashboard,
    frame,
    governance,
    linking,
    loan_file,
    loans,
    members,
    payout_checks,
    payouts,
    payroll,
    people,
    products,
    reports,
    surplus,
    system,
    till,
)

STAFF_METHODS: Final[tuple[Method[Any], ...]] = (
    *frame.METHODS,
    *linking.METHODS,
    *people.METHODS,
    *members.METHODS,
    *till.METHODS,
    *counter_previews.METHODS,
    *approvals.METHODS,
    *loans.METHODS,
    *loan_file.METHODS,
    *accounting.METHODS,
    *bank_statements.METHODS,
    *bank_items.METHODS,
    *payouts.METHODS,
    *payout_checks.METHODS,
    *surplus.METHODS,
    *dashboard.METHODS,
    *reports.METHODS,
    *audit.METHODS,
    *system.METHODS,
    *governance.METHODS,
    *products.METHODS,
    *payroll.METHODS,
)
