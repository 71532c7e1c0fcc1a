"""Payroll check-off: deduction lists for employers, and the schedules that they send back."""
