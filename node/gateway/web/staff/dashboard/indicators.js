// The prudential indicators against their limits, and the exposures behind them.
import { h } from '../../dom.js';
import { dateOfDay, percent, t } from '../../i18n.js';
import { amount } from '../../money.js';
import { list } from '../list.js';
import { badge, panel } from '../parts.js';
import { capitalised, dayOfIso } from '../reports/fields.js';
import { whenReady } from '../reports/long.js';

/** @typedef {import('../list.js').Column} Column */

const GAUGE = 120;

/** Basis points as a percentage, or a dash. @param {number | null | undefined} bp */
export const ratio = (bp) => (bp === null || bp === undefined ? '–' : percent(bp * 100));

function describeLimit({ lowBp, highBp }) {
  const [low, high] = [ratio(lowBp), ratio(highBp)];
  if (lowBp === null) return highBp === null ? '' : t('dashboard.atMost', { high });
  return highBp === null ? t('dashboard.atLeast', { low }) : t('dashboard.between', { low, high });
}

// The value as a bar, with a mark at each limit. Its figures stand beside it.
function gauge({ bp, lowBp, highBp, alarm }) {
  const limits = [lowBp, highBp].filter((one) => one !== null);
  const most = Math.max(bp ?? 0, ...(limits.length ? limits.map((one) => one * 1.5) : [10_000]), 1);
  const x = (value) => (Math.max(0, value) / most) * GAUGE;
  return h(
    alarm ? 'svg.gauge.crossed' : 'svg.gauge',
    { viewBox: `0 0 ${GAUGE} 14`, 'aria-hidden': 'true' },
    h('rect.track', { y: 3, width: GAUGE, height: 8, rx: 4 }),
    h('rect', { y: 3, width: x(bp ?? 0), height: 8, rx: 4 }),
    limits.map((one) => h('line', { x1: x(one), x2: x(one), y2: 14 })),
  );
}

function verdict({ alarm, bp, lowBp, highBp }) {
  if (alarm) return t(`dashboard.since.${alarm.side}`, { day: dateOfDay(dayOfIso(alarm.since)) });
  return bp === null || (lowBp === null && highBp === null) ? '' : t('dashboard.within');
}

/** The list of all indicators, also for the board report. @param {{indicators: any[], alarms: any[]}} dashboard */
export const indicatorList = ({ indicators, alarms }) => ({
  id: 'indicators',
  title: t('dashboard.indicators'),
  empty: t('dashboard.calculating'),
  isFixed: true,
  rows: indicators.map((one) => ({ ...one, alarm: alarms.find(({ name }) => name === one.name) })),
  columns: /** @type {Column[]} */ ([
    { key: 'meaning', label: t('dashboard.indicator'), value: (one) => capitalised(one.meaning) },
    { key: 'name', label: t('dashboard.code') },
    { key: 'bp', label: t('dashboard.value'), kind: 'number', value: inPercent, cell: (one) => ratio(one.bp) },
    { key: 'gauge', label: t('dashboard.chart'), kind: 'actions', cell: gauge },
    { key: 'limit', label: t('dashboard.limit'), value: describeLimit },
    {
      key: 'alarm',
      label: t('dashboard.status'),
      value: verdict,
      cell: (one) => verdict(one) && badge(verdict(one), one.alarm ? 'bad' : 'good'),
    },
  ]),
});

const inPercent = ({ bp }) => (bp === null ? null : bp / 100);

const table = (id, rows, columns, empty) =>
  panel(t(`dashboard.${id}`), null, list({ id, title: t(`dashboard.${id}`), rows, columns, empty }));
const column = (key, kind, more = {}) => ({ key, label: t(`dashboard.column.${key}`), kind, ...more });

const largeBorrowers = ({ large }) =>
  table(
    'large',
    large,
    [
      column('member', 'person', { value: (one) => Number(one.member) }),
      column('owes', 'amount'),
      column('ofCapital', 'number', { value: inPercent, cell: (one) => ratio(one.bp) }),
    ],
    t('dashboard.noLarge'),
  );

const insiders = (tables) =>
  table(
    'insiders',
    tables.insiders.map((one, at) => ({ ...one, group: t(at ? 'dashboard.others' : 'dashboard.officers') })),
    [
      column('group', 'text'),
      column('members', 'number'),
      column('owes', 'amount', { value: (one) => one.owe }),
      column('rate', 'number', { value: (one) => one.ratePpm / 10_000, cell: (one) => percent(one.ratePpm) }),
    ],
    t('dashboard.noInsiders'),
  );

const fallingDue = ({ due = [], cash }) =>
  panel(
    t('dashboard.due'),
    cash && t('dashboard.againstCash', { sum: amount(cash) }),
    list({
      id: 'due',
      title: t('dashboard.due'),
      rows: due,
      columns: [
        column('within', 'text', { value: (one) => t('dashboard.days', { n: one.days }) }),
        column('deposits', 'amount'),
        column('instalments', 'amount'),
      ],
    }),
  );

function ageing({ ages, late }, products) {
  const label = (first, at) =>
    first
      ? t(ages[at + 1] ? 'dashboard.age' : 'dashboard.ageOver', { first, last: ages[at + 1] - 1, over: first - 1 })
      : t('dashboard.current');
  return table(
    'ageing',
    late,
    [
      column('day', 'day'),
      column('product', 'text', { value: (one) => products.find(({ product }) => product === one.product)?.name }),
      ...ages.map((first, at) => ({
        key: `age${at}`,
        label: label(first, at),
        kind: 'amount',
        value: (one) => one.principal[at],
      })),
    ],
    t('dashboard.noLoans'),
  );
}

/** @param {{dashboard: any, exposures: import('../reports/long.js').Outcome, products: any[]}} data */
export const indicatorsTab = ({ dashboard, exposures, products }) => [
  panel(t('dashboard.indicators'), t('dashboard.limitsNote'), list(indicatorList(dashboard))),
  whenReady(exposures, ({ tables }) => [
    h('div.across', largeBorrowers(tables), insiders(tables)),
    fallingDue(tables),
    ageing(tables, products),
  ]),
];
