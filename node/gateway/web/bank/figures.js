// A bank reconciliation in words and figures, for the members' page and the back office.
import { h } from '../dom.js';
import { addTexts, dateOfDay, t } from '../i18n.js';
import { amount } from '../money.js';
import { facts, sum } from '../parts.js';
// @ts-ignore: page_script.py resolves the pattern
import * as TABLES from './locales/*.js';

addTexts(TABLES);

const WAITING = { inTransit: 1030, unexplained: 1620, owedByMembers: 1630, unidentified: 2180 };

/** Whether an account of `bank_getStatus` is in order, and the sentence that says so. */
export function reconciliationVerdict({ reconciliation, isOverdue }) {
  if (!reconciliation) return { isGood: false, text: t('bank.verdict.none') };
  const state = BigInt(reconciliation.difference) ? 'differs' : isOverdue ? 'overdue' : 'agrees';
  const values = { day: dateOfDay(reconciliation.day), sum: amount(reconciliation.difference) };
  return { isGood: state === 'agrees', text: t(`bank.verdict.${state}`, values) };
}

/** The two balances and their difference, as pairs for `facts`. */
export const listBalances = (reconciliation, asset) =>
  ['bank', 'books', 'difference'].map((name) => [
    t(`bank.balance.${name}`),
    h('span.sum', amount(reconciliation[name], asset)),
  ]);

export function reconciliationFacts(reconciliation) {
  const waiting = Object.entries(WAITING).map(([name, code]) => {
    const { amount: minor, since } = reconciliation[name];
    const age = since > 0 && h('small', ` · ${t('bank.sinceDay', { day: dateOfDay(since, 'short') })}`);
    return [[t(`bank.class.${code}`), age], sum(minor)];
  });
  return facts(...listBalances(reconciliation), ...waiting, [t('bank.underWay'), sum(reconciliation.payouts)]);
}
