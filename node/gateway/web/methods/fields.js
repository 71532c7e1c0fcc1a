// The controls of a form, from the kinds of a method's arguments: of a module's, or of a built-in one's.
import { findAddress, parseAddress } from '../address.js';
import { METHODS } from '../calls.js';
import { encode, hex, unhex } from '../codec.js';
import { button, choice, draft, numberField, textField, write } from '../controls.js';
import { h } from '../dom.js';
import { holder } from '../holder.js';
import { DAY, t, who } from '../i18n.js';
import { me } from '../me.js';
import { amount, currency, parseAmount, parseDecimal, symbol } from '../money.js';
import { sha256 } from '../sha256.js';
import {
  PPM,
  SPAN_SECONDS_MAX,
  assetOf,
  camel,
  capital,
  contractName,
  contractOf,
  kindOf,
  listMethods,
  numberOf,
  titleOf,
} from './values.js';

const DIGEST_BYTES = 32;
/** In the order of the text `form.spanUnits`. */
const UNIT_SECONDS = [1, 60, 3_600, DAY, 7 * DAY, 365 * DAY];

/**
 * The controls of one value. `value(typed)` makes the value of what the form has read.
 * @typedef {{items: any[], value: (typed: Record<string, any>) => any, chosen?: any}} Part
 */

function listContracts() {
  const numbers = [...new Set(Object.values(METHODS).map((one) => one.contract))];
  return numbers.filter(contractName).map((number) => [number, t(`topic.${contractName(number)}`)]);
}

/** [value, text] of what is chosen and not typed; null for the rest. */
function listOptions(book, field, scope = {}) {
  const kind = kindOf(book, field.kind);
  if (field.form === 'flag') return [false, true].map((value) => [value, t(value ? 'form.yes' : 'form.no')]);
  if (field.form === 'choice') return field.options.map(([number, , text]) => [number, text]);
  if (field.kind === 'asset') return me.coop.assets.map((one) => [one.asset, one.symbol]);
  if (field.kind === 'contract') return listContracts();
  if (field.kind === 'method')
    return listMethods(contractOf(field, scope)).map((one) => [METHODS[one].id, titleOf(one)]);
  if (field.form === 'object' && kind)
    return book.objects[kind.name].map((row) => [numberOf(kind, row), row[camel(kind.title)] ?? numberOf(kind, row)]);
  const listed = book.lists[field.kind]?.filter((one) => !one.isClosed);
  return listed?.map((one) => [one.number, one.name]) ?? null;
}

/** Seconds of "30 days", in the reader's language; NaN if it is no duration. */
function parseSpan(typed) {
  const [, count, unit] = typed.normalize('NFKC').match(/^(\d{1,9}) ?(\D*)$/) ?? [];
  const units = t('form.spanUnits').split(' ');
  const at = units.findIndex((one) => [one, `${one}s`].includes(unit?.toLowerCase()));
  return count === '0' ? 0 : Number(count) * UNIT_SECONDS[at];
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
    return { label: `${label} (%)`, read, wrong: t('form.badPercent'), inputmode: 'decimal' };
  }
  if (kind === 'flags') {
    const flags = field.options.map(([flag, , text]) => `${flag} ${text}`).join(t('form.comma'));
    return typing(book, { ...field, kind: 'count' }, path, t('form.addUp', { label, flags }), scope);
  }
  if (kind === 'span') return { read: (typed) => whole(parseSpan(typed)), wrong: t('form.badSpan') };
  if (kind === 'day')
    return { type: 'date', read: (typed) => whole(moment(typed && `${typed}T00:00`) / DAY), wrong: t('needed') };
  if (kind === 'time' || (kind === 'seconds' && high > SPAN_SECONDS_MAX))
    return { type: 'datetime-local', read: (typed) => whole(moment(typed) - me.coop.utcOffset), wrong: t('needed') };
  if (form === 'address') return { read: findPerson, wrong: t('form.badPerson'), autocapitalize: 'off' };
  if (form === 'text') return textField(path, label, high, !field.isOptional);
  if (form === 'words') return textField(path, label, high, low > 0);
  if (form === 'seal') {
    const secret = textField(path, label, high, true);
    const seal = (words) => words && sha256(encode([parseAddress(holder().address), words]));
    return { ...secret, read: (typed) => seal(secret.read(typed)), autocapitalize: 'off' };
  }
  if (form === 'bytes' || form === 'file') {
    const fits = (typed) => RegExp(`^0x([0-9a-f]{2}){${low},${high}}$`, 'i').test(typed);
    return { read: (typed) => (fits(typed) ? unhex(typed) : null), wrong: t('form.badBytes'), autocapitalize: 'off' };
  }
  return {
    ...numberField(path, kind === 'seconds' ? `${label} (${t('form.seconds', { n: '' }).trim()})` : label),
    read: (typed) => within(parseDecimal(typed, 0)),
    wrong: t('form.between', { low, high }),
  };
}

