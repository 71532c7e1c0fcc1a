// The form of a call, from the kinds of its arguments; what was filled in is signed as one transaction.
import { act, trial } from '../act.js';
import { findAddress, parseAddress } from '../address.js';
import { METHODS } from '../calls.js';
import { encode, hex, unhex } from '../codec.js';
import { button, choice, clearDraft, draft, form, numberField, openSheet, textField, write } from '../controls.js';
import { h } from '../dom.js';
import { DAY, t, who } from '../i18n.js';
import { me } from '../me.js';
import { amount, currency, parseAmount, parseDecimal, symbol } from '../money.js';
import { hint } from '../parts.js';
import { sha256 } from '../sha256.js';
import {
  PPM,
  SPAN_SECONDS_MAX,
  assetOf,
  camel,
  capital,
  fill,
  nameObject,
  numberOf,
  sayCall,
  sayEvents,
} from './values.js';

const DIGEST_BYTES = 32;

/** Let the page sign the calls of a module, and take a mandate back. */
export function learnMethods({ name, contract, methods }) {
  METHODS['grants.revoke'] = [6, 2, 'account grant'];
  for (const one of methods)
    METHODS[`${name}.${one.name}`] = [contract, one.id, one.fields.map((f) => f.name).join(' ')];
}

/** What a method does, in the first clause that names something, with dots for what is still to be filled in. */
export function purpose(book, { sentence, fields, own }, fixed) {
  const clauses = sentence.split(RegExp(`[:;,.](?: |$)|[${t('module.clauseEnds')}]`));
  return capital(
    fill(clauses.find((one) => one.includes('{')) ?? clauses[0], (name) => {
      if (name === own) return who(me.address);
      return name in fixed ? nameObject(book, fields.find((one) => one.name === name).kind, fixed[name]) : '…';
    }),
  );
}

/** [value, text] of what is chosen and not typed; null for the rest. */
function listOptions(book, field) {
  const kind = book.module.objects.find((one) => one.name === field.kind);
  if (field.form === 'flag') return [false, true].map((value) => [value, t(value ? 'module.yes' : 'module.no')]);
  if (field.form === 'choice') return field.options.map(([number, , text]) => [number, text]);
  if (field.kind === 'asset') return me.coop.assets.map((one) => [one.asset, one.symbol]);
  if (field.kind === 'fund') return book.funds.map((one) => [one.fund, one.name]);
  if (field.form !== 'object' || !kind) return null;
  return book.objects[kind.name].map((row) => [numberOf(kind, row), row[camel(kind.title)] ?? numberOf(kind, row)]);
}

function findPerson(typed) {
  const named = Object.keys(me.contacts).filter((one) => who(one).toLowerCase() === typed.toLowerCase());
  const address = findAddress(typed) ?? (named.length === 1 && named[0]);
  return address ? parseAddress(address) : null;
}

/** How a value is typed: `read` gives null for a mistake. */
function typing(book, field, path, label, scope) {
  const { form, kind, low, high } = field;
  const within = (value) => (value !== null && value >= BigInt(low) && value <= BigInt(high) ? value : null);
  const moment = (typed) => (typed ? Date.parse(`${typed}Z`) / 1000 : NaN);
  const whole = (value) => (Number.isInteger(value) ? within(BigInt(value)) : null);
  if (form === 'money') {
    const asset = assetOf(book, field, scope);
    return {
      label: `${label} (${symbol(asset)})`,
      read: (typed) => (asset ? within(parseAmount(typed, asset)) : null),
      wrong: t('badAmount', { sum: amount(25 * 10 ** currency(asset).decimals, asset) }),
      inputmode: 'decimal',
    };
  }
  if (kind in PPM) {
    const read = (typed) => within(parseDecimal(typed.normalize('NFKC').replace(/\s*%$/, ''), PPM[kind] > 1 ? 2 : 4));
    return { label: `${label} (%)`, read, wrong: t('module.badPercent'), inputmode: 'decimal' };
  }
  if (kind === 'day')
    return { type: 'date', read: (typed) => whole(moment(typed && `${typed}T00:00`) / DAY), wrong: t('needed') };
  if (kind === 'seconds' && high > SPAN_SECONDS_MAX)
    return { type: 'datetime-local', read: (typed) => whole(moment(typed) - me.coop.utcOffset), wrong: t('needed') };
  if (form === 'address') return { read: findPerson, wrong: t('module.badPerson'), autocapitalize: 'off' };
  if (form === 'text') return textField(path, label, high, !field.isOptional);
  if (form === 'seal') {
    const secret = textField(path, label, high, true);
    const seal = (words) => words && sha256(encode([parseAddress(me.address), words]));
    return { ...secret, read: (typed) => seal(secret.read(typed)), autocapitalize: 'off' };
  }
  if (form === 'bytes') {
    const fits = (typed) => RegExp(`^0x([0-9a-f]{2}){${low},${high}}$`, 'i').test(typed);
    return { read: (typed) => (fits(typed) ? unhex(typed) : null), wrong: t('module.badBytes'), autocapitalize: 'off' };
  }
  return {
    ...numberField(path, kind === 'seconds' ? `${label} (${t('module.seconds', { n: '' }).trim()})` : label),
    read: (typed) => within(parseDecimal(typed, 0)),
    wrong: t('module.between', { low, high }),
  };
}

