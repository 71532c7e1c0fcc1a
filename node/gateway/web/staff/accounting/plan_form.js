// The form of a distribution plan, and its preview. Nothing is signed before the plan has been tried.
import { Limit, PatronageSample, PatronageSource } from '../../constants.js';
import { button, draft, form, signButton, textField } from '../../controls.js';
import { h, redraw } from '../../dom.js';
import { percent, t } from '../../i18n.js';
import { inCurrency, me } from '../../me.js';
import { amount, parseAmount, parseDecimal } from '../../money.js';
import { facts } from '../../parts.js';
import { ask } from '../../rpc.js';
import { review } from '../actions/review.js';
import { list } from '../list.js';
import { banner, panel, technical } from '../parts.js';
import { capitalised, selectField, selected } from '../reports/fields.js';
import { awaitReport } from '../reports/long.js';

/** @typedef {import('../list.js').Column} Column */

const NAME_BYTES_MAX = 64;
const SAMPLES = {
  daily: PatronageSample.DAILY,
  monthEnd: PatronageSample.MONTH_END,
  lowest: PatronageSample.LOWEST_OF_MONTH,
};

/** What a plan can name. */
export async function loadChoices() {
  const { classes, products, measures, funds } = await ask({
    classes: ['shares_classes'],
    products: ['savings_products'],
    measures: ['surplus_measures'],
    funds: ['treasury_funds', { after: 0 }],
  });
  return { classes: inCurrency(classes), products: inCurrency(products), measures, funds: inCurrency(funds) };
}

/** Each option is its source, its number and the name of its measure. */
const basisOptions = ({ classes, products, measures }) => [
  ...classes.map((one) => [`${PatronageSource.SHARES} ${one.class}`, t('accounting.basis.shares', { name: one.name })]),
  [`${PatronageSource.SAVINGS} 0`, t('accounting.basis.allSavings')],
  ...products.map((one) => [
    `${PatronageSource.SAVINGS} ${one.product}`,
    t('accounting.basis.savings', { name: one.name }),
  ]),
  [`${PatronageSource.LOAN_INTEREST} 0`, t('accounting.basis.interest')],
  ...measures.map((name) => [`${PatronageSource.NOTED} 0 ${name}`, t('accounting.basis.noted', { name })]),
];
const sampleOptions = () => Object.entries(SAMPLES).map(([name, number]) => [number, t(`accounting.sample.${name}`)]);
const methodOptions = () => ['rate', 'pool'].map((name) => [name, t(`accounting.method.${name}`)]);

/** A percentage with so many decimals, as a whole number. Unless it is needed, an empty field is 0. */
const percentField = (name, label, decimals, isNeeded) => ({
  name,
  label,
  inputmode: 'decimal',
  read(typed) {
    const value = typed ? parseDecimal(typed.normalize('NFKC').replace(/\s*%$/, ''), decimals) : 0n;
    return value === null || value > 100n * 10n ** BigInt(decimals) || (isNeeded && !value) ? null : Number(value);
  },
  wrong: t('accounting.badPercent'),
});

const moneyField = (name, label, isNeeded) => ({
  name,
  label,
  inputmode: 'decimal',
  read: (typed) => (typed || isNeeded ? parseAmount(typed) || null : 0n),
  wrong: t('badAmount', { sum: amount(2550) }),
});

function readBasis(id, choices) {
  const [source, number, ...name] = selected(`basis-${id}`, basisOptions(choices)).split(' ');
  const sample = Number(source) <= PatronageSource.SAVINGS ? selected(`sample-${id}`, sampleOptions()) : 0;
  return { source: Number(source), number: Number(number), sample, account: null, name: name.join(' ') };
}

function lineItems(id, at, choices) {
  function remove() {
    draft.lines = draft.lines.filter((one) => one !== id);
  }
  const isPool = selected(`method-${id}`, methodOptions()) === 'pool';
  return [
    h(
      'div.spread.whole',
      h('h3', h('b', t('accounting.line', { n: at + 1 }))),
      draft.lines.length > 1 && button(t('accounting.remove'), remove, 'link'),
    ),
    textField(`name-${id}`, t('accounting.lineName'), NAME_BYTES_MAX, true),
    selectField(`basis-${id}`, t('accounting.basis'), basisOptions(choices)),
    readBasis(id, choices).sample > 0
      ? selectField(`sample-${id}`, t('accounting.sample'), sampleOptions())
      : h('span'),
    selectField(`method-${id}`, t('accounting.method'), methodOptions()),
    isPool
      ? moneyField(`pool-${id}`, t('accounting.pool'), true)
      : percentField(`rate-${id}`, t('accounting.rate'), 4, true),
    percentField(`tax-${id}`, t('accounting.taxRate'), 2, false),
    percentField(`kept-${id}`, t('accounting.keptRate'), 2, false),
  ];
}

