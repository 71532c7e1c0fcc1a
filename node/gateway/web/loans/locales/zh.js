// The Chinese texts of prepayments and top-ups.
export const TEXTS = {
  'prepay.note': '提前还本会缩短期限或降低每期还款额，下一期仍须按时还。只想早点交下一期，请选“现在还款”。',
  'reschedule.note': '贷款审批小组可以把您的欠款改分新的期数。期数越多，利息越多。批准之前，仍按原计划还款。',
  'reschedule.rows': '新的期数',
  'topUp.cash': '实际到手',
  'topUp.fee': '其中续贷手续费',
  'topUp.fees': '手续费',
  'topUp.note': '新贷款先结清这笔贷款，余款付给您。担保人须重新签名。',
  'topUp.payoff': '结清原贷款',
  'topUp.principal': '新贷款金额',
  'topUp.rows': '期数',
};
