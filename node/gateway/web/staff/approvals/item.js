// One item of the queue: who asks for what, its test run, its signatures, and what the reader can do.
import { hex, unhex } from '../../codec.js';
import { button } from '../../controls.js';
import { h } from '../../dom.js';
import { date, dateOfDay, t } from '../../i18n.js';
import { me } from '../../me.js';
import { price } from '../../money.js';
import { facts } from '../../parts.js';
import { Refused, ask, call } from '../../rpc.js';
import { sha256 } from '../../sha256.js';
import { loadClosing } from '../accounting/closing.js';
import { describeAssignment, isAssignment } from '../bank/assigned.js';
import { loadSlips, slipsTable } from '../counter/slips.js';
import { saveFile } from '../list.js';
import { appraisalCard, overrideWarning } from '../loans/appraisal.js';
import { compareSchedules } from '../loans/corrections.js';
import { changesRecord, compareRecord, loadRecordChanges } from '../members/changes.js';
import { banner, technical } from '../parts.js';
import { person, personText } from '../people.js';
import { loadConsequences } from '../products/dismissal.js';
import { describeAmounts, isAdoption, loadAmounts } from '../products/amounts.js';
import { mayOpen } from '../screens.js';
import { loadTillWarnings } from '../till/requests.js';
import { loadReversal } from '../till/reversal.js';
import { actionButtons, decisionBanner } from './actions.js';
import { amountOf, describeItem, isCount, kindOf, listMainCalls, originOf, subjectOf, titleOf } from './wording.js';

/** The file of the loan that an item is about, for a reader who may see it, and the schedule that it would get. */
async function loadLoan(item) {
  const named = listMainCalls(item).find(({ name, values }) => name?.startsWith('lending.') && values.loan > 0);
  const loan = item.source === 'loan' ? item.number : named?.values.loan;
  const { file } = await ask({ 'file?': loan && mayOpen('loans') && ['staff_getLoan', { loan }] });
  const rows = named?.name === 'lending.grant_plan' && !item.decision && file?.asksRows && Number(named.values.rows);
  const { preview } = await ask({ 'preview?': rows && ['staff_previewSchedule', { loan, rows }] });
  return file && { file, preview, named };
}

/** @param {string} name such as 12 or payment-3 */
export async function loadItem(name) {
  const detail = await call('staff_getApproval', { officer: me.address, item: name });
  if (!detail.found) return { name };
  const [item, ...carries] = await Promise.all([detail.found, ...detail.carries].map(describeItem));
  const changing = !item.decision && loadRecordChanges(listMainCalls(item));
  const open = item.source === 'request' && !item.decision ? listMainCalls(item) : [];
  const [loan, recordChanges, ...warnings] = await Promise.all([
    loadLoan(item),
    changing,
    loadTillWarnings(item.number, open),
    ...open.filter((one) => one.name === 'teller.reverse').map((one) => loadReversal(one.values)),
    loadConsequences(open),
    loadClosing(open),
  ]);
  const amounts = !item.decision && listMainCalls(item).some(isAdoption) && (await loadAmounts());
  const slips = !item.decision && (await loadSlips(listMainCalls(item)));
  return { ...detail, name, slips, amounts, item: { ...item, recordChanges, warnings }, carries, loan };
}

function papers({ item, documents }) {
  const open = async ({ commitment, name }) =>
    saveFile(name, (await call('directory_getDocument', { commitment })).data);
  const texts = [item.memo, ...documents.map(({ text }) => text)].filter((text) => text && text !== item.purpose);
  const files = documents.filter(({ name }) => name);
  return [
    texts.map((text) => h('p.quote', t('quoted', { text }))),
    files.length > 0 &&
      h(
        'div.buttons',
        files.map((one) => button(one.name, () => open(one), 'link')),
      ),
  ];
}

function journalEntry({ told, sideNames }) {
  const { debit, credit, year, day } = told.calls[0].values;
  const account = ([number, sub, holder], name) =>
    [`${number}${sub ? `.${sub}` : ''} ${name}`, holder && personText(holder)]
      .filter(Boolean)
      .join(' · ');
  return facts(
    [t('approvals.debit'), account(debit, sideNames[0])],
    [t('approvals.credit'), account(credit, sideNames[1])],
    year > 0 && [t('approvals.year'), year],
    day > 0 && [t('approvals.voucherDate'), dateOfDay(day)],
  );
}

/** The calls in words with their arguments, except what the heading has said and the papers show. */
function content(item) {
  if (!item.told || isCount(item) || item.source === 'recovery') return null;
  if (item.source === 'journal') return journalEntry(item);
  if (item.source === 'payment') return h('p', item.told.say());
  const main = listMainCalls(item);
  if (item.source === 'loan') {
    const { principal, rows, purpose } = main[0].values;
    return h('p', t('approvals.loanTerms', { sum: price(principal), n: rows }), purpose && ` · ${purpose}`);
  }
  if (isAssignment(main)) return describeAssignment(main);
  const isSaid = (one) => main.length === 1 && one === main[0];
  const { recordChanges } = item;
  const details = (one) =>
    recordChanges && changesRecord(one) ? compareRecord(recordChanges.get(one.values.commitment)) : one.details();
  return main.map((one) => [!isSaid(one) && h('p', one.say()), details(one)]);
}

