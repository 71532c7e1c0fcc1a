// What the activation and sign-in screens share with each other and with Settings.
import { findAddress } from './address.js';
import { button, choice, draft, openSheet, textField, write } from './controls.js';
import { h, reload } from './dom.js';
import { applyPreferences, language, listLanguages, t } from './i18n.js';
import { DEVICE, PASSKEY, checkNumber, makeKey } from './keys.js';
import { keep, me, name } from './me.js';
import { hint } from './parts.js';
import { leave, meet, signIn } from './session.js';
import { storageWarning } from './storage.js';

export const preference = (key, options, chosen = me[key]) =>
  choice(t(key), options, chosen, (value) => {
    keep({ [key]: value });
    applyPreferences();
    reload();
  });

export const languages = () =>
  preference(
    'lang',
    listLanguages().map(([tag, ownName]) => [tag, ownName, { lang: tag }]),
    language(),
  );

export const comeInButton = (kind) => button(t('comeIn'), () => meet().then(signIn).then(reload), kind);

export const leaveButton = (text = t('leave')) =>
  button(text, () => openSheet(text, () => [h('p', t('leaveNote')), button(t('forget'), leave)]), 'quiet');

export const addressField = (label) => ({
  name: 'address',
  label,
  read: findAddress,
  wrong: t('badAddress'),
  autocapitalize: 'off',
  spellcheck: 'false',
});

const chosenScheme = (hasPasskeys) => (hasPasskeys ? (draft.scheme ?? PASSKEY) : DEVICE);

/** The part of a form that leads to `keyFor`. */
export const keyFields = (hasPasskeys) => [
  textField('called', t('yourName'), 60),
  hasPasskeys &&
    choice(
      t('signWith'),
      [
        [PASSKEY, t('passkey')],
        [DEVICE, t('deviceKey')],
      ],
      chosenScheme(true),
      (scheme) => write('scheme', scheme),
    ),
  chosenScheme(hasPasskeys) === DEVICE && [hint(t('deviceKeyNote')), storageWarning('mayForgetKey')],
];

export function keyFor(address, called, hasPasskeys) {
  name(address, called);
  return makeKey(chosenScheme(hasPasskeys), address, called || me.coop.name).catch((problem) => {
    if (problem.slug === 'passkeyUnfit') write('scheme', DEVICE);
    throw problem;
  });
}

export const ownCheckNumber = () => h('div.answer', h('p.label', t('checkNumber')), h('p.big', checkNumber(me.key)));
