// A table that sorts, shows 50 rows a page, prints, and exports a workbook that the gateway makes and logs.
import { button } from '../controls.js';
import { download, go, h, redraw, reload } from '../dom.js';
import { date, dateOfDay, formatNumber, language, t } from '../i18n.js';
import { me } from '../me.js';
import { amount, plainAmount } from '../money.js';
import { Refused, call } from '../rpc.js';
import { findPerson, loadPeople, person, personText } from './people.js';
import { printDocument } from './print.js';

export const PAGE_ROWS = 50;
const EXPORT_ROWS_MAX = 10_000;
const PORTRAIT_COLUMNS_MAX = 6;

/**
 * @typedef {object} Column
 * @property {string} key the field of a row that it shows
 * @property {string} label
 * @property {'text' | 'number' | 'amount' | 'day' | 'time' | 'person' | 'actions'} [kind] an amount is in minor
 *   units, a day counts from 1970 or is an ISO date, a time is in seconds, and a person is what people.js takes.
 *   Actions are not sorted, printed or exported, and only screen readers read their label.
 * @property {(row: any) => any} [value] what is sorted and exported, if it is not the field
 * @property {(row: any) => any} [cell] what is shown, if it is not the value
 *
 * @typedef {object} List
 * @property {string} id the name under which its order and page are kept while the screen is open
 * @property {string} title of the table, the printout and the file
 * @property {Column[]} columns
 * @property {any[]} rows all of them; with `total`, the page that `listQuery` asked for
 * @property {number} [total] how many rows there are, if the gateway sorts and pages them
 * @property {() => Promise<any[]>} [loadAll] with `total`: all rows, for printing and export
 * @property {(row: any) => string | number} [key] what identifies a row, so that it keeps the focus
 * @property {(row: any) => string} [route] where a row leads
 * @property {(row: any) => boolean} [isSelected]
 * @property {string} [sort] the key of the column that sorts at first, after a minus sign for descending order
 * @property {Record<string, any>} [foot] a last line, by the keys of columns
 * @property {string} [empty] what is said if there are no rows
 * @property {string} [note] a line below the title of the printout
 * @property {boolean} [isFixed] the rows keep their own order, as those of a financial statement do
 * @property {boolean} [hasTools] false if the screen shows `listTools` elsewhere
 */

/** @type {Map<string, {sort?: string, page: number}>} */
const states = new Map();
const stateOf = (id) => states.get(id) ?? states.set(id, { page: 0 }).get(id);

/** Forget the order and page of all lists, when another screen is opened. */
export const forgetLists = () => states.clear();

/**
 * What `load` asks for if the gateway sorts and pages a list.
 * @param {string} id
 * @param {string} [sort] as in `List`
 */
export function listQuery(id, sort = '') {
  const { page, sort: order = sort } = stateOf(id);
  return { sort: order.replace(/^-/, ''), isDescending: order[0] === '-', skip: page * PAGE_ROWS, limit: PAGE_ROWS };
}

const isMissing = (value) => value === null || value === undefined || value === '';
const valueOf = (column, row) => (column.value ? column.value(row) : row[column.key]);
const dayOf = (value) => (typeof value === 'string' ? Date.parse(value) / 86_400_000 : value);
const isoTime = (seconds) => new Date(seconds * 1000).toISOString();

// For each kind: how a value is shown, what it is sorted by, and how it is sent to the gateway.
const KINDS = {
  text: { show: String, rank: String, send: String },
  number: { show: formatNumber, rank: Number, send: String },
  amount: { show: (value) => amount(value), rank: BigInt, send: (value) => plainAmount(value) },
  day: {
    show: (value) => dateOfDay(dayOf(value)),
    rank: dayOf,
    send: (value) => isoTime(dayOf(value) * 86_400).slice(0, 10),
  },
  time: {
    show: (value) => date(value, 'hour'),
    rank: Number,
    send: (value) =>
      isoTime(value + me.coop.utcOffset)
        .slice(0, 16)
        .replace('T', ' '),
  },
  person: { show: (value) => person(value), rank: personText, send: (value) => findPerson(value).name ?? '' },
};
const kindOf = (column) => KINDS[column.kind ?? 'text'];
/** @param {Column} column */
const classOf = ({ kind }) => (kind === 'number' || kind === 'amount' ? '.num' : `.${kind ?? 'text'}-cell`);

