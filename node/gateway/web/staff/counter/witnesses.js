// Choosing witnesses and collecting their signatures: on the teller's computer, or on their own through the gateway.
import { explainFailure } from '../../act.js';
import { decodeBody, signedContent } from '../../calls.js';
import { decode, encode, hex, unhex } from '../../codec.js';
import { CounterError } from '../../constants.js';
import { attempt, button, currentTask, openSheet, signButton } from '../../controls.js';
import { h, redraw } from '../../dom.js';
import { t } from '../../i18n.js';
import { checkNumber, listKeys, schemeOf, sign, touch } from '../../keys.js';
import { me } from '../../me.js';
import { capitalised, hint } from '../../parts.js';
import { Refused, call } from '../../rpc.js';
import { sha256 } from '../../sha256.js';
import { loadPeople, personName, personText } from '../people.js';

const LACKS_WITNESS = [CounterError.WITNESS, CounterError.SCRUTINEER];
const POLL_MS = 1_000;

/** The last choice is offered again, since a ballot desk keeps its scrutineer for the evening. */
let chosen = [];

export const lacksWitness = ({ code }) => LACKS_WITNESS.includes(code);

/** Six digits by which teller and witness see that they have the same transaction. */
export const codeOf = (body) => checkNumber(hex(sha256(signedContent(body))));

/** The actors who have not signed, apart from the user. @param {any[]} partial */
export const listMissing = ([body, signatures]) =>
  decodeBody(body).actors.filter((actor, at) => actor !== me.address && !signatures.some(([place]) => place === at));

/** @param {any[]} partial @param {{address: string, key: string}} signer @param {Uint8Array} signature */
export function withSignature([body, signatures, reveals], { address, key }, signature) {
  const added = [decodeBody(body).actors.indexOf(address), unhex(key), schemeOf(key), signature];
  return [body, [...signatures, added].sort((a, b) => a[0] - b[0]), reveals];
}

/** Leave a transaction at the gateway. Only the signatures of its answer are taken. @param {any[]} partial */
export async function share(partial) {
  const { tx } = await call('counter_share', { officer: me.address, tx: hex(encode(partial)) });
  return [partial[0], ...decode(unhex(tx)).slice(1)];
}

/**
 * Say why a witness is needed, and ask who is there.
 * @param {any} simulation the answer of counter_simulate
 * @param {(witnesses: string[]) => any} proceed
 */
export async function chooseWitnesses({ receipt, witnesses }, proceed) {
  const addresses = witnesses.map(({ address }) => address);
  const [refusal] = await Promise.all([explainFailure(receipt), loadPeople(addresses)]);
  if (!addresses.length) throw refusal;
  chosen = chosen.filter((address) => addresses.includes(address));
  const option = ({ address, isElected }) => {
    const isChosen = chosen.includes(address);
    const toggle = () => (chosen = isChosen ? chosen.filter((other) => other !== address) : [...chosen, address]);
    const label = isElected ? t('counter.elected', { name: personName(address) }) : personName(address);
    return button(label, toggle, 'second', { value: address, 'aria-pressed': String(isChosen) });
  };
  openSheet(t('counter.chooseWitness'), () => [
    refusal.lines.map((line) => h('p', capitalised(line))),
    h('div.counter-choices', witnesses.map(option)),
    chosen.length > 0 && signButton(t('continue'), () => proceed(chosen)),
  ]);
}

/** A witness uses their key in this browser, or else a passkey, which may be on their phone. */
async function signHere(partial, address) {
  const [content, kept] = [signedContent(partial[0]), listKeys().find((key) => key.address === address)];
  if (kept) return withSignature(partial, kept, await sign(content, kept));
  const digest = sha256(content);
  const { signature } = await touch(digest);
  const { key } = await call('member_findKey', { address, digest: hex(digest), signature: hex(signature) }).catch(
    (problem) => Promise.reject(problem.slug === 'away' ? problem : new Refused('counter.otherPasskey')),
  );
  return withSignature(partial, { address, key }, signature);
}

/**
 * Show a transaction until its witnesses have signed it.
 * @param {any[]} unwitnessed
 * @param {() => any} describe
 * @param {(partial: any) => any} confirm gets it with their signatures
 */
export async function collectSignatures(unwitnessed, describe, confirm) {
  let partial = await share(unwitnessed);
  let timer = null;
  const isShown = () => currentTask().sheet?.view === view && !currentTask().isBusy;
  const poll = async () => {
    const shared = isShown() && (await share(partial).catch(() => null));
    timer = null;
    if (!isShown()) return;
    if (shared && shared[1].length > partial[1].length) partial = shared;
    if (!listMissing(partial).length) attempt(() => confirm(partial));
    else redraw();
  };
  const signAs = async (address) => {
    partial = await share(await signHere(partial, address));
    if (!listMissing(partial).length) confirm(partial);
  };
  const view = () => {
    if (me.coop.time > decodeBody(partial[0]).until) return h('p', t('counter.expired'));
    timer ??= setTimeout(poll, POLL_MS); // here, so that it resumes when a refusal leads back to this sheet
    return [
      describe(),
      h('p', t('counter.witnessNote')),
      listMissing(partial).map((address) =>
        signButton(t('counter.signHere', { name: personText(address) }), () => signAs(address)),
      ),
      hint(t('counter.signElsewhere', { code: codeOf(partial[0]) })),
    ];
  };
  openSheet(t('counter.witnessSigns'), view);
}
