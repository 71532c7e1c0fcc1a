// Choosing where money goes, for an open item and for a line in a statement's preview.
import { choice, draft, form, signButton, write } from '../../controls.js';
import { h, reload } from '../../dom.js';
import { t } from '../../i18n.js';
import { inCurrency, me } from '../../me.js';
import { ask, call } from '../../rpc.js';
import { memberPicker, personText, pickedMember } from '../people.js';
import { capitalised, selectField, selected } from '../reports/fields.js';

const CLASSES = { credit: [4090, 1410, 2110, 2120, 1030], debit: [5020, 1410, 1510, 2090, 2110, 2120, 1030] };
/** What stands in the place of a member who is needed and was not chosen. */
const MISSING = null;

export const pickMember = (wrong) =>
  memberPicker({ name: 'member', label: t('bank.way.member'), choose: reload, wrong });

export function forgetTarget() {
  for (const name of ['way', 'member', 'to', 'memberTarget', 'accountTarget']) delete draft[name];
}

async function listBudgetLines() {
  const funds = inCurrency(await call('treasury_funds', { after: 0 }));
  return (await Promise.all(funds.map(({ fund }) => call('treasury_budget', { fund })))).flat();
}

/** Load the targets that an item or a line can have. @param {any} found */
export async function loadChoices(found) {
  const member = pickedMember('member');
  const { own, chart } = await ask({
    'own?': member && ['bank_getReferences', { address: member.address }],
    'chart?': found && ['staff_getChartOfAccounts', { asset: me.asset }],
  });
  const lines = found && BigInt(found.amount) < 0n ? await listBudgetLines() : [];
  return { found, references: own?.references ?? [], lines, named: chart?.named ?? [] };
}

/** @param {any[]} suggestions @param {(to: string) => any} take */
export function suggestionList(suggestions, take) {
  const row = ({ target, member, reason, text }) =>
    h(
      'li',
      h('span', h('b', member ? personText(member) : capitalised(text)), h('p.soft.small', t(`bank.reason.${reason}`))),
      signButton(t('bank.useSuggestion'), () => take(target), 'second'),
    );
  return suggestions.length > 0 && [h('h3', t('bank.suggestions')), h('ul.lines.suggestions', suggestions.map(row))];
}

/** The fields that choose a target in the chosen way, and how to read the target from them. */
function targetFields(way, { found, references, lines, named }) {
  if (way === 'reference') {
    const field = { name: 'to', label: t('bank.reference'), read: (typed) => typed || null, wrong: t('needed') };
    return { fields: [field], read: ({ to }) => to };
  }
  const classes = CLASSES[BigInt(found.amount) < 0n ? 'debit' : 'credit'];
  const options =
    way === 'member'
      ? references.map((one) => [one.reference, t(`bank.purpose.${one.kind}`, one)])
      : [
          ...classes.map((code) => [String(code), `${code} ${t(`bank.class.${code}`)}`]),
          ...named.map(({ code, sub, name }) => [`${code}.${sub}`, `${code}.${sub} ${capitalised(name)}`]),
          ...lines.map(({ name }) => [`line:${name}`, t('bank.budgetLine', { name })]),
        ];
  const wrong = draft.member === MISSING && t('bank.chooseMember');
  const picker = way === 'member' && pickMember(wrong);
  const label = t(way === 'member' ? 'bank.purpose' : 'bank.way.account');
  const isReady = options.length > 0 && (way !== 'member' || pickedMember('member'));
  return {
    fields: [picker, isReady && selectField(`${way}Target`, label, options)],
    read: () => isReady && selected(`${way}Target`, options),
  };
}

/**
 * @param {any} choices what `loadChoices` has returned
 * @param {(to: string, values: any) => any} take
 * @param {any[]} more further fields
 */
export function targetForm(choices, take, ...more) {
  const way = draft.way ?? (BigInt(choices.found.amount) < 0n ? 'account' : 'member');
  const ways = ['member', 'account', 'reference'].map((one) => [one, t(`bank.way.${one}`)]);
  const { fields, read } = targetFields(way, choices);
  const submit = (values) => (read(values) ? take(read(values), values) : write('member', MISSING));
  const choose = (one) => (write('way', one), reload());
  return form([choice(t('bank.assignTo'), ways, way, choose), ...fields, ...more], t('bank.assign'), submit);
}
