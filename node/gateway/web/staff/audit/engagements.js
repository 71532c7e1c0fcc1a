// Engagements: who may read which part of the books, and for how long. Supervisors give and end them.
import { signButton } from '../../controls.js';
import { date, dateOfDay, t } from '../../i18n.js';
import { openForm } from '../actions/form.js';
import { list } from '../list.js';
import { badge, banner, panel } from '../parts.js';
import { SCOPE, loadEngagements } from '../reports/access.js';
import { holds, user } from '../user.js';

const scopeText = (scope) =>
  Object.keys(SCOPE)
    .filter((part) => scope & SCOPE[part])
    .map((part) => t(`audit.scope.${part}`))
    .join(t('staff.comma'));

const periodText = ({ firstDay, lastDay }) =>
  t('reports.period', { first: dateOfDay(firstDay), last: dateOfDay(lastDay) });

export const loadEngagementList = async () => ({ engagements: (await loadEngagements()).reverse() });

/** What an auditor may read. @param {import('../reports/access.js').Access} access */
export function ownEngagement({ terms }) {
  return banner(
    'good',
    t('audit.yourEngagement', { time: date(terms.until) }),
    t('audit.covers', { scope: scopeText(terms.scope), period: periodText(terms) }),
  );
}

// The scope is a sum of bits, so the form asks for each of its parts.
function engage() {
  const parts = Object.keys(SCOPE);
  const flags = parts.map((name) => ({
    name,
    form: 'flag',
    label: t('audit.mayRead', { what: t(`audit.scope.${name}`) }),
  }));
  const scopeOf = (values) => parts.reduce((sum, name) => sum + (values[name] ? SCOPE[name] : 0), 0);
  return openForm(
    'audit.engage',
    {},
    {
      fields: ({ fields }) => fields.flatMap((one) => (one.name === 'scope' ? flags : one)),
      filled: Object.fromEntries(parts.map((name) => [name, true])),
      calls: (values) => [['audit.engage', { ...values, scope: scopeOf(values) }]],
    },
  );
}

export function engagementsTab({ engagements }) {
  const status = (one) => (one.isRunning ? t('audit.runsUntil', { day: date(one.terms.until) }) : t('audit.ended'));
  const mayEnd = (one) => one.isRunning && (holds('supervisors') || one.terms.reader === user.address);
  const end = (one) =>
    mayEnd(one) && signButton(t('audit.end'), () => openForm('audit.end', { engagement: one.engagement }), 'link');
  return panel(
    t('audit.tab.engagements'),
    holds('supervisors') && signButton(t('audit.engage'), engage, 'second'),
    list({
      id: 'engagements',
      title: t('audit.tab.engagements'),
      empty: t('audit.noEngagements'),
      rows: engagements,
      key: (one) => one.engagement,
      columns: [
        { key: 'reader', label: t('staff.office.auditor'), kind: 'person', value: (one) => one.terms.reader },
        { key: 'scope', label: t('audit.scope'), value: (one) => scopeText(one.terms.scope) },
        { key: 'period', label: t('audit.period'), value: (one) => periodText(one.terms) },
        {
          key: 'status',
          label: t('accounting.status'),
          value: status,
          cell: (one) => badge(status(one), one.isRunning ? 'good' : 'plain'),
        },
        { key: 'end', label: t('audit.end'), kind: 'actions', cell: end },
      ],
    }),
  );
}
