// Small pieces that the lists, the appraisal and the loan file share.
import { h } from '../../dom.js';
import { dateOfDay, percent, t } from '../../i18n.js';
import { amount } from '../../money.js';
import { badge } from '../parts.js';
import { person } from '../people.js';

/** @type {Record<string, import('../parts.js').Tone>} */
const TONES = {
  applied: 'warn',
  secured: 'warn',
  offered: 'good',
  asked: 'warn',
  rejected: 'bad',
  declined: 'bad',
  charged_off: 'bad',
  withdrawn: 'plain',
  lapsed: 'plain',
  cancelled: 'plain',
  closed: 'plain',
  replaced: 'plain',
};

/** @param {string} status of a loan */
export const statusBadge = (status) => badge(t(`loans.status.${status}`), TONES[status]);

/**
 * A small table that neither sorts nor pages.
 * @param {string} label
 * @param {string[]} headings all columns but the first hold figures
 * @param {any[][]} rows
 */
export function figures(label, headings, rows) {
  const heading = (text, at) => h(at ? 'th.num' : 'th', { scope: 'col' }, text);
  const line = (cells) => h('tr', ...cells.map((cell, at) => h(at ? 'td.num' : 'td', cell)));
  return h('table', { 'aria-label': label }, h('thead', h('tr', headings.map(heading))), h('tbody', rows.map(line)));
}

/**
 * Such as "24 monthly instalments at 12% a year".
 * @param {any} file the answer of `staff_getLoan`
 */
export function describeTerm({ loan, terms: { every, periodUnit, ratePpm } }) {
  const gaps = { n: loan.rows, every, rate: percent(ratePpm) };
  return t(`loans.term.${periodUnit}${every === 1 ? '' : '.every'}`, gaps);
}

/**
 * The guarantors and collateral of a loan; nothing if it has none.
 * @param {any} file the answer of `staff_getLoan`
 */
export function securityTable({ guarantors, collateral }) {
  const standing = ({ state, day, called }) =>
    BigInt(called)
      ? badge(t('loans.guarantee.called', { sum: amount(called) }), 'bad')
      : badge(t(`loans.guarantee.${state}`, { day: day && dateOfDay(day, 'short') }), TONES[state]);
  const rows = [
    ...guarantors.map((one) => [person(one.member, { isLink: true }), amount(one.amount), standing(one)]),
    ...collateral.map((one) => [
      t('loans.collateral', { n: one.piece }),
      amount(one.value),
      BigInt(one.value) ? badge(t('loans.valued')) : badge(t('loans.notValued'), 'warn'),
    ]),
  ];
  const title = t(collateral.length ? 'loans.security' : 'loans.guarantors');
  return rows.length > 0 && figures(title, [title, t('loans.pledged'), t('loans.status')], rows);
}

/** @param {{principal: string, interest: string}} row of a schedule */
export const instalment = (row) => BigInt(row.principal) + BigInt(row.interest);
