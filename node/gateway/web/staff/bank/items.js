// Open items: `#bank/items/ITEM`. They are the money that no statement or rule has explained yet.
import { h } from '../../dom.js';
import { formatNumber, t } from '../../i18n.js';
import { me } from '../../me.js';
import { call } from '../../rpc.js';
import { list, listQuery } from '../list.js';
import { movedDatesBanner } from '../moved_dates.js';
import { badge, panel, split } from '../parts.js';
import { assignmentCard, correctionCard, loadAssignment } from './assignment.js';
import { detailsCell } from './preview.js';

const ITEMS = 'open-items';

/** @param {string[]} rest */
export async function load([wanted]) {
  const { skip, limit } = listQuery(ITEMS);
  const listItems = (more) => call('bank_listOpenItems', { asset: me.asset, ...more });
  const page = await listItems({ offset: skip, limit });
  const number = Number(wanted) || null;
  let listed = page.items.find(({ item }) => item === number);
  if (number && !listed && page.total > page.items.length) [listed] = (await listItems({ item: number })).items;
  return { ...page, chosen: await loadAssignment(number, listed) };
}

const described = (row) => (row.isReported ? detailsCell(row) : h('p.soft', t('bank.notReported')));

const waitsIn = (row) => [
  h('p', t(`bank.class.${row.class}`)),
  row.request ? badge(t('bank.state.pending'), 'warn') : h('p.soft.small', t('bank.age', { n: row.age })),
];

const itemList = ({ items, total, chosen }) =>
  list({
    id: ITEMS,
    title: t('bank.tab.items'),
    rows: items,
    total,
    isFixed: true,
    hasTools: false,
    empty: t('bank.noItems'),
    key: ({ item }) => item,
    route: ({ item }) => `bank/items/${item}`,
    isSelected: ({ item }) => item === chosen.item,
    columns: [
      { key: 'day', label: t('bank.day'), kind: 'day' },
      { key: 'text', label: t('bank.details'), cell: described },
      { key: 'amount', label: t('amount'), kind: 'amount' },
      { key: 'class', label: t('bank.waitsIn'), cell: waitsIn },
    ],
  });

const claimList = (claims) =>
  list({
    id: 'claims',
    title: t('bank.class.1630'),
    rows: claims,
    columns: [
      { key: 'member', label: t('bank.way.member'), kind: 'person' },
      { key: 'day', label: t('bank.since'), kind: 'day' },
      { key: 'amount', label: t('amount'), kind: 'amount' },
    ],
  });

export const view = (data) =>
  split(
    [
      panel(t('bank.tab.items'), data.total > 0 && formatNumber(data.total), itemList(data)),
      data.claims.length > 0 && panel(t('bank.class.1630'), null, claimList(data.claims)),
      data.movedDates.total > 0 && panel(t('bank.recentDates'), null, movedDatesBanner(data.movedDates)),
    ],
    data.chosen.item ? assignmentCard(data.chosen) : correctionCard(data.chosen),
  );
