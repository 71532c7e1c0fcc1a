// The code of a letter and its key: the only secret that our own arithmetic touches. It is never stored, and
// signs nothing that counts without a teller.
import { bytes32, join, number, random, utf8 } from './codec.js';
import { N, invert, multiplyBase } from './curve.js';
import { sha256 } from './sha256.js';

const SIGNS = '23456789ABCDEFGHJKLMNPQRSTUVWXYZ';

/** A code as it is printed: its 20 signs and 4 that check them, in groups. */
export function formatCode(chain, code) {
  const sum = Number(number(sha256(utf8(`coopd claim check ${chain} ${code}`)).subarray(0, 3)));
  return (code + [19, 14, 9, 4].map((at) => SIGNS[(sum >> at) & 31]).join('')).match(/.{1,4}/g).join('-');
}

/** The 20 signs of what was typed; null after a typing error. */
export function readCode(chain, typed) {
  const signs = typed
    .normalize('NFKC')
    .toUpperCase()
    .replace(/[^0-9A-Z]/g, '');
  const code = signs.slice(0, 20);
  return formatCode(chain, code).replaceAll('-', '') === signs ? code : null;
}

export const drawCode = () => Array.from(random(20), (byte) => SIGNS[byte & 31]).join('');

function hmac(key, ...parts) {
  const pad = (byte) => Uint8Array.from({ length: 64 }, (_, at) => (key[at] ?? 0) ^ byte);
  return sha256(join(pad(0x5c), sha256(join(pad(0x36), ...parts))));
}

// RFC 6979, 3.2: the nonce comes from key and digest alone.
function nonce(secret, digest) {
  const seed = join(bytes32(secret), bytes32(number(digest) % N));
  let v = new Uint8Array(32).fill(1),
    k = new Uint8Array(32);
  for (const round of [0, 1]) {
    k = hmac(k, v, [round], seed);
    v = hmac(k, v);
  }
  for (;;) {
    v = hmac(k, v);
    const value = number(v);
    if (value && value < N) return value;
    k = hmac(k, v, [0]);
    v = hmac(k, v);
  }
}

export function letterKey(chain, code) {
  const secret = number(sha256(utf8(`coopd claim key ${chain} ${code}`)));
  const [x, y] = multiplyBase(secret);
  return { key: join([2 + Number(y & 1n)], bytes32(x)), sign: (digest) => signWith(secret, digest) };
}

function signWith(secret, digest) {
  const k = nonce(secret, digest);
  const r = multiplyBase(k)[0] % N;
  const s = (invert(k, N) * ((number(digest) + r * secret) % N)) % N;
  return join(bytes32(r), bytes32(s > N / 2n ? N - s : s));
}
