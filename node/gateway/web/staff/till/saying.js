// The confirmations of Members and Till: one sentence for a transaction, made of the bytes that are signed.
import { sentence } from '../../calls.js';
import { personText } from '../people.js';

/**
 * @typedef {import('../../calls.js').ReadCall} ReadCall
 * @typedef {object} Wording
 * @property {string} method the sentence is that of the first call whose name begins so
 * @property {(call: ReadCall, calls: ReadCall[], tense: 'effect' | 'done') => string | null} word it returns null
 *   if the call is not the one that the screen knows
 * @property {(other: ReadCall, call: ReadCall, calls: ReadCall[]) => boolean} [covers] whether the sentence also
 *   says what another call does
 */

/**
 * The `say` of a slip for `act`. A call that the sentence does not cover is described by its own.
 * @param {Wording} wording
 */
export const saying =
  ({ method, word, covers }) =>
  (one, options) => {
    const { calls, isDone } = options;
    const main = calls.find(({ name }) => name?.startsWith(method));
    const said = main && word(main, calls, isDone ? 'done' : 'effect');
    if (said && one === main) return said;
    const isCovered = said && (one.name === 'teller.issue_receipt' || covers?.(one, main, calls));
    return isCovered ? null : sentence(one, options);
  };

/**
 * The person whom a call names by address or member number.
 * @param {string | number} named
 * @param {...(import('../people.js').Person | null)} shown people whose names the screen has already
 */
export const nameIn = (named, ...shown) =>
  personText(shown.find((one) => one && [one.address, one.member].includes(named)) ?? named);
