// The back office, at #desk: activations, applicants, cash, loans and payments. Officers sign each step.
import { act, offer } from '../act.js';
import { parseAddress } from '../address.js';
import { decodeBody, hasVersion, readText } from '../calls.js';
import { decode, random, unhex, utf8 } from '../codec.js';
import { askButton, clearDraft, numberField, signButton, textField } from '../controls.js';
import { depositCard, pendingDeposit } from '../counter/deposits.js';
import { countCard } from '../counter/tills.js';
import { h } from '../dom.js';
import { date, percent, t, today, who } from '../i18n.js';
import { checkNumber, vault } from '../keys.js';
import { me } from '../me.js';
import { price } from '../money.js';
import { card, facts, hint, sum } from '../parts.js';
import { Refused, ask } from '../rpc.js';
import { sha256 } from '../sha256.js';

const PERSON = 1;
const KYC_VALID_DAYS = 3 * 366;
const REASON_BYTES_MAX = 1000;

export async function load() {
  const officer = me.address;
  const { work, claims, rules, versions } = await ask({
    work: ['desk_getWork', { officer, asset: me.asset }],
    'claims?': ['claim_list', { officer }],
    rules: ['members_rules'],
    versions: ['registry_versions'],
  });
  const hasTillWork = hasVersion(versions, 'assets.cancel_cash', 3);
  return { ...work, hasTillWork, claims: claims?.items ?? [], rules, pepper: await vault('get', 'pepper') };
}

const called = ({ member, address }) => who(address, member);
const task = (title, ...more) => h('div.task', h('b', title), more);
const tasks = (title, items, show) => items.length > 0 && card(title, items.map(show));

// The officer's signature covers all of the transaction: it may do nothing but change that account's keys.
function confirmClaim(claim, typed) {
  const [body, signatures, reveals] = decode(unhex(claim.tx));
  const {
    payer,
    calls: [{ name, actor, values }, ...more],
  } = decodeBody(body);
  const key = { 'auth.rotate': values.publicKey, 'auth.set_policy': values.policy?.[1][0][1] }[name];
  const isClaim =
    key && !more.length && [payer, actor, values.address].every((one) => one === claim.address && one !== me.address);
  if (!isClaim || Number(checkNumber(key)) !== typed) throw new Refused('check');
  return offer(body, {
    signatures,
    reveals,
    say: (_, { isDone }) => t(isDone ? 'phoneActivated' : 'activatePhone', { n: checkNumber(key), who: called(claim) }),
  });
}

function letter(claim, { roles }) {
  const enrol = () =>
    act([
      ['members.apply', { kind: PERSON, account: parseAddress(claim.address), kycCommit: random(32), referrer: null }],
    ]);
  if (!claim.isOpen)
    return task(
      t('newcomer', claim),
      roles.includes('registrar') ? signButton(t('enrol'), enrol) : hint(t('forRegistrar')),
    );
  const reactivate = () =>
    act([['members.reactivate', { account: parseAddress(claim.address) }]], { names: { account: () => called(claim) } });
  if (claim.isDormant)
    return task(t('standsHere', { who: called(claim) }), hint(t('isDormant')), signButton(t('reactivate'), reactivate));
  return task(
    t('standsHere', { who: called(claim) }),
    hint(claim.isFirst ? t('firstClaim') : t('laterClaim')),
    askButton(
      t('letIn'),
      () => [numberField('check', t('numberOnPhone'))],
      ({ check }) => confirmClaim(claim, check),
    ),
  );
}

// The tag of node/wallet/kyc_vault.py: the same for the same person, and the number stays here.
async function attest(member, level, { number, secret }) {
  if (secret)
    await vault(
      'put',
      await crypto.subtle.importKey('raw', unhex(secret), { name: 'HMAC', hash: 'SHA-256' }, false, ['sign']),
      'pepper',
    );
  const tag = new Uint8Array(await crypto.subtle.sign('HMAC', await vault('get', 'pepper'), utf8(number)));
  await act(
    [['members.attest_kyc', { member, level, until: today() + KYC_VALID_DAYS, evidence: new Uint8Array(32), tag }]],
    { done: clearDraft },
  );
}

