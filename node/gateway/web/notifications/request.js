// A sealed and signed request to the notifier, and its answer; node/wallet/subscription.py gives the format.
import { parseAddress } from '../address.js';
import { bytes32, encode, hex, join, number, random, unhex, utf8 } from '../codec.js';
import { N, multiplyBase, parsePoint } from '../curve.js';
import { sign } from '../keys.js';
import { me } from '../me.js';
import { Refused, call } from '../rpc.js';
import { digest, sha256, tagged } from '../sha256.js';

const ANSWER_POLLS = 60;
const POLL_MS = 500;
const KEY_BYTES = 33;

/**
 * @typedef {{channel: string, address: string, language: string, has_detail: boolean, debits_above?: number}} Contact
 * @typedef {{contact: Contact | null, is_from_registrar: boolean, consent: string, refusal: string}} Holding
 */

const drawSecret = () => (number(random(40)) % (N - 1n)) + 1n;
/** @param {bigint[]} point */
const compress = ([x, y]) => join([2 + Number(y & 1n)], bytes32(x));

async function useCipher(verb, secret, publicKey, bound, data) {
  const shared = sha256(compress(multiplyBase(0n, secret, parsePoint(publicKey))));
  const key = await crypto.subtle.importKey('raw', digest('notice_box', shared), 'AES-GCM', false, [verb]);
  // Each key seals one box, so the nonce can be constant.
  const cipher = { name: 'AES-GCM', iv: new Uint8Array(12), additionalData: utf8(bound) };
  return new Uint8Array(await crypto.subtle[verb](cipher, key, data));
}

async function seal(content, reader) {
  const [secret, bound] = [drawSecret(), `${me.address} ${me.address}`];
  const sealed = await useCipher('encrypt', secret, reader, bound, utf8(JSON.stringify(content)));
  return join(compress(multiplyBase(secret)), sealed);
}

async function waitForAnswer(requestDigest) {
  for (let polls = 0; polls < ANSWER_POLLS; polls++) {
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    const answer = await call('notify_getAnswer', { address: me.address, digest: requestDigest });
    if (answer !== null) return unhex(answer);
  }
  throw new Refused('notifier');
}

/**
 * Ask the notifier to turn notifications on or off, or only to show what it holds.
 * @param {'on' | 'off' | 'show'} verb
 * @param {Contact} [contact]
 * @returns {Promise<Holding>}
 */
export async function askNotifier(verb, contact) {
  const [notifier, { clock }] = await Promise.all([call('notify_getNotifier'), call('page_getSetup')]);
  const [reader, account, secret] = [unhex(notifier.key), parseAddress(me.address), drawSecret()];
  const replyKey = btoa(String.fromCharCode(...compress(multiplyBase(secret))));
  const box = await seal({ verb, reply_key: replyKey, contacts: contact ? [contact] : [] }, reader);
  const fields = [unhex(me.coop.genesisHash), reader, account, unhex(me.key), clock * 1_000, [account], box];
  const request = hex(encode([fields, await sign(tagged('notice_request', encode(fields)))]));
  const answer = await waitForAnswer(await call('notify_handOver', { request }));
  if (!answer.length) throw new Refused('notifier');
  const [sender, sealed] = [answer.subarray(0, KEY_BYTES), answer.subarray(KEY_BYTES)];
  const reply = JSON.parse(new TextDecoder().decode(await useCipher('decrypt', secret, sender, me.address, sealed)));
  if (reply.is_outdated) throw new Refused('notifier');
  if (reply.is_too_often) throw new Refused('tooManyMails');
  return reply.holding;
}
