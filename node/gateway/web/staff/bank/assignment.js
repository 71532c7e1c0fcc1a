// Assigning an open item by hand, and correcting where posted money went. A second officer approves both.
import { act } from '../../act.js';
import { amountField, choice, clearDraft, draft, form, signButton, write } from '../../controls.js';
import { h, reload } from '../../dom.js';
import { dateOfDay, t } from '../../i18n.js';
import { inCurrency } from '../../me.js';
import { amount, parseAmount, price } from '../../money.js';
import { facts } from '../../parts.js';
import { ask, call } from '../../rpc.js';
import { banner, panel } from '../parts.js';
import { loadPeople, memberPicker, personText, pickedMember } from '../people.js';
import { selectField, selected } from '../reports/fields.js';
import { holds } from '../user.js';
import { writeRequest } from './upload.js';

const CLASSES = { credit: [4090, 2110, 1030], debit: [5020, 2110, 1030] };
const RECENT_ITEMS_MAX = 20;
/** What stands in the place of a member who is needed and was not chosen. */
const MISSING = null;

const mayAssign = () => holds('bookkeeper', 'treasurer', 'board');

const pickMember = (wrong) => memberPicker({ name: 'member', label: t('bank.way.member'), choose: reload, wrong });

async function listBudgetLines() {
  const funds = inCurrency(await call('treasury_funds', { after: 0 }));
  return (await Promise.all(funds.map(({ fund }) => call('treasury_budget', { fund })))).flat();
}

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
  const { stored, own } = await ask({
    stored: !listed && ['bank_item', { item }],
    'own?': member && ['bank_getReferences', { address: member.address }],
  });
  const found = listed ?? (stored && { ...stored, suggestions: [] });
  const lines = found && BigInt(found.amount) < 0n ? await listBudgetLines() : [];
  return { item, found, references: own?.references ?? [], lines };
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

const suggestion = (item, { target, member, reason, text }) =>
  h(
    'li',
    h('span', h('b', member ? personText(member) : text), h('p.soft.small', t(`bank.reason.${reason}`))),
    signButton(t('bank.useSuggestion'), () => assign(item, target), 'second'),
  );

/** The fields that choose a target in the chosen way, and how to read the target from them. */
function targetFields(way, { found, references, lines }) {
  if (way === 'reference') {
    const field = { name: 'to', label: t('bank.reference'), read: (typed) => typed || null, wrong: t('needed') };
    return { fields: [field], read: ({ to }) => to };
  }
  const classes = CLASSES[BigInt(found.amount) < 0n ? 'debit' : 'credit'];
  const options =
    way === 'member'
      ? references.map((one) => [one.reference, t(`bank.purpose.${one.kind}`, one)])
      : [
          ...classes.map((code) => [String(code), `${code} ${t(`bank.class.${code}`)}`]),
          ...lines.map(({ name }) => [`line:${name}`, t('bank.budgetLine', { name })]),
        ];
  const wrong = draft.member === MISSING && t('bank.chooseMember');
  const picker = way === 'member' && pickMember(wrong);
  const label = t(way === 'member' ? 'bank.purpose' : 'bank.way.account');
  const isReady = options.length > 0 && (way !== 'member' || pickedMember('member'));
  return {
    fields: [picker, isReady && selectField(`${way}Target`, label, options)],
    read: () => isReady && selected(`${way}Target`, options),
  };
}

function assignmentForm(chosen) {
  const way = draft.way ?? (BigInt(chosen.found.amount) < 0n ? 'account' : 'member');
  const ways = ['member', 'account', 'reference'].map((one) => [one, t(`bank.way.${one}`)]);
  const { fields, read } = targetFields(way, chosen);
  const part = {
    ...amountField('part', t('bank.partAmount')),
    read: (typed) => (typed ? parseAmount(typed) || null : undefined),
  };
  const submit = (values) => (read(values) ? assign(chosen.item, read(values), values.part) : write('member', MISSING));
  const choose = (one) => (write('way', one), reload());
  return form([choice(t('bank.assignTo'), ways, way, choose), ...fields, part], t('bank.assign'), submit);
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
      : mayAssign() && [
          suggestions.length > 0 && [
            h('h3', t('bank.suggestions')),
            h(
              'ul.lines.suggestions',
              suggestions.map((one) => suggestion(item, one)),
            ),
          ],
          assignmentForm(chosen),
        ],
  );
}

/** @param {{recent?: any[]}} chosen */
export function correctionCard({ recent }) {
  if (!mayAssign()) return panel(t('bank.aboutItems'), null, h('p', t('bank.aboutItems.note')));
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
