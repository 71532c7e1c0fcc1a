// The tab Sites: where each officer signs, and the two-operator rule.
import { button } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { ask, call } from '../../rpc.js';
import { openForm } from '../actions/form.js';
import { review } from '../actions/review.js';
import { list } from '../list.js';
import { badge, banner, panel } from '../parts.js';
import { actionsColumn } from './catalogue.js';

const INSTALLED = 'installed';
const ASSIGN = 'controls.assign_site';

export async function loadSites() {
  const { rule } = await ask({ 'rule?': ['controls_operatorRule'] });
  const officers = [];
  while (rule) {
    const page = await call('controls_officerSites', { after: officers.at(-1)?.officer });
    if (!page.length) break;
    officers.push(...page);
  }
  return { rule, officers };
}

const saySite = (site) => (site === INSTALLED ? t('sites.installed') : site || t('sites.none'));

/** Open the form of a method whose site is chosen from a list. */
function chooseSite(name, fixed, sites) {
  const options = sites.map(({ site, operator }) => [site, site, operator ? `${operator} · ${site}` : saySite(site)]);
  const asChoice = (field) => (field.name === 'site' ? { ...field, form: 'choice', options, mayBeNone: false } : field);
  return openForm(name, fixed, { fields: (method) => method.fields.map(asChoice) });
}

function siteActions({ site, operator }, { rule, officers }) {
  const action = (text, task) => button(t(text), task, 'link');
  const rest = officers.filter((one) => !one.site).map(({ officer }) => [ASSIGN, { officer, site }]);
  const others = [...rule.sites.filter((one) => one.operator !== operator), { site: INSTALLED }];
  return [
    rest.length > 0 && action('sites.assignRest', () => review(rest)),
    rule.isInForce && action('sites.lost', () => chooseSite('controls.move_officers', { operator }, others)),
    officers.every((one) => one.site !== site) &&
      action('products.remove', () => openForm('controls.set_site', { site, operator: '' })),
  ];
}

function sitesPanel(data) {
  const columns = [
    { key: 'site', label: t('label.site') },
    { key: 'operator', label: t('label.operator') },
    actionsColumn((row) => siteActions(row, data)),
  ];
  const title = t('products.tab.sites');
  const fields = (method) => method.fields.map((field) => ({ ...field, mayBeNone: false }));
  return panel(
    title,
    button(t('sites.add'), () => openForm('controls.set_site', {}, { fields }), 'second'),
    list({ id: 'sites', title, columns, rows: data.rule.sites, empty: t('sites.empty') }),
  );
}

function officersPanel({ rule, officers }) {
  const sites = [...rule.sites, { site: INSTALLED }, { site: '' }];
  const cell = (row) => [saySite(row.site), ' ', row.hasFormerKeys && badge(t('sites.formerKeys'), 'warn')];
  /** @type {import('../list.js').Column[]} */
  const columns = [
    { key: 'officer', label: t('products.officer'), kind: 'person' },
    { key: 'site', label: t('label.site'), value: (row) => saySite(row.site), cell },
    actionsColumn(({ officer }) => [button(t('products.change'), () => chooseSite(ASSIGN, { officer }, sites), 'link')]),
  ];
  const title = t('sites.officers');
  return panel(title, null, list({ id: 'officer-sites', title, columns, rows: officers, sort: 'site' }));
}

export function sitesView(data) {
  if (!data.rule) return h('p.empty', t('sites.notAdopted'));
  const [state, verb] = data.rule.isInForce ? ['inForce', 'end'] : ['waived', 'begin'];
  const change = button(t(`sites.${verb}`), () => openForm(`controls.${verb}_operator_rule`), 'link');
  return [
    banner(data.rule.isInForce ? 'plain' : 'warn', t(`sites.${state}`), t(`sites.${state}.note`), ' ', change),
    sitesPanel(data),
    officersPanel(data),
  ];
}
