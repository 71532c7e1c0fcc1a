// Changes of a member's record that wait for a second officer, with the old and the new value of each field.
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { facts } from '../../parts.js';
import { ask } from '../../rpc.js';
import { banner } from '../parts.js';
import { describeChange } from './details.js';
import { findPicture, loadPicture, showPicture } from './files.js';

const CHANGING = ['directory.set_record', 'directory.set_identity', 'directory.set_contacts'];
const isPicture = ({ field }) => ['photo', 'signature'].includes(field);

/** Whether a call changes a record or contact details. @param {{name?: string}} call */
export const changesRecord = ({ name }) => CHANGING.includes(name);

/**
 * Load what some calls would change; returns the changes by the commitment that each call names.
 * @param {import('../../calls.js').ReadCall[]} calls
 */
export async function loadRecordChanges(calls) {
  const accounts = new Set(calls.filter(changesRecord).map(({ values }) => values.account));
  const answers = await Promise.all(
    [...accounts].map((account) => ask({ 'record?': ['directory_getRecord', { account }] })),
  );
  const pending = answers.flatMap(({ record }) => record?.pending ?? []);
  const pictures = pending.flatMap(({ changes }) => changes ?? []).filter(isPicture);
  await Promise.all(pictures.flatMap((one) => [loadPicture(one.old), loadPicture(one.new)]));
  return new Map(pending.map(({ commitment, changes }) => [commitment, changes]));
}

function comparePictures({ field, old, new: now }) {
  const show = (digest, label) =>
    findPicture(digest) && h('div.field.file', h('span', label), showPicture(findPicture(digest), field, label));
  return h('div.pictures', show(old, t('members.history.old')), show(now, t('members.history.new')));
}

/** @param {any[] | null | undefined} changes of one pending version; without them, the reader is warned */
export function compareRecord(changes) {
  if (!changes) return banner('bad', t('members.changeUnseen'), t('members.changeUnseen.note'));
  return [
    facts(
      ...changes
        .map(describeChange)
        .map(({ label, old, now }) => [label, old === now ? now : t('members.oldAndNew', { old, now })]),
    ),
    changes.filter((one) => isPicture(one) && findPicture(one.new)).map(comparePictures),
  ];
}
