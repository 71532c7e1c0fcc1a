// The form of a product, charge, role or rule, in the notation of node/backoffice/terms.
// The gateway turns what was typed into calls, and the review describes those calls from their bytes.
import { METHODS } from '../../calls.js';
import { draft, form, input, write } from '../../controls.js';
import { go, h, reload } from '../../dom.js';
import { hasText, t } from '../../i18n.js';
import { symbol } from '../../money.js';
import { findMethod, typeName } from '../../methods/book.js';
import { decodeProgram } from '../../methods/programs.js';
import { capital, titleOf } from '../../methods/values.js';
import { call } from '../../rpc.js';
import { select } from '../actions/controls.js';
import { listRoles } from '../actions/form.js';
import { review } from '../actions/review.js';
import { banner, head } from '../parts.js';
import { personText } from '../people.js';
import { officeTitle } from '../user.js';

const PATH = 'terms.';
/** The keys that a long form shows at once; the others are folded. */
const MAIN_KEYS = {
  account: 'name kind currency custodian numbers start_day opening rules',
  loan: 'name currency rate method least most instalments every fee fee_rate penalty_rate savings_multiple guarantors_least covered automatic',
  vote: 'name quorum approval discussion voting wait sponsors decides',
};
/** Labels of keys that stand for more than their first argument. */
const OWN_LABELS = { instalments: 'rows', allowance: 'classBp', numbers: 'accountNumbers' };
const BANK_ROUTES = { account: 'bank', employer: 'bank/payroll' };
const TABS = {
  charge: 'charges',
  office: 'officers',
  vote: 'votes',
  ballot: 'votes',
  loan: 'products',
  savings: 'products',
  shares: 'products',
};

/** @param {string[]} rest `new/loan`, `new/loan/TEMPLATE`, or `change/loan/2` */
export async function loadTerms([mode, name, which]) {
  const item = decodeURIComponent(which ?? '');
  const params = mode === 'new' ? { form: name, like: item } : { form: name, changes: item };
  const [found, roles] = await Promise.all([call('terms_getForm', params), listRoles()]);
  const custodians = name === 'account' ? (await call('staff_listOffices')).custodians : [];
  // A rule that the co-op has never set starts from its template.
  const isUnset = !found && !item;
  const sheet = isUnset ? await call('terms_getForm', { form: name }) : found;
  return { params: isUnset ? { form: name } : params, sheet, lists: { roles, custodians }, isNew: mode === 'new' };
}

/** The notation reads units in the reader's language too. */
const inOwnWords = (text) =>
  text.replace(/([\d,]+) (second|minute|hour|day|week|month|time)s?\b/g, (_, n, unit) =>
    t(`products.unit.${unit}`, { n: n === '1' ? 1 : n }),
  );

function nameOption(field, [word, value]) {
  const leaf = field.item ?? field;
  if (typeof value === 'boolean') return t(value ? 'form.yes' : 'form.no');
  if (Array.isArray(value)) return word in METHODS ? titleOf(word) : word.replace(/[._]/g, ' ');
  if (leaf.kind === 'proposal type') return typeName(word);
  if (value === 0 && !leaf.options) return t(leaf.isPaper ? 'form.paper' : 'form.none');
  const isNamedNumber = leaf.options && /^[\x20-\x7e]*$/.test(word);
  return (isNamedNumber && leaf.options.find(([number]) => number === value)?.[2]) || word;
}

function several(path, label, options, chosen) {
  const text = (word) => capital(options.find(([one]) => one === word)?.[1] ?? word);
  const take = (word) => () =>
    write(
      path,
      chosen.filter((one) => one !== word),
    );
  const chip = (word) =>
    h(
      'li',
      { key: word },
      text(word),
      h(
        'button.link',
        { type: 'button', onclick: take(word), 'aria-label': t('products.take', { item: text(word) }) },
        '✕',
      ),
    );
  const left = options.filter(([word]) => !chosen.includes(word)).sort((a, b) => a[1].localeCompare(b[1]));
  return [
    h('p.label', label),
    chosen.length > 0 && h('ul.chips', chosen.map(chip)),
    left.length > 0 &&
      select(path, t('products.add', { label }), left, undefined, (word) => write(path, [...chosen, word])),
  ];
}

function listOptions({ key, options }, field, { roles, custodians }) {
  if ((field.item ?? field).kind === 'role')
    return [['', t('form.none')], ...roles.map(({ number, name }) => [number, name])];
  if (key !== 'custodian') return options?.map((one) => [one[0], nameOption(field, one)]);
  const holders = [...new Set(custodians.map(({ address }) => address))];
  return [['', t('products.noCustodian')], ...holders.map((one) => [one, personText(one)])];
}

