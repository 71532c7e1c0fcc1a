// What supervisors and auditors read through: overrides of loan rules, a month's exceptions, and the access log.
import { draft, form } from '../../controls.js';
import { go, h } from '../../dom.js';
import { dateOfDay, formatNumber, hasText, t, today } from '../../i18n.js';
import { amount } from '../../money.js';
import { call } from '../../rpc.js';
import { list, listQuery } from '../list.js';
import { banner, panel } from '../parts.js';
import { loadPeople, memberPicker, personName, personText, pickedMember } from '../people.js';
import { dayOfIso, isoDay, selectField, selected } from '../reports/fields.js';
import { periodForm, readPeriod } from '../reports/period.js';
import { exceptionList, loadExceptionList } from './exception_list.js';

const LOG_ROWS_MAX = 10_000;
const MONTHS_OFFERED = 13;
const joined = (texts) => texts.join(t('staff.comma'));

// --- overrides

export async function loadOverrides(rest, access) {
  const period = readPeriod(rest, access);
  const items = await call('staff_listOverrides', { fromDay: period.first, toDay: period.last });
  return { period, items };
}

const ruleText = (rule) => t(hasText(`audit.rule.${rule}`) ? `audit.rule.${rule}` : 'audit.rule.other');
const reasonText = ({ text }) => text ?? t('audit.noReasonText');

export function overridesTab({ period, items }) {
  const reason = (one) => h('p', reasonText(one), ' ', h('small.soft', personName(one.by)));
  return [
    periodForm(period, ({ first, last }) => `audit/overrides/${first}/${last}`),
    panel(
      t('audit.overrides'),
      null,
      list({
        id: 'overrides',
        title: t('audit.overrides'),
        empty: t('audit.noOverrides'),
        rows: items,
        key: (one) => one.loan,
        route: (one) => `loans/${one.loan}`,
        columns: [
          { key: 'member', label: t('accounting.member'), kind: 'person' },
          { key: 'loan', label: t('audit.loan'), value: (one) => t('audit.loanOf', one) },
          { key: 'day', label: t('accounting.date'), kind: 'day', value: (one) => one.reasons[0].day },
          { key: 'principal', label: t('amount'), kind: 'amount', cell: (one) => amount(one.principal, one.asset) },
          { key: 'rules', label: t('audit.rules'), value: (one) => joined(one.rules.map(ruleText)) },
          {
            key: 'reasons',
            label: t('audit.reason'),
            value: (one) => one.reasons.map(reasonText).join(' / '),
            cell: (one) => one.reasons.map(reason),
          },
        ],
      }),
    ),
  ];
}

// --- exceptions

/** A past month is read once: that walks all blocks since it began. */
let exceptions = null;

export function forgetExceptions() {
  exceptions = null;
}

async function fetchExceptions(wanted) {
  const chosen = /^2\d{3}-(0[1-9]|1[0-2])$/.test(wanted ?? '') ? wanted : isoDay(today()).slice(0, 7);
  if (exceptions?.chosen === chosen) return exceptions;
  const [year, month] = chosen.split('-').map(Number);
  const found = { chosen, items: [], isComplete: true };
  for (let skip = 0; skip !== null;) {
    const page = await call('controls_listExceptions', { year, month, skip });
    Object.assign(found, { items: [...found.items, ...page.items], isComplete: page.isComplete });
    skip = page.next;
  }
  return (exceptions = found);
}

export async function loadExceptions([wanted]) {
  const found = await fetchExceptions(wanted);
  return { ...found, table: await loadExceptionList(`exceptions-${found.chosen}`, [...found.items].reverse()) };
}

function monthField(chosen) {
  const [year, month] = isoDay(today()).split('-').map(Number);
  const names = t('accounting.months').split(' ');
  const option = (_, back) => {
    const first = new Date(Date.UTC(year, month - 1 - back));
    const text = t('audit.monthOf', { month: names[first.getUTCMonth()], year: first.getUTCFullYear() });
    return [first.toISOString().slice(0, 7), text];
  };
  const options = Array.from({ length: MONTHS_OFFERED }, option);
  draft.month ??= chosen;
  const show = () => go(`audit/exceptions/${selected('month', options)}`);
  return h('div.filters', form([selectField('month', t('audit.month'), options)], t('reports.show'), show, 'second'));
}

export function exceptionsTab({ chosen, table, isComplete }) {
  return [
    monthField(chosen),
    !isComplete && banner('warn', t('audit.incompleteMonth')),
    panel(t('audit.exceptions'), null, exceptionList(table, t('audit.exceptions'), t('audit.noExceptions'))),
  ];
}

// --- the access log

export async function loadAccessLog([day, number], access) {
  const period = readPeriod([day, day], access);
  const params = { day: period.last, member: /^[1-9]\d{0,8}$/.test(number ?? '') ? Number(number) : null };
  const { skip, limit } = listQuery(`access-${params.day}`);
  return { period, params, log: await call('staff_listAccess', { ...params, skip, limit }) };
}

const READINGS = [
  [/search|findMember/i, 'search'],
  [/export/i, 'export'],
  [/Report|Exposures|Plan|Holdings|Sample|Overrides|Access/, 'report'],
  [/Document|Voucher/, 'document'],
  [/Entries|BankAccounts|Checklists|Batch/, 'books'],
  [/Statement|Period|Transactions|Activity/i, 'statement'],
  [/loan|lending|Arrears|Applications|credit|security/i, 'loans'],
  [/Member|Record|Customer|balance|savings|shares/i, 'member'],
];
const readingText = ({ method }) =>
  t(`audit.read.${READINGS.find(([pattern]) => method.match(pattern))?.[1] ?? 'other'}`);

function whose({ members, count }) {
  const names = joined(members.map(personText));
  return count > members.length ? t('audit.andMore', { names, n: formatNumber(count - members.length) }) : names;
}

export function accessTab({ period, params, log }) {
  draft.member ??= params.member ? { member: params.member } : '';
  const routeOf = ({ last }) => ['audit/access', last, pickedMember('member')?.member].filter(Boolean).join('/');
  const title = t('audit.accessOn', { day: dateOfDay(dayOfIso(params.day)) });
  async function loadAll() {
    const { items } = await call('staff_listAccess', { ...params, limit: LOG_ROWS_MAX });
    await loadPeople(items.flatMap((one) => one.members));
    return items;
  }
  return [
    periodForm(period, routeOf, {
      isOneDay: true,
      dayLabel: t('accounting.date'),
      more: memberPicker({ name: 'member', label: t('audit.onlyMember') }),
    }),
    panel(
      title,
      t('audit.access.note'),
      list({
        id: `access-${params.day}`,
        title,
        empty: t('audit.noAccess'),
        rows: log.items,
        total: log.total,
        loadAll,
        isFixed: true,
        columns: [
          { key: 'time', label: t('audit.time'), kind: 'time' },
          {
            key: 'reader',
            label: t('audit.reader'),
            kind: 'person',
            value: (one) => (one.isToken ? null : one.reader),
          },
          {
            key: 'engagement',
            label: t('audit.as'),
            value: (one) => t(one.isToken ? 'audit.asToken' : one.engagement ? 'audit.asAuditor' : 'audit.asOfficer'),
          },
          { key: 'method', label: t('audit.what'), value: readingText },
          { key: 'members', label: t('audit.whose'), value: whose },
        ],
      }),
    ),
  ];
}
