// Reasons and files that go with an action. The member directory keeps them, where those who approve read them.
import { sentence } from '../../calls.js';
import { Limit } from '../../constants.js';
import { draft, form, openSheet, textField, write } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { findMethod } from '../../methods/book.js';
import { Refused } from '../../rpc.js';
import { findPerson, loadPeople } from '../people.js';
import { putItem } from '../uploads.js';

const PART_BYTES = 512 * 1024;
const UTF8_BYTES_MAX = 4;

/** @typedef {{commitment: string, calls: import('../../calls.js').Call[]}} Kept the calls put it on file */

/** @returns {Kept} */
const readKept = ({ commitment, calls }) => ({ commitment, calls: calls.map((one) => [one.method, one.arguments]) });

/** A file, or a part of one, in base64. @param {Blob} blob @returns {Promise<string>} */
export const toBase64 = (blob) =>
  new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(String(reader.result).replace(/^data:[^,]*,?/, ''));
    reader.onerror = () => reject(new Refused('actions.file'));
    reader.readAsDataURL(blob);
  });

/**
 * Upload a file.
 * @param {File} file
 * @param {{account?: string, topic?: string}} [about] a file about somebody is erased with their record
 */
export async function uploadFile(file, about = {}) {
  if (!file.size || file.size > Limit.ATTACHMENT_BYTES) throw new Refused('actions.file');
  let stored = null;
  for (let offset = 0; offset < file.size; offset += PART_BYTES) {
    const data = await toBase64(file.slice(offset, offset + PART_BYTES));
    stored = await putItem('directory_putAttachment', {
      ...about,
      name: file.name.slice(-100),
      size: file.size,
      offset,
      data,
    });
  }
  return readKept(stored);
}

/**
 * Upload a note.
 * @param {string} text
 * @param {{account?: string, topic?: string}} [about]
 */
export const uploadNote = async (text, about = {}) => readKept(await putItem('directory_putNote', { ...about, text }));

/**
 * The account of the first of some people who has a record in the directory.
 * @param {(string | number)[]} people
 */
export async function findConcerned(people) {
  await loadPeople(people);
  return people.map(findPerson).find(({ name, hasRecord }) => name || hasRecord)?.address;
}

/** The sentence of a call that puts a note or a file on file. */
export function sayBeside(call, { isDone }) {
  const { options } = findMethod(call.name).fields.find(({ name }) => name === 'kind');
  return sentence(call, { isDone, names: { kind: (kind) => options.find(([number]) => number === kind)[2] } });
}

/** A control that keeps the chosen file in the draft, until it is uploaded. */
export const uploadChooser = (path, label) =>
  h(
    'label.field',
    h('span', t('actions.upload', { label })),
    h('input', {
      type: 'file',
      accept: 'application/pdf,image/jpeg,image/png',
      onchange: ({ target }) => write(path, target.files[0]),
    }),
    draft[path] && h('small.soft', draft[path].name),
  );

/**
 * Ask for the reason of a request, and for a file such as the minutes.
 * @param {(string | number)[]} people whom the request concerns
 * @param {(calls: import('../../calls.js').Call[], said: string[]) => Promise<void>} proceed
 */
export function askReason(people, proceed) {
  const submit = async ({ 'reason.text': text }) => {
    const [account, file] = [await findConcerned(people), draft['reason.file']];
    const note = text && (await uploadNote(text, { account }));
    const kept = [note, file && (await uploadFile(file, { account }))].filter(Boolean);
    await proceed(
      kept.flatMap(({ calls }) => calls),
      [text && t('quoted', { text }), file?.name].filter(Boolean),
    );
  };
  write('reason.text', '');
  write('reason.file', undefined);
  const items = () => [
    {
      ...textField('reason.text', t('label.reason'), UTF8_BYTES_MAX * Limit.NOTE_CHARS),
      maxlength: Limit.NOTE_CHARS,
    },
    uploadChooser('reason.file', t('actions.minutes')),
  ];
  openSheet(t('actions.addReason'), () => form(items(), t('actions.review'), submit));
}
