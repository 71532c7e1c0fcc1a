// The file of a loan that was paid out: balances, schedule, repayments, security and notes.
import { signButton } from '../../controls.js';
import { h } from '../../dom.js';
import { dateOfDay, t, today } from '../../i18n.js';
import { amount, total } from '../../money.js';
import { list } from '../list.js';
import { badge, banner, head, keyFigure, panel, split } from '../parts.js';
import { person, personText } from '../people.js';
import { mayOpen } from '../screens.js';
import { ruleName } from './appraisal.js';
import {
  askToCancel,
  askToRelease,
  askToReschedule,
  askToReverse,
  askToWaive,
  askToWriteOff,
  requestBanner,
} from './corrections.js';
import { describeTerm, instalment, securityTable, statusBadge } from './labels.js';
import { askForNote, mayAddNotes, noteList } from './notes.js';

function keyFigures({ loan, due, schedule }) {
  const next = loan.status === 'active' && schedule.find((row) => !row.isPaid && !row.isDue);
  const parts = Object.fromEntries(['interest', 'penalties'].map((key) => [key, amount(due[key])]));
  const lent = t('loans.ofLent', { sum: amount(loan.principal), day: dateOfDay(loan.startDay) });
  if (loan.owed !== null) return h('div.figures', keyFigure(t('loans.stillOwed'), amount(loan.owed), lent, 'bad'));
  return h(
    'div.figures',
    keyFigure(t('loans.outstanding'), amount(loan.principalOut), lent),
    keyFigure(
      loan.daysLate ? `${t('loans.overdue')} · ${t('loans.daysLate', { n: loan.daysLate })}` : t('loans.dueNow'),
      amount(loan.due),
      BigInt(loan.due) ? t('loans.dueParts', parts) : t('loans.upToDate'),
      loan.daysLate ? 'bad' : 'plain',
    ),
    keyFigure(t('loans.nextInstalment'), next ? amount(instalment(next)) : '–', next && dateOfDay(next.dueDay)),
    keyFigure(t('loans.payoff'), amount(loan.payoff), t('loans.payoff.note')),
  );
}

function rowStanding({ isPaid, isDue, dueDay }) {
  if (isPaid) return badge(t('loans.row.paid'));
  return isDue && (dueDay < today() ? badge(t('loans.overdue'), 'bad') : badge(t('loans.dueNow'), 'warn'));
}

const scheduleCard = ({ loan, schedule, reschedules }) =>
  panel(
    t('loans.schedule'),
    reschedules > 0 && t('loans.rescheduled', { n: reschedules }),
    list({
      id: 'schedule',
      title: `${t('loans.schedule')}: ${t('loans.titled', { n: loan.loan, product: loan.productName })}`,
      note: personText(loan.member),
      columns: [
        { key: 'dueDay', label: t('loans.dueDate'), kind: 'day' },
        { key: 'principal', label: t('loans.principal'), kind: 'amount' },
        { key: 'interest', label: t('loans.interest'), kind: 'amount' },
        { key: 'sum', label: t('loans.instalment'), kind: 'amount', value: instalment },
        {
          key: 'paid',
          label: t('loans.row.paid'),
          kind: 'amount',
          value: (row) => total([row.principalPaid, row.interestPaid]),
        },
        {
          key: 'state',
          label: t('loans.status'),
          value: (row) => (rowStanding(row) || {}).textContent,
          cell: rowStanding,
        },
      ],
      rows: schedule,
      key: (row) => row.row,
    }),
  );

function entriesCard(file) {
  const { loan, entries, actions, requests } = file;
  const reverse = (entry) => {
    if (entry.isReversed) return badge(t('loans.reversed'), 'plain');
    if (requests.some((one) => one.event === entry.event)) return badge(t('loans.pending'), 'warn');
    const isOffered = entry.isReversible && actions.includes('reverse');
    return isOffered && signButton(t('loans.reverse'), () => askToReverse(file, entry), 'link');
  };
  const kind = (entry) => t(`loans.entry.${entry.kind}`);
  const isByOther = (entry) => entry.kind !== 'taken_from_security' && entry.payer !== loan.address;
  return panel(
    t('loans.history'),
    null,
    list({
      id: 'repayments',
      title: `${t('loans.history')}: ${t('loans.titled', { n: loan.loan, product: loan.productName })}`,
      note: personText(loan.member),
      columns: [
        { key: 'day', label: t('loans.date'), kind: 'day' },
        {
          key: 'kind',
          label: t('loans.entry'),
          value: (entry) => (entry.isReversed ? `${kind(entry)} (${t('loans.reversed')})` : kind(entry)),
          cell: (entry) => [kind(entry), isByOther(entry) && [' · ', person(entry.payer)]],
        },
        {
          key: 'amount',
          label: t('loans.amount'),
          kind: 'amount',
          cell: (one) => h(one.isReversed ? 's.struck' : 'span', amount(one.amount)),
        },
        { key: 'actions', label: t('loans.actions'), kind: 'actions', cell: reverse },
      ],
      rows: [...entries].reverse(),
      key: (entry) => entry.event,
      empty: t('loans.noEntries'),
    }),
  );
}

function borrowerCard(file) {
  const { loan, borrower, overridden } = file;
  return panel(
    personText(loan.member),
    mayOpen('members') && h('a', { href: `#members/${loan.member}` }, t('loans.openMember')),
    h('p.soft', [borrower.phone, describeTerm(file), loan.purpose].filter(Boolean).join(' · ')),
    borrower.status !== 'active' && banner('bad', t('loans.notActive')),
    overridden.length > 0 && banner('warn', t('loans.overridden'), overridden.map(ruleName).join(t('staff.comma'))),
    securityTable(file) || h('p.soft', t('loans.noSecurity')),
  );
}

/** @param {any} file the answer of `staff_getLoan` */
export function loanFile(file) {
  const { loan, actions, requests, asksRows, notes, due } = file;
  const isFiled = (method) => requests.some((one) => one.method === method);
  const offer = (method, task, kind = 'second') =>
    actions.includes(method) && !isFiled(method) && signButton(t(`loans.do.${method}`), () => task(file), kind);
  return [
    head(
      t('loans.titled', { n: loan.loan, product: loan.productName }),
      statusBadge(file.isCancelled ? 'cancelled' : loan.status),
      h('a.button.quiet', { href: '#loans/book' }, t('loans.all')),
      total([due.waivableInterest, due.waivablePenalties]) > 0n && offer('waive', askToWaive),
      offer('cancel_disbursement', askToCancel),
      offer('release_claim', askToRelease),
      offer('write_off', askToWriteOff),
      offer('reschedule', askToReschedule, asksRows ? 'main' : 'second'),
    ),
    requests.map(requestBanner),
    asksRows > 0 && !isFiled('reschedule') && banner('warn', t('loans.asksRows', { n: asksRows })),
    keyFigures(file),
    split(
      [entriesCard(file), scheduleCard(file)],
      [
        borrowerCard(file),
        panel(
          t('loans.notes'),
          mayAddNotes() && signButton(t('loans.addNote'), () => askForNote(loan), 'link'),
          noteList(notes),
        ),
      ],
    ),
  ];
}
