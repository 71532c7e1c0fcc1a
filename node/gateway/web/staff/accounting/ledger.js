// The general ledger: `#accounting/ledger/FIRST DAY/LAST DAY` is the trial balance, and `/1010` opens a line.
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { periodForm, readPeriod } from '../reports/period.js';
import { loadTable, reportCard } from '../reports/table.js';

/** @param {string[]} rest @param {import('../reports/access.js').Access} access */
export async function loadLedger(rest, access) {
  const period = readPeriod(rest, access);
  const code = /^[1-9]\d{3}$/.test(rest[2] ?? '') ? Number(rest[2]) : null;
  const days = { fromDay: period.first, toDay: period.last };
  const asked = code ? { report: 'entries', ...days, accountClass: code } : { report: 'trial-balance', ...days };
  return { period, code, asked, outcome: await loadTable(asked) };
}

/** @param {import('../reports/period.js').Period} period @param {number} [code] */
export const ledgerRoute = ({ first, last }, code) =>
  ['accounting/ledger', first, last, code].filter(Boolean).join('/');

export const ledgerTab = ({ period, code, asked, outcome, access }) => [
  h(
    'div.spread.ends',
    periodForm(period, (days) => ledgerRoute(days, code)),
    code
      ? h('a', { href: `#${ledgerRoute(period)}` }, t('accounting.toTrialBalance'))
      : h('p.soft', t('accounting.openLine')),
  ),
  reportCard(asked, outcome, {
    hasNames: access.covers('names'),
    route: code ? undefined : ([one]) => ledgerRoute(period, one),
  }),
];
