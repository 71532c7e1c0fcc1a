// A cash deposit, and its split between loans, savings, shares and the current account.
import { act, trial } from '../../act.js';
import { parseAddress } from '../../address.js';
import { readText } from '../../calls.js';
import { utf8 } from '../../codec.js';
import { attempt, clearDraft, draft, write } from '../../controls.js';
import { h } from '../../dom.js';
import { dateOfDay, t } from '../../i18n.js';
import { me, visit } from '../../me.js';
import { amount, parseAmount, price, symbol, total } from '../../money.js';
import { facts } from '../../parts.js';
import { runLater } from '../../pending.js';
import { call } from '../../rpc.js';
import { accountName, isoDay, receiptNumber } from '../../statement/document.js';
import { banner, keyHint } from '../parts.js';
import { SLIP_BYTES_MAX } from '../till/moves.js';
import { issueReceipt, listEvents } from '../till/receipts.js';
import { paperSwitch, slipDayField } from './paper.js';
import { identity, subjectOf } from './profile.js';

/** In the order of the contract's targets, which it counts from 1. */
const TARGETS = ['loan', 'savings', 'shares', 'current', 'claim', 'charges'];
const PREVIEW_DELAY_MS = 150;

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

/** What was typed. Where the cash goes is the ledger's decision, which `fetchPreview` asks for. */
function readForm(file, counter) {
  const cash = parseAmount(typed('cash')) ?? 0n;
  const rows = (counter.canSplit ? listTargets(file) : []).map((one) => {
    const value = typed(one.field) ? parseAmount(typed(one.field)) : 0n;
    return {
      ...one,
      isTyped: one.field in draft,
      value: value ?? 0n,
      wrong: value === null && t('members.deposit.badPart'),
    };
  });
  const rest = cash - total(rows.map((one) => one.value));
  const dayField = slipDayField(counter);
  const day = draft.isPaper ? dayField.read(typed('slipDay')) : null;
  const wrong = {
    cash: checkCash(cash, counter.till),
    rest: cash > 0n && rest < 0n && t('members.deposit.overCash', { sum: amount(-rest) }),
    slip: checkSlip(!counter.canSplit || draft.isPaper),
    slipDay: draft.isPaper && !day && dayField.wrong,
  };
  const isRight = ![...Object.values(wrong), ...rows.map((one) => one.wrong)].some(Boolean);
  return { cash, rows, rest, day, wrong, isRight };
}

// Cash that no part names pays what is due, also on the day of a later second count. Once the teller has changed a
// loan's amount, the rest is named too.
function listParts({ rows, rest }) {
  const namesLoans = rows.some((one) => one.kind === 'loan' && one.isTyped);
  return [...rows, { kind: 'current', number: 0, value: namesLoans ? rest : 0n }]
    .filter((one) => one.value > 0n)
    .map((one) => ({ target: one.kind, number: one.number, amount: String(one.value) }));
}

const makeQuestion = ({ member }, read) => ({
  officer: me.address,
  member,
  asset: me.asset,
  amount: String(read.cash),
  parts: listParts(read),
  day: read.day && isoDay(read.day),
});

const fetchPreview = (file, read) => call('staff_previewDeposit', makeQuestion(file, read));

/** The moves of the newest preview. Another is fetched soon after the form or the member's debts have changed. */
function followPreview(file, read) {
  if (read.wrong.cash || read.wrong.rest) return [];
  const asked = JSON.stringify([makeQuestion(file, read), file.loans, file.owed]);
  if (draft.asked !== asked) {
    draft.asked = asked;
    const show = (moves) => draft.asked === asked && write('moves', moves);
    const renew = async () => show((await fetchPreview(file, read).catch(() => null))?.moves);
    runLater('deposit', renew, PREVIEW_DELAY_MS);
  }
  return draft.moves ?? [];
}

function describePreview({ moves, repeats }, { rows }) {
  const name = ({ target: kind, number }) =>
    accountName(rows.find((one) => one.kind === kind && one.number === number) ?? { kind, number });
  const numbers = repeats.map(receiptNumber).join(t('staff.comma'));
  return [
    moves.length > 0 && facts(...moves.map((one) => [name(one), amount(one.amount)])),
    numbers && banner('warn', t('members.deposit.repeated', { numbers }), t('members.deposit.slipNote')),
  ];
}

