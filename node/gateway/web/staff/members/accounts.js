// The cards of a member's file: accounts and loans, guarantees, and recent transactions.
import { h } from '../../dom.js';
import { DAY, date, dateOfDay, percent, t, today } from '../../i18n.js';
import { me } from '../../me.js';
import { amount, symbol } from '../../money.js';
import { accountName } from '../../statement/document.js';
import { badge, panel } from '../parts.js';
import { person } from '../people.js';
import { mayOpen } from '../screens.js';
import { describeLine, numberOf, reprintButton, stateBadge } from '../till/receipts.js';
import { reverseButton } from '../till/reversal.js';
import { holds } from '../user.js';
import { personOf } from './profile.js';

const dotted = (...parts) => parts.filter(Boolean).flatMap((part, at) => (at ? [' · ', part] : [part]));

/** A table whose headings are [text, class]; one without a class is read only by screen readers. */
function table(label, headings, lines) {
  const heading = ([text, kind]) =>
    h(`th.${kind ?? 'text-cell'}`, { scope: 'col' }, kind ? text : h('span.unseen', text));
  return h('table', { 'aria-label': label }, h('thead', h('tr', headings.map(heading))), h('tbody', lines));
}

function describeAccount(one, { guarantees, member, requests }) {
  if (one.kind === 'current') return t('members.forPayments');
  if (one.kind === 'shares') return t('members.sharesOf', { n: one.shares, sum: amount(one.par) });
  const rate = [...new Set([one.rates[0], one.rates.at(-1)])].map(percent).join(' – ');
  const isGuarantor = guarantees.some(({ guarantor, held }) => guarantor === member && held === one.locked);
  const isReversing = requests.some(({ kind }) => kind === 'reversal');
  const held = isGuarantor ? 'members.heldAsGuarantee' : isReversing ? 'till.held' : 'members.held';
  return dotted(
    t('aYear', { rate }),
    one.matures > 0 && t('members.matures', { day: dateOfDay(one.matures) }),
    one.isKeptUntilExit ? t('members.untilExit') : one.noticeDays > 0 && t('members.notice', { n: one.noticeDays }),
    BigInt(one.locked) > 0n && t(held, { sum: amount(one.locked) }),
    BigInt(one.underLien) > 0n && t('members.underLien', { sum: amount(one.underLien) }),
  );
}

function describeLoan({ status, principal, due, payoff, daysLate }) {
  if (status === 'applied' || status === 'approved') return t(`members.loan.${status}`, { sum: amount(principal) });
  return dotted(
    status === 'charged_off' && h('span.bad', t('members.loan.writtenOff')),
    daysLate > 0
      ? h('span.bad', t('members.loan.overdue', { sum: amount(due), n: daysLate }))
      : status === 'active' && (BigInt(due) ? t('members.loan.due', { sum: amount(due) }) : t('members.loan.current')),
    t('members.loan.payoff', { sum: amount(payoff) }),
  );
}

/** @param {any} file the answer of staff_getMember */
export function accountsPanel(file) {
  const line = (name, details, balance, available) =>
    h(
      'tr',
      h('th', { scope: 'row' }, h('b', name)),
      h('td.soft', details),
      h('td.num', balance !== null && h('b', amount(balance))),
      h('td.num', available !== undefined && amount(available)),
    );
  const classes = file.accounts.filter(({ kind }) => kind === 'shares');
  const accountLine = (one) =>
    one.kind === 'shares'
      ? (one === classes[0] || BigInt(one.balance) > 0n) &&
        line(classes.length > 1 ? one.name : accountName(one), describeAccount(one, file), one.balance)
      : line(accountName(one), describeAccount(one, file), one.balance, one.available);
  const loanLine = (one) => {
    const name = accountName({ kind: 'loan', number: one.loan, name: one.name });
    const link = mayOpen('loans') ? h('a', { href: `#loans/${one.loan}` }, name) : name;
    return line(link, describeLoan(one), one.startDay ? -BigInt(one.principalOut) : null);
  };
  const debt = (kind, owed) => BigInt(owed) > 0n && line(accountName({ kind }), t('members.takenFirst'), -BigInt(owed));
  const headings = [
    [t('statement.account'), 'text-cell'],
    [t('members.details'), 'text-cell'],
    [t('statement.balance'), 'num'],
    [t('members.available'), 'num'],
  ];
  const lines = [
    file.accounts.map(accountLine),
    file.loans.map(loanLine),
    debt('claim', file.owed),
    debt('charges', file.owedCharges),
  ];
  const title = t('members.accounts');
  return panel(title, t('statement.currency', { symbol: symbol() }), table(title, headings, lines));
}

/** @param {any} file */
export function guaranteesPanel({ guarantees, member }) {
  if (!guarantees.length) return null;
  const line = (one) => {
    const isGiven = one.guarantor === member;
    return h(
      'tr',
      h('td', accountName({ kind: 'loan', number: one.loan })),
      h(
        'td',
        h('span.soft', t(isGiven ? 'members.guarantees' : 'members.guaranteedBy'), ' '),
        person(isGiven ? one.borrower : one.guarantor, { isLink: true }),
        !one.isActive && [' ', badge(t('members.offered'), 'plain')],
      ),
      h('td.num', amount(one.amount)),
      h('td.num', amount(one.held)),
    );
  };
  const headings = [
    [t('members.loan'), 'text-cell'],
    [t('loans.member'), 'text-cell'],
    [t('members.promised'), 'num'],
    [t('members.heldNow'), 'num'],
  ];
  return panel(t('members.guaranteesTitle'), null, table(t('members.guaranteesTitle'), headings, guarantees.map(line)));
}

function describeTime(time) {
  const day = Math.floor((time + me.coop.utcOffset) / DAY);
  if (day === today()) return t('members.todayAt', { clock: date(time, 'clock') });
  return date(time, today() - day < 300 ? 'short' : 'day');
}

function transactionLine(line, file) {
  const { kind, deposit } = line;
  const isDeposit = kind === 'deposit' && Boolean(deposit);
  const hasReceipt =
    isDeposit || kind === 'withdrawal' || kind === 'transfer' || (line.member && BigInt(line.amount) < 0n);
  const issued = hasReceipt && (deposit ?? line.debit);
  const state = stateBadge(issued);
  const sign = kind !== 'transfer' && BigInt(line.amount) > 0n ? '+' : '';
  return h(
    'tr',
    h('td.day-cell', describeTime(line.time)),
    h('td', h(state ? 'span.struck' : 'span', describeLine(line)), ' ', state),
    h('td.day-cell', numberOf(line)),
    h('td.num', sign + amount(line.amount)),
    h(
      'td.actions-cell',
      hasReceipt && holds('cashier', 'desk') && reprintButton(file.member, line, isDeposit),
      reverseButton(issued, personOf(file)),
    ),
  );
}

/** @param {any} file */
export function transactionsPanel(file) {
  const headings = [
    [t('statement.date'), 'text-cell'],
    [t('statement.description'), 'text-cell'],
    [t('statement.reference'), 'text-cell'],
    [t('amount'), 'num'],
    [t('till.actions')],
  ];
  const title = t('members.recent');
  const lines = file.transactions.map((line) => transactionLine(line, file));
  return panel(
    title,
    h('a', { href: `#members/${file.member}/statement` }, t('members.allTransactions')),
    lines.length ? table(title, headings, lines) : h('p.empty', t('members.noTransactions')),
  );
}
