// Keys that the browser holds and this page never sees, both P-256 (docs/developers/transactions.md#signatures): a passkey asks for
// finger, face or code each time; a device key cannot be taken out, and asks for nothing.
import { parseAddress } from './address.js';
import { base64url, bytes32, equal, hex, join, number, random, unhex, utf8 } from './codec.js';
import { keep, me } from './me.js';
import { Refused } from './rpc.js';
import { sha256 } from './sha256.js';

const ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;
export const CURVE = { name: 'ECDSA', namedCurve: 'P-256' };
export const ECDSA = { name: 'ECDSA', hash: 'SHA-256' };
export const DEVICE = 1;
export const PASSKEY = 2;

export const schemeOf = (key) => unhex(key)[0] >> 4;

/** Six digits by which two people see that they speak of the same key. */
export const checkNumber = (key) => String(number(sha256(unhex(key)).subarray(0, 4)) % 1_000_000n).padStart(6, '0');

/** Use the store of keys that cannot be exported: vault('get', name), vault('put', key, name). */
export const vault = (verb, ...values) =>
  new Promise((resolve, reject) => {
    const opening = indexedDB.open('keys');
    opening.onupgradeneeded = () => opening.result.createObjectStore('keys');
    opening.onerror = () => reject(new Refused('storage'));
    opening.onsuccess = () => {
      const work = opening.result.transaction('keys', 'readwrite', { durability: 'strict' });
      const asked = work.objectStore('keys')[verb](...values);
      work.oncomplete = () => resolve(asked.result);
      work.onabort = () => reject(new Refused('storage'));
      opening.result.close();
    };
  });

/** The officers' keys on this computer. @returns {{address: string, key: string, [more: string]: any}[]} */
export const listKeys = () => me.signers;

export const isEncrypted = (key) => listKeys().some((one) => one.key === key && one.isEncrypted);

export function rememberKey(record) {
  keep({}); // another tab may have added one
  const signers = listKeys().map((one) => (one.key === record.key ? { ...one, ...record } : one));
  keep({ signers: signers.some(({ key }) => key === record.key) ? signers : [...signers, record] });
}

// A key as the chain names it: scheme and parity of y in one byte, then x.
export function nameKey(scheme, exported) {
  const point = new Uint8Array(exported).subarray(-64);
  return hex(join([(scheme << 4) | 2 | (point[63] & 1)], point.subarray(0, 32)));
}

// Browsers give either half of s; the chain takes the lower one.
const lower = (r, s) => join(bytes32(r), bytes32(s > ORDER / 2n ? ORDER - s : s));

const domain = () => me.coop.domain ?? location.hostname;

const authenticator = (verb, publicKey) =>
  navigator.credentials[verb]({ publicKey }).catch(({ name }) => {
    throw new Refused(name === 'SecurityError' ? 'domain' : 'touch');
  });

export const hasPasskeys = async () =>
  globalThis.AuthenticatorAttestationResponse?.prototype.getPublicKey &&
  PublicKeyCredential.isUserVerifyingPlatformAuthenticatorAvailable();

/** Sign and verify once. A passkey whose signatures the chain refuses would lock its owner out. */
async function tryPasskey(exported, passkey) {
  const isRight = async () => {
    const { signature, data, client } = await touch(random(32), passkey);
    const key = await crypto.subtle.importKey('spki', exported, CURVE, false, ['verify']);
    return crypto.subtle.verify(ECDSA, key, signature.subarray(0, 64), join(data, sha256(client)));
  };
  const isFit = await isRight().catch((problem) => (problem.slug === 'touch' ? Promise.reject(problem) : false));
  if (!isFit) throw new Refused('passkeyUnfit');
}

/** Make a key for an account; returns what `me` keeps of it. */
export async function makeKey(scheme, address, name) {
  navigator.storage?.persist?.();
  if (scheme === DEVICE) {
    const pair = await crypto.subtle.generateKey(CURVE, false, ['sign']);
    const key = nameKey(DEVICE, await crypto.subtle.exportKey('raw', pair.publicKey));
    await vault('put', pair.privateKey, key);
    await sign(random(32), { key });
    return { address, key };
  }
  const { rawId, response } = await authenticator('create', {
    rp: { id: domain(), name: me.coop.name },
    // The handle says whose key it is. Its random end keeps a new passkey from replacing one that counts.
    user: { id: join(parseAddress(address), random(8)), name, displayName: name },
    challenge: random(32),
    pubKeyCredParams: [{ type: 'public-key', alg: -7 }],
    authenticatorSelection: { residentKey: 'required', userVerification: 'required' },
  });
  const [exported, passkey] = [response.getPublicKey(), hex(new Uint8Array(rawId))];
  await tryPasskey(exported, passkey);
  return { address, key: nameKey(PASSKEY, exported), passkey };
}

/** Let a passkey sign a digest; without `passkey`, the one that the person chooses. */
export async function touch(challenge, passkey) {
  const allowCredentials = passkey ? [{ type: 'public-key', id: unhex(passkey) }] : [];
  const { rawId, response } = await authenticator('get', {
    rpId: domain(),
    challenge,
    userVerification: 'required',
    allowCredentials,
  });
  const field = (name) => new Uint8Array(response[name]);
  const [client, data, der] = ['clientDataJSON', 'authenticatorData', 'signature'].map(field);
  // The chain writes this beginning itself (WebAuthn 5.8.1.1).
  const start = utf8(`{"type":"webauthn.get","challenge":"${base64url(challenge)}","origin":"`);
  if (!equal(client.subarray(0, start.length), start) || data.length !== 37) throw new Refused('browser');
  const endOfR = 4 + der[3];
  const signature = lower(number(der.subarray(4, endOfR)), number(der.subarray(endOfR + 2)));
  return {
    signature: join(signature, data, client.subarray(start.length)),
    data,
    client,
    account: field('userHandle').subarray(0, 20),
    passkey: hex(new Uint8Array(rawId)),
  };
}

/** The part of the page that changes an officer's keys. */
export const loadOfficersPart = () => import('./officer/own_keys.js');

async function unlock(signer, encrypted) {
  const part = await import('./officer/secrets.js');
  if (!part) throw new Refused('away');
  return part.unlock(signer, encrypted);
}

/**
 * Sign the SHA-256 of `content`; returns the signature field of a transaction.
 * It asks for an officer's passphrase or spare code if the key needs one.
 */
export async function sign(content, signer = me) {
  const { key, passkey } = signer;
  if (schemeOf(key) === PASSKEY) return (await touch(sha256(content), passkey)).signature;
  if (schemeOf(key) !== DEVICE) return (await unlock(signer)).sign(sha256(content));
  const stored = await vault('get', key);
  if (!stored) throw new Refused('storage');
  const secret = stored instanceof CryptoKey ? stored : await unlock(signer, stored);
  const raw = new Uint8Array(await crypto.subtle.sign(ECDSA, secret, content));
  return lower(number(raw.subarray(0, 32)), number(raw.subarray(32)));
}
