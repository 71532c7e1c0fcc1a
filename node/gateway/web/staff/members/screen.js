// The screen Members. #members lists who waits, #members/new onboards, and #members/6 is a member's file, with
// the further pages /details, /edit and /statement/FIRST/LAST.
import { button, draft, write } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { vault } from '../../keys.js';
import { inCurrency, me } from '../../me.js';
import { Refused, ask } from '../../rpc.js';
import { describePeriod, loadStatement, periodForm, statementBody } from '../../statement/document.js';
import { formsPanel, letterWarnings } from '../counter/file.js';
import { banner, head, split, switcher } from '../parts.js';
import { personText } from '../people.js';
import { printDocument } from '../print.js';
import { engagementFor } from '../screens.js';
import { pendingItem } from '../till/pending.js';
import { postedBanner } from '../till/receipts.js';
import { holds, user } from '../user.js';
import { accountsPanel, guaranteesPanel, transactionsPanel } from './accounts.js';
import { depositForm } from './deposit.js';
import { editForm, fillForm, onboardingForm } from './details.js';
import { loadPicture } from './files.js';
import { letterBanner } from './letters.js';
import { admissionPanel, membershipPanel } from './membership.js';
import { transferForm, withdrawalForm } from './payments.js';
import { payoutForm } from './payouts.js';
import { activationBanner, reactivateButton, replacePhoneButton } from './phones.js';
import { hasLeft, identity, personOf, profileHead, statusBanners } from './profile.js';
import { detailsPanel, documentsPanel, historyPanel, privacyPanel } from './record.js';
import { askForClaims, loadWaiting, waitingView } from './waiting.js';

const PAGES = ['details', 'edit', 'statement'];

async function loadFile(member, page, period) {
  const isCounter = page === 'counter';
  const found = await ask({
    file: ['staff_getMember', { member, asset: me.asset }],
    'claims?': isCounter && askForClaims(),
    counter: isCounter && holds('cashier') && ['staff_getCounter', { officer: me.address, asset: me.asset }],
    products: isCounter && holds('desk') && ['savings_products'],
    'plan?': page === 'details' && ['settlement_plan', { member }],
  });
  const { address, record } = found.file;
  const isEstate = page === 'details' && found.file.status === 'deceased' && holds('board');
  const [{ documents, nomination, outside, letter }, statement, secret] = await Promise.all([
    ask({
      'documents?': page === 'details' && user.hasDirectory && ['directory_listDocuments', { account: address }],
      'nomination?': isEstate && ['settlement_nomination', { member }],
      'letter?': isCounter && ['counter_getLetter', { address }],
      'outside?': isCounter && holds('desk') && ['payout_list', { address }],
    }),
    page === 'statement' && loadStatement(member, period),
    holds('registrar') && record.state === 'unavailable' && vault('get', 'pepper'),
    loadPicture(record.details?.photo),
    loadPicture(record.details?.signature),
  ]);
  if (page === 'edit' && !draft.base) fillForm(record);
  return { page, ...found, documents, nomination, outside, letter, period: statement, hasSecret: Boolean(secret) };
}

/** @param {string[]} rest */
export async function load([first, second, ...period]) {
  if (!first) return { page: 'waiting', ...(await loadWaiting()) };
  if (first === 'new') {
    const { claims } = await ask({ 'claims?': second && askForClaims() });
    return { page: 'new', check: second, claim: claims?.items.find((one) => one.check === second && !one.isOpen) };
  }
  if (!/^\d{1,9}$/.test(first)) throw new Refused('members.noNumber');
  const engagement = engagementFor('members');
  if (engagement && !engagement.hasToday) {
    const days = period.length ? period : [engagement.first, engagement.last];
    return { page: 'statement', member: Number(first), period: await loadStatement(Number(first), days) };
  }
  return loadFile(Number(first), PAGES.includes(second) ? second : 'counter', period);
}

/** The teller can type the amount at once, and the registrar the name. @param {any} data */
export function shown({ page }) {
  document.querySelector(page === 'new' ? '#field-name' : '#field-cash')?.focus({ preventScroll: true });
}

