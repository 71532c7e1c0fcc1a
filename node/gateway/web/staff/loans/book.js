// The loan book, at #loans/book/DAY: every loan with a balance on a day, including those that are written off.
import { h } from '../../dom.js';
import { t, today } from '../../i18n.js';
import { head } from '../parts.js';
import { isoDay } from '../reports/fields.js';
import { periodForm, readPeriod } from '../reports/period.js';
import { loadTable, reportCard } from '../reports/table.js';
import { engagementFor } from '../screens.js';

/** Whether the user may read applications, arrears and loan files, which show today's figures with names. */
export function readsLoanFiles() {
  const access = engagementFor('loans');
  return !access || (access.hasToday && access.covers('names'));
}

/** @param {string} [day] */
export async function loadBook(day) {
  const last = engagementFor('loans')?.last ?? isoDay(today());
  const period = readPeriod([day, day], { first: last, last });
  const asked = { report: 'loans', toDay: period.last };
  return { period, asked, outcome: await loadTable(asked) };
}

/** @param {any} book what `loadBook` has returned */
export function bookPage({ period, asked, outcome }) {
  const hasNames = engagementFor('loans')?.covers('names') ?? true;
  const route = readsLoanFiles() ? ([, loan]) => loan && `loans/${loan}` : undefined;
  return [
    head(
      t('loans.all'),
      t('reports.about.loans'),
      readsLoanFiles() && h('a.button.quiet', { href: '#loans' }, t('loans.work')),
    ),
    periodForm(period, ({ last }) => `loans/book/${last}`, { isOneDay: true }),
    reportCard(asked, outcome, { hasNames, route }),
  ];
}
