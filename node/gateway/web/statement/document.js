// A member's statement for a period, as the members' page and the back office show and print it.
import { draft, form, refusal } from '../controls.js';
import { go, h } from '../dom.js';
import { DAY, addTexts, date, dateOfDay, t, today } from '../i18n.js';
import { me } from '../me.js';
import { amount, symbol, total } from '../money.js';
import { capitalised } from '../parts.js';
import { Refused, call } from '../rpc.js';
// @ts-ignore: page_script.py resolves the pattern
import * as TABLES from './locales/*.js';

addTexts(TABLES);

const RECEIPT_DIGITS = 6;
const USUAL_MONTHS = 3;

/** @param {number} day counted from 1970 @returns {string} such as 2026-07-31 */
export const isoDay = (day) => new Date(day * DAY * 1000).toISOString().slice(0, 10);

/** The code of a till, which begins the numbers of its receipts. @param {string} teller */
export const tillCode = (teller) => teller.slice(-4).toUpperCase();

/** @param {{teller: string, receipt: number}} receipt */
export const receiptNumber = ({ teller, receipt }) =>
  `${tillCode(teller)}-${String(receipt).padStart(RECEIPT_DIGITS, '0')}`;

/**
 * What an account or a loan of a member is called.
 * @param {{kind: string, number?: number, name?: string}} account
 */
export const accountName = ({ kind, number, name }) =>
  kind === 'loan' && name ? `${name} ${number}` : (kind === 'savings' && name) || t(`statement.${kind}`, { number });

/** @returns {[string, string, string][]} the label, first and last day of the usual periods */
function listPeriods() {
  const now = isoDay(today());
  const [year, month] = now.split('-').map(Number);
  const first = (inYear, inMonth) => isoDay(Date.UTC(inYear, inMonth - 1) / 1000 / DAY);
  return [
    [t('statement.thisMonth'), first(year, month), now],
    [t('statement.lastMonths', { n: USUAL_MONTHS }), first(year, month + 1 - USUAL_MONTHS), now],
    [t('statement.thisYear'), first(year, 1), now],
    [t('statement.lastYear'), first(year - 1, 1), `${year - 1}-12-31`],
  ];
}

/**
 * Fetch a statement, by default of the last three months. A period that is refused leaves the form in place.
 * @param {number} member
 * @param {string[]} period the first and last day, from the route
 */
export async function loadStatement(member, period) {
  const [fromDay, toDay] = period.length === 2 ? period : listPeriods()[1].slice(1);
  Object.assign(draft, { fromDay, toDay, ...draft });
  try {
    return { fromDay, toDay, statement: await call('member_getPeriod', { member, asset: me.asset, fromDay, toDay }) };
  } catch (problem) {
    if (!['rpc.too_large', 'rpc.bad_params', 'chain.pruned'].includes(problem.slug)) throw problem;
    const isLong = problem.slug === 'rpc.too_large';
    return { fromDay, toDay, lines: (isLong ? new Refused('statement.long') : problem).lines };
  }
}

/**
 * The choice of the period, which leads to `route/FIRST/LAST`.
 * @param {string} route
 * @param {any} loaded what `loadStatement` has returned
 */
export function periodForm(route, { fromDay, toDay, lines }) {
  const read = (typed) => (/^\d{4}-\d\d-\d\d$/.test(typed) && typed >= isoDay(0) ? typed : null);
  const fields = [
    {
      name: 'fromDay',
      label: t('statement.from'),
      type: 'date',
      read: (typed) => (typed <= isoDay(today()) ? read(typed) : null),
      wrong: t('statement.badFirst'),
    },
    {
      name: 'toDay',
      label: t('statement.to'),
      type: 'date',
      read: (typed) => (typed >= draft.fromDay ? read(typed) : null),
      wrong: t('statement.badLast'),
    },
  ];
  const usual = ([label, first, last]) =>
    h(
      'a',
      { href: `#${route}/${first}/${last}`, 'aria-current': first === fromDay && last === toDay && 'true' },
      label,
    );
  return h(
    'section.card.period',
    h('div.tabs', listPeriods().map(usual)),
    form(fields, t('statement.show'), (chosen) => go(`${route}/${chosen.fromDay}/${chosen.toDay}`), 'second'),
    lines && refusal({ lines }),
  );
}

const cell = (value) => h('td.num', value === null ? '' : amount(value));

function table(title, headings, numbersFrom, lines, foot) {
  const heading = (key, at) => h(at < numbersFrom ? 'th' : 'th.num', { scope: 'col' }, t(`statement.${key}`));
  return h(
    'div.wide',
    { tabindex: 0, role: 'group', 'aria-label': title },
    h('table', h('thead', h('tr', headings.map(heading))), h('tbody', lines), foot && h('tfoot', foot)),
  );
}

