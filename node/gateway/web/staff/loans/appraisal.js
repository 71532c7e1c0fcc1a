// The appraisal of an application: every rule with its result, and the committee's decision with its reason.
import { act } from '../../act.js';
import { signButton } from '../../controls.js';
import { h } from '../../dom.js';
import { formatNumber, percent, t, today } from '../../i18n.js';
import { amount, price, symbol } from '../../money.js';
import { banner } from '../parts.js';
import { personName, personText } from '../people.js';
import { mayOpen } from '../screens.js';
import { user } from '../user.js';
import { describeTerm, figures, instalment, securityTable, statusBadge } from './labels.js';
import { noteField, noteList, readNote, recordReason, sayDecision } from './notes.js';

const DAYS_A_YEAR = 365.25;
const ratio = (basisPoints) => percent(Number(basisPoints) * 100);
const multiple = (basisPoints) => `${formatNumber(Math.ceil(Number(basisPoints) / 100) / 100)} ×`;
/** For each rule: how its figures are written, and whether its limit is a minimum or a maximum. */
const RULES = {
  months: [formatNumber, '≥'],
  shares: [amount, '≥'],
  loans: [formatNumber, '≤'],
  dsr_bp: [ratio, '≤'],
  exposure_bp: [ratio, '≤'],
  days_in_arrears: [formatNumber, ''],
  charged_off_loans: [formatNumber, ''],
  loans_paid_by_guarantors: [formatNumber, ''],
  auto_max: [amount, '≤'],
  score_min: [formatNumber, '≥'],
  score_limit: [amount, '≤'],
  guarantors_min: [formatNumber, '≥'],
  coverage_bp: [amount, '≥'],
  savings_multiple_bp: [multiple, '≤'],
};

/** Whether no money was paid out on a loan. @param {any} file the answer of `staff_getLoan` */
export const isApplication = (file) => file.loan.startDay === null;

/** @param {string} rule such as `lending.dsr_bp` */
export const ruleName = (rule) => t(`loans.rule.${rule.split('.')[1]}`);

const isFailed = ({ isMet, effect }) => !isMet && effect !== 'referral';

function ruleLine(criterion) {
  const { rule, isMet, limit, actual } = criterion;
  const [write, sign] = RULES[rule.split('.')[1]] ?? [];
  const [mark, result] = isMet
    ? ['passed', 'met']
    : isFailed(criterion)
      ? ['failed', 'failed']
      : ['open-item', 'referred'];
  const found = !write ? t(isMet ? 'loans.no' : 'loans.yes') : actual === null ? t('loans.tooHigh') : write(actual);
  return [
    h(`span.${mark}`, ruleName(rule), h('span.unseen', ` (${t(`loans.rule.${result}`)})`)),
    h(isFailed(criterion) ? 'span.bad' : 'span', found),
    write ? `${sign} ${write(limit)}`.trim() : t('loans.no'),
  ];
}

// Failed rules stand first. Those that only decide who approves, and those that ask for nothing, are folded away.
function policyCheck({ criteria }) {
  const headings = [t('loans.policyCheck'), t('loans.actual'), t('loans.required')];
  const isMinor = (one) => one.effect === 'referral' || (one.isMet && one.limit === '0');
  const main = [...criteria.filter(isFailed), ...criteria.filter((one) => one.isMet && !isMinor(one))];
  const minor = criteria.filter(isMinor);
  return [
    figures(headings[0], headings, main.map(ruleLine)),
    h(
      'details',
      h('summary', t('loans.otherRules', { n: minor.length })),
      figures(t('loans.otherRules', { n: minor.length }), headings, minor.map(ruleLine)),
      h('p.soft.small', t('loans.referralNote')),
    ),
  ];
}

function otherLoan({ loan, owed, principalOut, daysLate }) {
  const standing = owed ? t('loans.status.charged_off') : daysLate > 0 && t('loans.daysLate', { n: daysLate });
  return h(
    'p',
    h('a', { href: `#loans/${loan}` }, t('loans.numbered', { n: loan })),
    ` · ${t('loans.owes', { sum: amount(owed ?? principalOut) })}`,
    standing && [' · ', h('span.bad', standing)],
  );
}

function background({ borrower: { joinedDay, repaid }, appraisal }) {
  const years = Math.floor((today() - joinedDay) / DAYS_A_YEAR);
  const facts = [
    years > 0 ? t('loans.memberFor', { n: years }) : t('loans.memberForMonths'),
    t('loans.repaid', { n: repaid }),
    appraisal && t('loans.score', { n: appraisal.score }),
    appraisal && t('loans.savings', { sum: amount(appraisal.savings) }),
    appraisal && t('loans.income', { sum: amount(appraisal.income) }),
  ];
  return h('div.loan-facts', h('p.soft', facts.filter(Boolean).join(' · ')), appraisal?.loans.map(otherLoan));
}

