// The annual report. The gateway has put it into words, which are those of the report with proofs.
import { button } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { me } from '../../me.js';
import { call } from '../../rpc.js';
import { banner, tabs } from '../parts.js';
import { printDocument } from '../print.js';

const YEARS_SHOWN = 6;
const STYLES = { total: 'b', warning: 'span.bad' };
// Remarks that end in a command are for readers of the report's files, which this page does not issue.
// A row's advice is also for this page's readers, so it loses only the command.
const COMMAND = /[:\uff1a] ?coop [a-z ]+$/;

/** @param {string} [year] the newest that has ended, if it is left out */
export const loadAnnual = (year) =>
  call('report_get', { asset: me.asset, year: /^[2-9]\d{3}$/.test(year ?? '') ? Number(year) : null });

function line({ label, note, cells, style }) {
  const styled = (text) => h(STYLES[style] ?? 'span', text);
  return h(
    'tr',
    h('th', { scope: 'row' }, styled(label), note && h('p.soft.small', note.replace(COMMAND, t('form.fullStop')))),
    cells.map((cell) => h('td.num', styled(cell))),
  );
}

function section({ title, heads, rows, text }) {
  const headings = heads.map((head) => h('th.num', { scope: 'col' }, head));
  const first = h('th', { scope: 'col' }, h('span.unseen', t('reports.item')));
  return h(
    'section',
    h('h2', title),
    rows.length > 0 && h('table', h('thead', h('tr', first, headings)), h('tbody', rows.map(line))),
    text && !COMMAND.test(text) && h('p.soft', text),
  );
}

const body = ({ sections, notes }) => [
  h('div.annual', sections.map(section)),
  notes.filter((note) => !COMMAND.test(note)).map((note) => h('p.soft.small', note)),
];

const print = (report) =>
  printDocument({ title: report.title, note: report.period, stamp: report.draft && t('reports.draft') }, body(report));

/** @param {{years: number[], report: any}} annual */
export function annualCard({ years, report }) {
  if (!report) return h('section.card', h('h2', t('reports.name.annual')), h('p.empty', t('reports.noYear')));
  const routes = years.slice(-YEARS_SHOWN).map((year) => [`reports/annual/${year}`, year]);
  return h(
    'section.card.report',
    h(
      'div.card-head',
      h('div', h('h2', report.title), h('p.soft.small', report.period)),
      h(
        'div.buttons',
        years.length > 1 && tabs(/** @type {[string, any][]} */ (routes), `reports/annual/${report.year}`),
        button(t('print'), () => print(report), 'quiet'),
      ),
    ),
    report.draft && banner('warn', report.draft),
    body(report),
  );
}
