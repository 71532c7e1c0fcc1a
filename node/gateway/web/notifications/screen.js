// Notifications by e-mail or text message: see where they go, turn them on, and turn them off.
import { Limit } from '../constants.js';
import { choice, closeSheet, draft, form, openSheet, signButton, write } from '../controls.js';
import { h } from '../dom.js';
import { addTexts, language, t } from '../i18n.js';
import { amount, parseAmount, plainAmount, price } from '../money.js';
import { card, facts, hint } from '../parts.js';
import { ask } from '../rpc.js';
import * as TABLES from './locales/*.js';
import { askNotifier } from './request.js';

addTexts(TABLES);

const FIRST_ASSET = 1;
const MAILBOX = /^(?!.*=\?)[\w!#$%&'*+/=?^\x60{|}~-]+(\.[\w!#$%&'*+/=?^\x60{|}~-]+)*$/;

/** The notifier's last answer. Asking takes a signature, so the screen asks only when the member says so. */
let holding = null;

export const enter = () => (holding = null);

export const load = () => ask({ 'notifier?': ['notify_getNotifier'] });

function readMail(typed) {
  const [mailbox, domain = '', ...rest] = typed.normalize('NFKC').split('@');
  if (rest.length || !MAILBOX.test(mailbox) || /[\s/:?#\\%]/.test(domain)) return null;
  const host = h('a', { href: `//${domain}` }).hostname; // in ASCII, as mail servers need it
  const address = `${mailbox}@${host}`;
  return /^[a-z\d-]+(\.[a-z\d-]+)+$/.test(host) && address.length <= Limit.CONTACT_ADDRESS_BYTES ? address : null;
}

function readPhone(typed) {
  const digits = typed.normalize('NFKC').replace(/[\s()-]/g, '');
  return /^\+?\d{6,15}$/.test(digits) ? digits : null;
}

async function send(verb, contact) {
  holding = await askNotifier(verb, contact);
  closeSheet();
}

/** A form takes null for a mistake, so an empty field is read as undefined, which the request leaves out. */
function readDebitLimit(typed) {
  if (!typed) return undefined;
  const minor = parseAmount(typed, FIRST_ASSET);
  return minor !== null && minor <= Number.MAX_SAFE_INTEGER ? Number(minor) : null;
}

const debitsField = () => ({
  name: 'debitsAbove',
  label: t('notifications.debitsAbove'),
  read: readDebitLimit,
  wrong: t('badAmount', { sum: amount(2550, FIRST_ASSET) }),
  inputmode: 'decimal',
});

function addressForm(channels) {
  const { channel, detail } = draft;
  const option = (value) => [value, t(`notifications.by.${value}`)];
  const address = {
    name: 'address',
    label: t(`notifications.address.${channel}`),
    wrong: t(`notifications.bad.${channel}`),
    ...(channel === 'mail' ? { read: readMail, inputmode: 'email' } : { read: readPhone, inputmode: 'tel' }),
  };
  const details = ['brief', 'full'].map((value) => [value, t(`notifications.detail.${value}`)]);
  return form(
    [
      channels.length > 1 && choice(t('notifications.by'), channels.map(option), channel, (to) => write('channel', to)),
      address,
      debitsField(),
      choice(t('notifications.detail'), details, detail, (to) => write('detail', to)),
      hint(t('notifications.detailNote')),
    ],
    t('notifications.save'),
    (typed) =>
      send('on', {
        channel,
        address: typed.address,
        language: language(),
        has_detail: detail === 'full',
        debits_above: typed.debitsAbove,
      }),
  );
}

function turnOn(channels) {
  const kept = holding?.contact;
  write('channel', channels.includes(kept?.channel) ? kept.channel : channels[0]);
  write('address', kept?.address ?? '');
  write('detail', kept?.has_detail ? 'full' : 'brief');
  write('debitsAbove', Number.isInteger(kept?.debits_above) ? plainAmount(kept.debits_above, FIRST_ASSET) : '');
  openSheet(t('notifications.on'), () => addressForm(channels));
}

function describe({ contact, is_from_registrar: isFromCoop, consent, refusal }) {
  if (!contact) return h('p', { role: 'status' }, t('notifications.none'));
  return [
    facts(
      [t(`notifications.address.${contact.channel}`), contact.address],
      [t('notifications.detail'), t(`notifications.detail.${contact.has_detail ? 'full' : 'brief'}`)],
      Number.isInteger(contact.debits_above) && [t('notifications.debits'), price(contact.debits_above, FIRST_ASSET)],
    ),
    h(
      refusal || consent !== 'given' ? 'p.notice' : 'p',
      { role: 'status' },
      refusal ? t('notifications.refused') : t(`notifications.consent.${consent}`),
    ),
    isFromCoop && hint(t('notifications.fromCoop')),
  ];
}

export const view = ({ notifier }) => [
  h('div.head', h('h1', t('notifications'))),
  notifier
    ? card(
        null,
        hint(t('notifications.note')),
        holding && describe(holding),
        signButton(holding?.contact ? t('notifications.change') : t('notifications.on'), () =>
          turnOn(notifier.channels),
        ),
        signButton(t('notifications.show'), () => send('show'), 'second'),
        holding?.contact !== null && signButton(t('notifications.off'), () => send('off'), 'quiet'),
      )
    : card(null, hint(t('notifications.unavailable'))),
];
