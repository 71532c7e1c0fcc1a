// Addresses as text: bech32m (BIP-350), the twin of protocol/addresses.py.
import { utf8 } from './codec.js';
import { me } from './me.js';

const ALPHABET = 'qpzry9x8gf2tvdw0s3jn54khce6mua7l';
const GENERATOR = [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3];

function regroup(values, from, to) {
  const bits = [...values].map((value) => value.toString(2).padStart(from, '0')).join('');
  return (bits.match(RegExp(`.{1,${to}}`, 'g')) ?? []).map((group) => parseInt(group.padEnd(to, '0'), 2));
}

export function formatAddress(bytes, hrp = me.coop.hrp) {
  const head = utf8(hrp);
  const groups = regroup(bytes, 8, 5);
  let sum = 1;
  for (const value of [...head.map((c) => c >> 5), 0, ...head.map((c) => c & 31), ...groups, 0, 0, 0, 0, 0, 0]) {
    const top = sum >> 25;
    sum = GENERATOR.reduce((all, term, at) => ((top >> at) & 1 ? all ^ term : all), ((sum & 0x1ffffff) << 5) ^ value);
  }
  return `${hrp}1${[...groups, ...regroup([sum ^ 0x2bc830a3], 30, 5)].map((at) => ALPHABET[at]).join('')}`;
}

/** The bytes of an address of this co-op, or with ('tx', 32) of a receipt; null after any typing error. */
export function parseAddress(text, hrp = me.coop.hrp, size = 20) {
  const groups = [...text.slice(hrp.length + 1)].map((sign) => ALPHABET.indexOf(sign));
  const bytes = Uint8Array.from(regroup(groups, 5, 8).slice(0, size));
  return bytes.length === size && formatAddress(bytes, hrp) === text ? bytes : null;
}

/** The address in what was typed or pasted, also in a link; or null. */
export function findAddress(typed) {
  const [found] =
    typed
      .normalize('NFKC')
      .toLowerCase()
      .replace(/\s/g, '')
      .match(/t?coop1\w{38,}/) ?? [];
  return found && parseAddress(found) ? found : null;
}
