// Posted entries that a download lacks or lists differently, as an import and a comparison show them.
import { h } from '../../dom.js';
import { dateOfDay, t } from '../../i18n.js';
import { amount } from '../../money.js';
import { list } from '../list.js';
import { banner } from '../parts.js';
import { person } from '../people.js';
import { capitalised } from '../reports/fields.js';
import { mayOpen } from '../screens.js';

const postedCell = ({ item, target }) => [
  h('p', target.member ? person(target.member) : capitalised(target.text)),
  h('p.soft.small', h(mayOpen('bank') ? 'a' : 'span', { href: `#bank/items/${item}` }, t('bank.item', { n: item }))),
];

const listedCell = ({ kind, listed }) => [
  h('p', h('b', t(`bank.discrepancy.${kind}`))),
  listed &&
    h(
      'p.soft.small.entry-text',
      [dateOfDay(listed.day), amount(listed.amount), listed.party, listed.text].filter(Boolean).join(' · '),
    ),
];

/** The warnings and the discrepancies of a batch or a comparison. @param {any} found */
export const discrepancyList = ({ warnings, discrepancies, discrepancyCount }) => [
  warnings.map((text) => banner('warn', text)),
  discrepancies.length > 0 &&
    list({
      id: 'discrepancies',
      title: t('bank.discrepancies'),
      rows: discrepancies,
      isFixed: true,
      hasTools: false,
      columns: [
        { key: 'day', label: t('bank.day'), kind: 'day' },
        { key: 'amount', label: t('amount'), kind: 'amount' },
        { key: 'item', label: t('bank.postedTo'), cell: postedCell },
        { key: 'kind', label: t('bank.atTheBank'), cell: listedCell },
      ],
    }),
  moreRows(discrepancyCount - discrepancies.length),
];

/** @param {number} n */
export const moreRows = (n) => n > 0 && h('p.soft', t('bank.moreRows', { n }));
