// Values and calls of a module in words, by its description (node/client/describe/description.py).
// A `book` is what a screen has loaded: { module, objects: { name: [rows] }, funds }.
import { formatAddress, parseAddress } from '../address.js';
import { unhex } from '../codec.js';
import { addTexts, date, dateOfDay, formatNumber, t, who } from '../i18n.js';
import { me } from '../me.js';
import { currency, price } from '../money.js';
import * as TABLES from './locales/*.js';

addTexts(TABLES);

export const PPM = { 'basis points': 100, ppm: 1 };
/** Seconds above this are a time since 1970. */
export const SPAN_SECONDS_MAX = 10 ** 9;
const BOOKKEEPING = ['job', 'cursor', 'hold', 'grant', 'asset'];

export const capital = (text) => text.slice(0, 1).toUpperCase() + text.slice(1);

export const camel = (name) => name.replace(/_(.)/g, (_, letter) => letter.toUpperCase());

/** The fields of a record with their values, by name. */
export const scopeOf = (fields, record) =>
  Object.fromEntries(fields.map((field) => [field.name, { field, value: record[camel(field.name)] }]));

export const kindOf = (book, name) => book.module.objects.find((one) => one.name === name);

export const numberOf = (kind, row) => row[camel(kind.one.fields[0].name)];

const findRow = (book, name, number) =>
  book.objects[name]?.find((row) => numberOf(kindOf(book, name), row) === Number(number));

/** The asset of an amount: the one beside it, or that of the object that it names. */
export function assetOf(book, { of, asset }, scope) {
  const { field, value } = scope[of] ?? {};
  const row = field?.form === 'object' && findRow(book, field.kind, value);
  const found = row ? row[camel(asset || kindOf(book, field.kind).asset)] : field?.kind === 'asset' && value;
  return found ? Number(found) : me.coop.assets.length === 1 ? me.coop.assets[0].asset : null;
}

export function nameObject(book, name, number) {
  const kind = kindOf(book, name);
  const title = findRow(book, name, number)?.[camel(kind.title)];
  const numbered = t('module.numbered', { label: kind?.label ?? name, n: number });
  return typeof title === 'string' ? numbered + t('module.space') + t('quoted', { text: title }) : numbered;
}

function showNumber(book, { kind }, value) {
  const number = Number(value);
  if (kind in PPM) return t('percent', { n: formatNumber((number * PPM[kind]) / 10_000) });
  if (kind === 'asset') return currency(number).symbol;
  if (kind === 'fund') return book.funds.find((one) => one.fund === number)?.name ?? String(value);
  if (kind === 'day') return dateOfDay(number);
  if (kind !== 'seconds') return String(value);
  return number > SPAN_SECONDS_MAX
    ? `${date(number)} ${date(number, 'hour').slice(-5)}`
    : t('module.seconds', { n: value });
}

export function show(book, field, value, scope) {
  if (value === null || value.length === 0) return t('module.none');
  switch (field.form) {
    case 'money': {
      const asset = assetOf(book, field, scope);
      return asset ? price(value, asset) : t('module.minorUnits', { n: value });
    }
    case 'list':
      return value.map((item) => show(book, field.item, item, scope)).join(t('semicolon'));
    case 'record': {
      const inner = scopeOf(field.fields, value);
      return listValues(book, Object.values(inner), { ...scope, ...inner });
    }
    case 'object':
      return nameObject(book, field.kind, value);
    case 'choice':
      return field.options.find(([number, key]) => value === key || Number(value) === number)?.[2] ?? String(value);
    case 'number':
      return showNumber(book, field, value);
    case 'flag':
      return t(value ? 'module.yes' : 'module.no');
    case 'address':
      return who(value);
    case 'text':
      return field.name === 'unit' ? value : t('quoted', { text: value });
    default:
      return String(value);
  }
}

const listValues = (book, given, scope) =>
  given
    .map(({ field, value }) => t('module.value', { label: field.label, value: show(book, field, value, scope) }))
    .join(t('module.comma'));

/** Put values into a sentence; a language without spaces between words keeps them only beside Latin text. */
export function fill(sentence, valueOf) {
  const isWide = (sign) => !t('module.space') && sign > '~';
  return sentence.replace(/( ?)\{(\w+)\}( ?)/g, (_, before, name, after) => {
    const value = valueOf(name);
    return (isWide(value[0]) ? '' : before) + value + (isWide(value.at(-1)) ? '' : after);
  });
}

export const say = (book, sentence, scope) =>
  fill(sentence, (name) => (name in scope ? show(book, scope[name].field, scope[name].value, scope) : '?'));

/** The events of a trial in words: what would be paid now, and what may be collected later. */
export const sayEvents = (book, events) =>
  events.flatMap(({ contract, event, fields }) => {
    const [, known] = Object.entries(book.module.events).find(([name]) => camel(name) === event) ?? [];
    return contract === book.module.name && known ? [say(book, known.sentence, scopeOf(known.fields, fields))] : [];
  });

/** The fields of a record, with those of each record in it in its place unless a name is taken. */
export function flatten(scope) {
  const flat = {};
  for (const [name, { field, value }] of Object.entries(scope)) {
    const isFree = field.form === 'record' && value && !field.fields.some((one) => one.name in { ...scope, ...flat });
    Object.assign(flat, isFree ? scopeOf(field.fields, value) : { [name]: scope[name] });
  }
  return flat;
}

/** Pairs of label and value for the fields that tell a member something. */
export const listFacts = (book, scope, around, besides) =>
  Object.values(scope)
    .filter(({ field }) => !besides.includes(field.name) && !BOOKKEEPING.includes(field.kind))
    .filter(({ field, value }) => value && value.length !== 0 && (value !== '0' || field.form === 'text'))
    .map(({ field, value }) => [capital(field.label), show(book, field, value, { ...around, ...scope })]);

/** A value that was read back from the bytes of a transaction, in the form of an answer. */
function fromBytes(field, value) {
  if (value === null) return null;
  if (field.form === 'list') return value.map((item) => fromBytes(field.item, item));
  if (field.form === 'record')
    return Object.fromEntries(field.fields.map((one, at) => [camel(one.name), fromBytes(one, value[at])]));
  return field.form === 'address' && !parseAddress(value) ? formatAddress(unhex(value)) : value;
}

/** The sentence of a call with all its arguments, from what is signed. */
export function sayCall(book, { sentence, fields, own }, values, isDone) {
  const given = fields.map((field) => ({ field, value: fromBytes(field, values[field.name]) }));
  const scope = Object.fromEntries(given.map((one) => [one.field.name, one]));
  const isInSums = (name) => name === 'asset' && fields.some((one) => one.of === name);
  const rest = given.filter(
    ({ field: { name }, value }) =>
      !sentence.includes(`{${name}}`) &&
      !(name === own && value === me.address) &&
      !isInSums(name) &&
      value !== null &&
      value.length !== 0,
  );
  const more = rest.length ? t('module.space') + capital(listValues(book, rest, scope)) + t('module.fullStop') : '';
  return t(isDone ? 'module.completed' : 'module.toConfirm', { call: say(book, sentence, scope) }) + more;
}
