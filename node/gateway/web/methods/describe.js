// Calls in words, from their bytes: for a confirmation, an item of the approvals queue, and a ballot.
// Every argument is shown: in the sentence, in the table below it, or under the technical details.
import { METHODS, sentence } from '../calls.js';
import { h } from '../dom.js';
import { t } from '../i18n.js';
import { me } from '../me.js';
import { facts, table } from '../parts.js';
import { ask } from '../rpc.js';
import { findMethod, isOfModule, learnModules, loadLists } from './book.js';
import { isReplacement, loadCurrent, withOptions } from './current.js';
import { decodeProgram } from './programs.js';
import { fill, fromBytes, sayCall, show } from './values.js';

const ROWS_OPEN_MAX = 8;
const TITLE_CHANGES_MAX = 2;
const TECHNICAL = ['file', 'bytes', 'other'];

/**
 * @typedef {object} Options
 * @property {boolean} [isPast] the calls have run or never will, so today's values are not compared with theirs
 * @property {(who: string | number) => string} [person] names somebody by address or member number
 * @property {(people: (string | number)[]) => Promise<any>} [loadPeople] fetches what `person` needs
 * @property {(role: string) => string} [office]
 *
 * @typedef {object} ToldCall
 * @property {string} [name] of the method; there is none if the page does not know it
 * @property {Record<string, any>} values
 * @property {string} title a heading without the name of any person
 * @property {(isDone?: boolean) => string} say the sentence; with `isDone`, in the past tense
 * @property {() => any} details the other arguments, or the old and new values of a change
 *
 * @typedef {object} Told
 * @property {ToldCall[]} calls
 * @property {(string | number)[]} people the accounts and member numbers that the calls name
 * @property {string} title
 * @property {(isDone?: boolean) => string} say the sentences of all calls
 * @property {() => any} details
 */

function listPeople(field, value) {
  if (value === null || value.reference) return [];
  if (field.form === 'list') return value.flatMap((item) => listPeople(field.item, item));
  if (field.form === 'record') return field.fields.flatMap((one) => listPeople(one, value[one.name]));
  return field.form === 'address' || field.kind === 'member' ? [value] : [];
}

/** The loan that a call names, if the reader may see it: it tells the borrower and the currency. */
async function loadLoan(scope) {
  const { value } = Object.values(scope).find(({ field }) => field.kind === 'loan') ?? {};
  const { loan } = await ask({ 'loan?': typeof value === 'number' && ['lending_loan', { loan: value }] });
  const { terms } = await ask({ terms: loan && ['lending_product', { product: loan.product }] });
  return loan && { member: loan.member, asset: terms.asset };
}

async function loadCall(call, next, isPast) {
  if (!call.name || isOfModule(call.name)) return { call };
  const current = isPast ? null : await loadCurrent(call, next);
  const { name, values } = current && isReplacement(call, next) ? withOptions(call) : call;
  const method = findMethod(name);
  const given = method.fields.filter((field) => field.name in values);
  const scope = Object.fromEntries(
    given.map((field) => [field.name, { field, value: fromBytes(field, values[field.name]) }]),
  );
  const loan = await loadLoan(scope);
  return { call, method, scope, current, loan, isReplacing: Boolean(current) && isReplacement(call, next) };
}

/** The sentence with its gaps still open. */
function template({ name, values }, isDone) {
  if (name === 'assets.set_cashier' && !BigInt(values.floatLimit) && !BigInt(values.dailyLimit))
    return t(isDone ? 'form.removedTeller' : 'form.removeTeller', { cashier: '{cashier}' });
  const names = Object.fromEntries(Object.keys(values).map((key) => [key, () => `{${key}}`]));
  return sentence({ name, values }, { names, isDone });
}

/** One row for each argument: its label, its value, and the value that it replaces. */
function listRows(book, { call, method, scope, current }, around) {
  const isEmpty = (value) => value === null || value.length === 0 || /^0x0*$/.test(value);
  const gaps = template(call, false);
  return Object.values(scope).map(({ field, value }) => {
    const old = current?.[field.name];
    const isObvious =
      field.kind === 'asset' ? me.coop.assets.length === 1 : field.name === method.own && value === me.address;
    return {
      label: field.label,
      now: show(book, field, value, around),
      was:
        old === undefined
          ? null
          : show(book, field, old, {
              ...around,
              ...(current.asset && { asset: { field: { kind: 'asset' }, value: current.asset } }),
            }),
      raw:
        !isEmpty(value) && TECHNICAL.includes((field.item ?? field).form) && JSON.stringify(value).replaceAll('"', ''),
      isTold:
        isObvious || isEmpty(value) || (value === false && field.isUsuallyOff) || gaps.includes(`{${field.name}}`),
    };
  });
}

