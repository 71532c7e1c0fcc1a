// What needs attention, the gravest first. Each line leads to the screen that deals with it.
import { h } from '../../dom.js';
import { date, dateOfDay, t, today } from '../../i18n.js';
import { amount, total } from '../../money.js';
import { badge } from '../parts.js';
import { personName } from '../people.js';
import { capitalised } from '../reports/fields.js';
import { mayOpen } from '../screens.js';
import { user } from '../user.js';

const NAMED_LIMITS_MAX = 2;

/** @typedef {{topic: string, tone: 'bad' | 'warn', text: string, route: string}} Matter */

/** @returns {Matter} */
const matter = (topic, tone, route, key, values) => ({ topic, tone, route, text: t(`dashboard.todo.${key}`, values) });

function ofTill({ teller, state, difference, request, movedDay, owed, reportedShort }) {
  const name = personName(teller);
  const [isShort, sum] = [BigInt(difference) < 0n, amount(difference.replace('-', ''))];
  const isCounted = state === 'counted';
  const told = `${isCounted ? 'counted' : 'closed'}${isShort ? 'Short' : 'Over'}`;
  const isRecent = isCounted || movedDay >= today() - 1;
  const route = isCounted && mayOpen('approvals') ? `approvals/${request}` : 'dashboard/tills';
  const hasDifference = difference !== '0' && isRecent;
  return [
    hasDifference && matter('cash', 'bad', route, told, { name, sum }),
    reportedShort !== '0' &&
      !(isCounted && difference === `-${reportedShort}`) &&
      matter('cash', 'bad', 'dashboard/tills', 'reportedShort', { name, sum: amount(reportedShort) }),
    !hasDifference && owed !== '0' && matter('cash', 'warn', 'dashboard/tills', 'owed', { name, sum: amount(owed) }),
    state === 'open' &&
      movedDay < today() &&
      movedDay !== null &&
      matter('cash', 'warn', 'dashboard/tills', 'uncounted', { name, day: dateOfDay(movedDay, 'short') }),
  ];
}

function ofLimits({ alarms, indicators }) {
  const route = 'dashboard/indicators';
  if (alarms.length > NAMED_LIMITS_MAX) return [matter('limits', 'warn', route, 'limits', { n: alarms.length })];
  return alarms.map(({ name, side }) => {
    const meaning = capitalised(indicators.find((one) => one.name === name).meaning);
    return matter('limits', 'warn', route, side, { meaning });
  });
}

/**
 * @param {any} dashboard
 * @param {any[] | undefined} approvals
 * @param {any} system null if the user may not read it
 * @returns {Matter[]}
 */
export function listMatters(dashboard, approvals, system) {
  const { tills, findingsDue, votes, unassigned, monthEnd } = dashboard;
  const suspense = monthEnd.checks.find(({ kind }) => kind === 'suspense').left;
  const mine = approvals?.filter(({ eligible }) => eligible.includes(user.address)).length;
  const pending = total(tills.map((one) => one.pending));
  const stopped = system?.nodes.filter((one) => !one.isConnected) ?? [];
  const due = Math.min(...findingsDue);
  const findings = mayOpen('audit') ? 'audit/findings' : 'accounting/findings';
  const found = [
    mine > 0 && matter('approvals', 'bad', 'approvals', 'approvals', { n: mine }),
    ...stopped.map(({ operator }) => matter('system', 'bad', 'system', 'stopped', { operator })),
    ...tills.flatMap(ofTill),
    pending > 0n && matter('cash', 'warn', 'dashboard/tills', 'pending', { sum: amount(pending) }),
    unassigned > 0 && matter('books', 'bad', 'bank/items', 'unassigned', { n: unassigned }),
    BigInt(suspense) > pending && matter('books', 'warn', 'accounting/ledger', 'suspense', { sum: amount(suspense) }),
    dashboard.isReviewDue && matter('approvals', 'warn', 'accounting/review', 'review'),
    ...ofLimits(dashboard),
    ...votes.map(({ title, ends }) =>
      matter('vote', 'warn', 'governance', 'vote', { title, day: date(ends, 'short') }),
    ),
    findingsDue.length > 0 &&
      matter('audit', 'warn', findings, 'findings', { n: findingsDue.length, day: date(due, 'short') }),
  ].filter(Boolean);
  return ['bad', 'warn'].flatMap((tone) => found.filter((one) => one.tone === tone));
}

/** @param {Matter[]} matters */
export function matterList(matters) {
  if (!matters.length) return h('p.empty', t('dashboard.nothing'));
  function line({ topic, tone, text, route }) {
    const parts = [h('span', badge(t(`dashboard.topic.${topic}`), tone)), h('span', text)];
    const arrow = h('span', { 'aria-hidden': 'true' }, '›');
    return h('li', mayOpen(route.split('/')[0]) ? h('a', { href: `#${route}` }, parts, arrow) : h('div', parts));
  }
  return h('ul.matters', matters.map(line));
}
