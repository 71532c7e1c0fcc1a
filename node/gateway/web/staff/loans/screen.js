// Loans: applications by stage beside an appraisal, arrears by age, and at #loans/3 the file of one loan.
import { askButton, button, numberField } from '../../controls.js';
import { go, h } from '../../dom.js';
import { formatNumber, percent, t } from '../../i18n.js';
import { price } from '../../money.js';
import { call } from '../../rpc.js';
import { exportList } from '../list.js';
import { head, split } from '../parts.js';
import { forgetReport } from '../reports/long.js';
import { applicationsCard, loadApplications } from './applications.js';
import { appraisalCard, isApplication } from './appraisal.js';
import { arrearsCard, arrearsList, loadArrears } from './arrears.js';
import { bookPage, loadBook, readsLoanFiles } from './book.js';
import { loanFile } from './file.js';
import { missingCoverCard } from './missing_cover.js';

/** The application that is open without being named in the route. It stays, so a reason never meets another. */
let suggested = null;

export function enter() {
  suggested = null;
  forgetReport();
}

/** @param {string[]} rest a loan's number, or `book` and a day */
export async function load([named, day]) {
  if (named === 'book' || !readsLoanFiles()) return { book: await loadBook(day) };
  const file = named && (await call('staff_getLoan', { loan: Number(named) }));
  if (file && !isApplication(file)) return { file };
  const [applications, arrears] = await Promise.all([loadApplications(), loadArrears()]);
  suggested ??= applications.items.find((one) => one.status === 'applied')?.loan;
  return { applications, arrears, file: file || (suggested && (await call('staff_getLoan', { loan: suggested }))) };
}

function portfolio({ loans, principal, atRiskBp }) {
  return [
    t('loans.portfolio', { n: formatNumber(loans), sum: price(principal) }),
    ' ',
    h(atRiskBp ? 'span.bad' : 'b', percent(atRiskBp * 100)),
  ];
}

async function openLoan({ loan }) {
  await call('staff_getLoan', { loan });
  go(`loans/${loan}`);
}

export function view({ applications, arrears, file, book }) {
  if (book) return bookPage(book);
  if (!applications) return loanFile(file);
  const cards = [applicationsCard(applications, file?.loan.loan), missingCoverCard(arrears), arrearsCard(arrears)];
  return [
    head(
      t('staff.menu.loans'),
      portfolio(arrears),
      arrears.total > 0 && button(t('loans.exportArrears'), () => exportList(arrearsList(arrears)), 'quiet'),
      h('a.button.quiet', { href: '#loans/book' }, t('loans.all')),
      askButton(t('loans.open'), () => [numberField('loan', t('loans.number'), 1)], openLoan, 'second'),
    ),
    file ? split(cards, appraisalCard(file)) : cards,
  ];
}
