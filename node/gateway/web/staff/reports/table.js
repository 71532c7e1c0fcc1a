// An accounting report as a list: its pages, its printout and its workbook.
import { button } from '../../controls.js';
import { h, reload } from '../../dom.js';
import { date, dateOfDay, hasText, percent, t } from '../../i18n.js';
import { me } from '../../me.js';
import { amount, symbol } from '../../money.js';
import { list, listQuery, printList, saveFile } from '../list.js';
import { loadPeople, person } from '../people.js';
import { capitalised, isoDay } from './fields.js';
import { awaitReport, forgetReport, loadReport, whenReady } from './long.js';

const PRINTED_ROWS_MAX = 10_000;
/** Their subtotals and running balances make sense only in their own order. */
const FIXED = ['ledger', 'entries', 'statement', 'results', 'balance-sheet', 'dormant'];

/**
 * @typedef {{report: string, fromDay?: string, toDay?: string, member?: number, accountClass?: number,
 *   closedYear?: number, headings?: boolean}} Asked the params of `staff_getReport`
 */

const idOf = (asked) => Object.values(asked).join('-');
// The loan book has methods of its own, because lending staff may read no other report.
const pageMethod = ({ report }) => (report === 'loans' ? 'staff_getLoanBook' : 'staff_getReport');
const fileMethod = ({ report }) => (report === 'loans' ? 'staff_exportLoanBook' : 'staff_exportReport');
const hasTable = ({ table }) => table;

/** A ledger account by number and name, with its holder. @param {{code: number, name: string, holder?: string, member?: number}} account */
export function accountName({ code, name, holder, member }) {
  const who = member || holder;
  return h('span.ledger-account', `${code} ${capitalised(name)}`, Boolean(who) && [' · ', person(who)]);
}

// How each kind of cell is shown, and the kind of column of list.js that aligns it.
const KINDS = {
  text: [(value) => capitalised(String(value)), 'text'],
  code: [String, 'text'],
  number: [String, 'number'],
  amount: [(value) => amount(value), 'amount'],
  percent: [(value) => percent(value * 100).replace('-', '−'), 'number'],
  day: [(value) => dateOfDay(Date.parse(value) / 86_400_000), 'day'],
  person: [(value) => (typeof value === 'number' ? person(value) : capitalised(value)), 'text'],
  account: [accountName, 'text'],
};
const show = (kind, value) => (value === null || value === '' ? '' : KINDS[kind][0](value));

/** @param {Asked} asked */
export const loadTable = (asked) =>
  loadReport(pageMethod(asked), { ...asked, asset: me.asset }, hasTable, listQuery(idOf(asked)));

function describePeriod({ firstDay, lastDay, time }) {
  const [first, last] = [firstDay, lastDay].map((day) => day !== null && dateOfDay(day));
  const period = first ? t('reports.period', { first, last }) : t('reports.asAt', { last });
  return t('reports.note', { period, currency: symbol(), time: date(time, 'hour') });
}

const namesIn = (columns, row) =>
  row.map((cell, at) =>
    columns[at].kind === 'person' && typeof cell === 'number' ? cell : cell?.member || cell?.holder,
  );

const STYLES = { heading: 'b.statement-heading', part: 'span.soft.statement-part', total: 'b.statement-total' };
/** In a financial statement, the style of a row follows its cells. */
const styledRows = ({ rows, styles }) => (styles.length ? rows.map((row, at) => [...row, styles[at]]) : rows);

const describeRemarks = ({ remarks }) =>
  remarks.map(({ text, amount: sum }) => (sum === null ? text : `${text} ${amount(sum)}`));

function makeList(asked, { ticket, table }, route) {
  const { columns, foot, total } = table;
  const styleOf = (row) => STYLES[row[columns.length]] ?? 'span';
  const column = ({ key, heading, kind }, at) => ({
    key,
    label: hasText(`reports.column.${key}`) ? t(`reports.column.${key}`) : capitalised(heading),
    kind: KINDS[kind][1],
    cell: (row) => h(styleOf(row), show(kind, row[at])),
  });
  async function loadAll() {
    const query = { ...listQuery(idOf(asked)), skip: 0, limit: PRINTED_ROWS_MAX };
    const whole = await awaitReport(pageMethod(asked), { ...asked, asset: me.asset, ticket, ...query }, hasTable);
    await loadPeople(whole.table.rows.flatMap((row) => namesIn(columns, row)));
    return styledRows(whole.table);
  }
  return {
    id: idOf(asked),
    title:
      asked.report === 'entries'
        ? table.title.replace(/ .*/, (name) => ` ${capitalised(name.trim())}`)
        : t(`reports.name.${asked.report}`),
    note: [describePeriod(table), ...describeRemarks(table)].join(' · '),
    columns: columns.map(column),
    rows: styledRows(table),
    total,
    loadAll,
    route,
    foot: foot && Object.fromEntries(columns.map(({ key, kind }, at) => [key, show(kind, foot[at])])),
    isFixed: FIXED.includes(asked.report),
    hasTools: false,
  };
}

async function saveWorkbook(asked, { ticket, table }, names) {
  const params = { ...asked, asset: me.asset, ticket, names };
  const { content } = await awaitReport(fileMethod(asked), params, (answer) => answer.content);
  saveFile(`${asked.report}-${isoDay(table.lastDay)}.xlsx`, content);
}

function refresh() {
  forgetReport();
  reload();
}

/**
 * The card of a report, with the buttons that print and export it.
 * @param {Asked} asked
 * @param {import('./long.js').Outcome} outcome
 * @param {{hasNames: boolean, route?: (row: any[]) => string, subject?: any}} options `subject` follows the title
 */
export const reportCard = (asked, outcome, { hasNames, route, subject }) =>
  h(
    'section.card.report',
    whenReady(outcome, (answer) => {
      const spec = makeList(asked, answer, route);
      if (subject) spec.note = `${subject} · ${spec.note}`;
      return [
        h(
          'div.card-head',
          h('div', h('h2', spec.title), h('p.soft.small', spec.note)),
          h(
            'div.buttons',
            button(t('reports.refresh'), refresh, 'link'),
            button(t('print'), () => printList(spec), 'quiet'),
            button(t('staff.list.export'), () => saveWorkbook(asked, answer, hasNames), 'quiet'),
          ),
        ),
        list(spec),
      ];
    }),
  );
