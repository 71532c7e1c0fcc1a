// The steps of a membership: verifying the identity, admission, a lost letter, death and estate, and leaving.
import { act } from '../../act.js';
import { parseAddress } from '../../address.js';
import { unhex, utf8 } from '../../codec.js';
import { Limit } from '../../constants.js';
import { askButton, clearDraft, draft, signButton, write } from '../../controls.js';
import { h } from '../../dom.js';
import { date, dateOfDay, t, today } from '../../i18n.js';
import { vault } from '../../keys.js';
import { settlementLines } from '../../leaving/screen.js';
import { me } from '../../me.js';
import { amount, price } from '../../money.js';
import { facts, hint } from '../../parts.js';
import { Refused, call } from '../../rpc.js';
import { sha256 } from '../../sha256.js';
import { panel, technical } from '../parts.js';
import { memberPicker, pickedMember } from '../people.js';
import { issueReceipt } from '../till/receipts.js';
import { nameIn, saying } from '../till/saying.js';
import { holds } from '../user.js';
import { executorButtons } from './executor.js';
import { fileField, uploadFile } from './files.js';
import { actByLetter, codeField, drawLetter, keepLetter, letterPolicy } from './letters.js';
import { nomineesButton } from './nominees.js';
import { hasLeft, identity, personOf, sayAbout } from './profile.js';

/** 31 December 9999. A verification that lasts longer has no end to show. */
const LAST_DAY = 2_932_896;
const NO_DOCUMENT = new Uint8Array(32);
const MAY_RESIGN = ['probation', 'active', 'suspended'];

/** @param {(values: any) => object} [readGaps] */
const slipFor = (file, method, key, readGaps) => ({
  say: sayAbout(file, method, key, readGaps),
  more: () => identity(file),
  done: clearDraft,
});

function attest(file, tag) {
  const level = Math.max(1, file.admission?.kycLevel ?? 1);
  const values = { member: file.member, level, until: today() + Limit.KYC_VALID_DAYS, evidence: NO_DOCUMENT, tag };
  const slip = slipFor(file, 'members.attest_kyc', 'members.verify', ({ until }) => ({ day: dateOfDay(until) }));
  return act([['members.attest_kyc', values]], slip);
}

async function verifyFromRecord(file) {
  const { idNumber } = file.record.details;
  if (!idNumber) throw new Refused('members.noId');
  const [tag] = await call('directory_computeTags', { numbers: [idNumber] });
  await attest(file, tag);
}

// Without a directory, the tag of node/wallet/kyc_vault.py is computed here, with a key that cannot be read back.
async function verifyFromTyped(file, { idNumber, secret }) {
  if (secret)
    await vault(
      'put',
      await crypto.subtle.importKey('raw', unhex(secret), { name: 'HMAC', hash: 'SHA-256' }, false, ['sign']),
      'pepper',
    );
  await attest(file, new Uint8Array(await crypto.subtle.sign('HMAC', await vault('get', 'pepper'), utf8(idNumber))));
}

/**
 * @param {any} file the answer of staff_getMember
 * @param {boolean} hasSecret whether this browser holds the ID hashing secret
 * @param {string} kind the class of the button
 */
export function verifyButton(file, hasSecret, kind) {
  if (!holds('registrar') || hasLeft(file) || file.address === me.address) return null;
  const label = t(file.isVerified ? 'members.verifyAgain' : 'members.verify');
  if (file.record.details) return signButton(label, () => verifyFromRecord(file), kind);
  if (file.record.state !== 'unavailable') return null;
  const plain = (typed) =>
    typed
      .normalize('NFKC')
      .toUpperCase()
      .replace(/[^\p{L}\p{N}]/gu, '') || null;
  const fields = () => [
    { name: 'idNumber', label: t('members.verify.number'), read: plain, wrong: t('needed') },
    !hasSecret && {
      name: 'secret',
      label: t('members.verify.secret'),
      class: 'masked',
      spellcheck: 'false',
      read: (typed) => (/^0x[0-9a-f]{64}$/i.test(typed) ? typed : null),
      wrong: t('members.verify.badSecret'),
    },
    !hasSecret && technical(hint(t('members.verify.secretCommand'))),
  ];
  return askButton(label, fields, (values) => verifyFromTyped(file, values), kind);
}

/** A button for calls that the member signs with their letter. */
const letterButton = (file, label, calls, slip, note) =>
  holds('desk') &&
  askButton(
    label,
    () => [note(), codeField(), hint(t('members.code.note'))],
    ({ code }) => actByLetter(file, code, calls, { ...slip, more: note }),
    'second',
  );

/**
 * What an applicant still lacks, with the buttons of those who can supply it.
 * @param {any} file
 * @param {boolean} hasSecret
 */
export function admissionPanel(file, hasSecret) {
  const { member, admission, isVerified } = file;
  const { fee, sharesDue, shares, shareClass, byItself, kycLevel } = admission;
  const needsKyc = !isVerified && kycLevel > 0;
  const step = (isDone, text, rest) =>
    h('li', h(isDone ? 'span.passed' : 'span.open-item', text), h('span.soft', rest));
  const due = (sum) => (BigInt(sum) ? t('members.toPay', { sum: amount(sum) }) : t('members.paid'));
  const calls = [BigInt(fee) && ['members.pay_fee'], shares && ['shares.buy', { class: shareClass, shares }]].filter(
    Boolean,
  );
  const cost = () => facts([t('entryFee'), price(fee)], [t('shares'), price(sharesDue)]);
  const paying = {
    say: saying({
      method: BigInt(fee) ? 'members.pay_fee' : 'shares.buy',
      word: ({ actor }, _, tense) => t(`members.join.${tense}`, { who: nameIn(actor, personOf(file)) }),
      covers: ({ name }) => name === 'shares.buy',
    }),
    done: clearDraft,
    finish: ({ height, index }) => issueReceipt({ member, height, index }),
  };
  const admit = () => act([['members.admit', { member }]], slipFor(file, 'members.admit', 'members.admit'));
  return panel(
    t('members.application'),
    null,
    h(
      'ul.lines',
      step(!needsKyc, t('members.idDocuments'), t(isVerified ? 'members.kyc' : 'members.noKyc')),
      step(!BigInt(fee), t('entryFee'), due(fee)),
      step(!shares, t('shares'), due(sharesDue)),
      !byItself && step(false, t('members.boardDecides'), ''),
    ),
    h(
      'div.buttons',
      !isVerified && verifyButton(file, hasSecret, 'main'),
      calls.length > 0 && letterButton(file, t('payAndJoin'), calls, paying, cost),
      !needsKyc && !byItself && holds('board') && signButton(t('members.admit'), admit),
    ),
  );
}