function counterPanel({ file, counter, products, outside }) {
  const isTeller = Boolean(counter?.till);
  if (hasLeft(file) || !(isTeller || holds('desk'))) return null;
  const forms = {
    deposit: () => depositForm(file, counter),
    withdraw: () => withdrawalForm(file, counter),
    transfer: () => transferForm(file, counter, inCurrency(products ?? [])),
    payout: () => payoutForm(file, outside),
  };
  const paysOut = outside && inCurrency(outside.channels).length > 0;
  const names = [...(isTeller ? ['deposit', 'withdraw'] : []), 'transfer', ...(paysOut ? ['payout'] : [])];
  const requests = file.pending.filter((one) => !one.isIn).length;
  const open = draft.tab ?? (requests && isTeller ? 'withdraw' : names[0]);
  /** @returns {[string, any]} */
  const tab = (name) => [
    name,
    [t(`members.tab.${name}`), name === 'withdraw' && requests > 0 && h('span.count', requests)],
  ];
  return h(
    'section.card.counter-panel',
    { 'aria-label': t('members.counter') },
    switcher(names.map(tab), open, (name) => write('tab', name)),
    h('div.outcome', { role: 'status' }, postedBanner()),
    h('div.counter-form', { key: open }, forms[open]()),
  );
}

const link = ({ member }, page, text) => h('a.button.quiet', { href: `#members/${member}${page}` }, text);

function counterPage(data) {
  const { file, claims, counter, hasSecret } = data;
  const claim = claims?.items.find((one) => one.address === file.address && one.tx);
  const deposits = file.pending.filter((one) => one.isIn);
  const main = [
    file.admission && admissionPanel(file, hasSecret),
    accountsPanel(file),
    formsPanel(file, data.letter),
    deposits.length > 0 &&
      h(
        'section.card',
        deposits.map((one) => pendingItem(one, counter ?? {}, () => identity(file))),
      ),
    guaranteesPanel(file),
    transactionsPanel(file),
  ];
  const side = counterPanel(data);
  return [
    profileHead(
      file,
      file.isDormant && holds('desk', 'registrar') && reactivateButton(file),
      link(file, '/details', t('members.detailsPage')),
      link(file, '/statement', t('statement.print')),
      holds('desk') && !hasLeft(file) && file.status !== 'deceased' && replacePhoneButton(),
    ),
    statusBanners(file),
    file.record.state === 'missing' && banner('warn', t('members.record.missing')),
    letterBanner(personOf(file)),
    letterWarnings(file, data.letter),
    claim && activationBanner(file, claim),
    side ? split(main, side) : h('div.stack', main),
  ];
}

/** An auditor whose period has ended gets the statement without the file, which is of today. */
function statementPage({ file, period, member = file.member }) {
  const { statement } = period;
  const print = () => printDocument({ title: t('statement.title') }, statementBody(statement));
  const printButton = statement && button(t('statement.print'), print);
  return [
    file
      ? profileHead(file, link(file, '', t('members.accounts')), printButton)
      : head(personText(member), null, printButton),
    periodForm(`members/${member}/statement`, period),
    statement && h('section.card', { 'aria-label': describePeriod(statement) }, statementBody(statement)),
  ];
}

const detailsPage = (data) => [
  profileHead(data.file, link(data.file, '', t('members.accounts'))),
  statusBanners(data.file),
  letterBanner(personOf(data.file)),
  split(
    [detailsPanel(data.file), historyPanel(data.file), documentsPanel(data.file, data.documents)],
    [membershipPanel(data.file, data), privacyPanel(data.file)],
  ),
];

const newPage = ({ check, claim }) => [
  head(t('members.new'), check && t('members.newcomer', { check })),
  check && !claim ? h('p.empty', t('members.newcomerGone')) : onboardingForm(claim?.address ?? null, user.hasDirectory),
];

const VIEWS = {
  waiting: waitingView,
  new: newPage,
  counter: counterPage,
  details: detailsPage,
  statement: statementPage,
  edit: ({ file }) => [profileHead(file), draft.base && editForm(file)],
};

/** @param {any} data */
export const view = (data) => VIEWS[data.page](data);
