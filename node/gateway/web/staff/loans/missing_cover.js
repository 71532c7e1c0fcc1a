// The loans whose security could not be locked again in full after a payment was reversed.
import { t } from '../../i18n.js';
import { list } from '../list.js';
import { panel } from '../parts.js';

/** @param {any} arrears the answer of `staff_listArrears` */
export function missingCoverCard({ missingCover }) {
  if (!missingCover.length) return null;
  return panel(
    t('loans.missingCover'),
    null,
    list({
      id: 'missing-cover',
      title: t('loans.missingCover'),
      columns: [
        { key: 'member', label: t('loans.member'), kind: 'person' },
        { key: 'since', label: t('loans.missingCover.since'), kind: 'day' },
        { key: 'missing', label: t('loans.missingCover.amount'), kind: 'amount' },
        { key: 'principal', label: t('loans.principal'), kind: 'amount' },
      ],
      rows: missingCover,
      key: (row) => row.loan,
      route: (row) => `loans/${row.loan}`,
      hasTools: false,
    }),
  );
}
