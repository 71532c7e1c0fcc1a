// The charges in force, and the periodic ones that the member owes.
import { h } from '../dom.js';
import { holder } from '../holder.js';
import { addTexts, dateOfDay, formatNumber, t } from '../i18n.js';
import { inCurrency } from '../me.js';
import { price } from '../money.js';
import { card, facts, hint, sum } from '../parts.js';
import { ask } from '../rpc.js';
import * as TABLES from './locales/*.js';

addTexts(TABLES);

const OCCASIONS = [null, 'month', 'year', 'cashOut', 'payOut', 'disbursement', 'exit'];
const PPM_PER_BP = 100;

export const load = () => ask({ charges: ['charges_inForce'], owed: ['charges_owed', { address: holder().address }] });

/** A price is never rounded. */
const exactPercent = (ppm) => t('percent', { n: formatNumber(ppm / 10_000) });

function sayPrice({ amount, ratePpm, minimum, maximum, bands, floors, taxBp }, isPeriodic) {
  const base = t(isPeriodic ? 'charges.balance' : 'charges.amount');
  return [
    BigInt(amount) > 0n && price(amount),
    ratePpm > 0 && t('charges.rate', { rate: exactPercent(ratePpm), base }),
    bands.length > 0 && t('charges.bands', { base }),
    ...bands.map((band, at) => t('charges.band', { sum: price(band), floor: price(floors[at]) })),
    BigInt(minimum) > 0n && t('charges.minimum', { sum: price(minimum) }),
    BigInt(maximum) > 0n && t('charges.maximum', { sum: price(maximum) }),
    taxBp > 0 && t('charges.tax', { rate: exactPercent(taxBp * PPM_PER_BP) }),
  ]
    .filter(Boolean)
    .join(t('charges.comma'));
}

function describe(charge) {
  const { name, on, products, earlier, priceFrom, nextDay } = charge;
  const isPeriodic = nextDay !== null;
  return card(
    name,
    h('p', t('labelled', { label: t(`charges.on.${OCCASIONS[on]}`), value: sayPrice(charge, isPeriodic) })),
    products.length > 0 && hint(t('charges.products', { names: products.join(t('charges.comma')) })),
    earlier && hint(t('charges.earlier', { day: dateOfDay(priceFrom), price: sayPrice(earlier, isPeriodic) })),
    isPeriodic && hint(t('charges.next', { day: dateOfDay(nextDay) })),
  );
}

export function view(data) {
  const [charges, owed] = [data.charges, data.owed].map(inCurrency);
  return [
    h('h1', t('charges')),
    owed.length > 0 &&
      card(t('charges.owed'), facts(...owed.map((one) => [one.name, sum(one.total)])), hint(t('charges.owedNote'))),
    charges.length ? charges.map(describe) : hint(t('charges.none')),
  ];
}
