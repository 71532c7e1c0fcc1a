// The tills: their cash, whether they are counted, and their shortages.
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { amount, total } from '../../money.js';
import { list } from '../list.js';
import { badge, panel } from '../parts.js';
import { personName } from '../people.js';

function describe({ state, difference }) {
  if (state === 'open' || difference === '0') return t(`dashboard.till.${state}`);
  const key = BigInt(difference) < 0n ? 'short' : 'over';
  return t(`dashboard.till.${key}`, { sum: amount(difference.replace('-', '')) });
}

function status(till) {
  if (till.state === 'closed' && till.difference === '0') return h('span.soft', describe(till));
  return badge(describe(till), till.state === 'open' ? 'good' : till.difference === '0' ? 'warn' : 'bad');
}

/** The few lines of the overview. @param {any[]} tills */
export function tillSummary(tills) {
  if (!tills.length) return h('p.empty', t('dashboard.noTills'));
  const line = (one) => h('li', h('span', personName(one.teller)), status(one), h('span.num', amount(one.cash)));
  const sum = amount(total(tills.map((one) => one.cash)));
  return h('ul.lines.tills', tills.map(line), h('li', h('b', t('dashboard.totalCash')), h('span'), h('b.num', sum)));
}

/** @param {any[]} tills */
export function cashReport(tills) {
  const sumOf = (key) => [key, amount(total(tills.map((one) => one[key])))];
  const waits = (one) => one.state === 'counted' && [' ', h('span.soft.small', t('dashboard.till.waits'))];
  return panel(
    t('dashboard.cashReport'),
    null,
    list({
      id: 'tills',
      title: t('dashboard.cashReport'),
      empty: t('dashboard.noTills'),
      rows: tills,
      key: (one) => one.teller,
      columns: [
        { key: 'teller', label: t('dashboard.teller'), kind: 'person' },
        { key: 'state', label: t('dashboard.status'), value: describe, cell: (one) => [status(one), waits(one)] },
        { key: 'movedDay', label: t('dashboard.lastMoved'), kind: 'day' },
        { key: 'cash', label: t('dashboard.cash'), kind: 'amount' },
        { key: 'pending', label: t('dashboard.pendingCash'), kind: 'amount' },
        { key: 'owed', label: t('dashboard.owed'), kind: 'amount' },
      ],
      foot: { teller: t('dashboard.total'), ...Object.fromEntries(['cash', 'pending', 'owed'].map(sumOf)) },
    }),
  );
}
