// Activating a member's first phone, or a new one in the place of a lost one.
import { act, explainFailure, offer } from '../../act.js';
import { parseAddress } from '../../address.js';
import { KEY, TREE, decodeBody } from '../../calls.js';
import { decode, unhex } from '../../codec.js';
import { askButton, button, closeSheet, form, numberField, openSheet, signButton } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { checkNumber } from '../../keys.js';
import { me } from '../../me.js';
import { hint } from '../../parts.js';
import { Refused } from '../../rpc.js';
import { actWithLetter, simulate } from '../counter/signing.js';
import { lacksWitness } from '../counter/witnesses.js';
import { banner } from '../parts.js';
import { codeField, letterPolicy, openLetter } from './letters.js';
import { identity, sayAbout } from './profile.js';

const warning = ({ isFirst }) => hint(t(isFirst ? 'members.phone.first' : 'members.phone.later'));

/** The phone has signed for a teller alone. With the same nonce, it sees that the witnessed transaction has run. */
function askForLetter(file, slip, { name, key, nonce }) {
  const activate = async ({ code }) => {
    const letter = await openLetter(file, code);
    const leaves = [
      [KEY, unhex(key), 1],
      [TREE, ...letterPolicy(letter.key), 1],
    ];
    const values = name === 'auth.rotate' ? { publicKey: unhex(key) } : { policy: [1, leaves] };
    await actWithLetter(letter, [[name, values]], slip, { nonce });
  };
  const fields = () => [h('p', t('counter.typeAgain')), codeField(), hint(t('members.code.note'))];
  openSheet(t('members.phone.activate'), () => form(fields(), t('continue'), activate));
}

// The officer's signature covers all of the transaction: it may do nothing but change that account's keys.
async function confirmClaim(file, claim, typed) {
  const [body, signatures, reveals] = decode(unhex(claim.tx));
  const { payer, calls } = decodeBody(body);
  const [{ name, actor, values }, ...more] = calls;
  const key = { 'auth.rotate': values.publicKey, 'auth.set_policy': values.policy?.[1][0][1] }[name];
  const isClaim =
    key && !more.length && [payer, actor, values.address].every((one) => one === file.address && one !== me.address);
  if (!isClaim || Number(checkNumber(key)) !== typed) throw new Refused('check');
  const say = sayAbout(file, name, 'members.phone', () => ({ n: checkNumber(key) }));
  const { receipt } = await simulate([body, signatures, reveals]);
  if (lacksWitness(receipt))
    return askForLetter(file, { say, more: () => warning(claim) }, { name, key, nonce: decode(body)[4] });
  if (!receipt.ok) throw await explainFailure(receipt);
  return offer(body, { say, more: () => [identity(file), warning(claim)], signatures, reveals });
}

/** File the reactivation of a dormant account. @param {any} file the answer of staff_getMember */
export const reactivateButton = (file) =>
  signButton(
    t('members.reactivate'),
    () =>
      act([['members.reactivate', { account: parseAddress(file.address) }]], {
        say: sayAbout(file, 'members.reactivate', 'members.reactivate'),
        more: () => identity(file),
      }),
    'quiet',
  );

/**
 * The notice of a phone that waits for this teller.
 * @param {any} file
 * @param {any} claim an item of claim_list
 */
export function activationBanner(file, claim) {
  const fields = () => [identity(file), warning(claim), numberField('check', t('members.phone.code'))];
  return banner(
    'warn',
    t('members.phone.waits'),
    t(claim.isDormant ? 'members.phone.dormant' : claim.isFirst ? 'members.phone.first' : 'members.phone.later'),
    ' ',
    !claim.isDormant &&
      askButton(t('members.phone.activate'), fields, ({ check }) => confirmClaim(file, claim, check), 'link'),
  );
}

/** How a member gets a new phone to the point at which the teller can activate it. */
export const replacePhoneButton = () =>
  button(
    t('members.phone.replace'),
    () =>
      openSheet(t('members.phone.replace'), () => [
        h(
          'ol.steps',
          [1, 2, 3].map((step) => h('li', t(`members.phone.step${step}`))),
        ),
        hint(t('members.phone.noLetter')),
        button(t('ok'), closeSheet),
      ]),
    'quiet',
  );
