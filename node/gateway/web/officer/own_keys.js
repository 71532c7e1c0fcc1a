// An officer's own keys, on the members' page and in the back office. Every change is one request that installs and
// confirms them together, so the office is never interrupted.
import { act } from '../act.js';
import { KEY, ROLE, TREE } from '../calls.js';
import { askButton, button, choice, draft, form, openSheet, signButton, write } from '../controls.js';
import { h } from '../dom.js';
import { t } from '../i18n.js';
import { DEVICE, PASSKEY, checkNumber, isEncrypted, schemeOf } from '../keys.js';
import { drawCode, formatCode } from '../letter.js';
import { me, visit } from '../me.js';
import { hint, icon, row, rows } from '../parts.js';
import { Refused, call } from '../rpc.js';
import { scanButton } from '../scan.js';
import { policyCode, toBytes } from './policy.js';
import { SPARE, makeOfficerKey, newPassphraseFields, spareField, trySpare } from './secrets.js';

/** @typedef {{policy: any[], office: any}} Own the policy in force, and the answer of controls_keys if there is one */

const SCHEMES = ['keys.spareOrProgram', 'deviceKey', 'passkey'];

const isBySpare = () => schemeOf(me.key) === 0;
const isLetter = ([kind, , inner]) => kind === TREE && inner.some(([one]) => one === ROLE);
const leafOf = (key) => [KEY, key, 1];

function describe(leaf) {
  if (leaf[0] !== KEY) return isLetter(leaf) ? t('letterAndDesk') : t('othersSign');
  return `${t(SCHEMES[schemeOf(leaf[1])])} ${checkNumber(leaf[1])}`;
}

const listLeaves = ([, leaves]) => leaves.map(describe).join(' · ');

export const codeCard = (policy) => h('div.answer', h('p.label', t('checkNumber')), h('p.big', policyCode(policy)));

const setAtOnce = (policy) => act([['auth.set_policy', { policy: toBytes(policy) }]], { names: { policy: listLeaves } });

/** @param {Own} own @param {any[]} leaves */
function change({ policy: [threshold], office }, leaves) {
  if (!office?.isConfirmed) return setAtOnce([threshold, leaves]);
  const policy = toBytes([threshold, leaves.filter((leaf) => !isLetter(leaf))]);
  return act([['controls.change_keys', { policy }]], {
    names: { policy: policyCode },
    more: ([{ values }]) => [codeCard(values.policy), h('p', listLeaves(values.policy)), hint(t('keys.compare'))],
  });
}

/** Show a new spare code once, have it typed back, and pass on its key. */
function makeSpare(use) {
  const code = drawCode();
  const key = trySpare(code);
  const show = () =>
    openSheet(t('keys.spare.new'), () => [
      hint(t('keys.spare.note')),
      h('div.answer', h('p.effect', formatCode(SPARE, code))),
      button(t('keys.spare.written'), typeBack),
    ]);
  const submit = () => {
    write('spare', '');
    return use(key);
  };
  const typeBack = () =>
    openSheet(t('keys.spare.new'), () => [
      form([hint(t('keys.spare.typeBack')), spareField(key)], t('continue'), submit),
      button(t('back'), show, 'quiet'),
    ]);
  show();
}

/** Add a key. An officer without a spare gets one in the same request, and a spare code that was used is replaced. */
function add(own, leaves, key) {
  const kept = leaves.filter(([, one]) => one !== key && !(isBySpare() && one === me.key));
  const wanted = [...kept, leafOf(key)];
  if (!isBySpare() && kept.some(([kind]) => kind === KEY)) return change(own, wanted);
  return makeSpare((spare) => change(own, [...wanted, leafOf(spare)]));
}

/** The choice between a passkey and a browser key, where the operator allows both. */
export const chosenScheme = () => (me.coop.staffBrowserKeys ? (draft.scheme ?? PASSKEY) : PASSKEY);

