// A member's shares.
import { act } from '../act.js';
import { hasMethod } from '../calls.js';
import { askButton, numberField, signButton } from '../controls.js';
import { h } from '../dom.js';
import { holder } from '../holder.js';
import { dateOfDay, t } from '../i18n.js';
import { inCurrency } from '../me.js';
import { card, columns, facts, figure, heading, hint, row, rows, sum } from '../parts.js';
import { ask } from '../rpc.js';

export function load() {
  const { member } = holder();
  return ask({
    classes: ['shares_classes'],
    holdings: member && ['shares_holdings', { member }],
    requests: member && ['shares_requests', { member }],
    transfers: member && ['shares_transfers', { member }],
    versions: ['registry_versions'],
  });
}

const memberCalled = (n) => t('memberNumber', { n });

const transferButton = (kind) =>
  askButton(
    t('transferShares'),
    () => [numberField('receiver', t('receiverNumber'), 1), numberField('shares', t('howMany'), 1)],
    (values) =>
      act([['shares.request_transfer', { class: kind.class, ...values }]], {
        names: { class: () => kind.name, receiver: memberCalled },
      }),
    'quiet',
  );

function holding(kind, canTransfer, count = 0) {
  const worth = (shares) => BigInt(kind.par) * BigInt(shares);
  const move = (title, method, looks) =>
    askButton(
      title,
      () => [numberField('shares', t('howMany'), 1)],
      ({ shares }) =>
        act([[method, { class: kind.class, shares }]], {
          names: { class: () => kind.name },
          more: () => figure(t('atPar'), worth(shares)),
        }),
      looks,
    );
  return card(
    kind.name,
    figure(t('sharesHeld', { n: count }), worth(count)),
    facts([t('oneShare'), sum(kind.par)], [t('sharesLeast'), kind.minimum], [t('sharesMost'), kind.maximum]),
    holder().member &&
      h('div.pair', move(t('buyShares'), 'shares.buy'), count > 0 && move(t('redeem'), 'shares.request', 'second')),
    canTransfer && count > 0 && transferButton(kind),
  );
}

const waiting = (one) =>
  row({
    sign: one.shares,
    title: t('redeemWaits'),
    note: dateOfDay(one.day),
    end: signButton(t('cancelRequest'), () => act([['shares.cancel_request', one]]), 'quiet'),
  });

const waitingTransfer = (one) =>
  row({
    sign: one.shares,
    title: t('transferWaits', { who: memberCalled(one.receiver) }),
    note: dateOfDay(one.day),
    end: signButton(t('cancelRequest'), () => act([['shares.cancel_transfer', one]]), 'quiet'),
  });

export function view({ classes, holdings, requests, transfers, versions }) {
  const canTransfer = hasMethod(versions, 'shares.request_transfer');
  const countOf = (kind) => holdings?.find((one) => one.class === kind.class)?.count;
  const pending = [...(requests ?? []).map(waiting), ...(transfers ?? []).map(waitingTransfer)];
  return [
    heading('shares'),
    columns(
      inCurrency(classes).map((kind) => holding(kind, canTransfer, countOf(kind))),
      card(t('aboutShares'), hint(t('sharesNote')), pending.length > 0 && rows(pending)),
    ),
  ];
}
