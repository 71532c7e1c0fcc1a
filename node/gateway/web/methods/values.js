// Values and calls in words, by the description of a module or of a built-in method (node/client/describe/).
import { METHODS, readText, sayOffice } from '../calls.js';
import { holder } from '../holder.js';
import { DAY, addTexts, date, dateOfDay, formatNumber, hasText, t, who } from '../i18n.js';
import { me } from '../me.js';
import { currency, price } from '../money.js';
import { policyCode } from '../officer/policy.js';
import * as TABLES from './locales/*.js';

addTexts(TABLES);

/**
 * What a screen has loaded, and how it names people.
 * @typedef {object} Book
 * @property {Record<string, {number: any, name: string, asset?: number}[]>} lists what numbers of a kind refer to
 * @property {any} [module] the description of a module, with the rows of its `objects` by their name
 * @property {Record<string, any[]>} [objects]
 * @property {(who: string | number) => string} [person] by address or member number
 * @property {(role: string) => string} [office]
 * @property {Record<string, Function>} [controls] replace those of fields.js
 */

export const PPM = { 'basis points': 100, ppm: 1 };
/** Seconds above this are a time since 1970. */
export const SPAN_SECONDS_MAX = 10 ** 9;
const NO_LIMIT = 2n ** 63n - 1n;
const BOOKKEEPING = ['job', 'cursor', 'hold', 'grant', 'asset'];

export const capital = (text) => text.slice(0, 1).toUpperCase() + text.slice(1);

export const camel = (name) => name.replace(/_(.)/g, (_, letter) => letter.toUpperCase());

/** The fields of a record with their values, by name. */
export const scopeOf = (fields, record) =>
  Object.fromEntries(fields.map((field) => [field.name, { field, value: record[camel(field.name)] }]));

export const kindOf = (book, name) => book.module?.objects.find((one) => one.name === name);

export const numberOf = (kind, row) => row[camel(kind.one.fields[0].name)];

const findRow = (book, name, number) =>
  book.objects[name]?.find((row) => numberOf(kindOf(book, name), row) === Number(number));

const findListed = (book, { field, value }) => book.lists[field.kind]?.find((one) => one.number === value);

/** The asset of an amount: the one beside it, or that of the object, fund, product or loan that it names. */
export function assetOf(book, { of, asset }, scope) {
  const { field, value } = scope[of] ?? {};
  const row = field?.form === 'object' && findRow(book, field.kind, value);
  const found = row ? row[camel(asset || kindOf(book, field.kind).asset)] : field?.kind === 'asset' && value;
  if (found) return Number(found);
  const named = Object.values(scope).find((one) => findListed(book, one)?.asset);
  if (named && !book.module) return findListed(book, named).asset;
  return me.coop.assets.length === 1 ? me.coop.assets[0].asset : book.module ? null : me.asset;
}

export function nameObject(book, name, number) {
  const kind = kindOf(book, name);
  const title = findRow(book, name, number)?.[camel(kind.title)];
  const numbered = t('form.numbered', { label: kind?.label ?? name, n: number });
  return typeof title === 'string' ? numbered + t('form.space') + t('quoted', { text: title }) : numbered;
}

/** What a method is called in a list. */
export const titleOf = (name) => (hasText(`title.${name}`) ? t(`title.${name}`) : t('form.otherAction'));

/** The names of the built-in methods of a contract, which is given by its number. */
export const listMethods = (contract) =>
  Object.keys(METHODS).filter((name) => METHODS[name].contract === contract && !METHODS[name].module);

/** The name of a built-in contract, or undefined. */
export const contractName = (number) => listMethods(number)[0]?.split('.')[0];

/** The number of the contract of which a field names a method. */
export const contractOf = (field, scope) =>
  field.contract
    ? METHODS[Object.keys(METHODS).find((name) => name.startsWith(`${field.contract}.`))].contract
    : scope.contract?.value;

function showMethod(contract, id) {
  const name = listMethods(contract).find((one) => METHODS[one].id === id);
  return name ? titleOf(name) : `${contract}.${id}`;
}

/** A duration in the largest unit that divides it. */
export function showSpan(seconds) {
  if (seconds % DAY === 0) return t('days', { n: seconds / DAY });
  if (seconds % 3_600 === 0) return t('form.hours', { n: seconds / 3_600 });
  return seconds % 60 === 0 ? t('form.minutes', { n: seconds / 60 }) : t('form.seconds', { n: seconds });
}

const showPerson = (book, one) =>
  book.person?.(one) ?? (typeof one === 'number' ? t('memberNumber', { n: one }) : who(one));

const showFlags = ({ options }, sum) =>
  options
    .filter(([flag]) => sum & flag)
    .map(([, , text]) => text)
    .join(t('form.comma'));

/** 31 December 9999. A later day is a valid argument, but no date that a browser must be able to show. */
const LAST_DAY = 2_932_896;

