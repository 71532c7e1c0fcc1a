// The annual report, for everybody. The gateway has put it into words: they are those of the printed one.
import { h } from '../dom.js';
import { t } from '../i18n.js';
import { me } from '../me.js';
import { card, columns, heading, hint, table } from '../parts.js';
import { call } from '../rpc.js';

const YEARS = 6;
const STYLES = { total: 'b', warning: 'b.wrong' };

export const load = ([year]) => call('report_get', { asset: me.asset, year: Number(year) || null });

function line({ label, note, cells, style }) {
  const styled = (text) => h(STYLES[style] ?? 'span', text);
  return [[styled(label), note && hint(note)], ...cells.map(styled)];
}

const section = ({ title, heads, rows, text }) =>
  card(title, rows.length > 0 && table(title, [t('report.what'), ...heads], rows.map(line)), text && hint(text));

export function view({ years, report }) {
  const tab = (year) => h('a', { href: `#report/${year}`, 'aria-current': year === report?.year && 'page' }, year);
  const cards = report?.sections.map(section);
  return [
    heading('report'),
    years.length > 1 && h('div.tabs', years.slice(-YEARS).map(tab)),
    report
      ? [
          hint(report.period),
          report.draft && h('p.wrong', report.draft),
          columns(cards.slice(0, 4), cards.slice(4)),
          report.notes.map((note) => hint(note)),
        ]
      : hint(t('report.none')),
  ];
}