/** @param {List} spec @param {any[]} rows */
function sorted({ id, columns, sort, total }, rows) {
  const { sort: key, isDescending } = listQuery(id, sort);
  const column = columns.find((one) => one.key === key);
  if (!column || total !== undefined) return rows;
  const { compare } = new Intl.Collator(language(), { numeric: true });
  const order = (a, b) => (typeof a === 'string' ? compare(a, b) : Number(a > b) - Number(a < b));
  const filled = rows.filter((row) => !isMissing(valueOf(column, row)));
  const ranked = filled.map((row) => [kindOf(column).rank(valueOf(column, row)), row]);
  ranked.sort(([a], [b]) => (isDescending ? order(b, a) : order(a, b)));
  return [...ranked.map(([, row]) => row), ...rows.filter((row) => isMissing(valueOf(column, row)))];
}

function turn(spec, changes) {
  Object.assign(stateOf(spec.id), changes);
  if (spec.total === undefined) redraw();
  else reload();
}

function heading(spec, column) {
  if (column.kind === 'actions') return h('th', { scope: 'col' }, h('span.unseen', column.label));
  if (spec.isFixed) return h(`th${classOf(column)}`, { scope: 'col' }, column.label);
  const { sort, isDescending } = listQuery(spec.id, spec.sort);
  const direction = sort === column.key && (isDescending ? 'descending' : 'ascending');
  // The order is read at the click: the page of an earlier click may not have come yet.
  const onclick = () => {
    const isAscending = (stateOf(spec.id).sort ?? spec.sort) === column.key;
    turn(spec, { sort: (isAscending ? '-' : '') + column.key, page: 0 });
  };
  return h(
    `th${classOf(column)}`,
    { scope: 'col', 'aria-sort': direction },
    h('button.sort', { type: 'button', onclick }, column.label),
  );
}

function content(column, row) {
  if (column.cell) return column.cell(row);
  const value = valueOf(column, row);
  return isMissing(value) ? '' : kindOf(column).show(value);
}

/** @param {Partial<List>} spec */
function line({ columns, key, route, isSelected }, row) {
  const to = route?.(row);
  const cells = columns.map((column, at) => {
    const shown = content(column, row);
    return h(`td${classOf(column)}`, to && !at ? h('a.row-link', { href: `#${to}` }, shown) : shown);
  });
  const onclick = to ? ({ target }) => void (target.closest('a, button, input, label') ?? go(to)) : null;
  return h(to ? 'tr.leads' : 'tr', { key: key?.(row), 'aria-current': isSelected?.(row) && 'true', onclick }, cells);
}

const footLine = (columns, foot) =>
  foot &&
  h(
    'tfoot',
    h(
      'tr',
      columns.map((column) => h(`td${classOf(column)}`, foot[column.key]?.cloneNode?.(true) ?? foot[column.key])),
    ),
  );

function pager(spec, page, count) {
  const [first, last] = [page * PAGE_ROWS + 1, Math.min(count, (page + 1) * PAGE_ROWS)].map(formatNumber);
  const step = (text, to, disabled) =>
    h('button.link', { type: 'button', disabled, onclick: () => turn(spec, { page: to }) }, text);
  return h(
    'div.pager',
    h('span', t('staff.list.range', { first, last, count: formatNumber(count) })),
    step(t('staff.list.previous'), page - 1, page === 0),
    step(t('staff.list.next'), page + 1, (page + 1) * PAGE_ROWS >= count),
  );
}

