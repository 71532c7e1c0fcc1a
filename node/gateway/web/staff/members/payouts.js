// Pay-outs at the counter, for a member without a phone, who signs each step with their letter.
import { clearDraft, write } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { hint } from '../../parts.js';
import { destinationList, payoutList, requestForm } from '../../payouts/forms.js';
import { actByLetter, codeField } from './letters.js';

function done() {
  clearDraft();
  write('tab', 'payout');
}

/**
 * @param {any} file the answer of staff_getMember
 * @param {any} found the answer of payout_list
 */
export function payoutForm(file, found) {
  const signer = {
    address: file.address,
    fields: () => [codeField(), hint(t('members.code.note'))],
    sign: (calls, slip, { code }) => actByLetter(file, code, calls, { ...slip, done }),
  };
  return [
    requestForm(signer, found),
    h('h3', t('payouts.destinations')),
    destinationList(signer, found),
    h('h3', t('payouts.list')),
    payoutList(signer, found),
  ];
}
