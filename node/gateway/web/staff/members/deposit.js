// A cash deposit, and its split between loans, savings, shares and the current account.
import { act, trial } from '../../act.js';
import { parseAddress } from '../../address.js';
import { readText } from '../../calls.js';
import { utf8 } from '../../codec.js';
import { attempt, clearDraft, draft, write } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { me, visit } from '../../me.js';
import { amount, parseAmount, price, symbol, total } from '../../money.js';
import { facts } from '../../parts.js';
import { accountName, receiptNumber } from '../../statement/document.js';
import { banner, keyHint } from '../parts.js';
import { SLIP_BYTES_MAX } from '../till/moves.js';
import { issueReceipt, listEvents } from '../till/receipts.js';
import { identity, subjectOf } from './profile.js';

/** In the order of the contract's targets, which it counts from 1. */
const TARGETS = ['loan', 'savings', 'shares', 'current', 'claim', 'charges'];

const least = (a, b) => (a < b ? a : b);
const typed = (name) => (draft[name] ?? '').trim();

function listTargets({ loans, accounts }) {
  const owed = loans.filter(({ payoff }) => BigInt(payoff) > 0n).sort((a, b) => b.daysLate - a.daysLate);
  return [
    ...owed.map((one) => ({ ...one, kind: 'loan', number: one.loan })),
    ...accounts.filter(({ kind, matures }) => kind !== 'current' && !matures),
  ].map((one) => ({ ...one, field: `part-${one.kind}-${one.number}` }));
}

function checkCash(cash, { headroom, dailyLimit, floatLimit }) {
  if (!cash) return t('badAmount', { sum: amount(2550) });
  const gaps = (left, limit) => ({ sum: amount(left), limit: amount(limit) });
  if (cash > BigInt(headroom.today)) return t('members.deposit.overDay', gaps(headroom.today, dailyLimit));
  return cash > BigInt(headroom.inTill) && t('members.deposit.overTill', gaps(headroom.inTill, floatLimit));
}

function checkSlip(isNeeded) {
  if (utf8(typed('slip')).length > SLIP_BYTES_MAX) return t('members.deposit.longSlip', { n: SLIP_BYTES_MAX });
  return isNeeded && !typed('slip') && t('needed');
}

/** What was typed, with the amounts that the ledger will give to due loans unless the teller has typed others. */
function readForm(file, { till, canSplit }) {
  const cash = parseAmount(typed('cash')) ?? 0n;
  const rows = (canSplit ? listTargets(file) : []).map((one) => {
    const value = typed(one.field) ? parseAmount(typed(one.field)) : 0n;
    return {
      ...one,
      isTyped: one.field in draft,
      value: value ?? 0n,
      wrong: value === null && t('members.deposit.badPart'),
    };
  });
  const claim = canSplit ? least(cash, BigInt(file.owed)) : 0n;
  let rest = cash - claim - total(rows.map((one) => one.value));
  for (const row of rows)
    if (row.kind === 'loan' && !row.isTyped && rest > 0n) rest -= row.value = least(rest, BigInt(row.due));
  const wrong = {
    cash: checkCash(cash, till),
    rest: cash > 0n && rest < 0n && t('members.deposit.overCash', { sum: amount(-rest) }),
    slip: checkSlip(!canSplit),
  };
  return {
    cash,
    rows,
    claim,
    rest,
    wrong,
    isRight: ![...Object.values(wrong), ...rows.map((one) => one.wrong)].some(Boolean),
  };
}

// Cash that no part names pays what is due, also on the day of a later second count. So loans are named only if
// the teller has changed one of them, and the rest is then named too.
function listParts({ rows, rest }) {
  const namesLoans = rows.some((one) => one.kind === 'loan' && one.isTyped);
  const named = rows.filter((one) => one.kind !== 'loan' || namesLoans);
  return [...named, { kind: 'current', number: 0, value: namesLoans ? rest : 0n }]
    .filter((one) => one.value > 0n)
    .map((one) => [TARGETS.indexOf(one.kind) + 1, one.number, one.value]);
}

/** Where the cash goes: as the ledger has just tried it, or for a pending deposit as its call names it. */
function describeSplit(receipt, { rows, claim }, { amount: cash, parts = [] }) {
  const find = (kind, number) =>
    rows.find((one) => one.kind === kind && one.number === Number(number)) ?? { kind, number };
  const tried = listEvents(receipt, 'allocated').map((one) => ({
    ...find(TARGETS[one.target - 1], one.number),
    value: one.amount,
  }));
  const named = parts.map(([target, number, value]) => ({ ...find(TARGETS[target - 1], number), value }));
  const due = rows.some((one) => one.kind === 'loan' && one.isTyped) ? [] : rows.filter((one) => one.kind === 'loan');
  const placed = [{ kind: 'claim', value: claim }, ...due, ...named];
  const planned = [...placed, { kind: 'current', value: BigInt(cash) - total(placed.map((one) => one.value)) }];
  const isPending = listEvents(receipt, 'cashWaits').length > 0;
  const moves = tried.length ? tried : isPending ? planned : [{ kind: 'current', value: cash }];
  return facts(...moves.filter((one) => BigInt(one.value) > 0n).map((one) => [accountName(one), amount(one.value)]));
}

