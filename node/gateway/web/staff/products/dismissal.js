// Ending one role or all of a person's, with what that leaves behind: cash in a till, and duties without staff.
import { choice, draft, form, openSheet, write } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { encodeProgram } from '../../methods/programs.js';
import { price } from '../../money.js';
import { hint } from '../../parts.js';
import { ask, call } from '../../rpc.js';
import { review } from '../actions/review.js';
import { readUpload } from '../members/files.js';
import { banner } from '../parts.js';
import { loadPeople, personText } from '../people.js';
import { officeTitle } from '../user.js';

const BANK = 'bank';
const fieldOf = ({ teller, asset }) => `cashTo.${teller}.${asset}`;

const consequences = ({ cash, kept, warning }) => [
  cash.map(({ amount, asset }) => banner('warn', t('products.tillHolds', { sum: price(amount, asset) }))),
  kept.length > 0 && h('p', t('products.keeps', { roles: kept.map(officeTitle).join(t('staff.comma')) })),
  warning && banner('bad', warning),
];

/** The hand-over is a request of its own, so that neither it nor the resolution holds up the other. */
async function submit({ calls, cash }) {
  const versions = await call('registry_versions');
  const handed = cash.filter((one) => draft[fieldOf(one)] !== BANK);
  const beside = handed.map(({ teller, asset, amount }) => {
    const values = { cashier: teller, receiver: draft[fieldOf({ teller, asset })], asset, amount };
    return [
      'controls.request',
      { program: encodeProgram([['assets.hand_over', values]], versions), asFoundingBoard: false },
    ];
  });
  return review(readUpload(calls), { beside });
}

function receiverChoice(cash) {
  const options = [...cash.receivers.map((one) => [one, personText(one)]), [BANK, t('products.cashToBank')]];
  return choice(t('products.cashTo'), options, draft[fieldOf(cash)], (one) => write(fieldOf(cash), one));
}

/**
 * @param {string} address any account of the person
 * @param {string} [role] by default all that the board can end
 */
export async function dismiss(address, role) {
  const plan = await call('staff_planDismissal', { address, role });
  if (plan.calls.length && !plan.cash.length && !plan.kept.length && !plan.warning) return submit(plan);
  await loadPeople(plan.cash.flatMap(({ receivers }) => receivers));
  for (const cash of plan.cash) write(fieldOf(cash), cash.receivers[0] ?? BANK);
  return openSheet(personText(address), () => [
    consequences(plan),
    plan.calls.length
      ? form(plan.cash.map(receiverChoice), t('actions.review'), () => submit(plan))
      : hint(t('products.nothingToEnd')),
  ]);
}

/**
 * Load the same consequences for the approver of calls that end roles.
 * @param {import('../../calls.js').ReadCall[]} calls
 * @returns {Promise<(() => any) | null>} draws them
 */
export async function loadConsequences(calls) {
  const nodes = calls.filter(({ name, values }) => name === 'members.revoke_role' && values.role === 'directory');
  if (nodes.length) {
    const { status } = await ask({ 'status?': ['directory_getStatus'] });
    const isDismissed = ({ account }) => nodes.some(({ values }) => values.holder === account);
    if (status?.isAdopted && status.nodes.every(isDismissed)) return () => banner('bad', t('products.lastNode'));
  }
  const ends = ({ name, values }) =>
    name === 'members.revoke_role' ||
    (name === 'assets.set_cashier' && !values.floatLimit) ||
    (name === 'controls.stop' && values.isPermanent);
  if (!calls.length || !calls.every(ends)) return null;
  const [{ values }] = calls;
  const role = calls.length > 1 ? undefined : values.cashier ? 'cashier' : values.role;
  const { plan } = await ask({
    'plan?': ['staff_planDismissal', { address: values.holder ?? values.cashier ?? values.officer, role }],
  });
  return plan?.calls.length === calls.length ? () => consequences(plan) : null;
}
