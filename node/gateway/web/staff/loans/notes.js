// Notes on a loan: follow-up calls, and the reasons for decisions. The member directory keeps their text.
import { act } from '../../act.js';
import { sentence } from '../../calls.js';
import { hex, utf8 } from '../../codec.js';
import { Limit } from '../../constants.js';
import { draft, form, openSheet, write } from '../../controls.js';
import { h, redraw } from '../../dom.js';
import { date, t } from '../../i18n.js';
import { call } from '../../rpc.js';
import { sha256 } from '../../sha256.js';
import { badge } from '../parts.js';
import { findPerson, loadPeople, personName, personText } from '../people.js';
import { holds, user } from '../user.js';
import { putItem } from '../uploads.js';

/** What stands in a field, in place of its text, after it was left empty although it is needed. */
const MISSING = null;

/** Whether the user can keep a note. A manager or a supervisor only reads. */
export const mayAddNotes = () => user.hasDirectory && holds('loan_officer', 'credit');

/**
 * A field for a few lines of text; `readNote` returns them.
 * @param {string} name
 * @param {string} label
 * @param {string} [when] says when it is needed
 */
export const noteField = (name, label, when) =>
  h(
    'label.field.loan-text',
    h('span', label, when && [' ', h('small', when)]),
    h(
      'textarea',
      {
        id: `field-${name}`,
        rows: 2,
        maxlength: Limit.NOTE_CHARS,
        'aria-invalid': draft[name] === MISSING && 'true',
        oninput: ({ target }) => write(name, target.value),
      },
      draft[name],
    ),
    draft[name] === MISSING && h('span.wrong', { role: 'alert' }, t('loans.noteNeeded')),
  );

/**
 * What was typed into a `noteField`; null, with the field marked, if it is needed and empty.
 * @param {string} name
 * @param {boolean} isNeeded
 * @returns {string | null}
 */
export function readNote(name, isNeeded) {
  const text = (draft[name] ?? '').trim().normalize('NFC');
  if (text || !isNeeded) return text;
  draft[name] = MISSING;
  redraw();
  document.getElementById(`field-${name}`).focus();
  return null;
}

async function upload(member, topic, text) {
  await loadPeople([member]);
  const { commitment, calls } = await putItem('directory_putNote', { account: findPerson(member).address, topic, text });
  return { digest: commitment, calls: calls.map((one) => [one.method, one.arguments]) };
}

/** The sentences of a decision. The call that puts its reason on file needs none, since the reason is shown. */
export const sayDecision = (one, options) => (one.name === 'directory.attach' ? null : sentence(one, options));

/**
 * Keep a reason. Returns its digest, the calls that put it on file, and its lines for the confirmation.
 * @param {{loan: number, member: number}} about
 * @param {string} text may be empty
 * @returns {Promise<{digest: string | null, calls: any[], note: any}>}
 */
export async function recordReason({ loan, member }, text) {
  if (!text) return { digest: null, calls: [], note: null };
  const quoted = () => h('p.said', t('quoted', { text }));
  if (user.hasDirectory) return { ...(await upload(member, `loan ${loan} reason`, text)), note: quoted };
  return { digest: hex(sha256(utf8(text))), calls: [], note: () => [quoted(), h('p.soft', t('loans.reason.notKept'))] };
}

/** @param {{author: string, time: number, text: string, isReason: boolean}[]} notes */
export function noteList(notes) {
  const line = ({ author, time, text, isReason }) =>
    h(
      'li',
      h('p.soft.small', `${date(time)} · ${personName(author)} `, isReason && badge(t('loans.reason'), 'plain')),
      h('p', text),
    );
  if (notes.length) return h('ul.loan-notes', notes.map(line));
  return h('p.soft', t(user.hasDirectory ? 'loans.noNotes' : 'loans.noNotes.directory'));
}

/** Open the sheet in which a follow-up is noted. @param {{loan: number, member: number}} about */
export async function askForNote({ loan, member }) {
  const { notes } = await call('staff_getLoan', { loan });
  const save = async () => {
    const text = readNote('note', true);
    if (text === null) return;
    const { calls } = await upload(member, `loan ${loan}`, text);
    await act(calls, {
      say: (_, { isDone }) => t(isDone ? 'loans.note.done' : 'loans.note.effect', { n: loan, who: personText(member) }),
      more: () => h('p.said', t('quoted', { text })),
    });
  };
  write('note', '');
  openSheet(t('loans.followUpOn', { who: personText(member) }), () => [
    form([noteField('note', t('loans.note'), t('loans.note.what'))], t('continue'), save),
    notes.length > 0 && noteList(notes),
  ]);
}
