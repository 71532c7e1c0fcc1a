// One more device for an account: this one makes a key, one that signs already adds it. #link/ADDRESS
import { form, write } from '../controls.js';
import { go, h } from '../dom.js';
import { addressField, comeInButton, keyFields, keyFor, leaveButton, ownCheckNumber } from '../entrance.js';
import { t } from '../i18n.js';
import { hasPasskeys } from '../keys.js';
import { keep, me } from '../me.js';
import { card, hint } from '../parts.js';
import { qrPicture } from '../qr.js';
import { obstacle } from '../session.js';

export const enter = ([address]) => write('address', address);

export async function load() {
  if (obstacle()) throw obstacle();
  return me.key && !me.isLinking ? go('welcome') : { hasPasskeys: await hasPasskeys() };
}

const asking = (hasPasskeys) =>
  form([addressField(t('yourAddress')), ...keyFields(hasPasskeys)], t('makeKey'), async ({ address, called }) =>
    keep({ ...(await keyFor(address, called, hasPasskeys)), isLinking: true }),
  );

const waiting = () => [
  ownCheckNumber(),
  hint(t('linkNote')),
  qrPicture(me.key),
  h('p.ref', `coop device add ${me.key}`),
  comeInButton(),
  leaveButton(t('startAgain')),
];

export const view = ({ hasPasskeys }) =>
  h('div.narrow', h('h1', t('link')), card(null, me.key ? waiting() : asking(hasPasskeys)));
