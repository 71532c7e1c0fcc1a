// Receipts of the counter: what a transaction is called, and its printout on a roll of 80 mm or on A5.
import { parseAddress } from '../../address.js';
import { button, closeSheet, draft, write } from '../../controls.js';
import { h } from '../../dom.js';
import { date, dateOfDay, spellAmount, t } from '../../i18n.js';
import { me } from '../../me.js';
import { amount, currency, price } from '../../money.js';
import { capitalised, facts } from '../../parts.js';
import { Refused, call } from '../../rpc.js';
import { accountName, receiptNumber, tillCode } from '../../statement/document.js';
import { badge, banner } from '../parts.js';
import { findPerson, loadPeople, personName, personText } from '../people.js';
import { printDocument, receiptPaper } from '../print.js';

/**
 * @typedef {{member: number, teller: string, receipt: number} | {member: number, height: number, index: number}} Place
 *   a deposit by its till and number, or another transaction by its place in the ledger
 */

/** The fields of a transaction's events of one name. @param {any} receipt @param {string} name */
export const listEvents = (receipt, name) =>
  receipt.events.filter(({ event }) => event === name).map(({ fields }) => fields);

/**
 * The teller's call that gives a withdrawal or transfer the till's next number, where the co-op has adopted that.
 * @param {any} counter the answer of staff_getCounter
 * @param {string} member an address
 */
export const numberingCalls = (counter, member) =>
  counter?.till && counter.numbersDebits
    ? [['teller.issue_receipt', { teller: parseAddress(me.address), member: parseAddress(member), asset: me.asset }]]
    : [];

/** The number on a receipt. @param {{deposit?: any, debit?: any, reference?: string}} entry */
export const numberOf = ({ deposit, debit, reference }) =>
  deposit || debit ? receiptNumber(deposit ?? debit) : (reference ?? '');

/** What the balance of an account or a loan is called. @param {any} one */
export const balanceName = (one) =>
  one.kind === 'loan' ? t('till.receipt.payoff', { loan: accountName(one) }) : accountName(one);

/** A badge for a deposit that is not simply credited. @param {{state: string} | null} deposit */
export const stateBadge = (deposit) =>
  deposit && deposit.state !== 'credited' && badge(t(`till.state.${deposit.state}`), 'warn');

const nameParts = (parts, sign) =>
  parts
    .filter((one) => BigInt(one.amount) * sign > 0n)
    .map(accountName)
    .join(t('staff.comma'));

/** One line of a member's transactions in words. @param {any} line */
export function describeLine({ kind, parts, label, memo, member, amount: change, deposit, debit }) {
  const gaps = { to: nameParts(parts, 1n), from: nameParts(parts, -1n) };
  const issued = deposit ?? debit;
  if (kind === 'reversal' && issued?.reason)
    return t('till.line.reversalOf', { number: receiptNumber(issued), reason: issued.reason });
  if (kind !== 'other') return t(`till.line.${kind}`, gaps);
  const payment =
    member && t(BigInt(change) > 0n ? 'till.line.paidBy' : 'till.line.paidTo', { who: personText(member) });
  const account = ['savings', 'shares'].includes(parts[0].kind) && accountName(parts[0]);
  return [payment || capitalised(label), account, memo].filter(Boolean).join(' · ');
}

function kindOf({ deposit, lines }) {
  if (deposit) return 'deposit';
  return ['withdrawal', 'reversal'].includes(lines[0].kind) ? lines[0].kind : 'transfer';
}

function listDetails({ deposit, lines }) {
  const size = (value) => amount(value).replace('−', '');
  const ofPart = (part) => [
    t(BigInt(part.amount) > 0n ? 'till.receipt.to' : 'till.receipt.from', { account: accountName(part) }),
    size(part.amount),
  ];
  // Charges that a deposit pays come out of the part that it left in the current account.
  const ofLine = (line) =>
    line.kind === 'other'
      ? [[describeLine(line), deposit ? amount(line.amount) : size(line.amount)]]
      : line.parts.map(ofPart);
  return lines.flatMap(ofLine);
}