const moneyIn = (rows) => total(rows.map((one) => one.amount).filter((one) => BigInt(one) > 0n));
const moneyOut = (rows) => moneyIn(rows) - total(rows.map((one) => one.amount));

function describe({ label, memo, member, amount: change }) {
  const other = member && t(BigInt(change) > 0n ? 'statement.paidBy' : 'statement.paidTo', { n: member });
  return [other || capitalised(label), memo].filter(Boolean).join(' · ');
}

function accountSection(account, { firstDay, lastDay }) {
  const { opening, closing, rows } = account;
  const line = (row) => {
    const change = BigInt(row.amount);
    return h(
      'tr',
      h('td.day', date(row.time)),
      h('td.day', dateOfDay(row.valueDay, 'short')),
      h('td', describe(row)),
      h('td.day', row.receipt ? receiptNumber(row.receipt) : row.reference),
      [change < 0n ? -change : null, change < 0n ? null : change, row.balance].map(cell),
    );
  };
  const edge = (day, key, ...amounts) =>
    h('tr', h('td.day', { colspan: 2 }, dateOfDay(day)), h('td', { colspan: 2 }, t(key)), amounts.map(cell));
  const title = account.kind === 'savings' ? t('statement.numbered', account) : accountName(account);
  return h(
    'section',
    h('h2', title),
    table(
      title,
      ['date', 'valueDate', 'description', 'reference', 'out', 'in', 'balance'],
      4,
      [edge(firstDay, 'statement.opening', null, null, opening), rows.map(line)],
      edge(lastDay, 'statement.closing', moneyOut(rows), moneyIn(rows), closing),
    ),
  );
}

function loanTable(title, { loan, entries, opening, closing }, { firstDay, lastDay }) {
  const line = ({ day, kind, amount: paid, isReversed, split, balance }) => {
    const text = t(`statement.entry.${kind}`);
    const parts = ['penalty', 'interest', 'principal'].map((key) => (split && BigInt(split[key])) || null);
    return h(
      'tr',
      h('td.day', dateOfDay(day)),
      h('td', isReversed ? t('statement.reversed', { text }) : text),
      [paid, ...parts, balance].map(cell),
    );
  };
  const edge = (day, key, balance) =>
    h('tr', h('td.day', dateOfDay(day)), h('td', { colspan: 5 }, t(`statement.${key}`)), cell(balance));
  const first =
    loan.startDay >= firstDay ? edge(loan.startDay, 'paidOut', opening) : edge(firstDay, 'opening', opening);
  const isWrittenOff = ['charged_off', 'recovered'].includes(loan.status);
  return table(
    title,
    ['valueDate', 'description', 'amount', 'penalty', 'interest', 'principal', 'balance'],
    2,
    [first, entries.map(line)],
    edge(lastDay, isWrittenOff ? 'beforeWriteOff' : 'closing', closing),
  );
}

function loanSection(period, statement) {
  const [{ loan }, { time }] = [period, statement];
  const title = accountName({ kind: 'loan', number: loan.loan, name: loan.name });
  if (period.isCancelled) return h('section', h('h2', title), h('p', t('statement.cancelled')));
  const gaps = { day: date(time), principal: amount(loan.principalOut), payoff: amount(loan.payoff) };
  return h(
    'section',
    h('h2', title),
    h(
      'p',
      t(BigInt(loan.payoff) ? 'statement.owed' : 'statement.repaid', gaps),
      loan.daysLate > 0 && [' ', h('b', t('statement.overdue', { sum: amount(loan.due), n: loan.daysLate }))],
    ),
    loanTable(title, period, statement),
  );
}

/** @param {{firstDay: number, lastDay: number}} statement */
export const describePeriod = ({ firstDay, lastDay }) =>
  t('statement.period', { first: dateOfDay(firstDay), last: dateOfDay(lastDay) });

/**
 * The statement below its title: whose it is, a summary, each account with its postings, and the loans.
 * @param {any} statement the answer of member_getPeriod
 */
export function statementBody(statement) {
  const { member, name, accounts, loans } = statement;
  const summary = (one) =>
    h(
      'tr',
      h('th', { scope: 'row' }, accountName(one)),
      [one.opening, moneyOut(one.rows), moneyIn(one.rows), one.closing].map(cell),
    );
  return h(
    'div.statement',
    h(
      'div.holder',
      h('p', name && h('b', name), t('memberNumber', { n: member })),
      h('p', h('b', describePeriod(statement)), t('statement.currency', { symbol: symbol() })),
    ),
    table(t('statement.summary'), ['account', 'opening', 'out', 'in', 'closing'], 1, accounts.map(summary)),
    accounts.map((one) => accountSection(one, statement)),
    loans.map((one) => loanSection(one, statement)),
    h('p.hint', t('statement.check')),
  );
}