const pairs = (rows) => facts(...rows.map(({ label, now }) => [label, now]));

const folded = (summary, content) => h('details', h('summary', summary), content);

function details(rows, changed) {
  const rest = rows.filter((row) =>
    changed.length ? !changed.includes(row) && (row.was !== null || !row.isTold) : !row.isTold,
  );
  const raw = rows.filter((row) => row.raw);
  const lines = changed.map(({ label, was, now }) => [label, was, h('b', now)]);
  const isFolded = rest.length > ROWS_OPEN_MAX || (changed.length > 0 && rest.every((row) => row.was !== null));
  return [
    changed.length > 0 &&
      h('div.changes', table(t('form.what'), [t('form.what'), t('form.now'), t('form.after')], lines)),
    rest.length > 0 &&
      (isFolded
        ? folded(t(changed.length ? 'form.unchanged' : 'form.allTerms', { n: rest.length }), pairs(rest))
        : pairs(rest)),
    raw.length > 0 &&
      h(
        'details.technical',
        h('summary', t('form.technical')),
        raw.map((row) => h('p.ref', `${row.label}: ${row.raw}`)),
      ),
  ];
}

function titleOfChange(name, changed) {
  if (changed.length > TITLE_CHANGES_MAX) return t('form.changeMany', { name, n: changed.length });
  const what = changed.map(({ label }) => label[0].toLowerCase() + label.slice(1)).join(t('form.and'));
  return t('form.change', { name, what });
}

/** @returns {ToldCall} */
function tell(book, loaded, before) {
  const { call, method, scope, current, loan, isReplacing } = loaded;
  const plain = (title, text) => ({ ...call, title, say: () => text, details: () => null });
  if (call.name && isOfModule(call.name)) {
    const { module, ...own } = METHODS[call.name];
    const say = (isDone) => sayCall({ ...book, module, objects: {} }, own, call.values, isDone);
    return { ...plain(module.title), say };
  }
  if (!method) return plain(t('form.otherAction'), t('form.unknown'));
  if (before?.isReplacing) return plain('', t('form.keepTerms'));
  const around = loan ? { asset: { field: { kind: 'asset' }, value: loan.asset }, ...scope } : scope;
  const rows = listRows(book, loaded, around);
  if (loan)
    rows.unshift({
      label: t('form.borrower'),
      now: show(book, { form: 'address' }, loan.member, {}),
      was: null,
      raw: '',
      isTold: false,
    });
  const changed = rows.filter(({ was, now }) => was !== null && was !== now);
  const say = (isDone) =>
    isReplacing
      ? t(isDone ? 'form.replaced' : 'form.replace', current)
      : fill(template(call, isDone), (name) => show(book, scope[name].field, scope[name].value, around));
  const title = current?.name && changed.length ? titleOfChange(current.name, changed) : method.title;
  return { ...call, title, say, details: () => details(rows, changed) };
}

/**
 * Describe calls that were read from bytes.
 * @param {import('../calls.js').ReadCall[]} calls
 * @param {Options} [options]
 * @returns {Promise<Told>}
 */
export async function describeCalls(calls, { isPast = false, person, office, loadPeople } = {}) {
  const loaded = await Promise.all(calls.map((call, at) => loadCall(call, calls[at + 1], isPast)));
  const given = loaded.flatMap(({ scope }) => Object.values(scope ?? {}));
  const people = [
    ...given.flatMap(({ field, value }) => listPeople(field, value)),
    ...loaded.map(({ loan }) => loan?.member),
  ];
  const [lists] = await Promise.all([loadLists(given.map(({ field }) => field)), loadPeople?.(people.filter(Boolean))]);
  const told = loaded.map((one, at) => tell({ lists, person, office }, one, loaded[at - 1]));
  return {
    calls: told,
    people: people.filter(Boolean),
    title: [...new Set(told.map(({ title }) => title))].filter(Boolean).join(t('semicolon')),
    say: (isDone) => told.map((one) => one.say(isDone)).join(t('form.space')),
    details: () => told.map((one) => one.details()),
  };
}

/**
 * Describe a stored program, such as that of a request or a proposal.
 * @param {string} program in hex
 * @param {Options} [options]
 */
export async function describeProgram(program, options) {
  if (decodeProgram(program).some(({ name }) => !name)) await learnModules();
  return describeCalls(decodeProgram(program), options);
}
