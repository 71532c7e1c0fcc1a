// A voter's side of RSA blind signatures (RFC 9474), as protocol/elections/blind_rsa.py has them. Numbers are BigInt.
import { join, number, unhex } from '../codec.js';

export const KEY_BYTES = 256;
export const SALT_BYTES = 48;
const HASH_BYTES = 48;
const EXPONENT = 65_537n;
const TAIL_BITS = BigInt(8 * (HASH_BYTES + 1));

const sha384 = async (...parts) => new Uint8Array(await crypto.subtle.digest('SHA-384', join(...parts)));

export const keyBytes = (value) => unhex(value.toString(16).padStart(2 * KEY_BYTES, '0'));

/** Raise a number to the public exponent. @param {bigint} modulus @param {bigint} value */
function open(modulus, value) {
  let result = 1n;
  for (let rest = EXPONENT; rest; rest >>= 1n, value = (value * value) % modulus)
    if (rest & 1n) result = (result * value) % modulus;
  return result;
}

/** The inverse of a number; null when it shares a divisor with the modulus. @param {bigint} modulus @param {bigint} value */
function invert(modulus, value) {
  let [a, b, x, y] = [value % modulus, modulus, 1n, 0n];
  while (b) [a, b, x, y] = [b, a % b, y, x - (a / b) * y];
  return a === 1n ? (x + modulus) % modulus : null;
}

/** The number that is signed for a message (EMSA-PSS). */
export async function encodeMessage(modulus, message, salt) {
  const digest = await sha384(new Uint8Array(8), await sha384(message), salt);
  const bits = modulus.toString(2).length - 1 - Number(TAIL_BITS);
  const length = Math.ceil(bits / 8);
  const stream = [];
  while (stream.length * HASH_BYTES < length) stream.push(await sha384(digest, [0, 0, 0, stream.length]));
  const block = BigInt.asUintN(bits, number(join([1], salt)) ^ number(join(...stream).subarray(0, length)));
  return (block << TAIL_BITS) | number(join(digest, [0xbc]));
}

/**
 * Hide an encoded message behind a factor; null: the modulus is no honest one.
 * @type {(modulus: bigint, encoded: bigint, factor: bigint) => bigint | null}
 */
export const blind = (modulus, encoded, factor) =>
  invert(modulus, encoded * factor) && (encoded * open(modulus, factor)) % modulus;

/**
 * The signature of an encoded message; null: something else was signed.
 * @type {(modulus: bigint, encoded: bigint, factor: bigint, blindSignature: bigint) => bigint | null}
 */
export function unblind(modulus, encoded, factor, blindSignature) {
  const signature = (blindSignature * (invert(modulus, factor) ?? 0n)) % modulus;
  return open(modulus, signature) === encoded ? signature : null;
}
