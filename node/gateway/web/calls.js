// Calls of contracts by name: to the bytes of a transaction, back from them, and as a sentence.
import { formatAddress, parseAddress } from './address.js';
import { decode, encode, hex, number, random, unhex } from './codec.js';
import { date, hasText, t, who } from './i18n.js';
import { checkNumber } from './keys.js';
import { me } from './me.js';
import { price } from './money.js';
import { tagged } from './sha256.js';

/** All that the page signs: contract, method, arguments. A test holds it against the contracts. */
export const METHODS = {
  'auth.set_policy': [2, 2, 'address policy'],
  'auth.rotate': [2, 3, 'address publicKey'],
  'assets.cash_in': [16, 4, 'cashier member asset amount ref'],
  'assets.cash_out': [16, 5, 'member cashier asset amount ref'],
  'assets.confirm_cash': [16, 6, 'hold'],
  'assets.transfer': [16, 7, 'from to asset amount memo'],
  'assets.cancel_cash': [16, 32, 'hold'],
  'members.apply': [17, 2, 'kind account kycCommit referrer'],
  'members.attest_kyc': [17, 3, 'member level until evidence tag'],
  'members.pay_fee': [17, 5, 'account'],
  'members.admit': [17, 6, 'member'],
  'members.reactivate': [17, 42, 'account'],
  'members.stay_active': [17, 45, 'account'],
  'treasury.approve': [20, 9, 'payment'],
  'treasury.reject': [20, 10, 'payment'],
  'voting.sponsor': [22, 3, 'account proposal'],
  'voting.vote': [22, 5, 'account proposal choice'],
  'voting.commit': [22, 6, 'account proposal commitment'],
  'voting.reveal': [22, 8, 'account proposal choice salt'],
  'voting.veto': [22, 10, 'account proposal'],
  'voting.stand': [22, 14, 'account proposal'],
  'voting.rank': [22, 16, 'account proposal ranking'],
  'voting.spread': [22, 19, 'account proposal spread'],
  'shares.buy': [23, 3, 'from class shares'],
  'shares.request': [23, 8, 'from class shares'],
  'shares.cancel_request': [23, 9, 'from class request'],
  'shares.request_transfer': [23, 20, 'from class shares receiver'],
  'shares.cancel_transfer': [23, 21, 'from class'],
  'recovery.confirm': [25, 4, 'account'],
  'recovery.cancel': [25, 5, 'signer account'],
  'savings.open': [30, 3, 'from product amount'],
  'savings.deposit': [30, 4, 'from account amount'],
  'savings.withdraw': [30, 5, 'from account amount'],
  'savings.give_notice': [30, 6, 'from account amount'],
  'savings.end_term': [30, 7, 'from account'],
  'lending.apply': [31, 3, 'from product principal rows income purpose'],
  'lending.decide': [31, 4, 'loan'],
  'lending.approve': [31, 5, 'loan'],
  'lending.reject': [31, 6, 'loan'],
  'lending.withdraw': [31, 7, 'from loan'],
  'lending.accept': [31, 8, 'from loan termsHash annualPpm'],
  'lending.repay': [31, 10, 'from loan amount'],
  'lending.give_reason': [31, 50, 'loan reason'],
  'lending.pledge_savings': [31, 60, 'from loan amount'],
  'security.offer_guarantee': [33, 3, 'owner loan account amount'],
};
// Leaves of a key policy.
export const KEY = 0;
export const ROLE = 2;
export const TREE = 3;
export const CHOICES = { yes: 1, no: 2, abstain: 3 };
/** As an argument: what the first call of the transaction returns. */
export const FIRST_RESULT = [1, 0];
const LIST = 0;
const LANE_UNORDERED = 65_535;
const TEXTS = ['memo', 'ref'];

const tag = (value) => (Array.isArray(value) && value !== FIRST_RESULT ? [LIST, ...value.map(tag)] : value);
const untag = (value) =>
  Array.isArray(value) ? value.slice(1).map(untag) : value instanceof Uint8Array ? hex(value) : value;

/** The bytes to sign. Calls are [name, { argument: value }]; an argument that is left out is the actor. */
export function encodeBody({ calls, actor = me.address, others = [], nonce, until, gas, gasPrice = 0 }) {
  const own = parseAddress(actor);
  const actors = [own, ...others.map((one) => parseAddress(one))].sort((a, b) => (hex(a) < hex(b) ? -1 : 1));
  const at = actors.indexOf(own);
  const program = calls.map(([name, given = {}]) => {
    const [contract, method, names] = METHODS[name];
    return [contract, method, at, names.split(' ').map((one) => (one in given ? tag(given[one]) : own))];
  });
  nonce ??= [LANE_UNORDERED, number(random(6))];
  return encode([1, me.coop.chain, actors, at, nonce, until, gas, gasPrice, [[], program], new Uint8Array()]);
}

/** What bytes say, in the form in which the node tells calls. One that the page does not know has no name. */
export function decodeBody(body) {
  const [, , addresses, payer, , until, , , [, program]] = decode(body);
  const actors = addresses.map((one) => formatAddress(one));
  const calls = program.map(([contract, method, at, values]) => {
    const name = Object.keys(METHODS).find((one) => METHODS[one][0] === contract && METHODS[one][1] === method);
    const read = (key, value) =>
      value instanceof Uint8Array && value.length === 20 && !TEXTS.includes(key) ? formatAddress(value) : untag(value);
    const pairs = METHODS[name]?.[2].split(' ').map((key, i) => [key, read(key, values[i])]);
    return { name, actor: actors[at], values: Object.fromEntries(pairs ?? []) };
  });
  return { actors, payer: actors[payer], until, calls };
}

/** What a key signs; its SHA-256 is the id of the transaction. */
export const signedContent = (body) => tagged('tx', unhex(me.coop.genesisHash), body);

export const readText = (bytes) => (!bytes || bytes.startsWith('0xff') ? '' : new TextDecoder().decode(unhex(bytes)));

/** One argument as people read it. */
export function sayValue(key, value, asset) {
  if (value === null) return '';
  if (/^(amount|principal.*|income|par|entryFee|.*Limit)$/.test(key) && /^\d+$/.test(value)) return price(value, asset);
  if (TEXTS.includes(key)) return readText(String(value));
  if (key === 'choice') return t(Object.keys(CHOICES)[value - 1]);
  if (key === 'role' && hasText(`office.${value}`)) return t(`office.${value}`);
  if (key === 'publicKey') return checkNumber(value);
  if (key === 'fromTime') return date(value);
  if (typeof value === 'string') return parseAddress(value) ? who(value) : value;
  return typeof value === 'object' ? JSON.stringify(value) : String(value);
}

/**
 * The sentence of a call, or null; with `isDone`, in the past tense.
 * `names` says what numbers refer to: { product: (number) => text }.
 */
export function sentence({ name, values }, { names = {}, asset = values.asset, isDone } = {}) {
  const text = `${isDone ? 'done' : 'effect'}.${name}`;
  if (!hasText(text)) return null;
  const gaps = Object.entries(values).map(([key, value]) => [key, names[key]?.(value) ?? sayValue(key, value, asset)]);
  return t(text, { n: values.shares ?? values.rows, ...Object.fromEntries(gaps) });
}

/** Whether a method's contract has a version, by the answer of registry_versions. */
export const hasVersion = (versions, name, least) =>
  versions.some(({ contract, version }) => contract === METHODS[name][0] && version >= least);
