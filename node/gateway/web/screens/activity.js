// All transactions, page by page. #activity/BEFORE: of the current account; #activity/BEFORE/ACCOUNT: of savings.
import { button } from '../controls.js';
import { download, h } from '../dom.js';
import { date, t } from '../i18n.js';
import { me } from '../me.js';
import { capitalised, card, change, heading, movement, row, rows, sum } from '../parts.js';
import { call } from '../rpc.js';

const PAGE_LINES = 20;
const INTEREST_OWED = '/2060/';

/** The statement of a savings account: its newest lines, or the newest of those before a line. */
export async function newestLines(account, most, before = 0) {
  const oldest = await call('savings_getStatement', { account, limit: before ? 1 : most });
  if (!oldest.next) return oldest;
  const last = Math.min(before ? before - 1 : Infinity, oldest.lastRow);
  const first = Math.max(oldest.firstRow, last - most + 1);
  return call('savings_getStatement', { account, first, limit: Math.max(1, last - first + 1) });
}

export const savingsLine = ({ contra, side, time, amount, balance, label }) =>
  row({
    sign: contra.includes(INTEREST_OWED) ? '%' : side === 'credit' ? '↓' : '↑',
    title: capitalised(label),
    note: date(time),
    end: [change(side === 'credit' ? amount : `-${amount}`), h('small', sum(balance))],
  });

async function loadSavings(account, before) {
  const [{ accounts }, { rows: lines, firstRow }] = await Promise.all([
    call('savings_get', { address: me.address }),
    newestLines(account, PAGE_LINES, before),
  ]);
  const next = lines[0]?.sequence > firstRow && `${lines[0].sequence}/${account}`;
  return { account, title: accounts.find((one) => one.account === account)?.productName, items: lines.reverse(), next };
}

export function load([before, account]) {
  const { address, asset } = me;
  return Number(account)
    ? loadSavings(Number(account), Number(before) || 0)
    : call('member_getActivity', { address, asset, limit: PAGE_LINES, before: Number(before) || undefined });
}

/** The statement of a savings account, or without one of the current account: to print, and as a file. */
export function statementButtons(account) {
  const save = async () => {
    const { text } = await (account
      ? call('savings_export', { format: 'csv', account })
      : call('audit_export', { format: 'csv', address: me.address, asset: me.asset }));
    download('statement.csv', text.replace(/^\ufeff?/, '\ufeff')); // the mark tells spreadsheets that it is UTF-8
  };
  return h(
    'div.pair',
    me.member && h('a.button.quiet', { href: '#statement' }, t('statement')),
    button(t('download'), save, 'quiet'),
  );
}

export const view = ({ account, title, items, next }) => [
  heading('activity'),
  card(
    title,
    rows(items.map(account ? savingsLine : movement), t('noMovements')),
    next && h('a.more', { href: `#activity/${next}` }, t('older')),
    items.length > 0 && statementButtons(account),
  ),
];
