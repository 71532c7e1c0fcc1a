// The registrar's form: onboarding a new member with their letter, and editing the details of a member.
import { act } from '../../act.js';
import { parseAddress } from '../../address.js';
import { random } from '../../codec.js';
import { MemberKind } from '../../constants.js';
import { attempt, button, clearDraft, closeSheet, draft, input, signButton, write } from '../../controls.js';
import { go, h, reload } from '../../dom.js';
import { date, t } from '../../i18n.js';
import { visit } from '../../me.js';
import { decodeProgram, encodeProgram } from '../../methods/programs.js';
import { capitalised, facts, hint } from '../../parts.js';
import { call } from '../../rpc.js';
import { banner, panel, split } from '../parts.js';
import { personText } from '../people.js';
import { saying } from '../till/saying.js';
import { fileField, readUpload, uploadFile } from './files.js';
import { drawLetter, keepLetter, printLetter } from './letters.js';
import { describeId, personOf } from './profile.js';

const TEXTS = ['name', 'idType', 'idNumber', 'born', 'address', 'nextOfKin', 'oldNumber', 'branch'];
const PICTURES = ['photo', 'signature'];
const RECORD_METHODS = ['add_record', 'set_record', 'set_identity', 'propose_contacts', 'set_contacts', 'attach'].map(
  (name) => `directory.${name}`,
);
const PROPS = {
  name: { class: 'whole' },
  born: { type: 'date' },
  phones: { inputmode: 'tel' },
  email: { inputmode: 'email' },
};
const ORDER = 'name idType idNumber phones born email branch address nextOfKin oldNumber accounts'.split(' ');
const splitList = (text) => (text ?? '').normalize('NFKC').split(/[,;]/);

/** Fill the form from a record, and remember which version it was. @param {any} record */
export function fillForm(record) {
  const { details, contacts } = record;
  clearDraft();
  for (const name of TEXTS) draft[name] = details?.[name] ?? '';
  for (const name of ['phones', 'accounts']) draft[name] = contacts?.[name].join(', ') ?? '';
  Object.assign(draft, { email: contacts?.email ?? '', base: record });
}

const readForm = (base) => ({
  details: { ...base?.details, ...Object.fromEntries(TEXTS.map((name) => [name, draft[name] ?? ''])) },
  contacts: { phones: splitList(draft.phones), email: draft.email ?? '', accounts: splitList(draft.accounts) },
  previous: base?.commitment ?? null,
  previousContacts: base?.contactsCommitment ?? null,
});

function showMistake({ slug, params }) {
  if (slug === 'directory.stale') return (reload(), true);
  const isTaken = slug === 'directory.duplicate_id';
  const field = isTaken ? 'idNumber' : slug === 'directory.bad_field' && params.field;
  if (!ORDER.includes(field)) return false;
  write('mistake', { field, value: draft[field], ...params, isTaken });
  document.getElementById(`field-${field}`).focus();
  return true;
}

/** Upload the pictures and the record. Returns null if the screen now shows what is wrong. */
async function upload(account, base, confirmsContacts = false) {
  const record = { account, ...readForm(base), confirmsContacts };
  const calls = [];
  for (const name of PICTURES.filter((one) => draft[one])) {
    const file = await uploadFile(account, draft[name], name);
    record.details[name] = file.digest;
    calls.push(...file.calls);
  }
  try {
    const stored = await call('directory_putRecord', record);
    return { ...stored, record, calls: [...readUpload(stored.calls), ...calls], request: readUpload(stored.request) };
  } catch (problem) {
    if (showMistake(problem)) return null;
    throw problem;
  }
}

const warnings = ({ sharedPhones, changesIdentity, copies }) => [
  sharedPhones.length > 0 &&
    banner(
      'warn',
      t('members.sharedPhone'),
      sharedPhones.map((one) => personText({ ...one, address: one.account })).join(t('staff.comma')),
    ),
  changesIdentity && banner('warn', t('members.newIdentity'), t('members.newIdentity.note')),
  copies < 2 && hint(t('members.oneCopy')),
];

/**
 * Whether a call changes nothing but one person's record, or files such a change.
 * @param {string} account
 * @param {import('../../calls.js').ReadCall} call
 */
function changesRecordOf(account, { name, values }) {
  if (name === 'controls.request') return decodeProgram(values.program).every((one) => changesRecordOf(account, one));
  return (
    (RECORD_METHODS.includes(name) || (name === 'directory.set_pepper' && !values.previous)) &&
    (values.account ?? account) === account
  );
}

const coversRecord = (other, { values }) => changesRecordOf(values.account, other);

/**
 * Register an application.
 * @param {string | null} address the account of a newcomer who has drawn their own code; otherwise a letter is made
 * @param {boolean} hasRecord whether the form is to be stored in the directory
 */
async function register(address, hasRecord) {
  const letter = address ? null : await drawLetter();
  const account = address ?? letter.address;
  const stored = hasRecord ? await upload(account, null) : undefined;
  if (stored === null) return;
  const { details, contacts } = stored?.record ?? {};
  const kycCommit = stored?.commitment ?? random(32);
  const application = [
    'members.apply',
    { kind: MemberKind.PERSON, account: parseAddress(account), kycCommit, referrer: null },
  ];
  const finish = ({ results }) => {
    closeSheet();
    go(`members/${results[0]}`);
    if (letter) printLetter({ address: account, member: Number(results[0]), name: details?.name });
  };
  const entered = () =>
    facts(
      [t('members.field.idNumber'), describeId(details) || '–'],
      [t('members.field.phones'), contacts.phones.join(',') || '–'],
    );
  const key = stored ? 'members.register' : 'members.registerUnnamed';
  const word = ({ values }, _, tense) =>
    values.account === account ? t(`${key}.${tense}`, { name: details?.name }) : null;
  await act([application, ...(stored?.calls ?? [])], {
    say: saying({ method: 'members.apply', word, covers: coversRecord }),
    more: () => [stored && [entered(), warnings(stored)], letter && hint(t('members.register.letter'))],
    done: () => letter && keepLetter(account, letter.code),
    finish,
  });
}

