// The English texts of a member's payroll mandate.
export const TEXTS = {
  'payroll.badNumber': 'Enter the number as it is on your payslip.',
  'payroll.change': 'Change the mandate',
  'payroll.credited': 'You are credited when your employer’s payment reaches the co-op’s bank account.',
  'payroll.employer': 'Employer',
  'payroll.joined': '{name} will deduct from your pay, beginning with the next deduction list.',
  'payroll.joins': 'Authorise {name} to deduct these amounts from your pay every month.',
  'payroll.keepsNumber': 'The member directory keeps your staff number, {number}.',
  'payroll.leave': 'End the mandate',
  'payroll.leaves': 'End the deductions from your pay. Your loans remain due.',
  'payroll.left': 'Your mandate has ended.',
  'payroll.loans': 'Loan instalments and arrears',
  'payroll.loans.no': 'Not deducted',
  'payroll.loans.yes': 'Deducted',
  'payroll.maximum': 'Maximum a month',
  'payroll.none': 'The co-op has no payroll check-off that you can join.',
  'payroll.order':
    'Leave empty what you do not want. Within a maximum, loans come first, then savings, then shares.',
  'payroll.savings': 'Savings account {n}',
  'payroll.shares': 'Towards shares',
  'payroll.staffNumber': 'Staff number',
};