/** The digest of the chosen document, and the calls that put it on file where there is a directory. */
async function fileDocument(file, topic) {
  if (!draft.document) return { digest: NO_DOCUMENT, calls: [] };
  if (file.record.state === 'unavailable') return { digest: sha256(draft.document.bytes), calls: [] };
  return uploadFile(file.address, draft.document, topic);
}

async function signWithDocument(file, topic, method, values, key, readGaps) {
  const { digest, calls } = await fileDocument(file, topic);
  await act(
    [...calls, [method, { member: file.member, document: digest, ...values }]],
    slipFor(file, method, key, readGaps),
  );
}

function deathButton(file) {
  const fields = () => [
    identity(file),
    fileField('document', t('members.death.certificate'), t('members.chooseFile')),
    hint(t('members.death.note')),
  ];
  return askButton(
    t('members.death'),
    fields,
    () => signWithDocument(file, 'death', 'members.report_death', {}, 'members.death'),
    'second',
  );
}

function estateButton(file) {
  const fields = () => [
    memberPicker({
      name: 'executor',
      label: t('members.estate.executor'),
      wrong: draft.isChecked && t('members.choosePayee'),
    }),
    fileField('document', t('members.estate.decision'), t('members.chooseFile')),
    hint(t('members.estate.note')),
  ];
  const open = () => {
    const executor = pickedMember('executor');
    if (!executor) return write('isChecked', true);
    const values = { executor: parseAddress(executor.address) };
    return signWithDocument(file, 'estate', 'members.open_estate', values, 'members.estate', (signed) => ({
      executor: nameIn(signed.executor, executor),
    }));
  };
  return askButton(t('members.estate'), fields, open, 'second');
}

async function replaceLetter(file) {
  const { code, key } = await drawLetter();
  const values = { account: parseAddress(file.address), policy: letterPolicy(key), document: NO_DOCUMENT };
  await act([['recovery.attest', values]], {
    say: sayAbout(file, 'recovery.attest', 'members.lostLetter'),
    more: () => [identity(file), hint(t('members.lostLetter.note'))],
    done: () => keepLetter(file.address, code),
  });
}

function exitButtons(file, plan) {
  const { status, member } = file;
  const lines = () => plan?.statements.map(settlementLines);
  const charges = plan?.statements.map((one) => [one.asset, BigInt(one.exitCharge)]).filter(([, sum]) => sum);
  const end = () => act([['members.leave', { member }]], slipFor(file, 'members.leave', 'members.end'));
  const isLeaving = status === 'exiting' || status === 'expelled';
  return [
    MAY_RESIGN.includes(status) &&
      letterButton(
        file,
        t('members.resign'),
        [['members.exit']],
        slipFor(file, 'members.exit', 'members.resign'),
        lines,
      ),
    isLeaving &&
      plan?.fromDay <= today() &&
      letterButton(
        file,
        t('members.settle'),
        [['settlement.settle', { charges }]],
        slipFor(file, 'settlement.settle', 'members.settle'),
        lines,
      ),
    (status === 'exiting' || (status === 'deceased' && !file.until && !(plan && file.executor))) &&
      holds('registrar', 'board') &&
      signButton(t('members.end'), end, 'second'),
  ];
}

/**
 * The status of a membership, and what this officer can do about it.
 * @param {any} file
 * @param {{plan: any, hasSecret: boolean, nomination: any}} more the answers of settlement_plan and
 *   settlement_nomination, or null
 */
export function membershipPanel(file, { plan, hasSecret, nomination }) {
  const { status, until, estateFrom } = file;
  const isFrozen = status === 'deceased' && until > 0;
  const buttons = [
    verifyButton(file, hasSecret, 'second'),
    holds('board') &&
      !hasLeft(file) &&
      status !== 'deceased' &&
      signButton(t('members.lostLetter'), () => replaceLetter(file), 'second'),
    executorButtons(file, plan),
    exitButtons(file, plan),
    holds('registrar') && [...MAY_RESIGN, 'exiting'].includes(status) && deathButton(file),
    holds('board') &&
      isFrozen &&
      estateFrom <= me.coop.time && [nomination && nomineesButton(file, nomination, plan), estateButton(file)],
  ];
  return panel(
    t('members.membership'),
    null,
    facts(
      [t('members.status'), t(`members.status.${status}`)],
      file.joinedDay > 0 && [t('members.joinedOn'), dateOfDay(file.joinedDay)],
      file.isVerified && file.kycUntil <= LAST_DAY && [t('members.verifiedUntil'), dateOfDay(file.kycUntil)],
      isFrozen && [t('members.estateFrom'), date(estateFrom)],
      status === 'exiting' && plan && [t('members.settleFrom'), dateOfDay(plan.fromDay)],
    ),
    h('div.actions', buttons),
  );
}
