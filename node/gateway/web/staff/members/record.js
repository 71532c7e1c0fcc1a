// A member's record in the directory: details, their history, notes and documents, data export and erasure.
import { act } from '../../act.js';
import { parseAddress } from '../../address.js';
import { Limit } from '../../constants.js';
import { askButton, button, clearDraft, draft, signButton, write } from '../../controls.js';
import { download, h } from '../../dom.js';
import { date, t, today } from '../../i18n.js';
import { me } from '../../me.js';
import { facts, hint } from '../../parts.js';
import { call } from '../../rpc.js';
import { isoDay } from '../../statement/document.js';
import { list } from '../list.js';
import { banner, panel } from '../parts.js';
import { personText, refreshPeople } from '../people.js';
import { holds } from '../user.js';
import { putItem } from '../uploads.js';
import { compareRecord } from './changes.js';
import { describeChange } from './details.js';
import { decodeBase64, fileField, readUpload, uploadFile } from './files.js';
import { describeBorn, describeId, personOf, sayAbout } from './profile.js';

const named = (file) => ({ who: personText(personOf(file)) });
const mayWrite = () => holds('registrar', 'cashier', 'desk', 'loan_officer', 'board');

/** @param {any} file the answer of staff_getMember */
export function detailsPanel({ member, record }) {
  const { state, details, contacts, pending } = record;
  const mayEdit = holds('registrar') && !['unavailable', 'erased'].includes(state);
  const edit =
    mayEdit && h('a', { href: `#members/${member}/edit` }, t(details ? 'members.edit' : 'members.addDetails'));
  if (state !== 'found') return panel(t('members.personal'), edit, h('p.empty', t(`members.record.${state}`)));
  const values = {
    name: details.name,
    idNumber: describeId(details),
    born: details.born && describeBorn(details.born),
    phones: contacts.phones.join(', '),
    email: contacts.email,
    accounts: contacts.accounts.join(', '),
    address: details.address,
    nextOfKin: details.nextOfKin,
    branch: details.branch,
    oldNumber: details.oldNumber,
  };
  return panel(
    t('members.personal'),
    edit,
    pending.map(({ changes }) => banner('warn', t('members.changeWaits'), compareRecord(changes))),
    h(
      'div.two-columns',
      facts(...Object.entries(values).map(([field, value]) => [t(`members.field.${field}`), value || '–'])),
    ),
  );
}

/** @param {any} file */
export function historyPanel(file) {
  if (file.record.state !== 'found') return null;
  /** @type {import('../list.js').Column[]} */
  const columns = [
    { key: 'time', label: t('statement.date'), kind: 'time' },
    { key: 'label', label: t('members.history.field') },
    { key: 'old', label: t('members.history.old') },
    { key: 'now', label: t('members.history.new') },
    { key: 'author', label: t('members.history.author'), kind: 'person' },
  ];
  const rows = file.record.changes.map((one) => ({ ...one, ...describeChange(one) }));
  const title = t('members.history');
  return panel(
    title,
    null,
    list({ id: 'changes', title, note: named(file).who, columns, rows, empty: t('members.history.none') }),
  );
}

function noteButton(file) {
  const isWrong = () => draft.isChecked && !draft.note?.trim();
  const oninput = ({ target }) => write('note', target.value);
  const fields = () => [
    h(
      'label.field',
      h('span', t('members.note')),
      h('textarea', { rows: 5, maxlength: Limit.NOTE_CHARS, oninput }, draft.note ?? ''),
      isWrong() && h('span.wrong', { role: 'alert' }, t('needed')),
    ),
  ];
  const add = async () => {
    if (!draft.note?.trim()) return write('isChecked', true);
    const text = draft.note;
    const { calls } = await putItem('directory_putNote', { account: file.address, text });
    await act(readUpload(calls), {
      say: sayAbout(file, 'directory.attach', 'members.note'),
      more: () => h('p.note-text', text),
      done: clearDraft,
    });
  };
  return askButton(t('members.note.add'), fields, add, 'link');
}

