// Withdrawing a posted entry, or moving it to another day. A second officer approves both.
import { button, clearDraft, form } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { review } from '../actions/review.js';
import { dayField, dayOfIso } from '../reports/fields.js';

/** @param {number} item any item of the entry */
export function entryCorrection(item) {
  const move = ({ bookingDay }) =>
    review([['bank.move_entry', { item, day: dayOfIso(bookingDay) }]], { done: clearDraft });
  return h(
    'details.entry-correction',
    h('summary', t('bank.entry.correct')),
    h('p.soft', t('bank.entry.note')),
    form([dayField('bookingDay', t('bank.entry.day'))], t('bank.entry.move'), move, 'second'),
    button(t('bank.entry.withdraw'), () => review([['bank.withdraw_entry', { item }]]), 'quiet'),
  );
}
