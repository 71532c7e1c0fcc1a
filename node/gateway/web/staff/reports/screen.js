// Reports: `#reports/NAME/FIRST DAY/LAST DAY`, followed by a member's number for a statement, or by
// `closed` for the trial balance of a year after its closing entries.
import { draft } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { head } from '../parts.js';
import { memberPicker, personText, pickedMember } from '../people.js';
import { loadAccess } from './access.js';
import { annualCard, loadAnnual } from './annual.js';
import { forgetReport } from './long.js';
import { periodForm, readPeriod } from './period.js';
import { loadTable, reportCard } from './table.js';

const ALL = ['books', 'accounts', 'loans'];
/** What each report needs of an engagement, and whether it is of a period, of one day or of today. */
const REPORTS = {
  'balance-sheet': { group: 'statements', scope: ['books'], of: 'day' },
  results: { group: 'statements', scope: ['books'], of: 'period' },
  'trial-balance': { group: 'statements', scope: ['books'], of: 'period' },
  'posted-later': { group: 'statements', scope: ['books'], of: 'day' },
  'control-accounts': { group: 'statements', scope: ['books'], of: 'day' },
  annual: { group: 'statements', scope: [], of: 'year' },
  journal: { group: 'entries', scope: ALL, of: 'period' },
  ledger: { group: 'entries', scope: ALL, of: 'period' },
  statement: { group: 'entries', scope: ['accounts'], of: 'period' },
  balances: { group: 'members', scope: ['accounts', 'loans'], of: 'day' },
  loans: { group: 'members', scope: ['loans'], of: 'day' },
  'late-loans': { group: 'members', scope: ['loans'], of: 'day' },
  dormant: { group: 'members', scope: ['accounts', 'loans'], of: 'today' },
  'guarantor-claims': { group: 'members', scope: ['accounts', 'loans'], of: 'today' },
  tax: { group: 'members', scope: ['accounts'], of: 'period' },
  plan: { group: 'members', scope: ['accounts'], of: 'today' },
};
let isMemberMissing = false;

export function enter() {
  forgetReport();
  isMemberMissing = false;
}

const listOpen = (access) =>
  Object.keys(REPORTS).filter(
    (name) => access.covers(...REPORTS[name].scope) && (access.hasToday || REPORTS[name].of !== 'today'),
  );

// The journal and the ledger of a whole year are long, so they open with the last month.
const usualPeriod = (name, { first, last }) =>
  ['journal', 'ledger'].includes(name) ? { first: [first, `${last.slice(0, 8)}01`].sort()[1], last } : { first, last };

/** @param {string[]} rest */
export async function load([wanted, ...rest]) {
  const access = await loadAccess();
  const names = listOpen(access);
  const name = names.includes(wanted) ? wanted : names[0];
  const period = readPeriod(rest, usualPeriod(name, access));
  const data = { access, names, name, period };
  if (name === 'annual') return { ...data, annual: await loadAnnual(rest[0]) };
  const { of } = REPORTS[name];
  const member = /^[1-9]\d{0,8}$/.test(rest[2] ?? '') ? Number(rest[2]) : null;
  const isClosed = name === 'trial-balance' && rest[2] === 'closed';
  const asked = isClosed
    ? { report: name, closedYear: Number(period.last.slice(0, 4)) }
    : {
        report: name,
        ...(of === 'period' && { fromDay: period.first }),
        ...(of !== 'today' && { toDay: period.last }),
        ...(['balance-sheet', 'results'].includes(name) && { headings: true }),
        ...(name === 'statement' && { member }),
      };
  return { ...data, asked, outcome: name === 'statement' && !member ? null : await loadTable(asked) };
}

function menu(names, open) {
  const link = (name) =>
    h('li', h('a', { href: `#reports/${name}`, 'aria-current': name === open && 'page' }, t(`reports.name.${name}`)));
  const groups = [...new Set(names.map((name) => REPORTS[name].group))];
  return h(
    'nav.card.flush.report-menu',
    { 'aria-label': t('reports.choose') },
    groups.map((group) => [
      h('h2', t(`reports.group.${group}`)),
      h('ul.items', names.filter((name) => REPORTS[name].group === group).map(link)),
    ]),
  );
}

function filters({ name, period, asked }) {
  const { of } = REPORTS[name];
  if (of === 'today') return null;
  const routeOf = ({ first, last }) => `reports/${name}/${first}/${last}`;
  if (name !== 'statement') return periodForm(period, routeOf, { isOneDay: of === 'day' });
  draft.member ??= asked.member ? { member: asked.member } : '';
  const wrong = isMemberMissing && !pickedMember('member') && t('reports.chooseMember');
  function routeOfMember(days) {
    isMemberMissing = !pickedMember('member');
    return isMemberMissing ? null : `${routeOf(days)}/${pickedMember('member').member}`;
  }
  return periodForm(period, routeOfMember, {
    more: memberPicker({ name: 'member', label: t('reports.member'), wrong }),
  });
}

function report(data) {
  const { access, name, period, asked, outcome } = data;
  const toEntries = ([code]) => `accounting/ledger/${period.first}/${period.last}/${code}`;
  const options = {
    hasNames: access.covers('names'),
    route: name === 'trial-balance' && !asked.closedYear ? toEntries : undefined,
    subject: asked.closedYear ? t('reports.postClosing') : asked.member && personText(asked.member),
  };
  return [
    filters(data),
    outcome ? reportCard(asked, outcome, options) : h('section.card', h('p.empty', t('reports.chooseMember'))),
  ];
}

export const view = (data) => [
  head(t('staff.menu.reports'), t(`reports.about.${data.name}`)),
  h('div.reports', menu(data.names, data.name), h('div.stack', data.annual ? annualCard(data.annual) : report(data))),
];
