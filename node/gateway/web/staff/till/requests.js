// Open requests as banners, and the warning before a transaction that would void a till's waiting count.
import { t } from '../../i18n.js';
import { me } from '../../me.js';
import { ask } from '../../rpc.js';
import { banner } from '../parts.js';

const MOVES_NAMED_TILL = [
  'teller.deposit',
  'teller.enter_paper_deposit',
  'teller.enter_paper_withdrawal',
  'teller.reverse',
  'assets.cash_in',
  'assets.cash_out',
  'assets.cash_out_with_charges',
  'assets.draw',
  'assets.settle',
  'assets.hand_over',
];

/** The answer of staff_getCounter that was loaded last. A teller's is renewed with every screen. */
let counter = { tills: [], pending: [] };

/** @param {any} loaded the answer of staff_getCounter, which is returned */
export const keepCounter = (loaded) => (counter = loaded);

/** @param {{kind: string, text: string}[]} [requests] of a member or a till */
export const requestBanners = (requests = []) =>
  requests.map(({ kind, text }) => banner(kind === 'shortage' ? 'bad' : 'warn', text));

/**
 * The tills whose cash a call moves. A pending deposit is in its till already, so its second count moves none.
 * @param {import('../../calls.js').ReadCall} call
 */
function listMovedTills({ name, values }) {
  if (MOVES_NAMED_TILL.includes(name)) return [values.teller, values.cashier, values.receiver];
  const cash = counter.pending.find(({ hold }) => hold === values.hold);
  return cash && name === (cash.isIn ? 'assets.refund_cash' : 'assets.confirm_cash') ? [cash.cashier] : [];
}

/** @param {import('../../calls.js').ReadCall[]} calls */
export function warnOfVoidedCounts(calls) {
  const moved = calls.flatMap(listMovedTills);
  return counter.tills
    .filter(({ teller }) => moved.includes(teller))
    .flatMap(({ requests }) => requests.filter(({ kind }) => kind === 'count'))
    .map(({ text }) => banner('bad', t('till.voidsCount'), text));
}

/**
 * Load what the approver of some calls must know: what a reversal holds, an earlier shortage, or a voided count.
 * @param {number} request
 * @param {import('../../calls.js').ReadCall[]} calls
 * @returns {Promise<(() => any) | null>} draws the banners
 */
export async function loadTillWarnings(request, calls) {
  const isAboutTills = calls.some(({ name }) =>
    [...MOVES_NAMED_TILL, 'assets.count_cash', 'assets.refund_cash'].includes(name),
  );
  const { found } = await ask({
    'found?': isAboutTills && ['staff_getCounter', { officer: me.address, asset: me.asset }],
  });
  if (!found) return null;
  const concerned = keepCounter(found).tills.filter((till) => till.requests.some((one) => one.request === request));
  const isShown = (one) => one.kind === 'shortage' || (one.kind === 'reversal' && one.request === request);
  return () => [requestBanners(concerned.flatMap((till) => till.requests.filter(isShown))), warnOfVoidedCounts(calls)];
}
