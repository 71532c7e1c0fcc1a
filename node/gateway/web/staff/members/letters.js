// Activation letters at the counter: drawing and printing one, and signing with one for a member without a phone.
import { KEY, ROLE } from '../../calls.js';
import { hex } from '../../codec.js';
import { button, draft, write } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { drawCode, formatCode, letterKey, readCode } from '../../letter.js';
import { me, visit } from '../../me.js';
import { qrPicture } from '../../qr.js';
import { Refused, call } from '../../rpc.js';
import { weave } from '../../weave.js';
import { actWithLetter } from '../counter/signing.js';
import { banner } from '../parts.js';
import { printDocument } from '../print.js';

/** The policy "letter and teller together". @param {Uint8Array} key */
export const letterPolicy = (key) => [
  2,
  [
    [KEY, key, 1],
    [ROLE, 'desk', 1],
  ],
];

/** @type {Map<string, string>} The codes that are not handed over yet, by account. They exist nowhere else. */
const unprinted = new Map();

/**
 * Draw a code. A teller could use it without the member, so a teller may draw one only as the co-op's sole one.
 * @returns {Promise<{code: string, key: Uint8Array, address: string}>} `address` is that of a new account
 */
export async function drawLetter() {
  const code = drawCode();
  const { key } = letterKey(me.coop.chain, code);
  const { address, officers } = await call('claim_prepare', { key: hex(key) });
  if (officers.includes(me.address) && officers.length > 1) throw new Refused('members.drawsCode');
  return { code, key, address };
}

/** Keep a code in memory until its letter has been handed over. @param {string} address @param {string} code */
export const keepLetter = (address, code) => void unprinted.set(address, code);

/** @param {{address: string, member: number, name?: string}} person */
export function printLetter({ address, member, name }) {
  const [code, page] = [formatCode(me.coop.chain, unprinted.get(address)), `${visit.gateway}/`];
  const others = me.coop.gateways.map(({ origin }) => origin).filter((origin) => origin !== visit.gateway);
  const steps = [t('members.letter.scan', { page }), t('members.letter.weave'), t('members.letter.show')];
  printDocument(
    { title: t('members.letter.title') },
    h(
      'div.letter',
      weave(1),
      h('p', name && h('b', name), t('memberNumber', { n: member })),
      h('figure', qrPicture(`${page}#claim/${code}/${me.coop.genesisHash}/${member}`), h('figcaption', code)),
      h(
        'ol',
        steps.map((step) => h('li', step)),
      ),
      others.length > 0 && h('p', t('members.letter.others', { others: others.join(', ') })),
      h('p', t('members.letter.keep')),
    ),
  );
}

/** The reminder of a letter that can still be printed. @param {{address: string, member: number, name?: string}} person */
export const letterBanner = (person) =>
  unprinted.has(person.address) &&
  banner(
    'warn',
    t('members.letter.ready'),
    t('members.letter.readyNote'),
    ' ',
    button(t('members.letter.print'), () => printLetter(person), 'link'),
    ' · ',
    button(t('members.letter.handedOver'), () => unprinted.delete(person.address), 'link'),
  );

/** The field into which the member types their code, unseen. A browser would offer to save a password field. */
export const codeField = () => ({
  name: 'code',
  label: t('members.code'),
  class: 'masked',
  spellcheck: 'false',
  read: (typed) => readCode(me.coop.chain, typed),
  wrong: t(draft.code ? 'members.code.wrong' : 'members.code.needed'),
});

/**
 * The letter of a member who has typed their code.
 * @param {any} file the answer of staff_getMember
 * @param {string} code as `codeField` has read it
 * @returns {Promise<import('../counter/signing.js').Letter>}
 */
export async function openLetter(file, code) {
  write('code', '');
  const { key, sign } = letterKey(me.coop.chain, code);
  const { reveals } = await call('claim_prepare', { key: hex(key), member: file.member }).catch((problem) =>
    Promise.reject(problem.slug === 'claim.dead' ? new Refused('members.otherLetter') : problem),
  );
  return { file, key, sign, unrevealed: reveals && letterPolicy(key) };
}

/** Offer a member's own calls for signing, as `actWithLetter` does. */
export const actByLetter = async (file, code, calls, slip, options = {}) =>
  actWithLetter(await openLetter(file, code), calls, slip, options);
