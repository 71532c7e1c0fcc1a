// Statements: `#bank/statements/ACCOUNT`. One officer imports the files, and another approves with their own copy.
import { offer } from '../../act.js';
import { encodeBody } from '../../calls.js';
import { Limit } from '../../constants.js';
import { button, draft, refusal, signButton, write } from '../../controls.js';
import { h, reload } from '../../dom.js';
import { date, dateOfDay, formatNumber, t } from '../../i18n.js';
import { me } from '../../me.js';
import { amount } from '../../money.js';
import { facts } from '../../parts.js';
import { Refused, ask } from '../../rpc.js';
import { badge, banner, panel, split } from '../parts.js';
import { person } from '../people.js';
import { changeLink } from '../products/catalogue.js';
import { forgetReport } from '../reports/long.js';
import { mayOpen } from '../screens.js';
import { user } from '../user.js';
import { lineCard } from './line_assignment.js';
import { forgetFiles, loadPreview, previewCards, readingOptions, storedOptions } from './preview.js';
import { mayPrepare } from './roles.js';
import { loadChoices } from './target_form.js';
import { dropZone, uploadFile, writeRequest } from './upload.js';

const PART_LIFE_SECONDS = 480;

/** @param {string[]} rest @param {any[]} accounts */
export async function load([wanted], accounts) {
  const open = accounts.find(({ account }) => account === Number(wanted)) ?? accounts[0];
  const { approval } = await ask({
    'approval?': open.pending && ['staff_getApproval', { officer: me.address, item: String(open.pending.request) }],
  });
  const mayApprove = Boolean(approval?.found?.actions.includes('approve'));
  const takesFiles = open.pending ? mayApprove : mayPrepare();
  // Files that were chosen for an import are no second copy of a batch that a colleague has filed since.
  if (draft.statement && (draft.statement.compared || draft.statement.request !== open.pending?.request)) forgetFiles();
  const choices = draft.statement?.line && (await loadChoices(draft.statement.line));
  return { open, takesFiles, choices, outcome: takesFiles && draft.statement && (await loadPreview(open)) };
}

function standing({ pending, posting, reconciledDay }) {
  if (pending) return badge(t('bank.state.pending'), 'warn');
  if (posting) return badge(t('bank.state.posting'), 'warn');
  const day = reconciledDay && dateOfDay(reconciledDay, 'short');
  return h('span.soft.small', day ? t('bank.state.reconciled', { day }) : t('bank.state.none'));
}

const boardLinks = ({ account }) =>
  h('div.corner.buttons', changeLink('account', account), h('a', { href: '#products/new/account' }, t('bank.link')));

const accountList = ({ accounts, open }) =>
  h(
    'section.card.flush',
    h('div.card-head', h('h2', t('bank.accounts')), mayOpen('products') && boardLinks(open)),
    h(
      'ul.items',
      accounts.map((one) =>
        h(
          'li',
          { key: one.account },
          h(
            'a.linked-account',
            { href: `#bank/statements/${one.account}`, 'aria-current': one === open && 'true' },
            h('span.spread', h('b', one.name), h('b', amount(one.books))),
            h('span.spread', h('span.soft.small', t(`bank.kind.${one.kind}`)), standing(one)),
          ),
        ),
      ),
    ),
  );

// A part stops early when its gas runs low, so it gets all the free gas instead of an estimate.
async function postPart({ account }) {
  const { part, own } = await ask({
    part: ['bank_getPart', { account }],
    own: ['auth_account', { address: me.address }],
  });
  if (!part) return reload();
  const gas = Math.floor(Math.min(Number(own.freeGas), Limit.TX_GAS) * 0.9);
  const calls = writeRequest({ calls: [{ ...part.call, method: 'bank.post' }] });
  const say = (_, { isDone }) => t(isDone ? 'bank.done.part' : 'bank.effect.part');
  offer(encodeBody({ calls, until: me.coop.time + PART_LIFE_SECONDS, gas }), { say });
}

function postingCard(open) {
  const { done, rows, hasList } = open.posting;
  return panel(
    t('bank.posting'),
    t('bank.posting.progress', { done: formatNumber(done), rows: formatNumber(rows) }),
    h('progress', { max: rows, value: done, 'aria-label': t('bank.posting') }),
    h('p', t(hasList ? 'bank.posting.note' : 'bank.posting.elsewhere')),
    hasList && h('div.buttons', signButton(t('bank.postPart'), () => postPart(open), 'second')),
  );
}

function pendingCard({ open: { pending }, takesFiles }) {
  const { request, maker, approvals, missing, filed, rows, credits, debits, lastDay, closing, difference } = pending;
  const advice = takesFiles ? 'yours' : maker === user.address && !approvals.length ? 'own' : 'others';
  return panel(
    t('bank.pending'),
    h('a', { href: `#approvals/${request}` }, t('bank.pending.request', { n: request })),
    facts(
      [t('bank.pending.maker'), [person(maker), ' · ', date(filed, 'hour')]],
      approvals.length > 0 && [t('bank.pending.approvals'), approvals.map((one) => h('p', person(one)))],
      approvals.length + missing > 1 && [t('bank.pending.missing'), formatNumber(missing)],
      [t('bank.pending.rows'), formatNumber(rows)],
      [t('bank.moneyIn'), amount(credits)],
      [t('bank.moneyOut'), amount(debits)],
      [t('bank.closingOn', { day: dateOfDay(lastDay) }), amount(closing)],
    ),
    BigInt(difference) !== 0n && banner('bad', t('bank.pending.difference', { sum: amount(difference) })),
    h('p.soft', t(`bank.pending.${advice}`)),
  );
}

async function takeFiles(files, { pending }) {
  if (files.reduce((sum, { size }) => sum + size, 0) > Limit.STATEMENT_FILE_BYTES && files.length > 1)
    throw new Refused('bank.filesSize');
  const digests = [];
  for (const file of files) digests.push(await uploadFile(file));
  forgetReport();
  write('statement', { names: files.map(({ name }) => name), files: digests, request: pending?.request });
  reload();
}

function filesCard({ open, outcome }) {
  const title = t(open.pending ? 'bank.ownCopy' : 'bank.import', { name: open.name });
  if (!draft.statement) {
    const zone = { label: t('bank.drop'), note: t('bank.drop.note'), isMultiple: true };
    const since = dateOfDay(open.reconciledDay ?? open.startDay);
    return panel(
      title,
      null,
      dropZone(zone, (files) => takeFiles(files, open)),
      !open.pending && h('p.soft', t('bank.import.note', { day: since })),
    );
  }
  const other = button(t('bank.otherFiles'), () => (forgetFiles(), reload()), 'link');
  const names = h('p', draft.statement.names.join(t('staff.comma')));
  const problem = outcome?.problem && refusal(outcome.problem);
  return panel(title, other, names, storedOptions(open), problem, readingOptions(outcome, open));
}

export function view(data) {
  const { open, takesFiles, choices, outcome } = data;
  const main = [
    open.posting && postingCard(open),
    open.pending && pendingCard(data),
    takesFiles && filesCard(data),
    outcome && !outcome.problem && draft.statement && previewCards(outcome, open),
    !takesFiles && !open.pending && !open.posting && h('section.card', h('p.empty', t('bank.nothingWaits'))),
  ];
  return split(main, choices && draft.statement?.line ? lineCard(open, choices) : accountList(data));
}
