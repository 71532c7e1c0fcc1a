// What an item of the queue is called. Its words come from the calls that are signed, not from the gateway.
import { date, language, t } from '../../i18n.js';
import { me } from '../../me.js';
import { total } from '../../money.js';
import { describeRequest } from '../actions/describe.js';
import { isAssignment, sayAssignment } from '../bank/assigned.js';
import { personName, personText } from '../people.js';

/** Calls that only accompany the one which matters. */
const COMPANIONS = ['directory.attach', 'lending.give_reason'];
const KINDS = {
  'teller.reverse': 'reversal',
  'assets.count_cash': 'tillCount',
  'teller.confirm': 'count',
  'assets.confirm_cash': 'count',
  'lending.reverse': 'correction',
  'lending.cancel_disbursement': 'correction',
  'lending.backdate': 'correction',
  'lending.grant_plan': 'correction',
  'lending.reschedule': 'correction',
  'lending.waive': 'correction',
};

/** The descriptions of the programs in the list, since each takes several questions to the gateway. */
let described = new Map();

/**
 * Return an item with `told`, its calls in words; that is null if the reader may not see them.
 * @param {any} item
 */
export async function describeItem(item) {
  const isPast = Boolean(item.decision);
  return { ...item, told: item.program === '0x' ? null : await describeRequest(item.program, { isPast }) };
}

/** @param {any[]} items of a page of the list */
export async function describeItems(items) {
  const keyOf = (item) => `${language()} ${item.item} ${Boolean(item.decision)}`;
  const load = async (item) => ({ ...item, told: described.get(keyOf(item)) ?? (await describeItem(item)).told });
  const loaded = await Promise.all(items.map(load));
  described = new Map(loaded.map((item) => [keyOf(item), item.told]));
  return loaded;
}

/** The calls of a described item, without those that accompany them. */
export function listMainCalls({ told }) {
  const main = told?.calls.filter(({ name }) => !COMPANIONS.includes(name)) ?? [];
  return main.length ? main : (told?.calls ?? []);
}

/** Such as "Board resolution 27". */
export function kindOf(item) {
  const ofRequest = item.source === 'request' && KINDS[listMainCalls(item)[0]?.name];
  const kind = item.isResolution && !['payment', 'journal'].includes(item.source) ? 'resolution' : ofRequest || item.source;
  return t(`approvals.kind.${kind}`, { n: item.number });
}

/** Whether an item confirms a cash deposit, by itself or in a request. */
export const isCount = (item) => {
  const calls = listMainCalls(item);
  return item.source === 'count' || (calls.length === 1 && KINDS[calls[0].name] === 'count');
};

/** The one whom an item concerns, if there is just one. */
export function subjectOf({ stakes }) {
  const subjects = new Set(stakes.map(({ parties }) => parties[0]));
  return subjects.size === 1 ? [...subjects][0] : undefined;
}

/** The heading of an item. */
export function titleOf(item) {
  const [calls, subject] = [listMainCalls(item), subjectOf(item)];
  if (isCount(item))
    return subject ? t('approvals.title.count', { who: personText(subject) }) : t('approvals.title.count.unknown');
  if (!calls.length) return kindOf(item);
  const [{ name, values, say }] = calls;
  const isRecovery = item.source === 'recovery' || (name === 'recovery.attest' && calls.length === 1);
  if (isRecovery) return t('approvals.title.recovery', { who: personText(values.account) });
  if (isAssignment(calls))
    return calls.length > 1 ? t('bank.request.several', { n: values.item }) : sayAssignment(calls[0]);
  if (item.source === 'loan') return t('approvals.title.loan', { who: personText(values.from) });
  if (item.source === 'payment')
    return t(item.purpose ? 'approvals.title.paymentFor' : 'approvals.title.payment', {
      ...item,
      who: personText(values.payee),
    });
  if (item.source === 'journal')
    return (
      item.purpose ??
      t('approvals.title.journal', {
        debit: item.sideNames[0],
        credit: item.sideNames[1],
      })
    );
  return calls.length > 1 ? item.told.title : say().replace(/[.\u3002]$/, '');
}

/** The money that an item moves, or null. */
export function amountOf({ stakes, source, told }) {
  const entry = source === 'journal' && told?.calls[0].values;
  if (entry) return { minor: entry.amount, asset: entry.asset };
  const isOnlyAsset = me.coop.assets.length === 1;
  if (source === 'payment' && told && isOnlyAsset) return { minor: told.calls[0].values.amount, asset: me.asset };
  const moving = stakes.filter(({ asset }) => asset);
  const [{ asset } = { asset: 0 }] = moving;
  return asset && moving.every((one) => one.asset === asset)
    ? { minor: total(moving.map((one) => one.amount)), asset }
    : null;
}

/** Such as "proposed by Chiku Talusi on 22 Dec 2026"; empty if the filing is too old to be known. */
export function originOf({ maker, filed, source, isResolution }) {
  if (!maker || !filed) return maker ? personName(maker) : '';
  const verb = source === 'count' ? 'takenBy' : isResolution ? 'proposedBy' : 'askedBy';
  return t(`approvals.${verb}`, { who: personText(maker), day: date(filed) });
}
