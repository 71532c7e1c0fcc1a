// Internal control for members: urgent notices that they can answer, and what each office can do alone.
import { act } from '../act.js';
import { parseAddress } from '../address.js';
import { sentence } from '../calls.js';
import { signButton } from '../controls.js';
import { h } from '../dom.js';
import { addTexts, t, who } from '../i18n.js';
import { me } from '../me.js';
import { card, facts, hint } from '../parts.js';
import { ask } from '../rpc.js';
import * as TABLES from './locales/*.js';

addTexts(TABLES);

export const load = () =>
  ask({
    due: ['member_getDue', { address: me.address }],
    'powers?': ['controls_getPowers', { asset: me.asset }],
    'officers?': ['approvals_listOfficers'],
  });

/** The label and the call with which a member answers a notice, by its kind. */
const ANSWERS = {
  death_report: ({ request }) => [t('oversight.alive'), ['controls.reject', { request }]],
  contact_change: ({ request }) => [t('notMe'), ['controls.reject', { request }]],
  death: () => [t('oversight.alive'), ['members.refute_death']],
  shared_recovery: ({ address }) => [t('notMe'), ['recovery.cancel', { account: parseAddress(address) }]],
};

const say = (call, { isDone }) =>
  call.name === 'controls.reject' && !isDone ? t('oversight.reject', call.values) : sentence(call, { isDone });

function notice({ kind, text, facts: about }) {
  const [label, call] = ANSWERS[kind]?.(about) ?? [];
  return h('div.notice', h('p', text), call && signButton(label, () => act([call], { say })));
}

function table({ title, heads, offices, waived, note, losses }, officers) {
  const name = (address) => who(address, officers?.items.find((one) => one.address === address)?.member);
  const names = (addresses) => addresses.length > 0 && hint(addresses.map(name).join(t('filing.comma')));
  const office = (one) => [h('h3', one.office), facts([heads[1], one.alone], [heads[2], one.loss])];
  return [
    waived.length > 0 &&
      card(
        t('oversight.waived'),
        waived.map((one) => [h('p', one.control), names(one.officers), hint(t('oversight.remedy', one))]),
      ),
    losses.rows.length > 0 &&
      card(
        losses.title,
        losses.rows.map((row) => [h('h3', row.who), h('p', row.loss)]),
        hint(losses.note),
      ),
    card(title, hint(t('oversight.holders')), offices.map(office), hint(note)),
  ];
}

export function view({ due, powers, officers }) {
  const urgent = due.items.filter((one) => one.isUrgent && one.kind !== 'recovery');
  return [
    h('h1', t('oversight')),
    urgent.length > 0 && card(t('oversight.notices'), urgent.map(notice)),
    powers ? table(powers, officers) : hint(t('oversight.forMembers')),
  ];
}
