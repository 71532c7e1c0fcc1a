// How a finding is shown, with its place and what stands there, and how long lists of them are turned.
import { button } from '../controls.js';
import { h } from '../dom.js';
import { formatNumber, t } from '../i18n.js';
import { hint } from '../parts.js';
import { fetchState, known } from './command.js';

/** The command words its findings to follow a colon. */
export const sentence = (text) => text.replace(/^[a-z]/, (first) => first.toUpperCase());

export const titleOf = ({ title, total }) => t('titleAndCount', { title, count: formatNumber(total) });

export const describe = ({ place, shown, text, code }) => [
  place && h('span.hint', place),
  shown && h('span', h('samp', shown)),
  h('span', h('b', sentence(text)), code.includes('.') && [' ', h('small.slug', code)]),
];

export const finding = (one) => h('li', describe(one));

export function pager(reading, kind) {
  const { total, start, step, items } = reading[kind];
  async function turnTo(first) {
    known.starts[kind] = first;
    await fetchState();
    document.activeElement.closest('details, .card')?.scrollIntoView();
  }
  const turn = (text, first) => button(text, () => turnTo(first), 'quiet', { disabled: first < 0 || first >= total });
  const range = {
    first: formatNumber(start + 1),
    last: formatNumber(start + items.length),
    total: formatNumber(total),
  };
  return (
    total > step &&
    h('div.pager', turn(t('earlier'), start - step), hint(t('range', range)), turn(t('later'), start + step))
  );
}
