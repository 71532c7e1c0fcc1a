// The generated form of a built-in method. A screen opens it with what it knows already:
//
//   button(t('loans.waive'), () => openForm('lending.waive', { loan: 3 }))
//
// The form asks for the other arguments, and review.js then offers what the user can do with the call.
import { formatAddress } from '../../address.js';
import { draft, form, openSheet, write } from '../../controls.js';
import { DAY, t } from '../../i18n.js';
import { findMethod, listLeaves, loadLists } from '../../methods/book.js';
import { recordParts } from '../../methods/fields.js';
import { PPM, showSpan } from '../../methods/values.js';
import { amount } from '../../money.js';
import { call } from '../../rpc.js';
import { officeTitle, user } from '../user.js';
import { makeControls } from './controls.js';
import { findConcerned, uploadFile } from './documents.js';
import { review } from './review.js';

const PATH = 'form.';
const PAPERS = ['document', 'statement', 'reason', 'text'];
const CHECKED = `${PATH}!`;

/**
 * @typedef {object} Options
 * @property {Record<string, any>} [filled] what stands in some fields at first; a person is `{address, member}`
 * @property {string} [title]
 * @property {() => void} [done] follows a success
 * @property {(method: any) => any[]} [fields] the fields to ask for, if they are not the method's own
 * @property {(values: Record<string, any>) => import('../../calls.js').Call[]} [calls] if it is not the one call
 * @property {typeof review} [submit] takes the calls in place of `review`
 */

/** The roles that the co-op has defined, as a list of a book. */
export const listRoles = async () =>
  (await call('staff_listRoles')).items.map((role) => ({ number: role, name: officeTitle(role) }));

/**
 * Load what the form of a method needs.
 * @param {string} name such as `lending.waive`
 * @param {Record<string, any>} [fixed] arguments that are not asked for, as `act` takes them
 * @param {Options} [options]
 */
export async function loadForm(name, fixed = {}, options = {}) {
  const method = findMethod(name);
  const fields = options.fields?.(method) ?? method.fields;
  const hasRoles = listLeaves(fields).some(({ kind }) => kind === 'role');
  const [lists, role] = await Promise.all([loadLists(fields), hasRoles && listRoles()]);
  const known = fields.filter((field) => field.name in fixed);
  return {
    title: method.title,
    calls: /** @type {Options['calls']} */ ((values) => [[name, values]]),
    submit: review,
    ...options,
    fixed,
    isPublic: name.startsWith('voting.'), // the text of a proposal is for all members
    lists: { ...lists, ...(role && { role }) },
    open: fields.filter((field) => field.name !== method.own && !known.includes(field)),
    known: Object.fromEntries(known.map((field) => [field.name, { field, value: fixed[field.name] }])),
  };
}

/** Empty the form, and leave the rest of the screen's draft alone. */
export function clearForm() {
  for (const name of Object.keys(draft).filter((one) => one.startsWith(PATH))) {
    write(name, '');
    delete draft[name];
  }
}

/** A value as it stands in the draft. */
function asTyped({ form, kind }, value, lists) {
  if (form === 'money') return amount(value);
  if (kind in PPM) return String((value * PPM[kind]) / 10_000);
  if (kind === 'day') return new Date(value * DAY * 1000).toISOString().slice(0, 10);
  if (kind === 'span') return showSpan(value);
  return form === 'number' && !(kind in lists) && !['asset', 'member'].includes(kind) ? String(value) : value;
}

function fillIn(path, field, value, lists) {
  draft[path] = field.form === 'list' ? value.length : asTyped(field, value, lists);
  if (field.form === 'list') value.forEach((item, at) => fillIn(`${path}.${at}`, field.item, item, lists));
}

/** Papers that approvers and auditors read. The checksum of any other file must be the same for whoever gives it. */
const isUploaded = ({ name, form }) => user.hasDirectory && form === 'file' && PAPERS.includes(name);

/** Upload the chosen papers, and put their commitments among the values. Returns the calls that file them. */
async function uploadPapers(fields, values) {
  const chosen = fields.filter((field) => isUploaded(field) && draft[`${PATH}${field.name}.file`]);
  const named = (field, value) =>
    value instanceof Uint8Array && field.form === 'address' ? formatAddress(value) : value;
  const people = fields
    .filter(({ form, kind }) => form === 'address' || kind === 'member')
    .map((one) => named(one, values[one.name]));
  const beside = [];
  for (const { name } of chosen) {
    const account = await findConcerned(people.filter(Boolean));
    const { commitment, calls } = await uploadFile(draft[`${PATH}${name}.file`], { account });
    values[name] = commitment;
    beside.push(...calls);
  }
  return beside;
}

/**
 * Draw a form.
 * @param {Awaited<ReturnType<typeof loadForm>>} loaded
 */
export function formView({ open, known, fixed, lists, calls, submit, done, isPublic }) {
  const controls = makeControls(Boolean(draft[CHECKED]), (field) => !isPublic && isUploaded(field));
  const parts = recordParts({ lists, controls }, open, PATH, '', known);
  const send = async (typed) => {
    const [missing] = controls.listOpen();
    if (missing) {
      write(CHECKED, true);
      return document.getElementById(`field-${missing}`)?.focus();
    }
    const values = { ...fixed, ...Object.fromEntries(open.map(({ name }, at) => [name, parts[at].value(typed)])) };
    const beside = await uploadPapers([...Object.values(known).map(({ field }) => field), ...open], values);
    return submit(calls(values), { beside, done: () => (clearForm(), done?.()) });
  };
  return form(
    parts.flatMap((one) => one.items),
    t('actions.review'),
    send,
  );
}

/**
 * Open the form of a method in a sheet, or go straight to the review if nothing is left to ask.
 * @param {string} name such as `lending.waive`
 * @param {Record<string, any>} [fixed] arguments that are not asked for, as `act` takes them
 * @param {Options} [options]
 */
export async function openForm(name, fixed = {}, options = {}) {
  const loaded = await loadForm(name, fixed, options);
  if (!loaded.open.length) return loaded.submit(loaded.calls(fixed), { done: loaded.done });
  clearForm();
  for (const field of loaded.open.filter((one) => (options.filled?.[one.name] ?? null) !== null))
    fillIn(PATH + field.name, field, options.filled[field.name], loaded.lists);
  openSheet(loaded.title, () => formView(loaded));
}
