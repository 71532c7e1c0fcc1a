// What the gateway has read from statement files: the sums, each new entry with its match, and the signature.
import { act } from '../../act.js';
import { button, draft, form, signButton } from '../../controls.js';
import { h, reload } from '../../dom.js';
import { dateOfDay, formatNumber, t } from '../../i18n.js';
import { amount, parseAmount, price } from '../../money.js';
import { review } from '../actions/review.js';
import { list, listQuery } from '../list.js';
import { movedDatesBanner } from '../moved_dates.js';
import { badge, banner, keyFigure, panel } from '../parts.js';
import { person, personText } from '../people.js';
import { capitalised, dayField, dayOfIso, isIsoDay, selectField, selected } from '../reports/fields.js';
import { forgetReport, loadReport, whenReady } from '../reports/long.js';
import { discrepancyList } from './discrepancies.js';
import { lineButton } from './line_assignment.js';
import { mayPrepare } from './roles.js';
import { readColumns, writeRequest } from './upload.js';

const LINES = 'statement-lines';
const NEED_OPTIONS = ['statement.refused', 'reader.outside'];
const UNMATCHED = ['none', 'undecided'];

export function forgetFiles() {
  for (const name of ['statement', 'dates', 'columns', 'closing', 'since', 'until', 'difference']) delete draft[name];
  forgetReport();
}

/** Have the chosen files read for an import, or compared with the batch that waits. @param {any} open */
export function loadPreview({ account, pending }) {
  const { files, options, difference, assignments } = draft.statement;
  const subject = pending ? { request: pending.request } : { account, assignments };
  return loadReport(
    pending ? 'bank_checkStatement' : 'bank_previewStatement',
    { ...subject, files, ...options, difference },
    ({ preview }) => preview,
    { offset: listQuery(LINES).skip },
  );
}

function readAgain(changes) {
  Object.assign(draft.statement, changes);
  forgetReport();
  reload();
}

/** Minor units of a balance that somebody has typed, which may be below zero; null if it is no amount. */
function readBalance(typed) {
  const [, sign, digits] = typed.normalize('NFKC').match(/^([-−+]?)\s*(.*)$/s);
  const value = parseAmount(digits);
  return value === null ? null : String(sign && sign !== '+' ? -value : value);
}

const balanceField = (name, label, isNeeded) => ({
  name,
  label,
  read: (typed) => (typed || isNeeded ? readBalance(typed) : undefined),
  wrong: t('badAmount', { sum: amount(2550) }),
  class: 'amount',
});

/** The stored options that apply, since they change what an officer sees in their own download. @param {any} open */
export function storedOptions({ dates, columns }) {
  const given = draft.statement?.options ?? {};
  const used = [dates && !given.dates && t(`bank.dates.${dates}`), !given.columns && columns].filter(Boolean);
  return used.length > 0 && h('p.soft', t('bank.options.stored', { options: used.join(' · ') }));
}

/** Options with which the files have been read can be stored, and stored ones removed. */
function storeButtons(outcome, { account, dates, columns }) {
  const given = draft.statement.options ?? {};
  const store = (options) => () => review([['bank.set_reading_options', { account, ...options }]]);
  const next = { dates: given.dates ?? dates, columns: given.columns?.join(',') ?? columns };
  const isNew = outcome && !outcome.problem && (next.dates !== dates || next.columns !== columns);
  return h(
    'div.buttons',
    isNew ? button(t('bank.options.store'), store(next), 'second') : null,
    dates || columns ? button(t('bank.options.clear'), store({ dates: '', columns: '' }), 'link') : null,
  );
}

const optionalDay = (name, label) => ({
  ...dayField(name, label),
  read: (typed) => (typed ? (isIsoDay(typed) ? dayOfIso(typed) : null) : undefined),
});

/**
 * What a file can leave open. It is unfolded when the files were refused.
 * @param {any} outcome
 * @param {any} [open] the account of an import; a comparison has none
 */
export function readingOptions(outcome, open) {
  const orders = ['', 'dmy', 'mdy'].map((order) => [order, t(`bank.dates.${order || 'file'}`)]);
  const fields = [
    selectField('dates', t('bank.dates'), orders),
    { name: 'columns', label: t('bank.columns'), placeholder: 'day,text,debit,credit,balance' },
    balanceField('closing', t('bank.closingField'), false),
    optionalDay('since', t('bank.firstDay')),
    !open?.pending && optionalDay('until', t('bank.lastDay')),
  ];
  const submit = ({ columns, closing, since, until }) => {
    const dates = selected('dates', orders) || undefined;
    const options = { dates, columns: readColumns(columns), closing, since, until };
    readAgain({ options, assignments: [], line: null });
  };
  return h(
    'details.reading-options',
    { open: NEED_OPTIONS.includes(outcome?.problem?.slug) || Boolean(draft.statement.options) },
    h('summary', t('bank.options')),
    form(fields, t('bank.readAgain'), submit, 'second'),
    open && storeButtons(outcome, open),
  );
}

function figures({ new: added, known, leftOut, unmatched, credits, debits, closing, lastDay }) {
  const others = [t('bank.known', { count: formatNumber(known) }), leftOut && t('bank.leftOut', { n: leftOut })];
  return h(
    'div.figures.statement-figures',
    keyFigure(t('bank.newEntries'), formatNumber(added), others.filter(Boolean).join(' · ')),
    keyFigure(t('bank.unmatched'), formatNumber(unmatched), t('bank.unmatched.note'), unmatched ? 'warn' : 'plain'),
    keyFigure(t('bank.moneyIn'), amount(credits), t('bank.andOut', { sum: amount(debits) })),
    keyFigure(t('bank.closing'), amount(closing), dateOfDay(lastDay)),
  );
}

