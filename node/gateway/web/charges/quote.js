// The charges on a withdrawal or a loan, as a member reads them before signing.
import { act } from '../act.js';
import { Occasion } from '../constants.js';
import { addTexts, t } from '../i18n.js';
import { me } from '../me.js';
import { price } from '../money.js';
import { facts, hint, sum } from '../parts.js';
import { call } from '../rpc.js';
import * as TABLES from './locales/*.js';

addTexts(TABLES);

const fetchQuote = (on, amount, product) =>
  call('charges_quote', { on, asset: me.asset, amount: String(amount), product });

const itemise = (items) =>
  items.flatMap(({ name, amount, tax }) => [
    [name, sum(amount)],
    BigInt(tax) > 0n && [t('charges.taxOn', { name }), sum(tax)],
  ]);

/** Offer a withdrawal for signing, together with its charges if this amount has any. */
export async function offerWithdrawal(values, { names }) {
  const { total, items } = await fetchQuote(Occasion.CASH_OUT, values.amount, null);
  const charges = BigInt(total);
  if (!charges) return act([['assets.cash_out', values]], { names });
  return act([['assets.cash_out_with_charges', { ...values, charges }]], {
    names: { ...names, charges: (minor) => price(minor) },
    more: () => facts(...itemise(items), [t('charges.debited'), sum(values.amount + charges)]),
  });
}

/** Returns a view of the charges that the fee of a loan includes. */
export async function fetchLoanCharges(principal, product) {
  const { items } = await fetchQuote(Occasion.DISBURSEMENT, principal, product);
  return () => items.length > 0 && [hint(t('charges.inFee')), facts(...itemise(items))];
}