const fileChooser = (path) =>
  h(
    'label.field',
    h('span', t('module.file')),
    h('input', {
      type: 'file',
      onchange: async ({ target }) => write(path, hex(sha256(new Uint8Array(await target.files[0].arrayBuffer())))),
    }),
  );

function listPart(book, field, path, label, scope) {
  const count = draft[path] ?? field.low;
  const parts = Array.from({ length: count }, (_, at) =>
    part(book, field.item, `${path}.${at}`, `${label} ${at + 1}`, scope),
  );
  const resize = (key, by) => button(t('labelled', { label, value: t(key) }), () => write(path, count + by), 'quiet');
  return {
    items: [
      ...parts.flatMap((one) => one.items),
      count < field.high && resize('module.add', 1),
      count > field.low && resize('module.remove', -1),
    ],
    value: (typed) => parts.map((one) => one.value(typed)),
  };
}

/** The controls of one value, and `value(typed)`, which makes it of what the form has read. */
function part(book, field, path, label, scope) {
  if (field.form === 'list') return listPart(book, field, path, label, scope);
  if (field.form === 'record') {
    const parts = recordParts(book, field.fields, `${path}.`, `${label}: `, scope);
    return { items: parts.flatMap((one) => one.items), value: (typed) => parts.map((one) => one.value(typed)) };
  }
  const options = listOptions(book, field);
  if (options?.length) {
    if (field.isOptional) options.unshift([null, t('module.none')]);
    const chosen = path in draft ? draft[path] : field.kind === 'asset' && !field.isOptional ? me.asset : options[0][0];
    const isPlain = field.kind === 'asset' && options.length === 1;
    return {
      items: isPlain ? [] : [choice(label, options, chosen, (one) => write(path, one))],
      chosen,
      value: () => chosen,
    };
  }
  const shown = field.isOptional ? t('module.optional', { label }) : label;
  const { read, ...control } = { name: path, label: shown, ...typing(book, field, path, shown, scope) };
  // A form takes null for a mistake, so each value travels in an array.
  const boxed = (typed) => (!typed && field.isOptional ? [null] : read(typed) === null ? null : [read(typed)]);
  const isDigest = field.form === 'bytes' && field.low === DIGEST_BYTES && field.high === DIGEST_BYTES;
  return { items: [{ ...control, read: boxed }, isDigest && fileChooser(path)], value: (typed) => typed[path][0] };
}

function recordParts(book, fields, path, prefix, around) {
  const one = (field, scope) => part(book, field, path + field.name, capital(prefix + field.label), scope);
  // What is chosen comes first: it says of which currency the amounts are.
  const chosen = fields
    .filter((field) => listOptions(book, field))
    .map((field) => [field.name, { field, value: one(field, around).chosen }]);
  return fields.map((field) => one(field, { ...around, ...Object.fromEntries(chosen) }));
}

export const listOpen = (method, fixed) => method.fields.filter(({ name }) => name !== method.own && !(name in fixed));

/** Ask for what is not `fixed`, then offer the call for signing. */
export function begin(book, method, fixed) {
  const open = listOpen(method, fixed);
  const known = method.fields
    .filter(({ name }) => name in fixed)
    .map((field) => [field.name, { field, value: fixed[field.name] }]);
  const sign = async (values) => {
    const calls = [[`${book.module.name}.${method.name}`, { ...fixed, ...values }]];
    const follows = sayEvents(book, (await trial(calls)).receipt.events);
    await act(calls, {
      say: (call, { isDone }) => sayCall(book, method, call.values, isDone),
      more: () => follows.length > 0 && [hint(t('module.follows')), follows.map((line) => h('p', line))],
      done: clearDraft,
    });
  };
  if (!open.length) return sign({});
  clearDraft();
  openSheet(purpose(book, method, fixed), () => {
    const parts = recordParts(book, open, '', '', Object.fromEntries(known));
    const submit = (typed) => sign(Object.fromEntries(open.map(({ name }, at) => [name, parts[at].value(typed)])));
    return form(
      parts.flatMap((one) => one.items),
      t('continue'),
      submit,
    );
  });
}
