// Account activation: this device makes a key, the activation code signs, and then a teller does.
// #claim/CODE/GENESIS/MEMBER is the link on a letter; #claim/new generates a code for an applicant.
import { KEY, ROLE, TREE, decodeBody, encodeBody, signedContent } from '../calls.js';
import { encode, hex, unhex } from '../codec.js';
import { button, form, numberField } from '../controls.js';
import { go, h, reload } from '../dom.js';
import { comeInButton, keyFields, keyFor, languages, leaveButton, ownCheckNumber } from '../entrance.js';
import { DAY, t } from '../i18n.js';
import { hasPasskeys } from '../keys.js';
import { drawCode, formatCode, letterKey, readCode } from '../letter.js';
import { keep, me } from '../me.js';
import { card, hint } from '../parts.js';
import { Refused, call } from '../rpc.js';
import { obstacle } from '../session.js';
import { sha256 } from '../sha256.js';
import { weave } from '../weave.js';

const GAS = 40_000;
const LIFE_SECONDS = DAY - 3_600;

let letter = {};

export function enter([text, genesis, member]) {
  if (!text) return;
  const isNew = text === 'new';
  letter = {
    isNew,
    genesis,
    member: Number(member) || undefined,
    code: isNew ? drawCode() : readCode(me.coop.chain, text),
  };
  location.replace('#claim'); // the code is not left in the address
}

async function waitForTeller() {
  const { txs, asked, sequence, until } = me.claim;
  const found = await call('claim_prepare', { ...asked, device: me.key });
  const isSpent = found.sequence > sequence; // also by a refusal, or by the activation of another phone
  // Offered again and again: the gateway forgets claims when it restarts.
  if (!isSpent && until > me.coop.time) await call('claim_offer', { txs }).catch(() => {});
  return { isDone: found.hasDevice, isSpent };
}

export async function load() {
  if (me.claim) return waitForTeller();
  if (letter.genesis && letter.genesis !== me.coop.genesisHash) throw new Refused('chain');
  if (obstacle()) throw obstacle();
  if (me.key || !letter.code) return go('welcome');
  letter.signer ??= letterKey(me.coop.chain, letter.code);
  const { isOpen } = await call('claim_prepare', { key: hex(letter.signer.key), member: letter.member });
  return { isOpen, hasPasskeys: await hasPasskeys() };
}

async function claim({ called, member = letter.member }, hasPasskeys) {
  const { key, sign } = letter.signer;
  const asked = { key: hex(key), member };
  const { address, sequence, reveals, officers } = await call('claim_prepare', asked);
  const made = await keyFor(address, called, hasPasskeys);
  // The new key alone, or activation letter and teller together: the way back after a lost phone.
  const card = [
    2,
    [
      [KEY, key, 1],
      [ROLE, 'desk', 1],
    ],
  ];
  const policy = [
    1,
    [
      [KEY, unhex(made.key), 1],
      [TREE, ...card, 1],
    ],
  ];
  const until = me.coop.time + LIFE_SECONDS;
  // One for each officer, since any may be at the counter; they share a nonce, so one runs.
  const txs = officers.map((officer) => {
    const body = encodeBody({
      calls: [['auth.set_policy', { policy }]],
      actor: address,
      others: [officer],
      nonce: [0, sequence],
      until,
      gas: GAS,
    });
    const at = decodeBody(body).actors.indexOf(address);
    return hex(encode([body, [[at, key, 0, sign(sha256(signedContent(body)))]], reveals ? [[at, card]] : []]));
  });
  await call('claim_offer', { txs });
  keep({ ...made, claim: { txs, asked, sequence, until } });
  reload();
}

function waiting({ isDone, isSpent }) {
  const again = leaveButton(t('startAgain'));
  if (isDone) return [h('h1', t('accountOpen')), card(null, hint(t('keepLetter')), comeInButton(), again)];
  if (isSpent) return [h('h1', t('claimFailed')), card(null, hint(t('claimFailedNote')), again)];
  return [
    h('h1', t('atDesk')),
    card(
      null,
      me.claim.until > me.coop.time ? [ownCheckNumber(), hint(t('atDeskNote'))] : h('p', t('claimExpired')),
      again,
    ),
  ];
}

const asking = ({ isOpen, hasPasskeys }) => [
  h('div.hero', h('h1', t('openAccount')), languages()),
  letter.isNew &&
    card(
      t('yourCode'),
      h('p.answer.code', formatCode(me.coop.chain, letter.code)),
      hint(t('writeItDown')),
      button(t('print'), () => print(), 'quiet'),
    ),
  // A letter that replaces a lost one does not lead to its account by itself.
  card(
    null,
    form(
      [!isOpen && !letter.isNew && numberField('member', t('numberOnLetter')), ...keyFields(hasPasskeys)],
      t('makeKey'),
      (values) => claim(values, hasPasskeys),
    ),
  ),
];

export const view = (data) =>
  h('div.narrow', me.claim ? waiting(data) : letter.code && asking(data), weave(1), hint(t('cloth')));
