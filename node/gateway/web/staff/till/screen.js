// The screen Till: #till is the user's own today, and #till/CODE/DAY any till that the user may read, on any day.
import { button } from '../../controls.js';
import { go, h } from '../../dom.js';
import { date, dateOfDay, formatNumber, t, today } from '../../i18n.js';
import { me } from '../../me.js';
import { amount, price, symbol } from '../../money.js';
import { capitalised, facts, hint } from '../../parts.js';
import { ask, call } from '../../rpc.js';
import { isoDay, tillCode } from '../../statement/document.js';
import { list, listQuery } from '../list.js';
import { badge, banner, head, keyFigure, panel, split } from '../parts.js';
import { printDocument } from '../print.js';
import { holds } from '../user.js';
import { bankButton, countButton, drawButton, handOverButton, tillName } from './moves.js';
import { pendingItem } from './pending.js';
import { numberOf, postedBanner, reprintButton, stateBadge } from './receipts.js';
import { keepCounter, requestBanners } from './requests.js';
import { reverseButton } from './reversal.js';

/** The user's own till, the other tills, and the cash that waits. */
export const loadCounter = () => call('staff_getCounter', { officer: me.address, asset: me.asset }).then(keepCounter);

/** @param {string[]} rest */
export async function load([code, day = isoDay(today())]) {
  const counter = await loadCounter();
  const named = counter.tills.find((one) => tillCode(one.teller) === code)?.teller;
  const teller = named ?? (counter.till && me.address);
  const wanted = teller && { officer: me.address, teller, asset: me.asset, day };
  const { sort, skip, limit } = listQuery('entries');
  const found = await ask({
    entries: wanted && !sort && ['staff_listTillEntries', { ...wanted, skip, limit }],
    'summary?': wanted && ['teller_getDay', wanted],
  });
  // The gateway lists the newest first. Any other order needs the whole day.
  const loadAll = () => loadWholeDay(wanted);
  const rows = found.entries ? mergeEntries(found.entries) : wanted && (await loadAll());
  return { counter, teller, day, summary: found.summary, entries: { rows, total: found.entries?.total, loadAll } };
}

const mergeEntries = ({ items, transfers }) =>
  [...items, ...transfers].sort((a, b) => b.height - a.height || b.index - a.index);

const keyOfEntry = ({ height, index, balance }) => `${height}.${index}.${balance}`;

async function loadWholeDay(wanted) {
  const rows = new Map(); // an entry that is posted meanwhile moves another onto the next page
  for (let skip = 0, leftOut = 1; leftOut > 0; ) {
    const page = await call('staff_listTillEntries', { ...wanted, skip });
    for (const one of mergeEntries(page)) rows.set(keyOfEntry(one), one);
    leftOut = page.leftOut;
    skip = page.total - leftOut;
  }
  return [...rows.values()];
}

export const loadCard = async () => (holds('cashier') ? loadCounter().then((one) => one.till && one) : null);

/** The card of the user's own till, below the menu. @param {any} counter */
export const card = ({ till, canCount }) =>
  h(
    'section.card.till-card',
    { 'aria-label': t('till.own') },
    h('p.soft.small', t('till.coded', { code: tillCode(me.address) })),
    h('p.balance', amount(till.balance)),
    h('p.soft.small', t('till.limit', { sum: amount(till.floatLimit) })),
    h('p.soft.small', t('till.leftToday', { sum: amount(till.headroom.today) })),
    h('p.soft.small', t('till.receiptsToday', { n: till.receiptsToday })),
    canCount && countButton(me.address, till.balance, 'second'),
  );

/** The receipt that an entry has issued. Cash that moves the other way undoes a receipt. */
const issuedBy = (entry) => (BigInt(entry.amount) > 0n ? entry.deposit : entry.debit);

function entryButtons(entry) {
  const { member, party, deposit } = entry;
  const isDeposit = BigInt(entry.amount) > 0n;
  const hasReceipt = member && (deposit ? isDeposit : !isDeposit);
  return [
    hasReceipt && holds('cashier', 'treasurer') && reprintButton(member, entry, isDeposit),
    reverseButton(issuedBy(entry), party),
  ];
}

function describe(entry) {
  const issued = issuedBy(entry);
  if (!issued) return capitalised(entry.label);
  if (issued.kind === 'transfer') return t('till.transferOf', { sum: amount(issued.amount) });
  const title = t(`till.title.${issued.kind}`);
  return issued.valueDay ? t('till.onPaper', { title, day: dateOfDay(issued.valueDay) }) : title;
}

function entriesPanel({ entries, teller, day }) {
  const state = (one) => stateBadge(issuedBy(one));
  /** @type {import('../list.js').Column[]} */
  const columns = [
    { key: 'time', label: t('till.time'), kind: 'time', cell: (one) => date(one.time, 'clock') },
    { key: 'number', label: t('statement.reference'), value: numberOf, cell: (one) => h('span.num', numberOf(one)) },
    { key: 'party', label: t('till.party'), kind: 'person' },
    {
      key: 'label',
      label: t('statement.description'),
      value: (one) => [describe(one), state(one)?.textContent].filter(Boolean).join(' · '),
      cell: (one) => [describe(one), ' ', state(one)],
    },
    { key: 'amount', label: t('amount'), kind: 'amount' },
    { key: 'actions', label: t('till.actions'), kind: 'actions', cell: entryButtons },
  ];
  const title = t(day === isoDay(today()) ? 'till.today' : 'till.entries');
  const note = `${tillName(teller)} · ${dateOfIso(day)}`;
  return panel(
    title,
    t('statement.currency', { symbol: symbol() }),
    list({ id: 'entries', title, note, columns, ...entries, key: keyOfEntry, empty: t('till.noEntries') }),
  );
}

