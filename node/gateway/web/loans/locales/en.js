// The English texts of prepayments and top-ups.
export const TEXTS = {
  'prepay.note':
    'A prepayment shortens your loan or lowers its instalments. Your next instalment is still due on its day. To pay that early, choose “Pay now”.',
  'reschedule.note':
    'The loan committee can spread what you still owe over a new number of instalments. More instalments cost more interest. Until it agrees, your schedule stays as it is.',
  'reschedule.rows': 'New number of instalments',
  'topUp.cash': 'You receive',
  'topUp.fee': 'Of which top-up fee',
  'topUp.fees': 'Fees',
  'topUp.note': 'A new loan pays this one off, and you receive the rest. Your guarantors must sign again.',
  'topUp.payoff': 'Pays off your old loan',
  'topUp.principal': 'Amount of the new loan',
  'topUp.rows': 'Number of instalments',
};
