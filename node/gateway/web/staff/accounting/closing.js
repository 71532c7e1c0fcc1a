// The checklists of the month and of the year, and the resolution that closes the year.
import { signButton } from '../../controls.js';
import { h, reload } from '../../dom.js';
import { dateOfDay, t } from '../../i18n.js';
import { me } from '../../me.js';
import { price } from '../../money.js';
import { decodeProgram } from '../../methods/programs.js';
import { ask, call } from '../../rpc.js';
import { review } from '../actions/review.js';
import { badge, banner, panel } from '../parts.js';
import { personText } from '../people.js';
import { dayOfIso, isoDay } from '../reports/fields.js';
import { mayOpen } from '../screens.js';
import { holds, user } from '../user.js';
import { checkLine, listsRoute, monthChecks, monthTitle } from './month_end.js';

/** Each check of the year: the kinds of items that it covers, and where they are dealt with. */
const YEAR_CHECKS = {
  bank: {
    kinds: ['statements', 'short', 'differs', 'unreconciled', 'unassigned', 'in_transit'],
    route: 'accounting/bank',
  },
  entries: { kinds: ['bookings', 'undated_bookings'], route: 'accounting/journal' },
  payments: { kinds: ['bills'], route: 'accounting/expenses' },
  requests: { kinds: ['requests'], route: 'approvals' },
  depreciation: { kinds: ['depreciation'], route: 'accounting/journal/5020/1510' },
  suspense: { kinds: ['suspense'], route: 'accounting/ledger' },
  findings: { kinds: ['findings'], route: 'accounting/findings' },
  opening: { kinds: ['opening'], route: null },
};

/** The lists are compared once for each visit of a screen, since that reads every account. */
let ticket = null;

export function forgetComparison() {
  ticket = null;
}

async function loadChecklists(asset) {
  const checklists = await call('staff_getChecklists', { asset, ticket });
  ticket = checklists.ticket;
  if (checklists.isComparing) reload();
  return checklists;
}

/**
 * If one of a request's calls closes a year, a function that draws its result and checklist for the approver.
 * @param {any[]} calls
 */
export async function loadClosing(calls) {
  const closing = calls.find(({ name }) => name === 'treasury.close_year')?.values;
  if (!closing || !holds('board', 'manager', 'supervisors', 'treasurer')) return null;
  const { year } = await loadChecklists(closing.asset);
  return year.year === closing.year && !year.isClosed ? () => [warning(year, closing.asset), yearChecks(year)] : null;
}

/**
 * The checklists, and the request of the approvals queue that calls a method, if one waits.
 * @param {string} method
 */
export async function loadYear(method) {
  const [checklists, { approvals }] = await Promise.all([
    loadChecklists(me.asset),
    ask({ 'approvals?': mayOpen('approvals') && ['approvals_list', { address: user.address }] }),
  ]);
  const calls = ({ program }) => (program.length > 2 ? decodeProgram(program) : []);
  const isWanted = ({ name, values }) => name === method && values.asset === me.asset;
  return { ...checklists, request: approvals?.items.find((one) => calls(one).some(isWanted))?.item };
}

/** Says that a resolution waits. @param {string} request @param {string} text */
export const waitingBanner = (request, text) =>
  banner('warn', text, h('a', { href: `#approvals/${request}` }, t('accounting.openRequest')));

function describeItem({ kind, values }) {
  const more = { who: values.who && personText(values.who), day: values.day && dateOfDay(dayOfIso(values.day)) };
  return t(`accounting.missing.${kind}`, { ...values, ...more, n: Number(values.n) });
}

function yearChecks({ missing, lastDay }) {
  const lists = { kinds: ['lists', 'lists_unchecked'], route: listsRoute(lastDay) };
  const end = isoDay(lastDay);
  const balances = { kinds: ['negative'], route: `reports/balances/${end}/${end}` };
  function line([name, { kinds, route }]) {
    const [items, text] = [missing.filter(({ kind }) => kinds.includes(kind)), t(`accounting.check.${name}`)];
    if (!items.length) return checkLine('passed', text);
    const below = items.map((one) => h('span.soft.small.below', describeItem(one)));
    return checkLine('open-item', [text, below], route && h('a', { href: `#${route}` }, t('accounting.open')));
  }
  // Negative balances are found with the comparison of the lists, so their line appears only if there are any.
  const found = missing.some(({ kind }) => kind === 'negative') ? { balances } : {};
  return h('ul.lines.checks', Object.entries({ ...YEAR_CHECKS, lists, ...found }).map(line));
}

function statements({ firstDay, lastDay, isClosed }) {
  const route = (name) => `#reports/${name}/${isoDay(firstDay)}/${isoDay(lastDay)}`;
  const link = (name) => h('a', { href: route(name) }, t(`reports.name.${name}`));
  const closed =
    isClosed && !holds('engaged') && h('a', { href: `${route('trial-balance')}/closed` }, t('reports.postClosing'));
  return h('div.buttons', ['results', 'balance-sheet', 'trial-balance'].map(link), closed);
}

function warning({ missing, result }, asset) {
  const note = [
    t('accounting.permanent.note', { sum: price(result, asset) }),
    missing.length > 0 && t('accounting.stillOpen', { n: missing.length }),
  ];
  return banner('warn', t('accounting.permanent'), note.filter(Boolean).join(t('form.space')));
}

function closeButton(checklist) {
  const { year } = checklist;
  const close = () => review([['treasury.close_year', { asset: me.asset, year }]]);
  return [warning(checklist, me.asset), h('div.buttons', signButton(t('accounting.closeYear', { year }), close))];
}

function nextStep(year, request, access) {
  if (!year.isOver) return h('p.soft', t('accounting.closableFrom', { day: dateOfDay(year.lastDay + 1) }));
  if (year.isClosed)
    return h(
      'div.buttons',
      h('a.button.main', { href: '#accounting/surplus' }, t('accounting.toSurplus')),
      h('a.button.quiet', { href: `#reports/annual/${year.year}` }, t('reports.name.annual')),
    );
  if (request) return waitingBanner(request, t('accounting.closingWaits'));
  return access.preparesAll || holds('board') ? closeButton(year) : h('p.soft', t('accounting.boardCloses'));
}

export function closingTab({ month, year, request, access }) {
  const state = year.isClosed ? 'closed' : year.isOver ? 'over' : 'running';
  const period = t('reports.period', { first: dateOfDay(year.firstDay), last: dateOfDay(year.lastDay) });
  return h(
    'div.across.tops',
    panel(monthTitle(month), null, monthChecks(month, true), h('p.soft.small', t('accounting.monthNote'))),
    panel(
      t('accounting.yearEnd', { year: year.year }),
      badge(t(`accounting.year.${state}`), state === 'over' ? 'warn' : 'good'),
      h('div', h('p.soft', t('accounting.netResult', { period })), h('p.headline', price(year.result))),
      statements(year),
      state === 'over' && yearChecks(year),
      nextStep(year, request, access),
    ),
  );
}