const fundsOf = ({ funds }) => [{ fund: 0, name: t('accounting.reserve') }, ...funds];

/** The arguments of `surplus.plan`, as JSON-RPC writes them. */
function readTerms(values, year, choices) {
  const line = (id) => ({
    name: values[`name-${id}`],
    points: readBasis(id, choices),
    ratePpm: values[`rate-${id}`] ?? 0,
    pool: String(values[`pool-${id}`] ?? 0),
    taxBp: values[`tax-${id}`],
    taxBy: '',
    keptBp: values[`kept-${id}`],
    cost: false,
    stay: false,
    outside: null,
  });
  const funds = fundsOf(choices).map(({ fund }) => ({ fund, amount: String(values[`fund-${fund}`]) }));
  return { asset: me.asset, year, lines: draft.lines.map(line), funds: funds.filter((one) => one.amount !== '0') };
}

/** What is in the form; a preview counts only while that stays the same. */
const typed = () => JSON.stringify({ ...draft, preview: null });

/** @param {number} year @param {any} choices */
export function planForm(year, choices) {
  draft.lines ??= [0];
  draft['name-0'] ??= t('accounting.dividend');
  function add() {
    draft.lines = [...draft.lines, Math.max(...draft.lines) + 1];
  }
  async function preview(values) {
    const [terms, of] = [readTerms(values, year, choices), typed()];
    const answer = await awaitReport('staff_previewPlan', terms, ({ outcome, refusal }) => outcome ?? refusal);
    draft.preview = { ...answer, terms, of };
    redraw();
  }
  const items = [
    ...draft.lines.flatMap((id, at) => lineItems(id, at, choices)),
    h('div.whole', draft.lines.length < Limit.PLAN_LINES && button(t('accounting.addLine'), add, 'link')),
    h('h3.whole', h('b', t('accounting.toFunds'))),
    ...fundsOf(choices).map(({ fund, name }) => moneyField(`fund-${fund}`, capitalised(name), false)),
  ];
  return panel(
    t('accounting.planOf', { year }),
    null,
    h('div.plan-form', form(items, t('accounting.preview'), preview, 'second')),
  );
}

/** What a plan gives, in all or to some members. @param {string} id @param {any[]} rows */
export function sumsList(id, rows) {
  const amounts = ['gross', 'tax', 'kept', 'paid'].filter(
    (key) => ['gross', 'paid'].includes(key) || rows.some((one) => one[key] !== '0'),
  );
  const first = { key: 'name', label: t('accounting.lineName') };
  const columns = /** @type {Column[]} */ ([
    ...(id === 'examples'
      ? [{ key: 'member', label: t('accounting.member'), kind: 'person' }, first]
      : [first, { key: 'rows', label: t('accounting.members'), kind: 'number' }]),
    ...amounts.map((key) => ({ key, label: t(`accounting.sum.${key}`), kind: 'amount' })),
  ]);
  return list({
    id,
    title: t(`accounting.${id}`),
    rows,
    columns,
    sort: id === 'examples' ? 'gross' : '',
    hasTools: false,
  });
}

const breach = ({ meaning, limitBp, nowBp, thenBp }) => {
  const [limit, now, then] = [limitBp, nowBp, thenBp].map((bp) => (bp === null ? '–' : percent(bp * 100)));
  return banner('warn', t('accounting.breach', { meaning, limit }), t('accounting.breach.note', { now, then }));
};

/** @param {boolean} maySubmit */
export function previewPanel(maySubmit) {
  const { outcome, refusal, terms, of } = draft.preview ?? {};
  const title = t('accounting.preview');
  if (of !== typed()) return panel(title, null, h('p.empty', t('accounting.noPreview')));
  if (refusal) {
    const where = refusal.line !== null && t('accounting.inLine', { n: refusal.line + 1 });
    return panel(
      title,
      null,
      h('div', { role: 'alert' }, banner('bad', refusal.what, where)),
      technical(h('p.small', refusal.why)),
    );
  }
  const send = () => review([['surplus.plan', terms]]);
  return panel(
    title,
    null,
    sumsList('totals', outcome.lines),
    facts(
      ...['result', 'carried', 'reserves', 'funds', 'left'].map((key) => [
        t(`accounting.step.${key}`),
        amount(outcome[key]),
      ]),
    ),
    outcome.notes.map((note) => banner('warn', note)),
    outcome.breaches.map(breach),
    h('h3', h('b', t('accounting.examples'))),
    sumsList('examples', outcome.examples),
    h(
      'div.foot',
      maySubmit ? signButton(t('accounting.submitPlan'), send) : h('p.soft', t('accounting.boardSubmits')),
    ),
  );
}