function attachButton(file) {
  const fields = () => [
    fileField('document', t('members.document'), t('members.chooseFile')),
    h(draft.isChecked && !draft.document ? 'p.wrong' : 'p.hint', t('members.document.note')),
  ];
  const add = async () => {
    if (!draft.document) return write('isChecked', true);
    const { name } = draft.document;
    const { calls } = await uploadFile(file.address, draft.document, '');
    await act(calls, {
      say: sayAbout(file, 'directory.attach', 'members.document', () => ({ name })),
      done: clearDraft,
    });
  };
  return askButton(t('members.document.add'), fields, add, 'link');
}

const fetchDocument = ({ commitment }) => call('directory_getDocument', { commitment });

/**
 * @param {any} file
 * @param {{items: any[], total: number} | null} documents the answer of directory_listDocuments
 */
export function documentsPanel(file, documents) {
  if (!documents || file.record.state === 'erased') return null;
  const save = async (one) => download(one.fileName, decodeBase64((await fetchDocument(one)).data));
  const content = (one) => {
    if (one.isMissing) return h('p.soft', t('members.document.missing'));
    return one.kind === 'note'
      ? h('p.note-text', one.text)
      : h(
          'p',
          button(one.name, () => save(one), 'link'),
        );
  };
  const item = (one) =>
    h(
      'div.task',
      { key: one.commitment },
      content(one),
      h('p.soft.small', `${date(one.time, 'hour')} · ${personText(one.author)}`),
    );
  return panel(
    t('members.documents'),
    mayWrite() && h('div.buttons', noteButton(file), attachButton(file)),
    documents.items.length ? documents.items.map(item) : h('p.empty', t('members.documents.none')),
    documents.total > documents.items.length && hint(t('members.documents.more', { n: documents.items.length })),
  );
}

/** The statements of some days, in as many parts as their size requires. */
async function fetchStatements(member, first, last) {
  try {
    return [await call('member_getPeriod', { member, asset: me.asset, fromDay: isoDay(first), toDay: isoDay(last) })];
  } catch (problem) {
    const kept = problem.slug === 'chain.pruned' && Date.parse(problem.params.completeFrom) / 86_400_000;
    if (kept > first) return fetchStatements(member, kept, last);
    if (problem.slug !== 'rpc.too_large' || first === last) throw problem;
    const middle = Math.floor((first + last) / 2);
    return [...(await fetchStatements(member, first, middle)), ...(await fetchStatements(member, middle + 1, last))];
  }
}

async function exportData({ member, address, record }) {
  const { transactions, ...file } = await call('staff_exportMember', { member, asset: me.asset });
  const documents = [];
  while (record.state !== 'unavailable' && documents.length < record.notes + record.attachments) {
    const { items } = await call('directory_listDocuments', { account: address, offset: documents.length });
    if (!items.length) break;
    for (const one of items) documents.push(one.kind === 'note' ? one : await fetchDocument(one));
  }
  const statements = await fetchStatements(member, 0, today());
  const whole = { coop: me.coop.name, day: isoDay(today()), ...file, documents, statements };
  download(`member-${member}.json`, JSON.stringify(whole, null, 2));
}

/** The registrar's duties of data protection. @param {any} file */
export function privacyPanel(file) {
  if (!holds('registrar')) return null;
  const { keepUntil } = file.record;
  const erase = () =>
    act([['directory.erase', { account: parseAddress(file.address) }]], {
      say: sayAbout(file, 'directory.erase', 'members.erase'),
      more: () => banner('bad', t('members.erase.final'), t('members.erase.note')),
      done: refreshPeople,
    });
  const isDue = keepUntil !== null && keepUntil < me.coop.time;
  return panel(
    t('members.privacy'),
    null,
    hint(t('members.export.note')),
    keepUntil !== null && !isDue && hint(t('members.keptUntil', { day: date(keepUntil) })),
    h(
      'div.actions',
      button(t('members.export'), () => exportData(file), 'second'),
      isDue && signButton(t('members.erase'), erase, 'second'),
    ),
  );
}