export function schemeFields() {
  const schemes = [PASSKEY, DEVICE].map((one) => [one, t(SCHEMES[one])]);
  return [
    me.coop.staffBrowserKeys && choice(t('signWith'), schemes, chosenScheme(), (one) => write('scheme', one)),
    ...(chosenScheme() === DEVICE ? newPassphraseFields() : []),
  ];
}

/** Replace the key in use. Whoever needs the spare code has lost a device, so the others go unless they are kept. */
function renewButton(own) {
  const others = own.policy[1].filter(([kind, key]) => kind === KEY && key !== me.key);
  const isKept = ([, key]) => draft[key] ?? !isBySpare();
  const options = [
    [true, t('keys.keep')],
    [false, t('remove')],
  ];
  const fields = () => [
    ...schemeFields(),
    others.map((leaf) => choice(describe(leaf), options, isKept(leaf), (one) => write(leaf[1], one))),
  ];
  const submit = async ({ passphrase }) =>
    add(own, others.filter(isKept), (await makeOfficerKey(chosenScheme(), me, passphrase)).key);
  return askButton(t('keys.renew'), fields, submit, isBySpare() ? 'main' : 'second');
}

const readCodeOrKey = (typed) =>
  typed
    .normalize('NFKC')
    .toLowerCase()
    .replaceAll(' ', '')
    .match(/^\d{6}$|0x[12][23][0-9a-f]{64}$/)?.[0] ?? null;

async function findOffered(check) {
  const { key } = await call('staff_findOfferedKey', { address: me.address, check });
  if (!key || checkNumber(key) !== check) throw new Refused('offer');
  return key;
}

function addButton(own) {
  const submit = async ({ check }) => {
    if (!check) throw new Refused('key');
    return add(own, own.policy[1], check.startsWith('0x') ? check : await findOffered(check));
  };
  const fields = () => [
    hint(t('keys.add.note')),
    { name: 'check', label: t('keys.add.code'), read: readCodeOrKey, wrong: t('keys.add.wrong'), inputmode: 'numeric' },
    scanButton((text) => submit({ check: readCodeOrKey(text) })),
    h('details.technical', h('summary', t('keys.add.link')), h('p.ref', `${visit.gateway}/staff#link/${me.address}`)),
  ];
  return askButton(t('keys.add'), fields, submit, 'second');
}

/** @param {Own} own */
function wayBack({ policy, office: { confirmed } }) {
  const command = h('details.technical', h('summary', t('details')), h('p.ref', 'coop device restore'));
  return [
    h('p.notice', t('keys.unconfirmed')),
    confirmed.policy && [h('p', t('keys.goBack.note')), signButton(t('keys.goBack'), () => setAtOnce(confirmed.policy))],
    confirmed.digest && !confirmed.policy && [h('p', t('keys.goBack.program')), command],
    h('p', t('keys.askBoard')),
    codeCard(policy),
  ];
}

/** @param {Own} own */
export function ownKeys(own) {
  const [{ office }, [, leaves]] = [own, own.policy];
  const without = (key) => leaves.filter(([, one]) => one !== key);
  const line = (leaf) =>
    row({
      sign: icon(leaf[0] === KEY && schemeOf(leaf[1]) ? 'phone' : 'letter'),
      title: describe(leaf),
      note: leaf[1] === me.key && t('keys.inUse'),
      end: leaf[1] !== me.key && signButton(t('remove'), () => change(own, without(leaf[1])), 'quiet'),
    });
  const addSpare = (key) => change(own, [...(isBySpare() ? without(me.key) : leaves), leafOf(key)]);
  return [
    office && (office.isConfirmed ? hint(t('keys.confirmed')) : wayBack(own)),
    office?.isConfirmed && !office.hasSpare && h('p.notice', t('keys.noSpare')),
    isBySpare() && h('p.notice', t('keys.bySpare')),
    schemeOf(me.key) === DEVICE && !isEncrypted(me.key) && h('p.notice', t('keys.notEncrypted')),
    rows(leaves.map(line)),
    h('div.pair', renewButton(own), addButton(own)),
    signButton(t('keys.spare.new'), () => makeSpare(addSpare), 'second'),
  ];
}
