// A member's shares.
import { act } from '../act.js';
import { askButton, numberField, signButton } from '../controls.js';
import { h } from '../dom.js';
import { dateOfDay, t } from '../i18n.js';
import { inCurrency, me } from '../me.js';
import { card, columns, facts, figure, heading, hint, row, rows, sum } from '../parts.js';
import { ask } from '../rpc.js';

export function load() {
  const { member } = me;
  return ask({
    classes: ['shares_classes'],
    holdings: member && ['shares_holdings', { member }],
    requests: member && ['shares_requests', { member }],
  });
}

function holding(kind, count = 0) {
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
    me.member &&
      h('div.pair', move(t('buyShares'), 'shares.buy'), count > 0 && move(t('redeem'), 'shares.request', 'second')),
  );
}

const waiting = (one) =>
  row({
    sign: one.shares,
    title: t('redeemWaits'),
    note: dateOfDay(one.day),
    end: signButton(t('cancelRequest'), () => act([['shares.cancel_request', one]]), 'quiet'),
  });

export const view = ({ classes, holdings, requests }) => [
  heading('shares'),
  columns(
    inCurrency(classes).map((kind) => holding(kind, holdings?.find((one) => one.class === kind.class)?.count)),
    card(t('aboutShares'), hint(t('sharesNote')), requests?.length > 0 && rows(requests.map(waiting))),
  ),
];
