// An officer's keys that need something typed: a browser key under a passphrase, and the spare code on paper.
// Only the key of whoever is signed in stays unlocked, and only in memory.
import { hex, random, unhex, utf8 } from '../codec.js';
import { draft, form, interrupt, write } from '../controls.js';
import { verify } from '../curve.js';
import { addTexts, t } from '../i18n.js';
import { CURVE, DEVICE, ECDSA, makeKey, nameKey, rememberKey, vault } from '../keys.js';
import { letterKey, readCode } from '../letter.js';
import { me, visit } from '../me.js';
import { hint } from '../parts.js';
import { Refused } from '../rpc.js';
import * as TABLES from './locales/*.js';

addTexts(TABLES);

/** Stands for the chain's name in a spare code, since a founder writes one down before the chain has a name. */
export const SPARE = 'spare key';
const PASSPHRASE_LENGTH_MIN = 10;
const ITERATIONS = 600_000;

/** @type {{key?: string, secret?: any}} */
let unlocked = {};

export function lockKey() {
  unlocked = {};
}

/** Somebody whose key this browser holds. Before the sign-in, it knows no names. */
export function ownerName({ address, member = null }) {
  const byNumber = member ? t('memberNumber', { n: member }) : t('keys.account', { end: address.slice(-4) });
  return visit.names[address] ?? byNumber;
}

function forgetTyped() {
  for (const name of ['passphrase', 'repeated', 'spare']) write(name, '');
}

// --- browser keys

async function stretch(passphrase, salt) {
  const typed = await crypto.subtle.importKey('raw', utf8(passphrase.normalize('NFKC')), 'PBKDF2', false, ['deriveKey']);
  const terms = { name: 'PBKDF2', hash: 'SHA-256', salt, iterations: ITERATIONS };
  return crypto.subtle.deriveKey(terms, typed, { name: 'AES-GCM', length: 256 }, false, ['wrapKey', 'unwrapKey']);
}

const decrypt = ({ data, iv }, wrapper) =>
  crypto.subtle.unwrapKey('pkcs8', data, wrapper, { name: 'AES-GCM', iv }, CURVE, false, ['sign']);

/** Store a key under a passphrase, read it back, and have it sign once. */
async function makeEncryptedKey(passphrase) {
  navigator.storage?.persist?.();
  const pair = await crypto.subtle.generateKey(CURVE, true, ['sign', 'verify']);
  const key = nameKey(DEVICE, await crypto.subtle.exportKey('raw', pair.publicKey));
  const [salt, iv, content] = [random(16), random(12), random(32)];
  const wrapper = await stretch(passphrase, salt);
  const data = await crypto.subtle.wrapKey('pkcs8', pair.privateKey, wrapper, { name: 'AES-GCM', iv });
  await vault('put', { salt, iv, data }, key);
  const signature = await crypto.subtle.sign(ECDSA, await decrypt(await vault('get', key), wrapper), content);
  if (!(await crypto.subtle.verify(ECDSA, pair.publicKey, signature, content))) throw new Refused('storage');
  return key;
}

/** The fields of a form that gives `makeOfficerKey` its `passphrase`. */
export const newPassphraseFields = () => [
  hint(t('keys.passphrase.note')),
  {
    name: 'passphrase',
    label: t('keys.passphrase.new'),
    type: 'password',
    read: (typed) => (typed.length >= PASSPHRASE_LENGTH_MIN ? typed : null),
    wrong: t('keys.passphrase.short', { n: PASSPHRASE_LENGTH_MIN }),
  },
  {
    name: 'repeated',
    label: t('keys.passphrase.repeat'),
    type: 'password',
    read: (typed) => (typed === draft.passphrase?.trim() ? typed : null),
    wrong: t('keys.passphrase.differs'),
  },
];

/** Make an officer's key on this computer; returns its record among `listKeys`. */
export async function makeOfficerKey(scheme, { address, member }, passphrase) {
  const made =
    scheme === DEVICE
      ? { key: await makeEncryptedKey(passphrase), isEncrypted: true }
      : await makeKey(scheme, address, `${me.coop.name} ${address.slice(-4).toUpperCase()}`);
  forgetTyped();
  const record = { address, member, passkey: null, ...made };
  rememberKey(record);
  return record;
}

// --- spare codes

/** The field for a spare code; with `key`, only for the code of that key. @param {string} [key] */
export const spareField = (key) => ({
  name: 'spare',
  label: t('keys.spare'),
  read(typed) {
    const code = readCode(SPARE, typed);
    return code && (!key || hex(letterKey(SPARE, code).key) === key) ? code : null;
  },
  wrong: t('keys.spare.wrong'),
  class: 'code',
  autocapitalize: 'characters',
  spellcheck: 'false',
});

/** The key of a spare code, once it has signed. */
export function trySpare(code) {
  const [secret, digest] = [letterKey(SPARE, code), random(32)];
  const key = hex(secret.key);
  if (!verify(unhex(key), digest, secret.sign(digest))) throw new Refused('bug');
  return key;
}

/** Let a spare code sign until the page is locked. */
export function unlockSpare(code) {
  unlocked = { key: trySpare(code), secret: letterKey(SPARE, code) };
  forgetTyped();
}

// --- asking

/**
 * Return what signs for a key, after asking for its passphrase or its spare code.
 * @param {{address: string, key: string, member?: number}} signer
 * @param {any} [encrypted] what the vault has of a browser key
 */
export async function unlock(signer, encrypted) {
  const { key } = signer;
  if (unlocked.key === key && key === me.key) return unlocked.secret;
  const open = async ({ passphrase, spare }) => {
    forgetTyped();
    if (!encrypted) return letterKey(SPARE, spare);
    const wrapper = await stretch(passphrase, encrypted.salt);
    return decrypt(encrypted, wrapper).catch(() => Promise.reject(new Refused('passphrase')));
  };
  const field = () => (encrypted ? { name: 'passphrase', label: t('keys.passphrase'), type: 'password' } : spareField(key));
  forgetTyped();
  const secret = await interrupt(t('keys.unlock.title', { who: ownerName(signer) }), (resume) =>
    form([field()], t('keys.unlock'), (typed) => open(typed).then(resume)),
  );
  if (key === me.key) unlocked = { key, secret };
  return secret;
}