/** A control that writes the checksum of a file into the draft; the file itself is not sent. */
export const fileChooser = (path, label = t('form.file')) =>
  h(
    'label.field',
    h('span', label),
    h('input', {
      type: 'file',
      onchange: async ({ target: { files } }) =>
        write(path, files[0] ? hex(sha256(new Uint8Array(await files[0].arrayBuffer()))) : ''),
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
      count < field.high && resize('form.add', 1),
      count > field.low && resize('form.remove', -1),
    ],
    value: (typed) => parts.map((one) => one.value(typed)),
  };
}

/** @returns {Part} */
function chosenPart(book, field, path, label, options) {
  if (field.isPaper) options.unshift([0, t('form.paper')]);
  else if (field.isOptional) options.unshift([null, t('form.none')]);
  else if (field.mayBeNone) options.unshift([field.form === 'text' ? '' : 0, t('form.none')]);
  const isOwnAsset = field.kind === 'asset' && !field.isOptional && !field.mayBeNone;
  if (isOwnAsset && options.length === 1) return { items: [], chosen: me.asset, value: () => me.asset };
  if (book.controls) return book.controls.choose(field, path, label, options, isOwnAsset ? me.asset : undefined);
  const chosen = path in draft ? draft[path] : isOwnAsset ? me.asset : options[0][0];
  return { items: [choice(label, options, chosen, (one) => write(path, one))], chosen, value: () => chosen };
}

/** @returns {Part} */
function typedPart(book, field, path, label, scope) {
  // What may be left empty: nil, no time, or no file.
  const blank = field.isOptional ? null : field.form === 'file' ? new Uint8Array(DIGEST_BYTES) : undefined;
  const empty = field.kind === 'time' && field.mayBeNone ? 0 : field.form === 'text' && field.mayBeNone ? '' : blank;
  const shown = empty === undefined || field.form === 'file' ? label : t('form.optional', { label });
  const { read, ...control } = { name: path, label: shown, ...typing(book, field, path, shown, scope) };
  // A form takes null for a mistake, so each value travels in an array.
  const boxed = (typed) => (!typed && empty !== undefined ? [empty] : read(typed) === null ? null : [read(typed)]);
  const part = { items: [{ ...control, read: boxed }], value: (typed) => typed[path][0] };
  const isDigest = field.form === 'bytes' && field.low === DIGEST_BYTES && field.high === DIGEST_BYTES;
  if (isDigest) part.items.push(fileChooser(path));
  return book.controls?.replace(field, path, shown, boxed, part) ?? part;
}

/** @returns {Part} */
function part(book, field, path, label, scope) {
  if (field.form === 'list') return listPart(book, field, path, label, scope);
  if (field.form === 'record') {
    const parts = recordParts(book, field.fields, `${path}.`, `${label}: `, scope);
    return { items: parts.flatMap((one) => one.items), value: (typed) => parts.map((one) => one.value(typed)) };
  }
  const options = listOptions(book, field, scope);
  const isChosen = options && (options.length > 0 || book.controls);
  return isChosen ? chosenPart(book, field, path, label, options) : typedPart(book, field, path, label, scope);
}

/**
 * The controls of some fields; their drafts are kept under `path` and the name of each.
 * @param {import('./values.js').Book} book
 * @param {Record<string, {field: any, value: any}>} around the values that are known already
 * @returns {Part[]}
 */
export function recordParts(book, fields, path, prefix, around) {
  const one = (field, scope) => part(book, field, path + field.name, capital(prefix + field.label), scope);
  // What is chosen comes first: it says of which currency the amounts are, and of which contract a method.
  const chosen = fields
    .filter((field) => listOptions(book, field))
    .map((field) => [field.name, { field, value: one(field, around).chosen }]);
  return fields.map((field) => one(field, { ...around, ...Object.fromEntries(chosen) }));
}
