// Accounting: `#accounting/TAB`. Those who only read get the same tabs without their forms.
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { findingsTab, loadFindings } from '../audit/findings.js';
import { head, tabs } from '../parts.js';
import { loadAccess } from '../reports/access.js';
import { forgetReport } from '../reports/long.js';
import { mayOpen } from '../screens.js';
import { holds } from '../user.js';
import { bankTab, loadBank } from './bank.js';
import { batchTab, loadBatch } from './batch.js';
import { chartTab, loadChart } from './chart.js';
import { closingTab, forgetComparison, loadYear } from './closing.js';
import { expensesTab, fillEntry, journalTab, loadEntries } from './entries.js';
import { ledgerTab, loadLedger } from './ledger.js';
import { forgetReview, loadReview, reviewTab } from './review.js';
import { loadSurplus, surplusTab } from './surplus.js';

const readsBooks = (access) => access.covers('books');
const readsToday = (access) => readsBooks(access) && access.hasToday;

const TABS = {
  expenses: { load: loadEntries, view: expensesTab, isOpen: readsToday },
  journal: { load: loadEntries, view: journalTab, isOpen: readsToday },
  batch: { load: loadBatch, view: batchTab, isOpen: (access) => access.preparesAll || holds('treasurer') },
  ledger: { load: loadLedger, view: ledgerTab, isOpen: readsBooks },
  accounts: { load: loadChart, view: chartTab, isOpen: readsToday },
  bank: { load: loadBank, view: bankTab, isOpen: (access) => readsToday(access) || holds('custodian') },
  closing: { load: () => loadYear('treasury.close_year'), view: closingTab, isOpen: readsToday },
  review: {
    load: loadReview,
    view: reviewTab,
    isOpen: () => holds('bookkeeper', 'treasurer', 'manager', 'board', 'supervisors'),
  },
  surplus: { load: loadSurplus, view: surplusTab, isOpen: readsToday },
  findings: {
    load: (rest) => loadFindings(rest, 'accounting/findings'),
    view: findingsTab,
    isOpen: () => holds('treasurer', 'board') && !mayOpen('audit'),
  },
};

export function enter() {
  forgetReport();
  forgetReview();
  forgetComparison();
}

/** @param {string[]} rest */
export async function load([wanted, ...rest]) {
  const access = await loadAccess();
  const open = Object.keys(TABS).filter((name) => TABS[name].isOpen(access));
  const tab = open.includes(wanted) || wanted === 'findings' ? wanted : open[0];
  return { access, open, tab, rest, ...(await TABS[tab]?.load(rest, access)) };
}

export function shown(data) {
  if (data.tab === 'journal') fillEntry(data.rest, data);
}

export const view = (data) => [
  head(
    t('staff.menu.accounting'),
    data.open.length > 1 &&
      tabs(
        data.open.map((name) => [`accounting/${name}`, t(`accounting.tab.${name}`)]),
        `accounting/${data.tab}`,
      ),
  ),
  data.tab ? TABS[data.tab].view(data) : h('p.empty', t('audit.notCovered')),
];
