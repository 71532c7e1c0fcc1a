// Serving one member with the members' own screens. Their letter stays in memory until the teller leaves these.
import { parseAddress } from '../../address.js';
import { base64url, encode, hex, unhex } from '../../codec.js';
import { go } from '../../dom.js';
import { forgetNominees } from '../../leaving/nominees.js';
import { me, visit } from '../../me.js';
import { Refused, ask } from '../../rpc.js';
import { sha256, tagged } from '../../sha256.js';
import { openLetter } from '../members/letters.js';
import { loadPeople } from '../people.js';
import { actWithLetter, tryWithLetter } from './signing.js';

const VISIT_SECONDS = 45 * 60;
export const SERVING = 'counter/member';

/** The questions of the back office around the member's screens, which are asked in the teller's own name. */
const isOfStaff = ({ method, params }) => /^staff_|^directory_search/.test(method) || 'officer' in params;

/** The proof of node/gateway/sign_in.py by letter and teller together. */
function prove({ file, key, sign }) {
  const { genesisHash, clock } = me.coop;
  const { hostname } = new URL(visit.gateway);
  const content = [unhex(genesisHash), hostname, parseAddress(file.address), key, clock + VISIT_SECONDS];
  return `${base64url(encode([content, sign(sha256(tagged('sign_in', encode(content))))]))}.${visit.proof}`;
}

/**
 * Open one of a member's screens.
 * @param {any} file the answer of staff_getMember
 * @param {string} code as `codeField` has read it
 * @param {string} screen
 */
export async function beginServing(file, code, screen) {
  const letter = await openLetter(file, code);
  const [{ address, member }, proof] = [file, prove(letter)];
  await ask({ own: ['members_byAccount', { account: address }] }, proof).catch((problem) =>
    Promise.reject(problem.slug === 'signin.wrong_key' ? new Refused('counter.notServed') : problem),
  );
  await loadPeople([address]);
  forgetNominees();
  visit.customer = {
    address,
    member,
    file,
    chooseProof: (requests) => (requests.some(isOfStaff) ? visit.proof : proof),
    act: (calls, slip) => actWithLetter(letter, calls, slip),
    trial: (calls) => tryWithLetter(letter, calls),
    // A letter always signs alike, so any desk can open a sealed ballot at the second visit.
    deriveSalt: (proposal) => hex(sha256(letter.sign(sha256(encode(['ballot salt', proposal])))).subarray(0, 16)),
  };
  go(`${SERVING}/${screen}`);
}

export function endServing() {
  visit.customer = null;
  forgetNominees();
}
