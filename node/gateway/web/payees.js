// Finding a member by their exact member number, old number or phone number. Their name is shown, and never stored.
import { h } from './dom.js';
import { t } from './i18n.js';
import { me, visit } from './me.js';
import { call } from './rpc.js';

const TEXT_CHARACTERS_MAX = 32;

/** Whether what was typed can be such a number. */
export const isNumber = (typed) => /\d/.test(typed.normalize('NFKC')) && typed.length <= TEXT_CHARACTERS_MAX;

/** @returns {import('./controls.js').Field} */
export const memberField = (name, label) => ({
  name,
  label,
  read: (typed) => (isNumber(typed) ? typed : null),
  wrong: t('badMember'),
});

/**
 * Call people by their names for the rest of this visit, except those who are contacts under another name.
 * @param {{account: string, name: string | null}[]} people
 */
export function noteNames(people) {
  for (const { account, name } of people)
    if (name && typeof me.contacts[account] !== 'string') visit.names[account] = name;
}

/** What may be stored of `me`: the sentences of a transaction in flight lose the names from the directory. */
export function withoutNames(kept) {
  if (!kept.unsettled) return kept;
  const hide = (line) => Object.values(visit.names).reduce((text, name) => text?.replaceAll(name, '…'), line);
  const { said, saidDone } = kept.unsettled;
  return { ...kept, unsettled: { ...kept.unsettled, said: said.map(hide), saidDone: saidDone?.map(hide) } };
}

/** @returns {Promise<{account: string, member: number, name: string | null}>} */
export async function findMember(text) {
  const found = await call('directory_findPayee', { text });
  noteNames([found]);
  return found;
}

/** @param {{name?: string | null, member: number}} one */
export const nameAndNumber = ({ name, member }) =>
  name ? t('namedMember', { name, n: member }) : t('memberNumber', { n: member });

/** The person whom a confirmation is about, set apart so that a wrong number is noticed. */
export const namedMember = (label, one) => h('div.answer', h('p.label', label), h('p.effect', nameAndNumber(one)));
