// The tab Connectors: why pay-outs are paused, the payments that wait for a treasurer, and unknown pay-outs.
import { button } from '../../controls.js';
import { h } from '../../dom.js';
import { date, dateOfDay, t } from '../../i18n.js';
import { ask } from '../../rpc.js';
import { review } from '../actions/review.js';
import { list } from '../list.js';
import { banner, panel } from '../parts.js';
import { holds } from '../user.js';
import { lineList } from './payouts.js';

export const load = () => ask({ work: ['payout_getWork'] });

/** Point from any other tab to what waits here. @param {any[]} connectors */
export function connectorNotice(connectors) {
  const link = h('a', { href: '#bank/connectors' }, t('connector.look'));
  return connectors.some(needsAttention) && banner('warn', t('connector.attention'), link);
}

const needsAttention = ({ held, pause, unknown }) => held.length > 0 || unknown > 0 || pause;

function heldList({ account, held }) {
  const release = ({ reference: _, ...row }) =>
    holds('treasurer') && button(t('connector.release'), () => review([['bank.release_entry', { account, row }]]), 'link');
  /** @type {import('../list.js').Column[]} */
  const columns = [
    { key: 'day', label: t('bank.day'), cell: (one) => dateOfDay(one.day) },
    { key: 'reference', label: t('payouts.reference'), value: (one) => one.reference ?? t('connector.noReference') },
    { key: 'amount', label: t('amount'), kind: 'amount' },
    { key: 'actions', label: t('till.actions'), kind: 'actions', cell: release },
  ];
  const title = t('connector.held');
  return [
    h('h3', title),
    list({ id: `held-${account}`, title, columns, rows: held, key: (one) => one.key, empty: t('connector.noneHeld') }),
    held.length > 0 && h('p.soft.small', t('connector.held.note')),
  ];
}

function unknownList({ account }, { accounts }) {
  const { singles, batches } = accounts.find((one) => one.account === account);
  const lines = [...singles, ...batches.flatMap((one) => one.payouts)].filter((one) => one.state === 'unknown');
  const title = t('connector.unknown');
  return (
    lines.length > 0 && [
      h('h3', title),
      lineList(`unknown-${account}`, title, lines),
      h('p.soft.small', t('connector.unknown.note')),
    ]
  );
}

function connectorPanel(connector, work) {
  const { name, key, seen, pause } = connector;
  const contact = seen ? t('connector.seen', { time: date(seen, 'hour') }) : t('connector.unseen');
  return panel(
    name,
    null,
    h('p.soft', key ? contact : t('connector.none')),
    pause && banner('warn', t('connector.paused'), pause),
    heldList(connector),
    unknownList(connector, work),
  );
}

/** @param {any} data */
export const view = ({ connectors, work }) =>
  h(
    'div.stack',
    connectors.map((one) => connectorPanel(one, work)),
  );
