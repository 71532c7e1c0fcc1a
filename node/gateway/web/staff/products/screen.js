// Products and staff: #products/TAB, #products/new/FORM and #products/change/FORM/ITEM.
import { t } from '../../i18n.js';
import { head, tabs } from '../parts.js';
import { chargesView, loadCharges, loadProducts, productsView } from './catalogue.js';
import { limitsView, loadLimits, loadVotes, votesView } from './rules.js';
import { loadSites, sitesView } from './sites.js';
import { loadOfficers, loadTills, officersView, tillsView } from './staff.js';
import { loadTerms, termsView } from './terms.js';

/** @type {Record<string, [() => Promise<any>, (data: any) => any]>} */
const TABS = {
  products: [loadProducts, productsView],
  charges: [loadCharges, chargesView],
  limits: [loadLimits, limitsView],
  officers: [loadOfficers, officersView],
  tills: [loadTills, tillsView],
  sites: [loadSites, sitesView],
  votes: [loadVotes, votesView],
};

export async function load(rest) {
  if (['new', 'change'].includes(rest[0]) && rest[1]) return { terms: await loadTerms(rest) };
  const tab = Object.hasOwn(TABS, rest[0] ?? '') ? rest[0] : 'products';
  return { tab, data: await TABS[tab][0]() };
}

export function view({ terms, tab, data }) {
  if (terms) return termsView(terms);
  const items = Object.keys(TABS).map(
    (name) => /** @type {[string, string]} */ ([`products/${name}`, t(`products.tab.${name}`)]),
  );
  return [head(t('staff.menu.products'), tabs(items, `products/${tab}`)), TABS[tab][1](data)];
}
