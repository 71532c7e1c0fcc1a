// Sending money to one's own bank account or mobile wallet.
import { act } from '../act.js';
import { h } from '../dom.js';
import { t } from '../i18n.js';
import { me } from '../me.js';
import { card, columns, figure } from '../parts.js';
import { ask } from '../rpc.js';
import { destinationList, payoutList, requestForm } from './forms.js';

export const load = () =>
  ask({
    balance: ['assets_balance', { address: me.address, asset: me.asset }],
    found: ['payout_list', { address: me.address }],
  });

export function view({ balance, found }) {
  const signer = { address: me.address, sign: (calls, slip) => act(calls, slip) };
  return [
    h('div.head', h('h1', t('payouts'))),
    columns(
      [
        card(null, figure(t('free'), balance.available), requestForm(signer, found)),
        card(t('payouts.list'), payoutList(signer, found)),
      ],
      card(t('payouts.destinations'), destinationList(signer, found)),
    ),
  ];
}
