// Charts, each with its figures as a table.
import { h } from './dom.js';
import { date, t } from './i18n.js';
import { amount } from './money.js';
import { table } from './parts.js';

const WIDTH = 640;
const BASE = 170;

const twin = (...content) => h('details', h('summary', t('asTable')), table(...content));
const canvas = (label, ...shapes) =>
  h(
    'svg',
    { viewBox: `0 0 ${WIDTH} 200`, role: 'img', 'aria-label': label },
    h('line.grid', { x2: WIDTH, y1: BASE, y2: BASE }),
    shapes,
  );
const caption = (text, x, anchor) => h('text', { x, y: 196, 'text-anchor': anchor }, text);

function scale(values) {
  const most = Math.max(1, ...values.map(Number));
  return (value) => (Number(value) / most) * (BASE - 12);
}

/** A balance over time: steps, since money stays until it moves. */
export function steps(label, points, until) {
  const from = points[0].time;
  const tall = scale(points.map((one) => one.balance));
  const x = (time) => ((time - from) / Math.max(1, until - from)) * (WIDTH - 40);
  const line = `M0 ${BASE}${points.map((one) => `H${x(one.time)}V${BASE - tall(one.balance)}`).join('')}H${WIDTH}`;
  return h(
    'figure.chart',
    canvas(
      label,
      h('path.area', { d: `${line}V${BASE}Z` }),
      h('path.line', { d: line }),
      caption(date(from), 0, 'start'),
      caption(date(until), WIDTH, 'end'),
    ),
    twin(
      label,
      [t('day'), t('balance')],
      points.map((one) => [date(one.time), amount(one.balance)]),
    ),
  );
}

/** Two bars for each line [name, first, second], told apart by place and edge, not by colour alone. */
export function bars(label, heads, lines, captionsMax = lines.length) {
  const room = WIDTH / lines.length;
  const width = Math.min(30, room * 0.34);
  const tall = scale(lines.flatMap(([, ...values]) => values));
  const every = Math.ceil(lines.length / captionsMax);
  const bar = (kind, x, value) => h(`rect.${kind}`, { x, y: BASE - tall(value), width, height: tall(value), rx: 3 });
  const pair = ([name, first, second], at) => {
    const middle = room * (at + 0.5);
    return [
      bar('came', middle - width - 1, first),
      bar('went', middle + 1, second),
      at % every === every >> 1 && caption(name, middle, 'middle'),
    ];
  };
  return h(
    'figure.chart',
    h('figcaption.legend', h('span', heads[1]), h('span.went', heads[2])),
    canvas(label, lines.map(pair)),
    twin(
      label,
      heads,
      lines.map(([name, ...values]) => [name, ...values.map((value) => amount(value))]),
    ),
  );
}

/** A part of a whole; its figures stand beside it. */
export const meter = (part, whole, kind = 'plain') =>
  h(
    `svg.meter.${kind}`,
    { 'aria-hidden': 'true' },
    h('rect', { width: `${Math.max(0, (100 * Number(part)) / (Number(whole) || 1))}%`, height: '100%' }),
  );