/** The rules that an approval would override, if there are any. @param {any} file the answer of `staff_getLoan` */
export function overrideWarning({ appraisal }) {
  const failed = appraisal?.criteria.filter(isFailed).map((one) => ruleName(one.rule)) ?? [];
  return failed.length > 0 && banner('bad', t('loans.overrides'), failed.join(t('staff.comma')));
}

async function decide(file, method, isReasonNeeded) {
  const { loan, member, principal } = file.loan;
  const text = readNote('reason', isReasonNeeded);
  if (text === null) return;
  const { digest, calls, note } = await recordReason(file.loan, text);
  const given = digest && file.terms.takesReasons ? [['lending.give_reason', { loan, reason: digest }]] : [];
  await act([...calls, ...given, [`lending.${method}`, { loan }]], {
    say: sayDecision,
    more: () => [
      h('p', t('loans.asks', { who: personText(member), sum: price(principal), term: describeTerm(file) })),
      method === 'approve' && overrideWarning(file),
      note?.(),
    ],
  });
}

function progress({ loan, terms, approvers, actions }) {
  if (terms.isForMembers) return banner('warn', t('loans.forMembers'));
  const names = approvers.map((one) => (one === user.address ? t('loans.you') : personName(one)));
  const gaps = { n: approvers.length, of: terms.approvals, who: names.join(t('staff.comma')) };
  if (approvers.length) return h('p.passed', t('loans.approvedBy', gaps));
  return !actions.length && h('p.soft', t(loan.address === user.address ? 'loans.own' : 'loans.forCommittee', gaps));
}

function decision(file) {
  const { appraisal, actions, requests, loan } = file;
  if (!['applied', 'secured'].includes(loan.status))
    return loan.status === 'approved' && banner('good', t('loans.offered'), t('loans.offered.note'));
  if (requests.length)
    return banner(
      'warn',
      t('loans.withBoard'),
      h('a', { href: `#approvals/${requests[0].request}` }, t('loans.seeRequest')),
    );
  const failed = appraisal?.criteria.filter(isFailed) ?? [];
  const isRefused = !appraisal || failed.some((one) => one.effect === 'refusal');
  const label = failed.length ? t('loans.approveWith', { n: failed.length }) : t('loans.approve');
  const approve = () => decide(file, 'approve', appraisal.needsReason);
  return [
    isRefused &&
      banner('bad', t('loans.cannotApprove'), t(appraisal ? 'loans.cannotApprove.rule' : 'loans.noSchedule')),
    progress(file),
    actions.includes('reject') && [
      noteField('reason', t('loans.reason'), t('loans.reason.when')),
      h(
        'div.loan-choices',
        signButton(t('loans.reject'), () => decide(file, 'reject', true), 'second'),
        actions.includes('approve') && !isRefused && signButton(label, approve, failed.length ? 'second' : 'main'),
      ),
    ],
  ];
}

/**
 * An application with all that the committee decides from. Approvals shows the same card.
 * @param {any} file the answer of `staff_getLoan`
 */
export function appraisalCard(file) {
  const { loan, appraisal, schedule, borrower, notes } = file;
  const first = schedule[0] && t('loans.firstInstalment', { sum: amount(instalment(schedule[0])) });
  const isUndecided = ['applied', 'secured'].includes(loan.status);
  return h(
    'section.card.appraisal',
    { key: loan.loan },
    h(
      'div',
      h(
        'p.soft.small',
        [t('loans.application', { n: loan.loan }), loan.productName, loan.purpose].filter(Boolean).join(' · '),
      ),
      h(
        'div.spread',
        h('h2', personText(loan.member)),
        mayOpen('members') && h('a.small', { href: `#members/${loan.member}` }, t('loans.openMember')),
      ),
      h(
        'div.spread',
        h('p.headline', amount(loan.principal), ' ', h('small', symbol())),
        !isUndecided && statusBadge(loan.status),
      ),
      h('p.soft', [describeTerm(file), first].filter(Boolean).join(' · ')),
    ),
    borrower.status !== 'active' && banner('bad', t('loans.notActive')),
    loan.replaces.length > 0 && banner('plain', t('loans.topUp', { loans: loan.replaces.join(t('staff.comma')) })),
    appraisal && policyCheck(appraisal),
    securityTable(file),
    background(file),
    notes.length > 0 && noteList(notes),
    h('div.foot', decision(file)),
  );
}