function showNumber(book, field, value, scope) {
  const [{ kind }, number] = [field, Number(value)];
  if (!number && field.isPaper) return t('form.paper');
  if (!number && (kind === 'time' || kind === 'asset' || (field.mayBeNone && kind in book.lists)))
    return t('form.none');
  if (kind in PPM) return t('percent', { n: formatNumber((number * PPM[kind]) / 10_000) });
  if (kind === 'asset') return currency(number).symbol;
  if (kind === 'day') return number > LAST_DAY ? formatNumber(number) : dateOfDay(number);
  if (kind === 'payroll month') return String(number).replace(/\d\d$/, '-$&');
  if (kind === 'time') return date(number, 'hour');
  if (kind === 'span') return showSpan(number);
  if (kind === 'flags') return showFlags(field, number);
  if (kind === 'member') return showPerson(book, number);
  if (kind === 'contract' && contractName(number)) return t(`topic.${contractName(number)}`);
  if (kind === 'method') return showMethod(contractOf(field, scope), number);
  if (kind !== 'seconds') return findListed(book, { field, value: number })?.name ?? String(value);
  return number > SPAN_SECONDS_MAX
    ? `${date(number)} ${date(number, 'hour').slice(-5)}`
    : t('form.seconds', { n: value });
}

function showText(book, field, value) {
  if (field.kind === 'role') return (book.office ?? sayOffice)(value);
  return book.module && field.name !== 'unit' ? t('quoted', { text: value }) : value;
}

const hasReference = (value) => (Array.isArray(value) ? value.some(hasReference) : Boolean(value?.reference));

export function show(book, field, value, scope) {
  if (value === null || value.length === 0) return t('form.none');
  if (value.reference) return t('earlierResult');
  if (field.kind === 'policy' && scope.officer) return hasReference(value) ? t('earlierResult') : policyCode(value);
  switch (field.form) {
    case 'money': {
      const asset = assetOf(book, field, scope);
      if (BigInt(value) === NO_LIMIT) return t('form.noLimit');
      if (scope.duty && !scope.asset.value) return formatNumber(value); // the duty counts calls
      return asset ? price(value, asset) : t('form.minorUnits', { n: value });
    }
    case 'list':
      return value.map((item) => show(book, field.item, item, scope)).join(t('semicolon'));
    case 'record': {
      const inner = scopeOf(field.fields, value);
      if (inner.method?.field.kind === 'method') return show(book, inner.method.field, value.method, inner);
      const isEmpty = (one) => [null, ''].includes(one.value) || (one.value === false && one.field.isUsuallyOff);
      const given = Object.values(inner).filter((one) => book.module || !isEmpty(one));
      return listValues(book, given, { ...scope, ...inner });
    }
    case 'object':
      return nameObject(book, field.kind, value);
    case 'choice':
      return field.options.find(([number, key]) => value === key || Number(value) === number)?.[2] ?? String(value);
    case 'number':
      return showNumber(book, field, value, scope);
    case 'flag':
      return t(value ? 'form.yes' : 'form.no');
    case 'address':
      return showPerson(book, value);
    case 'text':
      return showText(book, field, value);
    case 'words':
      return readText(value) || t('form.none');
    case 'file':
      return t(/[^0x]/.test(value) ? 'form.hasFile' : 'form.none');
    default:
      return book.module ? String(value) : t('form.seeTechnical');
  }
}

const listValues = (book, given, scope) =>
  given
    .map(({ field, value }) => t('form.value', { label: field.label, value: show(book, field, value, scope) }))
    .join(t('form.comma'));

/** Put values into a sentence; a language without spaces between words keeps them only beside Latin text. */
export function fill(sentence, valueOf) {
  const isWide = (sign) => !t('form.space') && sign > '~';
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
export function fromBytes(field, value) {
  if (!Array.isArray(value)) return value;
  if (field.form === 'list') return value.map((item) => fromBytes(field.item, item));
  if (field.form !== 'record') return value;
  return Object.fromEntries(field.fields.map((one, at) => [camel(one.name), fromBytes(one, value[at] ?? null)]));
}

/**
 * The sentence of a module's call with all its arguments, from what is signed.
 * @param {Book} book
 * @param {Record<string, any>} method
 */
export function sayCall(book, { sentence, fields, own }, values, isDone) {
  const given = fields.map((field) => ({ field, value: fromBytes(field, values[field.name]) }));
  const scope = Object.fromEntries(given.map((one) => [one.field.name, one]));
  const isInSums = (name) => name === 'asset' && fields.some((one) => one.of === name);
  const rest = given.filter(
    ({ field: { name }, value }) =>
      !sentence.includes(`{${name}}`) &&
      !(name === own && value === holder().address) &&
      !isInSums(name) &&
      value !== null &&
      value.length !== 0,
  );
  const more = rest.length ? t('form.space') + capital(listValues(book, rest, scope)) + t('form.fullStop') : '';
  return t(isDone ? 'form.completed' : 'form.toConfirm', { call: say(book, sentence, scope) }) + more;
}
