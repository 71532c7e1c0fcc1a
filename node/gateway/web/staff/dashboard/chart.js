// Savings and loans by month, as lines with their names at the ends, or as a table.
import { h } from '../../dom.js';
import { dateOfDay, formatNumber, t } from '../../i18n.js';
import { amount, currency } from '../../money.js';

const [WIDTH, HEIGHT, LEFT, RIGHT, TOP, BASE] = [620, 208, 44, 554, 8, 182];
const LABEL_GAP = 15;
const SERIES = ['savings', 'loans'];

/** @typedef {{lastDay: number, savings: string, loans: string}} Month */

const inUnits = (minor) => Number(minor) / 10 ** currency().decimals;
const largest = (months) => Math.max(1, ...months.flatMap((one) => SERIES.map((name) => inUnits(one[name]))));

/** The largest of the language's units, such as thousands or millions, that the amounts reach. @param {Month[]} months */
export const chooseUnit = (months) =>
  t('dashboard.units')
    .split(' ')
    .map(Number)
    .findLast((unit) => unit === 1 || largest(months) >= 4 * unit);

// Four steps of a round size that reach the largest value.
function chooseStep(most) {
  const power = 10 ** Math.floor(Math.log10(most / 4));
  return [1, 2, 2.5, 5, 10].find((factor) => factor * power * 4 >= most) * power;
}

/** @param {Month[]} months */
export function lineChart(months) {
  const [step, unit] = [chooseStep(largest(months)), chooseUnit(months)];
  const y = (units) => BASE - (units / (4 * step)) * (BASE - TOP);
  const x = (at) => (months.length > 1 ? LEFT + 12 + (at * (RIGHT - LEFT - 24)) / (months.length - 1) : RIGHT - 12);
  const level = (at) => [
    h('line.rule', { x1: LEFT, x2: RIGHT, y1: y(at * step), y2: y(at * step) }),
    h(
      'text',
      { x: LEFT - 8, y: y(at * step) + 4, 'text-anchor': 'end' },
      formatNumber(+((at * step) / unit).toFixed(2)),
    ),
  ];
  const ends = SERIES.map((name) => y(inUnits(months.at(-1)[name])));
  const apart = Math.max(0, LABEL_GAP - Math.abs(ends[0] - ends[1])) / 2;
  const series = (name, place) => {
    const points = months.map((one, at) => `${x(at)} ${y(inUnits(one[name]))}`);
    const isUpper = ends[0] <= ends[1] === (place === 0);
    return h(
      `g.series.${name}`,
      h('path', { d: `M${points.join('L')}` }),
      h('circle', { cx: x(months.length - 1), cy: ends[place], r: 4 }),
      h('text', { x: RIGHT + 2, y: ends[place] + 4 + (isUpper ? -apart : apart) }, t(`dashboard.${name}`)),
    );
  };
  const month = (one, at) =>
    h('text', { x: x(at), y: HEIGHT - 6, 'text-anchor': 'middle' }, dateOfDay(one.lastDay, 'month'));
  return h(
    'svg.trend',
    { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, role: 'img', 'aria-label': t('dashboard.trend') },
    [0, 1, 2, 3, 4].map(level),
    months.map(month),
    SERIES.map(series),
  );
}

/** @param {Month[]} months */
export function monthTable(months) {
  const headings = SERIES.map((name) => h('th.num', { scope: 'col' }, t(`dashboard.${name}`)));
  const line = (one) =>
    h(
      'tr',
      h('td', dateOfDay(one.lastDay)),
      SERIES.map((name) => h('td.num', amount(one[name]))),
    );
  return h(
    'table',
    { 'aria-label': t('dashboard.trend') },
    h('thead', h('tr', h('th', { scope: 'col' }, t('dashboard.monthEnding')), headings)),
    h('tbody', months.map(line)),
  );
}