/** The confirmation is made of the signed call. An approval names a request, whose sums the gateway has compared. */
function sign(preview, { name }) {
  const say = ({ name: method, values }, { isDone = false } = {}) => {
    if (!['bank.import_statement', 'controls.approve'].includes(method)) return null;
    const { lastDay, closing, credits, debits } = method === 'controls.approve' ? preview : values;
    const sums = { closing: price(closing), credits: price(credits), debits: price(debits) };
    const key = `bank.${isDone ? 'done' : 'effect'}.${method === 'controls.approve' ? 'approve' : 'import'}`;
    return t(key, { name, day: dateOfDay(lastDay), ...sums });
  };
  const warning = () => preview.gap && banner('bad', t('bank.accepting', { sum: amount(preview.gap.difference) }));
  return act(writeRequest(preview), { say, more: warning, done: forgetFiles });
}

function gapNotice({ gap, closing, books, calls, request }) {
  const sums = { closing: amount(closing), books: amount(books), day: dateOfDay(gap.day) };
  const isAccepted = calls.length + request.length > 0;
  const field = balanceField('difference', t('bank.difference.field'), true);
  return [
    banner('bad', t('bank.gap', { sum: amount(gap.difference) }), t('bank.gap.note', sums)),
    !isAccepted &&
      h(
        'details',
        h('summary', t('bank.difference.accept')),
        h('p.soft', t('bank.difference.note')),
        draft.statement.difference && h('p.wrong', { role: 'alert' }, t('bank.difference.other')),
        form([field], t('continue'), readAgain, 'second'),
      ),
  ];
}

function correctionCard(preview, { pending }) {
  const { toCorrect, corrections, warnings, discrepancies } = preview;
  const correct = () => review(writeRequest({ request: corrections }), { done: forgetFiles });
  return (
    warnings.length + discrepancies.length > 0 &&
    panel(
      t('bank.discrepancies'),
      null,
      toCorrect > 0 &&
        banner('bad', t('bank.toCorrect', { n: toCorrect }), t(`bank.toCorrect.${pending ? 'reject' : 'note'}`)),
      discrepancyList(preview),
      toCorrect > 0 && !pending && mayPrepare() && h('div.buttons', signButton(t('bank.correctEntries'), correct)),
    )
  );
}

function verdict(preview, open) {
  const { calls, request, gap, isNeeded, misdirected, waitingMembers } = preview;
  if (!isNeeded && !open.pending) return banner('good', t('bank.nothingNew'), t('bank.nothingNew.note'));
  const wrongMember = ({ item, member }) =>
    banner(
      'bad',
      t('bank.misdirected', { who: personText(member) }),
      h('a', { href: `#bank/items/${item}` }, t('bank.correctItem', { n: item })),
    );
  return [
    misdirected.map(wrongMember),
    waitingMembers.map((member) => banner('warn', t('bank.ownLines', { who: personText(member) }))),
    movedDatesBanner(preview.movedDates),
    gap && gapNotice(preview),
    calls.length + request.length > 0 &&
      h(
        'div.spread',
        h(gap ? 'p' : 'p.passed', t(open.pending ? 'bank.copyAgrees' : gap ? 'bank.accepted' : 'bank.agrees')),
        signButton(t(open.pending ? 'bank.approve' : 'bank.send'), () => sign(preview, open)),
      ),
  ];
}

const purposeOf = ({ member, kind, text }) => (member && kind !== 'member' ? `${capitalised(text)} · ` : null);

const matchCell = ({ rule, target }) =>
  UNMATCHED.includes(rule)
    ? badge(t('bank.notMatched'), 'warn')
    : [
        h('p', target.member ? person(target.member) : capitalised(target.text)),
        h('p.soft.small', purposeOf(target), t(`bank.rule.${rule}`)),
      ];

/** The payer and the text of an entry. @param {{party: string, text: string}} entry */
export const detailsCell = ({ party, text }) => [party && h('p', h('b', party)), h('p.soft.small.entry-text', text)];

const dayCell = ({ day, isPart }) => (isPart ? t('bank.part') : dateOfDay(day));

/** @returns {import('../list.js').Column[]} */
const actionColumns = (open) =>
  open.pending
    ? []
    : [{ key: 'actions', label: t('till.actions'), kind: 'actions', cell: (one) => lineButton(open, one) }];

const lineList = ({ lines, lineCount }, open) =>
  list({
    id: LINES,
    title: t('bank.newEntries'),
    rows: lines.slice(0, listQuery(LINES).limit),
    total: lineCount,
    isFixed: true,
    hasTools: false,
    empty: t('bank.noNewEntries'),
    columns: [
      { key: 'day', label: t('bank.day'), kind: 'day', cell: dayCell },
      { key: 'text', label: t('bank.details'), cell: detailsCell },
      { key: 'amount', label: t('amount'), kind: 'amount' },
      { key: 'target', label: t('bank.goesTo'), cell: matchCell },
      ...actionColumns(open),
    ],
  });

/** @param {import('../reports/long.js').Outcome} outcome @param {any} open the account */
export const previewCards = (outcome, open) =>
  whenReady(outcome, ({ preview }) => [
    figures(preview),
    correctionCard(preview, open),
    panel(t('bank.newEntries'), null, verdict(preview, open), lineList(preview, open)),
  ]);
