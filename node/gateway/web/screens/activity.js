// Every movement of what I can spend, page by page: #activity/BEFORE.
import { button } from '../controls.js';
import { download, h } from '../dom.js';
import { t } from '../i18n.js';
import { me } from '../me.js';
import { card, heading, movement, rows } from '../parts.js';
import { call } from '../rpc.js';

export const load = ([before]) =>
  call('member_getActivity', { address: me.address, asset: me.asset, limit: 20, before: Number(before) || undefined });

/** Save the statement of an account of the ledger; the mark in front tells spreadsheets that it is UTF-8. */
export const exportButton = (method, account) =>
  button(
    t('download'),
    async () => {
      const { text } = await call(method, { format: 'csv', ...account });
      download('statement.csv', text.replace(/^\ufeff?/, '\ufeff'));
    },
    'quiet',
  );

export const view = ({ items, next }) => [
  heading('activity'),
  card(
    null,
    rows(items.map(movement), t('noMovements')),
    next && h('a.more', { href: `#activity/${next}` }, t('older')),
    me.member && h('a.button.quiet', { href: '#statement' }, t('statement')),
    items.length > 0 && exportButton('audit_export', { address: me.address, asset: me.asset }),
  ),
];
