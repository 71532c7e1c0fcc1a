// What a signer does with an item: approve, decline, withdraw an approval, try again, or ask for a second count.
import { HELD_BACK, act } from '../../act.js';
import { unhex } from '../../codec.js';
import { Limit } from '../../constants.js';
import { askButton, button, closeSheet, openSheet, signButton, textField } from '../../controls.js';
import { h, reload } from '../../dom.js';
import { date, t } from '../../i18n.js';
import { me } from '../../me.js';
import { call } from '../../rpc.js';
import { sha256 } from '../../sha256.js';
import { findApprovalRoute } from '../bank/approval_routes.js';
import { banner } from '../parts.js';
import { loadPeople, personText } from '../people.js';
import { membersBanner } from './needs.js';
import { OUTCOME_TONES } from './queue.js';
import { isCount, kindOf, titleOf } from './wording.js';

/** An approval names the digest of the very bytes that were described, so it can approve nothing else. */
const digest = ({ program }) => sha256(unhex(program));
const count = ({ told, number }) => [
  told.calls[0].name === 'teller.confirm' ? 'teller.confirm' : 'assets.confirm_cash',
  { hold: number },
];

/** The calls of a payment or a journal entry. Without a request, approving it again files one. */
const spending = (source, approve, reject) => ({
  approve,
  reject,
  decline: ({ number }, reason) => ['controls.decline', { source, number, reason }],
  withdraw: ({ request }) => ['controls.withdraw', { request }],
  retry: (item) => (item.request ? ['controls.execute', { request: item.request }] : approve(item)),
});

/** For each source of an item, the call of each action. */
const CALLS = {
  request: {
    approve: (item) => ['controls.approve', { request: item.number, hash: digest(item) }],
    reject: ({ number }) => ['controls.reject', { request: number }],
    decline: ({ number }, reason) => ['controls.decline', { source: 1, number, reason }],
    withdraw: ({ number }) => ['controls.withdraw', { request: number }],
    retry: ({ number }) => ['controls.execute', { request: number }],
  },
  program: {
    approve: (item) => ['multisig.approve', { pending: item.number, hash: digest(item) }],
    reject: ({ number }) => ['multisig.cancel', { pending: number }],
    withdraw: ({ number }) => ['multisig.revoke', { pending: number }],
    retry: ({ number }) => ['multisig.execute', { pending: number }],
  },
  payment: spending(
    2,
    ({ number }) => ['treasury.approve', { payment: number }],
    ({ number }) => ['treasury.reject', { payment: number }],
  ),
  journal: spending(
    3,
    ({ number }) => ['treasury.approve_booking', { booking: number }],
    ({ number }) => ['treasury.reject_booking', { booking: number }],
  ),
  count: { approve: count, escalate: count },
  recovery: { approve: ({ told }) => ['recovery.confirm', { account: told.calls[0].values.account }] },
};

/** Who has decided an item, and when. @param {{outcome: string, by: string | null, time: number}} decision */
export function decisionBanner({ outcome, by, time }) {
  const gaps = { who: by && personText(by), time: date(time, 'hour') };
  return banner(OUTCOME_TONES[outcome], t(`approvals.${by ? 'decided' : 'ended'}.${outcome}`, gaps));
}

/** @param {any} receipt */
const hasFailed = ({ events }) =>
  events.some(
    ({ contract, event, fields }) =>
      (contract === 'multisig' && event === 'runFailed') ||
      (contract === 'controls' && event === 'pending' && !HELD_BACK.includes(fields.code)),
  );

// The item is read and tried again first, since the screen may be some seconds old.
async function perform(action, item, describe, reason = '') {
  const { found, failure } = await call('staff_getApproval', { officer: me.address, item: item.item });
  if (!found || found.decision) {
    await loadPeople([found?.decision.by]);
    reload();
    const told = () => (found ? decisionBanner(found.decision) : h('p', t('approvals.gone')));
    return openSheet(t('approvals.alreadyDecided'), () => [told(), button(t('ok'), closeSheet)]);
  }
  const what = `${kindOf(item)} · ${titleOf(item)}`;
  const wouldFail = failure && ['approve', 'retry'].includes(action);
  const verb = action === 'decline' && item.isResolution ? 'oppose' : action;
  await act([CALLS[item.source][action](item, reason)], {
    say: (_, { isDone = false } = {}) => t(`approvals.${isDone ? 'done' : 'effect'}.${verb}`, { what, reason }),
    more: () => [wouldFail && banner('bad', t('approvals.wouldFail'), failure.message), describe()],
    printed: (receipt) => hasFailed(receipt) && banner('bad', t('approvals.notCarriedOut')),
  });
}

