// The session: connect to the node, sign in, sign out.
import { formatAddress, parseAddress } from './address.js';
import { base64url, encode, hex, random, unhex } from './codec.js';
import { getSetup } from './gateways.js';
import { listKeys, sign, touch, vault } from './keys.js';
import { forget, keep, me, visit } from './me.js';
import { noteQuorum } from './quorum.js';
import { Refused, ask, call } from './rpc.js';
import { tagged } from './sha256.js';

const SIGN_IN_SECONDS = 12 * 3_600 - 60;

/** Ask the node who it is and what time it is. The first chain that this device sees stays pinned. */
export async function meet() {
  const coop = await getSetup();
  if (me.coop && me.coop.genesisHash !== coop.genesisHash) throw new Refused('chain');
  keep({ coop });
  visit.isAway = !coop.isLive;
  noteQuorum(coop);
}

/** Why nobody can sign here, or null. */
export const obstacle = () =>
  !isSecureContext ? new Refused('insecure') : me.coop.browserKeys ? null : new Refused('version');

// A browser that has a member's passkey and knows nothing else learns account and key from one signature.
async function findPasskey() {
  const digest = random(32);
  const { signature, account, passkey } = await touch(digest).catch((problem) => {
    throw problem.slug === 'touch' ? new Refused('noPasskey') : problem;
  });
  const address = formatAddress(account);
  const { key } = await call('member_findKey', { address, digest: hex(digest), signature: hex(signature) });
  keep({ address, key, passkey });
}

/** Make the proof of node/gateway/sign_in.py. It lives in memory only. */
export async function signIn() {
  if (!me.key) await findPasskey();
  const { address, asset, coop, key } = me;
  const { gateway } = visit;
  const content = [
    unhex(coop.genesisHash),
    new URL(gateway).hostname,
    parseAddress(address),
    unhex(key),
    coop.clock + SIGN_IN_SECONDS,
  ];
  const proof = base64url(encode([content, await sign(tagged('sign_in', encode(content)))]));
  if (gateway !== visit.gateway) throw new Refused('away'); // the next gateway could use this proof at the former
  const { membership, work } = await ask(
    { membership: ['members_byAccount', { account: address }], work: ['desk_getWork', { officer: address, asset }] },
    proof,
  );
  keep({ member: membership?.member ?? null, claim: null, isLinking: false });
  Object.assign(visit, { proof, hasDesk: work.roles.length > 0 || !!work.till });
}

/** Forget everything on this device, except other officers' keys and the ballots that members have yet to submit here. */
export async function leave() {
  const signers = listKeys().filter(({ address }) => address !== me.address);
  for (const name of await vault('getAllKeys')) if (!signers.some(({ key }) => key === name)) await vault('delete', name);
  visit.proof = null;
  keep({}); // the ballot desk may be in another tab
  const held = Object.entries(me.secretBallots ?? {}).filter(([slot, [one]]) => slot.includes('/') && !one.isHandedIn);
  forget(signers.length + held.length > 0 && { coop: me.coop, signers, secretBallots: Object.fromEntries(held) });
  history.replaceState(null, '', '/');
  location.reload();
}
