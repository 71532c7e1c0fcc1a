// The values that a call would replace, as the chain has them now. Each row names them as the arguments do.
import { METHODS } from '../calls.js';
import { ask } from '../rpc.js';

const NEW_LOAN = [
  'lending.create_product',
  'lending.create_product_with_options',
  'lending.create_product_with_set_off',
];
/** What a loan product without options does; see protocol/contracts/lending/product_options.py. */
const NO_OPTIONS = {
  dueDay: 0,
  skipsRestDays: false,
  topUpAfterBp: 10_000,
  topUpFeeBp: 0,
  multipleOf: [],
  lockSavings: false,
  setOff: true,
};

/** Null if the query is refused: the reader then sees the new values alone. */
const read = async (method, params) => (await ask({ 'row?': [method, params] })).row;

const CURRENT = {
  'assets.set_cashier': ({ cashier, asset }) => read('assets_cashier', { cashier, asset }),
  'audit.set_limit': async ({ name }) => (await read('audit_limits'))?.find((one) => one.name === name),
  'charges.set_price': ({ charge }) => read('charges_charge', { charge }),
  'controls.set_cash_ceiling': ({ asset }) => read('controls_cashCeiling', { asset }),
  'controls.set_limits': async ({ duty, asset }) =>
    (await read('controls_duties', { asset: asset || 1 }))?.find((one) => one.duty === duty),
  'controls.set_amounts': ({ asset }) => read('controls_amounts', { asset }),
  'credit.set_table': ({ asset }) => read('credit_bands', { asset }),
  'members.define_role': ({ role }) => read('members_role', { role }),
  'members.set_dormancy': () => read('members_dormancyRule'),
  'members.set_rules': () => read('members_rules'),
  'registry.set_parameter': async ({ name }) => (await read('registry_parameters'))?.find((one) => one.name === name),
  'savings.set_rates': async ({ product }) => {
    const [rates, terms] = await Promise.all([
      read('savings_rates', { product }),
      read('savings_product', { product }),
    ]);
    return rates && { name: terms?.name, ...rates[0] };
  },
  'security.set_limits': () => read('security_limits'),
  'shares.set_terms': (values) => read('shares_class', { class: values.class }),
  'surplus.set_rules': ({ asset }) => read('surplus_rules', { asset }),
  'treasury.change_line': ({ line }) => read('treasury_line', { line }),
  'treasury.set_tiers': ({ asset }) => read('treasury_tiers', { asset }),
  'voting.set_calendar': () => read('voting_calendar'),
  'voting.set_policy': ({ type }) => read('voting_policy', { type }),
};

/** The terms of a loan product never change. A new product takes its place, and the next call closes the old one. */
export const isReplacement = (call, next) => NEW_LOAN.includes(call?.name) && next?.name === 'lending.close_product';

/** A new loan product with all terms that an old one can have, so that an option that ends is shown too. */
export const withOptions = ({ values }) => ({
  name: NEW_LOAN.filter((one) => one in METHODS).pop(),
  values: { ...NO_OPTIONS, ...values },
});

/**
 * @param {import('../calls.js').ReadCall} call
 * @param {import('../calls.js').ReadCall} [next] the call after it
 * @returns {Promise<Record<string, any> | null>} null if the call changes nothing that exists
 */
export async function loadCurrent(call, next) {
  if (!isReplacement(call, next)) return (await CURRENT[call.name]?.(call.values)) ?? null;
  const { product } = next.values;
  const [terms, options, setOff] = await Promise.all(
    ['lending_product', 'lending_options', 'lending_setOff'].map((one) => read(one, { product })),
  );
  return terms && { ...terms, ...options, setOff: setOff ?? true };
}