function control({ key, value, options }, field, lists, isWrong) {
  const [path, leaf] = [PATH + key, field.item ?? field];
  const plain = key in OWN_LABELS ? t(`label.${OWN_LABELS[key]}`) : field.label;
  const label = leaf.form === 'money' ? `${plain} (${symbol()})` : plain;
  const listed = listOptions({ key, options }, field, lists);
  if (Array.isArray(value)) return several(path, label, listed, draft[path] ?? value);
  const props = { type: key === 'start_day' && 'date', 'aria-invalid': isWrong && 'true' };
  if (!listed) return input({ name: path, label, value: draft[path] ?? inOwnWords(value), ...props });
  if (leaf.kind === 'role' && !listed.some(([role]) => role === value)) listed.push([value, officeTitle(value)]);
  return select(path, label, listed, draft[path] ?? value, (word) => write(path, word));
}

function term(entry, fields, lists) {
  const [field, problem] = [fields.find(({ name }) => name === entry.field), draft.problems?.[entry.key]];
  const bands = entry.hasBands && [t('form.fullStop'), t('form.space'), t('products.stepsHelp')];
  return h(
    Array.isArray(entry.value) ? 'div.term.whole' : 'div.term',
    control(entry, field, lists, Boolean(problem)),
    problem && h('p.wrong', { role: 'alert' }, t('products.expected', { right: problem })),
    capital(entry.help) !== field.label && h('p.small.soft', capital(entry.help), bands),
  );
}

/**
 * The calls for what was edited, or null after the mistakes were marked.
 * @returns {Promise<import('../../calls.js').Call[] | null>}
 */
export async function prepareTerms({ params, sheet }) {
  const edited = sheet.entries.filter(({ key }) => PATH + key in draft);
  const values = Object.fromEntries(edited.map(({ key }) => [key, draft[PATH + key]]));
  const { program, problems } = await call('terms_prepare', { ...params, values });
  const others = Object.keys(problems).filter((key) => !sheet.entries.some((one) => one.key === key));
  write('problems', program ? null : problems);
  write(
    'refusal',
    !program &&
      (Object.keys(problems).length ? others.map((key) => capital(problems[key])).join(' ') : t('products.unchanged')),
  );
  document.querySelector('.term [aria-invalid]')?.closest('details')?.setAttribute('open', '');
  /** @type {HTMLElement} */ (document.querySelector('.term [aria-invalid]'))?.focus();
  return program ? decodeProgram(program).map(({ name, values: given }) => [name, given]) : null;
}

function title({ params: { form: name }, sheet, isNew }) {
  if (hasText(`products.rule.${name}`)) return t(`products.rule.${name}`);
  if (isNew || !sheet?.name) return hasText(`products.new.${name}`) ? t(`products.new.${name}`) : t('products.change');
  const called = { office: officeTitle, vote: typeName, ballot: typeName }[name]?.(sheet.name) ?? sheet.name;
  return t('products.change.named', { name: t('quoted', { text: called }) });
}

function templates({ params: { form: name }, sheet }) {
  const called = (one) =>
    hasText(`products.template.${one}`)
      ? t(`products.template.${one}`)
      : name === 'office'
        ? officeTitle(one)
        : name === 'vote'
          ? typeName(one)
          : one;
  const choose = (one) => go(`products/new/${name}/${encodeURIComponent(one)}`);
  const options = sheet.templates.map((one) => [one, called(one)]);
  return options.length > 1 && h('div.terms', select('like', t('products.template'), options, sheet.like, choose));
}

export function termsView(data) {
  const { params, sheet, lists } = data;
  const list = BANK_ROUTES[params.form] ?? `products/${TABS[params.form] ?? 'limits'}`;
  const top = head(title(data), null, h('a.button.quiet', { href: `#${list}` }, t('products.back')));
  if (!sheet) return [top, banner('bad', t('products.missing'))];
  const { fields } = findMethod(sheet.method);
  const isMain = ({ key }) => MAIN_KEYS[params.form]?.split(' ').includes(key) ?? true;
  const grid = (entries) =>
    h(
      'div.terms',
      entries.map((entry) => term(entry, fields, lists)),
    );
  const more = sheet.entries.filter((entry) => !isMain(entry));
  const submit = async () => {
    const calls = await prepareTerms(data);
    // The receipt stays open until it is closed; the form then starts from what the chain has.
    const done = () => (sheet.entries.forEach(({ key }) => delete draft[PATH + key]), reload());
    if (calls) await review(calls, { done });
  };
  const items = [
    templates(data),
    grid(sheet.entries.filter(isMain)),
    more.length > 0 && h('details', h('summary', t('products.moreTerms', { n: more.length })), grid(more)),
    draft.refusal && h('div', { role: 'alert' }, banner('bad', draft.refusal)),
  ];
  return [top, h('section.card.terms-form', form(items, t('actions.review'), submit))];
}