function receiptBody(receipt) {
  const { member, teller, time, deposit, lines, balances } = receipt;
  const kind = kindOf(receipt);
  const number = numberOf(deposit ? receipt : lines[0]);
  const { name } = findPerson(member);
  const inWords = spellAmount(receipt.amount, currency());
  const balance = (one) => [balanceName(one), amount(one.amount)];
  const issued = deposit ?? lines[0].debit;
  const isPending = deposit?.state === 'pending' || deposit?.state === 'refunded';
  return h(
    'div.receipt',
    facts(
      number && [t('till.receipt.number'), number],
      issued?.slip && [t('till.receipt.slip'), issued.slip],
      issued?.valueDay && [t('statement.date'), dateOfDay(issued.valueDay)],
      [t(issued?.valueDay ? 'till.receipt.entered' : 'statement.date'), date(time, 'hour')],
      name && [t('till.receipt.name'), name],
      [t('till.receipt.member'), member],
    ),
    h(
      'p.total',
      h('span', t(isPending ? 'till.receipt.received' : `till.done.${kind}`)),
      h('b', price(receipt.amount)),
    ),
    inWords && h('p', inWords),
    issued && issued.state !== 'credited' && h('p', t(`till.receipt.${issued.state}`, issued)),
    lines.length > 0 && facts(...listDetails(receipt)),
    balances.length > 0 && [h('h2', t('till.receipt.balances')), facts(...balances.map(balance))],
    teller && facts([t('till.teller'), personName(teller)], [t('till.till'), tillCode(teller)]),
    kind !== 'deposit' && h('p.signature', t('till.receipt.signature')),
    h('p.thanks', t('till.receipt.keep')),
  );
}

/** @param {Place} place */
export async function fetchReceipt(place) {
  const method = 'receipt' in place ? 'staff_getDepositReceipt' : 'staff_getReceiptAt';
  const receipt = await call(method, { ...place, asset: me.asset });
  await loadPeople([receipt.member, receipt.teller, ...receipt.lines.map((one) => one.member)]);
  return receipt;
}

export function printReceipt(receipt, isCopy) {
  const state = (receipt.deposit ?? receipt.lines[0].debit)?.state ?? 'credited';
  const stamps = [isCopy && t('till.copy'), state !== 'credited' && t(`till.state.${state}`)].filter(Boolean);
  const title = t(`till.title.${kindOf(receipt)}`);
  printDocument({ title, stamp: stamps.join(' · ') || null, paper: receiptPaper() }, receiptBody(receipt));
}

/**
 * End a transaction at the counter: print its receipt, say so on the screen, and be ready for the next member.
 * @param {Place} place
 */
export async function issueReceipt(place) {
  // The money has moved, so a receipt that cannot be fetched must not look like a refusal.
  const receipt = await fetchReceipt(place).catch((problem) =>
    problem instanceof Refused ? null : Promise.reject(problem),
  );
  closeSheet();
  write('posted', { receipt });
  document.getElementById('member-search')?.focus();
  if (receipt) printReceipt(receipt, false);
}

/** What has just been posted on this screen. */
export function postedBanner() {
  if (!draft.posted) return null;
  const { receipt } = draft.posted;
  if (!receipt) return banner('warn', t('till.posted'), t('till.notPrinted'));
  const number = numberOf(receipt.deposit ? receipt : receipt.lines[0]);
  const note = number && t('till.receiptNumber', { number });
  const sum = price(receipt.amount);
  if (receipt.deposit?.state === 'pending')
    return banner('warn', t('till.pendingSum', { sum }), t('secondCashier'), ' ', note);
  return banner('good', t('till.doneSum', { done: t(`till.done.${kindOf(receipt)}`), sum }), note);
}

/**
 * The button that prints a receipt again, marked as a copy.
 * @param {number} member
 * @param {{deposit?: any, height: number, index: number}} entry
 * @param {boolean} isDeposit
 */
export function reprintButton(member, { deposit, height, index }, isDeposit) {
  const place = isDeposit ? { member, teller: deposit.teller, receipt: deposit.receipt } : { member, height, index };
  return button(t('till.reprint'), async () => printReceipt(await fetchReceipt(place), true), 'link');
}
