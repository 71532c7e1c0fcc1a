// Expenses and journal entries: their lists, and the forms that request them. Other officers approve them.
import { act } from '../../act.js';
import { amountField, clearDraft, draft, form, write } from '../../controls.js';
import { h, redraw } from '../../dom.js';
import { dateOfDay, t, today } from '../../i18n.js';
import { me } from '../../me.js';
import { amount, price } from '../../money.js';
import { facts } from '../../parts.js';
import { ask } from '../../rpc.js';
import { describeNeeds, loadNeeds } from '../approvals/needs.js';
import { list } from '../list.js';
import { badge, panel, split } from '../parts.js';
import { loadPeople, memberPicker, person, personText, pickedMember } from '../people.js';
import { capitalised, dayField, dayOfIso, isoDay, selectField, selected } from '../reports/fields.js';
import { accountName } from '../reports/table.js';
import { mayOpen } from '../screens.js';
import { holds } from '../user.js';
import {
  descriptionOf,
  loadVouchers,
  payeeFields,
  recordVoucher,
  voucherButton,
  voucherFields,
  voucherText,
} from './vouchers.js';

/** @typedef {import('../list.js').Column} Column */

const [BANK, TILL, SHORTAGE, CURRENT, PAYABLES, EXPENSES] = [1010, 1020, 1610, 2010, 2110, 5020];
const TONES = { requested: 'warn', approved: 'warn', paid: 'good', rejected: 'plain' };
/** What stands in the place of a member who is needed and was not chosen. */
const MISSING = null;

export async function loadEntries(_rest, access) {
  const { asset } = me;
  const mayPost = access.preparesAll || holds('treasurer', 'board');
  const data = await ask({
    lists: ['staff_listEntries', { asset }],
    chart: mayPost && ['staff_getChartOfAccounts', { asset }],
    banks: mayPost && ['staff_listBankAccounts', { asset }],
  });
  await loadVouchers([...data.lists.entries, ...data.lists.payments]);
  return { ...data, mayPost };
}

// --- lists

const stateText = ({ state }) => t(`accounting.state.${state}`);
const plainAccount = ({ code, name, holder }) =>
  [`${code} ${capitalised(name)}`, holder && personText(holder)].filter(Boolean).join(' · ');

function stateCell(row) {
  const mark = badge(stateText(row), TONES[row.state]);
  const route = `#approvals/${row.line ? 'payment' : 'journal'}-${row.number}`;
  return row.state === 'requested' && mayOpen('approvals') ? h('a.plain-link', { href: route }, mark) : mark;
}

/** @returns {Column} */
const described = (below) => ({
  key: 'description',
  label: t('accounting.description'),
  value: (row) => descriptionOf(row) || t('accounting.noDescription'),
  cell: (row) => [
    h('p', descriptionOf(row) ? h('b', descriptionOf(row)) : t('accounting.noDescription'), ' ', voucherButton(row)),
    h('p.soft.small', below(row)),
  ],
});

/** @returns {Column[]} */
const lastColumns = () => [
  {
    key: 'due',
    label: t('accounting.date'),
    kind: 'day',
    value: (row) => row.day ?? (row.due ? Math.floor((row.due + me.coop.utcOffset) / 86_400) : null),
  },
  { key: 'amount', label: t('amount'), kind: 'amount' },
  { key: 'state', label: t('accounting.status'), value: stateText, cell: stateCell },
];

function listPanel(id, { isComplete }, rows, columns) {
  const title = t(`accounting.tab.${id}`);
  const key = (row) => `${row.line}-${row.number}`;
  const empty = t(`accounting.empty.${id}`);
  return panel(title, !isComplete && t('accounting.newestOnly'), list({ id, title, rows, key, empty, columns }));
}

function expenseList(lists) {
  const rows = [...lists.entries.filter(({ debit }) => debit.code === EXPENSES), ...lists.payments];
  rows.sort((a, b) => (b.due || Number.MAX_SAFE_INTEGER) - (a.due || Number.MAX_SAFE_INTEGER));
  const source = (row) =>
    row.line ? [t('accounting.fromLine', { name: row.line }), ' · ', person(row.payee)] : accountName(row.credit);
  const below = (row) => [row.debit?.sub > 0 && `${capitalised(row.debit.name)} · `, source(row)];
  return listPanel('expenses', lists, rows, [described(below), ...lastColumns()]);
}