async function review(file, { canSplit }, read) {
  const slip = typed('slip').normalize('NFC');
  const terms = { member: parseAddress(file.address), asset: me.asset, amount: read.cash };
  const calls = [
    canSplit
      ? ['teller.deposit', { ...terms, slip: utf8(slip), parts: listParts(read) }]
      : ['assets.cash_in', { ...terms, ref: utf8(slip) }],
  ];
  const { receipt } = await trial(calls);
  const has = (event) => listEvents(receipt, event).length > 0;
  const say = ({ values }, { isDone }) => {
    const signedSlip = readText(values.slip ?? values.ref);
    const gaps = { sum: price(values.amount, values.asset), who: subjectOf(file, values), slip: signedSlip };
    return t(`members.deposit.${isDone ? 'done' : signedSlip ? 'withSlip' : 'effect'}`, gaps);
  };
  const finish = (posted) =>
    issueReceipt({
      member: file.member,
      teller: me.address,
      receipt: Number(listEvents(posted, 'receiptIssued')[0].receipt),
    });
  await act(calls, {
    say,
    more: ([{ values }]) => [
      identity(file),
      describeSplit(receipt, read, values),
      has('cashWaits') && banner('warn', t('till.state.pending'), t('secondCashier')),
      has('slipUsedElsewhere') &&
        banner('warn', t('members.deposit.slipUsed', { slip }), t('members.deposit.slipNote')),
    ],
    label: t('members.deposit.post'),
    done: clearDraft,
    finish: has('receiptIssued') && finish,
  });
}

const mistake = (name, text) => text && h('span.wrong', { id: `wrong-${name}`, role: 'alert' }, text);

const entry = (name, wrong, props) =>
  h('input', {
    id: `field-${name}`,
    autocomplete: 'off',
    value: draft[name] ?? '',
    'aria-invalid': wrong && 'true',
    'aria-describedby': wrong && `wrong-${name}`,
    oninput: ({ target }) => write(name, target.value),
    ...props,
  });

function loanNote({ kind, value, due, payoff, daysLate }) {
  if (kind !== 'loan') return null;
  if (value >= BigInt(payoff)) return h('small.good', t('members.deposit.paysOff'));
  if (!BigInt(due)) return null;
  if (value >= BigInt(due)) return h('small.bad', t(daysLate ? 'members.deposit.clears' : 'members.deposit.paysDue'));
  return h('small.bad', t('members.deposit.stillDue', { sum: amount(BigInt(due) - value) }));
}

function splitTable({ rows, claim, rest }, wrong) {
  const fixed = (label, value) =>
    h('tr', h('th.soft', { scope: 'row' }, label), h('td.num.fixed', h('b', amount(value))));
  const line = (row) => {
    const value = row.isTyped ? draft[row.field] : row.value ? amount(row.value) : '';
    const isWrong = draft.isChecked && (row.wrong || (row.isTyped && row.value > 0n && wrong.rest));
    const described = isWrong && `wrong-${row.wrong ? row.field : 'rest'}`;
    return h(
      'tr',
      h(
        'th',
        { scope: 'row' },
        h('label', { for: `field-${row.field}` }, accountName(row)),
        mistake(row.field, draft.isChecked && row.wrong) || loanNote(row),
      ),
      h('td.num', entry(row.field, isWrong, { value, inputmode: 'decimal', 'aria-describedby': described })),
    );
  };
  return [
    h(
      'table.parts',
      h(
        'thead',
        h('tr', h('th', { scope: 'col' }, t('members.deposit.into')), h('th.num', { scope: 'col' }, t('amount'))),
      ),
      h(
        'tbody',
        claim > 0n && fixed(t('statement.claim'), claim),
        rows.map(line),
        fixed(t('members.deposit.rest'), rest),
      ),
    ),
    mistake('rest', wrong.rest),
  ];
}

// The amount has the focus when a file opens. While it is empty, the key `/` still leads to the search.
function onCashKey(event) {
  if (event.key !== '/' || event.target.value) return;
  event.preventDefault();
  document.getElementById('member-search').focus();
}

/**
 * @param {any} file the answer of staff_getMember
 * @param {any} counter the answer of staff_getCounter, with a till
 */
export function depositForm(file, counter) {
  const { till, canSplit } = counter;
  const read = readForm(file, counter);
  const wrong = draft.isChecked ? read.wrong : { cash: read.cash > 0n && read.wrong.cash, rest: read.wrong.rest };
  const onsubmit = (event) => {
    event.preventDefault();
    write('isChecked', true);
    if (read.isRight) attempt(() => review(file, counter, read));
    else document.querySelector('.deposit [aria-invalid]')?.focus();
  };
  const field = (name, label, props) =>
    h('label.field', h('span', label), entry(name, wrong[name], props), mistake(name, wrong[name]));
  const isLarge = read.cash > BigInt(till.fourEyesLimit) && !wrong.cash;
  const next = receiptNumber({ teller: me.address, receipt: till.receipts + 1 });
  return h(
    'form.deposit',
    { onsubmit },
    field('cash', t('members.deposit.cash', { symbol: symbol() }), {
      class: 'amount',
      inputmode: 'decimal',
      onkeydown: onCashKey,
    }),
    canSplit && splitTable(read, wrong),
    isLarge &&
      banner('warn', t('members.deposit.above', { sum: amount(till.fourEyesLimit) }), t('members.deposit.aboveNote')),
    h('div.slip', field('slip', t(canSplit ? 'members.deposit.slipIfAny' : 'till.receipt.slip'))),
    h(
      'div.foot',
      h('button.main', { disabled: visit.isAway || visit.isHalted }, t('members.deposit.review'), keyHint('Enter')),
      canSplit && h('p.soft.small.centred', t('members.deposit.prints', { number: next })),
    ),
  );
}
