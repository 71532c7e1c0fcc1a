// Signing in to the back office; linking a computer, #link or #link/ADDRESS; and using the spare code, #link/spare.
import { findAddress } from '../address.js';
import { button, form, numberField, refusal } from '../controls.js';
import { h, reload } from '../dom.js';
import { addressField, languages, ownCheckNumber } from '../entrance.js';
import { t } from '../i18n.js';
import { DEVICE, checkNumber, listKeys, rememberKey, schemeOf } from '../keys.js';
import { keep, me } from '../me.js';
import { chosenScheme, schemeFields } from '../officer/own_keys.js';
import { lockKey, makeOfficerKey, ownerName, spareField, trySpare, unlockSpare } from '../officer/secrets.js';
import { hint } from '../parts.js';
import { qrPicture } from '../qr.js';
import { Refused, call } from '../rpc.js';
import { meet, obstacle, signIn } from '../session.js';
import { icon } from './icons.js';
import { technical } from './parts.js';

const isLinkRoute = () => location.hash.startsWith('#link');
const hasBrowserKey = () => Boolean(me.key) && schemeOf(me.key) === DEVICE;
const recordOf = ({ address, key, passkey = null, member = null }) => ({ address, key, passkey, member });
const readNumber = (typed) => numberField('member', '', 1).read(typed);

/** Let another key be that of this computer, without losing the present one. */
function switchTo(record) {
  if (hasBrowserKey()) rememberKey(recordOf(me));
  keep(recordOf(record));
}

/** Sign in with a key of this computer, or without one with a passkey that the person chooses. */
async function enterAs(record, route = '') {
  const before = recordOf(me);
  await meet();
  switchTo(record);
  try {
    if (hasBrowserKey() && !me.coop.staffBrowserKeys) throw new Refused('staff.needs_passkey');
    await signIn();
  } catch (problem) {
    lockKey();
    keep(before);
    throw problem.slug === 'signin.wrong_key' ? new Refused('notInForce') : problem;
  }
  if (schemeOf(me.key)) noteSignIn();
  if (isLinkRoute()) location.replace(`#${route}`);
  reload();
}

/** A key that works supersedes the same person's earlier ones on this computer. */
function noteSignIn() {
  rememberKey(recordOf(me));
  const place = listKeys().findIndex(({ key }) => key === me.key);
  keep({ signers: listKeys().filter(({ address }, at) => address !== me.address || at >= place) });
}

/** The key that signed in last, or after a spare code the key that was made to replace it. */
function findUsual() {
  const newest = listKeys().filter(({ address }) => address === me.address);
  return (me.key && !schemeOf(me.key) && newest.at(-1)) || me;
}

const signInButton = () => button([icon('lock'), t('comeIn')], () => enterAs(findUsual()));

function signInCard() {
  const usual = findUsual();
  // An unconfirmed transaction can be looked up only by the person who sent it.
  const others = listKeys().filter(({ key, address }) => key !== usual.key && (!me.unsettled || address === me.address));
  const label = (one) => ({ who: ownerName(one), code: checkNumber(one.key) });
  const isBrowserKey = usual.key && schemeOf(usual.key) === DEVICE;
  return [
    h('h1', t('staff.signIn')),
    hint(t(isBrowserKey ? 'staff.signIn.browserKey' : 'staff.signIn.passkey')),
    others.length > 0 && usual.key && h('p', t('keys.signer', label(usual))),
    signInButton(),
    others.map((one) => button(t('keys.signer', label(one)), () => enterAs(one), 'second')),
    me.key && !me.unsettled && button(t('staff.signIn.other'), () => enterAs({ ...me, key: null }), 'second'),
    !me.unsettled && h('a.more', { href: '#link' }, t('staff.link')),
    h('a.more', { href: '#link/spare' }, t('keys.spare.use')),
  ];
}

function linkForm() {
  const given = findAddress(location.hash);
  const field = {
    ...addressField(t('staff.link.address')),
    read: (typed) => readNumber(typed) ?? findAddress(typed),
    wrong: t('staff.link.addressNote'),
  };
  const submit = async ({ address: typed = /** @type {any} */ (given), passphrase }) => {
    const member = typeof typed === 'number' ? typed : null;
    const address = member ? (await call('staff_findOfficer', { member })).address : typed;
    if (!address) throw new Refused('officer');
    const made = await makeOfficerKey(chosenScheme(), { address, member }, passphrase);
    await call('staff_offerKey', { address, key: made.key });
    switchTo(made);
    keep({ isLinking: true });
  };
  return [
    h('h1', t('staff.link')),
    hint(t('staff.link.note')),
    form([!given && field, ...schemeFields()], t('staff.link.create'), submit),
    h('a.more', { href: '#' }, t('back')),
  ];
}

function spareForm() {
  const number = { ...numberField('member', t('keys.member')), read: (typed) => (typed ? readNumber(typed) : 0) };
  const submit = async ({ member, spare }) => {
    const key = trySpare(spare);
    const { address } = await call('staff_findOfficer', { member: member || null, key });
    if (!address) throw new Refused('spare');
    if (me.unsettled && address !== me.address) throw new Refused('othersTransaction');
    unlockSpare(spare);
    await enterAs({ address, key }, 'keys');
  };
  return [
    h('h1', t('keys.spare.use')),
    form([number, spareField()], t('comeIn'), submit),
    h('a.more', { href: '#' }, t('back')),
  ];
}

// The key stays, and so do those of colleagues who share this computer.
function stopWaiting() {
  keep({ isLinking: false });
  location.replace('#');
}

const linkWaiting = () => [
  h('h1', t('staff.link')),
  ownCheckNumber(),
  hint(t('staff.link.waiting')),
  qrPicture(me.key),
  technical(hint(t('staff.link.command')), h('p.ref', `coop device add ${me.key}`)),
  signInButton(),
  button(t('back'), stopWaiting, 'quiet'),
];

function content() {
  if (location.hash === '#link/spare') return spareForm();
  if (me.isLinking) return linkWaiting();
  return isLinkRoute() && !me.unsettled ? linkForm() : signInCard();
}

/** What somebody sees who is not signed in. */
export const entrance = () =>
  h('div.narrow', h('section.card', obstacle() ? [h('h1', t('stopped')), refusal(obstacle())] : content()), languages());
