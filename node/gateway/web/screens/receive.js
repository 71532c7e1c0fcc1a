// A code that any camera opens. What stands behind # in its link reaches no server.
import { amountField, button, draft, input, write } from '../controls.js';
import { h } from '../dom.js';
import { t } from '../i18n.js';
import { me } from '../me.js';
import { currency, parseAmount, plainAmount } from '../money.js';
import { card, columns, heading, hint, movement, rows } from '../parts.js';
import { qrPicture } from '../qr.js';
import { call } from '../rpc.js';

export const load = () => call('member_getActivity', { address: me.address, asset: me.asset, limit: 4 });

export function view({ items }) {
  const wanted = parseAmount(draft.amount ?? '');
  const url = `${location.origin}/#pay/${me.address}${wanted ? `/${plainAmount(wanted)}/${currency().symbol}` : ''}`;
  const share = navigator.share
    ? button(t('share'), () => navigator.share({ url }).catch(() => {}), 'second')
    : button(
        draft.copied === url ? t('copied') : t('copy'),
        () => navigator.clipboard.writeText(url).then(() => write('copied', url)),
        'second',
      );
  return [
    heading('receive'),
    columns(
      card(
        t('letScan'),
        input(amountField()),
        draft.amount && !wanted && h('p.wrong', amountField().wrong),
        qrPicture(url),
        hint(t('letScanNote')),
        h('p.ref', me.address),
        share,
      ),
      [
        h('a.more', { href: '#bank' }, t('bankScreen')),
        card(t('lately'), rows(items.map(movement), t('noMovements'))),
      ],
    ),
  ];
}
