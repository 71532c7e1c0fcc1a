// Signing at the counter: first the member's letter, then the witnesses that a simulation asks for, last the teller.
import { askFirst, explainFailure, offer } from '../../act.js';
import { decodeBody, encodeBody, sentence, signedContent } from '../../calls.js';
import { decode, encode, hex } from '../../codec.js';
import { button } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { me } from '../../me.js';
import { call } from '../../rpc.js';
import { meet } from '../../session.js';
import { sha256 } from '../../sha256.js';
import { identity } from '../members/profile.js';
import { finishWithPaper, isAgreement, printPaper } from './papers.js';
import { chooseWitnesses, collectSignatures, lacksWitness } from './witnesses.js';

const BASE_GAS = 100_000;
const WITNESSED_GAS = 600_000;
const LIFE_SECONDS = 480;
const RESULT = 1;

/**
 * @typedef {object} Letter
 * @property {any} file the answer of staff_getMember
 * @property {Uint8Array} key
 * @property {(digest: Uint8Array) => Uint8Array} sign
 * @property {any} unrevealed its policy, while the ledger does not know it
 *
 * @typedef {object} Options
 * @property {boolean} [paysCash] the last call requests cash, which the teller pays at once
 * @property {any[]} [byTeller] the teller's own calls, which come last
 * @property {any} [nonce] of the member's ordered lane
 * @property {string[]} [witnesses]
 */

/**
 * A transaction that only the letter has signed.
 * @param {Letter} letter
 * @param {any[]} calls
 * @param {Options} options
 * @returns {[Uint8Array, any[], any[]]}
 */
function build({ file, key, sign, unrevealed }, calls, options) {
  const { paysCash = false, byTeller = [], nonce = null, witnesses = [] } = options;
  const isTellersGas = witnesses.length > 0 && !nonce;
  const plain = encodeBody({
    calls: [...calls, ...(paysCash ? [['assets.confirm_cash']] : []), ...byTeller],
    actor: file.address,
    others: [me.address, ...witnesses],
    nonce,
    until: me.coop.time + LIFE_SECONDS,
    gas: isTellersGas ? WITNESSED_GAS : BASE_GAS,
  });
  const [fields, { actors }] = [decode(plain), decodeBody(plain)];
  const [member, teller, [, steps]] = [actors.indexOf(file.address), actors.indexOf(me.address), fields[8]];
  for (const step of steps.slice(calls.length)) step[2] = teller;
  if (paysCash) steps[calls.length][3] = [[RESULT, calls.length - 1]];
  if (isTellersGas) fields[3] = teller; // among several tellers, the one who pays the gas has the desk
  const body = encode(fields);
  return [body, [[member, key, 0, sign(sha256(signedContent(body)))]], unrevealed ? [[member, unrevealed]] : []];
}

/** @param {any[]} partial the body of a transaction, its signatures so far, and its revealed policies */
export const simulate = (partial) => call('counter_simulate', { officer: me.address, tx: hex(encode(partial)) });

/** What calls would do once they have their witnesses. @param {Letter} letter @param {any[]} calls */
export async function tryWithLetter(letter, calls) {
  const alone = await simulate(build(letter, calls, {}));
  if (!lacksWitness(alone.receipt)) return alone;
  return simulate(build(letter, calls, { witnesses: alone.witnesses.slice(0, 3).map(({ address }) => address) }));
}

/**
 * Offer a member's calls for signing, and print the paper that the member signs.
 * @param {Letter} letter
 * @param {any[]} calls
 * @param {any} slip as for `act`; `next` is what follows the receipt
 * @param {Options} [options]
 */
export async function actWithLetter(letter, calls, slip, options = {}) {
  await meet();
  if (me.unsettled) return askFirst();
  const partial = build(letter, calls, options);
  const simulation = await simulate(partial);
  if (lacksWitness(simulation.receipt) && !options.witnesses)
    return chooseWitnesses(simulation, (witnesses) => actWithLetter(letter, calls, slip, { ...options, witnesses }));
  if (!simulation.receipt.ok) throw await explainFailure(simulation.receipt);
  const [{ file }, { witnesses = [] }, { say = sentence, names }] = [letter, options, slip];
  const signed = decodeBody(partial[0]).calls;
  const effects = (isDone) =>
    signed.map((one, at) => say(one, { names, isDone, calls: signed }, at)).map((line) => line && h('p.effect', line));
  const paper = { file, witnesses, calls: signed, effects, terms: () => slip.more?.(signed) };
  const more = () => [
    identity(file),
    paper.terms(),
    isAgreement(paper) && button(t('counter.printDraft'), () => printPaper(paper, false), 'quiet'),
  ];
  const finish = slip.finish ?? ((receipt) => finishWithPaper(paper, slip.printed?.(receipt), slip.next));
  const confirm = ([body, signatures, reveals]) => offer(body, { ...slip, more, finish, signatures, reveals });
  return witnesses.length ? collectSignatures(partial, () => [effects(false), more()], confirm) : confirm(partial);
}