function declineButton(item, describe) {
  const verb = item.isResolution ? 'oppose' : 'decline';
  const items = () => [
    h('p', t(`approvals.note.${verb}`)),
    textField('reason', t('approvals.reason'), Limit.DECLINE_REASON_BYTES, true),
    h('p.soft.small', t('approvals.reason.note')),
  ];
  const submit = ({ reason }) => perform('decline', item, describe, reason);
  return askButton(t(`approvals.do.${verb}`), items, submit, 'second');
}

function outlook({ item, failure }) {
  const { actions, missing, waitDays, readyAt, carriedBy, signed, source, expires } = item;
  const request = h('a', { href: `#approvals/${carriedBy}` }, t('approvals.seeRequest'));
  if (carriedBy && !actions.includes('approve')) return banner('warn', t('approvals.carriedBy'), request);
  if (item.isForMembers) return membersBanner();
  if (!missing) {
    const isLater = readyAt > me.coop.time;
    if (isLater && actions.includes('approve')) {
      const otherwise = t('approvals.ready.otherwise', { time: date(readyAt, 'hour') });
      return banner('warn', t('approvals.ready.sooner'), otherwise);
    }
    const note = isLater
      ? t('approvals.ready.at', { time: date(readyAt, 'hour') })
      : (failure || item.needsRetry) && t(failure ? 'approvals.ready.retry' : 'approvals.ready.freed');
    return banner('plain', t('approvals.ready'), note);
  }
  if (!actions.includes('approve'))
    return h(
      'p.soft',
      t(signed.some(({ address }) => address === me.address) ? 'approvals.youSigned' : 'approvals.notYours'),
    );
  const effect = waitDays
    ? t('approvals.last.waits', { n: waitDays })
    : source !== 'recovery' &&
      t(item.request || source === 'count' ? 'approvals.last.atOnce' : 'approvals.last.further');
  const mayRefuse = actions.includes('reject') || actions.includes('decline') || item.against.length > 0;
  return [
    missing === 1 && !failure && banner('warn', t('approvals.last'), effect),
    !mayRefuse && expires > 0 && h('p.soft.small', t('approvals.oppose', { day: date(expires) })),
  ];
}

/**
 * How an item stands for the reader, and a button for each thing that they may do.
 * @param {any} open what `loadItem` has returned
 * @param {() => any} describe what the confirmation repeats
 */
export function actionButtons(open, describe) {
  const { item, failure } = open;
  // A request or a program keeps its signatures until the cause of a failure is removed. Other approvals are refused.
  const isRefused = failure && !['request', 'program'].includes(item.source);
  const labels = {
    approve: failure ? 'approveAnyway' : isCount(item) ? 'approve.count' : 'approve',
    reject: item.maker === me.address ? 'cancel' : item.actions.includes('decline') ? 'veto' : 'reject',
  };
  const [route, label] = findApprovalRoute(item.told?.calls ?? []) ?? [];
  const offer = (action) =>
    action === 'approve' && route
      ? h('a.button.main', { href: `#${route}` }, t(`approvals.do.${label}`))
      : signButton(
          t(`approvals.do.${labels[action] ?? action}`),
          () => perform(action, item, describe),
          ['approve', 'retry'].includes(action) && !failure ? 'main' : 'second',
        );
  const offered = item.actions.filter((action) => CALLS[item.source]?.[action] && !(isRefused && action === 'approve'));
  const buttons = offered.map((action) => (action === 'decline' ? declineButton(item, describe) : offer(action)));
  return [outlook(open), buttons.length > 0 && h('div.buttons.decide', buttons)];
}
