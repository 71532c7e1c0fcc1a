"""What payroll check-off adds to the contract."""

from typing import Final

from protocol.contracts.bank import payroll_records as records
from protocol.contracts.bank.payroll import deduction_lists, distribution, employers, schedules
from protocol.contracts.bank.payroll_errors import PayrollError
from protocol.contracts.mandates import EMPLOYERS, MANDATES

TABLES: Final = (
    EMPLOYERS,
    MANDATES,
    records.LISTS,
    records.LIST_ROWS,
    records.SCHEDULES,
    records.SCHEDULE_ROWS,
    records.WAITING,
    records.PROGRESS,
    records.CREDITS,
    records.REMITTANCES,
)
METHODS: Final = (
    employers.add_employer,
    employers.change_employer,
    employers.end_employer,
    employers.join_payroll,
    employers.leave_payroll,
    deduction_lists.make_deduction_list,
    deduction_lists.continue_deduction_list,
    schedules.accept_schedule,
    schedules.enter_schedule,
    schedules.close_schedule,
    distribution.distribute_payroll,
)
QUERIES: Final = (
    employers.query_employers,
    employers.query_employer,
    employers.query_mandate,
    deduction_lists.query_deduction_list,
    schedules.query_schedule,
)
ERRORS: Final = PayrollError.types()
