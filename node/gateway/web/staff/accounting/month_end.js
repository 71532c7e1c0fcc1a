// The checks of the month that is being closed.
import { h } from '../../dom.js';
import { DAY, t } from '../../i18n.js';
import { amount } from '../../money.js';
import { isoDay } from '../reports/fields.js';

const OF_AMOUNTS = ['trial_balance', 'suspense'];
const GRAVE = ['trial_balance', 'bank'];
const ROUTES = {
  trial_balance: 'accounting/ledger',
  bank: 'accounting/bank',
  tills: 'dashboard/tills',
  entries: 'accounting/journal',
  payments: 'accounting/expenses',
  suspense: 'accounting/ledger',
  review: 'accounting/review',
};

/** The report that compares the lists with the trial balance. @param {number} day */
export const listsRoute = (day) => `reports/control-accounts/${isoDay(day)}/${isoDay(day)}`;

/** @typedef {{lastDay: number, checks: {kind: string, left: string}[]}} MonthEnd */

/** @param {MonthEnd} monthEnd */
export function monthTitle({ lastDay }) {
  const month = t('accounting.months').split(' ')[new Date(lastDay * DAY * 1000).getUTCMonth()];
  return t('accounting.monthEnd', { month });
}

/**
 * A line of a checklist. Its mark is also said in words, for screen readers.
 * @param {'passed' | 'failed' | 'open-item'} mark
 * @param {any} text
 * @param {any} [end]
 */
export const checkLine = (mark, text, end) =>
  h('li', h(`span.${mark}`, h('span.unseen', t(`accounting.mark.${mark}`)), text), end);

/**
 * @param {MonthEnd} monthEnd
 * @param {boolean} [hasLinks] whether what is left leads to where it is done
 */
export function monthChecks({ checks, lastDay }, hasLinks = false) {
  const routes = { ...ROUTES, lists: listsRoute(lastDay) };
  function line({ kind, left }) {
    const text = t(`accounting.check.${kind}`);
    if (left === '0') return checkLine('passed', text);
    const rest = t(`accounting.left.${kind}`, OF_AMOUNTS.includes(kind) ? { sum: amount(left) } : { n: Number(left) });
    const end = h(GRAVE.includes(kind) ? 'span.bad' : 'span.soft', rest);
    return checkLine('open-item', text, hasLinks ? h('a', { href: `#${routes[kind]}` }, rest) : end);
  }
  return h('ul.lines.checks', checks.map(line));
}
