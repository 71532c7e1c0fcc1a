// The loans in arrears by age, as a list from which borrowers are called. The gateway sorts and pages it.
import { button } from '../../controls.js';
import { h, reload } from '../../dom.js';
import { date, dateOfDay, t } from '../../i18n.js';
import { me } from '../../me.js';
import { amount, total } from '../../money.js';
import { call } from '../../rpc.js';
import { list, listQuery, printList } from '../list.js';
import { badge, panel } from '../parts.js';
import { user } from '../user.js';
import { askForNote, mayAddNotes } from './notes.js';

const ID = 'arrears';
const SORT = '-daysLate';
const ROWS_A_CALL = 500;
/** So many days ahead, the list warns that a loan will be enforced or written off. */
const WARNING_DAYS = 14;

/** The band of age that is listed; null: all. */
let band = null;

const askFor = (page) => call('staff_listArrears', { asset: me.asset, band, ...listQuery(ID, SORT), ...page });

export const loadArrears = () => askFor({});

async function loadAll() {
  const rows = [];
  for (let page; !page || (page.items.length && rows.length < page.total); rows.push(...page.items))
    page = await askFor({ skip: rows.length, limit: ROWS_A_CALL });
  return rows;
}

const bandName = ({ firstDay, lastDay }) =>
  lastDay ? t('loans.band', { first: firstDay, last: lastDay }) : t('loans.band.over', { n: firstDay - 1 });

function bandButton(one, at) {
  const onclick = () => {
    band = band === at ? null : at;
    reload();
  };
  return h(
    'button',
    { type: 'button', 'aria-pressed': String(band === at), onclick },
    h('span', `${bandName(one)} · ${t('loans.count', { n: one.loans })}`),
    h('b', amount(one.principal)),
  );
}

function warning({ enforcedIn, writtenOffIn, asksRows }) {
  if (asksRows) return badge(t('loans.asksReschedule'), 'warn');
  if (enforcedIn !== null && enforcedIn <= WARNING_DAYS) return badge(t('loans.enforcedIn', { n: enforcedIn }), 'bad');
  return writtenOffIn > 0 && writtenOffIn <= WARNING_DAYS && badge(t('loans.writtenOffIn', { n: writtenOffIn }), 'bad');
}

const noteText = ({ followUp }) => (followUp ? `${date(followUp.time, 'short')}: ${followUp.text}` : '');

function followUp(row) {
  const text = row.followUp ? noteText(row) : t('loans.addNote');
  const kind = row.followUp ? 'link.loan-note' : 'link.screen-only';
  const note = mayAddNotes()
    ? button(text, () => askForNote(row), kind, { title: text })
    : h('span.loan-note', noteText(row));
  return h('div.loan-follow-up', warning(row), note);
}

/**
 * @param {any} arrears the answer of `staff_listArrears`
 * @returns {import('../list.js').List}
 */
export function arrearsList({ asOf, bands, items, total: count }) {
  const listed = band === null ? bands : [bands[band]];
  const sum = (key) => amount(total(listed.map((one) => one[key])));
  /** @type {(import('../list.js').Column | false)[]} */
  const columns = [
    { key: 'member', label: t('loans.member'), kind: 'person' },
    user.hasDirectory && { key: 'phone', label: t('loans.phone'), cell: (row) => h('span.num', row.phone) },
    { key: 'daysLate', label: t('loans.daysColumn'), kind: 'number', cell: (row) => h('span.bad', row.daysLate) },
    { key: 'overdue', label: t('loans.overdue'), kind: 'amount' },
    { key: 'principal', label: t('loans.principal'), kind: 'amount' },
    { key: 'followUp', label: t('loans.followUp'), value: noteText, cell: followUp },
  ];
  return {
    id: ID,
    title: t('loans.callList'),
    note: `${band === null ? t('loans.allArrears') : bandName(bands[band])} · ${dateOfDay(asOf)}`,
    columns: columns.filter((one) => one !== false),
    rows: items,
    total: count,
    loadAll,
    sort: SORT,
    key: (row) => row.loan,
    route: (row) => `loans/${row.loan}`,
    foot: { member: t('loans.count', { n: count }), overdue: sum('overdue'), principal: sum('principal') },
    empty: t(band === null ? 'loans.noArrears' : 'loans.noArrears.band'),
    hasTools: false,
  };
}

/** @param {any} arrears the answer of `staff_listArrears` */
export function arrearsCard(arrears) {
  const spec = arrearsList(arrears);
  return panel(
    t('loans.arrears'),
    arrears.total > 0 && button(t('loans.printCallList'), () => printList(spec), 'link'),
    h('div.buckets', arrears.bands.map(bandButton)),
    list(spec),
  );
}
