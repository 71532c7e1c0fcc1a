// The reversal of a receipt, and what its maker and its approver see before they sign.
import { act } from '../../act.js';
import { parseAddress } from '../../address.js';
import { Limit } from '../../constants.js';
import { askButton, textField } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { me } from '../../me.js';
import { amount, price } from '../../money.js';
import { facts, hint } from '../../parts.js';
import { ask } from '../../rpc.js';
import { accountName, receiptNumber } from '../../statement/document.js';
import { banner } from '../parts.js';
import { personText } from '../people.js';
import { holds } from '../user.js';
import { balanceName } from './receipts.js';
import { saying } from './saying.js';

/**
 * Load the balances that a reversal would leave, and what it cannot take back.
 * @param {any} receipt its teller, asset and number
 * @returns {Promise<() => any>} draws them
 */
export async function loadReversal({ teller, asset, receipt }) {
  const { preview } = await ask({ 'preview?': ['staff_previewReversal', { teller, asset, receipt }] });
  if (!preview) return () => null;
  const { balances, unreversed, owed, payee } = preview;
  const change = (one) => [balanceName(one), `${amount(one.before)} → ${amount(one.after)}`];
  const name = (one) => (one.kind === 'charges' ? t('till.reverse.charges') : accountName(one));
  const debt = () =>
    payee
      ? t('till.reverse.payeeOwes', { sum: price(owed), who: personText(payee) })
      : t('till.reverse.owes', { sum: price(owed) });
  return () => [
    balances.length > 0 && [h('p', h('b', t('till.reverse.balances'))), facts(...balances.map(change))],
    unreversed.map((one) => banner('warn', t('till.reverse.stays', { sum: price(one.amount), account: name(one) }))),
    BigInt(owed) > 0n && banner('bad', debt()),
  ];
}

/**
 * The button that asks for the reversal of a receipt, if the user may ask for it.
 * @param {any} issued the `deposit` or `debit` of a line
 * @param {any} who its member, as people.js takes one
 */
export function reverseButton(issued, who) {
  if (!issued?.canReverse || !holds('cashier', 'treasurer')) return null;
  const { teller, receipt } = issued;
  const gaps = () => ({
    number: receiptNumber(issued),
    kind: t(`till.kind.${issued.kind}`),
    sum: price(issued.amount),
    who: personText(who),
  });
  const fields = () => [
    h('p.effect', t('till.reverse.what', gaps())),
    textField('reason', t('till.reverse.reason'), Limit.REVERSAL_REASON_BYTES, true),
    hint(t('till.reverse.note')),
  ];
  const word = ({ values }, _, tense) =>
    values.teller === teller && values.receipt === receipt && values.asset === me.asset
      ? t(`till.reverse.${tense}`, { ...gaps(), reason: values.reason })
      : null;
  const reverse = async ({ reason }) =>
    act([['teller.reverse', { teller: parseAddress(teller), asset: me.asset, receipt, reason }]], {
      say: saying({ method: 'teller.reverse', word }),
      more: await loadReversal({ teller, asset: me.asset, receipt }),
    });
  return askButton(t('till.reverse'), fields, reverse, 'link');
}