const dateOfIso = (day) => dateOfDay(Date.parse(day) / 86_400_000);

function dayFacts({ opening, sums, closing, counted, difference, owed }, isWaiting) {
  return facts(
    [t('statement.opening'), amount(opening)],
    ...sums.map((one) => [`${capitalised(one.label)} (${one.entries})`, amount(one.amount)]),
    [t('statement.closing'), amount(closing)],
    [t('till.countedFact'), counted === null ? t(isWaiting ? 'till.countWaits' : 'till.notCounted') : amount(counted)],
    counted !== null && [t('till.difference'), amount(difference)],
    BigInt(owed) > 0n && [t('till.owed'), amount(owed)],
  );
}

function dayPanel({ summary, teller, day, counter }) {
  const requests = counter.tills.find((one) => one.teller === teller)?.requests ?? [];
  const isWaiting = day === isoDay(today()) && requests.some(({ kind }) => kind === 'count');
  const report = () => dayFacts(summary, isWaiting);
  const signatures = () => ['till.teller', 'till.checker'].map((key) => h('p.signature', t(key)));
  const heading = { title: t('till.dayReport'), note: `${tillName(teller)} · ${dateOfIso(day)}`, paper: 'a5' };
  const printDay = () => printDocument(/** @type {any} */ (heading), h('div.receipt', report(), signatures()));
  return panel(
    t('till.dayReport'),
    button(t('till.printDay'), printDay, 'link'),
    report(),
    summary.movedSince && hint(t('till.movedSince')),
  );
}

function figures({ balance, floatLimit, dailyLimit, fourEyesLimit, headroom }) {
  const limit = (sum) => t('till.limit', { sum: amount(sum) });
  return h(
    'div.figures',
    keyFigure(t('till.balance'), amount(balance), t('till.fourEyes', { sum: amount(fourEyesLimit) })),
    keyFigure(t('till.room'), amount(headroom.inTill), limit(floatLimit)),
    keyFigure(t('till.left'), amount(headroom.today), limit(dailyLimit)),
    keyFigure(t('till.quota'), formatNumber(headroom.deposits), t('till.quotaNote')),
  );
}

function tillsPanel({ tills, custodians, checksTills, canCount }) {
  const buttons = (one) => [
    custodians.includes(me.address) && BigInt(one.balance) > 0n && bankButton(one),
    holds('treasurer') && canCount && countButton(one.teller, one.balance, 'link'),
  ];
  /** @type {import('../list.js').Column[]} */
  const columns = [
    { key: 'teller', label: t('till.till'), value: (one) => tillName(one.teller) },
    { key: 'balance', label: t('till.balance'), kind: 'amount' },
    { key: 'actions', label: t('till.actions'), kind: 'actions', cell: buttons },
  ];
  const route = checksTills ? (one) => `till/${tillCode(one.teller)}` : undefined;
  const title = t('till.tills');
  return panel(
    title,
    t('statement.currency', { symbol: symbol() }),
    list({ id: 'tills', title, columns, rows: tills, route, key: (one) => one.teller, empty: t('till.noTills') }),
  );
}

function pendingPanel(counter, teller) {
  const tills = counter.tills.filter((one) => one.requests.length && [one.teller, null].includes(teller));
  const requests = tills.map((one) => [!teller && h('h3', tillName(one.teller)), requestBanners(one.requests)]);
  const items = counter.pending.filter((one) => one.isIn || one.cashier === me.address || !counter.till);
  return panel(
    t('till.pending'),
    items.length > 0 && badge(items.length, 'warn'),
    requests,
    items.map((one) => pendingItem(one, counter)),
    !items.length && !tills.length && h('p.empty', t('till.nothingPending')),
  );
}

function dayField(teller, day) {
  const isDay = (typed) => typed >= isoDay(0) && typed <= isoDay(today());
  const onchange = ({ target }) => isDay(target.value) && go(`till/${tillCode(teller)}/${target.value}`);
  return h(
    'label.field.day',
    h('span.unseen', t('till.day')),
    h('input', { type: 'date', value: day, max: isoDay(today()), onchange }),
  );
}

/** @param {any} data */
export function view(data) {
  const { counter, teller, day, summary } = data;
  const own = teller === me.address && counter.till;
  const isNearlyFull = own && BigInt(own.headroom.inTill) * 10n < BigInt(own.floatLimit);
  const tillButtons = own && [drawButton(counter), handOverButton(counter, false), handOverButton(counter, true)];
  const seesTills = counter.checksTills || counter.custodians.includes(me.address);
  return [
    head(teller ? tillName(teller) : t('till.tills'), teller && dayField(teller, day), tillButtons),
    h('div.outcome', { role: 'status' }, postedBanner()),
    isNearlyFull && banner('warn', t('till.noRoom', { sum: price(own.headroom.inTill) }), t('till.goToBank')),
    own && figures(own),
    split(
      [teller && entriesPanel(data), seesTills && tillsPanel(counter)],
      [
        (counter.till || counter.checksTills) && pendingPanel(counter, teller),
        summary && dayPanel(data),
        counter.custodians.includes(me.address) && panel(t('till.bank'), null, h('p', t('till.bank.note'))),
      ],
    ),
  ];
}
