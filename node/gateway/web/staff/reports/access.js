// What the user may read of the books: everything by an office, or what an auditor's engagement covers.
import { Limit, Scope } from '../../constants.js';
import { today } from '../../i18n.js';
import { me } from '../../me.js';
import { ask, call } from '../../rpc.js';
import { holds, user } from '../user.js';
import { isoDay } from './fields.js';

/** The parts of an engagement's scope. */
export const SCOPE = {
  books: Scope.BOOKS,
  accounts: Scope.ACCOUNTS,
  loans: Scope.LOANS,
  votes: Scope.VOTES,
  names: Scope.NAMES,
};

/**
 * @typedef {object} Access
 * @property {(...parts: string[]) => boolean} covers whether the user may read all of some parts of `SCOPE`
 * @property {boolean} hasToday whether that includes the books as they are now
 * @property {string} first the first day of the period that is shown at first
 * @property {string} last
 * @property {boolean} [preparesAll] whether the co-op's rules let the user prepare everything in the accounts
 * @property {number} [engagement]
 * @property {any} [terms] of that engagement
 */

/** All engagements, oldest first, each with whether it is running. */
export async function loadEngagements() {
  const all = [];
  for (let count = Limit.QUERY_ITEMS; count === Limit.QUERY_ITEMS;) {
    const page = await call('audit_engagements', { after: all.at(-1)?.engagement });
    all.push(...page);
    count = page.length;
  }
  return all.map((one) => ({ ...one, isRunning: !one.ended && one.terms.until >= me.coop.time }));
}

/** @returns {Promise<Access>} */
export async function loadAccess() {
  const isOwn = ({ isRunning, terms }) => isRunning && terms.reader === user.address;
  const own = holds('engaged') ? (await loadEngagements()).findLast(isOwn) : null;
  if (own) {
    const { scope, firstDay, lastDay } = own.terms;
    return {
      covers: (...parts) => parts.every((part) => scope & SCOPE[part]),
      hasToday: firstDay <= today() && today() <= lastDay,
      first: isoDay(firstDay),
      last: isoDay(Math.max(firstDay, Math.min(lastDay, today()))),
      engagement: own.engagement,
      terms: own.terms,
    };
  }
  const { years, limits } = await ask({
    'years?': ['treasury_years', { asset: me.asset }],
    'limits?': holds('bookkeeper', 'treasurer', 'board', 'manager') && ['controls_getAmounts', { asset: me.asset }],
  });
  const [last, month] = [isoDay(today()), String(years?.firstMonth ?? 1).padStart(2, '0')];
  const first = `${Number(last.slice(0, 4)) - Number(last.slice(5, 7) < month)}-${month}-01`;
  const preparesAll = Boolean(limits?.isInForce);
  const readsAll = holds('bookkeeper', 'treasurer', 'board', 'manager', 'supervisors');
  return { covers: (...parts) => readsAll || !parts.length, hasToday: true, first, last, preparesAll };
}
