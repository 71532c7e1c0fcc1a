// Signing in to the back office, and linking a computer to a staff member's account: #link or #link/ADDRESS.
import { findAddress } from '../address.js';
import { button, choice, draft, form, refusal, write } from '../controls.js';
import { h, reload } from '../dom.js';
import { addressField, languages, leaveButton, ownCheckNumber } from '../entrance.js';
import { t } from '../i18n.js';
import { DEVICE, PASSKEY, makeKey, schemeOf } from '../keys.js';
import { keep, me } from '../me.js';
import { hint } from '../parts.js';
import { qrPicture } from '../qr.js';
import { Refused } from '../rpc.js';
import { meet, obstacle, signIn } from '../session.js';
import { icon } from './icons.js';
import { technical } from './parts.js';

const isLinkRoute = () => location.hash.startsWith('#link');
const hasBrowserKey = () => Boolean(me.key) && schemeOf(me.key) === DEVICE;

/** Sign in with the key of this computer, or else with a passkey that the person chooses. */
export async function enter() {
  await meet();
  if (hasBrowserKey() && !me.coop.staffBrowserKeys) throw new Refused('staff.needs_passkey');
  await signIn();
  if (isLinkRoute()) location.replace('#');
  reload();
}

// Several people can share a computer, since each passkey says whose it is.
async function enterAsOther() {
  const { address, key, passkey, member } = me;
  keep({ key: null });
  await enter().catch((problem) => {
    keep({ address, key, passkey, member });
    throw problem;
  });
}

const signInButton = () => button([icon('lock'), t('comeIn')], enter);

const signInCard = () => [
  h('h1', t('staff.signIn')),
  hint(t(hasBrowserKey() ? 'staff.signIn.browserKey' : 'staff.signIn.passkey')),
  signInButton(),
  // An unconfirmed transaction can be looked up only by the person who sent it.
  me.key && !hasBrowserKey() && !me.unsettled && button(t('staff.signIn.other'), enterAsOther, 'second'),
  !me.unsettled && h('a.more', { href: '#link' }, t('staff.link')),
];

function linkForm() {
  const given = findAddress(location.hash);
  const scheme = me.coop.staffBrowserKeys ? (draft.scheme ?? PASSKEY) : PASSKEY;
  const schemes = [
    [PASSKEY, t('passkey')],
    [DEVICE, t('deviceKey')],
  ];
  const fields = [
    !given && addressField(t('staff.link.address')),
    !given && hint(t('staff.link.addressNote')),
    me.coop.staffBrowserKeys && choice(t('signWith'), schemes, scheme, (chosen) => write('scheme', chosen)),
    scheme === DEVICE && hint(t('deviceKeyNote')),
    hasBrowserKey() && hint(t('staff.link.replaces')),
  ];
  const submit = async ({ address = given }) => {
    const label = `${me.coop.name} ${address.slice(-4).toUpperCase()}`;
    keep({ passkey: null, ...(await makeKey(scheme, address, label)), member: null, isLinking: true });
  };
  return [
    h('h1', t('staff.link')),
    hint(t('staff.link.note')),
    form(fields, t('staff.link.create'), submit),
    h('a.more', { href: '#' }, t('back')),
  ];
}

const linkWaiting = () => [
  h('h1', t('staff.link')),
  ownCheckNumber(),
  hint(t('staff.link.waiting')),
  qrPicture(me.key),
  technical(hint(t('staff.link.command')), h('p.ref', `coop device add ${me.key}`)),
  signInButton(),
  leaveButton(t('startAgain')),
];

/** What somebody sees who is not signed in. */
export function entrance() {
  const content = () => (me.isLinking ? linkWaiting() : isLinkRoute() && !me.unsettled ? linkForm() : signInCard());
  return h(
    'div.narrow',
    h('section.card', obstacle() ? [h('h1', t('stopped')), refusal(obstacle())] : content()),
    languages(),
  );
}
