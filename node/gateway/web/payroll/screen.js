// A member's payroll mandate. The staff number goes into the member directory, and never to the ledger.
import { act } from '../act.js';
import { DirectoryEntry, Limit } from '../constants.js';
import { button, choice, draft, form, signButton, write } from '../controls.js';
import { h } from '../dom.js';
import { holder } from '../holder.js';
import { addTexts, t } from '../i18n.js';
import { amount, parseAmount, plainAmount, price } from '../money.js';
import { card, facts, hint } from '../parts.js';
import { ask, call } from '../rpc.js';
import * as TABLES from './locales/*.js';

addTexts(TABLES);

export function load() {
  const { member, address } = holder();
  return ask({
    'employers?': ['bank_employers'],
    'mandate?': member && ['bank_mandate', { member }],
    'kept?': member && ['directory_getOwnEntry', { account: address, kind: 'staff_numbers' }],
    savings: member && ['savings_get', { address }],
    products: ['savings_products'],
    classes: ['shares_classes', { after: null }],
  });
}

/** The member's staff numbers by employer; none if another program has put something else there. */
function readNumbers(kept) {
  try {
    return Object.fromEntries(Object.entries(JSON.parse(kept.content)).filter(([, one]) => typeof one === 'string'));
  } catch {
    return {};
  }
}

/** @param {any} mandate as a query or a signed call has it @param {number} asset */
const mandateFacts = ({ loans, savings, shares, maximum }, asset) =>
  facts(
    [t('payroll.loans'), t(loans ? 'payroll.loans.yes' : 'payroll.loans.no')],
    ...savings.map((one) => [t('payroll.savings', { n: one.account }), price(one.amount, asset)]),
    BigInt(shares) > 0n && [t('payroll.shares'), price(shares, asset)],
    BigInt(maximum) > 0n && [t('payroll.maximum'), price(maximum, asset)],
  );

const optionalAmount = (name, label, asset) => ({
  name,
  label,
  read: (typed) => (typed ? parseAmount(typed, asset) : 0n),
  wrong: t('badAmount', { sum: amount(2550) }),
  inputmode: 'decimal',
});

function listAccounts({ savings, products }, asset) {
  const takesDeposits = ({ product }) =>
    products.some((one) => one.product === product && one.asset === asset && !one.termDays);
  return savings.accounts.filter(takesDeposits).slice(0, Limit.MANDATE_SAVINGS);
}

async function sign(data, { employer, name, asset }, typed) {
  const numbers = readNumbers(data.kept);
  const savings = listAccounts(data, asset)
    .map(({ account }) => ({ account, amount: typed[`savings${account}`] }))
    .filter((one) => one.amount);
  const shareClass = data.classes.find((one) => one.membership && one.asset === asset)?.class ?? 0;
  const { shares, maximum, staffNumber } = typed;
  const mandate = { employer, loans: draft.loans !== false, savings, shareClass, shares, maximum };
  /** @type {any[][]} */
  const calls = [['bank.join_payroll', mandate]];
  if (numbers[employer] !== staffNumber) {
    const content = JSON.stringify({ ...numbers, [employer]: staffNumber });
    const upload = await call('directory_putOwnEntry', { kind: 'staff_numbers', content });
    const { previous, commitment } = upload.calls[0].arguments;
    calls.push(['directory.set_own_entry', { kind: DirectoryEntry.STAFF_NUMBERS, previous, commitment }]);
  }
  const say = (one, { isDone }) =>
    one.name === 'bank.join_payroll'
      ? t(isDone ? 'payroll.joined' : 'payroll.joins', { name })
      : t('payroll.keepsNumber', { number: staffNumber });
  return act(calls, { say, more: () => mandateFacts(mandate, asset), done: () => delete draft.isEditing });
}

function mandateForm(data, open) {
  const chosen = open.find(({ employer }) => employer === draft.employer) ?? open[0];
  const names = open.map(({ employer, name }) => [employer, name]);
  const answers = [true, false].map((one) => [one, t(one ? 'payroll.loans.yes' : 'payroll.loans.no')]);
  const fields = [
    choice(t('payroll.employer'), names, chosen.employer, (employer) => write('employer', employer)),
    {
      name: 'staffNumber',
      label: t('payroll.staffNumber'),
      read: (typed) =>
        typed.length <= Limit.STAFF_NUMBER_CHARS && /^\P{C}*[\p{L}\p{N}]\P{C}*$/u.test(typed) ? typed : null,
      wrong: t('payroll.badNumber'),
    },
    choice(t('payroll.loans'), answers, draft.loans !== false, (loans) => write('loans', loans)),
    ...listAccounts(data, chosen.asset).map(({ account }) =>
      optionalAmount(`savings${account}`, t('payroll.savings', { n: account }), chosen.asset),
    ),
    optionalAmount('shares', t('payroll.shares'), chosen.asset),
    optionalAmount('maximum', t('payroll.maximum'), chosen.asset),
    hint(t('payroll.order')),
  ];
  return card(
    null,
    form(fields, t('continue'), (typed) => sign(data, chosen, typed)),
  );
}

function mandateCard({ mandate, employers, kept }, mayChange) {
  const { name, asset } = employers.find(({ employer }) => employer === mandate.employer);
  const staffNumber = readNumbers(kept)[mandate.employer] ?? '';
  const typed = (minor) => (BigInt(minor) ? plainAmount(minor, asset) : '');
  function change() {
    const { employer, loans, shares, maximum, savings } = mandate;
    Object.assign(draft, { employer, loans, staffNumber, shares: typed(shares), maximum: typed(maximum) });
    for (const one of savings) draft[`savings${one.account}`] = typed(one.amount);
    write('isEditing', true);
  }
  const say = (_, { isDone }) => t(isDone ? 'payroll.left' : 'payroll.leaves');
  return card(
    name,
    staffNumber && facts([t('payroll.staffNumber'), staffNumber]),
    mandateFacts(mandate, asset),
    hint(t('payroll.credited')),
    mayChange && button(t('payroll.change'), change, 'second'),
    signButton(t('payroll.leave'), () => act([['bank.leave_payroll']], { say }), 'quiet'),
  );
}

export function view(data) {
  const open = (data.employers ?? []).filter(({ isOpen }) => isOpen);
  const mayJoin = Boolean(holder().member) && open.length > 0;
  return [
    h('div.head', h('h1', t('payroll'))),
    data.mandate && !draft.isEditing
      ? mandateCard(data, mayJoin)
      : mayJoin
        ? mandateForm(data, open)
        : card(null, hint(t('payroll.none'))),
  ];
}