function stakes({ item, slips, admitted }) {
  const [sum, subject] = [amountOf(item), subjectOf(item)];
  const isNamed = subject && (titleOf(item).includes(personText(subject)) || listMainCalls(item)[0]?.values.loan);
  const size = ({ used, asset }) => (asset ? price(used, asset) : used);
  const rows = [
    sum &&
      !titleOf(item).includes(price(sum.minor, sum.asset)) && [
        t('approvals.amount'),
        h('b', price(sum.minor, sum.asset)),
      ],
    subject && !isNamed && [t('approvals.concerns'), personText(subject)],
    ...item.stakes
      .filter(({ since }) => since)
      .map((one) => [t('approvals.soFar', { day: date(one.since) }), size(one)]),
    admitted.length > 0 && [t('approvals.admitted'), admitted.map(personText).join(t('staff.comma'))],
  ].filter(Boolean);
  const paidBefore = item.stakes.find(({ voucherPaid }) => voucherPaid);
  return [
    rows.length > 0 && facts(...rows),
    item.warnings.map((draw) => draw?.()),
    slipsTable(slips),
    paidBefore && banner('bad', t('approvals.voucherPaid', { day: date(paidBefore.voucherPaid) })),
  ];
}

function aboutLoan({ file, preview, named }) {
  const { loan, entries } = file;
  const entry = named?.name === 'lending.reverse' && entries.find(({ event }) => event === named.values.event);
  const sentences = [
    entry && t('approvals.repayment', { sum: price(entry.amount), day: dateOfDay(entry.day) }),
    loan.status === 'active' && t('approvals.loanOwes', { who: personText(loan.member), sum: price(loan.payoff) }),
    loan.daysLate > 0 && t('approvals.loanLate', { n: loan.daysLate }),
  ];
  return [
    h('p', sentences.filter(Boolean).join(' '), ' ', h('a', { href: `#loans/${loan.loan}` }, t('approvals.openLoan'))),
    named?.name === 'lending.approve' && overrideWarning(file),
    preview && compareSchedules(file, preview.rows),
  ];
}

function carried(items) {
  const describe = (one) => [h('p', h('b', `${kindOf(one)}: `), titleOf(one), ` (${originOf(one)})`), content(one)];
  return items.length > 0 && [h('p.soft.small', t('approvals.carries')), items.map(describe)];
}

function testRun({ isTested, failure }) {
  if (!failure) return isTested && banner('good', `✓ ${t('approvals.tested')}`, t('approvals.tested.note'));
  return banner('bad', `✕ ${t('approvals.wouldFail')}`, new Refused(failure.data.slug, failure).lines[0]);
}

function signatures({ signed, eligible, missing, decision, against, needsElected, isForMembers }) {
  const name = (address) => [person(address), address === me.address && t('approvals.you')];
  const when = (time) => (time ? t('approvals.signedAt', { time: date(time, 'hour') }) : t('approvals.signed'));
  const undecided = eligible.filter((one) => !against.some(({ address }) => address === one));
  const others = missing ? undecided.sort((a, b) => Number(b === me.address) - Number(a === me.address)) : [];
  const title = decision ? t('approvals.signatures.done') : t('approvals.signatures', { of: signed.length + missing });
  return (
    !isForMembers &&
    signed.length + missing > 0 &&
    h(
      'div',
      h('h3', title),
      h(
        'ul.lines',
        signed.map(({ address, time }) => h('li', h('span', name(address)), h('span.good.passed', when(time)))),
        others.map((address) => h('li', h('span', name(address)), h('span.soft', t('approvals.notSigned')))),
        missing > 0 && !others.length && h('li.soft', t('approvals.nobody')),
        needsElected && h('li.soft', t('approvals.needsElected')),
      ),
    )
  );
}

const objections = ({ against, isResolution }) =>
  against.map(({ address, reason }) =>
    h('p.quote', t(isResolution ? 'approvals.against' : 'approvals.reasonOf', { who: personText(address), reason })),
  );

function technicalDetails({ item, failure }) {
  const plain = (_, value) => (typeof value === 'bigint' ? String(value) : value);
  const calls = item.told?.calls.map(({ name, values }) =>
    h('p.ref', `${name ?? '?'} ${JSON.stringify(values, plain)}`),
  );
  const isListed = !item.decision && !['count', 'recovery'].includes(item.source);
  return (
    calls &&
    technical(
      calls,
      h('p.ref', `${t('approvals.digest')}: ${hex(sha256(unhex(item.program)))}`),
      isListed && h('p.ref', `${t('approvals.command')}: coop approvals show ${item.item}`),
      failure && h('p.small', [failure.data.why, failure.data.fix].join(' ')),
    )
  );
}

/** @param {any} open what `loadItem` has returned */
export function itemCard(open) {
  const { item, loan, carries, name } = open;
  if (!item) return h('section.card', banner('plain', t('approvals.gone'), t('approvals.gone.note')));
  if (item.source === 'loan' && loan && !item.decision) return appraisalCard(loan.file);
  const isWaiting = !item.decision;
  return h(
    'section.card.approval',
    { key: name },
    h('div', h('p.soft.small', [kindOf(item), originOf(item)].filter(Boolean).join(' · ')), h('h2', titleOf(item))),
    item.decision && decisionBanner(item.decision),
    objections(item),
    papers(open),
    content(item),
    stakes(open),
    open.amounts && describeAmounts(open.amounts),
    loan && aboutLoan(loan),
    !isCount(item) && carried(carries),
    isWaiting && isCount(item) && h('p', t('approvals.count.note')),
    isWaiting && item.source === 'recovery' && h('p', t('approvals.recovery.note', { day: date(item.expires) })),
    testRun(open),
    signatures(item),
    h(
      'div.foot',
      isWaiting && actionButtons(open, () => [papers(open), content(item), stakes(open)]),
      technicalDetails(open),
    ),
  );
}