function journalList(lists) {
  const forYear = ({ day, year }) => (day ? dateOfDay(day) : year > 0 && t('accounting.ofYear', { year }));
  const side = (key) => ({
    key,
    label: t(`accounting.${key}`),
    value: (row) => plainAccount(row[key]),
    cell: (row) => accountName(row[key]),
  });
  const below = (row) => [personText(row.requester), forYear(row)].filter(Boolean).join(' · ');
  return listPanel('journal', lists, lists.entries, [
    { key: 'number', label: t('accounting.number'), kind: 'number' },
    described(below),
    side('debit'),
    side('credit'),
    ...lastColumns().slice(1),
  ]);
}

// --- forms

/** A side of an entry is chosen as its code, such as 5020 or 5020.3, followed by its holder if it has one. */
const sideOf = (choice, member) => {
  const [account, holder] = String(choice).split(' ');
  const [code, sub = 0] = account.split('.').map(Number);
  return { class: code, sub, holder: holder ?? (code === CURRENT ? member : null) };
};

const generalOptions = ({ lists, chart }) =>
  [...lists.accounts, ...chart.named].map((one) => [
    one.sub ? `${one.code}.${one.sub}` : String(one.code),
    plainAccount(one),
  ]);

const bankOptions = (banks) =>
  banks.map(({ custodian }) => [
    `${BANK} ${custodian}`,
    banks.length > 1 ? t('accounting.bankOf', { who: personText(custodian) }) : t('accounting.bankAccount'),
  ]);

const tillOption = ({ teller }) => [`${TILL} ${teller}`, t('accounting.tillOf', { who: personText(teller) })];

/** The date of the voucher, or its year where the co-op's rules do not know dates yet. */
function dateField({ lists: { takesDates, openYear } }) {
  if (!takesDates) return openYear !== null && selectField('year', t('accounting.year'), yearOptions(openYear));
  draft.day ??= isoDay(today());
  return dayField('day', t('accounting.date'));
}

const yearOptions = (year) => [
  [0, String(year + 1)],
  [year, t('accounting.lastYear', { year })],
];
const chosenYear = ({ lists: { openYear } }) => (openYear === null ? 0 : selected('year', yearOptions(openYear)));

const payeePicker = (label) =>
  memberPicker({ name: 'payee', label, wrong: draft.payee === MISSING && t('accounting.chooseMember') });

function readPayee() {
  const payee = pickedMember('payee')?.address;
  if (!payee) draft.payee = MISSING;
  redraw();
  return payee;
}

/** The sentence is made of the bytes that are signed. The call that files the voucher goes with it. */
function describeCall({ lists, chart }, call, { isDone = false }) {
  const { name, values } = call;
  const tense = isDone ? 'done' : 'effect';
  const account = ([code, sub, holder]) =>
    plainAccount({
      code,
      holder,
      name:
        [...lists.accounts, ...chart.named].find((one) => one.code === code && one.sub === sub)?.name ??
        t(`accounting.class.${code}`),
    });
  if (name === 'treasury.request') {
    const line = lists.lines.find((one) => one.line === values.line).name;
    return t(`accounting.${tense}.payment`, { sum: price(values.amount), line, who: personText(values.payee) });
  }
  if (!['treasury.book', 'treasury.book_dated'].includes(name)) return t(`accounting.${tense}.voucher`);
  const sides = { debit: account(values.debit), credit: account(values.credit) };
  const said = t(`accounting.${tense}.entry`, { sum: price(values.amount), ...sides });
  if (values.day) return `${said}${t('accounting.dated', { day: dateOfDay(values.day) })}`;
  return values.year ? `${said}${t('accounting.countsIn', { year: values.year })}` : said;
}

async function request(data, name, values, description) {
  const voucher = await recordVoucher(description);
  await loadPeople([values.payee, values.debit?.holder, values.credit?.holder]);
  const file = draft.voucher?.name;
  /** @type {import('../../calls.js').Call} */
  const filing = [name, { ...values, document: voucher.document }];
  const needs = await loadNeeds(filing);
  await act([filing, ...voucher.calls], {
    say: (call, options) => describeCall(data, call, options),
    more: () => [
      facts(description && [t('accounting.description'), description], file && [t('accounting.file'), file]),
      needs && [describeNeeds(needs), h('p.soft', t('accounting.needsApproval'))],
    ],
    done: clearDraft,
  });
}

