// The list of applications, by stage.
import { button } from '../../controls.js';
import { h, reload } from '../../dom.js';
import { t, today } from '../../i18n.js';
import { me } from '../../me.js';
import { call } from '../../rpc.js';
import { list } from '../list.js';
import { badge, panel, switcher } from '../parts.js';
import { statusBadge } from './labels.js';

const STAGES = ['guarantors', 'committee', 'approved', 'rescheduling', 'decided'];

/** Until the user chooses a stage, the gateway picks one that has work. */
let chosen = null;
/** Decided applications are listed below this loan number; null: from the newest on. */
let before = null;

export const loadApplications = () => call('staff_listApplications', { asset: me.asset, stage: chosen, before });

function choose(stage, from = null) {
  chosen = stage;
  before = from;
  reload();
}

function policy({ isRefused, exceptions }) {
  if (isRefused) return badge(t('loans.notEligible'), 'bad');
  return exceptions ? badge(t('loans.exceptions', { n: exceptions }), 'bad') : badge(t('loans.meetsPolicy'));
}

const waited = (day) => (day < today() ? t('loans.days', { n: today() - day }) : t('loans.today'));

function listColumns(stage) {
  const number = (key, label, cell) => ({ key, label: t(label), kind: 'number', cell });
  const rules = { key: 'policy', label: t('loans.policy'), value: (row) => policy(row).textContent, cell: policy };
  const since = (key) => ({
    ...number(key, 'loans.waiting', (row) => waited(row[key])),
    value: (row) => today() - row[key],
  });
  const approvals = number('approvals', 'loans.approvals', (row) =>
    t('loans.outOf', { n: row.approvals, of: row.needed }),
  );
  const outcome = {
    key: 'status',
    label: t('loans.status'),
    value: (row) => t(`loans.status.${row.status}`),
    cell: (row) => statusBadge(row.status),
  };
  const further = {
    approved: [rules, since('decided')],
    rescheduling: [number('rows', 'loans.instalmentsAsked')],
    decided: [outcome, { key: 'applied', label: t('loans.appliedOn'), kind: 'day' }],
  };
  return [
    { key: 'member', label: t('loans.member'), kind: 'person' },
    { key: 'productName', label: t('loans.product') },
    { key: 'principal', label: t('loans.amount'), kind: 'amount' },
    ...(further[stage] ?? [rules, approvals, since('applied')]),
  ];
}

/**
 * @param {any} applications the answer of `staff_listApplications`
 * @param {number} [open] the loan that is shown beside the list
 */
export function applicationsCard({ stage, counts, items, next }, open) {
  const stages = STAGES.filter((one) => one !== 'rescheduling' || counts[one] || one === stage);
  /** @returns {[string, any]} */
  const tab = (one) => [one, [t(`loans.stage.${one}`), counts[one] > 0 && ` ${counts[one]}`]];
  return panel(
    t('loans.applications'),
    switcher(stages.map(tab), stage, (one) => choose(one)),
    list({
      id: `applications-${stage}`,
      title: `${t('loans.applications')}: ${t(`loans.stage.${stage}`)}`,
      columns: listColumns(stage),
      rows: items,
      key: (row) => row.loan,
      route: (row) => `loans/${row.loan}`,
      isSelected: (row) => row.loan === open,
      empty: t('loans.noApplications'),
    }),
    (next || before) &&
      h(
        'div.list-foot',
        before && button(t('loans.newestDecisions'), () => choose(stage), 'link'),
        next && button(t('loans.earlierDecisions'), () => choose(stage, next), 'link'),
      ),
  );
}
