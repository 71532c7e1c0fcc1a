// The dashboard: `#dashboard`, `#dashboard/indicators` and `#dashboard/tills`.
import { button, draft, write } from '../../controls.js';
import { h, reload } from '../../dom.js';
import { date, formatNumber, t } from '../../i18n.js';
import { me } from '../../me.js';
import { currency, symbol } from '../../money.js';
import { Refused, ask } from '../../rpc.js';
import { monthChecks, monthTitle } from '../accounting/month_end.js';
import { head, keyFigure, panel, tabs } from '../parts.js';
import { loadPeople } from '../people.js';
import { printDocument } from '../print.js';
import { forgetReport, loadReport } from '../reports/long.js';
import { mayOpen } from '../screens.js';
import { loadSystem, systemChecks } from '../system/checks.js';
import { holds, user } from '../user.js';
import { listMatters, matterList } from './attention.js';
import { chooseUnit, lineChart, monthTable } from './chart.js';
import { indicatorList, indicatorsTab, ratio } from './indicators.js';
import { cashReport, tillSummary } from './tills.js';

const TABS = ['overview', 'indicators', 'tills'];
const FIRST_INDICATORS_MS = 2_000;

export const enter = forgetReport;

const orNothing = (problem) => (problem instanceof Refused ? null : Promise.reject(problem));

/** @param {string[]} rest */
export async function load([wanted]) {
  const tab = TABS.includes(wanted) ? wanted : 'overview';
  const { asset } = me;
  const asked = ask({
    dashboard: ['staff_getDashboard', { asset }],
    'approvals?': mayOpen('approvals') && ['approvals_list', { address: user.address }],
    products: tab === 'indicators' && ['lending_products'],
  });
  // The figures are shown also while the node does not answer for itself.
  const [data, system] = await Promise.all([
    asked,
    holds('board', 'manager', 'supervisors') && loadSystem().catch(orNothing),
  ]);
  if (!data.dashboard.indicators.length) setTimeout(reload, FIRST_INDICATORS_MS);
  const exposures = tab === 'indicators' && (await loadReport('staff_getExposures', { asset }, ({ tables }) => tables));
  return { ...data, system: system || null, tab, exposures };
}

const wholeUnits = (minor) => formatNumber(BigInt(minor) / 10n ** BigInt(currency().decimals));
const change = (number, text) =>
  number ? t('dashboard.thisMonth', { change: (number < 0 ? '−' : '+') + text }) : t('dashboard.unchanged');

function growth(months, name) {
  const [before, now] = months.slice(-2).map((one) => Number(one[name]));
  if (!before || now === undefined) return null;
  const bp = Math.round(((now - before) / before) * 1_000) * 10;
  return change(now - before, ratio(Math.abs(bp)));
}

function indicatorFigure({ indicators, alarms }, name, key) {
  const found = indicators.find((one) => one.name === name);
  if (!found) return keyFigure(t(`dashboard.${key}`), '–', t('dashboard.calculating'));
  const alarm = alarms.find((one) => one.name === name);
  const limit = found.lowBp ?? found.highBp;
  const usual =
    limit !== null && t(found.lowBp === null ? 'dashboard.maximum' : 'dashboard.minimum', { limit: ratio(limit) });
  const note = alarm ? t(`dashboard.${alarm.side}`, { limit: ratio(alarm.limitBp) }) : usual;
  return keyFigure(t(`dashboard.${key}`), ratio(found.bp), note, alarm ? 'bad' : 'plain');
}

function figures(dashboard) {
  const { members, membersBefore, loans, months } = dashboard;
  const [now, more] = [months.at(-1), members - membersBefore];
  const joined = membersBefore !== null && change(more, formatNumber(Math.abs(more)));
  const ofLoans = [
    t('dashboard.loanCount', { n: loans, count: formatNumber(loans) }),
    now.loans !== months.at(-2)?.loans && growth(months, 'loans'),
  ];
  return h(
    'div.figures',
    keyFigure(t('dashboard.members'), formatNumber(members), joined),
    keyFigure(t('dashboard.savings'), wholeUnits(now.savings), growth(months, 'savings')),
    keyFigure(t('dashboard.outstanding'), wholeUnits(now.loans), ofLoans.filter(Boolean).join(t('staff.comma'))),
    indicatorFigure(dashboard, 'A1', 'atRisk'),
    indicatorFigure(dashboard, 'L1', 'liquidity'),
  );
}

const trendTitle = (months) => t(`dashboard.trend.${chooseUnit(months)}`);
const more = (route, key) => h('a', { href: `#${route}` }, t(`dashboard.${key}`));

function trend({ months }) {
  const toggle = button(
    t(draft.asTable ? 'dashboard.asChart' : 'dashboard.asTable'),
    () => write('asTable', !draft.asTable),
    'link',
  );
  return draft.asTable
    ? panel(t('dashboard.trend'), toggle, monthTable(months))
    : panel(trendTitle(months), toggle, lineChart(months));
}

const overview = ({ dashboard, approvals, system }) => [
  figures(dashboard),
  h(
    'div.overview',
    trend(dashboard),
    panel(t('dashboard.attention'), null, matterList(listMatters(dashboard, approvals?.items, system))),
  ),
  h(
    'div.across.summaries',
    panel(t('dashboard.tills'), more('dashboard/tills', 'cashReport'), tillSummary(dashboard.tills)),
    panel(monthTitle(dashboard.monthEnd), more('accounting/closing', 'checklist'), monthChecks(dashboard.monthEnd)),
    system && panel(t('staff.menu.system'), mayOpen('system') && more('system', 'details'), systemChecks(system)),
  ),
];

function printedIndicators(dashboard) {
  const { columns, rows } = indicatorList(dashboard);
  const shown = columns.filter(({ kind }) => kind !== 'actions');
  const tag = (name, column) => (column.kind === 'number' ? `${name}.num` : name);
  const cell = (row) => (one) => h(tag('td', one), (one.cell ?? one.value)?.(row) ?? row[one.key]);
  const headings = shown.map((one) => h(tag('th', one), one.label));
  const lines = rows.map((row) => h('tr', shown.map(cell(row))));
  return h('table', h('thead', h('tr', headings)), h('tbody', lines));
}

async function printBoardReport({ dashboard, system }) {
  await loadPeople(dashboard.tills.map((one) => one.teller));
  const part = (title, content) => h('section', h('h2', title), content);
  printDocument(
    { title: t('dashboard.boardReport'), note: subtitle() },
    figures(dashboard),
    part(trendTitle(dashboard.months), lineChart(dashboard.months)),
    part(t('dashboard.indicators'), printedIndicators(dashboard)),
    part(t('dashboard.attention'), matterList(listMatters(dashboard, undefined, system))),
    part(t('dashboard.tills'), tillSummary(dashboard.tills)),
    part(monthTitle(dashboard.monthEnd), monthChecks(dashboard.monthEnd)),
  );
}

const subtitle = () => t('dashboard.subtitle', { time: date(me.coop.time, 'hour'), currency: symbol() });
const routeOf = (tab) => (tab === 'overview' ? 'dashboard' : `dashboard/${tab}`);
const VIEWS = { overview, indicators: indicatorsTab, tills: ({ dashboard }) => cashReport(dashboard.tills) };

export const view = (data) => [
  head(
    t('staff.menu.dashboard'),
    subtitle(),
    tabs(
      TABS.map((tab) => [routeOf(tab), t(`dashboard.tab.${tab}`)]),
      routeOf(data.tab),
    ),
    button(t('dashboard.print'), () => printBoardReport(data), 'second'),
  ),
  VIEWS[data.tab](data),
];
