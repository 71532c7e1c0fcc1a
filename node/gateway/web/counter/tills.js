// The cash count at the desk.
import { act } from '../act.js';
import { amountField, askButton, clearDraft } from '../controls.js';
import { addTexts, t } from '../i18n.js';
import { me } from '../me.js';
import { parseAmount, price } from '../money.js';
import { card, hint } from '../parts.js';
import * as TABLES from './locales/*.js';

addTexts(TABLES);

/** The count is compared with the balance that the desk shows, and is refused if that has changed. */
export function countCard({ till }) {
  const books = BigInt(till.float);
  const field = { ...amountField('counted', t('till.counted')), read: (typed) => parseAmount(typed) ?? null };
  const record = ({ counted }) => {
    const gaps = { counted: price(counted), sum: price(counted < books ? books - counted : counted - books) };
    const say = () => t(`till.result.${counted < books ? 'short' : counted > books ? 'over' : 'agrees'}`, gaps);
    return act([['assets.count_cash', { asset: me.asset, counted, books }]], { say, done: clearDraft });
  };
  return card(
    t('till.count'),
    hint(t('till.countNote')),
    askButton(t('till.record'), () => [field], record, 'second'),
  );
}