function applicant(one, { roles, rules, pepper }) {
  const { member } = one;
  const needsKyc = one.kycLevel < rules?.kycLevel;
  const fields = () => [
    {
      name: 'number',
      label: t('nationalNumber'),
      read: (typed) =>
        typed
          .normalize('NFKC')
          .toUpperCase()
          .replace(/[^\p{L}\p{N}]/gu, '') || null,
      wrong: t('needed'),
    },
    !pepper && {
      name: 'secret',
      label: t('pepper'),
      read: (typed) => (/^0x[0-9a-f]{64}$/i.test(typed) ? typed : null),
      wrong: t('badPepper'),
    },
  ];
  return task(
    called(one),
    facts(
      [t('papers'), needsKyc ? t('notYet') : '✓'],
      [t('entryFee'), sum(one.feePaid)],
      [t('shares'), sum(one.sharesPaid)],
    ),
    needsKyc &&
      roles.includes('registrar') &&
      askButton(t('papersSeen'), fields, (values) => attest(member, rules.kycLevel, values)),
    !needsKyc &&
      !rules?.byItself &&
      roles.includes('board') &&
      signButton(t('admit'), () => act([['members.admit', { member }]])),
  );
}

function cash({ hold, member, memberNumber, amount, ref }, { hasTillWork }) {
  const gaps = { who: who(member, memberNumber), sum: price(amount) };
  const title = t('wantsCash', gaps);
  return task(
    title,
    hint(t('labelled', { label: t('slip'), value: readText(ref) })),
    signButton(t('handedOver'), () =>
      act([['assets.confirm_cash', { hold }]], { names: { hold: () => title } }),
    ),
    hasTillWork &&
      signButton(
        t('cancelRequest'),
        () => act([['assets.cancel_cash', { hold }]], { names: { hold: () => gaps.sum } }),
        'second',
      ),
  );
}

function decision(contract, one, title, ...file) {
  const sign = (method, ...before) => act([...before, [`${contract}.${method}`, one]], { more: () => h('p', title) });
  const explain = ({ reason }) => ['lending.give_reason', { loan: one.loan, reason: sha256(utf8(reason)) }];
  const say = (text, method, kind) =>
    method === 'approve' && one.appraisal?.needsReason
      ? askButton(
          text,
          () => [textField('reason', t('decisionReason'), REASON_BYTES_MAX, true)],
          (values) => sign(method, explain(values)),
        )
      : signButton(text, () => sign(method), kind);
  return task(
    title,
    file,
    hint(t('approvals', one)),
    one.hasApproved
      ? h('p.tick', t('youApproved'))
      : h('div.pair', say(t('approve'), 'approve'), say(t('reject'), 'reject', 'second')),
  );
}

const otherLoan = ({ productName, daysLate, principalOut, owed }) => [
  `${productName} · ${owed ? t('loan.charged_off') : daysLate ? t('late', { n: daysLate }) : t('stillOwe')}`,
  sum(owed ?? principalOut),
];

const criterion = ({ isMet, effect, text }) =>
  isMet || effect === 'referral' ? hint(`${isMet ? '✓' : '·'} ${text}`) : h('p.wrong', `✗ ${text}`);

const appraisal = ({ application, savings, loans, criteria }) => [
  facts([t('kindOfLoan'), application.productName], [t('savings'), sum(savings)], ...loans.map(otherLoan)),
  criteria.map(criterion),
];

const loan = (one) =>
  decision(
    'lending',
    one,
    t('wantsLoan', { who: called(one), sum: price(one.principal), purpose: one.purpose }),
    facts(
      [t('income'), sum(one.income)],
      one.income > 0 && [t('burden'), percent((1e6 * one.service) / one.income)],
      [t('guarantors'), one.guarantors],
      [t('cover'), sum(one.cover)],
      [t('instalments'), one.rows],
    ),
    one.appraisal && appraisal(one.appraisal),
  );

const payment = (one) =>
  decision('treasury', one, t('payFrom', { sum: price(one.amount), who: called(one), line: one.line }));

const recovery = (one) =>
  task(
    called(one),
    hint(t('begunBy', { who: who(one.begunBy), time: date(one.readyAt, 'hour') })),
    one.begunBy !== me.address &&
      signButton(t('approve'), () => act([['recovery.confirm', { account: parseAddress(one.address) }]])),
  );

export function view(work) {
  const waiting = [
    tasks(t('letters'), work.claims, (one) => letter(one, work)),
    tasks(t('applicants'), work.applicants, (one) => applicant(one, work)),
    tasks(t('cashWaiting'), [...work.ownPending, ...work.cash], (one) =>
      one.isIn ? pendingDeposit(one, work) : cash(one, work),
    ),
    tasks(t('committee'), work.loans, loan),
    tasks(t('paymentsWait'), work.payments, payment),
    tasks(t('recoveries'), work.recoveries, recovery),
  ];
  return [
    h('div.head', h('h1', t('way.desk')), hint(t('deskNote'))),
    h(
      'div.counter',
      work.till && depositCard(work),
      waiting.some(Boolean) ? waiting : card(null, hint(t('deskFree'))),
      work.till && work.hasTillWork && countCard(work),
    ),
    work.roles.some((role) => ['treasurer', 'registrar'].includes(role)) && hint(t('oldBooks')),
  ];
}
