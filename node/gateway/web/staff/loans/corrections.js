// Changes to a running loan: a new schedule with its preview, a waiver, a reversal, and the write-off.
// Most need a second officer or the board, so `act` offers to file them for approval.
import { act } from '../../act.js';
import { amountField, choice, draft, form, numberField, openSheet, signButton, write } from '../../controls.js';
import { h } from '../../dom.js';
import { dateOfDay, hasText, t } from '../../i18n.js';
import { amount, plainAmount, price, total } from '../../money.js';
import { call } from '../../rpc.js';
import { banner } from '../parts.js';
import { personText } from '../people.js';
import { figures, instalment } from './labels.js';
import { mayAddNotes, noteField, readNote, recordReason, sayDecision } from './notes.js';

const describeLoan = ({ loan, productName, member }) =>
  h('p', t('loans.ofMember', { n: loan, product: productName, who: personText(member) }));

/** @param {{request: number, method: string}} open a request of the loan's file */
export function requestBanner({ request, method }) {
  const text = hasText(`loans.waits.${method}`) ? t(`loans.waits.${method}`) : t('loans.waits.other');
  return banner('warn', text, h('a', { href: `#approvals/${request}` }, t('loans.seeRequest')));
}

/** Without a directory there is no place for a reason, unless the method itself takes its digest. */
const reasonField = () => mayAddNotes() && noteField('why', t('loans.reason'));

function openForm(title, view) {
  write('why', '');
  openSheet(title, view);
}

async function sign({ loan, requests }, makeCall, { more = null, isReasonNeeded = mayAddNotes() } = {}) {
  const text = readNote('why', isReasonNeeded);
  if (text === null) return;
  const { digest, calls, note } = await recordReason(loan, text);
  await act([...calls, makeCall(digest)], {
    say: sayDecision,
    more: () => [describeLoan(loan), requests.map(requestBanner), more?.(), note?.()],
  });
}

/**
 * The present schedule of a loan beside a new one.
 * @param {any} file the answer of `staff_getLoan`
 * @param {any[]} rows the answer of `staff_previewSchedule`
 */
export function compareSchedules({ loan, due, schedule }, rows) {
  const open = schedule.filter((row) => !row.isPaid);
  const interest = (list) => amount(total(list.map((row) => BigInt(row.interest) - BigInt(row.interestPaid))));
  const next = (list) => list.find((row) => !row.isDue);
  const both = (label, read) => [t(label), h('span.soft', read(open)), h('b', read(rows))];
  const lines = [
    both('loans.instalmentsLeft', (list) => list.length),
    both('loans.nextInstalment', (list) => (next(list) ? amount(instalment(next(list))) : '–')),
    both('loans.lastDueDate', (list) => (list.length ? dateOfDay(list.at(-1).dueDay) : '–')),
    both('loans.interestLeft', interest),
    [t('loans.dueNow'), h('span.soft', amount(loan.due)), h('b', amount(due.penalties))],
  ];
  const line = (row) => [dateOfDay(row.dueDay), amount(row.principal), amount(row.interest), amount(instalment(row))];
  const headings = ['dueDate', 'principal', 'interest', 'instalment'].map((key) => t(`loans.${key}`));
  return [
    figures(t('loans.whatChanges'), [t('loans.whatChanges'), t('loans.now'), t('loans.afterwards')], lines),
    h('details', h('summary', t('loans.newSchedule')), figures(t('loans.newSchedule'), headings, rows.map(line))),
  ];
}

/** Preview any number of instalments. Only the number that the borrower has asked for can be granted. */
export async function askToReschedule(file) {
  const { loan, asksRows, terms } = file;
  const loadPreview = async (rows) => (await call('staff_previewSchedule', { loan: loan.loan, rows })).rows;
  let rows = asksRows ? await loadPreview(asksRows) : null;
  const field = numberField('rows', t('loans.newRows', { least: terms.rowsMin, most: terms.rowsMax }), 1);
  const preview = async (values) => void (rows = await loadPreview(values.rows));
  // The version of the rules that takes reasons is also the first whose approval names the instalments.
  const approval = terms.takesReasons
    ? ['lending.grant_plan', { loan: loan.loan, rows: asksRows }]
    : ['lending.reschedule', { loan: loan.loan }];
  const grant = () => sign(file, () => approval, { more: () => compareSchedules(file, rows) });
  write('rows', asksRows ? String(asksRows) : '');
  openForm(t('loans.do.reschedule'), () => [
    describeLoan(loan),
    form([field], t('loans.preview'), preview, 'second'),
    rows && [compareSchedules(file, rows), h('p.soft', t('loans.reschedule.note'))],
    rows?.length === asksRows
      ? [reasonField(), signButton(t('loans.reschedule.grant'), grant)]
      : banner('warn', t('loans.reschedule.askFirst'), t('loans.reschedule.askFirst.note')),
  ]);
}

