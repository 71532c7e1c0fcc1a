"""What people see of internal control, as functions of a state: the approvals queue and its reports."""
