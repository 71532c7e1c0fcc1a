// Sign in, pay and verify the receipt, with nothing but Node and three files of the web app.
// Usage: COOP_SECRET_KEY=0x... node pay.mjs GATEWAY GENESIS_HASH PAYEE MINOR_UNITS CURRENCY
import { createECDH, createPrivateKey, randomInt, sign } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { base64url, bytes32, encode, hex, join, number, unhex } from '../../node/gateway/web/codec.js';
import { checkHeader, checkReceipt, checkSeal, firstRecord, read } from '../../node/gateway/web/prove.js';
import { digest, tagged } from '../../node/gateway/web/sha256.js';

const [gateway, genesis, payee, amount, symbol] = process.argv.slice(2);
const [ASSETS, TRANSFER, UNORDERED_LANE] = [16, 7, 65535]; // rpc.discover has such numbers in x-contracts
const headers = { 'Content-Type': 'application/json' };

async function call(method, params = {}) {
  const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params });
  const { result, error } = await (await fetch(new URL('/rpc', gateway), { method: 'POST', headers, body })).json();
  if (error) throw Object.assign(new Error(error.message), error.data);
  return result;
}

// Keys. Node hashes what it signs, so it is given the bytes behind their domain, and not their digest.
const ORDER = 0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141n;
const secret = unhex(process.env.COOP_SECRET_KEY);
const curve = createECDH('secp256k1');
curve.setPrivateKey(secret);
const publicKey = curve.getPublicKey(null, 'compressed');
const [x, y] = [1, 33].map((at) => base64url(curve.getPublicKey().subarray(at, at + 32)));
const key = createPrivateKey({ format: 'jwk', key: { kty: 'EC', crv: 'secp256k1', x, y, d: base64url(secret) } });

function signAs(domain, ...parts) {
  const signature = sign('sha256', tagged(domain, ...parts), { key, dsaEncoding: 'ieee-p1363' });
  const s = number(signature.subarray(32));
  return join(signature.subarray(0, 32), bytes32(s > ORDER / 2n ? ORDER - s : s));
}

// Addresses. The payee's is read here, because a gateway could answer with its own.
function parseAddress(text, prefix) {
  const groups = [...text.slice(prefix.length + 1)].map((sign) => 'qpzry9x8gf2tvdw0s3jn54khce6mua7l'.indexOf(sign));
  const head = [...Buffer.from(prefix)];
  let sum = 1;
  for (const group of [...head.map((byte) => byte >> 5), 0, ...head.map((byte) => byte & 31), ...groups]) {
    const terms = [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3].filter((_, at) => (sum >> (25 + at)) & 1);
    sum = terms.reduce((all, term) => all ^ term, ((sum & 0x1ffffff) << 5) ^ group);
  }
  if (!text.startsWith(`${prefix}1`) || groups.length !== 38 || groups.includes(-1) || sum !== 0x2bc830a3) {
    throw new Error(`${text} is not an address of this co-op.`);
  }
  return bytes32(groups.slice(0, 32).reduce((all, group) => (all << 5n) | BigInt(group), 0n)).subarray(12);
}

const payer = digest('address', encode([1, [[0, publicKey, 1]]])).subarray(0, 20);

// Trust begins with the genesis hash, which must not come from the gateway.
const document = (await call('chain_getGenesis')).raw;
const trust = { genesis, record: firstRecord(genesis, document) };
const chainName = read(document, 'version name', 'epochs').name;

// Sign in for ten minutes.
const claim = [unhex(genesis), new URL(gateway).hostname, payer, publicKey, Math.floor(Date.now() / 1000) + 600];
headers.Authorization = `Member ${base64url(encode([claim, signAs('sign_in', encode(claim))]))}`;

// Build the payment, and simulate it to learn its gas.
const to = parseAddress(payee, (await call('node_getInfo')).addressPrefix);
const currency = (await call('assets_bySymbol', { symbol })).value;
if (!currency) throw new Error(`The co-op has no currency ${symbol}.`);
const program = [[], [[ASSETS, TRANSFER, 0, [payer, to, currency.asset, BigInt(amount), null]]]];
const nonce = [UNORDERED_LANE, randomInt(2 ** 48 - 1)];
const validUntil = Math.floor(Math.max(Date.now(), (await call('node_getStatus')).clock) / 1000) + 300;
const build = (gas) => encode([1, chainName, [payer], 0, nonce, validUntil, gas, 0, program, new Uint8Array()]);
const trial = await call('tx_simulate', { tx: hex(build(50_000)) });
if (!trial.ok) throw new Error(`The payment would fail with code ${trial.code}.`);

// Sign once, and send the same bytes until their outcome is known. To survive a crash, save them first.
const body = build(trial.gas + 3000); // the trial had no signature, which costs 1,000
const id = digest('tx', unhex(genesis), body);
const tx = hex(encode([body, [[0, publicKey, 0, signAs('tx', unhex(genesis), body)]], []]));
for (let isFirst = true; ; isFirst = false) {
  try {
    await call('tx_submitAndWait', { tx });
    break;
  } catch (error) {
    const isFinal = error.outcome === 'not_applied' && 'relayed' in error;
    if (isFinal || (isFirst && error.relayed === false)) throw error;
    console.error(`The outcome of ${hex(id)} is unknown: ${error.message}`);
    await sleep(1000);
  }
}

// Follow each change of validators since genesis, then check their signatures and the receipt's Merkle path.
const bundle = await call('tx_getReceipt', { id: hex(id), prove: true });
for (const seal of bundle.seals) {
  checkSeal(trust, seal);
  trust.record = seal.record;
}
const header = checkHeader(trust, bundle);
const { code } = checkReceipt(header, id, bundle);
if (code) throw new Error(`The payment failed with code ${code}.`);
console.log(`Paid in block ${header.height}, signed by ${header.signers.join(', ')}: ${hex(id)}`);
