// Calls of contracts by name: to the bytes of a transaction, back from them, and as a sentence.
// All three follow the description of the methods, which node/gateway/page_methods.py puts into the page.
import { formatAddress, parseAddress } from './address.js';
import { decode, encode, hex, number, random, unhex, utf8 } from './codec.js';
import { DESCRIBED } from './described.js';
import { addTexts, hasText, t, who } from './i18n.js';
import { checkNumber } from './keys.js';
import { me } from './me.js';
import { price } from './money.js';
import { tagged } from './sha256.js';

/**
 * @typedef {{contract: number, id: number, fields: any[], [more: string]: any}} Method
 * @typedef {[string, Record<string, any>?]} Call the name of a method, and its arguments by name
 * @typedef {{name?: string, actor?: string, values: Record<string, any>}} ReadCall a call as its bytes say it
 */

/** @type {Record<string, Method>} */
export const METHODS = {};

/** Let the page sign and describe further methods. A text that a language's own table has stays. */
export function learn({ methods = {}, tables = {} }) {
  Object.assign(METHODS, methods);
  addTexts(tables, true);
}

learn(DESCRIBED);

// Leaves of a key policy.
export const KEY = 0;
export const ROLE = 2;
export const TREE = 3;
export const CHOICES = { yes: 1, no: 2, abstain: 3 };
/** As an argument: what the first call of the transaction returns. */
export const FIRST_RESULT = [1, 0];
const LIST = 0;
const LANE_UNORDERED = 65_535;
const FROM_TEXT = { address: parseAddress, money: BigInt, words: utf8, file: unhex, bytes: unhex };

/** An argument as a program holds it. Addresses, amounts and bytes may be given as JSON-RPC writes them. */
function tag(value, field) {
  if (typeof value === 'string') return FROM_TEXT[field?.form]?.(value) ?? value;
  if (value?.constructor === Object)
    return tag(
      field.fields.map(({ name }) => value[name] ?? null),
      field,
    );
  if (!Array.isArray(value) || value === FIRST_RESULT) return value;
  return [LIST, ...value.map((item, at) => tag(item, field?.item ?? field?.fields?.[at]))];
}

/** The other way. What is known only when the program runs becomes `{ reference }`. */
function untag(value, field) {
  if (value instanceof Uint8Array) return field?.form === 'address' ? formatAddress(value) : hex(value);
  if (!Array.isArray(value)) return value;
  if (value[0] !== LIST) return { reference: value };
  return value.slice(1).map((item, at) => untag(item, field?.item ?? field?.fields?.[at]));
}

/**
 * The instructions of calls. An address that is left out is `own`, and any other argument is nil.
 * @param {Call[]} calls
 * @param {number} actor its place among the actors of the program
 * @param {Uint8Array} own
 */
export const writeCalls = (calls, actor, own) =>
  calls.map(([name, given = {}]) => {
    const { contract, id, fields } = METHODS[name];
    const leftOut = (field) => (field.form === 'address' && !field.isOptional ? own : null);
    return [contract, id, actor, fields.map((one) => (one.name in given ? tag(given[one.name], one) : leftOut(one)))];
  });

/**
 * What instructions say. One that the page does not know has no name.
 * @returns {ReadCall[]}
 */
export const readCalls = (instructions, actors = []) =>
  instructions.map(([contract, id, at, values]) => {
    const fits = (one) => one.contract === contract && one.id === id && one.fields.length === values.length;
    const name = Object.keys(METHODS).find((one) => fits(METHODS[one]));
    const pairs = METHODS[name]?.fields.map((field, i) => [field.name, untag(values[i], field)]);
    return { name, actor: actors[at], values: Object.fromEntries(pairs ?? []) };
  });

/** The bytes to sign. Calls are [name, { argument: value }]; an address that is left out is the actor. */
export function encodeBody({
  calls,
  actor = me.address,
  others = [],
  nonce = null,
  until,
  gas,
  gasPrice = 0,
  memo = '',
}) {
  const own = parseAddress(actor);
  const actors = [own, ...others.map((one) => parseAddress(one))].sort((a, b) => (hex(a) < hex(b) ? -1 : 1));
  const at = actors.indexOf(own);
  nonce ??= [LANE_UNORDERED, number(random(6))];
  return encode([
    1,
    me.coop.chain,
    actors,
    at,
    nonce,
    until,
    gas,
    gasPrice,
    [[], writeCalls(calls, at, own)],
    utf8(memo),
  ]);
}

/** What the bytes of a transaction say. */
export function decodeBody(body) {
  const [, , addresses, payer, , until, , , [, program], memo] = decode(body);
  const actors = addresses.map((one) => formatAddress(one));
  return { actors, payer: actors[payer], until, calls: readCalls(program, actors), memo: hex(memo) };
}

/** What a key signs; its SHA-256 is the id of the transaction. */
export const signedContent = (body) => tagged('tx', unhex(me.coop.genesisHash), body);

export const readText = (bytes) => (!bytes || bytes.startsWith('0xff') ? '' : new TextDecoder().decode(unhex(bytes)));

/** An office in running text. */
export const sayOffice = (role) => (hasText(`office.${role}`) ? t(`office.${role}`) : role);

/** One argument as people read it; methods/values.js also knows what numbers refer to. */
function sayValue({ name, form, kind }, value, asset) {
  if (value === null) return '';
  if (value.reference) return t('earlierResult');
  if (form === 'money') return price(value, asset);
  if (form === 'words') return readText(value);
  if (form === 'address') return who(value);
  if (kind === 'member') return t('memberNumber', { n: value });
  if (name === 'choice') return t(Object.keys(CHOICES)[value - 1]);
  return name === 'publicKey' ? checkNumber(value) : String(value);
}

/**
 * The sentence of a call, or null; with `isDone`, in the past tense.
 * @param {ReadCall} call
 * @param {{names?: Record<string, (value: any) => any>, asset?: number, isDone?: boolean}} [options]
 *   `names` says what numbers refer to: { product: (number) => text }
 */
export function sentence({ name, values }, { names = {}, asset = values.asset, isDone } = {}) {
  const text = `${isDone ? 'done' : 'effect'}.${name}`;
  if (!hasText(text)) return null;
  const say = (field, value) => names[field.name]?.(value) ?? sayValue(field, value, asset);
  const gaps = METHODS[name].fields.map((field) => [field.name, say(field, values[field.name])]);
  const said = t(text, { n: values.shares ?? values.rows, ...Object.fromEntries(gaps) });
  return said.replace(/([^.])\.\.$/, '$1.'); // a short name such as "Tumaini W." brings its own full stop
}

/** Whether the chain has a method that came with an upgrade, by the answer of registry_versions. */
export const hasMethod = (versions, name) =>
  versions.some(({ contract, version }) => contract === METHODS[name].contract && version >= METHODS[name].since);