/** @param {any} file the answer of `staff_getLoan` */
export function askToWaive(file) {
  const limits = { penalties: file.due.waivablePenalties, interest: file.due.waivableInterest };
  const kinds = Object.keys(limits).filter((kind) => BigInt(limits[kind]));
  const choose = (kind) => {
    write('waived', kind);
    write('amount', plainAmount(limits[kind]));
  };
  const items = () => {
    const field = amountField('amount', t('loans.amount'));
    const most = BigInt(limits[draft.waived]);
    const read = (typed) => (field.read(typed) <= most ? field.read(typed) : null);
    const options = kinds.map((kind) => [kind, t(`loans.waive.${kind}`, { sum: amount(file.due[kind]) })]);
    return [
      describeLoan(file.loan),
      choice(t('loans.waive.what'), options, draft.waived, choose),
      { ...field, read, wrong: t('loans.waive.range', { sum: price(most) }) },
      reasonField(),
    ];
  };
  const waive = (values) =>
    sign(file, () => [
      'lending.waive',
      { loan: file.loan.loan, ofInterest: draft.waived === 'interest', amount: values.amount },
    ]);
  choose(kinds[0]);
  openForm(t('loans.do.waive'), () => form(items(), t('continue'), waive));
}

/** @param {any} file the answer of `staff_getLoan` @param {any} entry one of its repayments */
export function askToReverse(file, { event, amount: paid, day, payer }) {
  const more = () => h('p', t('loans.reverse.note', { sum: price(paid), day: dateOfDay(day), who: personText(payer) }));
  const reverse = () => sign(file, () => ['lending.reverse', { loan: file.loan.loan, event }], { more });
  openForm(t('loans.reverse.title'), () =>
    form([describeLoan(file.loan), more(), reasonField()], t('continue'), reverse),
  );
}

/** @param {any} file the answer of `staff_getLoan` */
export function askToWriteOff(file) {
  const { loan } = file;
  const more = () => banner('warn', t('loans.writeOff.sum', { sum: price(loan.payoff) }), t('loans.writeOff.note'));
  const writeOff = () =>
    sign(file, (reason) => ['lending.write_off', { loan: loan.loan, reason }], { more, isReasonNeeded: true });
  const items = () => [describeLoan(loan), more(), noteField('why', t('loans.reason'))];
  openForm(t('loans.do.write_off'), () => form(items(), t('continue'), writeOff));
}

/** @param {any} file the answer of `staff_getLoan` */
export function askToCancel(file) {
  const more = () => h('p', t('loans.cancel.note'));
  const makeCall = (reason) => ['lending.cancel_disbursement', { loan: file.loan.loan, reason }];
  const cancel = () => sign(file, makeCall, { more, isReasonNeeded: true });
  const items = () => [describeLoan(file.loan), more(), noteField('why', t('loans.reason'))];
  openForm(t('loans.do.cancel_disbursement'), () => form(items(), t('continue'), cancel));
}

/** @param {any} file the answer of `staff_getLoan` */
export function askToRelease(file) {
  const more = () => h('p', t('loans.release.note', { sum: price(file.claim) }));
  const release = (values) =>
    sign(file, () => ['lending.release_claim', { loan: file.loan.loan, amount: values.amount }], { more });
  const items = () => [describeLoan(file.loan), more(), amountField('amount', t('loans.amount')), reasonField()];
  write('amount', plainAmount(file.claim));
  openForm(t('loans.do.release_claim'), () => form(items(), t('continue'), release));
}