function makeCall(file, { canSplit }, read, slip) {
  const terms = { member: parseAddress(file.address), asset: me.asset, amount: read.cash };
  if (!canSplit) return ['assets.cash_in', { ...terms, ref: slip }];
  const parts = listParts(read).map((one) => [TARGETS.indexOf(one.target) + 1, one.number, BigInt(one.amount)]);
  if (read.day) return ['teller.enter_paper_deposit', { ...terms, slip, parts, day: read.day }];
  return ['teller.deposit', { ...terms, slip, parts }];
}

async function review(file, counter, read) {
  const slip = typed('slip').normalize('NFC');
  const calls = [makeCall(file, counter, read, utf8(slip))];
  const [{ receipt }, preview] = await Promise.all([trial(calls), fetchPreview(file, read)]);
  const has = (event) => listEvents(receipt, event).length > 0;
  const say = ({ values }, { isDone }) => {
    const signedSlip = readText(values.slip ?? values.ref);
    const gaps = { sum: price(values.amount, values.asset), who: subjectOf(file, values), slip: signedSlip };
    if (values.day && !isDone) return t('members.paper.deposit', { ...gaps, day: dateOfDay(values.day) });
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
    more: () => [
      identity(file),
      describePreview(preview, read),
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

function splitTable(read, moves, wrong) {
  const moved = (kind, number = 0) =>
    total(moves.filter((one) => one.target === kind && (!number || one.number === number)).map((one) => one.amount));
  const rows = read.rows.map((row) => (row.isTyped ? row : { ...row, value: moved(row.kind, row.number) }));
  // When the teller changes one loan's amount, the other loans keep those that are shown.
  const change = (row, text) => {
    for (const one of rows)
      if (row.kind === 'loan' && one.kind === 'loan' && one.value) draft[one.field] ??= amount(one.value);
    write(row.field, text);
  };
  const fixed = (label, value) =>
    h('tr', h('th.soft', { scope: 'row' }, label), h('td.num.fixed', h('b', amount(value))));
  const line = (row) => {
    const value = row.isTyped ? draft[row.field] : row.value ? amount(row.value) : '';
    const isWrong = draft.isChecked && (row.wrong || (row.isTyped && row.value > 0n && wrong.rest));
    const described = isWrong && `wrong-${row.wrong ? row.field : 'rest'}`;
    const oninput = ({ target }) => change(row, target.value);
    return h(
      'tr',
      h(
        'th',
        { scope: 'row' },
        h('label', { for: `field-${row.field}` }, accountName(row)),
        mistake(row.field, draft.isChecked && row.wrong) || loanNote(row),
      ),
      h('td.num', entry(row.field, isWrong, { value, oninput, inputmode: 'decimal', 'aria-describedby': described })),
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
        moved('claim') > 0n && fixed(t('statement.claim'), moved('claim')),
        rows.map(line),
        moved('charges') > 0n && fixed(t('statement.charges'), moved('charges')),
        fixed(t('members.deposit.rest'), moves.length ? moved('current') : read.rest),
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
  const isLarge = read.cash > BigInt(till.fourEyesLimit) && !wrong.cash && !draft.isPaper;
  const prints = canSplit && !draft.isPaper;
  const next = receiptNumber({ teller: me.address, receipt: till.receipts + 1 });
  return h(
    'form.deposit',
    { onsubmit },
    field('cash', t('members.deposit.cash', { symbol: symbol() }), {
      class: 'amount',
      inputmode: 'decimal',
      onkeydown: onCashKey,
    }),
    canSplit && splitTable(read, followPreview(file, read), wrong),
    isLarge &&
      banner('warn', t('members.deposit.above', { sum: amount(till.fourEyesLimit) }), t('members.deposit.aboveNote')),
    h('div.slip', field('slip', t(prints ? 'members.deposit.slipIfAny' : 'till.receipt.slip'))),
    draft.isPaper && field('slipDay', t('members.paper.day'), { type: 'date' }),
    h(
      'div.foot',
      h('button.main', { disabled: visit.isAway || visit.isHalted }, t('members.deposit.review'), keyHint('Enter')),
      prints && h('p.soft.small.centred', t('members.deposit.prints', { number: next })),
      paperSwitch(counter),
    ),
  );
}
