// Cash that waits: deposits for their second count, and members' requests for cash.
import { act } from '../../act.js';
import { readText } from '../../calls.js';
import { signButton } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { me } from '../../me.js';
import { price } from '../../money.js';
import { hint } from '../../parts.js';
import { receiptNumber } from '../../statement/document.js';
import { badge } from '../parts.js';
import { person, personName, personText } from '../people.js';
import { issueReceipt, numberingCalls, reprintButton } from './receipts.js';
import { saying } from './saying.js';

const whose = ({ member, memberNumber }) => ({ address: member, member: memberNumber });

/** A call names pending cash only by its hold, so the rest comes from the item that has this hold. */
const sayPending = (method, key, hold, gaps) =>
  saying({ method, word: ({ values }, _, tense) => (values.hold === hold ? t(`${key}.${tense}`, gaps) : null) });

function depositButtons(one, { till, canSplit, givesSecondCount }, gaps) {
  const { hold, receipt, cashier, memberNumber } = one;
  const isOwn = cashier === me.address;
  const place = receipt && memberNumber && { member: memberNumber, teller: cashier, receipt };
  const method = receipt && canSplit ? 'teller.confirm' : 'assets.confirm_cash';
  const confirm = () =>
    act([[method, { hold }]], {
      say: sayPending(method, 'till.confirm', hold, gaps),
      finish: till && place && (() => issueReceipt(place)),
    });
  const refund = () =>
    act([['assets.refund_cash', { hold }]], { say: sayPending('assets.refund_cash', 'till.refund', hold, gaps) });
  return [
    (receipt ? givesSecondCount : till && !isOwn) &&
      signButton(t(isOwn ? 'till.askToCount' : 'till.confirm'), confirm, 'quiet'),
    till && receipt && signButton(t('till.refund'), refund, 'link'),
    place && reprintButton(memberNumber, { deposit: place, height: 0, index: 0 }, true),
  ];
}

function withdrawalButtons({ hold, cashier, member, memberNumber }, counter, gaps, identify) {
  if (cashier !== me.address) return null;
  const pay = () =>
    act([['assets.confirm_cash', { hold }], ...numberingCalls(counter, member)], {
      say: sayPending('assets.confirm_cash', 'till.payOut', hold, gaps),
      more: () => [identify?.(), hint(t('till.payOut.note'))],
      finish: memberNumber && (({ height, index }) => issueReceipt({ member: memberNumber, height, index })),
    });
  const cancel = () =>
    act([['assets.cancel_cash', { hold }]], { say: sayPending('assets.cancel_cash', 'till.cancel', hold, gaps) });
  return [
    signButton(t('till.payOut'), pay, 'second'),
    counter.canCount && signButton(t('cancelRequest'), cancel, 'link'),
  ];
}

/**
 * One item of cash that waits, with what this officer can do about it.
 * @param {any} one an item of `pending`
 * @param {any} counter the answer of staff_getCounter
 * @param {() => any} [identify] shows the member in the confirmation of a withdrawal
 */
export function pendingItem(one, counter, identify) {
  const gaps = { sum: price(one.amount), who: personText(whose(one)) };
  const number = one.receipt ? receiptNumber({ teller: one.cashier, receipt: one.receipt }) : readText(one.ref);
  const note = t(one.isIn ? 'till.takenBy' : 'till.askedOf', { number, teller: personName(one.cashier) });
  return h(
    'div.task',
    { key: one.hold },
    h(
      'p.spread',
      h('b', t(one.isIn ? 'till.depositOf' : 'till.withdrawalOf', gaps)),
      badge(t('till.state.pending'), 'warn'),
    ),
    !identify && h('p', person(whose(one), { isLink: true })),
    h('p.soft.small', note, one.isIn && [' ', t('secondCashier')]),
    h('div.buttons', one.isIn ? depositButtons(one, counter, gaps) : withdrawalButtons(one, counter, gaps, identify)),
  );
}