/** @param {List} spec */
export function list(spec) {
  const { id, title, columns, rows, total, foot, empty = t('staff.list.empty'), hasTools = true } = spec;
  const count = total ?? rows.length;
  if (!count) return h('p.empty', empty);
  const state = stateOf(id);
  const lastPage = Math.ceil(count / PAGE_ROWS) - 1;
  if (state.page > lastPage && total !== undefined) queueMicrotask(reload);
  const page = (state.page = Math.min(state.page, lastPage));
  const shown = total === undefined ? sorted(spec, rows).slice(page * PAGE_ROWS, (page + 1) * PAGE_ROWS) : rows;
  const headings = columns.map((column) => heading(spec, column));
  const lines = shown.map((row) => line(spec, row));
  return h(
    'div.list',
    h(
      'div.scrolls',
      h('table', { 'aria-label': title }, h('thead', h('tr', headings)), h('tbody', lines), footLine(columns, foot)),
    ),
    (hasTools || lastPage > 0) &&
      h('div.list-foot', hasTools && listTools(spec), lastPage > 0 && pager(spec, page, count)),
  );
}

/**
 * The buttons that print and export a list.
 * @param {List} spec
 * @param {string} [kind] the class of the buttons
 */
export const listTools = (spec, kind = 'link') =>
  h(
    'div.buttons',
    button(t('print'), () => printList(spec), kind),
    button(t('staff.list.export'), () => exportList(spec), kind),
  );

async function loadWhole(spec) {
  if ((spec.total ?? spec.rows.length) > EXPORT_ROWS_MAX) throw new Refused('staff.longList');
  const rows = (await spec.loadAll?.()) ?? spec.rows;
  const columns = spec.columns.filter(({ kind }) => kind !== 'actions');
  const people = columns.filter(({ kind }) => kind === 'person');
  await loadPeople(people.flatMap((column) => rows.map((row) => valueOf(column, row))));
  return { columns, rows: sorted(spec, rows) };
}

/**
 * Print all pages of a list on A4, in its present order.
 * @param {List} spec
 */
export async function printList(spec) {
  const { columns, rows } = await loadWhole(spec);
  const headings = columns.map((column) => h(`th${classOf(column)}`, column.label));
  const lines = rows.map((row) => line({ columns }, row));
  printDocument(
    { title: spec.title, note: spec.note, paper: columns.length > PORTRAIT_COLUMNS_MAX ? 'a4-landscape' : 'a4' },
    h('table', h('thead', h('tr', headings)), h('tbody', lines), footLine(columns, spec.foot)),
  );
}

// A person takes two columns of a workbook: the name, and the member number.
function exportedColumns(column) {
  const { label, kind = 'text' } = column;
  const field = (send) => (row) => (isMissing(valueOf(column, row)) ? '' : send(valueOf(column, row)));
  const sentAs = { amount: 'decimal', number: 'number', day: 'day' }[kind] ?? 'text';
  const own = { heading: label, kind: sentAs, read: field(kindOf(column).send) };
  const number = field((value) => String(findPerson(value).member ?? ''));
  return kind === 'person' ? [own, { heading: t('staff.list.memberNumber'), kind: 'member', read: number }] : [own];
}

/**
 * Save all pages of a list as an xlsx workbook.
 * @param {List} spec
 */
export async function exportList(spec) {
  const whole = await loadWhole(spec);
  const columns = whole.columns.flatMap(exportedColumns);
  const write = (row) => columns.map(({ read }) => read(row).replace(/[\t\r\n]/g, ' ')).join('\t');
  const { content } = await call('staff_exportList', {
    title: spec.title,
    columns: columns.map(({ heading, kind }) => ({ heading, kind })),
    rows: whole.rows.map((row) => `${write(row)}\n`).join(''),
  });
  saveFile(`${spec.id}-${KINDS.time.send(me.coop.time).slice(0, 10)}.xlsx`, content);
}

/**
 * Save a file that the gateway has sent in base64.
 * @param {string} name
 * @param {string} content
 */
export const saveFile = (name, content) =>
  download(
    name,
    Uint8Array.from(atob(content), (letter) => letter.charCodeAt(0)),
  );