/** The label and value of a change. Pictures are named by digests, which say nothing. @param {any} change */
export function describeChange({ field, old, new: now }) {
  const show = (value, word) => (PICTURES.includes(field) && value ? t(word) : value || '–');
  return {
    label: t(`members.field.${field}`),
    old: show(old, 'members.oldPicture'),
    now: show(now, 'members.newPicture'),
  };
}

function listEdits(base, { details, contacts }) {
  const join = (list) =>
    (list ?? [])
      .map((one) => one.trim())
      .filter(Boolean)
      .join(', ');
  const flatten = (one, other) => ({
    ...one,
    email: other?.email,
    phones: join(other?.phones),
    accounts: join(other?.accounts),
  });
  const [before, after] = [flatten(base.details, base.contacts), flatten(details, contacts)];
  return [...ORDER, ...PICTURES]
    .map((field) => ({ field, old: before[field] ?? '', new: (after[field] ?? '').trim() }))
    .filter((one) => one.old !== one.new)
    .map(describeChange);
}

async function save(file, confirmsContacts = false) {
  const { base } = draft;
  const stored = await upload(file.address, base, confirmsContacts);
  if (!stored) return;
  const back = `members/${file.member}/details`;
  if (!stored.calls.length && !stored.request.length) return go(back);
  const edits = listEdits(base, stored.record).map(({ label, old, now }) => [
    label,
    t('members.oldAndNew', { old, now }),
  ]);
  // Pictures and proposed contact details go on file at once, and the change is filed in the same transaction.
  const isFiled = stored.request.length > 0;
  const program = isFiled && encodeProgram(stored.request, await call('registry_versions'));
  const isOwn = (one) => changesRecordOf(file.address, one);
  const word = (one, _, tense) => (isOwn(one) ? t(`members.edit.${tense}`, { who: personText(personOf(file)) }) : null);
  await act([...stored.calls, ...(isFiled ? [['controls.request', { program, asFoundingBoard: false }]] : [])], {
    say: saying({ method: isFiled ? 'controls.request' : 'directory.', word, covers: isOwn }),
    more: () => [
      facts(...edits),
      warnings(stored),
      isFiled && banner('warn', t('members.changeWaits'), t('members.changeWaits.note')),
    ],
    finish() {
      closeSheet();
      go(back);
    },
  });
}

function field(name) {
  const { mistake } = draft;
  const isWrong = mistake?.field === name && mistake.value === draft[name];
  const describe = () =>
    mistake.isTaken ? t('members.idTaken', { who: personText(Number(mistake.member)) }) : capitalised(mistake.detail);
  const { class: kind = 'half', ...props } = PROPS[name] ?? {};
  return h(
    `div.${kind}`,
    input({ name, label: t(`members.field.${name}`), 'aria-invalid': isWrong && 'true', ...props }),
    isWrong && h('p.wrong', { role: 'alert' }, describe()),
  );
}

function detailsForm(label, submit, back, details) {
  const onsubmit = (event) => (event.preventDefault(), attempt(submit));
  const pictures = PICTURES.map((name) =>
    fileField(name, t(`members.field.${name}`), t(`members.choose.${name}`), { isPicture: true, old: details?.[name] }),
  );
  const buttons = h(
    'div.buttons.whole',
    h('button.main', { disabled: visit.isAway || visit.isHalted }, label),
    h('a.button.quiet', { href: `#${back}` }, t('members.cancel')),
  );
  return split(
    panel(t('members.personal'), t('members.onlyName'), h('form.details', { onsubmit }, ORDER.map(field), buttons)),
    panel(t('members.pictures'), null, h('div.pictures', pictures), hint(t('members.picturesNote'))),
  );
}

/**
 * @param {string | null} address as for `register`
 * @param {boolean} hasDirectory
 */
export const onboardingForm = (address, hasDirectory) =>
  hasDirectory
    ? detailsForm(t('members.register'), () => register(address, true), 'members', null)
    : panel(
        t('members.personal'),
        null,
        h('p', t('members.noDirectory')),
        h(
          'div.buttons',
          signButton(t('members.register'), () => register(address, false)),
        ),
      );

/** What somebody else has changed since the form was filled. */
function conflictBanner({ record }) {
  const { base } = draft;
  if (base.commitment === record.commitment && base.contactsCommitment === record.contactsCommitment) return null;
  const known = base.changes.map((one) => JSON.stringify(one));
  const line = (one) => {
    const { label, old, now } = describeChange(one);
    return h(
      'li',
      t('members.changedBy', { label, old, now, who: personText(one.author), time: date(one.time, 'hour') }),
    );
  };
  return banner(
    'bad',
    t('members.conflict'),
    t('members.conflict.note'),
    ' ',
    button(t('members.conflict.restart'), () => fillForm(record), 'link'),
    h('ul', record.changes.filter((one) => !known.includes(JSON.stringify(one))).map(line)),
  );
}

/** @param {any} file the answer of staff_getMember, after `fillForm` */
export const editForm = (file) => [
  h('div.outcome', { role: 'alert' }, conflictBanner(file)),
  detailsForm(t('members.edit.review'), () => save(file), `members/${file.member}/details`, draft.base.details),
  h(
    'div.spread',
    hint(t('members.confirmContacts.note')),
    signButton(t('members.confirmContacts'), () => save(file, true), 'second'),
  ),
];
