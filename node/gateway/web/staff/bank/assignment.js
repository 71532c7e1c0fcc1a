// Assigning an open item by hand, and correcting where posted money went. A second officer approves both.
import { act } from '../../act.js';
import { amountField, clearDraft } from '../../controls.js';
import { h } from '../../dom.js';
import { dateOfDay, t } from '../../i18n.js';
import { amount, parseAmount, price } from '../../money.js';
import { facts } from '../../parts.js';
import { ask, call } from '../../rpc.js';
import { banner, panel } from '../parts.js';
import { loadPeople, personText, pickedMember } from '../people.js';
import { entryCorrection } from './entry_correction.js';
import { mayPrepare } from './roles.js';
import { loadChoices, pickMember, suggestionList, targetForm } from './target_form.js';
import { writeRequest } from './upload.js';

const RECENT_ITEMS_MAX = 20;

async function listRecentItems(member) {
  let [items, page] = [[], []];
  do {
    page = await call('bank_memberItems', { member, after: page.at(-1)?.item ?? null });
    items = [...items, ...page.filter((one) => one.settled !== one.amount)].slice(-RECENT_ITEMS_MAX);
  } while (page.length);
  return items.reverse();
}

/**
 * @param {number | null} item
 * @param {any} [listed] its row among the open items
 */
export async function loadAssignment(item, listed) {
  const member = pickedMember('member');
  if (!item) return { recent: member?.member && (await listRecentItems(member.member)) };
  const { stored } = await ask({ stored: !listed && ['bank_item', { item }] });
  return { item, ...(await loadChoices(listed ?? (stored && { ...stored, suggestions: [] }))) };
}

async function assign(item, to, sum) {
  const preview = await call('bank_previewAssignment', { item, targets: [{ to, amount: sum?.toString() }] });
  const [{ target }] = preview.parts;
  await loadPeople([target.member]);
  const parts = [target.kind !== 'member' && target.text, target.member && personText(target.member)];
  const where = parts.filter(Boolean).join(' · ');
  const say = ({ name, values }, { isDone = false } = {}) => {
    if (name !== 'bank.assign') return null;
    const gaps = { sum: price(values.amount), day: dateOfDay(preview.day), where };
    return t(isDone ? 'bank.done.assign' : 'bank.effect.assign', gaps);
  };
  const left = BigInt(preview.left) !== 0n && h('p', t('bank.staysOpen', { sum: price(preview.left) }));
  const more = () => [preview.before && banner('warn', t('bank.takenBack', { where: preview.before.text })), left];
  await act(writeRequest(preview), { say, more, done: clearDraft });
}

function assignmentForm(chosen) {
  const part = {
    ...amountField('part', t('bank.partAmount')),
    read: (typed) => (typed ? parseAmount(typed) || null : undefined),
  };
  return targetForm(chosen, (to, values) => assign(chosen.item, to, values.part), part);
}

/** @param {any} chosen what `loadAssignment` has returned for an item */
export function assignmentCard(chosen) {
  const { item, found } = chosen;
  const title = t('bank.item', { n: item });
  if (!found) return panel(title, null, h('p.empty', t('bank.noSuchItem')));
  const { day, party, partyAccount, text, request, suggestions, member } = found;
  const pending = request && h('a', { href: `#approvals/${request}` }, t('bank.pending.request', { n: request }));
  return panel(
    title,
    h('a', { href: '#bank/items' }, t('bank.closeItem')),
    facts(
      [t('bank.day'), dateOfDay(day)],
      [t('amount'), h('b', price(found.amount))],
      party && [t('bank.party'), party],
      partyAccount && [t('bank.partyAccount'), partyAccount],
      member > 0 && [t('bank.postedTo'), personText(member)],
    ),
    text && h('p.quote.entry-text', text),
    pending
      ? banner('warn', t('bank.assignmentWaits'), pending)
      : mayPrepare() && [suggestionList(suggestions, (to) => assign(item, to)), assignmentForm(chosen)],
    !pending && mayPrepare() && found.isReported !== false && entryCorrection(item),
  );
}

/** @param {{recent?: any[]}} chosen */
export function correctionCard({ recent }) {
  if (!mayPrepare()) return panel(t('bank.aboutItems'), null, h('p', t('bank.aboutItems.note')));
  const line = ({ item, day, amount: sum }) =>
    h('li', h('a', { href: `#bank/items/${item}` }, dateOfDay(day)), h('span.num', amount(sum)));
  return [
    panel(t('bank.aboutItems'), null, h('p', t('bank.aboutItems.note')), h('p.soft', t('bank.aboutItems.assign'))),
    panel(
      t('bank.correct'),
      null,
      h('p.soft', t('bank.correct.note')),
      pickMember(),
      recent && (recent.length ? h('ul.lines', recent.map(line)) : h('p.empty', t('bank.correct.none'))),
    ),
  ];
}