function requestEntry(data, debit, credit, values) {
  const entry = { asset: me.asset, debit, credit, amount: values.amount };
  return data.lists.takesDates
    ? request(data, 'treasury.book_dated', { ...entry, day: dayOfIso(values.day) }, voucherText(values))
    : request(data, 'treasury.book', { ...entry, year: chosenYear(data) }, voucherText(values));
}

function expenseForm(data) {
  const lines = data.lists.lines.filter(({ left }) => BigInt(left) > 0n);
  const sources = [
    ...bankOptions(data.banks),
    ...lines.map(({ line, name, left }) => [`line ${line}`, t('accounting.lineLeft', { name, sum: amount(left) })]),
    [String(PAYABLES), t('accounting.unpaidBill')],
    ...data.lists.tills.map(tillOption),
  ];
  const source = selected('source', sources);
  const line = source.startsWith('line') && Number(source.split(' ')[1]);
  const accounts = generalOptions(data).filter(([choice]) => sideOf(choice).class === EXPENSES);
  function submit(values) {
    if (!line) return requestEntry(data, sideOf(selected('account', accounts)), sideOf(source), values);
    const payee = readPayee();
    return payee && request(data, 'treasury.request', { line, payee, amount: values.amount }, values.description);
  }
  const [description, ...file] = voucherFields(t('accounting.invoice'));
  const items = [
    description,
    amountField(),
    selectField('source', t('accounting.paidFrom'), sources),
    ...(line
      ? [payeePicker(t('accounting.payee'))]
      : [selectField('account', t('accounting.expenseAccount'), accounts), dateField(data), ...payeeFields()]),
    ...file,
  ];
  return panel(t('accounting.newExpense'), null, form(items, t('accounting.requestPayment'), submit));
}

function sideOptions({ lists, banks, chart }, isDebit) {
  const general = generalOptions({ lists, chart });
  const held = (code, holder) => [
    `${code} ${holder}`,
    plainAccount({ code, holder, name: t(`accounting.class.${code}`) }),
  ];
  const own = isDebit ? [] : [[String(CURRENT), `${CURRENT} ${t('accounting.memberAccount')}`]];
  const tills = isDebit
    ? []
    : lists.tills.filter(({ owed }) => owed !== '0').map(({ teller }) => held(SHORTAGE, teller));
  const cash = isDebit ? [] : lists.tills.map(({ teller }) => held(TILL, teller));
  const all = [...banks.map(({ custodian }) => held(BANK, custodian)), ...cash, ...tills, ...own, ...general];
  return all.sort(([a], [b]) => a.localeCompare(b));
}

function journalForm(data) {
  const [debits, credits] = [sideOptions(data, true), sideOptions(data, false)];
  draft.debit ??= EXPENSES;
  draft.credit ??= PAYABLES;
  const isToMember = selected('credit', credits) === String(CURRENT);
  function submit(values) {
    const payee = isToMember && readPayee();
    const [debit, credit] = [sideOf(selected('debit', debits)), sideOf(selected('credit', credits), payee)];
    return (payee || !isToMember) && requestEntry(data, debit, credit, values);
  }
  const [description, ...file] = voucherFields(t('accounting.voucher'));
  const items = [
    description,
    amountField(),
    selectField('debit', t('accounting.debit'), debits),
    selectField('credit', t('accounting.credit'), credits),
    isToMember && payeePicker(t('accounting.member')),
    dateField(data),
    ...(isToMember ? [] : payeeFields()),
    ...file,
  ];
  return panel(t('accounting.newEntry'), null, form(items, t('accounting.requestEntry'), submit));
}

/** Fill in the journal form from `#accounting/journal/DEBIT/CREDIT`. @param {string[]} rest @param {any} data */
export function fillEntry([debit, credit], { banks, mayPost }) {
  const choice = (code) => (Number(code) === BANK && banks[0] ? `${BANK} ${banks[0].custodian}` : code);
  if (!mayPost || !credit) return;
  write('debit', choice(debit));
  write('credit', choice(credit));
}

export const expensesTab = (data) =>
  data.mayPost ? split(expenseList(data.lists), expenseForm(data)) : expenseList(data.lists);

export const journalTab = (data) =>
  data.mayPost ? split(journalList(data.lists), journalForm(data)) : journalList(data.lists);
